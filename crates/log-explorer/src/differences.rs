//! Divides sampled lines into two sides, and presents the fields that differ between them.
//!
//! The sides are a window and its baseline, selected lines and the others, or the slowest lines and
//! the others. [`find_differences`] does the statistics. Each value that it finds becomes a filter
//! that the source can apply.
//!
//! The slowest lines are those with the highest 5% of a field's values, by weight. For example, of 100
//! lines that took 1 to 100 ms, the five with `took ≥ 96` are compared with the other 95.

use super::filter::passes;
use super::sample::Sample;
use evidence::telemetry::{FieldRole, Roles};
use file_readers::logs::field_differences::{self, Difference, Document, find_differences};
use file_readers::logs::record;
use service_types::explore::{
    Condition, FieldDifference, FieldValue, FieldsView, Filter, LogLine, Selection,
};

/// The share of lines that count as slow: those beyond the 95th percentile, which latency is commonly
/// judged by.
const SLOW_SHARE: f64 = 0.05;
pub(super) const NO_DURATION: &str = "no numeric field looks like a duration";

/// Finds the values that are more common in `current` than in `baseline`.
pub fn compare_windows(current: &Sample, baseline: &Sample) -> FieldsView {
    FieldsView {
        others_label: "Baseline".to_owned(),
        baseline: Some(baseline.window),
        ..compare(current, baseline, "This window".to_owned(), &[])
    }
}

/// Compares the lines with the highest values of `field` with the other lines that have it. An empty
/// `field` stands for the most likely duration.
pub(crate) fn compare_slowest(
    sample: &Sample,
    field: &str,
    roles: &Roles,
) -> Result<FieldsView, String> {
    let field = if field.is_empty() { pick_duration_field(sample, roles)? } else { field };
    let bound = find_slow_bound(list_measurements(sample, field), field)?;
    let slow = Filter::new(field, Condition::AtLeast, &bound.to_string());
    let measured = sample.select(&|line| read_number(line, field).is_some());
    let [selected, others] = split(&measured, &|line| passes(line, &slow));
    let label = format!("{field} ≥ {}", slow.format_bound(roles));
    Ok(compare(&selected, &others, label, &[field]))
}

/// The selected lines, and then the others.
pub(crate) fn split(sample: &Sample, is_selected: &dyn Fn(&LogLine) -> bool) -> [Sample; 2] {
    [sample.select(is_selected), sample.select(&|line| !is_selected(line))]
}

/// Compares the lines that pass filters, or else warnings and errors, with the others. It ignores the
/// fields that select them, which differ by definition.
pub(crate) fn compare_groups(
    [selected, others]: &[Sample; 2],
    selection: &Selection,
    roles: &Roles,
) -> FieldsView {
    if let Selection::Matching(filters) = selection {
        let label = filters.iter().map(Filter::label).collect::<Vec<_>>().join(", ");
        let ignored: Vec<_> = filters.iter().map(|filter| filter.field.as_str()).collect();
        return compare(selected, others, label, &ignored);
    }
    let mut level_fields: Vec<_> = list_fields(selected)
        .map(|(name, _)| name.as_str())
        .filter(|name| roles.rank(FieldRole::Level, name).is_some())
        .collect();
    level_fields.dedup();
    compare(selected, others, "Warnings and errors".to_owned(), &level_fields)
}

/// The names and values of all lines.
fn list_fields(sample: &Sample) -> impl Iterator<Item = &(String, String)> {
    sample.lines.iter().flat_map(|(line, _)| &line.fields)
}

fn pick_duration_field<'a>(sample: &'a Sample, roles: &Roles) -> Result<&'a str, &'static str> {
    let numeric = list_fields(sample).filter(|(_, value)| value.parse::<f64>().is_ok());
    roles.pick_duration(numeric.map(|(name, _)| name.as_str())).ok_or(NO_DURATION)
}

fn read_number(line: &LogLine, field: &str) -> Option<f64> {
    let (_, value) = line.fields.iter().find(|(name, _)| name == field)?;
    value.parse().ok().filter(|number: &f64| number.is_finite())
}

/// A sampled line's number.
struct Measurement {
    value: f64,
    /// How many lines it stands for.
    weight: f64,
}

