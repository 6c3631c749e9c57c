//! Looks for one measurement in the evidence.
//!
//! Each value that rounds to the number is a candidate. `rater` gives it a relevance, from how well
//! it fits the sentence, and a doubt. The best candidate confirms the number if it has no doubt,
//! and if few values that are as relevant would have matched other numbers (`chance`). Otherwise
//! the best few are offered. Without a candidate, the number is ambiguous if a value makes its
//! bound true or if a calculation gives it (`implied`), and else missing.
//!
//! For example, the pods `web-a` and `web-b` have a queue of 41 and 57 at 12:01.
//! `web-b had 57 at 12:01` is confirmed. In `web-b had 41 at 12:01`, the only match is contradicted
//! by the pod's name, so the number is missing, and 57 is the nearest value.

mod candidate;
mod conversion;
mod implied;
mod rater;
mod scope;
mod spelling;
mod statistics;
#[cfg(test)]
mod tests;

use super::Verdict;
use super::chance::Rivals;
use super::index::{Index, Kind};
use super::pin::Pin;
use super::subject::list_mentions;
use crate::calculation::Provenance;
use api::numbers::{Offer, Origin};
use candidate::{Candidate, Doubt};
use claims::measurement::Measurement;
use claims::unit::Unit;
use claims::wording::FALLS;
use ledger::id::EvidenceId;
use scope::Scope;
use std::cmp::Reverse;
use std::rc::Rc;
use std::sync::Arc;

/// How many places are offered for an ambiguous number.
const MAX_OFFERS: usize = 4;
/// A number with fewer significant digits is somewhere in nearly every incident.
const MIN_SPECIFIC_DIGITS: i32 = 3;
/// One or two zeros at the end of a series may be an interval that is still incomplete.
const MIN_FINAL_ZEROS: usize = 3;
/// The relative error that converting a unit in floating point may cause.
const CONVERSION_ERROR: f64 = 1e-9;
/// The factors by which a misplaced decimal point or a wrong unit changes a number.
const SLIPS: [f64; 6] = [1e-3, 1e-2, 0.1, 10.0, 1e2, 1e3];
/// A value that gives the number after such a slip is as near as one that is 1% off.
const DISTANCE_OF_SLIP: f64 = 0.01;
/// No factor leads from zero to another number, so it comes after all that have one.
const DISTANCE_FROM_ZERO: f64 = 1e9;

pub(super) struct Search<'a> {
    wanted: &'a Measurement,
    /// One for each piece of evidence.
    scopes: Vec<Scope<'a>>,
}

impl<'a> Search<'a> {
    pub fn new(
        wanted: &'a Measurement,
        indexes: &'a [Arc<Index>],
        lines: &[(EvidenceId, u32)],
        pins: &'a [Pin],
    ) -> Self {
        let known = indexes.iter().flat_map(|index| index.names.subjects.iter());
        let mentions = Rc::new(list_mentions(&wanted.wording.clauses, &known));
        let scopes = indexes
            .iter()
            .map(|index| Scope::new(wanted, index, lines, pins, Rc::clone(&mentions)));
        Self { wanted, scopes: scopes.collect() }
    }

    pub fn judge(&self) -> Verdict {
        let mut matches = self.list_matches(&self.scopes);
        if let Some(best) = matches.first()
            && self.is_convincing(best, &self.scopes)
        {
            return best.confirm(self.wanted, &matches);
        }
        if let Some(zero) = matches.iter().find(|candidate| self.is_fall_to_zero(candidate)) {
            return zero.confirm(self.wanted, &matches);
        }
        if matches.is_empty() {
            matches.extend(self.find_support_for_bound());
        }
        if !matches.is_empty() {
            // None is convincing, so a value with the very digits of the text is offered first.
            matches.sort_by_key(|place| !self.has_written_digits(place));
            let offer =
                |place: &Candidate<'a>| place.offer(self.wanted, self.is_distinct_if_cited(place));
            return Verdict::Ambiguous(matches.iter().map(offer).collect());
        }
        let implied = implied::list(self.wanted, &self.scopes);
        if implied.is_empty() {
            return Verdict::Missing { nearest: self.find_nearest(), elsewhere: Vec::new() };
        }
        let offers = implied.into_iter().take(MAX_OFFERS).map(|origin| Offer::new(origin, None));
        Verdict::Ambiguous(offers.collect())
    }

