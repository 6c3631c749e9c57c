//! Lists the values and numeric ranges that are worth comparing.

use super::members::{Members, Population};
use super::{Condition, Document, FieldValue};
use evidence::telemetry::{
    is_identifier, is_instance_id, is_message_or_time, is_process_id, is_shipper_metadata,
};
use std::collections::BTreeMap;

/// A value in fewer documents says nothing.
const MIN_DOCUMENTS: usize = 3;
/// A longer value is prose or a stack trace.
const MAX_VALUE_BYTES: usize = 200;
/// A field with more distinct numbers is divided into ranges.
const MAX_DISTINCT_NUMBERS: usize = 12;
/// A field with more distinct values per occurrence is nearly unique.
const MAX_DISTINCT_SHARE: f64 = 0.8;
const MAX_BOUNDS: usize = 64;

pub(super) struct Candidate {
    pub value: FieldValue,
    pub members: Members,
    /// Grows with the share of the selection, and with its ratio to the share of the baseline.
    pub score: f64,
}

impl Candidate {
    fn new(field: &str, condition: Condition, members: Members, population: &Population) -> Self {
        let [selection_share, baseline_share] = population.measure(&members);
        // A value that the baseline lacks may just be too rare for its size.
        let [_, baseline_size] = population.effective_sizes;
        let expected = baseline_share + 0.5 / baseline_size;
        let score = selection_share * (selection_share / expected).max(1.0).ln();
        let field = field.to_owned();
        Self {
            value: FieldValue { field, condition, selection_share, baseline_share },
            members,
            score,
        }
    }
}

/// Each value of a field, with the number of its document.
type Column<'a> = Vec<(usize, &'a str)>;

pub(super) fn list(
    selection: &[Document],
    baseline: &[Document],
    ignored: &[&str],
    population: &Population,
) -> Vec<Candidate> {
    let mut columns: BTreeMap<&str, Column<'_>> = BTreeMap::new();
    for (number, document) in selection.iter().chain(baseline).enumerate() {
        for (field, value) in &document.fields {
            if value.len() <= MAX_VALUE_BYTES && !value.contains('\n') && !is_date(value) {
                columns.entry(field).or_default().push((number, value));
            }
        }
    }
    columns.retain(|field, _| {
        let is_irrelevant =
            [is_shipper_metadata, is_message_or_time, is_process_id, is_instance_id];
        !ignored.contains(field) && !is_irrelevant.iter().any(|test| test(field))
    });
    columns.iter().flat_map(|(field, column)| list_values(field, column, population)).collect()
}

fn list_values(field: &str, column: &Column<'_>, population: &Population) -> Vec<Candidate> {
    let mut values: BTreeMap<&str, Members> = BTreeMap::new();
    for (document, value) in column {
        values.entry(value).or_default().add(*document);
    }
    if values.len() > MAX_DISTINCT_NUMBERS
        && !is_identifier(field)
        && let Some(numbers) = parse_numbers(column)
    {
        return find_best_range(field, &numbers, population).into_iter().collect();
    }
    if values.len() as f64 > MAX_DISTINCT_SHARE * column.len() as f64 {
        return Vec::new();
    }
    (values.into_iter())
        .filter(|(_, members)| members.len() >= MIN_DOCUMENTS)
        .map(|(value, members)| {
            Candidate::new(field, Condition::Equals(value.to_owned()), members, population)
        })
        .collect()
}

/// Returns `None` unless nearly all values are numbers. Logs write `-` for a missing one.
fn parse_numbers(column: &Column<'_>) -> Option<Vec<(usize, f64)>> {
    let numbers: Vec<(usize, f64)> = (column.iter())
        .filter_map(|(document, value)| Some((*document, value.parse().ok()?)))
        .filter(|(_, number)| f64::is_finite(*number))
        .collect();
    (10 * numbers.len() >= 9 * column.len()).then_some(numbers)
}

/// Tries round bounds, which also makes times since 1970 fall into one range.
fn find_best_range(
    field: &str,
    numbers: &[(usize, f64)],
    population: &Population,
) -> Option<Candidate> {
    let mut bounds: Vec<f64> = numbers.iter().map(|(_, number)| round_down(*number)).collect();
    bounds.sort_by(f64::total_cmp);
    bounds.dedup();
    // The lowest bound divides nothing.
    let bounds = bounds.iter().skip(1).step_by(bounds.len().div_ceil(MAX_BOUNDS).max(1));
    let ranges = bounds.flat_map(|bound| {
        let (mut above, mut below) = (Members::default(), Members::default());
        for (document, number) in numbers {
            if number >= bound { above.add(*document) } else { below.add(*document) }
        }
        [(Condition::AtLeast(*bound), above), (Condition::Below(*bound), below)]
    });
    ranges
        .filter(|(_, members)| members.len() >= MIN_DOCUMENTS)
        .map(|(condition, members)| Candidate::new(field, condition, members, population))
        .max_by(|a, b| a.score.total_cmp(&b.score))
}

/// Rounds towards zero, to 1, 2 or 5 times a power of ten.
fn round_down(number: f64) -> f64 {
    let text = format!("{:e}", number.abs());
    let digit = match text.as_bytes().first() {
        Some(b'1') => 1,
        Some(b'2'..=b'4') => 2,
        Some(b'5'..=b'9') => 5,
        _ => return 0.0,
    };
    let exponent = crate::text::after(&text, "e").unwrap_or("0");
    format!("{digit}e{exponent}").parse().map_or(number, |round: f64| round.copysign(number))
}

fn is_date(value: &str) -> bool {
    matches!(value.as_bytes(), [b'1' | b'2', _, _, _, b'-', _, _, b'-', _, _, b'T' | b' ', ..])
}
