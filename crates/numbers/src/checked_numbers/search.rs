//! Looks for one measurement in the evidence.
//!
//! Each value that rounds to the number is a candidate. `rater` gives it a relevance, from how well
//! it fits the sentence, and a doubt. The best candidate confirms the number if it has no doubt,
//! and if few values that are as relevant would have matched other numbers (`chance`). So does a
//! value that the author had before their eyes: in the headline, the legend or a cited row.
//! Otherwise the number is ambiguous. Without a candidate, it is also ambiguous if a value makes its
//! bound true or if a calculation gives it (`implied`), and else missing.
//!
//! For example, the pods `web-a` and `web-b` have a queue of 41 and 57 at 12:01.
//! `web-b had 57 at 12:01` is confirmed. In `web-b had 41 at 12:01`, the only match is contradicted
//! by the pod's name, so the number is missing, and 57 contradicts it (`contradiction`).

mod candidate;
mod context;
mod contradiction;
mod conversion;
mod implied;
mod rater;
mod spelling;
mod statistics;
#[cfg(test)]
mod tests;

use super::NumberMatch;
use super::chance::Rivals;
use super::index::{Index, Kind};
use super::subject::list_mentions;
use analysis::framework::series_citations::Pin;
use candidate::{Candidate, Doubt};
use claims::measurement::Measurement;
use claims::unit::Unit;
use claims::wording::FALLS;
use context::SearchContext;
use evidence::display::format_rounded;
use ledger::id::EvidenceId;
use service_types::numbers::Origin;
use std::cmp::Reverse;
use std::rc::Rc;
use std::sync::Arc;

/// How many places are kept for an ambiguous number.
const MAX_CANDIDATES: usize = 4;
/// A citation of more rows points at a table, where some row has nearly any short number.
const MAX_CITED_ROWS: usize = 5;
/// One or two zeros at the end of a series may be an interval that is still incomplete.
const MIN_FINAL_ZEROS: usize = 3;
/// The relative error that converting a unit in floating point may cause.
const CONVERSION_ERROR: f64 = 1e-9;

