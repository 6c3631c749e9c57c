//! Finds the time range that a Query DSL query is restricted to.

use super::as_list;
use crate::import::paste::Context;
use crate::import::paste::times::{self, Rounding};
use crate::time::{Micros, Window, read_zone};
use serde_json::Value;

/// The resolution of a `date` field, in microseconds.
const MILLISECOND: i64 = 1_000;

/// Flattens a query into clauses that must all match.
pub(super) fn list_required_clauses(query: &Value) -> Vec<&Value> {
    if let Some(filter) = query.pointer("/constant_score/filter") {
        return list_required_clauses(filter);
    }
    let Some(parts) = query.get("bool").and_then(Value::as_object) else { return vec![query] };
    let (required, other): (Vec<_>, Vec<_>) =
        parts.iter().partition(|(key, _)| matches!(key.as_str(), "must" | "filter"));
    let mut clauses: Vec<_> = required
        .into_iter()
        .flat_map(|(_, part)| as_list(part))
        .flat_map(list_required_clauses)
        .collect();
    if other.iter().any(|(_, part)| !as_list(part).is_empty()) {
        clauses.push(query);
    }
    clauses
}

/// The intersection of the `range` clauses on one date field. Without an upper bound it ends now.
pub(super) struct TimeRange<'a> {
    pub field: &'a str,
    /// The bounds as written.
    pub window: Window,
    /// The first and last millisecond that match.
    pub inclusive: Window,
    pub clause_count: usize,
}

impl<'a> TimeRange<'a> {
    pub fn find(clauses: &[&'a Value], context: &Context<'_>) -> Option<Self> {
        let mut ranges: Vec<_> =
            clauses.iter().filter_map(|clause| parse_range(clause, context)).collect();
        let field =
            ranges.iter().find(|(field, _)| is_time_field(field, context)).or(ranges.first())?.0;
        ranges.retain(|(other, _)| *other == field);
        let intersect = |time: fn(&Bound) -> Micros| {
            let side = |is_lower| {
                ranges
                    .iter()
                    .flat_map(|(_, bounds)| bounds)
                    .filter(move |bound| bound.is_lower == is_lower)
                    .map(time)
            };
            Window::new(side(true).max()?, side(false).min().unwrap_or(context.now))
        };
        let (window, inclusive) =
            (intersect(|bound| bound.written)?, intersect(|bound| bound.inclusive)?);
        Some(Self { field, window, inclusive, clause_count: ranges.len() })
    }
}

struct Bound {
    is_lower: bool,
    written: Micros,
    inclusive: Micros,
}

fn is_time_field(field: &str, context: &Context<'_>) -> bool {
    field.ends_with("timestamp")
        || context.search_defaults.values().any(|defaults| defaults.time_field == field)
}

/// Returns the field and bounds of a `range` clause, if all its bounds are times.
fn parse_range<'a>(clause: &'a Value, context: &Context<'_>) -> Option<(&'a str, Vec<Bound>)> {
    let (field, range) = clause.get("range")?.as_object()?.iter().next()?;
    let zone_name = range.get("time_zone").and_then(Value::as_str).unwrap_or_default();
    let zone = read_zone(zone_name, |name| (context.find_zone)(name, context.now))?;
    let numbers_are_times = is_time_field(field, context) || range.get("format").is_some();
    let is_off = |option: &str| range.get(option) == Some(&Value::Bool(false));
    let mut bounds = Vec::new();
    for (key, value) in range.as_object()?.iter().filter(|(_, value)| !value.is_null()) {
        let (is_lower, is_exclusive) = match key.as_str() {
            "gt" | "gte" | "from" => (true, key == "gt" || is_off("include_lower")),
            "lt" | "lte" | "to" => (false, key == "lt" || is_off("include_upper")),
            _ => continue,
        };
        let text = Some(times::to_text(Some(value)))
            .filter(|text| numbers_are_times || text.parse::<f64>().is_err())?;
        let rounding = if is_lower == is_exclusive { Rounding::Up } else { Rounding::Down };
        let is_date_only = text.parse::<chrono::NaiveDate>().is_ok();
        let text = if is_date_only && rounding == Rounding::Up {
            format!("{text}T23:59:59.999")
        } else {
            text
        };
        let written = times::resolve(&text, rounding, &zone, context.now).ok()?;
        let inward = if is_lower { MILLISECOND } else { -MILLISECOND };
        bounds.push(Bound {
            is_lower,
            written,
            inclusive: if is_exclusive {
                Micros(written.0.saturating_add(inward))
            } else {
                written
            },
        });
    }
    Some((field, bounds))
}
