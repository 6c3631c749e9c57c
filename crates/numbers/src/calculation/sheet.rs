//! An uploaded table as calculations read it, for checking numbers against it.

use super::delimited::{self, Layout};
use super::result::to_cell;
use super::table::InputTable;
use evidence::reading::{Cell, Column, ColumnRole};
use file_readers::files::report::{FileAnalysis, Report};
use file_readers::input::Input;
use ledger::id::EvidenceId;
use std::io;

/// A longer file is searched as text, which needs no copy of it in memory.
const MAX_LINES: usize = 200_000;

pub(crate) struct Sheet(InputTable);

impl Sheet {
    /// Reads nothing and returns `None` unless the file is a table.
    pub fn read(
        id: EvidenceId,
        analysis: &FileAnalysis,
        input: &mut Input<'_>,
    ) -> io::Result<Option<Self>> {
        let may_be_table =
            matches!(analysis.report, Report::Entries(_) | Report::Log(_) | Report::Text {})
                && analysis.input.lines <= MAX_LINES;
        let Some(layout) = Layout::find(input, analysis).filter(|_| may_be_table) else {
            return Ok(None);
        };
        let table = delimited::read(id, &layout, input)?.finish();
        table.map(|table| Some(Self(table))).map_err(io::Error::other)
    }

    /// A unit that the cells had becomes part of the name.
    pub fn list_columns(&self) -> Vec<Column> {
        let describe = |column: &super::column::Column| Column {
            name: match column.unit {
                "" => column.name.clone(),
                unit => format!("{} ({unit})", column.name),
            },
            role: if column.is_numeric() { ColumnRole::Value } else { ColumnRole::Key },
        };
        self.0.columns.iter().map(describe).collect()
    }

    /// Each row with its line in the file.
    pub fn list_rows(&self) -> impl Iterator<Item = (Vec<Cell>, u32)> {
        let (mut cells, width) = (self.0.list_cells().map(to_cell), self.0.columns.len());
        let lines = self.0.lines.iter().take(self.0.rows);
        lines.map(move |line| (cells.by_ref().take(width).collect(), *line))
    }
}
