//! Applies the reading of a claim, from the crate `claims`, to the series and units of a chart.
//!
//! A series is named if the claim has one of its label values as whole words. A value is cited if it
//! rounds to a number of the claim, after conversion to that number's unit. This only chooses what to
//! show: a figure prints the values of its series, never those of the claim.
//!
//! For example, "rating-02 tops out at 85 MiB at 03:27" names `rating-02`, and cites any size from 84.5
//! to 85.5 MiB. The digits of the name and of the time are no numbers.

use super::FigureOptions;
use claims::measurement::{Measurement, extract};
use claims::names::{find_name, read_value};
use claims::unit::{Dimension, Unit};
use evidence::time::{Micros, Window};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// A shorter label value, such as a partition's number, occurs in a sentence by chance.
const MIN_NAME_CHARS: usize = 3;
/// The most numbers that are read from a claim, because each is compared with every sample.
const MAX_NUMBERS: usize = 12;

pub(super) struct ClaimText {
    /// As [`normalize`] returns it.
    text: String,
    pub numbers: Vec<Measurement>,
    /// In Unix milliseconds.
    pub at: Option<i64>,
}

impl ClaimText {
    pub fn new(options: &FigureOptions) -> Self {
        let mut numbers = extract(&options.claim, &[]).measurements;
        // Zero singles out no sample.
        numbers.retain(|number| number.quantity.magnitude > 0.0);
        numbers.truncate(MAX_NUMBERS);
        Self { text: normalize(&options.claim), numbers, at: options.at.map(Micros::millis) }
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    pub fn has_word(&self, word: &str) -> bool {
        self.text.split(|letter: char| !letter.is_alphanumeric()).any(|own| own == word)
    }

    /// For each name, how many of its label values the claim has. A longer value hides those within
    /// it, so `idle in transaction` does not name `idle`.
    pub(crate) fn count_mentions(&self, names: &[&str]) -> Vec<usize> {
        let values: BTreeSet<String> = names.iter().copied().flat_map(list_values).collect();
        let mut values: Vec<_> = values.into_iter().collect();
        values.sort_by_key(|value| Reverse(value.len()));
        let mut rest = self.text.clone();
        let mut mentioned = BTreeSet::new();
        for value in values {
            while let Some(start) = find_name(&rest, &value) {
                rest.replace_range(start..start + value.len(), "\n");
                mentioned.insert(value.clone());
            }
        }
        let count =
            |name: &&str| list_values(name).filter(|value| mentioned.contains(value)).count();
        names.iter().map(count).collect()
    }

    /// The percentages, as shares from 0 to 1.
    pub fn list_shares(&self) -> Vec<Cited<'_>> {
        let shares = self.numbers.iter().filter(|number| number.quantity.unit == Unit::PERCENT);
        shares.filter_map(|share| Cited::of(share, "ratio")).collect()
    }

    /// The ranges of absolute values that the claim cites, in a chart's unit.
    pub fn list_cited(&self, unit: &str) -> Vec<Cited<'_>> {
        self.numbers.iter().filter_map(|number| Cited::of(number, unit)).collect()
    }
}

fn normalize(text: &str) -> String {
    text.to_lowercase().replace(['_', '\n'], " ")
}

/// A host is usually written without its port, and often without its domain.
fn list_values(name: &str) -> impl Iterator<Item = String> {
    let values = name.split(", ").flat_map(|value| match value.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() => {
            BTreeSet::from([host, read_value(value)])
        }
        _ => BTreeSet::from([value, read_value(value)]),
    });
    values.filter(|value| value.chars().count() >= MIN_NAME_CHARS).map(normalize)
}

/// The magnitudes that round to a number, in a chart's unit.
#[derive(Clone, Copy)]
pub(super) struct Cited<'a> {
    number: &'a Measurement,
    lowest: f64,
    highest: f64,
}

impl<'a> Cited<'a> {
    /// `None` if the number measures something else.
    fn of(number: &'a Measurement, chart_unit: &str) -> Option<Self> {
        let unit = number.quantity.unit;
        let own = if chart_unit == "bytes/s" { Unit::BYTE } else { Unit::of_headline(chart_unit) };
        let factor = match unit.dimension {
            Dimension::Plain => 1.0,
            _ if own != Unit::PLAIN => unit.factor_to(own)?,
            Dimension::Factor => return None,
            // Minutes and hours say how long something lasted, not what was measured.
            Dimension::Time if unit.scale > 1.0 => return None,
            Dimension::Percentage => unit.scale,
            _ => 1.0,
        };
        Some(Self {
            number,
            lowest: number.range.start * factor,
            highest: number.range.end * factor,
        })
    }

    pub fn includes(self, value: f64) -> bool {
        (self.lowest..self.highest).contains(&value.abs())
    }

    /// Whether the claim states another time or period for the number. The sample's line has a value
    /// every `step_secs` throughout `covered`.
    pub(crate) fn excludes_time(self, at: Micros, step_secs: i64, covered: Window) -> bool {
        let number = self.number;
        let is_outside_period = number.is_period_own
            && [-step_secs, 0, step_secs]
                .iter()
                .all(|shift| !number.is_in_period(at.secs() + shift));
        is_outside_period
            || number.stated_time.is_some_and(|time| time.excludes(at, step_secs, covered))
    }

    /// How many seconds a sample is from the time that the claim gives for the number. `None` if it
    /// gives none, or if the sample is not near it.
    pub(crate) fn measure_secs_off(self, at: Micros, step_secs: i64) -> Option<u64> {
        let Measurement { clocks, stated_time, is_near_clock, .. } = self.number;
        let clock = clocks.first().filter(|_| stated_time.is_some() || *is_near_clock)?;
        let secs = if clock.contains(at) { 0 } else { clock.measure_secs_to(at).unsigned_abs() };
        clock.is_near(at, step_secs).then_some(secs)
    }
}
