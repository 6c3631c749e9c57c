//! Collects values into an index of bounded size.

use super::echoes::Echoes;
use super::names::NamesBuilder;
use super::{Column, Index, Kind, NameId, Typed, Value};
use crate::calculation::Provenance;
use claims::unit::{Unit, is_identifier};
use evidence::telemetry::is_shipper_metadata;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use std::collections::HashMap;
use std::sync::Arc;

/// About 16 MB of values.
const MAX_VALUES: usize = 500_000;
/// A log whose keys contain IDs would otherwise get a column for each line.
const MAX_COLUMNS: usize = 20_000;
/// Such a log would also fill the cache of fields. Further names work, but are looked up each time.
const MAX_CACHED_FIELDS: usize = MAX_COLUMNS;

/// The name of a quantity, and the unit that it implies.
#[derive(Clone, Copy)]
pub(super) struct Field {
    pub name: NameId,
    pub unit: Unit,
}

impl Field {
    pub const UNNAMED: Self = Self { name: NameId::EMPTY, unit: Unit::PLAIN };
}

/// Values with the same key share a column.
#[derive(PartialEq, Eq, Hash)]
struct ColumnKey {
    name: NameId,
    kind: Kind,
    /// `None` stands for an empty symbol, and is faster to hash and to compare.
    unit_symbol: Option<&'static str>,
    unit_scale_bits: u64,
}

pub(super) struct Builder {
    pub names: NamesBuilder,
    /// The time that the evidence covers.
    pub covered: Option<Window>,
    /// See [`Index::has_open_total`].
    pub has_open_total: bool,
    /// These are left out of text without a time.
    pub echoes: Echoes,
    /// See [`Index::expressions`].
    pub expressions: HashMap<NameId, Arc<str>>,
    columns: Vec<Column>,
    /// The position of each of the `columns`.
    positions: HashMap<ColumnKey, usize>,
    /// The results of [`Self::add_field`], because most names recur in every line.
    fields: HashMap<String, Option<Field>>,
    value_count: usize,
    is_full: bool,
}

impl Builder {
    pub fn new() -> Self {
        Self {
            names: NamesBuilder::new(),
            covered: None,
            has_open_total: false,
            echoes: Echoes::default(),
            expressions: HashMap::new(),
            columns: Vec::new(),
            positions: HashMap::new(),
            fields: HashMap::new(),
            value_count: 0,
            is_full: false,
        }
    }

    /// Whether a value has been left out at either limit. The readers of lines and rows then stop,
    /// and the index is marked as incomplete.
    pub fn is_full(&self) -> bool {
        self.is_full
    }

    /// `None` if the numbers under this name measure nothing.
    pub fn add_field(&mut self, name: &str) -> Option<Field> {
        if let Some(known) = self.fields.get(name) {
            return *known;
        }
        let field = if is_identifier(name) || is_shipper_metadata(name) {
            None
        } else {
            Some(Field { name: self.names.add(name), unit: Unit::of_name(name) })
        };
        if self.fields.len() < MAX_CACHED_FIELDS {
            self.fields.insert(name.to_owned(), field);
        }
        field
    }

    pub fn add(&mut self, kind: Kind, field: Field, value: Value) {
        if !value.value.is_finite() {
            return;
        }
        let Some(column) = self.open_column(kind, field) else {
            self.is_full = true;
            return;
        };
        // Log shippers keep a JSON line beside the fields that they parse from it, so a number
        // is skipped if it repeats its column's last one, from the same line.
        let is_in_line = value.line > 0;
        let is_repeated = |last: &Value| (last.line, last.value) == (value.line, value.value);
        if kind == Kind::Text && is_in_line && column.values.last().is_some_and(is_repeated) {
            return;
        }
        // The extremes are of magnitudes, because a sentence often puts the sign in words.
        column.lowest = column.lowest.min(value.value.abs());
        column.highest = column.highest.max(value.value.abs());
        column.is_whole &= value.value.fract() == 0.0;
        column.values.push(value);
        self.value_count += 1;
    }

    /// Finds or adds the column for a value. `None` if the index has reached a limit.
    fn open_column(&mut self, kind: Kind, Field { name, unit }: Field) -> Option<&mut Column> {
        if self.value_count == MAX_VALUES {
            return None;
        }
        // The samples of a series arrive together, so they need no lookup.
        let is_same = |last: &Column| last.name == name && last.kind == kind && last.unit == unit;
        if self.columns.last().is_some_and(is_same) {
            return self.columns.last_mut();
        }
        let key = ColumnKey {
            name,
            kind,
            unit_symbol: (!unit.symbol.is_empty()).then_some(unit.symbol),
            unit_scale_bits: unit.scale.to_bits(),
        };
        if let Some(position) = self.positions.get(&key) {
            return self.columns.get_mut(*position);
        }
        if self.columns.len() == MAX_COLUMNS {
            return None;
        }
        self.positions.insert(key, self.columns.len());
        self.columns.push(Column {
            name,
            kind,
            unit,
            values: Vec::new(),
            lowest: f64::INFINITY,
            highest: 0.0,
            is_whole: true,
            provenance: Provenance::Read,
        });
        self.columns.last_mut()
    }

    /// Adds a single value that describes the evidence. The limits apply to it too.
    pub(crate) fn add_fact(&mut self, kind: Kind, name: &str, unit: Unit, value: f64) {
        let field = Field { name: self.names.add(name), unit };
        self.add(kind, field, Value { value, ..Value::default() });
    }

    /// Adds how many series, rows or lines the evidence has.
    pub(crate) fn add_size(&mut self, name: &str, count: usize) {
        self.add_fact(Kind::Size, name, Unit::COUNT, count as f64);
    }

    /// Adds the seconds from the first to the last of some times.
    pub(crate) fn add_elapsed(&mut self, name: &str, times: impl Iterator<Item = Micros> + Clone) {
        if let (Some(first), Some(last)) = (times.clone().min(), times.max())
            && first < last
        {
            self.add_fact(Kind::Elapsed, name, Unit::SECOND, last.0.abs_diff(first.0) as f64 / 1e6);
        }
    }

    /// Widens the time that the evidence covers.
    pub fn cover(&mut self, at: Micros) {
        let covered = self.covered.get_or_insert(Window { start: at, end: at });
        covered.start = covered.start.min(at);
        covered.end = covered.end.max(at);
    }

    /// The index has no step, drafts or typed part. Callers that know of one set it afterwards.
    pub fn finish(mut self, evidence: EvidenceId, query: &str) -> Index {
        for column in &mut self.columns {
            column.values.shrink_to_fit();
        }
        let query = self.names.add(query);
        Index {
            evidence,
            is_complete: !self.is_full,
            covered: self.covered,
            has_open_total: self.has_open_total,
            step_secs: 0,
            query,
            expressions: self.expressions,
            columns: self.columns,
            names: self.names.finish(),
            drafts: Vec::new(),
            typed: Typed::Nothing,
            lineage: None,
            is_tally: false,
        }
    }
}
