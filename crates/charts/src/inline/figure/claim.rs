//! Reads which series and values a claim is about.
//!
//! A series is named if the claim has one of its label values as whole words. A value is cited if it
//! rounds to a number of the claim, after conversion to that number's unit. This only chooses what to
//! show: a figure prints the values of its series, never those of the claim.
//!
//! For example, "rating-02 tops out at 85 MiB at 03:27" names `rating-02`, and cites any size from 84.5
//! to 85.5 MiB. The digits of the name and of the time are no numbers.

use super::FigureOptions;
use evidence::time::Micros;
use evidence::units::{Dimension, Unit};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// A shorter label value, such as a partition's number, occurs in a sentence by chance.
const MIN_NAME_CHARS: usize = 3;
/// Each is compared with every sample.
const MAX_QUANTITIES: usize = 12;
/// Below this, a whole number without a unit is a count, which is not rounded.
const MIN_ROUNDED: f64 = 10.0;
/// Between letters or digits, these continue a name.
const JOINERS: [char; 4] = ['-', '/', '.', ':'];

pub(super) struct ClaimText {
    /// As [`normalize`] returns it.
    text: String,
    pub quantities: Vec<Quantity>,
    /// In Unix milliseconds.
    pub at: Option<i64>,
}

impl ClaimText {
    pub fn new(options: &FigureOptions) -> Self {
        Self {
            text: normalize(&options.claim),
            quantities: list_quantities(&options.claim),
            at: options.at.map(Micros::millis),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.text.is_empty()
    }

    pub fn has_word(&self, word: &str) -> bool {
        self.text.split(|letter: char| !letter.is_alphanumeric()).any(|own| own == word)
    }

    /// For each name, how many of its label values the claim has. A longer value hides those within
    /// it, so `idle in transaction` does not name `idle`.
    pub fn count_mentions(&self, names: &[&str]) -> Vec<usize> {
        let values: BTreeSet<String> = names.iter().copied().flat_map(list_values).collect();
        let mut values = Vec::from_iter(values);
        values.sort_by_key(|value| Reverse(value.len()));
        let mut rest = self.text.clone();
        let mut mentioned = BTreeSet::new();
        for value in values {
            while let Some(start) = find_whole(&rest, &value) {
                rest.replace_range(start..start + value.len(), "\n");
                mentioned.insert(value.clone());
            }
        }
        let count =
            |name: &&str| list_values(name).filter(|value| mentioned.contains(value)).count();
        names.iter().map(count).collect()
    }

    /// The percentages, as shares from 0 to 1.
    pub fn list_shares(&self) -> Vec<Cited> {
        let is_share = |unit: Unit| unit.dimension == Dimension::Share;
        let shares = self.quantities.iter().filter(|quantity| quantity.unit.is_some_and(is_share));
        shares.filter_map(|share| share.convert("ratio")).collect()
    }

    /// The ranges of absolute values that the claim cites, in a chart's unit.
    pub fn list_cited(&self, unit: &str) -> Vec<Cited> {
        self.quantities.iter().filter_map(|quantity| quantity.convert(unit)).collect()
    }
}

fn normalize(text: &str) -> String {
    text.to_lowercase().replace(['_', '\n'], " ")
}

/// A host is usually written without its port.
fn list_values(name: &str) -> impl Iterator<Item = String> {
    let values = name.split(", ").map(|value| match value.rsplit_once(':') {
        Some((host, port)) if port.parse::<u16>().is_ok() => host,
        _ => value,
    });
    values.filter(|value| value.chars().count() >= MIN_NAME_CHARS).map(normalize)
}

fn find_whole(text: &str, value: &str) -> Option<usize> {
    let mut starts = text.match_indices(value).map(|(start, _)| start);
    starts.find(|start| {
        let (before, rest) = text.split_at(*start);
        let (_, after) = rest.split_at(value.len());
        !continues_name(before.chars().rev()) && !continues_name(after.chars())
    })
}

/// `neighbours` lead away from a name or a number.
fn continues_name(mut neighbours: impl Iterator<Item = char>) -> bool {
    match neighbours.next() {
        Some(joiner) if JOINERS.contains(&joiner) => {
            neighbours.next().is_some_and(char::is_alphanumeric)
        }
        other => other.is_some_and(char::is_alphanumeric),
    }
}

#[derive(Clone, Copy)]
pub(super) struct Quantity {
    magnitude: f64,
    /// The place value of its last digit.
    step: f64,
    pub unit: Option<Unit>,
}

#[derive(Clone, Copy)]
pub(super) struct Cited {
    value: f64,
    tolerance: f64,
}

impl Cited {
    pub fn includes(self, value: f64) -> bool {
        (value.abs() - self.value).abs() <= self.tolerance
    }
}

impl Quantity {
    /// `None` if it measures something else.
    fn convert(self, chart_unit: &str) -> Option<Cited> {
        let own = match chart_unit {
            "ratio" => Some((Dimension::Share, 1.0)),
            "bytes/s" => Some((Dimension::Throughput, 1.0)),
            _ => Unit::parse(chart_unit).map(|unit| (unit.dimension, unit.scale)),
        };
        let factor = match (self.unit, own) {
            (None, _) => 1.0,
            (Some(unit), _) if unit.dimension == Dimension::Number => unit.scale,
            (Some(unit), Some((dimension, scale))) if unit.dimension == dimension => {
                unit.scale / scale
            }
            (Some(_), Some(_)) => return None,
            // Minutes and hours say how long something lasted, not what was measured.
            (Some(unit), None) if matches!(unit.symbol(), "min" | "h" | "d") => return None,
            (Some(unit), None) if unit.dimension == Dimension::Share => unit.scale,
            (Some(_), None) => 1.0,
        };
        let is_count = self.unit.is_none() && self.step >= 1.0 && self.magnitude < MIN_ROUNDED;
        let tolerance = if is_count { 0.0 } else { self.step / 2.0 * factor };
        Some(Cited { value: self.magnitude * factor, tolerance })
    }
}

/// Zero is left out, because it singles out no sample.
fn list_quantities(text: &str) -> Vec<Quantity> {
    let is_edge = |letter: char| !letter.is_alphanumeric() && letter != '%';
    let words: Vec<&str> = text.split_whitespace().map(|word| word.trim_matches(is_edge)).collect();
    let next_words = words.iter().skip(1).chain([&""]);
    let quantities =
        words.iter().zip(next_words).filter_map(|(word, next)| read_quantity(word, next));
    quantities.filter(|quantity| quantity.magnitude > 0.0).take(MAX_QUANTITIES).collect()
}

/// The unit is the rest of `word`, or else the next word. Any other rest makes it a name or a time.
fn read_quantity(word: &str, next: &str) -> Option<Quantity> {
    let rest =
        word.trim_start_matches(|letter: char| letter.is_ascii_digit() || ".,".contains(letter));
    let digits = word.strip_suffix(rest)?.replace(',', "");
    let decimals = digits.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    Some(Quantity {
        magnitude: digits.parse().ok()?,
        step: 10_f64.powi(-i32::try_from(decimals).ok()?),
        unit: if rest.is_empty() { Unit::parse(next) } else { Some(Unit::parse(rest)?) },
    })
}
