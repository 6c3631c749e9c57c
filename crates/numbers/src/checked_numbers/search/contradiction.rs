//! Decides whether the evidence gives another value for the very thing that a number states.
//!
//! Only that justifies a warning, so each step gives up when it is in doubt:
//!
//! 1. The sentence states a level, and not a change, a multiple or the length of an event.
//! 2. The values that fit its names, time and role best belong to one series, cell or field.
//! 3. They measure what the sentence speaks of (`topic`).
//! 4. The number lies clearly outside them.
//!
//! For example, the latency of `web-a` is between 20 and 95 ms, and 64 ms at 12:04. That contradicts
//! `web-a took 46 ms at 12:04` and `Latency was 950 ms`. It does not contradict `Latency was 46 ms`,
//! which may hold between two samples, nor `web-a has a timeout of 950 ms`.

mod topic;

use super::candidate::{Candidate, Doubt};
use super::context::{SearchContext, Unrated};
use super::statistics::Statistic;
use crate::checked_numbers::index::{Column, Kind, NameId};
use claims::measurement::Measurement;
use claims::unit::{Dimension, Unit};
use claims::wording::{Role, SUM_WORDS};
use service_types::numbers::Origin;

/// The same query with another step gives samples that differ by about this share.
const SAMPLE_MARGIN: f64 = 0.02;
/// Without a time or a role, a level is read off a chart, and may be off by this share.
const LEVEL_MARGIN: f64 = 0.1;
/// With these, a number may be from before the evidence begins. In the normal form.
const EARLIER_WORDS: [&str; 9] =
    ["baselin", "befor", "earli", "normal", "normally", "until", "usual", "usually", "yesterday"];
/// With these, a number may be about several series or rows. In the normal form.
const GROUP_WORDS: [&str; 4] = ["acros", "all", "both", "overall"];

/// How well a value fits the sentence. Earlier fields weigh more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    is_cited: bool,
    shared_words: u32,
    is_at_stated_time: bool,
    /// A sentence that names no row is about all of them.
    is_whole: bool,
}

/// The values that fit the sentence best.
struct BestFit<'s, 'a> {
    context: &'s SearchContext<'a>,
    fit: Fit,
    lowest: Candidate<'a>,
    highest: Candidate<'a>,
    is_one_series: bool,
}

