//! A value that a measurement may stand for, and how it is reported.

use super::statistics::Statistic;
use crate::calculation::Provenance;
use crate::checked_numbers::NumberMatch;
use crate::checked_numbers::index::{Column, Index, Kind, Value, WordMask, join};
use claims::measurement::{Measurement, extract};
use claims::unit::Dimension;
use evidence::display::format_rounded;
use service_types::numbers::{NumberStatus, Origin};

/// Why a value does not confirm a number, even if it matches. Later variants weigh more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Doubt {
    None,
    /// It has the digits of the number, but only the sentence gives them a unit.
    Unitless,
    /// It may be a different quantity. Citing it would settle that.
    Uncited,
    /// It may not be the peak or mean that the sentence calls it, or it is a sample of another time.
    Unproven,
    /// The evidence has another value for the stated time, name or unit, or as that peak or mean.
    Contradicted,
}

#[derive(Clone, Copy)]
pub(super) struct Candidate<'a> {
    pub index: &'a Index,
    pub column: &'a Column,
    pub value: Value,
    /// How `value` was computed from the column.
    pub statistic: Option<Statistic>,
    /// Converts the value to the measurement's unit.
    pub factor: f64,
    /// How well it fits the sentence. The measurement's own value has no part in this.
    pub relevance: i32,
    pub doubt: Doubt,
    /// Whether the text cites its line or series.
    pub is_cited: bool,
    /// The words of the number's clause that its name, line or query has.
    pub own_words: WordMask,
    /// Whether the sentence names another series or row instead.
    pub is_other_named: bool,
    /// Whether its series, row or column fits the sentence worse than another, or nothing suggests
    /// its unit.
    pub is_unrelated: bool,
    /// Whether it is at the time that belongs to the measurement.
    pub is_at_own_time: bool,
    /// Whether the sentence states a time for the measurement that excludes it.
    pub is_at_other_time: bool,
}

