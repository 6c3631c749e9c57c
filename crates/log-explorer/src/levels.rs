//! Selects and counts lines by level at the source.
//!
//! A line's level is that of its best level field, which is exact. Without such a field, the source
//! can only look for level words anywhere in the message, which is a guess.
//!
//! For example, in an index with `log.level`, `level` and `message`, a line is an error if:
//!
//! - `log.level` is `error`, `ERROR`, `Fatal` or another name or number of that severity;
//! - or it lacks `log.level`, and `level` is one of those;
//! - or it lacks both, and `message` has a word such as `error`, but none such as `warn` or `info`.

use super::filter::{all_of, any_of, exists, match_phrase, none_of};
use super::schema::{FieldType, Schema};
use super::values::{list_buckets, read_term};
use evidence::display::capitalize;
use evidence::query::Query;
use evidence::reading::Reading;
use evidence::responses::elasticsearch::histogram::{self, MatchHistogram};
use evidence::telemetry::{FieldRole, find_unset_level, name_level};
use file_readers::logs::level::Level;
use file_readers::logs::record::to_severity;
use serde_json::{Map, Value, json};
use service_types::explore::{Bar, LevelHistogram, Severity};
use std::ops::RangeInclusive;

/// The name of the aggregation within each bar of the histogram.
const LEVELS: &str = "levels";
/// The names of its buckets. The remaining lines of a bar count as [`Severity::Other`].
const BUCKETS: [(&str, Severity); 3] =
    [("error", Severity::Error), ("warn", Severity::Warn), ("info", Severity::Info)];
/// A further bucket, with those lines of the others whose level was guessed from their text.
const FROM_TEXT: &str = "from_text";
/// How many level fields, and how many message fields, are searched. It keeps a request short enough
/// to record.
const MAX_FIELDS: usize = 4;
/// The values that are sought in a level field.
const LEVEL_NAMES: &str = "info information notice inf warn warning wrn error err severe fatal ftl \
    critical crit alert emerg emergency panic";
/// The highest number on any scale of levels, which is Monolog's `EMERGENCY`.
const MAX_NUMERIC_LEVEL: u32 = 600;
/// The highest of OpenTelemetry's severity numbers. Scales that go higher count in tens, so only
/// multiples of ten are sought above it.
const MAX_DENSE_LEVEL: u32 = 24;

/// What suggests a severity in the text of a message.
struct TextMarks {
    severity: Severity,
    /// Any one of them suffices.
    words: &'static str,
    /// The numeric levels of pino and Bunyan, in JSON that the shipper did not parse.
    phrases: &'static [&'static str],
}

const TEXT_MARKS: [TextMarks; 4] = [
    TextMarks {
        severity: Severity::Error,
        words: "error fatal severe critical crit emerg panic",
        phrases: &["level 50", "level 60"],
    },
    TextMarks { severity: Severity::Warn, words: "warn warning", phrases: &["level 40"] },
    TextMarks { severity: Severity::Info, words: "info", phrases: &["level 30"] },
    TextMarks { severity: Severity::Other, words: "debug", phrases: &["level 20"] },
];

/// From the most severe to the least, as [`Severity`] is ordered.
type Severities = RangeInclusive<Severity>;

/// Selects warnings and errors. `None` if the index has no known level or message field.
pub(super) fn match_severe(schema: &Schema) -> Option<Value> {
    match_levels(schema, &(Severity::Error..=Severity::Warn))
}

/// The sub-aggregations of a histogram. `None` if the index has no known level or message field.
pub(super) fn count_levels(schema: &Schema) -> Option<Value> {
    let mut filters = Map::new();
    for (name, severity) in BUCKETS {
        filters.insert(name.to_owned(), match_levels(schema, &(severity..=severity))?);
    }
    if let Some(guessed) = match_text(schema, &(Severity::Error..=Severity::Info)) {
        filters.insert(FROM_TEXT.to_owned(), guessed);
    }
    Some(json!({ LEVELS: { "filters": { "filters": filters } } }))
}

/// Best first.
fn list_level_fields(schema: &Schema) -> Vec<&str> {
    let mut fields = schema.list(FieldRole::Level);
    fields.retain(|field| schema.find_type(field) != Some(FieldType::Other));
    fields.truncate(MAX_FIELDS);
    fields
}

fn match_levels(schema: &Schema, wanted: &Severities) -> Option<Value> {
    let mut alternatives = Vec::new();
    let mut has_better_field = Vec::new();
    for field in list_level_fields(schema) {
        let mut conditions = vec![match_level_field(schema, field, wanted)];
        if !has_better_field.is_empty() {
            conditions.push(none_of(has_better_field.clone()));
        }
        alternatives.push(all_of(conditions));
        has_better_field.push(has_level(schema, field));
    }
    alternatives.extend(match_text(schema, wanted));
    if alternatives.is_empty() {
        return None;
    }
    Some(any_of(alternatives))
}

/// Selects the lines that state a level in `field`. For a line without one, OpenTelemetry's
/// exporters may write the number 0 and an empty text, which must not count.
fn has_level(schema: &Schema, field: &str) -> Value {
    if let Some(unset) = find_unset_level(field)
        && let Ok(exact) = schema.find_exact(field)
    {
        let is_unset = json!({ "terms": { exact: [unset] } });
        return all_of(vec![exists(field), none_of(vec![is_unset])]);
    }
    exists(field)
}

