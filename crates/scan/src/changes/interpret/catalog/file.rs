//! Reads and checks the TOML file of one family.
//!
//! A built-in file can have a `[defaults]` table, whose values an entry clears with `[]` or `""`.

use super::{Condition, Entry, Meaning, MetricType, Normal, spellings};
use serde::Deserialize;
use toml::{Table, Value};

/// An invalid entry of the catalog of instrumentation.
#[derive(Debug, thiserror::Error)]
#[error("{file}, {place}: {cause}")]
pub struct CatalogError {
    pub file: String,
    /// The entry or table.
    pub place: String,
    pub cause: String,
}

impl CatalogError {
    pub(super) fn new(file: &str, place: &str, cause: &str) -> Self {
        Self {
            file: file.to_owned(),
            place: place.to_owned(),
            cause: cause.trim().replace('\n', " "),
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    #[serde(default)]
    defaults: Table,
    metric: Vec<Table>,
    #[serde(default)]
    normal: Vec<Normal>,
}

#[derive(Debug)]
pub(super) struct Contents {
    pub entries: Vec<Entry>,
    pub normals: Vec<Normal>,
}

pub(super) fn parse(file: &str, text: &str) -> Result<Contents, CatalogError> {
    let fail = |place: &str, cause: String| CatalogError::new(file, place, &cause);
    let File { mut defaults, metric, normal } =
        toml::from_str(text).map_err(|cause| fail("top level", cause.to_string()))?;
    if defaults.contains_key("names") {
        return Err(fail("defaults", "`names` belongs in an entry".to_owned()));
    }
    let inherited = deserialize(defaults.clone()).map_err(|cause| fail("defaults", cause))?;
    // Entries share these two as they are parsed, since their regular expressions are slow to compile.
    defaults.remove("when");
    defaults.remove("name_patterns");
    let mut entries = Vec::new();
    for (index, own) in metric.into_iter().enumerate() {
        let place = format!("entry {} ({})", index + 1, name_entry(&own));
        let mut table = defaults.clone();
        table.extend(own.clone());
        let mut entry = parse_entry(table).map_err(|cause| fail(&place, cause))?;
        if !own.contains_key("when") {
            entry.when.clone_from(&inherited.when);
        }
        if !own.contains_key("name_patterns") {
            entry.name_patterns.clone_from(&inherited.name_patterns);
        }
        entries.extend(spellings::expand(entry).map_err(|cause| fail(&place, cause))?);
    }
    Ok(Contents { entries, normals: normal })
}

/// The first of its names, for an error.
pub(super) fn name_entry(table: &Table) -> String {
    let first = table.get("names").and_then(|names| names.get(0)).and_then(Value::as_str);
    first.unwrap_or("without a name").escape_debug().to_string()
}

/// An empty text stands for a key that is not set, so that an entry can clear a default.
fn deserialize(mut table: Table) -> Result<Entry, String> {
    for key in ["type", "unit"] {
        if table.get(key).and_then(Value::as_str) == Some("") {
            table.remove(key);
        }
    }
    Value::Table(table).try_into::<Entry>().map_err(|cause| cause.to_string())
}

pub(super) fn parse_entry(mut table: Table) -> Result<Entry, String> {
    if !table.contains_key("meaning") {
        // The error for an unknown meaning lists the known ones.
        table.insert("meaning".to_owned(), Value::from(""));
        let cause = deserialize(table).err().unwrap_or_default();
        return Err(cause
            .replace("unknown variant ``", "`meaning` is missing")
            .replace("in `meaning`", ""));
    }
    let entry = deserialize(table)?;
    if entry.names.is_empty() || entry.names.iter().any(String::is_empty) {
        return Err("`names` must list at least one name, and no empty one".to_owned());
    }
    if entry.failure.iter().any(Condition::is_empty) {
        return Err("an empty `failure` would count every request as failed".to_owned());
    }
    if entry.metric_type.is_some_and(|metric_type| !can_have_type(entry.meaning, metric_type)) {
        let allowed = list_allowed_types(entry.meaning).join(" or ");
        return Err(format!("this `meaning` cannot have this `type`, expected {allowed}"));
    }
    check_share(&entry)?;
    Ok(entry)
}

fn check_share(entry: &Entry) -> Result<(), &'static str> {
    let has_limit = !entry.limit.is_empty();
    let is_resource = matches!(entry.meaning, Meaning::Saturation | Meaning::Remaining);
    if entry.share_of_time && (has_limit || !is_resource || !entry.is_counted_share()) {
        Err("`share_of_time` needs a counter of `saturation` or `remaining` without a `limit`")
    } else if entry.meaning == Meaning::Remaining && !has_limit && !entry.share_of_time {
        Err("`remaining` needs a `limit` or `share_of_time`")
    } else if !entry.add_up.is_empty() && !entry.share_of_time && entry.limit_on.is_empty() {
        Err("`add_up` needs `share_of_time`, or a `limit` with `limit_on`")
    } else {
        Ok(())
    }
}

fn list_allowed_types(meaning: Meaning) -> Vec<String> {
    let is_allowed = |word: &&str| {
        MetricType::parse_declared(word).is_some_and(|parsed| can_have_type(meaning, parsed))
    };
    let words = ["counter", "gauge", "histogram"].into_iter().filter(is_allowed);
    words.map(|word| format!("`{word}`")).collect()
}

pub(in crate::changes) fn can_have_type(meaning: Meaning, metric_type: MetricType) -> bool {
    match meaning {
        Meaning::Requests | Meaning::Messages | Meaning::Calls | Meaning::Busy => {
            metric_type != MetricType::Gauge
        }
        Meaning::Errors
        | Meaning::Cpu
        | Meaning::Memory
        | Meaning::Restarts
        | Meaning::Remaining => metric_type != MetricType::Histogram,
        Meaning::Success
        | Meaning::Ready
        | Meaning::Percentile
        | Meaning::Waiting
        | Meaning::Finished
        | Meaning::Alarm => metric_type == MetricType::Gauge,
        _ => true,
    }
}
