//! Reads one sentence: its numbers, and the words and times that belong to each.
//!
//! A time can belong to a number in four ways. The first binds the search most firmly.
//!
//! | Sentence | The time is |
//! |---|---|
//! | `It was 8.6 ms at 22:04` | The number's own (`is_timed`) |
//! | `It rose from 2 to 8.6 ms by 22:04` | Stated for the number (`stated_time`) |
//! | `It rose to 8.6 ms after the deploy at 22:04` | Near the number's (`is_near_clock`) |
//! | `It peaked at 8.6 ms from 22:00 to 22:10` | A period that contains it |

mod timing;

use super::proposal::measure_proposal;
use super::prose::overwrite;
use super::{Measurement, Relation, StatedTime};
use crate::place::{Place, remove_names};
use crate::tokens::{Clock, Quantity, SECS_PER_DAY, Token, tokenize};
use crate::unit::Unit;
use crate::wording::{Bound, FALLS, PLACEHOLDER, Wording, is_one_clause};
use crate::words::{Numerals, visit_words};
use std::ops::Range;

/// How far the words and times that describe a number reach within its sentence, in bytes.
const CONTEXT_BYTES: usize = 200;
/// Two numbers with only one of these between them share a unit.
const RANGE_WORDS: [&str; 9] = ["-", "–", "to", "and", "of", "or", "->", "→", "/"];
/// A time after one of these says when something was.
const TIME_MARKS: [&str; 5] = ["at ", "At ", "around ", "Around ", "("];
/// The relative error that converting a unit in floating point may cause.
const CONVERSION_ERROR: f64 = 1e-9;

pub(super) struct Sentence<'a> {
    text: &'a str,
    /// Its place among the sentences of the text, from 0.
    position: usize,
    pub quantities: Vec<Quantity>,
    pub clocks: Vec<Clock>,
    /// The text with its code, but without its measurements and times.
    words: String,
    /// How many of its first bytes propose a setting, as `Raise the pool to 20` does.
    proposal_bytes: usize,
}

/// An interval of time, as in `from 12:00 to 12:05`.
struct Period {
    /// Since midnight. The last minute or second is included.
    secs: Range<i64>,
    /// Whether no other number stands between it and the measurement.
    is_adjacent: bool,
}

impl<'a> Sentence<'a> {
    /// `with_code` is the same sentence before its code was blanked out, since code may name a
    /// series.
    pub fn read(text: &'a str, with_code: &str, position: usize) -> Self {
        let mut quantities = Vec::new();
        let mut clocks = Vec::new();
        for token in tokenize(text) {
            match token {
                Token::Quantity(quantity) => quantities.push(quantity),
                Token::Clock(clock) => clocks.push(clock),
            }
        }
        remove_names(text, &mut quantities);
        share_units(text, &mut quantities);
        quantities.retain(|quantity| !Place::of(text, quantity).is_status());
        let mut words = with_code.to_owned();
        for quantity in &quantities {
            overwrite(&mut words, quantity.start..quantity.end, PLACEHOLDER);
        }
        for clock in &clocks {
            overwrite(&mut words, clock.start..clock.end, ' ');
        }
        let proposal_bytes = measure_proposal(text);
        Self { text, position, quantities, clocks, words, proposal_bytes }
    }

    /// The offsets of the result are within this sentence.
    pub fn measure(&self, quantity: &Quantity) -> Measurement {
        let place = Place::of(self.text, quantity);
        let start = self.words.floor_char_boundary(quantity.start.saturating_sub(CONTEXT_BYTES));
        let end = self.words.floor_char_boundary(quantity.end + CONTEXT_BYTES);
        let before = self.words.get(start..quantity.start).unwrap_or_default();
        let after = self.words.get(quantity.end..end).unwrap_or_default();
        let wording = Wording::read(before, after);

        let mut clocks = self.list_clocks(start..end);
        let period = self.find_period(&clocks, quantity);
        // A period takes two times, so any more belong to something else.
        let has_other_clocks = clocks.len() > 2;
        let attached = self.find_attached_clock(&clocks, quantity);
        // At most one word precedes `at`, as in `8.6 ms at 22:04` and `48 requests at 22:04`.
        let is_directly_timed = attached.is_some_and(|(_, between)| {
            between.trim_start().chars().all(char::is_alphabetic)
                && is_one_clause(&format!("{between} "))
        });
        let is_near_clock = self.is_near_clock();
        let is_timed = is_directly_timed || (is_near_clock && self.is_reading(&wording));
        let attached = attached.map(|(clock, _)| clock);
        let stated_time = if is_timed {
            let own = attached.or(clocks.first().copied());
            own.map(|clock| StatedTime { clock, relation: Relation::At })
        } else {
            self.find_stated_time(&clocks, quantity, &wording)
        };
        let own_start = stated_time.map(|time| time.clock).or(attached).map(|clock| clock.start);
        clocks.sort_by_key(|clock| {
            (Some(clock.start) != own_start, clock.start.abs_diff(quantity.start))
        });

        let is_proposed = quantity.start < self.proposal_bytes;
        Measurement {
            text: place.text.to_owned(),
            quantity: *quantity,
            is_optional: place.may_be_name() || is_proposed || wording.is_goal,
            sentence: self.position,
            other_numbers: self.quantities.len() - 1,
            clocks,
            stated_time,
            is_timed,
            is_near_clock,
            is_period_own: !has_other_clocks
                && period.as_ref().is_some_and(|period| period.is_adjacent),
            period: period.map(|period| period.secs),
            range: find_range(quantity, place.find_tolerance(), wording.bound),
            wording,
        }
    }