/// The value that contradicts a number which the evidence does not have.
pub(super) fn find(wanted: &Measurement, contexts: &[SearchContext<'_>]) -> Option<Origin> {
    if !states_level(wanted) || !contexts.iter().any(covers_clocks) {
        return None;
    }
    let BestFit { context, lowest, highest, is_one_series, .. } = find_meant(contexts)?;
    let is_one_value = measure(&lowest) == measure(&highest);
    let is_placed = states_time(wanted) || wanted.wording.role.is_some();
    // A count without a time may be the sum or the increase of a series.
    let is_level = is_placed || wanted.quantity.unit != Unit::PLAIN;
    let is_determined = is_one_value || (is_one_series && is_level);
    // What a rising series `reached` is its peak, unless that is a round mark on the way.
    let is_peak = matches!(&*wanted.wording.word_before, "hit" | "reached")
        && wanted.clocks.is_empty()
        && wanted.other_numbers == 0
        && wanted.count_significant_digits() > 1
        && lowest.value.at < highest.value.at;
    let lowest = if is_peak { highest } else { lowest };
    let margin = match lowest.column.kind {
        Kind::Samples if is_placed || is_one_value => SAMPLE_MARGIN,
        Kind::Samples => LEVEL_MARGIN,
        _ => 0.0,
    };
    let other = if wanted.range.end <= measure(&lowest) * (1.0 - margin) {
        lowest
    } else if wanted.range.start > measure(&highest) * (1.0 + margin) {
        highest
    } else {
        return None;
    };
    let is_contradicted = is_determined
        && has_same_extent(context, &other)
        && has_same_time(context, &other)
        && topic::is_same(context, &other, is_placed);
    is_contradicted.then(|| other.to_origin(wanted))
}

fn measure(candidate: &Candidate<'_>) -> f64 {
    candidate.converted().abs()
}

fn states_level(wanted: &Measurement) -> bool {
    let Measurement { quantity, wording, .. } = wanted;
    let is_relative = [Unit::FACTOR, Unit::POINT].contains(&quantity.unit)
        || wanted.text.starts_with(['+', '-', '−'])
        || wording.may_be_relative();
    // Minutes nearly always say how long something lasted, and milliseconds nearly never.
    let is_length = quantity.unit.dimension == Dimension::Time
        && (quantity.unit.scale > 1.0 || (quantity.unit == Unit::SECOND && wording.is_length()));
    !is_relative && !is_length
}

/// Whether the sentence says what the value was at one time.
fn states_time(wanted: &Measurement) -> bool {
    let wording = &wanted.wording;
    wanted.is_timed
        || (wanted.is_near_clock && !wording.is_qualified && wording.word_before != "to")
}

fn is_whole(candidate: &Candidate<'_>) -> bool {
    candidate.column.kind == Kind::Total || candidate.statistic == Some(Statistic::Sum)
}

fn find_meant<'s, 'a>(contexts: &'s [SearchContext<'a>]) -> Option<BestFit<'s, 'a>> {
    let mut best: Option<BestFit<'s, 'a>> = None;
    for context in contexts {
        context.visit_unrated(&(0.0..f64::INFINITY), &mut |value, rate| {
            if !has_known_unit(context.wanted, &value)
                || best.as_ref().is_some_and(|meant| !meant.may_change_with(context, &value))
            {
                return;
            }
            let candidate = rate();
            if !may_be_meant(context, &candidate) {
                return;
            }
            let fit = Fit {
                is_cited: candidate.is_cited,
                shared_words: (candidate.own_words | context.own_mask(context.index.query))
                    .count_ones(),
                is_at_stated_time: states_time(context.wanted) && candidate.is_at_own_time,
                is_whole: is_whole(&candidate),
            };
            match &mut best {
                Some(meant) if meant.fit > fit => {}
                Some(meant) if meant.fit == fit => meant.include(candidate),
                _ => {
                    let (lowest, highest) = (candidate, candidate);
                    // Lines are often only some of the events, so their range says nothing.
                    let is_one_series = candidate.column.kind != Kind::Text;
                    best = Some(BestFit { context, fit, lowest, highest, is_one_series });
                }
            }
        });
    }
    best
}

impl<'a> BestFit<'_, 'a> {
    /// Whether `other` could change the set of best-fitting values, and so is worth rating. Most
    /// values fit no better, and lie within the known range.
    fn may_change_with(&self, context: &SearchContext<'_>, other: &Unrated<'_>) -> bool {
        let Some(value) = other.stored else { return true };
        let shared_words = context.own_mask(value.row)
            | context.own_mask(other.column.name)
            | context.own_mask(context.index.query);
        let times = context.wanted.clocks.first().zip(value.at);
        let best_fit = Fit {
            is_cited: !context.pins.is_empty() || context.lines.contains(&value.line),
            shared_words: shared_words.count_ones(),
            is_at_stated_time: states_time(context.wanted)
                && times.is_some_and(|(own, at)| own.contains(at)),
            is_whole: other.column.kind == Kind::Total,
        };
        let known = measure(&self.lowest)..=measure(&self.highest);
        let is_new = !known.contains(&other.converted.abs())
            || (self.is_one_series && !self.has_series(other.column, value.row));
        best_fit > self.fit || (best_fit == self.fit && is_new)
    }

    fn has_series(&self, column: &Column, row: NameId) -> bool {
        std::ptr::eq(self.lowest.column, column) && self.lowest.value.row == row
    }

    fn include(&mut self, other: Candidate<'a>) {
        self.is_one_series &= self.has_series(other.column, other.value.row);
        if measure(&other) < measure(&self.lowest) {
            self.lowest = other;
        } else if measure(&other) > measure(&self.highest) {
            self.highest = other;
        }
    }
}