impl Candidate<'_> {
    /// In the unit of the measurement.
    pub fn converted(&self) -> f64 {
        self.value.value * self.factor
    }

    pub(crate) fn find_provenance(&self) -> Provenance {
        self.index.find_provenance(self.column, self.value.value)
    }

    /// Whether it is a constant of an agent's SQL, or a result that may come from those alone.
    pub(crate) fn may_be_typed_in_sql(&self) -> bool {
        self.index.lineage.is_some()
            && (self.column.kind == Kind::Parameter || self.find_provenance() != Provenance::Read)
    }

    /// Whether Inquest's summary of its series shows it: in the headline, or as the highest or the
    /// lowest of all samples.
    pub(crate) fn is_displayed(&self) -> bool {
        if self.column.kind != Kind::Samples || self.statistic.is_some() {
            return false;
        }
        let value = self.value.value.abs();
        let series = || self.index.columns.iter().filter(|column| column.kind == Kind::Samples);
        let mut shown =
            self.index.drafts.iter().flat_map(|draft| extract(&draft.text, &[]).measurements);
        series().all(|other| other.highest <= value)
            || series().all(|other| other.lowest >= value)
            || shown.any(|number| {
                number.matches(
                    value * self.column.unit.factor_to(number.quantity.unit).unwrap_or(1.0),
                )
            })
    }

    /// Whether it is the maximum of its series, which the chart's legend shows.
    pub(crate) fn is_in_legend(&self) -> bool {
        self.column.kind == Kind::Samples
            && self.statistic.is_none()
            && self.value.value == self.column.highest
    }

    /// Whether both are the same statistic of the same series, or of the same cell or line.
    pub(crate) fn has_same_source(&self, other: &Candidate<'_>) -> bool {
        std::ptr::eq(self.column, other.column)
            && (self.value.line, self.value.row) == (other.value.line, other.value.row)
            && self.statistic == other.statistic
    }

    /// The series, cell or field. The words of a line are not a name.
    fn name(&self) -> String {
        let names = &self.index.names;
        join([names.text(self.value.row), names.text(self.column.name)])
    }

    /// How the value was obtained, unless it is in the evidence as it is.
    fn describe_operation(&self, wanted: &Measurement) -> Option<String> {
        let name = Some(self.name()).filter(|name| !name.is_empty());
        let name = name.as_deref().unwrap_or("the result");
        let converts_rate = wanted.quantity.unit.dimension == Dimension::Rate && self.factor != 1.0;
        Some(match (self.statistic, self.column.kind) {
            (Some(statistic), _) => format!("{} of {name}", statistic.label()),
            (None, Kind::Size) => format!("Number of {name}"),
            (None, Kind::Elapsed) => format!("Last − first time of {name}"),
            (None, Kind::Window) => "Length of the query's window".to_owned(),
            _ if converts_rate => {
                let (sign, factor) =
                    if self.factor > 1.0 { ('×', self.factor) } else { ('÷', 1.0 / self.factor) };
                let value = format_rounded(self.value.value);
                let unit = self.column.unit.symbol;
                format!("{value}{unit} {sign} {}", format_rounded(factor))
            }
            _ => return None,
        })
    }

    pub(crate) fn to_origin(self, wanted: &Measurement) -> Origin {
        let Value { value, at, line, .. } = self.value;
        let is_derived = self.statistic.is_some()
            || matches!(self.column.kind, Kind::Size | Kind::Elapsed | Kind::Window);
        let operation = if is_derived { self.describe_operation(wanted) } else { None };
        Origin {
            evidence: self.index.evidence,
            series: operation.unwrap_or_else(|| self.name()),
            line: if line > 0 { Some(line) } else { None },
            at,
            value,
            unit: self.column.unit.symbol.trim_start().to_owned(),
            as_written: wanted.format(self.converted()),
        }
    }

    /// Its place, as far as the equally good `matches` agree on it. If two hosts have the value,
    /// the number is in the evidence, but the place names both and has no line or time of only one.
    fn to_shared_origin(self, wanted: &Measurement, matches: &[Self]) -> Origin {
        let mut origin = self.to_origin(wanted);
        let mut names = vec![origin.series.clone()];
        let is_tied = |other: &&Self| {
            std::ptr::eq(other.index, self.index)
                && (other.doubt, other.relevance) == (self.doubt, self.relevance)
                && other.column.kind == self.column.kind
                && other.column.kind.is_measured()
        };
        for other in matches.iter().filter(is_tied) {
            let subjects = |of: &Self| self.index.names.list_subjects(of.value.row);
            // Any of the lines in which one program repeats a number will do.
            let is_repetition =
                self.column.kind == Kind::Text && subjects(other).eq(subjects(&self));
            if is_repetition {
                continue;
            }
            let Origin { series, line, at, .. } = other.to_origin(wanted);
            if line != origin.line {
                origin.line = None;
            }
            if at != origin.at {
                origin.at = None;
            }
            if !names.contains(&series) {
                names.push(series);
            }
        }
        names.retain(|name| !name.is_empty());
        Origin { series: names.join(" or "), ..origin }
    }

    /// The verdict on a number that this value matches convincingly, among the other `matches`.
    pub fn confirm(self, wanted: &Measurement, matches: &[Self]) -> NumberMatch {
        let origin = self.to_shared_origin(wanted, matches);
        match self.find_provenance() {
            Provenance::Typed => return NumberMatch::Reported(origin),
            Provenance::Mixed => return NumberMatch::Ambiguous(vec![origin]),
            Provenance::Read => {}
        }
        let status = match self.describe_operation(wanted) {
            None => NumberStatus::Found { origin },
            Some(operation) => NumberStatus::Computed {
                arithmetic: format!("{operation} = {}", origin.as_written),
                evidence: vec![origin.evidence],
            },
        };
        NumberMatch::Confirmed { status, exact: self.converted().abs() }
    }
}