    /// Whether it matches without the tolerance of a bound, an approximation or trailing zeros.
    fn has_written_digits(&self, candidate: &Candidate<'_>) -> bool {
        let quantity = &self.wanted.quantity;
        (candidate.converted().abs() - quantity.magnitude).abs() <= quantity.step / 2.0
    }

    /// The place that fits best, however likely it is to be chance.
    pub fn locate(&self) -> Option<Origin> {
        self.list_matches(&self.scopes).first().map(|best| best.to_origin(self.wanted))
    }

    /// Whether the evidence has the number only for something else than the sentence names.
    pub fn is_misattributed(&self) -> bool {
        let mut has_own = false;
        let mut has_other = false;
        for scope in &self.scopes {
            scope.visit(&self.wanted.range, &mut |candidate| {
                has_other |= candidate.is_other_named;
                has_own |= !candidate.is_other_named && candidate.doubt == Doubt::None;
            });
        }
        has_other && !has_own
    }

    /// The pieces of evidence that would each confirm the number, best first. Across a whole
    /// incident a short number is always somewhere, so the sentence must also name it.
    pub fn find_in_each(&self, limit: usize) -> Vec<Origin> {
        let find = |scope: &'_ Scope<'a>| {
            let scope = std::slice::from_ref(scope);
            let best = self.list_matches(scope).into_iter().next()?;
            let is_specific =
                best.is_named || self.wanted.count_significant_digits() >= MIN_SPECIFIC_DIGITS;
            let is_quoted = best.statistic.is_none()
                && best.column.kind.is_result()
                && best.find_provenance() == Provenance::Read;
            if is_specific && is_quoted && self.is_convincing(&best, scope) {
                Some(best)
            } else {
                None
            }
        };
        let mut found: Vec<_> = self.scopes.iter().filter_map(find).collect();
        found.sort_by_key(|best| Reverse(best.relevance));
        found.iter().take(limit).map(|best| best.to_origin(self.wanted)).collect()
    }

    /// The best few candidates: those with the least doubt, then those that were read from data,
    /// then the most relevant, then the closest.
    fn list_matches(&self, scopes: &[Scope<'a>]) -> Vec<Candidate<'a>> {
        let rank = |candidate: &Candidate<'_>| {
            let error = (candidate.converted().abs() - self.wanted.quantity.magnitude).abs();
            let is_typed = candidate.may_be_typed_in_sql();
            // The bits of a non-negative number sort as its value does.
            (candidate.doubt, is_typed, Reverse(candidate.relevance), error.to_bits())
        };
        let mut best: Vec<Candidate<'a>> = Vec::new();
        let mut keep = |candidate: Candidate<'a>| {
            // Only the best sample of a series is kept, because the others would be no real choice.
            match best.iter_mut().find(|known| known.has_same_source(&candidate)) {
                Some(known) if rank(&candidate) < rank(known) => *known = candidate,
                Some(_) => return,
                None => best.push(candidate),
            }
            best.sort_by_key(rank);
            best.truncate(MAX_OFFERS);
        };
        for scope in scopes {
            scope.visit(&self.wanted.range, &mut |candidate| {
                if candidate.doubt != Doubt::Contradicted {
                    keep(candidate);
                }
            });
        }
        best
    }

