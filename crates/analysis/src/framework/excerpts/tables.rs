//! Excerpts of tables: the cited rows and one to compare, in at most five columns.

use super::chooser::choose_positions;
use super::{ClaimTerms, Excerpt, Selection, describe_count, describe_part, join_details};
use evidence::display::{format_grouped, format_rounded, shorten};
use evidence::reading::{Cell, Column, ColumnRole, Table, Total};
use evidence::telemetry::is_identifier;
use evidence::time::Micros;
use std::cmp::Reverse;
use views::proof::{ProofContent, TableProof, TableRow};

const MAX_MATCHED_ROWS: usize = 4;
/// A table of this size takes no more room than the matched rows and the one to compare.
const MAX_WHOLE_ROWS: usize = MAX_MATCHED_ROWS + 1;
const MAX_COLUMNS: usize = 5;
/// A quote may wrap its cells to keep more of a row.
const MAX_QUOTE_COLUMNS: usize = 8;
/// Leaves two columns for values.
const MAX_KEY_COLUMNS: usize = 3;
const MAX_CELL_CHARS: usize = 120;

/// A whole table, in which the rows that the author picked are cited.
pub(super) struct Candidate {
    pub table: TableProof,
    /// The columns that say what a row is about.
    pub keys: Vec<usize>,
    /// Further text by which each row is recognized. May be empty.
    pub hidden: Vec<String>,
    pub noun: &'static str,
}

/// Keeps the cited rows, or else those that the claim is about, and one to compare. `None` if none
/// matches and the table is too large to show whole.
pub(crate) fn crop_table(table: TableProof, terms: &ClaimTerms) -> Option<TableProof> {
    let candidate = Candidate { table, keys: vec![0], hidden: Vec::new(), noun: "row" };
    crop(candidate, &Selection::new(terms.clone(), &[], None))
}

/// `None` if the picked rows do not exist.
pub fn excerpt_table(table: &Table, selection: &Selection) -> Option<Excerpt> {
    let mut excerpt = choose_from_table(format_table(table, selection), selection)?;
    let total = match table.total {
        Some(Total::Exact(count)) => format!("{} matches in all", format_grouped(count)),
        Some(Total::AtLeast(count)) => format!("at least {} matches in all", format_grouped(count)),
        Some(Total::Unknown) | None => String::new(),
    };
    excerpt.detail = join_details([excerpt.detail, total]);
    Some(excerpt)
}

pub(super) fn choose_from_table(candidate: Candidate, selection: &Selection) -> Option<Excerpt> {
    let noun = candidate.noun;
    let size = candidate.table.rows.len();
    let picked = count_cited(&candidate.table);
    if size == 0 || (picked == 0 && !selection.is_whole()) {
        return None;
    }
    let Some(table) = crop(candidate, selection) else {
        return Some(Excerpt::without_match(describe_count(size, noun)));
    };
    let detail = if picked > count_cited(&table) {
        describe_part(count_cited(&table), picked, &format!("cited {noun}"))
    } else {
        describe_part(table.rows.len(), size, noun)
    };
    Some(Excerpt::new(detail, ProofContent::Table(table)))
}

fn count_cited(table: &TableProof) -> usize {
    table.rows.iter().filter(|row| row.is_cited).count()
}

fn crop(candidate: Candidate, selection: &Selection) -> Option<TableProof> {
    let terms = &selection.terms;
    let Candidate { table: TableProof { columns, rows, .. }, keys, hidden, .. } = candidate;
    let find_terms = |position: usize| {
        let cells = rows.get(position).into_iter().flat_map(|row| &row.cells);
        let held = cells.chain(hidden.get(position)).map(|text| terms.find(text));
        held.reduce(|all, held| all | held).unwrap_or_default()
    };
    let picked = rows.iter().enumerate().filter(|(_, row)| row.is_cited);
    let picked: Vec<usize> = picked.map(|(position, _)| position).collect();
    let is_whole = picked.is_empty();
    let cited = if is_whole {
        choose_positions(terms, (0..rows.len()).map(find_terms), MAX_MATCHED_ROWS)
    } else {
        selection.keep_picked(picked)
    };
    let mut shown = cited.clone();
    if is_whole && (rows.len() <= MAX_WHOLE_ROWS || terms.is_empty()) {
        shown = (0..rows.len().min(MAX_WHOLE_ROWS)).collect();
    } else {
        cited.first()?;
        shown.extend(find_comparison(&rows, &cited));
        shown.sort_unstable();
    }
    let to_row = |position: &usize| {
        Some(TableRow::new(rows.get(*position)?.cells.clone(), cited.contains(position)))
    };
    let rows = shown.iter().filter_map(to_row).collect();
    Some(crop_columns(TableProof::new(columns, rows), &keys, selection))
}

