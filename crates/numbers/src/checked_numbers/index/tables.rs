//! Indexes the cells of a table.
//!
//! A row is named by its texts and keys, so that a sentence can say which row it means. For
//! example, the row `cart, /pay, 41` under `service, route, p99_ms` has the value 41 ms in the row
//! `cart · /pay`.

use super::builder::{Builder, Field};
use super::texts::is_unix_time;
use super::{Kind, Value, join};
use crate::checked_numbers::subject::Subject;
use claims::unit::Unit;
use evidence::reading::{Cell, Column, ColumnRole, Table, Total};
use evidence::time::Micros;

/// How many cells name a row. Further ones would make its name too long to show.
const MAX_KEYS: usize = 3;
/// A longer cell, such as a query, names nothing.
const MAX_KEY_BYTES: usize = 80;
/// The length of a span's ID.
const MIN_HASH_BYTES: usize = 16;
impl Builder {
    pub(super) fn add_table(&mut self, title: &str, table: &Table) {
        self.add_total(table.total.unwrap_or(Total::Unknown));
        let line_column = table.columns.iter().position(is_line_column);
        let read_line = |row: &[Cell]| match row.get(line_column?)? {
            Cell::Number(line) => line.text().parse().ok(),
            _ => None,
        };
        let rows = table.rows.iter().map(|row| (row, read_line(row).unwrap_or(0)));
        self.add_rows(title, &table.columns, rows);
    }

    /// For a table whose rows are cited by position, as in `E-7:3`, even if it has a column `line`.
    pub(super) fn add_numbered_table(&mut self, table: &Table) {
        self.add_total(table.total.unwrap_or(Total::Unknown));
        self.add_rows("", &table.columns, table.rows.iter().zip(1..));
    }

    /// Each row has its line, or zero.
    pub(super) fn add_rows(
        &mut self,
        title: &str,
        columns: &[Column],
        rows: impl Iterator<Item = (impl AsRef<[Cell]>, u32)>,
    ) {
        let fields: Vec<_> =
            columns.iter().map(|column| self.add_column(column, columns)).collect();
        let mut count = 0;
        for (row, line) in rows {
            if self.is_full() {
                return;
            }
            self.add_row(title, columns, &fields, row.as_ref(), line);
            count += 1;
        }
        self.add_size(&join([title, "rows"]), count);
    }

    /// `None` if the numbers of the column measure nothing.
    fn add_column(&mut self, column: &Column, all: &[Column]) -> Option<Field> {
        let field = self.add_field(&column.name);
        match column.role {
            ColumnRole::Count => {
                Some(Field { name: self.names.add(&column.name), unit: Unit::COUNT })
            }
            ColumnRole::Key => field,
            ColumnRole::Value => {
                Some(Field { unit: Unit::of_name(strip_buckets(&column.name, all)), ..field? })
            }
        }
    }

    fn add_row(
        &mut self,
        title: &str,
        columns: &[Column],
        fields: &[Option<Field>],
        row: &[Cell],
        line: u32,
    ) {
        let name = name_row(title, columns, fields, row);
        let subjects = columns.iter().zip(row).filter_map(|(column, cell)| match cell {
            Cell::Text(text) => Subject::of_label(&column.name, text),
            Cell::Number(number) => Subject::of_label(&column.name, number.text()),
            _ => None,
        });
        let mut place =
            Value { line, row: self.names.add_about(&name, subjects), ..Value::default() };
        let keys = columns.iter().zip(row).filter(|(column, _)| column.role == ColumnRole::Key);
        for at in keys.filter_map(|(_, cell)| read_time(cell)) {
            place.at.get_or_insert(at);
            self.cover(at);
        }
        for ((column, mut field), cell) in columns.iter().zip(fields.iter().copied()).zip(row) {
            // In a table of names and values, the row's name states the unit.
            if column.name.eq_ignore_ascii_case("value")
                && let Some(field) = &mut field
            {
                field.unit = Unit::of_name(&name);
            }
            match (cell, field) {
                (Cell::Number(number), Some(field)) if !is_unix_time(number.value()) => {
                    self.add(Kind::Cells, field, Value { value: number.value(), ..place });
                }
                (Cell::Text(text), _) => self.add_value(Kind::Cells, field, text, place),
                _ => {}
            }
        }
        self.add_elapsed(&name, row.iter().filter_map(read_time));
    }
}

/// The table's title and the row's first cells that measure nothing.
fn name_row(title: &str, columns: &[Column], fields: &[Option<Field>], row: &[Cell]) -> String {
    let mut keys = vec![title];
    for ((column, field), cell) in columns.iter().zip(fields).zip(row) {
        match cell {
            Cell::Number(_) if is_line_column(column) => {}
            Cell::Number(key) if column.role == ColumnRole::Key || field.is_none() => {
                keys.push(key.text())
            }
            // Such an ID would crowd out the names by which a sentence knows the row.
            Cell::Text(key) if field.is_none() && is_hash(key) => {}
            // So would the version between the namespace and the name of a Kubernetes object.
            Cell::Text(_) if column.name.eq_ignore_ascii_case("apiVersion") => {}
            Cell::Text(key) => keys.push(key),
            _ => {}
        }
    }
    keys.retain(|key| key.len() <= MAX_KEY_BYTES);
    keys.truncate(1 + MAX_KEYS);
    join(keys)
}

/// Whether it says which line of a file each row is from.
fn is_line_column(column: &Column) -> bool {
    column.name.eq_ignore_ascii_case("line")
}

fn read_time(cell: &Cell) -> Option<Micros> {
    if let Cell::Time(at) = cell { Some(*at) } else { None }
}

/// Whether it looks like the ID of a trace or a span.
fn is_hash(text: &str) -> bool {
    text.len() >= MIN_HASH_BYTES && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// The name of a nested aggregation without the buckets that it is in. `duration_ms > failed`
/// counts failures for each duration, and is no duration itself.
fn strip_buckets<'a>(path: &'a str, columns: &[Column]) -> &'a str {
    let buckets = columns.iter().filter(|column| column.role == ColumnRole::Key);
    let rests = buckets.filter_map(|bucket| path.strip_prefix(&bucket.name)?.strip_prefix(" > "));
    rests.min_by_key(|rest| rest.len()).unwrap_or(path)
}
