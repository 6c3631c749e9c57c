//! Decides whether a match could be chance.
//!
//! Large evidence has a value for nearly every short number. So the test asks how many wrong
//! numbers would have matched too. A number's *neighbours* are those with the same precision in the
//! same power of ten. A *rival* is a neighbour that matches a value which fits the sentence at
//! least as well as the number's own match does.
//!
//! ```text
//! decade     = the largest power of ten that does not exceed the number
//! width      = the size of the range that rounds to the number
//! neighbours = 9 × decade ÷ width
//! limit      = neighbours ÷ 60 + 3     (+ 1 instead of 3 for a single digit; + 4 more if cited)
//! ```
//!
//! A match counts if there are at most `limit` rivals, and at most 6 of them are within 10 widths.
//!
//! For example, `48 ms` has the decade 10 and the width 1, so its neighbours are the 90 numbers
//! from 10 to 99, and the limit is 4.5. Among the values 12, 12.3, 31, 48.2, 52 and 310, the rivals
//! are 12, 31 and 52, so 48.2 confirms it. With 66 and 80 as well, there are five, and it is
//! ambiguous.

use claims::measurement::Measurement;
use std::collections::BTreeSet;
use std::ops::Range;

/// Keeps the chance that an arbitrary wrong number of many digits is confirmed at about 2%.
const NEIGHBOURS_PER_RIVAL: f64 = 60.0;
/// Without these further rivals, even a table of three rows could not confirm a number of two
/// digits.
const EXTRA_RIVALS: f64 = 3.0;
/// A single digit has only nine neighbours, so it gets fewer.
const EXTRA_RIVALS_OF_DIGIT: f64 = 1.0;
/// Between the 9 neighbours of one digit and the 90 of two.
const MAX_NEIGHBOURS_OF_DIGIT: f64 = 20.0;
/// A cited line usually has a few other numbers, so a citation allows this many more rivals.
const CITED_RIVALS: f64 = 4.0;
/// A typing or reading error usually gives a close neighbour, so those have a limit of their own:
/// about a third of the ten on each side.
const CLOSE_NEIGHBOURS: i64 = 10;
const MAX_CLOSE_RIVALS: usize = 6;
/// Keeps a power of ten in its own decade if floating-point arithmetic has left it slightly
/// smaller.
const DECADE_MARGIN: f64 = 1.000_001;

/// The neighbours of a number that would also have matched.
pub(super) struct Rivals {
    /// The magnitudes that match the number itself.
    own: Range<f64>,
    /// Those that match it or a neighbour.
    pub range: Range<f64>,
    limit: f64,
    /// The distance of each rival from the number, in widths.
    found: BTreeSet<i64>,
}

impl Rivals {
    /// `is_cited` says that the author has pointed at the match, which allows for more rivals.
    pub fn new(wanted: &Measurement, is_cited: bool) -> Self {
        let own = wanted.range.clone();
        let magnitude = wanted.quantity.magnitude;
        let credit = if is_cited { CITED_RIVALS } else { 0.0 };
        if magnitude == 0.0 {
            // Zero is in no decade, so every other value is a rival.
            return Self { own, range: 0.0..f64::INFINITY, limit: credit, found: BTreeSet::new() };
        }
        let decade = 10_f64.powf((magnitude * DECADE_MARGIN).log10().floor());
        let width = own.end - own.start;
        let neighbours = 9.0 * decade / width;
        let extra =
            if neighbours > MAX_NEIGHBOURS_OF_DIGIT { EXTRA_RIVALS } else { EXTRA_RIVALS_OF_DIGIT };
        Self {
            own,
            range: decade - width / 2.0..10.0 * decade,
            limit: neighbours / NEIGHBOURS_PER_RIVAL + extra + credit,
            found: BTreeSet::new(),
        }
    }

    /// Adds a value in the number's unit.
    pub fn add(&mut self, value: f64) {
        self.add_if(value, || true);
    }

    /// Like [`Self::add`], but calls `is_rival` only if the value could change the result.
    pub(crate) fn add_if(&mut self, value: f64, is_rival: impl FnOnce() -> bool) {
        let value = value.abs();
        if self.range.contains(&value) && !self.own.contains(&value) && self.is_within_limit() {
            let width = (self.own.end - self.own.start).max(f64::MIN_POSITIVE);
            #[expect(clippy::cast_possible_truncation, reason = "far neighbours may be merged")]
            let distance = ((value - self.own.start) / width).floor() as i64;
            if !self.found.contains(&distance) && is_rival() {
                self.found.insert(distance);
            }
        }
    }

    fn is_within_limit(&self) -> bool {
        self.found.len() as f64 <= self.limit
    }

    /// Whether the match is unlikely to be chance.
    pub(crate) fn are_few(&self) -> bool {
        let close = self.found.range(-CLOSE_NEIGHBOURS..=CLOSE_NEIGHBOURS).count();
        self.is_within_limit() && close <= MAX_CLOSE_RIVALS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checked_numbers::testing::measure;

    fn is_convincing(text: &str, is_cited: bool, values: &[f64]) -> bool {
        let mut rivals = Rivals::new(&measure(text), is_cited);
        values.iter().for_each(|value| rivals.add(*value));
        rivals.are_few()
    }

    #[test]
    fn the_limit_grows_with_the_digits_and_with_a_citation() {
        for (text, is_cited, expected) in [
            ("7 ms", false, 1.15),
            ("48 ms", false, 4.5),
            ("48 ms", true, 8.5),
            ("0.048 s", false, 4.5),
            ("2,300 ms", false, 4.5),
            ("2.37 s", false, 18.0),
            ("2,297 ms", false, 153.0),
        ] {
            let limit = Rivals::new(&measure(text), is_cited).limit;
            assert!((limit - expected).abs() < 0.01, "{text}: {limit}");
        }
    }

    #[test]
    fn each_neighbour_counts_once_and_other_decades_do_not_count() {
        let values = [12.0, 12.3, 31.0, 48.2, 52.0, 310.0, 4.0, 66.0, 80.0];
        assert!(is_convincing("48 ms", false, &values[..8]));
        assert!(!is_convincing("48 ms", false, &values));
        assert!(is_convincing("48 ms", true, &values));
    }

    #[test]
    fn seven_close_rivals_are_too_many_although_the_limit_is_18() {
        let close = [2.33, 2.34, 2.35, 2.36, 2.38, 2.39, 2.47];
        assert!(is_convincing("2.37 s", false, &close[..6]));
        assert!(!is_convincing("2.37 s", false, &close));
        assert!(is_convincing("2.37 s", false, &[2.33, 2.34, 2.35, 2.36, 2.38, 2.39, 2.48]));
    }

    #[test]
    fn any_other_value_is_a_rival_of_zero() {
        assert!(is_convincing("0 errors", false, &[0.0, 0.0]));
        assert!(!is_convincing("0 errors", false, &[0.0, 5_000.0]));
    }
}
