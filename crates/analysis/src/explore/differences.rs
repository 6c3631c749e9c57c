//! Finds the fields that differ between two samples.

use super::filter::passes;
use super::sample::Sample;
use crate::fields::{self, Document, find_differences};
use crate::record;
use api::explore::{
    Condition, FieldDifference, FieldValue, FieldsView, Filter, LogLine, Selection,
};
use evidence::telemetry::{FieldRole, Roles};

/// The share of lines that count as slow.
const SLOW_SHARE: f64 = 0.05;
pub(super) const NO_DURATION: &str = "no numeric field looks like a duration";

pub fn compare_windows(current: &Sample, baseline: &Sample) -> FieldsView {
    FieldsView {
        others_label: "Baseline".to_owned(),
        baseline: Some(baseline.window),
        ..compare(current, baseline, "This window".to_owned(), &[])
    }
}

/// An empty `field` stands for the most likely duration.
pub(crate) fn compare_slowest(
    sample: &Sample,
    field: &str,
    roles: &Roles,
) -> Result<FieldsView, String> {
    let slow = find_slow_filter(sample, field, roles)?;
    let measured = sample.select(&|line| read_number(line, &slow.field).is_some());
    let [selected, others] = split(&measured, &|line| passes(line, &slow));
    let label = format!("{} ≥ {}", slow.field, slow.format_bound(roles));
    Ok(compare(&selected, &others, label, &[&slow.field]))
}

pub(crate) fn split(sample: &Sample, is_selected: &dyn Fn(&LogLine) -> bool) -> [Sample; 2] {
    [sample.select(is_selected), sample.select(&|line| !is_selected(line))]
}

/// Compares selected lines with the others, ignoring the fields that select them.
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
    let mut levels: Vec<_> =
        list_names(selected).filter(|name| roles.rank(FieldRole::Level, name).is_some()).collect();
    levels.dedup();
    compare(selected, others, "Warnings and errors".to_owned(), &levels)
}

fn list_names(sample: &Sample) -> impl Iterator<Item = &str> {
    sample.lines.iter().flat_map(|(line, _)| &line.fields).map(|(name, _)| name.as_str())
}

fn read_number(line: &LogLine, field: &str) -> Option<f64> {
    let (_, value) = line.fields.iter().find(|(name, _)| name == field)?;
    value.parse().ok().filter(|number: &f64| number.is_finite())
}

fn find_slow_filter(sample: &Sample, field: &str, roles: &Roles) -> Result<Filter, String> {
    let fields = sample.lines.iter().flat_map(|(line, _)| &line.fields);
    let numeric = fields.filter(|(_, value)| value.parse::<f64>().is_ok());
    let field = match field {
        "" => roles.pick_duration(numeric.map(|(name, _)| name.as_str())).ok_or(NO_DURATION)?,
        field => field,
    };
    let mut values: Vec<(f64, f64)> = (sample.lines.iter())
        .filter_map(|(line, weight)| Some((read_number(line, field)?, *weight)))
        .collect();
    values.sort_by(|a, b| b.0.total_cmp(&a.0));
    let mut remaining = SLOW_SHARE * values.iter().map(|(_, weight)| weight).sum::<f64>();
    let (lowest, _) = values.last().ok_or_else(|| format!("no line has a number in {field}"))?;
    // The lowest value would select every line.
    let mut bound = None;
    for (value, weight) in values.iter().take_while(|(value, _)| value > lowest) {
        bound = Some(*value);
        remaining -= weight;
        if remaining <= 0.0 {
            break;
        }
    }
    let bound = bound.ok_or_else(|| format!("{field} is the same in all sampled lines"))?;
    Ok(Filter::new(field, Condition::AtLeast, &bound.to_string()))
}

fn compare(selected: &Sample, others: &Sample, label: String, ignored: &[&str]) -> FieldsView {
    let [selection, rest] = [selected, others].map(|sample| {
        let to_document = |(line, weight): &(LogLine, f64)| {
            Document::new(line.fields.clone()).with_weight(*weight)
        };
        sample.lines.iter().map(to_document).collect::<Vec<_>>()
    });
    let differences = find_differences(&selection, &rest, ignored).into_iter();
    let present = |value: &fields::FieldValue| present(value, selected);
    FieldsView {
        differences: differences
            .filter_map(|difference| {
                let mut values = [&difference.value]
                    .into_iter()
                    .chain(&difference.equivalent)
                    .filter_map(present);
                Some(FieldDifference {
                    value: values.next()?,
                    equivalent: values.collect(),
                    shared: difference.shared.iter().filter_map(present).collect(),
                })
            })
            .collect(),
        selection_label: label,
        others_label: "Other lines".to_owned(),
        selection: selected.size(),
        others: others.size(),
        baseline: None,
    }
}

/// `None` for a range of numbers inside a text, which the source cannot search for.
fn present(value: &fields::FieldValue, selected: &Sample) -> Option<FieldValue> {
    let (condition, text) = match &value.condition {
        fields::Condition::Equals(text) => (Condition::Equals, text.clone()),
        fields::Condition::AtLeast(bound) => (Condition::AtLeast, bound.to_string()),
        fields::Condition::Below(bound) => (Condition::Below, bound.to_string()),
    };
    let mut filter = Filter::new(&value.field, condition, &text);
    let (line, _) = selected.lines.iter().find(|(line, _)| passes(line, &filter))?;
    if record::find_carrier(line, &value.field).is_some() {
        filter =
            record::match_field(line, &value.field).filter(|_| condition == Condition::Equals)?;
    }
    Some(FieldValue {
        filter,
        selection_share: value.selection_share,
        others_share: value.baseline_share,
    })
}
