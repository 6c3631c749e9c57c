//! Decides whether a match says anything.
//!
//! Large evidence has a value for nearly every short number. So the number's neighbours, those with
//! as many digits and the same precision, are tried against the values that fit the sentence at
//! least as well as the match does. If many of them would match too, so might a wrong number.

use super::measurement::Measurement;
use std::collections::BTreeSet;
use std::ops::Range;

/// One in this many neighbours may match.
const NEIGHBOURS_PER_RIVAL: f64 = 60.0;
/// So many more may match a number with two or more digits, or small tables could confirm nothing.
const EXTRA_RIVALS: f64 = 3.0;
/// A cited line usually has a few other numbers.
const CITED_RIVALS: f64 = 4.0;
/// A slip usually gives one of the closest neighbours, so most of these must not match.
const CLOSE_NEIGHBOURS: i64 = 10;
const MAX_CLOSE_RIVALS: usize = 6;

/// The neighbours of a number that would also have matched.
pub(super) struct Rivals {
    /// The magnitudes that match the number itself.
    own: Range<f64>,
    /// Those that match it or a neighbour.
    pub range: Range<f64>,
    limit: f64,
    /// In steps from the number.
    found: BTreeSet<i64>,
}

impl Rivals {
    /// `is_cited` says that the author has pointed at the match, which allows for more rivals.
    pub fn new(wanted: &Measurement, is_cited: bool) -> Self {
        let credit = if is_cited { CITED_RIVALS } else { 0.0 };
        let (own, magnitude) = (wanted.range.clone(), wanted.quantity.magnitude);
        if magnitude == 0.0 {
            return Self { own, range: 0.0..f64::INFINITY, limit: credit, found: BTreeSet::new() };
        }
        let (start, width) =
            (10_f64.powf((magnitude * 1.000_001).log10().floor()), own.end - own.start);
        let neighbours = 9.0 * start / width;
        let extra = if neighbours > 20.0 { EXTRA_RIVALS } else { 1.0 };
        let (limit, range) =
            (neighbours / NEIGHBOURS_PER_RIVAL + extra + credit, start - width / 2.0..10.0 * start);
        Self { own, range, limit, found: BTreeSet::new() }
    }

    /// Adds a value in the number's unit.
    pub fn add(&mut self, value: f64) {
        self.add_if(value, || true);
    }

    /// Like [`Self::add`], but calls `is_rival` only if the value could change the result.
    pub fn add_if(&mut self, value: f64, is_rival: impl FnOnce() -> bool) {
        let value = value.abs();
        if self.range.contains(&value) && !self.own.contains(&value) && self.is_below_limit() {
            let width = (self.own.end - self.own.start).max(f64::MIN_POSITIVE);
            #[expect(clippy::cast_possible_truncation, reason = "far neighbours may be merged")]
            let step = ((value - self.own.start) / width).floor() as i64;
            if !self.found.contains(&step) && is_rival() {
                self.found.insert(step);
            }
        }
    }

    fn is_below_limit(&self) -> bool {
        self.found.len() as f64 <= self.limit
    }

    /// Whether the match is unlikely to be chance.
    pub fn are_few(&self) -> bool {
        let close = self.found.range(-CLOSE_NEIGHBOURS..=CLOSE_NEIGHBOURS).count();
        self.is_below_limit() && close <= MAX_CLOSE_RIVALS
    }
}
