//! Builds a table whose columns are discovered as rows are added.

use crate::reading::{Cell, Column, ColumnRole, Table};
use std::collections::HashMap;

/// Every row is padded to the full width, so further columns are dropped and reported.
const MAX_COLUMNS: usize = 400;

/// Bounds the memory use of a wide table with many rows.
const MAX_CELLS: usize = 4_000_000;

/// A sparse row: cells with their column indices.
pub(super) type Row = Vec<(usize, Cell)>;

#[derive(Default)]
pub(crate) struct TableBuilder {
    columns: Vec<Column>,
    column_indices: HashMap<String, usize>,
    rows: Vec<Row>,
    /// Whether `MAX_COLUMNS` was exceeded.
    pub dropped_columns: bool,
}

impl TableBuilder {
    /// Adds a cell to `row`, creating the column on first use.
    pub fn put(&mut self, row: &mut Row, name: &str, role: ColumnRole, cell: Cell) {
        let index = match self.column_indices.get(name) {
            Some(index) => *index,
            None if self.columns.len() >= MAX_COLUMNS => {
                self.dropped_columns = true;
                return;
            }
            None => {
                self.column_indices.insert(name.to_owned(), self.columns.len());
                self.columns.push(Column { name: name.to_owned(), role });
                self.columns.len() - 1
            }
        };
        row.push((index, cell));
    }

    /// Reserves a position for a row, so that it precedes its child rows.
    pub fn reserve(&mut self) -> usize {
        self.rows.push(Row::new());
        self.rows.len() - 1
    }

    /// Stores a row at a reserved position.
    pub fn fill(&mut self, index: usize, row: Row) {
        if let Some(slot) = self.rows.get_mut(index) {
            *slot = row;
        }
    }

    /// Returns the table and the number of rows dropped by the size limit. Empty rows are removed,
    /// and unset cells become `Cell::None`.
    pub fn finish(mut self) -> (Table, usize) {
        let width = self.columns.len();
        self.rows.retain(|row| !row.is_empty());
        let max_rows = MAX_CELLS / width.max(1);
        let dropped = self.rows.len().saturating_sub(max_rows);
        self.rows.truncate(max_rows);
        let widen = |row: Row| {
            let mut cells = vec![Cell::None; width];
            for (index, cell) in row {
                if let Some(slot) = cells.get_mut(index) {
                    *slot = cell;
                }
            }
            cells
        };
        (
            Table {
                rows: self.rows.into_iter().map(widen).collect(),
                columns: self.columns,
                total: None,
            },
            dropped,
        )
    }
}
