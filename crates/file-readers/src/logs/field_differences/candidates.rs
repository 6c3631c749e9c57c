//! Lists the values and numeric ranges that are worth comparing, and scores them.
//!
//! Each repeated value of a field is a candidate. A field with many different numbers instead has
//! one candidate: the range above or below a round bound that scores best.
//!
//! The score is s × ln(s / e), where s is the selection's share and e is the baseline's share plus
//! half a document, or 0 if s is not above e. So a value scores well if it is both frequent in the
//! selection and rare in the baseline. For example, 60% of the selection and 20 of 100 baseline
//! documents give 0.6 × ln(0.6 / 0.205) = 0.64, while 10% against none give 0.1 × ln(20) = 0.30.

use super::members::{Members, Population, Sides};
use super::{Condition, Document, FieldValue};
use evidence::telemetry::{
    is_identifier, is_instance_id, is_message_or_time, is_process_id, is_shipper_metadata,
};
use std::collections::BTreeMap;

/// Rarer values are skipped. They are many, and each candidate makes the test stricter for all.
const MIN_DOCUMENTS: usize = 3;
/// A longer value is prose or a stack trace, and is skipped.
const MAX_VALUE_BYTES: usize = 200;
/// A field with more distinct numbers is a measurement, and is divided into ranges. With fewer, the
/// numbers are more likely codes or shards, and are compared one by one.
const MAX_DISTINCT_NUMBERS: usize = 12;
/// A field with more distinct values per occurrence is nearly unique, like an ID, and is skipped.
const MAX_DISTINCT_SHARE: f64 = 0.8;
/// How many of a field's values must be numbers for it to have ranges. Logs write `-` for a missing one.
const MIN_NUMERIC_PERCENT: usize = 90;
/// Each bound that is tried takes a pass over the field's values.
const MAX_BOUNDS: usize = 64;
/// Added to the baseline's documents with a value. A value that the baseline lacks may just be too
/// rare for its size, and would otherwise have an infinite score.
const UNSEEN_DOCUMENTS: f64 = 0.5;

pub(super) struct Candidate {
    pub value: FieldValue,
    /// The documents of both sides that have the value.
    pub members: Members,
    pub score: f64,
}

impl Candidate {
    fn new(field: &str, condition: Condition, members: Members, population: &Population) -> Self {
        let shares = population.measure(&members);
        let value = FieldValue {
            field: field.to_owned(),
            condition,
            selection_share: shares.selection,
            baseline_share: shares.baseline,
        };
        Self { value, members, score: score(shares, population.effective_sizes.baseline) }
    }
}

pub(super) fn score(shares: Sides<f64>, baseline_size: f64) -> f64 {
    let expected = shares.baseline + UNSEEN_DOCUMENTS / baseline_size;
    shares.selection * (shares.selection / expected).max(1.0).ln()
}

/// One value of a field in one document.
struct Occurrence<T> {
    /// The document's number in the [`Population`].
    document: usize,
    value: T,
}

/// The candidates of all fields but the `ignored` ones, by name of field.
pub(super) fn list(
    selection: &[Document],
    baseline: &[Document],
    ignored: &[&str],
    population: &Population,
) -> Vec<Candidate> {
    let mut by_field: BTreeMap<&str, Vec<Occurrence<&str>>> = BTreeMap::new();
    for (number, document) in selection.iter().chain(baseline).enumerate() {
        for (field, value) in &document.fields {
            if is_comparable(value) {
                let occurrence = Occurrence { document: number, value: value.as_str() };
                by_field.entry(field).or_default().push(occurrence);
            }
        }
    }
    let mut candidates = Vec::new();
    for (field, occurrences) in by_field {
        if !ignored.contains(&field) && !is_irrelevant(field) {
            candidates.extend(list_for_field(field, &occurrences, population));
        }
    }
    candidates
}

fn is_comparable(value: &str) -> bool {
    value.len() <= MAX_VALUE_BYTES && !value.contains('\n') && !starts_with_date(value)
}

