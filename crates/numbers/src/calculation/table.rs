//! The rows of one piece of evidence, with columns that are discovered as rows are added.

use super::column::Column;
use super::{CalculationError, format_name, name_table, times};
use evidence::reading::Cell;
use evidence::time::Window;
use file_readers::input::text::{contains_any, truncate};
use ledger::id::EvidenceId;
use rusqlite::types::ValueRef;
use service_types::calculations::{ColumnType, TableSchema};
use std::collections::HashMap;

pub(super) const MAX_ROWS: usize = 1_000_000;
pub(super) const MAX_BYTES: usize = 128 * 1024 * 1024;
const MAX_COLUMNS: usize = 400;
const MAX_NAME_BYTES: usize = 200;
const MAX_TEXT_BYTES: usize = 64 * 1024;
/// The column by which a line is cited.
pub(super) const LINE: &str = "line";

/// Why a calculation on a table may be incomplete or wrong.
#[derive(Clone, Debug, Default)]
pub(super) struct Marks {
    pub missing: Vec<String>,
    pub truncated: Vec<String>,
    pub warnings: Vec<String>,
    /// How the input was read.
    pub notes: Vec<String>,
}

impl Marks {
    pub(crate) fn inherit(&mut self, input: EvidenceId, own: &Self) {
        let attribute = |text: &String| format!("{input}: {text}");
        self.missing.extend(own.missing.iter().map(attribute));
        self.truncated.extend(own.truncated.iter().map(attribute));
        self.warnings.extend(own.warnings.iter().map(attribute));
        self.notes.extend(own.notes.iter().map(attribute));
    }
}

#[derive(Debug)]
pub struct InputTable {
    pub(super) evidence: EvidenceId,
    pub(super) columns: Vec<Column>,
    pub(super) rows: usize,
    /// The line of each row, if it was read from delimited text.
    pub(super) lines: Vec<u32>,
    pub(super) marks: Marks,
    /// The column that the evidence measures. Without one, it is a list of things to count.
    pub(super) measure: Option<usize>,
    /// The column of each field.
    fields: HashMap<String, usize>,
    /// The memory that the values take.
    value_bytes: usize,
}