fn may_be_meant(context: &SearchContext<'_>, candidate: &Candidate<'_>) -> bool {
    let wanted = context.wanted;
    let column = candidate.column;
    let is_stated = match candidate.statistic {
        Some(Statistic::Sum) => wanted.wording.says(&SUM_WORDS),
        Some(statistic) => statistic.has_role(wanted),
        None => true,
    };
    // A number in a line may be anything, unless the sentence has its name or points at it.
    let is_pointed_at = candidate.is_cited
        || wanted.is_timed
        || (wanted.wording.role.is_some() && column.name != NameId::EMPTY);
    let is_identified = column.kind != Kind::Text
        || context.own_mask(column.name) != 0
        || (is_pointed_at && wanted.quantity.unit != Unit::PLAIN);
    // Only its name makes a plain value a percentage, and a cited value has no doubt under any name.
    let is_unit_unchecked = candidate.is_cited
        && wanted.quantity.unit.dimension == Dimension::Percentage
        && column.unit.dimension == Dimension::Plain;
    candidate.doubt == Doubt::None
        && column.kind.is_result()
        && is_stated
        && is_identified
        && !is_unit_unchecked
        && !candidate.may_be_typed_in_sql()
}

/// A guessed unit may excuse a number, but would misquote the evidence.
fn has_known_unit(wanted: &Measurement, candidate: &Unrated<'_>) -> bool {
    let stored = candidate.column.unit;
    match (wanted.quantity.unit.dimension, stored.dimension) {
        (Dimension::Plain, Dimension::Plain | Dimension::Count) => candidate.factor == stored.scale,
        // As in `3 failed calls a second`.
        (Dimension::Plain, Dimension::Rate) => wanted.wording.says(&["second", "cor"]),
        (Dimension::Percentage, Dimension::Plain) => candidate.converted.abs() <= 100.0,
        _ => stored.factor_to(wanted.quantity.unit) == Some(candidate.factor),
    }
}

/// Whether the value covers the same series or rows as the sentence. One series or row says nothing
/// about several, and a total nothing about a part.
fn has_same_extent(context: &SearchContext<'_>, other: &Candidate<'_>) -> bool {
    let wording = &context.wanted.wording;
    if is_whole(other) {
        let described = other.own_words | context.mask(context.index.query);
        let mut names = context.index.names.list_ids();
        let names_part =
            names.any(|name| context.mask(name) & wording.clause_words & !described != 0);
        return !names_part && !context.index.has_open_total;
    }
    let is_of_group = wording.says(&SUM_WORDS) || wording.says(&GROUP_WORDS);
    let has_siblings = match other.column.kind {
        Kind::Samples => context.list_series().count() > 1,
        _ => other.column.values.len() > 1 && wording.role.is_none(),
    };
    !is_of_group || !has_siblings
}

fn covers_clocks(context: &SearchContext<'_>) -> bool {
    context.wanted.clocks.iter().all(|clock| context.covers(clock.secs))
}

fn has_same_time(context: &SearchContext<'_>, other: &Candidate<'_>) -> bool {
    let wanted @ Measurement { wording, clocks, period, .. } = context.wanted;
    if !covers_clocks(context) {
        return false;
    }
    if states_time(wanted) {
        // In `rose to 95 ms at 12:04`, the time may be the start of the rise.
        let mut values = other.column.values.iter();
        let is_reached = matches!(&*wording.word_before, "from" | "to")
            && values.any(|value| wanted.matches(value.value * other.factor));
        return other.value.at.is_some() && !is_reached;
    }
    let is_of_part = wording.is_qualified || !clocks.is_empty();
    match period {
        // A count over the whole window says nothing about a shorter period.
        Some(period) if other.column.kind != Kind::Samples => {
            context.index.covered.is_some_and(|covered| covered.secs() <= period.end - period.start)
        }
        Some(_) => wanted.is_period_own,
        None if is_of_part && wording.role.is_some_and(Role::is_average) => {
            other.statistic.is_none()
        }
        None => {
            (clocks.is_empty() || other.value.at.is_some())
                && !wording.says(&EARLIER_WORDS)
                && wording.word_before != "from"
        }
    }
}
