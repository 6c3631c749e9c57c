//! Turns the tables of pages into those of proofs.

use super::Wording;
use evidence::display::{format_rounded, shorten};
use evidence::reading::{Cell, ColumnRole, Table};
use views::proof::{TableProof, TableRow};

/// Two lines of a column in print.
const MAX_CELL_CHARS: usize = 80;
/// They link to a file or to code, which a document cannot.
const LINK_COLUMNS: [&str; 2] = ["Line", "Source"];

/// A whole table, which is still to be cropped.
pub struct TitledTable {
    pub title: String,
    pub table: TableProof,
}

impl TitledTable {
    /// Leaves out the columns that hold links or nothing.
    pub fn new(title: &str, table: &Table) -> Self {
        let has_value = |index: usize| {
            table.rows.iter().any(|row| row.get(index).is_some_and(|cell| *cell != Cell::None))
        };
        let kept: Vec<_> = (table.columns.iter().enumerate())
            .filter(|(index, column)| {
                has_value(*index) && !LINK_COLUMNS.contains(&column.name.as_str())
            })
            .collect();
        let convert = |row: &Vec<Cell>| {
            let cells = kept.iter().map(|(index, column)| {
                row.get(*index).map(|cell| format_cell(cell, column.role)).unwrap_or_default()
            });
            TableRow::new(cells.collect(), false)
        };
        let columns = kept.iter().map(|(_, column)| column.name.clone()).collect();
        let rows = table.rows.iter().map(convert).collect();
        Self { title: title.to_owned(), table: TableProof::new(columns, rows) }
    }

    /// The index of the table with the row that matches best. A title counts as part of each row.
    pub(crate) fn find_best(tables: &[Self], wording: &Wording) -> Option<usize> {
        let mut owners = Vec::new();
        let mut texts = Vec::new();
        for (index, Self { title, table }) in tables.iter().enumerate() {
            for row in &table.rows {
                owners.push(index);
                texts.push(format!("{title}: {}", row.cells.join(" ")));
            }
        }
        owners.get(*wording.choose_rows(&texts).first()?).copied()
    }
}

/// A table that is shown as it is, without the columns that are empty in every row.
pub fn build_proof_table(columns: &[&str], rows: Vec<TableRow>) -> TableProof {
    let is_used = |index: &usize| {
        rows.iter().any(|row| row.cells.get(*index).is_some_and(|cell| !cell.is_empty()))
    };
    let kept: Vec<usize> = (0..columns.len()).filter(is_used).collect();
    let convert = |TableRow { cells, is_cited, .. }| {
        let cells = kept.iter().filter_map(|index| cells.get(*index));
        TableRow::new(cells.map(|cell| shorten_cell(cell)).collect(), is_cited)
    };
    let names = kept.iter().filter_map(|index| columns.get(*index));
    TableProof::new(
        names.map(|name| (*name).to_owned()).collect(),
        rows.into_iter().map(convert).collect(),
    )
}

fn shorten_cell(text: &str) -> String {
    shorten(&text.replace('\n', " "), MAX_CELL_CHARS)
}

fn format_cell(cell: &Cell, role: ColumnRole) -> String {
    match cell {
        Cell::Number(number) if role == ColumnRole::Key => number.text().to_owned(),
        Cell::Number(number) => format_rounded(number.value()),
        Cell::Text(text) => shorten_cell(text),
        Cell::Time(at) => at.day_time(),
        Cell::None => String::new(),
    }
}