/// The row nearest to the first cited one that fills the same columns.
fn find_comparison(rows: &[TableRow], cited: &[usize]) -> Option<usize> {
    let first = *cited.first()?;
    let model = rows.get(first)?;
    let is_comparable = |(position, row): &(usize, &TableRow)| {
        let gaps = row.cells.iter().map(String::is_empty);
        !cited.contains(position) && gaps.eq(model.cells.iter().map(String::is_empty))
    };
    let others = rows.iter().enumerate().filter(is_comparable).map(|(position, _)| position);
    others.min_by_key(|position| position.abs_diff(first))
}

/// Drops empty columns. Keeps the keys, then the columns with most of the claim, then the first.
fn crop_columns(table: TableProof, keys: &[usize], selection: &Selection) -> TableProof {
    let terms = &selection.terms;
    let cells_of = |column: usize| table.rows.iter().filter_map(move |row| row.cells.get(column));
    let mut kept: Vec<usize> = (0..table.columns.len())
        .filter(|column| cells_of(*column).any(|cell| !cell.is_empty()))
        .collect();
    let keys: Vec<usize> =
        keys.iter().copied().filter(|key| kept.contains(key)).take(MAX_KEY_COLUMNS).collect();
    kept.sort_by_cached_key(|column| {
        let is_matched = |text: &String| !terms.find(text).is_empty();
        let numbers = cells_of(*column).filter(|cell| terms.holds_number(cell)).count();
        let has_term = cells_of(*column).chain(table.columns.get(*column)).any(is_matched);
        Reverse((keys.contains(column), numbers, has_term))
    });
    kept.truncate(if selection.is_quote() { MAX_QUOTE_COLUMNS } else { MAX_COLUMNS });
    kept.sort_unstable();
    let select = |cells: &[String]| {
        kept.iter().map(|column| cells.get(*column).cloned().unwrap_or_default()).collect()
    };
    let crop_row = |row: &TableRow| TableRow::new(select(&row.cells), row.is_cited);
    TableProof::new(select(&table.columns), table.rows.iter().map(crop_row).collect())
}

fn format_table(table: &Table, selection: &Selection) -> Candidate {
    let mut days = table.rows.iter().flatten().filter_map(|cell| match cell {
        Cell::Time(at) => Some(at.day()),
        _ => None,
    });
    let known_day = selection.incident_start.map(Micros::day).or_else(|| days.next());
    let is_one_day = days.all(|day| Some(&day) == known_day.as_ref());
    let format_time = if is_one_day { Micros::clock } else { Micros::day_time };
    let to_row = |(number, cells): (u32, &Vec<Cell>)| {
        TableRow::new(
            (cells.iter().zip(&table.columns))
                .map(|(cell, column)| format_cell(cell, column, format_time))
                .collect(),
            selection.is_picked(number),
        )
    };
    let mut formatted = TableProof::new(
        table.columns.iter().map(|column| name_column(&column.name)).collect(),
        (1..).zip(&table.rows).map(to_row).collect(),
    );
    show_nanoseconds_as_milliseconds(&mut formatted, table);
    let list_columns = |role: ColumnRole| -> Vec<usize> {
        let columns = table.columns.iter().enumerate().filter(|(_, column)| column.role == role);
        columns.map(|(position, _)| position).collect()
    };
    let keys = list_columns(ColumnRole::Key);
    if table.columns.iter().any(|column| column.name.ends_with(" > count")) {
        merge_counts(&mut formatted, &list_columns(ColumnRole::Count), &keys);
    }
    Candidate { table: formatted, keys, hidden: Vec::new(), noun: "row" }
}

