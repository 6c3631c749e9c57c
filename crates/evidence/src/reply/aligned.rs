//! Reads a table whose columns are aligned with spaces, as command-line programs print it.
//!
//! The header is in capitals, with at least two spaces between names, and every cell starts below its
//! name. For example, `web   3 (5m ago)   2d` below `POD   RESTARTS     AGE` is a record of three cells.

use super::delimited::{Records, is_name};

/// One space may be within a name or a cell.
const GAP: &str = "  ";
/// Two columns could be a list of names and values, or the levels and messages of a log.
const MIN_COLUMNS: usize = 3;
/// Bounds the work for each row, which may be short.
const MAX_COLUMNS: usize = 100;

pub(super) fn read_records(body: &str) -> Option<Records> {
    let mut lines = body.lines();
    let header = lines.next()?.trim_end();
    let names = header.split(GAP).map(str::trim).filter(|name| !name.is_empty());
    let names: Vec<&str> = names.take(MAX_COLUMNS + 1).collect();
    let is_header = header.is_ascii()
        && (MIN_COLUMNS..=MAX_COLUMNS).contains(&names.len())
        && names.iter().all(|name| is_name(name) && is_in_capitals(name));
    if !is_header {
        return None;
    }
    let widths = measure_columns(header, &names)?;
    let mut records = Records::new(&names);
    for line in lines {
        if records.is_full() {
            return None;
        }
        records.push(split_row(line, &widths)?.into_iter());
    }
    if records.is_empty() { None } else { Some(records) }
}

/// A unit may follow, as in `CPU(cores)`.
fn is_in_capitals(name: &str) -> bool {
    !name.chars().take_while(|letter| *letter != '(').any(char::is_lowercase)
}

/// The width of each column but the last, with its gap. `None` if the header is indented.
fn measure_columns(header: &str, names: &[&str]) -> Option<Vec<usize>> {
    let (_, leading_names) = names.split_last()?;
    let mut widths = Vec::new();
    let mut rest = header;
    for name in leading_names {
        let next = rest.strip_prefix(*name)?.trim_start();
        widths.push(rest.len() - next.len());
        rest = next;
    }
    Some(widths)
}

/// `None` if the line has a single cell, or a cell that does not keep to its column.
fn split_row<'a>(line: &'a str, widths: &[usize]) -> Option<Vec<&'a str>> {
    let mut cells = Vec::new();
    let mut rest = line.trim_end();
    for width in widths {
        let end = rest.char_indices().nth(*width).map_or(rest.len(), |(offset, _)| offset);
        let (cell, after) = rest.split_at(end);
        if !after.is_empty() && !cell.ends_with(GAP) {
            return None;
        }
        cells.push(cell.trim_end());
        rest = after;
    }
    cells.push(rest);
    let filled = cells.iter().filter(|cell| !cell.is_empty()).count();
    let is_aligned = cells.iter().all(|cell| !cell.starts_with(' '));
    if filled > 1 && is_aligned { Some(cells) } else { None }
}