    /// The times that start within a range of bytes.
    fn list_clocks(&self, bytes: Range<usize>) -> Vec<Clock> {
        let first = self.clocks.partition_point(|clock| clock.start < bytes.start);
        self.clocks
            .iter()
            .skip(first)
            .take_while(|clock| clock.start < bytes.end)
            .copied()
            .collect()
    }

    /// The next time, if it follows `at` with no other number before it. Also returns the words
    /// between the quantity and `at`.
    fn find_attached_clock(&self, clocks: &[Clock], quantity: &Quantity) -> Option<(Clock, &str)> {
        let next = clocks.iter().find(|clock| clock.start >= quantity.end)?;
        let between = self.words.get(quantity.end..next.start)?.strip_suffix(" at ")?;
        if between.contains(PLACEHOLDER) { None } else { Some((*next, between)) }
    }

    /// Whether the sentence has exactly one number and one time, and the time follows a word such
    /// as `at` or `around`.
    fn is_near_clock(&self) -> bool {
        let ([clock], [_]) = (self.clocks.as_slice(), self.quantities.as_slice()) else {
            return false;
        };
        let before = self.text.get(..clock.start).unwrap_or_default();
        TIME_MARKS.iter().any(|mark| before.ends_with(mark))
    }

    /// Whether a sentence with one time says only what a value was then: the time opens or closes
    /// it, and it tells of no change or other event that the time could belong to.
    fn is_reading(&self, wording: &Wording) -> bool {
        let Some(clock) = self.clocks.first() else { return false };
        let before = self.text.get(..clock.start).unwrap_or_default().trim_start();
        let after = self.text.get(clock.end..).unwrap_or_default();
        let after = after.trim_start_matches(" UTC").trim_start_matches(',');
        // A time that is set off, as in `It was 95 ms before the deploy, at 12:00`, is the number's.
        let is_set_off = before.ends_with(", at ") && !after.contains(char::is_alphanumeric);
        if is_set_off && matches!(&*wording.word_before, "at" | "was" | "were") {
            return wording.role.is_none();
        }
        let is_at_edge =
            before == "At " || (before.ends_with(" at ") && !after.contains(char::is_alphanumeric));
        let has_one_clause = [before, after].into_iter().all(is_one_clause);
        let is_change = matches!(&*wording.word_before, "by" | "from" | "reached" | "to");
        is_at_edge
            && has_one_clause
            && !is_change
            && !wording.is_qualified
            && wording.role.is_none()
    }

    /// The start and end of each period. Its words are not the [`RANGE_WORDS`], since `or` makes no
    /// period. `and` is meant for `between 12:00 and 12:05`, but joins any two times.
    fn list_periods(&self, clocks: &[Clock]) -> impl Iterator<Item = (Clock, Clock)> {
        let is_period = |(from, to): &(Clock, Clock)| {
            let gap = self.text.get(from.end..to.start).unwrap_or_default().trim();
            matches!(gap, "-" | "–" | "to" | "and" | "until")
        };
        clocks.iter().copied().zip(clocks.iter().copied().skip(1)).filter(is_period)
    }

    /// The period that is closest to the quantity.
    fn find_period(&self, clocks: &[Clock], quantity: &Quantity) -> Option<Period> {
        let periods = self.list_periods(clocks);
        let (from, to) = periods.min_by_key(|(from, _)| from.start.abs_diff(quantity.start))?;
        let length = (to.secs - from.secs).rem_euclid(SECS_PER_DAY) + to.length_secs();
        let gap =
            self.words.get(quantity.end..from.start).or(self.words.get(to.end..quantity.start));
        let is_adjacent = gap.is_some_and(|gap| !gap.contains(PLACEHOLDER));
        Some(Period { secs: from.secs..from.secs + length, is_adjacent })
    }
}

