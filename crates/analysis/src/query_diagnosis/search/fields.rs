//! Examines fields that are missing from the index, by comparing it with sample documents.

use super::Search;
use super::alternatives::{DEFAULT_IGNORE_ABOVE, Fault};
use super::checks::{Checks, Counts, describe_count, exists, ignored, match_all, without};
use super::condition::{Condition, Operator};
use super::faults::Faults;
use super::filter::Leaf;
use crate::query_diagnosis::similar::find_similar;
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use serde_json::{Value, json};

/// Returns `None` if all fields are fully indexed, so that no probe was needed.
pub(super) fn inspect<'a>(
    search: &Search<'_>,
    leaves: &[&'a Leaf],
    counts: &Counts,
) -> Planned<Option<Faults<'a>>> {
    let named = || leaves.iter().filter_map(|leaf| Some((*leaf, leaf.condition.field.as_deref()?)));
    let missing: Vec<_> = named()
        .filter(|(_, field)| !counts.has(&exists(field)) && !counts.has(&ignored(field)))
        .collect();
    if !missing.is_empty() {
        return inspect_missing(search, &missing).map(Some);
    }
    let Some((leaf, field)) = named().find(|(_, field)| counts.has(&ignored(field))) else {
        return Ok(None);
    };
    let sample =
        search.count(&Checks { sample: Some(ignored(field)), ..Checks::of([match_all()]) })?;
    let fault = find_omitted_value(&leaf.condition, field, &sample, true);
    Ok(Some(fault.map(|fault| (leaf, fault)).into_iter().collect::<Vec<_>>()))
}

/// A field that occurs at other times is valid: an error code is absent while there are no errors.
fn inspect_missing<'a>(search: &Search<'_>, missing: &[(&'a Leaf, &str)]) -> Planned<Faults<'a>> {
    let checks = Checks::of(missing.iter().map(|(_, field)| exists(field)));
    let is_unrestricted = search.is_unrestricted();
    let time_field = if is_unrestricted { "" } else { search.time_field };
    let counts = search.try_count(time_field, &Checks { sample: Some(match_all()), ..checks })?;
    let sample = counts.as_ref().map(Counts::list_sample_fields).unwrap_or_default();
    let names: Vec<_> = sample.iter().map(|(name, _)| name.as_str()).collect();
    let is_conclusive = is_unrestricted && counts.is_some();
    let faults = (missing.iter())
        .filter(|(_, field)| !counts.as_ref().is_some_and(|counts| counts.has(&exists(field))))
        .map(|(leaf, field)| {
            (*leaf, describe_missing(&leaf.condition, field, &names, is_conclusive))
        });
    Ok(faults.collect())
}

fn describe_missing(
    condition: &Condition,
    field: &str,
    names: &[&str],
    is_conclusive: bool,
) -> Fault {
    if names.contains(&field) {
        let explanation = format!("Documents contain `{field}`, but it is unindexed or nested.");
        return Fault { cause: Cause::NotIndexed, explanation, replacement: None };
    }
    let find = |name| find_similar(name, names.iter().copied());
    let similar = find(field).or_else(|| find(condition.parent_field()?));
    let scope = if is_conclusive { "the index" } else { "this time range" };
    let (cause, note) = match similar {
        Some(name) => (Cause::UnknownField, format!(" `{name}` exists.")),
        None if is_conclusive => (Cause::UnknownField, String::new()),
        None => (Cause::Unknown, " Other times could not be checked.".to_owned()),
    };
    let explanation = format!("No document in {scope} has a searchable field `{field}`.{note}");
    Fault { cause, explanation, replacement: similar.map(|name| condition.with_field(name)) }
}

/// OpenSearch does not list long values in `_ignored`. Returns the field, and a clause for the
/// documents that may have such a value.
pub(super) fn select_omitted<'a>(
    condition: &'a Condition,
    counts: &Counts,
) -> Option<(&'a str, Value)> {
    let field = condition.field.as_deref().filter(|field| !counts.has(&ignored(field)))?;
    let is_partly_indexed = (1..counts.get(&match_all())).contains(&counts.get(&exists(field)));
    let candidates = match condition.parent_field() {
        Some(parent) => condition.to_phrase()?.with_field(parent).to_lenient_clause(),
        None => match_all(),
    };
    is_partly_indexed.then(|| (field, without(field, &candidates)))
}

/// Looks for the condition's value in a sample of documents that are missing from the field's index.
pub(super) fn find_omitted_value(
    condition: &Condition,
    field: &str,
    sample: &Counts,
    is_marked_ignored: bool,
) -> Option<Fault> {
    let wanted = condition.to_phrase()?.value;
    let source_field = condition.parent_field().unwrap_or(field);
    let is_wanted = |value: &str| match condition.operator {
        Operator::Pattern => value.contains(&wanted),
        _ => value == wanted,
    };
    let values = sample.list_sample_fields();
    let (_, value) = values
        .iter()
        .find(|(name, value)| name == source_field && value.as_str().is_some_and(is_wanted))?;
    // `_ignored` also lists malformed values, but any text is a valid keyword.
    let is_ignored_keyword = is_marked_ignored && condition.parent_field().is_some();
    if !is_ignored_keyword && value.as_str()?.chars().count() <= DEFAULT_IGNORE_ABOVE {
        let explanation = format!(
            "A document has this value, but `{field}` omits it. Check `ignore_above`, \
             `ignore_malformed` and the index's limit on fields."
        );
        return Some(Fault { cause: Cause::NotIndexed, explanation, replacement: None });
    }
    let explanation = format!(
        "A document has this value, but `{field}` omits values that are longer than its \
         `ignore_above` setting."
    );
    Some(Fault { cause: Cause::IgnoreAbove, explanation, replacement: None })
}

/// Explains an empty result although the search's conditions match documents.
pub(super) fn explain_aggregations(search: &Search<'_>, matches: u64) -> Planned<FoundCause> {
    let body = &search.filter.body;
    let text = format!("The conditions match {}", describe_count(matches));
    let aggregations = body.get("aggs").or(body.get("aggregations"));
    if aggregations.is_none() && body.get("min_score").is_none() {
        return Ok(FoundCause::no_longer_empty(search.prober.case.query));
    }
    let fields = aggregations.map(list_fields).unwrap_or_default();
    let checks = Checks::of(fields.iter().map(|field| exists(field)).chain([match_all()]));
    let counts = search.count(&Checks { sample: Some(match_all()), ..checks })?;
    let Some(field) = fields.iter().find(|field| !counts.has(&exists(field))) else {
        return Ok(FoundCause::new(Cause::Unknown, format!("{text}, and all fields exist.")));
    };
    let sample = counts.list_sample_fields();
    let similar = find_similar(field, sample.iter().map(|(name, _)| name.as_str()));
    let correction = similar.and_then(|name| {
        let entry = |name: &str| format!("\"field\":{}", json!(name));
        let mut filter = search.filter.clone();
        filter.body = body.to_string().replace(&entry(field), &entry(name)).parse().ok()?;
        filter.to_query(search.index, search.time_field)
    });
    let text = format!("{text}, but none has the aggregated field `{field}`.");
    Ok(FoundCause::new(Cause::UnknownField, text).with_correction(correction))
}

/// Skips nested aggregations, whose fields do not exist on the parent documents.
fn list_fields(aggregations: &Value) -> Vec<&str> {
    let entries = aggregations.as_object().filter(|entries| !entries.contains_key("nested"));
    let own = aggregations.get("field").and_then(Value::as_str);
    let inner = entries.into_iter().flatten().flat_map(|(_, value)| list_fields(value));
    own.into_iter().chain(inner).collect()
}