impl InputTable {
    /// `names` are the columns of [`Self::add_row`].
    pub(super) fn new<'a>(evidence: EvidenceId, names: impl IntoIterator<Item = &'a str>) -> Self {
        let mut table = Self {
            evidence,
            columns: Vec::new(),
            rows: 0,
            lines: Vec::new(),
            marks: Marks::default(),
            measure: None,
            fields: HashMap::new(),
            value_bytes: 0,
        };
        for name in names {
            table.add_column(name);
        }
        table
    }

    pub(super) fn with_measure(self, name: &str) -> Self {
        Self { measure: self.find_column(name), ..self }
    }

    /// Adds an empty column unless there is one of this name, so that SQL can always name it.
    pub(super) fn with_column(mut self, name: &str) -> Self {
        if self.find_column(name).is_none() {
            self.add_column(name);
        }
        self
    }

    /// For a finished table whose format does not say what it measures.
    pub(super) fn with_likely_measure(self) -> Self {
        Self { measure: self.measure.or_else(|| self.guess_measure()), ..self }
    }

    pub(super) fn add_row(&mut self, cells: &[Cell]) {
        self.rows += 1;
        for (index, cell) in cells.iter().enumerate() {
            match cell {
                Cell::Number(number) => self.set(index, number.text(), ColumnType::Integer),
                Cell::Text(text) => self.set(index, text, ColumnType::Text),
                Cell::Time(at) => self.set(index, &at.rfc3339(), ColumnType::Text),
                Cell::None => {}
            }
        }
    }

    /// Adds a value to the last row. The values of a repeated field are joined with commas.
    pub(super) fn add_field(&mut self, name: &str, value: &str) {
        let known = self.fields.get(name).copied();
        let Some(index) = known.or_else(|| self.add_column(name)) else { return };
        if known.is_none() {
            self.fields.insert(name.to_owned(), index);
        }
        self.set(index, value, ColumnType::Text);
    }

    /// Whether the table is past its limits, so that reading can stop.
    pub(super) fn is_too_large(&self) -> bool {
        self.rows > MAX_ROWS || self.size_bytes() > MAX_BYTES
    }

    /// In SQLite, even an empty cell takes a byte.
    pub(super) fn size_bytes(&self) -> usize {
        self.value_bytes + self.rows * self.columns.len()
    }

    /// Call this after columns were rewritten.
    pub(super) fn measure_values(&mut self) {
        self.value_bytes = self.columns.iter().map(Column::size_bytes).sum();
    }

    pub(super) fn remove_last_row(&mut self) {
        self.rows = self.rows.saturating_sub(1);
        for column in &mut self.columns {
            column.remove(self.rows);
        }
    }

    /// Every cell as SQL gets it, row by row.
    pub(super) fn list_cells(&self) -> impl Iterator<Item = ValueRef<'_>> {
        let mut cursors: Vec<_> =
            self.columns.iter().map(|column| (column, column.values().peekable())).collect();
        let width = cursors.len();
        let places = (0..self.rows).flat_map(move |row| (0..width).map(move |index| (row, index)));
        places.filter_map(move |(row, index)| {
            let (column, values) = cursors.get_mut(index)?;
            let value = values.next_if(|(own, _)| *own == row);
            Some(value.map_or(ValueRef::Null, |(_, text)| column.to_value(text)))
        })
    }

    /// Decides the type of each column.
    pub(super) fn finish(mut self) -> Result<Self, CalculationError> {
        if self.is_too_large() {
            return Err(CalculationError::InputSize { id: self.evidence });
        }
        if self.columns.is_empty() {
            return Err(CalculationError::NoTable(self.evidence));
        }
        self.columns.iter_mut().for_each(Column::finish);
        Ok(self)
    }

    /// SQL ignores the case of names, so a name that is taken gets a suffix such as `_2`.
    fn add_column(&mut self, name: &str) -> Option<usize> {
        if self.columns.len() == MAX_COLUMNS {
            self.note_truncation(&format!("only the first {MAX_COLUMNS} columns were read"));
            return None;
        }
        let name = truncate(name, MAX_NAME_BYTES).replace(char::is_control, " ");
        let name = if name.trim().is_empty() { "column" } else { name.trim() };
        let numbered = (2..=MAX_COLUMNS).map(|number| format!("{name}_{number}"));
        let mut candidates = std::iter::once(name.to_owned()).chain(numbered);
        let name = candidates.find(|name| self.find_column(name).is_none())?;
        self.columns.push(Column::new(name));
        Some(self.columns.len() - 1)
    }

    /// A numeric `kind` states that the source sent a number, so that nothing is guessed.
    fn set(&mut self, index: usize, value: &str, kind: ColumnType) {
        if self.is_too_large() {
            return;
        }
        if value.len() > MAX_TEXT_BYTES {
            self.note_truncation("values longer than 64 KiB were cut");
        }
        let (row, value) = (self.rows.saturating_sub(1), truncate(value, MAX_TEXT_BYTES));
        let Some(column) = self.columns.get_mut(index) else { return };
        column.push(row, value);
        if column.kind == ColumnType::Text {
            column.kind = kind;
        }
        self.value_bytes += value.len() + size_of::<(u32, u32)>();
    }

    fn note_truncation(&mut self, text: &str) {
        if !self.marks.truncated.iter().any(|known| known == text) {
            self.marks.truncated.push(text.to_owned());
        }
    }

    pub(super) fn find_column(&self, name: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.name.eq_ignore_ascii_case(name))
    }

    pub(super) fn get_column(&self, name: &str) -> Option<&Column> {
        self.columns.get(self.find_column(name)?)
    }

    pub(super) fn find_time(&self) -> Option<&Column> {
        self.columns.iter().find(|column| column.kind == ColumnType::Time)
    }

    /// The numeric column that most likely holds a measurement.
    pub(super) fn guess_measure(&self) -> Option<usize> {
        const HINTS: [&str; 7] = ["duration", "latency", "_ms", "time", "value", "lag", "count"];
        let candidates = self.columns.iter().enumerate().filter(|(_, column)| {
            column.is_numeric() && !column.is_numbering() && !column.may_hold_unix_times()
        });
        let rank = |column: &Column| {
            (
                !contains_any(&column.name.to_lowercase(), &HINTS),
                usize::MAX - column.values().count(),
            )
        };
        candidates.min_by_key(|(_, column)| rank(column)).map(|(index, _)| index)
    }

    /// From the first time to the last.
    pub fn span(&self) -> Option<Window> {
        let values =
            self.find_time()?.values().map(|(_, text)| text).filter(|it| times::is_time(it));
        let first = values.clone().min_by(|left, right| times::compare(left, right))?;
        let last = values.max_by(|left, right| times::compare(left, right))?;
        Window::new(times::parse(first)?, times::parse(last)?)
    }

    pub(super) fn describe(&self) -> TableSchema {
        let columns = self.columns.iter().map(|column| (format_name(&column.name), column.kind));
        TableSchema {
            evidence: self.evidence,
            name: name_table(self.evidence),
            rows: self.rows as u64,
            columns: columns.collect(),
            gaps: self.marks.missing.iter().chain(&self.marks.truncated).cloned().collect(),
        }
    }
}