pub(super) struct Search<'a> {
    wanted: &'a Measurement,
    /// One for each piece of evidence.
    contexts: Vec<SearchContext<'a>>,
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
        let contexts = indexes
            .iter()
            .map(|index| SearchContext::new(wanted, index, lines, pins, Rc::clone(&mentions)));
        Self { wanted, contexts: contexts.collect() }
    }

    pub fn judge(&self) -> NumberMatch {
        let mut matches = self.list_matches();
        if let Some(best) = matches.first()
            && self.is_convincing(best)
        {
            return best.confirm(self.wanted, &matches);
        }
        let is_evident = |candidate: &&Candidate<'_>| {
            self.was_shown(candidate)
                || self.is_in_cited_row(candidate)
                || self.is_fall_to_zero(candidate)
        };
        if let Some(evident) = matches.iter().find(is_evident) {
            return evident.confirm(self.wanted, &matches);
        }
        if matches.is_empty() {
            matches.extend(self.find_support_for_bound());
        }
        if !matches.is_empty() {
            // None is convincing, so a value with the very digits of the text comes first.
            matches.sort_by_key(|place| !self.has_written_digits(place));
            let places = matches.iter().map(|place| place.to_origin(self.wanted));
            return NumberMatch::Ambiguous(places.collect());
        }
        let implied = implied::list(self.wanted, &self.contexts);
        if implied.is_empty() {
            let nearest = contradiction::find(self.wanted, &self.contexts);
            return NumberMatch::Missing { nearest };
        }
        NumberMatch::Ambiguous(implied.into_iter().take(MAX_CANDIDATES).collect())
    }

    /// Whether it matches without the tolerance of a bound, an approximation or trailing zeros.
    fn has_written_digits(&self, candidate: &Candidate<'_>) -> bool {
        let quantity = &self.wanted.quantity;
        (candidate.converted().abs() - quantity.magnitude).abs() <= quantity.step / 2.0
    }

    /// The place that fits best, however likely it is to be chance.
    pub fn locate(&self) -> Option<Origin> {
        self.list_matches().first().map(|best| best.to_origin(self.wanted))
    }

    /// Whether the evidence has the number only for another thing or time than the sentence names.
    pub(crate) fn is_misattributed(&self) -> bool {
        let mut has_own = false;
        let mut has_other = false;
        for context in &self.contexts {
            context.visit(&self.wanted.range, &mut |candidate| {
                has_other |= candidate.is_other_named || candidate.is_at_other_time;
                has_own |= !candidate.is_other_named && candidate.doubt == Doubt::None;
            });
        }
        has_other && !has_own
    }

    /// The best few candidates: those with the least doubt, then those that were read from data,
    /// then the most relevant, then the closest.
    fn list_matches(&self) -> Vec<Candidate<'a>> {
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
            best.truncate(MAX_CANDIDATES);
        };
        for context in &self.contexts {
            context.visit(&self.wanted.range, &mut |candidate| {
                if candidate.doubt != Doubt::Contradicted {
                    keep(candidate);
                }
            });
        }
        best
    }

    /// Whether a match has no doubt, and few rivals among the values that are as relevant. A sentence
    /// that names a cell may also supply its unit.
    fn is_convincing(&self, best: &Candidate<'_>) -> bool {
        let is_named_cell =
            best.column.kind == Kind::Cells && best.statistic.is_none() && best.own_words != 0;
        let tolerated = if is_named_cell { Doubt::Unitless } else { Doubt::None };
        best.doubt <= tolerated
            && self.has_few_rivals(best.is_cited, |other| {
                other.doubt <= best.doubt && other.relevance >= best.relevance
            })
    }

    fn has_few_rivals(&self, is_cited: bool, is_rival: impl Fn(&Candidate<'_>) -> bool) -> bool {
        let mut rivals = Rivals::new(self.wanted, is_cited);
        let range = rivals.range.clone();
        for context in &self.contexts {
            context.visit_unrated(&range, &mut |value, rate| {
                rivals.add_if(value.converted, || is_rival(&rate()));
            });
        }
        rivals.are_few()
    }

    /// Whether the author had this very value before their eyes, so that its match is no chance: in
    /// Inquest's summary or legend, or as a setting such as `ttl: 0s` in a line that they cite or
    /// name.
    fn was_shown(&self, candidate: &Candidate<'_>) -> bool {
        let quantity = &self.wanted.quantity;
        let is_zero_setting = candidate.value.value == 0.0
            && candidate.column.kind == Kind::Text
            && candidate.column.unit == quantity.unit
            && (candidate.is_cited || (candidate.own_words != 0 && quantity.unit != Unit::PLAIN));
        candidate.doubt <= Doubt::Unitless
            && (is_zero_setting
                || (self.wanted.has_several_digits()
                    && (candidate.is_displayed() || self.is_read_from_legend(candidate))))
    }

    /// Whether the number has the digits that the legend shows. A legend counts like a cited line,
    /// since that of very many series has nearly any short number.
    fn is_read_from_legend(&self, candidate: &Candidate<'_>) -> bool {
        candidate.is_in_legend()
            && format_rounded(candidate.converted())
                == format_rounded(self.wanted.quantity.magnitude)
            && self.has_few_rivals(true, |other| other.is_in_legend())
    }

    /// Whether the text cites the row of this cell, and names no other column.
    fn is_in_cited_row(&self, candidate: &Candidate<'_>) -> bool {
        let is_cited_in = |context: &SearchContext<'_>| {
            std::ptr::eq(context.index, candidate.index)
                && context.lines.len() <= MAX_CITED_ROWS
                && context.lines.contains(&candidate.value.line)
                && !context.has_better_column(candidate.column)
        };
        candidate.column.kind == Kind::Cells
            && candidate.doubt == Doubt::None
            && self.contexts.iter().any(is_cited_in)
    }

    /// Whether the text says that something fell to 0, and its only evidence is one series that
    /// ends at exactly 0 and stays there. A series has one final level, so that is not chance.
    fn is_fall_to_zero(&self, candidate: &Candidate<'_>) -> bool {
        let [context] = self.contexts.as_slice() else { return false };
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
            && context.index.is_complete
            && context.list_series().count() == 1;
        let zeros = column.values.iter().rev().take_while(|sample| sample.value == 0.0);
        is_claimed
            && is_meant
            && is_only_series
            && column.highest > 0.0
            && zeros.count() >= MIN_FINAL_ZEROS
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
        let rank = |candidate: &Candidate<'_>| {
            (candidate.doubt, Reverse(candidate.relevance), distance(candidate.converted()))
        };
        let mut best: Option<Candidate<'a>> = None;
        for context in &self.contexts {
            context.visit(&side, &mut |candidate| {
                if candidate.column.kind.is_result()
                    && !candidate.is_unrelated
                    && candidate.doubt != Doubt::Contradicted
                    && best.is_none_or(|best| rank(&candidate) < rank(&best))
                {
                    best = Some(candidate);
                }
            });
        }
        best
    }
}