fn list_measurements(sample: &Sample, field: &str) -> Vec<Measurement> {
    let measure = |(line, weight): &(LogLine, f64)| {
        Some(Measurement { value: read_number(line, field)?, weight: *weight })
    };
    sample.lines.iter().filter_map(measure).collect()
}

/// The lowest value that counts as slow. It is above the minimum, which would select every line.
fn find_slow_bound(mut measurements: Vec<Measurement>, field: &str) -> Result<f64, String> {
    measurements.sort_by(|first, second| second.value.total_cmp(&first.value));
    let Some(fastest) = measurements.last() else {
        return Err(format!("no line has a number in {field}"));
    };
    let total_weight: f64 = measurements.iter().map(|measurement| measurement.weight).sum();
    let mut missing_weight = SLOW_SHARE * total_weight;
    let mut bound = None;
    for measurement in measurements.iter().take_while(|slower| slower.value > fastest.value) {
        bound = Some(measurement.value);
        missing_weight -= measurement.weight;
        if missing_weight <= 0.0 {
            break;
        }
    }
    bound.ok_or_else(|| format!("{field} is the same in all sampled lines"))
}

fn compare(selected: &Sample, others: &Sample, label: String, ignored: &[&str]) -> FieldsView {
    let found = find_differences(&to_documents(selected), &to_documents(others), ignored);
    let differences = found.iter().filter_map(|difference| to_searchable(difference, selected));
    FieldsView {
        differences: differences.collect(),
        selection_label: label,
        others_label: "Other lines".to_owned(),
        selection: selected.size(),
        others: others.size(),
        baseline: None,
    }
}

fn to_documents(sample: &Sample) -> Vec<Document> {
    let to_document =
        |(line, weight): &(LogLine, f64)| Document::new(line.fields.clone()).with_weight(*weight);
    sample.lines.iter().map(to_document).collect()
}

/// Keeps the values that the source can search for. If the leading value is not one of them, the first
/// equivalent value that is takes its place.
fn to_searchable(difference: &Difference, selected: &Sample) -> Option<FieldDifference> {
    let convert = |value: &field_differences::FieldValue| {
        Some(FieldValue {
            filter: to_filter(value, selected)?,
            selection_share: value.selection_share,
            others_share: value.baseline_share,
        })
    };
    let values = [&difference.value].into_iter().chain(&difference.equivalent);
    let mut searchable = values.filter_map(convert);
    Some(FieldDifference {
        value: searchable.next()?,
        equivalent: searchable.collect(),
        shared: difference.shared.iter().filter_map(convert).collect(),
    })
}

/// A field that was found inside a text, such as `status=500` in a message, is no field at the source.
/// Its value is sought in that text instead, which is not possible for a range.
fn to_filter(value: &field_differences::FieldValue, selected: &Sample) -> Option<Filter> {
    let field = value.field.as_str();
    let filter = value.to_filter();
    let (example, _) = selected.lines.iter().find(|(line, _)| passes(line, &filter))?;
    if record::find_carrier(example, field).is_none() {
        Some(filter)
    } else if filter.condition == Condition::Equals {
        record::match_field(example, field)
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find_bound(values: impl IntoIterator<Item = (u32, f64)>) -> Result<f64, String> {
        let measure = |(value, weight)| Measurement { value: f64::from(value), weight };
        find_slow_bound(values.into_iter().map(measure).collect(), "took")
    }

    #[test]
    fn the_slowest_lines_are_a_twentieth_by_weight() {
        assert_eq!(find_bound((1..=100).map(|value| (value, 1.0))), Ok(96.0));
        // 5% of 1,000 lines are 50. The first two values have 40, and the third brings 60.
        assert_eq!(find_bound([(900, 10.0), (800, 30.0), (700, 20.0), (5, 940.0)]), Ok(700.0));
    }

    #[test]
    fn the_bound_never_selects_every_line() {
        assert_eq!(find_bound([(9, 1.0), (0, 999.0)]), Ok(9.0));
        let constant = find_bound([(7, 1.0), (7, 1.0)]);
        assert_eq!(constant, Err("took is the same in all sampled lines".to_owned()));
    }
}