/// Such as `2026-09-10T` or `2026-09-10 `.
fn starts_with_date(value: &str) -> bool {
    matches!(value.as_bytes(), [b'1' | b'2', _, _, _, b'-', _, _, b'-', _, _, b'T' | b' ', ..])
}

/// These fields differ between any two sets of lines, or after any restart.
fn is_irrelevant(field: &str) -> bool {
    is_shipper_metadata(field)
        || is_message_or_time(field)
        || is_process_id(field)
        || is_instance_id(field)
}

fn list_for_field(
    field: &str,
    occurrences: &[Occurrence<&str>],
    population: &Population,
) -> Vec<Candidate> {
    let mut by_value: BTreeMap<&str, Members> = BTreeMap::new();
    for occurrence in occurrences {
        by_value.entry(occurrence.value).or_default().add(occurrence.document);
    }
    if by_value.len() > MAX_DISTINCT_NUMBERS
        && !is_identifier(field)
        && let Some(numbers) = parse_numbers(occurrences)
    {
        return find_best_range(field, &numbers, population).into_iter().collect::<Vec<_>>();
    }
    if by_value.len() as f64 > MAX_DISTINCT_SHARE * occurrences.len() as f64 {
        return Vec::new();
    }
    let mut candidates = Vec::new();
    for (value, members) in by_value {
        if members.len() >= MIN_DOCUMENTS {
            let condition = Condition::Equals(value.to_owned());
            candidates.push(Candidate::new(field, condition, members, population));
        }
    }
    candidates
}

/// `None` unless nearly all values are finite numbers.
fn parse_numbers(occurrences: &[Occurrence<&str>]) -> Option<Vec<Occurrence<f64>>> {
    let mut numbers = Vec::new();
    for occurrence in occurrences {
        if let Ok(value) = occurrence.value.parse::<f64>()
            && value.is_finite()
        {
            numbers.push(Occurrence { document: occurrence.document, value });
        }
    }
    if 100 * numbers.len() < MIN_NUMERIC_PERCENT * occurrences.len() {
        return None;
    }
    Some(numbers)
}

fn find_best_range(
    field: &str,
    numbers: &[Occurrence<f64>],
    population: &Population,
) -> Option<Candidate> {
    let ranges = list_bounds(numbers).into_iter().flat_map(|bound| {
        let mut above = Members::default();
        let mut below = Members::default();
        for number in numbers {
            let range = if number.value >= bound { &mut above } else { &mut below };
            range.add(number.document);
        }
        [(Condition::AtLeast(bound), above), (Condition::Below(bound), below)]
    });
    ranges
        .filter(|(_, members)| members.len() >= MIN_DOCUMENTS)
        .map(|(condition, members)| Candidate::new(field, condition, members, population))
        .max_by(|first, second| first.score.total_cmp(&second.score))
}

/// The round numbers at which to divide a field, ascending. Times since 1970 all round to the same
/// number, and so get no bound.
fn list_bounds(numbers: &[Occurrence<f64>]) -> Vec<f64> {
    let mut bounds: Vec<f64> = numbers.iter().map(|number| round_down(number.value)).collect();
    bounds.sort_by(f64::total_cmp);
    bounds.dedup();
    let step = bounds.len().div_ceil(MAX_BOUNDS).max(1);
    // The lowest bound divides nothing.
    bounds.into_iter().skip(1).step_by(step).collect()
}

/// Rounds towards zero, to 1, 2 or 5 times a power of ten: 840 becomes 500.
pub(super) fn round_down(number: f64) -> f64 {
    let scientific = format!("{:e}", number.abs());
    let digit = match scientific.as_bytes().first() {
        Some(b'1') => 1,
        Some(b'2'..=b'4') => 2,
        Some(b'5'..=b'9') => 5,
        _ => return 0.0,
    };
    let exponent = crate::input::text::after(&scientific, "e").unwrap_or("0");
    format!("{digit}e{exponent}").parse().map_or(number, |round: f64| round.copysign(number))
}