    /// Whether a match has no doubt, and few rivals among the values that are as relevant.
    fn is_convincing(&self, best: &Candidate<'_>, scopes: &[Scope<'a>]) -> bool {
        if best.doubt != Doubt::None {
            return false;
        }
        let is_rival =
            |other: &Candidate<'_>| other.doubt == Doubt::None && other.relevance >= best.relevance;
        let mut rivals = Rivals::new(self.wanted, best.is_cited);
        let range = rivals.range.clone();
        for scope in scopes {
            scope.visit_unrated(None, &range, &mut |value, rate| {
                rivals.add_if(value, || is_rival(&rate()));
            });
        }
        rivals.are_few()
    }

    /// Whether the text says that something fell to 0, and its only evidence is one series that
    /// ends at exactly 0 and stays there. A series has one final level, so that is not chance.
    fn is_fall_to_zero(&self, candidate: &Candidate<'_>) -> bool {
        let [scope] = self.scopes.as_slice() else { return false };
        let Measurement { quantity, wording, .. } = self.wanted;
        let column = candidate.column;
        let is_claimed = quantity.magnitude == 0.0
            && wording.word_before == "to"
            && wording.mentions(&FALLS)
            && !self.wanted.is_timed
            && !self.wanted.is_period_own;
        // A bare 0 is the same in every unit.
        let is_meant = candidate.doubt <= Doubt::Uncited
            && !candidate.is_other_named
            && (!candidate.is_unrelated || quantity.unit == Unit::PLAIN);
        let is_only_series = column.kind == Kind::Samples
            && candidate.statistic.is_none()
            && scope.index.is_complete
            && scope.list_series().count() == 1;
        let zeros = column.values.iter().rev().take_while(|sample| sample.value == 0.0);
        is_claimed
            && is_meant
            && is_only_series
            && column.highest > 0.0
            && zeros.count() >= MIN_FINAL_ZEROS
    }

    /// Whether a match would have few rivals among the values that a citation of it covers.
    fn is_distinct_if_cited(&self, place: &Candidate<'_>) -> bool {
        let mut rivals = Rivals::new(self.wanted, true);
        let range = rivals.range.clone();
        for scope in &self.scopes {
            scope.visit_unrated(Some(place), &range, &mut |value, rate| {
                rivals.add_if(value, || place.has_same_citation(&rate()));
            });
        }
        rivals.are_few()
    }

    /// A value that makes a bound true, however far from it.
    fn find_support_for_bound(&self) -> Option<Candidate<'a>> {
        let bound = self.wanted.wording.bound?;
        let magnitude = self.wanted.quantity.magnitude;
        // The number itself is included, because it may be a threshold that the evidence states.
        let side = if bound.is_lower {
            magnitude * (1.0 - CONVERSION_ERROR)..f64::INFINITY
        } else {
            0.0..magnitude * (1.0 + CONVERSION_ERROR)
        };
        let distance = |value: f64| (value.abs() - magnitude).abs();
        let lowest_rank = |value| (Doubt::None, Reverse(i32::MAX), distance(value));
        self.find_best(&side, lowest_rank, |candidate| {
            Some((candidate.doubt, Reverse(candidate.relevance), distance(candidate.converted())))
        })
    }

    /// The value that the author most likely meant: one with the stated time and role, or else the
    /// closest. A value that has the same digits at another power of ten counts as very close.
    fn find_nearest(&self) -> Option<Origin> {
        let distance = |value: f64| measure_distance(self.wanted, value.abs());
        let lowest_rank = |value| (Doubt::None, !self.wanted.is_timed, distance(value));
        let nearest = self.find_best(&(0.0..f64::INFINITY), lowest_rank, |candidate| {
            if candidate.statistic.is_some_and(|statistic| !statistic.has_role(self.wanted)) {
                return None;
            }
            if candidate.reinterprets_unit(self.wanted) || candidate.may_be_typed_in_sql() {
                return None;
            }
            let is_at_stated_time = self.wanted.is_timed && candidate.is_at_own_time;
            Some((candidate.doubt, !is_at_stated_time, distance(candidate.converted())))
        });
        nearest.map(|candidate| candidate.to_origin(self.wanted))
    }

    /// Of the results in `range` that the sentence may be about, the one with the lowest `rank`.
    /// `lowest_rank` is the best that a value could get, which spares rating most of them.
    fn find_best<Rank: PartialOrd>(
        &self,
        range: &std::ops::Range<f64>,
        lowest_rank: impl Fn(f64) -> Rank,
        rank: impl Fn(&Candidate<'_>) -> Option<Rank>,
    ) -> Option<Candidate<'a>> {
        let mut best: Option<(Rank, Candidate<'a>)> = None;
        for scope in &self.scopes {
            scope.visit_unrated(None, range, &mut |value, rate| {
                if best.as_ref().is_some_and(|(best, _)| lowest_rank(value) >= *best) {
                    return;
                }
                let candidate = rate();
                if candidate.column.kind.is_result()
                    && !candidate.is_unrelated
                    && candidate.doubt != Doubt::Contradicted
                    && let Some(rank) = rank(&candidate)
                    && best.as_ref().is_none_or(|(best, _)| rank < *best)
                {
                    best = Some((rank, candidate));
                }
            });
        }
        best.map(|(_, candidate)| candidate)
    }
}

/// The larger of a value and the measurement divided by the smaller, minus one.
fn measure_distance(wanted: &Measurement, value: f64) -> f64 {
    // A single digit would be a slip of too many values.
    if wanted.count_significant_digits() >= 2
        && SLIPS.iter().any(|slip| wanted.matches(value * slip))
    {
        return DISTANCE_OF_SLIP;
    }
    let magnitude = wanted.quantity.magnitude;
    let smaller = value.min(magnitude);
    if smaller == 0.0 { DISTANCE_FROM_ZERO + value } else { value.max(magnitude) / smaller - 1.0 }
}
