//! The numbers in one piece of evidence, with the names and times that tell them apart.
//!
//! Every kind of evidence is reduced to columns of values, so that one search serves them all. A
//! series is a column, and so is each column of a table and each named number in a log.
//!
//! For example, the line `upstream timed out wait_ms=3000` adds the value 3,000 to the column
//! `wait_ms`, whose name gives the unit. The value keeps the line's number and time, and its row
//! has the line's words. Each name is stored once, and referred to by a [`NameId`].

mod builder;
mod echoes;
mod json;
mod names;
mod results;
mod tables;
mod texts;

pub(super) use names::{NameId, Names, Stems, WordMask};
pub(super) use results::join;

use crate::calculation::{Lineage, Provenance};
use claims::unit::Unit;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use service_types::analyses::Draft;
use std::collections::HashMap;
use std::sync::Arc;

pub struct Index {
    pub(super) evidence: EvidenceId,
    /// Whether it has all the values of the evidence.
    pub(super) is_complete: bool,
    /// Whether the source stopped counting, so that there may be more matches than its total.
    pub(super) has_open_total: bool,
    /// Whether it is a comparison with the episodes.
    pub(super) is_tally: bool,
    /// The time that the evidence covers.
    pub(super) covered: Option<Window>,
    /// The time between samples, or zero.
    pub(super) step_secs: u32,
    /// The query, or the title of an analysis. It describes all of the values.
    pub(super) query: NameId,
    /// If the query measures several things, the part of it that gives each series, by its name.
    pub(super) expressions: HashMap<NameId, Arc<str>>,
    pub(super) columns: Vec<Column>,
    pub(super) names: Names,
    /// What Inquest writes about the evidence.
    pub(super) drafts: Vec<Draft>,
    pub(super) typed: Typed,
    /// Set for a calculation of which an agent wrote a step.
    pub(super) lineage: Option<Lineage>,
}

/// How much of a piece of evidence an agent typed. Those numbers confirm nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Typed {
    Nothing,
    /// Its query, whose constants may come back as results.
    Query,
    All,
}

/// Values of the same quantity, in their original order.
pub(super) struct Column {
    pub name: NameId,
    pub kind: Kind,
    pub unit: Unit,
    pub values: Vec<Value>,
    /// The extreme magnitudes.
    pub lowest: f64,
    pub highest: f64,
    /// Whether no value has a fraction.
    pub is_whole: bool,
    provenance: Provenance,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Kind {
    /// The samples of a series.
    Samples,
    /// A column of a table, or the values of an instant query.
    Cells,
    /// The numbers after the same name in lines of text.
    Text,
    /// The number of matching documents.
    Total,
    /// A range or threshold in the query.
    Parameter,
    /// The number of series, rows or lines.
    Size,
    /// The length of the query's window.
    Window,
    /// The time from a first event to a last.
    Elapsed,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Value {
    /// In the unit of its column.
    pub value: f64,
    pub at: Option<Micros>,
    /// From 1, or 0 if it is not in a line.
    pub line: u32,
    /// The keys of its row, or the words of its line.
    pub row: NameId,
}

impl Index {
    #[must_use]
    pub fn with_typed(self, typed: Typed) -> Self {
        Self { typed, ..self }
    }

    /// For a calculation of which an agent wrote a step. `statements` has the SQL of the
    /// calculations that it rests on, oldest first, and then its own.
    #[must_use]
    pub fn with_statements(mut self, statements: &[&str]) -> Self {
        let lineage = Lineage::trace(statements);
        for column in self.columns.iter_mut().filter(|column| column.kind.is_measured()) {
            column.provenance = lineage.find(self.names.text(column.name));
        }
        self.lineage = Some(lineage);
        // The headline quotes the first row, and would confirm it.
        let is_first_read = |column: &Column| {
            let first = column.values.first();
            first.is_none_or(|first| self.find_provenance(column, first.value) == Provenance::Read)
        };
        if !self.columns.iter().all(is_first_read) {
            self.drafts.clear();
        }
        self
    }

    /// Whether a value of a column was read from data, or an agent typed it into the query.
    pub(super) fn find_provenance(&self, column: &Column, value: f64) -> Provenance {
        if !column.kind.is_measured() {
            return Provenance::Read;
        }
        let is_by_agent = self.typed == Typed::Query;
        let Some(lineage) = &self.lineage else {
            let is_typed = is_by_agent && self.has_constant(value) && self.is_telling(value);
            return if is_typed { Provenance::Typed } else { Provenance::Read };
        };
        match column.provenance {
            Provenance::Typed if is_by_agent => Provenance::Typed,
            Provenance::Read if !lineage.has_literal(value) || !self.is_telling(value) => {
                Provenance::Read
            }
            _ => Provenance::Mixed,
        }
    }

    /// Whether a result that equals a constant of the query may be that constant. It must be too
    /// distinct to be a coincidence, or be all that the query returned.
    fn is_telling(&self, value: f64) -> bool {
        /// A query that filters by a smaller or a round number often really finds that number.
        const MIN_DISTINCT: f64 = 100.0;
        let is_distinct = value.fract() != 0.0 || (value > MIN_DISTINCT && value % 10.0 != 0.0);
        // 0 and 1 are the usual results of comparisons such as `up == 0`.
        is_distinct || (value > 1.0 && self.has_only(value))
    }

    /// Whether the query has this number, without a unit.
    fn has_constant(&self, value: f64) -> bool {
        let is_constant =
            |column: &&Column| column.kind == Kind::Parameter && column.unit == Unit::PLAIN;
        let mut constants =
            self.columns.iter().filter(is_constant).flat_map(|column| &column.values);
        constants.any(|constant| constant.value == value)
    }

    /// Whether all measured values have this magnitude.
    fn has_only(&self, value: f64) -> bool {
        let mut measured = self.columns.iter().filter(|column| column.kind.is_measured());
        measured.all(|column| column.lowest == value && column.highest == value)
    }

    /// The memory that it uses, in bytes.
    pub fn size_bytes(&self) -> usize {
        let values: usize = self.columns.iter().map(|column| column.values.len()).sum();
        let columns = self.columns.len() * size_of::<Column>();
        let drafts: usize = self.drafts.iter().map(|draft| draft.text.len()).sum();
        size_of::<Self>() + columns + values * size_of::<Value>() + self.names.size_bytes() + drafts
    }
}

impl Kind {
    /// Whether the values were measured, and do not only describe the evidence.
    pub fn is_measured(self) -> bool {
        matches!(self, Self::Samples | Self::Cells | Self::Text)
    }

    /// Whether the values are a part of the result: measured, or the number of matches.
    pub fn is_result(self) -> bool {
        self.is_measured() || self == Self::Total
    }
}
