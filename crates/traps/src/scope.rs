//! Names the series of a result that a warning applies to.

use crate::result::ResultCondition;
use crate::tree::{Attribute, Node};
use evidence::reading::{Data, Outcome, Series};

const MAX_NAMED: usize = 5;
const MAX_NAME_CHARS: usize = 120;

/// The series that the node selected. A query can join several metrics with `or`, and a condition
/// on one of them says nothing about the others.
pub(crate) fn select_series<'a>(node: Node<'_>, data: &'a Data) -> Vec<&'a Series> {
    let Data::Series { series } = data else { return Vec::new() };
    let metric = node.get(Attribute::Metric);
    let is_own = |one: &Series| metric.is_some() && one.label("__name__") == metric;
    let has_own = series.iter().any(is_own);
    series.iter().filter(|one| !has_own || is_own(one)).collect()
}

/// `None` if the condition concerns the whole result, or holds for all of its series.
pub(crate) fn describe(condition: ResultCondition, node: Node<'_>, data: &Data) -> Option<String> {
    let Data::Series { series: all } = data else { return None };
    let selected = select_series(node, data);
    let affected: Vec<&Series> =
        selected.iter().copied().filter(|one| holds_for(condition, one)).collect();
    let first = *affected.first().filter(|_| affected.len() < all.len())?;
    let metric = first.label("__name__").filter(|_| selected.len() < all.len());
    let of_metric = metric.map(|name| format!(" of {name}")).unwrap_or_default();
    if affected.len() == selected.len() {
        return Some(format!("It applies to the series{of_metric}."));
    }
    let mut names: Vec<String> =
        affected.iter().take(MAX_NAMED).map(|one| format_name(one, &selected)).collect();
    if affected.len() > MAX_NAMED {
        names.push(format!("{} more", affected.len() - MAX_NAMED));
    }
    let (count, total, names) = (affected.len(), selected.len(), names.join("; "));
    Some(format!("It applies to {count} of {total} series{of_metric}: {names}."))
}

/// Whether a condition that one series can meet holds for this one.
pub(crate) fn holds_for(condition: ResultCondition, series: &Series) -> bool {
    let mut values = series.points.iter().map(|point| point.value.value());
    match condition {
        ResultCondition::ZeroSeries => series.outcome == Outcome::Zero,
        ResultCondition::Infinite => values.any(f64::is_infinite),
        ResultCondition::Above(limit) => values.any(|value| value > limit),
        ResultCondition::Below(limit) => values.any(|value| value < limit),
        ResultCondition::FlatInteger => crate::result::is_flat_integer(series),
        _ => false,
    }
}

/// The labels that tell a series apart from the others.
fn format_name(series: &Series, all: &[&Series]) -> String {
    let labels = series
        .labels
        .iter()
        .filter(|(name, value)| all.iter().any(|other| other.label(name) != Some(value.as_str())));
    let labels: Vec<String> = labels.map(|(name, value)| format!("{name}={value}")).collect();
    let mut name = labels.join(", ");
    if let Some((end, _)) = name.char_indices().nth(MAX_NAME_CHARS) {
        name.replace_range(end.., "…");
    }
    name
}
