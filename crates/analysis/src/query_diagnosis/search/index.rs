//! Looks for the index that an unknown name stands for.

use super::Search;
use super::checks::{Checks, Counts};
use crate::query_diagnosis::similar::find_similar;
use crate::query_diagnosis::{Cause, FoundCause, Planned};
use serde_json::{Value, json};

const MAX_INDICES: usize = 100;
const MIN_PREFIX_CHARS: usize = 2;

pub(super) fn explain(search: &Search<'_>) -> Planned<FoundCause> {
    let (wanted, default) = (search.index, search.prober.case.default_index);
    let verdict =
        FoundCause::new(Cause::UnknownIndex, format!("The source cannot find `{wanted}`."));
    let suggest = |index: &str| {
        (verdict.clone().with_note(&format!("`{index}` has documents in this time range.")))
            .with_correction(search.filter.to_query(index, search.time_field))
    };
    let is_other = !default.is_empty() && default != wanted;
    let by_prefix = [wanted.chars().count() / 2, 0].map(|length| {
        let prefix: String = wanted.chars().take(length.max(MIN_PREFIX_CHARS)).collect();
        format!("{prefix}*")
    });
    // The source's default may be all that it allows.
    for pattern in by_prefix.iter().map(String::as_str).chain(is_other.then_some(default)) {
        let names = list_indices(search, pattern)?;
        let names: Vec<_> = names.iter().map(|name| imitate_wildcard(wanted, name)).collect();
        if let Some(index) = find_similar(wanted, names.iter().map(String::as_str)) {
            return Ok(suggest(index));
        }
    }
    Ok(if is_other && !list_indices(search, default)?.is_empty() {
        suggest(default)
    } else {
        verdict
    })
}

fn list_indices(search: &Search<'_>, pattern: &str) -> Planned<Vec<String>> {
    let terms = json!({ "terms": { "field": "_index", "size": MAX_INDICES } });
    let checks = Checks { aggregations: vec![("indices", terms)], ..Checks::default() };
    let response =
        search.prober.try_run(search.build_probe(pattern, search.time_field, &checks))?;
    let counts = response.and_then(|response| Counts::read(&checks, response));
    let buckets =
        counts.iter().filter_map(|counts| counts.aggregations.pointer("/indices/buckets"));
    let buckets = buckets.filter_map(Value::as_array).flatten();
    Ok(buckets.filter_map(|bucket| Some(bucket.get("key")?.as_str()?.to_owned())).collect())
}

/// Turns `logs-2026.09.10` into `logs-*` if the wanted name is such a pattern.
fn imitate_wildcard(wanted: &str, name: &str) -> String {
    let Some(prefix) = wanted.strip_suffix('*') else { return name.to_owned() };
    let words = prefix.split_inclusive('-').count();
    let head: String = name.split_inclusive('-').take(words).collect();
    format!("{}*", if prefix.ends_with('-') { &head } else { head.trim_end_matches('-') })
}
