//! Explains a number as one step of arithmetic on others in the same text.
//!
//! There are two passes. The first *confirms* a number that follows from confirmed numbers, or from
//! two times of day, in its own sentence, unless so many results arise that the match could be
//! chance. The second *excuses* a missing number that follows from any nearby ones, which makes it
//! ambiguous.
//!
//! For example, the evidence has 137 and 619. In `137 of 619 failed (22%)`, 137 ÷ 619 = 22.1%
//! confirms 22%. In `137 of 619 failed. That is 22%.`, the same quotient only excuses it.

mod arithmetic;
mod gaps;
mod operands;
mod shares;

pub(super) use shares::contradict_shares;

use super::chance::Rivals;
use super::index::Index;
use super::{Entry, NumberMatch};
use crate::checked_numbers::describe_value;
use arithmetic::{Derivation, combine, combine_with_wholes};
use claims::measurement::{Measurement, NamedTime};
use claims::unit::Dimension;
use gaps::list_gaps;
use ledger::id::EvidenceId;
use operands::{Operand, Precision, list_operands, list_wholes};
use service_types::numbers::NumberStatus;
use std::collections::BTreeSet;
use std::sync::Arc;

/// A result may be an operand of an earlier number, which a second round then confirms.
const ROUNDS: usize = 2;

/// Arithmetic that gives a number, but from operands that do not confirm it.
#[derive(Default)]
struct Unconfirmed {
    expression: String,
    /// In the base unit of its dimension.
    value: f64,
    /// The evidence of one of the operands.
    evidence: Option<EvidenceId>,
    /// The position of the operand that the evidence lacks.
    missing_operand: Option<usize>,
    /// Whether only an agent's text has one of the operands.
    is_reported: bool,
}

/// Improves the verdicts of the unconfirmed entries that arithmetic explains.
pub(super) fn derive_missing(entries: &mut [Entry], times: &[NamedTime], indexes: &[Arc<Index>]) {
    for _ in 0..ROUNDS {
        for position in 0..entries.len() {
            if let Some(verdict) = confirm(entries, position, times)
                && let Some(entry) = entries.get_mut(position)
            {
                entry.verdict = verdict;
            }
        }
    }
    unconfirmed_missing(entries, times, indexes);
}

fn confirm(entries: &[Entry], position: usize, times: &[NamedTime]) -> Option<NumberMatch> {
    let wanted = &entries.get(position).filter(|entry| !entry.is_confirmed())?.measurement;
    let gaps = list_gaps(wanted, times, wanted.sentence..=wanted.sentence);
    if let Some(gap) = gaps.iter().find(|gap| is_result(wanted, gap.secs))
        && is_distinctive(wanted, gaps.iter().map(|gap| gap.secs))
    {
        return Some(to_computed(wanted, &gap.format(), gap.secs, BTreeSet::new()));
    }
    let is_operand =
        |entry: &Entry| entry.is_confirmed() && entry.measurement.sentence == wanted.sentence;
    Precision::ALL.into_iter().find_map(|precision| {
        confirm_from(wanted, &list_operands(entries, position, precision, is_operand))
    })
}

/// Confirms the number with the matching calculation whose operands are closest to it in the text.
/// The test for chance counts only calculations whose operands are at least as close.
fn confirm_from(wanted: &Measurement, operands: &[Operand]) -> Option<NumberMatch> {
    let mut derivations = combine(wanted, operands);
    derivations.retain(|derivation| derivation.is_as_worded(&wanted.wording));
    let best = derivations.iter().find(|derivation| is_result(wanted, derivation.value))?;
    let rivals = derivations.iter().filter(|other| other.distance <= best.distance);
    if !is_distinctive(wanted, rivals.map(|rival| rival.value)) {
        return None;
    }
    let evidence = best.terms.iter().flat_map(|term| &term.evidence).copied().collect();
    Some(to_computed(wanted, &best.format(), best.value, evidence))
}

