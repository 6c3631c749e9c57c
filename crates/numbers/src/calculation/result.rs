//! Turns the rows that SQL returns into a reading.

use super::comparison::SUMMARY_COLUMNS;
use super::functions::EXTRACTED_LOOKALIKE;
use super::table::{LINE, Marks};
use super::{CalculationError, times};
use evidence::display::format_count;
use evidence::reading::{
    Cell, Column, ColumnRole, Data, Headline, Outcome, Reading, Remark, Table,
};
use evidence::telemetry::is_identifier;
use evidence::values::number::Number;
use evidence::values::statistics::to_number;
use file_readers::input::text::copy_field;
use rusqlite::Statement;
use rusqlite::types::ValueRef;
use serde::{Deserialize, Serialize};

pub(super) const MAX_ROWS: usize = 10_000;
pub(super) const MAX_BYTES: usize = 8 * 1024 * 1024;
/// About what a stored cell takes besides its text.
const CELL_BYTES: usize = 32;

#[derive(Default, Serialize, Deserialize)]
pub(super) struct Rows {
    pub names: Vec<String>,
    rows: Vec<Vec<Cell>>,
    /// Whether `regexp_extract` returned text that looks like a number or a time.
    pub has_extracted_lookalike: bool,
}

pub(super) fn collect(statement: &mut Statement<'_>) -> Result<Rows, CalculationError> {
    let names: Vec<String> = statement.column_names().map(copy_field).collect();
    let mut found = statement.query([])?;
    let mut rows = Vec::new();
    let mut bytes = 0;
    while let Some(row) = found.next()? {
        let mut cells = Vec::with_capacity(names.len());
        for index in 0..names.len() {
            let value = row.get_ref(index)?;
            bytes += CELL_BYTES + value.as_bytes().map_or(0, <[u8]>::len);
            if rows.len() == MAX_ROWS || bytes > MAX_BYTES {
                return Err(CalculationError::ResultSize);
            }
            cells.push(to_cell(value));
        }
        rows.push(cells);
    }
    Ok(Rows { names, rows, has_extracted_lookalike: EXTRACTED_LOOKALIKE.take() })
}

pub(super) fn to_cell(value: ValueRef<'_>) -> Cell {
    match value {
        ValueRef::Null => Cell::None,
        ValueRef::Integer(value) => {
            Number::parse(&value.to_string()).map_or(Cell::None, Cell::Number)
        }
        ValueRef::Real(value) => to_number(value).map_or(Cell::None, Cell::Number),
        ValueRef::Text(bytes) | ValueRef::Blob(bytes) => {
            let text = String::from_utf8_lossy(bytes);
            times::parse(&text).map_or_else(|| Cell::Text(text.into_owned()), Cell::Time)
        }
    }
}

pub(super) fn to_reading(Rows { names, rows, .. }: Rows, marks: Marks) -> Reading {
    let table = Table { columns: assign_roles(names, &rows), rows, total: None };
    let has_value = table.rows.iter().flatten().any(|cell| *cell != Cell::None);
    let outcome = match Outcome::of_cells(&table.columns, &table.rows) {
        Outcome::NoData if has_value => Outcome::Value,
        outcome => outcome,
    };
    Reading {
        missing: marks.missing,
        truncated: (!marks.truncated.is_empty()).then(|| marks.truncated.join("; ")),
        remarks: (marks.warnings.into_iter().map(Remark::warning))
            .chain(marks.notes.into_iter().map(Remark::info))
            .collect(),
        ..Reading::succeeded(outcome, build_headline(&table), Data::Table(table))
    }
}

/// Text, times and IDs such as a status identify a row. Without any of them, the first column does.
fn assign_roles(names: Vec<String>, rows: &[Vec<Cell>]) -> Vec<Column> {
    let is_key = |(index, name): (usize, &String)| {
        rows.len() > 1 && (is_identifier(name) || name == LINE)
            || rows.iter().any(|row| matches!(row.get(index), Some(Cell::Text(_) | Cell::Time(_))))
    };
    let keys: Vec<bool> = names.iter().enumerate().map(is_key).collect();
    let is_first_key = rows.len() > 1 && names.len() > 1 && !keys.contains(&true);
    // The summary of a comparison is the same in every row. `Count` marks it for the headline.
    let is_comparison =
        names.last_chunk().is_some_and(|last: &[String; 2]| *last == SUMMARY_COLUMNS)
            && rows
                .windows(2)
                .all(|pair| matches!(pair, [a, b] if a.last_chunk::<2>() == b.last_chunk()));
    let summary_start = names.len() - if is_comparison { SUMMARY_COLUMNS.len() } else { 0 };
    let to_column = |(index, name): (usize, String)| match index {
        _ if keys.get(index) == Some(&true) => Column::new(name, ColumnRole::Key),
        _ if index >= summary_start => Column::new(name, ColumnRole::Count),
        0 if is_first_key => Column::new(name, ColumnRole::Key),
        _ => Column::new(name, ColumnRole::Value),
    };
    names.into_iter().enumerate().map(to_column).collect()
}

/// A headline is stored in an event, which outlasts a redaction of the result. So it holds no text
/// from the rows.
fn build_headline(table: &Table) -> Headline {
    let is_comparison = table.columns.last().is_some_and(|last| last.role == ColumnRole::Count);
    let text = match (table.rows.as_slice(), table.rows.first().map(Vec::as_slice)) {
        ([_], Some([Cell::Number(number)])) => {
            let name = table.columns.first().map_or("", |column| column.name.as_str());
            return Headline::new(number.text(), name);
        }
        (_, Some([.., Cell::Number(correlation), Cell::Number(count)])) if is_comparison => {
            format!("Rank correlation {}, n = {}", correlation.text(), count.text())
        }
        (_, Some([.., Cell::Number(count)])) if is_comparison => {
            format!("No rank correlation, n = {}", count.text())
        }
        ([_], Some([Cell::None])) => "no value".to_owned(),
        ([], _) => "no rows".to_owned(),
        (rows, _) => format_count(rows.len(), "row"),
    };
    Headline::new(text, "")
}
