//! Checks the time field and the time range of a search.

use super::Search;
use super::checks::{Checks, Counts, describe_count, exists, match_all, without};
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use evidence::query::Query;
use evidence::telemetry::TIME_FIELDS;
use evidence::time::{Micros, Window, parse_timestamp};
use serde_json::{Value, json};

const EMPTY_WINDOW: &str = "The index has no documents at all in this time range.";

pub(super) fn explain_empty_window(search: &Search<'_>) -> Planned<FoundCause> {
    let field = search.time_field;
    let empty_index = FoundCause::new(Cause::NoSamples, "The index has no documents.");
    if field.is_empty() {
        return Ok(empty_index);
    }
    let aggregations =
        ["min", "max"].map(|kind| (kind, json!({ kind: { "field": field } }))).into();
    let checks = Checks::of([match_all(), exists(field)]);
    let overall =
        search.try_count("", &Checks { sample: Some(match_all()), aggregations, ..checks })?;
    let verdict = match &overall {
        Some(overall) if !overall.has(&match_all()) => return Ok(empty_index),
        Some(overall) if !overall.has(&exists(field)) => {
            FoundCause::new(Cause::WrongTimeField, format!("No document has the field `{field}`."))
        }
        Some(overall) => explain_extent(search, overall),
        None => FoundCause::new(Cause::Unknown, EMPTY_WINDOW)
            .with_note("Its retention and its time field could not be checked."),
    };
    let clause = search.filter.to_clause();
    let candidates = list_time_fields(search, overall.as_ref());
    for other in &candidates {
        let counts = search.try_count(other, &Checks::of([clause.clone()]))?;
        if let Some(count @ 1..) = counts.map(|counts| counts.get(&clause)) {
            let mut text = format!(
                "No document has `{field}` in this time range. With `{other}`, the query matches {}.",
                describe_count(count)
            );
            // The other field may hold a business date, such as that of an order.
            if let Some(extent) = overall.as_ref().and_then(read_extent) {
                let extent = extent.text();
                text += &format!(
                    " Use it only if it is the time of the event: `{field}` covers {extent}."
                );
            }
            let correction = search.filter.to_query(search.index, other);
            return Ok(FoundCause::new(Cause::WrongTimeField, text).with_correction(correction));
        }
    }
    Ok(match candidates.first().filter(|_| verdict.cause == Cause::WrongTimeField) {
        Some(other) => verdict.with_correction(search.filter.to_query(search.index, other)),
        None => verdict,
    })
}

/// The times of the oldest and the newest document.
fn read_extent(overall: &Counts) -> Option<Window> {
    let read = |kind: &str| {
        // Only dates are formatted.
        let extreme = overall.aggregations.get(kind)?;
        extreme.get("value_as_string")?;
        Micros::from_secs_f64((extreme.get("value")?.as_f64()? / 1_000.0).floor())
    };
    Some(Window { start: read("min")?, end: read("max")? })
}

fn explain_extent(search: &Search<'_>, overall: &Counts) -> FoundCause {
    let Some(extent @ Window { start: oldest, end: newest }) = read_extent(overall) else {
        return FoundCause::new(Cause::Unknown, EMPTY_WINDOW);
    };
    let Query { ask: spec, window } = search.prober.case.query;
    let (cause, start) = if window.end < oldest {
        (Cause::OutsideRetention, Some(oldest))
    } else {
        (Cause::NoSamples, (newest < window.start).then(|| newest.plus_secs(1 - window.secs())))
    };
    let moved = start.map(|start| Window { start, end: start.plus_secs(window.secs()) });
    FoundCause::new(cause, EMPTY_WINDOW)
        .with_note(&format!("It covers {}.", extent.text()))
        .with_correction(moved.map(|window| Query { ask: spec.clone(), window }))
}

/// Looks for matches that no time range can find, as when indices use different time fields.
pub(super) fn check_undated(search: &Search<'_>, otherwise: FoundCause) -> Planned<FoundCause> {
    let field = search.time_field;
    if field.is_empty() {
        return Ok(otherwise);
    }
    let scope = Some(without(field, &search.filter.to_clause()));
    let checks = Checks { scope, sample: Some(match_all()), ..Checks::of([match_all()]) };
    let Some(counts) = search.try_count("", &checks)? else {
        let is_partial = !search.prober.case.summary.missing.is_empty();
        let cause = if is_partial { Cause::Unknown } else { otherwise.cause };
        let note = format!("Documents without `{field}` could not be checked.");
        return Ok(FoundCause { cause, ..otherwise }.with_note(&note));
    };
    let count @ 1.. = counts.get(&match_all()) else { return Ok(otherwise) };
    let text = format!("The query matches {} without the field `{field}`.", describe_count(count));
    let other = list_time_fields(search, Some(&counts)).into_iter().next();
    let correction = other.and_then(|other| search.filter.to_query(search.index, &other));
    Ok(FoundCause::new(Cause::WrongTimeField, text).with_correction(correction))
}

/// The other date fields of the sample, usual names first. Without a sample, just the usual names.
fn list_time_fields(search: &Search<'_>, sample: Option<&Counts>) -> Vec<String> {
    let usual =
        || [search.prober.case.default_time_field].into_iter().chain(TIME_FIELDS.iter().copied());
    let mut names: Vec<String> = match sample {
        Some(sample) => (sample.list_sample_fields().into_iter())
            .filter_map(|(name, value)| is_timestamp(value).then_some(name))
            .collect(),
        None => usual().map(str::to_owned).collect(),
    };
    names.retain(|name| !name.is_empty() && name != search.time_field);
    names.sort_by_cached_key(|name| {
        (usual().take_while(|usual| usual != name).count(), name.clone())
    });
    names.dedup();
    names
}

/// A date, or Unix seconds or milliseconds since 2001.
fn is_timestamp(value: &Value) -> bool {
    match value {
        Value::String(text) => {
            text.get(4..5) == Some("-") && parse_timestamp(text, Micros(0)).is_ok()
        }
        _ => matches!(value.as_u64().and_then(u64::checked_ilog10), Some(9 | 12)),
    }
}