/// `value` is in the base unit of its dimension.
fn to_computed(
    wanted: &Measurement,
    expression: &str,
    value: f64,
    evidence: BTreeSet<EvidenceId>,
) -> NumberMatch {
    let value = value / wanted.quantity.unit.scale;
    let arithmetic = format!("{expression} = {}", wanted.format(value));
    let status = NumberStatus::Computed { arithmetic, evidence: evidence.into_iter().collect() };
    NumberMatch::Confirmed { status, exact: value.abs() }
}

/// Of two missing numbers that explain each other, only the likelier result is excused, so that the
/// other keeps its warning. That is a multiple such as `3x`, or else the later number.
fn unconfirmed_missing(entries: &mut [Entry], times: &[NamedTime], indexes: &[Arc<Index>]) {
    let is_multiple =
        |entry: &Entry| entry.measurement.quantity.unit.dimension == Dimension::Factor;
    let mut order: Vec<usize> = (0..entries.len()).rev().collect();
    order.sort_by_key(|position| !entries.get(*position).is_some_and(is_multiple));
    let wholes = list_wholes(indexes);
    let mut used_as_operands = BTreeSet::new();
    for position in order {
        if !used_as_operands.contains(&position)
            && let Some(unconfirmed) = find_unconfirmed(entries, position, times, &wholes)
            && let Some(evidence) =
                unconfirmed.evidence.or(indexes.first().map(|index| index.evidence))
            && let Some(entry) = entries.get_mut(position)
        {
            used_as_operands.extend(unconfirmed.missing_operand);
            let value = unconfirmed.value / entry.measurement.quantity.unit.scale;
            let origin =
                describe_value(&entry.measurement, evidence, unconfirmed.expression, value);
            entry.verdict = if unconfirmed.is_reported {
                NumberMatch::Reported(origin)
            } else {
                NumberMatch::Ambiguous(vec![origin])
            };
        }
    }
}

/// Tries the numbers and times of nearby sentences. Prefers an excuse without a missing operand.
fn find_unconfirmed(
    entries: &[Entry],
    position: usize,
    times: &[NamedTime],
    wholes: &[Operand],
) -> Option<Unconfirmed> {
    let wanted =
        &entries.get(position).filter(|entry| entry.is_missing() && entry.is_listed())?.measurement;
    let gaps = list_gaps(wanted, times, wanted.sentence.saturating_sub(1)..=wanted.sentence);
    if let Some(gap) = gaps.iter().find(|gap| is_result(wanted, gap.secs)) {
        return Some(Unconfirmed {
            expression: gap.format(),
            value: gap.secs,
            ..Unconfirmed::default()
        });
    }
    let mut unconfirmed = Vec::new();
    for precision in Precision::ALL {
        let operands = list_operands(entries, position, precision, Entry::is_listed);
        let mut derivations = combine(wanted, &operands);
        derivations.extend(combine_with_wholes(wanted, &operands, wholes));
        derivations.retain(|derivation| {
            is_result(wanted, derivation.value) && derivation.is_as_worded(&wanted.wording)
        });
        unconfirmed.extend(derivations.iter().filter_map(Unconfirmed::of));
    }
    unconfirmed.into_iter().min_by_key(|unconfirmed| unconfirmed.missing_operand)
}

impl Unconfirmed {
    /// `None` if the evidence lacks more than one operand.
    fn of(derivation: &Derivation<'_>) -> Option<Self> {
        let terms = &derivation.terms;
        if terms.iter().filter(|term| term.is_missing).count() > 1 {
            return None;
        }
        Some(Self {
            expression: derivation.format(),
            value: derivation.value,
            evidence: terms.iter().find_map(|term| term.evidence.first().copied()),
            missing_operand: terms.iter().find(|term| term.is_missing).map(|term| term.position),
            is_reported: terms.iter().any(|term| term.is_reported),
        })
    }
}

/// Whether a value in the base unit of its dimension rounds to the number.
fn is_result(wanted: &Measurement, value: f64) -> bool {
    wanted.matches(value / wanted.quantity.unit.scale)
}

/// Whether a match among these results, in the base unit, is unlikely to be chance.
fn is_distinctive(wanted: &Measurement, results: impl Iterator<Item = f64>) -> bool {
    let mut rivals = Rivals::new(wanted, false);
    results.for_each(|value| rivals.add(value / wanted.quantity.unit.scale));
    rivals.are_few()
}
