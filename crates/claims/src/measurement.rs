//! Finds the measurements in prose, and how precisely and for what time they are meant.
//!
//! Code and links are blanked out, and the rest is read one sentence at a time. For example,
//! `Broker 3 answered in 8.6 ms at 22:04` has one measurement. It matches the values from 8.55 to
//! 8.65 ms, and the minute 22:04 is its own time.

mod proposal;
mod prose;
mod sentence;
mod stated_time;

pub use prose::split_sentences;
pub use stated_time::{Relation, StatedTime};

use super::tokens::{Clock, Quantity, SECS_PER_DAY};
use super::wording::Wording;
use prose::{mask_markup, overwrite};
use sentence::Sentence;
use std::ops::Range;

#[derive(Clone, Debug)]
pub struct Measurement {
    pub text: String,
    pub quantity: Quantity,
    /// Whether it may also be a version, an ID or a proposed setting, and so is reported only if it
    /// is confirmed.
    pub is_optional: bool,
    /// The position of its sentence in the text.
    pub sentence: usize,
    /// How many other measurements that sentence has.
    pub other_numbers: usize,
    pub wording: Wording,
    /// The times around it. The one that most likely belongs to it is first.
    pub clocks: Vec<Clock>,
    /// When the sentence says that it held. Its clock is the first of `clocks`.
    pub stated_time: Option<StatedTime>,
    /// Whether the first clock can only be its own, as in `8.6 ms at 22:04` and
    /// `At 22:04 it was 8.6 ms`.
    pub is_timed: bool,
    /// Whether it is the only number of a sentence with one time, as in `It rose to 8.6 ms after
    /// the deploy at 22:04`.
    pub is_near_clock: bool,
    /// The closest interval of time that the sentence names, in seconds since midnight.
    pub period: Option<Range<i64>>,
    /// Whether no other number or time comes between it and that period.
    pub is_period_own: bool,
    /// The magnitudes that round to it. For a bound, they are on its side.
    pub range: Range<f64>,
}

impl Measurement {
    /// Whether a value in its unit rounds to it. The sign is often put in words, so it is ignored.
    pub fn matches(&self, value: f64) -> bool {
        self.range.contains(&value.abs())
    }

    /// A single digit matches by chance so easily that several ways to explain it are not tried.
    pub fn has_several_digits(&self) -> bool {
        self.quantity.digits >= 2
    }

    /// Whether its sentence has too few other numbers to state both operands of a quotient.
    pub fn lacks_operands(&self) -> bool {
        self.other_numbers < 2
    }

    /// How many digits say anything about its value.
    pub fn count_significant_digits(&self) -> i32 {
        self.quantity.digits - self.quantity.trailing_zeros
    }

    /// Whether a time, in seconds since any midnight, is in the period that the sentence names.
    pub fn is_in_period(&self, secs: i64) -> bool {
        let Some(period) = &self.period else { return false };
        (secs - period.start).rem_euclid(SECS_PER_DAY) < period.end - period.start
    }

    /// Formats `value` in this measurement's unit, with one more digit than the measurement has,
    /// and at least three digits.
    pub fn format(&self, value: f64) -> String {
        const MAX_DECIMALS: i32 = 12;
        /// Keeps a floating-point error in the step from adding a decimal.
        const MARGIN: f64 = 1.001;
        let last_place = (self.quantity.step / 10.0).min(value.abs() / 100.0) * MARGIN;
        let decimals =
            (0..MAX_DECIMALS).take_while(|decimals| 10_f64.powi(-decimals) > last_place).count();
        let text = format!("{value:.decimals$}");
        let text =
            if decimals > 0 { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
        format!("{text}{}", self.quantity.unit.symbol)
    }
}

/// A time of day in a text.
pub struct NamedTime {
    pub text: String,
    pub clock: Clock,
    pub sentence: usize,
}

/// What a text states, in reading order.
#[derive(Default)]
pub struct Extracted {
    pub measurements: Vec<Measurement>,
    pub times: Vec<NamedTime>,
}

/// Reads `source`, apart from the `skipped` ranges of bytes.
pub fn extract(source: &str, skipped: &[Range<usize>]) -> Extracted {
    let mut source = source.to_owned();
    for range in skipped {
        overwrite(&mut source, range.clone(), ' ');
    }
    let text = mask_markup(&source);
    let mut extracted = Extracted::default();
    let mut offset = 0;
    for (position, text) in split_sentences(&text).enumerate() {
        let with_code = source.get(offset..offset + text.len()).unwrap_or(text);
        let sentence = Sentence::read(text, with_code, position);
        for quantity in &sentence.quantities {
            let mut measurement = sentence.measure(quantity);
            measurement.quantity.start += offset;
            measurement.quantity.end += offset;
            extracted.measurements.push(measurement);
        }
        extracted.times.extend(sentence.clocks.into_iter().map(|clock| NamedTime {
            text: text.get(clock.start..clock.end).unwrap_or_default().to_owned(),
            clock: Clock { start: clock.start + offset, end: clock.end + offset, ..clock },
            sentence: position,
        }));
        offset += text.len();
    }
    extracted
}
