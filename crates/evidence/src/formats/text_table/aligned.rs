//! Reads a table whose columns are aligned with spaces, as command-line programs print it.
//!
//! The header is in capitals, with at least two spaces between names, and every cell starts below its
//! name. For example, `web   3 (5m ago)   2d` below `POD   RESTARTS     AGE` is a row of three cells.

use super::Row;
use super::header::{is_in_capitals, is_name};

/// One space may be within a name or a cell.
const GAP: &str = "  ";
/// Two columns could be a list of names and values, or the levels and messages of a log.
const MIN_COLUMNS: usize = 3;
/// This limit bounds the work for each row, which may be short.
const MAX_COLUMNS: usize = 100;

#[derive(Clone, Debug)]
pub struct Alignment {
    indent: String,
    /// The width of each column but the last, with its gap.
    widths: Vec<usize>,
}

impl Alignment {
    /// `None` unless the line is the header of an aligned table.
    pub fn from_header(line: &str) -> Option<Self> {
        let names = split_at_gaps(line);
        let is_header = line.is_ascii()
            && !line.trim().contains(['|', '\t'])
            && (MIN_COLUMNS..=MAX_COLUMNS).contains(&names.len())
            && names.iter().all(|name| is_name(name) && is_in_capitals(name));
        let (_, leading_names) = names.split_last().filter(|_| is_header)?;
        let mut rest = line.trim_start();
        let indent = line.strip_suffix(rest)?.to_owned();
        let mut widths = Vec::new();
        for name in leading_names {
            let next = rest.strip_prefix(*name)?.trim_start();
            widths.push(rest.len() - next.len());
            rest = next;
        }
        Some(Self { indent, widths })
    }

    /// Returns a cell for each column, or `None` if the line is no row of this table.
    pub fn split<'a>(&self, line: &'a str) -> Option<Vec<&'a str>> {
        match self.split_at_columns(line) {
            Some(cells) if !cells.iter().rev().skip(1).any(|cell| cell.contains(GAP)) => {
                Some(cells)
            }
            // A program that prints rows as they arrive changes the widths on the way.
            by_position => {
                let cells = split_at_gaps(line);
                if cells.len() == self.widths.len() + 1 { Some(cells) } else { by_position }
            }
        }
    }

    pub(super) fn list_rows(self, text: &str) -> impl Iterator<Item = Row> {
        let (mut end, mut is_blank) = (0, false);
        (0..).zip(text.split_inclusive('\n')).filter_map(move |(lines_above, line)| {
            let (start, follows_gap) = (end, is_blank);
            end += line.len();
            is_blank = line.trim().is_empty();
            let cells = self.split(line).unwrap_or_else(|| vec![line.trim()]);
            (!is_blank).then(|| Row { cells: cells.into(), start, lines_above, follows_gap })
        })
    }

    /// `None` if the line has a single cell, or a cell that does not keep to its column.
    fn split_at_columns<'a>(&self, line: &'a str) -> Option<Vec<&'a str>> {
        let mut cells = Vec::new();
        let mut rest = line.strip_prefix(self.indent.as_str())?.trim_end();
        for width in &self.widths {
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
}

fn split_at_gaps(line: &str) -> Vec<&str> {
    line.split(GAP).map(str::trim).filter(|cell| !cell.is_empty()).take(MAX_COLUMNS + 1).collect()
}