fn match_level_field(schema: &Schema, field: &str, wanted: &Severities) -> Value {
    let has_one_type = schema.list_types(field).len() == 1;
    let holds_only_numbers = has_one_type && schema.find_type(field) == Some(FieldType::Number);
    let mut values = Vec::new();
    if !holds_only_numbers {
        values.extend(LEVEL_NAMES.split(' ').flat_map(list_spellings));
    }
    values.extend(list_numeric_levels());
    values.retain(|value| wanted.contains(&classify(field, value)));
    if has_one_type {
        return json!({ "terms": { field: values } });
    }
    // A word is no valid term in an index where the field is a number. Only this form can skip it there.
    json!({ "query_string": { "query": values.join(" OR "), "fields": [field], "lenient": true } })
}

/// Such as `warn`, `WARN` and `Warn`.
fn list_spellings(lower: &str) -> [String; 3] {
    [lower.to_owned(), lower.to_uppercase(), capitalize(lower)]
}

fn list_numeric_levels() -> impl Iterator<Item = String> {
    (0..=MAX_NUMERIC_LEVEL)
        .filter(|number| *number <= MAX_DENSE_LEVEL || number.is_multiple_of(10))
        .map(|number| number.to_string())
}

/// The field's name decides which scale a number is on.
fn classify(field: &str, value: &str) -> Severity {
    to_severity(Level::parse_value(name_level(field, value)))
}

/// Selects among the lines without a level field. The least severe mark in a line decides, because an
/// info line mentions errors more often than the reverse.
fn match_text(schema: &Schema, wanted: &Severities) -> Option<Value> {
    let mut fields = schema.list(FieldRole::Message);
    fields.truncate(MAX_FIELDS);
    if fields.is_empty() {
        return None;
    }
    let mut included = Vec::new();
    let mut excluded: Vec<_> =
        list_level_fields(schema).into_iter().map(|field| has_level(schema, field)).collect();
    for marks in &TEXT_MARKS {
        let is_less_severe = marks.severity > *wanted.end();
        if wanted.contains(&marks.severity) {
            included.extend(marks.to_clauses(&fields));
        } else if is_less_severe {
            excluded.extend(marks.to_clauses(&fields));
        }
    }
    Some(all_of(vec![any_of(included), none_of(excluded)]))
}

impl TextMarks {
    fn to_clauses(&self, fields: &[&str]) -> Vec<Value> {
        let any_word =
            json!({ "multi_match": { "query": self.words, "fields": fields, "lenient": true } });
        let phrases = self.phrases.iter().map(|phrase| match_phrase(fields, phrase));
        [any_word].into_iter().chain(phrases).collect()
    }
}

/// The response to [`count_levels`].
pub(super) struct CountedLevels {
    pub histogram: LevelHistogram,
    /// How many of its lines got their level from their text.
    pub guessed_lines: u64,
}

/// `level_field` is set only for a stored request that counts that field's values.
pub(super) fn read_histogram(
    query: &Query,
    reading: &Reading,
    body: &[u8],
    level_field: &str,
) -> Option<CountedLevels> {
    let MatchHistogram { interval_secs, buckets: totals } = histogram::read(query, reading, body)?;
    let response: Value = serde_json::from_slice(body).ok()?;
    let intervals =
        list_buckets(response.get("aggregations").and_then(|all| all.get(histogram::AGGREGATION)));
    let mut bars = Vec::new();
    for (start, total) in totals {
        // The window excludes its end.
        if start < query.window.end {
            let key = Value::from(start.millis());
            let interval = intervals.iter().find(|interval| interval.get("key") == Some(&key));
            let levels = interval.and_then(|interval| interval.get(LEVELS));
            bars.push(Bar { start, counts: read_severities(levels, total, level_field) });
        }
    }
    let guessed_lines = intervals
        .iter()
        .filter_map(|interval| read_named_bucket(interval.get(LEVELS), FROM_TEXT))
        .fold(0, u64::saturating_add);
    Some(CountedLevels { histogram: LevelHistogram { interval_secs, bars }, guessed_lines })
}

/// Divides the `total` of a bar, in the order of [`Severity::ALL`].
fn read_severities(levels: Option<&Value>, total: u64, level_field: &str) -> [u64; 4] {
    let [error, warn, info] = BUCKETS.map(|(name, severity)| {
        read_named_bucket(levels, name).unwrap_or_else(|| add_terms(levels, level_field, severity))
    });
    let other = total.saturating_sub(error).saturating_sub(warn).saturating_sub(info);
    [error, warn, info, other]
}

fn read_named_bucket(levels: Option<&Value>, name: &str) -> Option<u64> {
    levels?.get("buckets")?.get(name)?.get("doc_count")?.as_u64()
}

/// Reads a stored response that has a bucket for each value of the level field.
fn add_terms(levels: Option<&Value>, level_field: &str, severity: Severity) -> u64 {
    list_buckets(levels)
        .iter()
        .filter_map(read_term)
        .filter(|term| classify(level_field, &term.value) == severity)
        .fold(0, |sum, term| sum.saturating_add(term.count))
}
