//! Chooses the numbers that arithmetic may start from.

use crate::checked_numbers::index::{Index, Kind};
use crate::checked_numbers::{Entry, NumberMatch};
use claims::measurement::Measurement;
use claims::unit::{Dimension, Unit};
use evidence::display::format_rounded;
use ledger::id::EvidenceId;
use service_types::numbers::NumberStatus;
use std::sync::Arc;

/// How many numbers on each side may be operands. It keeps the work linear in a long text.
const NUMBERS_PER_SIDE: usize = 16;
/// Each sentence between two numbers parts them as much as this many other numbers do.
const SENTENCE_DISTANCE: usize = 2;

pub(super) struct Operand {
    /// In the base unit of its dimension.
    pub value: f64,
    pub dimension: Dimension,
    pub text: String,
    pub evidence: Vec<EvidenceId>,
    /// Among the numbers of the text.
    pub position: usize,
    /// Whether the evidence lacks it.
    pub is_missing: bool,
    /// Whether only an agent's text has it.
    pub is_reported: bool,
}

/// An author may have calculated with the values of the evidence, or with the rounded ones of the
/// text.
#[derive(Clone, Copy)]
pub(super) enum Precision {
    Exact,
    AsWritten,
}

impl Precision {
    pub const ALL: [Self; 2] = [Self::Exact, Self::AsWritten];
}

/// The allowed numbers of each dimension that are closest to the one at `position`, closest first.
pub(super) fn list_operands(
    entries: &[Entry],
    position: usize,
    precision: Precision,
    is_allowed: impl Fn(&Entry) -> bool,
) -> Vec<Operand> {
    let Some(Entry { measurement: wanted, .. }) = entries.get(position) else { return Vec::new() };
    let around = entries.iter().enumerate().skip(position.saturating_sub(NUMBERS_PER_SIDE));
    let mut allowed: Vec<_> = (around.take(2 * NUMBERS_PER_SIDE + 1))
        .filter(|(other, entry)| *other != position && is_allowed(entry))
        .filter(|(_, entry)| entry.measurement.quantity.magnitude > 0.0)
        .collect();
    allowed.sort_by_key(|(other, entry)| {
        let sentences = entry.measurement.sentence.abs_diff(wanted.sentence);
        other.abs_diff(position) + SENTENCE_DISTANCE * sentences
    });
    let mut operands: Vec<Operand> = Vec::new();
    for (other, entry) in allowed {
        let dimension = entry.measurement.quantity.unit.dimension;
        let taken = operands.iter().filter(|operand| operand.dimension == dimension).count();
        if taken < count_allowed_operands(wanted) {
            operands.push(Operand::of_entry(entry, other, precision));
        }
    }
    operands
}

/// How many operands of each dimension may be tried. A result with more digits is less likely to
/// arise by chance, so it is allowed more.
fn count_allowed_operands(wanted: &Measurement) -> usize {
    match wanted.quantity.digits {
        0 => 0,
        1 => 3,
        2 => 6,
        _ => 8,
    }
}

/// What a text often leaves unstated: the number of matches, the length of the window and 100%.
pub(super) fn list_wholes(indexes: &[Arc<Index>]) -> Vec<Operand> {
    let mut wholes = Vec::new();
    for column in indexes.iter().flat_map(|index| &index.columns) {
        let value = column.highest;
        if column.kind == Kind::Total {
            wholes.push(Operand::of_whole(value, Dimension::Plain, format_rounded(value)));
        } else if column.kind == Kind::Window {
            let text = format!("{} s", format_rounded(value));
            wholes.push(Operand::of_whole(value, Dimension::Time, text));
        }
    }
    wholes.push(Operand::of_whole(1.0, Dimension::Percentage, "100%".to_owned()));
    wholes
}

impl Operand {
    fn of_entry(entry: &Entry, position: usize, precision: Precision) -> Self {
        let Entry { measurement, verdict, .. } = entry;
        let (exact, evidence) = match verdict {
            NumberMatch::Confirmed { status: NumberStatus::Found { origin }, exact } => {
                (Some(*exact), vec![origin.evidence])
            }
            NumberMatch::Confirmed { status: NumberStatus::Computed { evidence, .. }, exact } => {
                (Some(*exact), evidence.clone())
            }
            NumberMatch::Reported(origin) => (None, vec![origin.evidence]),
            _ => (None, Vec::new()),
        };
        let value = match (precision, exact) {
            (Precision::Exact, Some(exact)) => exact,
            _ => measurement.quantity.magnitude,
        };
        let Unit { dimension, scale, .. } = measurement.quantity.unit;
        Self {
            value: value * scale,
            dimension,
            text: measurement.format(value),
            evidence,
            position,
            is_missing: entry.is_missing(),
            is_reported: matches!(verdict, NumberMatch::Reported(_)),
        }
    }

    fn of_whole(value: f64, dimension: Dimension, text: String) -> Self {
        let evidence = Vec::new();
        Self {
            value,
            dimension,
            text,
            evidence,
            position: 0,
            is_missing: false,
            is_reported: false,
        }
    }
}