/// The magnitudes that match a quantity.
///
/// A bound is matched only from its own side, for one step: `over 73%` by 73.1% to 74%. An
/// inclusive one that is not round may itself be rounded, so `at most 0.39%` is also matched by
/// 0.394%.
fn find_range(quantity: &Quantity, tolerance: f64, bound: Option<Bound>) -> Range<f64> {
    let magnitude = quantity.magnitude;
    let error = (magnitude * CONVERSION_ERROR).max(f64::MIN_POSITIVE);
    let is_one_sided = |bound: &Bound| !bound.is_inclusive || quantity.trailing_zeros > 0;
    let Some(bound) = bound.filter(is_one_sided) else {
        let margin = tolerance + error;
        return magnitude - margin..magnitude + margin;
    };
    let inside = 2.0 * tolerance + error;
    // The range ends just beyond the number if the bound includes it, and else just short of it.
    let outside = if bound.is_inclusive { error } else { -error };
    if bound.is_lower {
        magnitude - outside..magnitude + inside
    } else {
        magnitude - inside..magnitude + outside
    }
}

/// Gives the first number in `20-24 ms` or `between 6 and 9 ms` the unit of the second.
fn share_units(sentence: &str, quantities: &mut [Quantity]) {
    let mut next: Option<Quantity> = None;
    for quantity in quantities.iter_mut().rev() {
        if let Some(next) = next
            && quantity.unit == Unit::PLAIN
            && let Some(gap) = sentence.get(quantity.end..next.start).map(str::trim)
            && RANGE_WORDS.contains(&gap)
        {
            quantity.unit = next.unit;
            // The multiple is shared if that puts the numbers in order: in `1.6 to 1.85 million` and
            // `fell from 1.85 to 1.6 million`, but not in `900 to 2 million`.
            let shares_multiple = if is_start_of_fall(sentence, quantity) {
                quantity.magnitude < next.magnitude
            } else {
                quantity.magnitude * next.multiple <= next.magnitude
            };
            if quantity.multiple == 1.0 && shares_multiple && gap != "of" {
                *quantity = quantity.multiply(next.multiple);
            }
        }
        next = Some(*quantity);
    }
}

/// Whether words such as `fell from` or `down from` directly precede the quantity.
fn is_start_of_fall(sentence: &str, quantity: &Quantity) -> bool {
    let before = sentence.get(..quantity.start).unwrap_or_default();
    let Some(before) = before.strip_suffix(" from ") else { return false };
    let verb = before.rsplit(' ').next().unwrap_or_default();
    let mut is_fall = false;
    visit_words(verb, Numerals::Skip, &mut |word| is_fall |= FALLS.contains(&word));
    is_fall
}

#[cfg(test)]
mod tests {
    use crate::measurement::{Measurement, extract};

    fn measure(text: &str) -> Measurement {
        extract(text, &[]).measurements.remove(0)
    }

    #[test]
    fn a_number_matches_what_rounds_to_it() {
        for (text, lowest, highest) in [
            ("8.6 ms", 8.55, 8.65),
            ("2,300 ms", 2_250.0, 2_350.0),
            ("2,000 ms", 1_950.0, 2_050.0),
            ("700 orders", 699.5, 700.5),
            ("about 700 ms", 650.0, 750.0),
            ("about 100 ms", 90.0, 110.0),
            ("70%", 69.5, 70.5),
            ("over 73%", 73.0, 74.0),
            ("under 73%", 72.0, 73.0),
            ("at most 70%", 69.0, 70.0),
            ("at most 0.39%", 0.385, 0.395),
        ] {
            let range = measure(text).range;
            let error = (range.start - lowest).abs().max((range.end - highest).abs());
            assert!(error < 1e-4, "{text}: {range:?}");
        }
    }

    #[test]
    fn enumerators_are_no_measurements() {
        for (text, expected) in [
            ("(1) Approve it. (2) Wait 5 min.", "5 min"),
            ("We should (1) approve it and (2) wait 5 min.", "5 min"),
            ("Next: 1) approve it, 2) wait 5 min.", "5 min"),
            ("The errors (120) rose (from 3) again.", "120; 3"),
        ] {
            let numbers = extract(text, &[]).measurements;
            let texts: Vec<_> = numbers.iter().map(|number| number.text.as_str()).collect();
            assert_eq!(texts.join("; "), expected, "{text}");
        }
    }

    #[test]
    fn a_range_shares_its_multiple_if_that_puts_it_in_order() {
        for (text, first) in [
            ("Rows rose from 1.6 to 1.85 million", 1_600_000.0),
            ("Rows rose from 900 to 2 million", 900.0),
            ("Rows fell from 1.85 to 1.6 million", 1_850_000.0),
            ("Rows dropped from 2,500 to 1.6k", 2_500.0),
        ] {
            assert!(measure(text).matches(first), "{text}");
        }
    }

    #[test]
    fn a_time_belongs_to_a_number_only_if_nothing_else_can_claim_it() {
        assert!(measure("It was 8.6 ms at 22:04").is_timed);
        let near = measure("It rose to 8.6 ms after the deploy at 22:04");
        assert!(near.is_near_clock && !near.is_timed);
        assert_eq!(measure("It peaked at 8.6 ms from 22:00 to 22:10").period, Some(79_200..79_860));
    }
}
