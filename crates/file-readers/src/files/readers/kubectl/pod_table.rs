//! A table of pods under its own header, for replies and calculations.
//!
//! `RESTARTS` becomes a number, so `6 (50s ago)` puts `50s ago` in the added column `LAST RESTART`.

use super::MAX_ITEMS;
use crate::files::report::ToCell;
use crate::input::strip_framing;
use evidence::formats::text_table::Alignment;
use evidence::reading::{Cell, Column, ColumnRole, Table};

const RESTARTS: &str = "RESTARTS";

pub struct PodTable<'a> {
    pub names: Vec<&'a str>,
    pub rows: Vec<PodRow<'a>>,
}

pub struct PodRow<'a> {
    pub line: u32,
    pub text: &'a str,
    pub cells: Vec<Cell>,
}

impl<'a> PodTable<'a> {
    /// `None` unless the text is one such table, apart from prompts and code fences.
    pub fn read(text: &'a str) -> Option<Self> {
        let mut lines = (1..).zip(text.lines()).filter(|(_, line)| !strip_framing(line).is_empty());
        let (_, header) = lines.next()?;
        let alignment = Alignment::from_header(header)?;
        let mut names = alignment.split(header)?;
        let restarts_index = names.iter().position(|name| *name == RESTARTS)?;
        names.insert(restarts_index + 1, "LAST RESTART");
        let mut rows = Vec::new();
        for (line, text) in lines {
            let values = alignment.split(text).filter(|_| rows.len() < MAX_ITEMS)?;
            let mut cells = Vec::new();
            for (index, value) in values.into_iter().enumerate() {
                if index == restarts_index {
                    let (count, age) = value.split_once(" (").unwrap_or((value, ""));
                    cells.push(count.parse::<u32>().ok()?.to_cell());
                    cells.push(age.strip_suffix(')').to_cell());
                } else {
                    cells.push(value.to_cell());
                }
            }
            rows.push(PodRow { line, text, cells });
        }
        Some(Self { names, rows })
    }

    pub(super) fn into_table(self) -> Table {
        let columns = self.names.into_iter().map(|name| {
            Column::new(name, if name == RESTARTS { ColumnRole::Value } else { ColumnRole::Key })
        });
        let rows = self.rows.into_iter().map(|row| row.cells).collect();
        Table { columns: columns.collect(), rows, total: None }
    }
}