/// Converts columns in nanoseconds, such as `duration ns p95`, whose ten digits are hard to read.
fn show_nanoseconds_as_milliseconds(formatted: &mut TableProof, table: &Table) {
    const NANOS_PER_MILLI: f64 = 1e6;
    for (position, (name, column)) in formatted.columns.iter_mut().zip(&table.columns).enumerate() {
        // In `pods per ns`, `ns` stands for a namespace.
        let has_unit = (name.split(' ').zip(name.split(' ').skip(1))).any(|(before, word)| {
            word == "ns" && !["per", "by", "in", "distinct"].contains(&before)
        });
        if !has_unit || column.role != ColumnRole::Value {
            continue;
        }
        *name = name.split(' ').filter(|word| *word != "ns").collect::<Vec<_>>().join(" ");
        for (row, cells) in formatted.rows.iter_mut().zip(&table.rows) {
            if let Some(text) = row.cells.get_mut(position)
                && let Some(Cell::Number(nanos)) = cells.get(position)
            {
                *text = format!("{} ms", format_rounded(nanos.value() / NANOS_PER_MILLI));
            }
        }
    }
}

/// Each level of a nested aggregation has a column of counts, and a row fills only that of its own
/// level. They become one column, and a subtotal says `all` for the keys below it.
fn merge_counts(table: &mut TableProof, counts: &[usize], keys: &[usize]) {
    let list_filled = |row: &TableRow| -> Vec<usize> {
        let is_filled =
            |column: &usize| row.cells.get(*column).is_some_and(|cell| !cell.is_empty());
        counts.iter().copied().filter(is_filled).collect()
    };
    let Some(&last) = counts.last() else { return };
    if table.rows.iter().any(|row| list_filled(row).len() > 1) {
        return;
    }
    for row in &mut table.rows {
        if let Some(&filled) = list_filled(row).first()
            && last < row.cells.len()
        {
            row.cells.swap(filled, last);
            for (column, cell) in row.cells.iter_mut().enumerate().skip(filled) {
                if cell.is_empty() && keys.contains(&column) {
                    "all".clone_into(cell);
                }
            }
        }
    }
    if let Some(name) = table.columns.get_mut(last) {
        "count".clone_into(name);
    }
}

/// Drops the parents from the path of a nested aggregation. A percentile needs the nearest one.
fn name_column(path: &str) -> String {
    let mut segments = path.rsplit(" > ");
    let name = match (segments.next().unwrap_or_default(), segments.next()) {
        (name, Some(parent)) if name.parse::<f64>().is_ok() => {
            // A larger number is a value whose rank was asked for.
            let is_percent = name.parse::<f64>().is_ok_and(|number| number <= 100.0);
            let prefix = if is_percent { "p" } else { "" };
            format!("{parent} {prefix}{}", name.trim_end_matches(".0"))
        }
        ("count", Some(parent)) => format!("{parent} count"),
        (name, _) => name.to_owned(),
    };
    shorten(&name.strip_prefix("by_").unwrap_or(&name).replace('_', " "), MAX_CELL_CHARS)
}

/// A key such as `duration_ms` is an amount, unlike a year or the number of a broker.
fn has_unit(column: &str) -> bool {
    const UNITS: [&str; 9] =
        ["bytes", "kb", "mb", "micros", "millis", "ms", "nanos", "seconds", "secs"];
    let last_word = column.rsplit(['.', '_', '-', ' ']).next().unwrap_or(column);
    UNITS.iter().any(|unit| unit.eq_ignore_ascii_case(last_word))
}

fn format_cell(cell: &Cell, column: &Column, format_time: fn(Micros) -> String) -> String {
    let is_name = || {
        (column.role == ColumnRole::Key && !has_unit(&column.name)) || is_identifier(&column.name)
    };
    match cell {
        // Search engines write large values as `2.234E9`, and with rounding errors.
        Cell::Number(number) if number.text().contains('.') => format_rounded(number.value()),
        Cell::Number(number) => match number.text().parse() {
            Ok(amount) if !is_name() => format_grouped(amount),
            _ => number.text().to_owned(),
        },
        Cell::Text(text) => shorten(&text.replace('\n', " "), MAX_CELL_CHARS),
        Cell::Time(at) => format_time(*at),
        Cell::None => String::new(),
    }
}
