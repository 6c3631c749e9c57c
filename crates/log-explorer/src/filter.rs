//! Turns a search and its filters into Query DSL, and applies a filter to a line in memory.
//!
//! Filter values never pass through a query syntax. Instead, the field's type decides the clause. For
//! example, "`service` is `cart`" is a `term` on a keyword field, a `term` on `service.keyword` for a
//! text field with that form, and a `match_phrase` on any other text field.

use super::schema::{FieldType, Schema};
use evidence::import::paste::translate_kql;
use evidence::telemetry::logfmt::TRACE_ID_KEYS;
use evidence::telemetry::{FieldRole, TIME_FIELDS};
use evidence::time::parse_timestamp;
use serde_json::{Value, json};
use service_types::explore::{Condition, Filter, Language, LogLine, LogSearch};

/// Dynamic mappings leave longer values out of a text field's keyword form.
const IGNORE_ABOVE: usize = 256;
/// A shorter ID, such as a request counter, occurs in text by chance, so it is sought only in its field.
const MIN_UNIQUE_ID_CHARS: usize = 8;

/// Whether the search selects all lines.
pub(super) fn is_whole_index(search: &LogSearch) -> bool {
    search.text.trim().is_empty() && search.filters.is_empty()
}

/// The clause that selects the lines of a search, within the schema's scope.
pub(super) fn build_query(search: &LogSearch, schema: &Schema) -> Result<Value, String> {
    let mut clauses = Vec::new();
    if let Some(scope) = schema.find_selection() {
        clauses.push(scope.to_dsl(&search.time_field)?);
    }
    if !search.text.trim().is_empty() {
        clauses.push(translate_text(search)?);
    }
    clauses.extend(search.filters.iter().map(|filter| build_clause(filter, schema)));
    Ok(all_of(clauses))
}

/// Leaves the last sentence open, as a cause does.
pub(super) fn append_hint(cause: String, hint: Option<String>) -> String {
    match hint {
        Some(hint) => format!("{cause}. {}", hint.trim_end_matches('.')),
        None => cause,
    }
}

fn translate_text(search: &LogSearch) -> Result<Value, String> {
    match search.language {
        Language::Kql => translate_kql(&search.text, &search.time_field)
            .map_err(|cause| format!("the KQL cannot be read: {cause}")),
        Language::Lucene => Ok(json!({ "query_string": { "query": search.text } })),
    }
}

pub(super) fn match_filters(filters: &[Filter], schema: &Schema) -> Value {
    all_of(filters.iter().map(|filter| build_clause(filter, schema)).collect())
}

pub(super) fn all_of(clauses: Vec<Value>) -> Value {
    match <[Value; 1]>::try_from(clauses) {
        Ok([only]) => only,
        Err(clauses) if clauses.is_empty() => json!({ "match_all": {} }),
        Err(clauses) => json!({ "bool": { "filter": clauses } }),
    }
}

pub(super) fn any_of(clauses: Vec<Value>) -> Value {
    match <[Value; 1]>::try_from(clauses) {
        Ok([only]) => only,
        Err(clauses) if clauses.is_empty() => json!({ "match_none": {} }),
        Err(clauses) => json!({ "bool": { "should": clauses, "minimum_should_match": 1 } }),
    }
}

pub(super) fn none_of(clauses: Vec<Value>) -> Value {
    json!({ "bool": { "must_not": clauses } })
}

pub(super) fn exists(field: &str) -> Value {
    json!({ "exists": { "field": field } })
}

/// Searches the index's default fields, unless some are named. Fields of other types are skipped.
pub(super) fn match_phrase(fields: &[&str], phrase: &str) -> Value {
    json!({ "multi_match": { "query": phrase, "type": "phrase", "fields": fields, "lenient": true } })
}

/// Finds a trace or request ID under any of its names, and in the text of a message.
pub(super) fn match_request(field: &str, id: &str, schema: &Schema) -> Value {
    if id.len() < MIN_UNIQUE_ID_CHARS && schema.find_type(field).is_some() {
        return match_value(field, id, schema);
    }
    let fields = [FieldRole::TraceId, FieldRole::Message].map(|role| schema.list(role)).concat();
    let mut clauses = vec![match_phrase(&fields, id)];
    // Search engines read `traceId:abc` as one word, so the ID is also sought with its key.
    clauses.extend(TRACE_ID_KEYS.iter().map(|key| match_phrase(&fields, &format!("{key}:{id}"))));
    clauses.push(match_anywhere(id, schema));
    any_of(clauses)
}

/// A phrase matches a keyword field only as a whole, so messages of that type are searched by substring.
fn match_anywhere(phrase: &str, schema: &Schema) -> Value {
    let messages = schema.list(FieldRole::Message).into_iter();
    let keywords = messages.filter(|field| schema.find_type(field) == Some(FieldType::Keyword));
    let within = keywords.map(|field| match_substring(field, phrase));
    any_of(within.chain([match_phrase(&[], phrase)]).collect())
}

fn match_substring(field: &str, text: &str) -> Value {
    json!({ "wildcard": { field: { "value": format!("*{}*", escape_wildcard(text)) } } })
}

pub(super) fn escape_wildcard(text: &str) -> String {
    text.replace('\\', r"\\").replace('*', r"\*").replace('?', r"\?")
}

/// Names the format of a time in RFC 3339, because the field may have another.
fn match_range(field: &str, operator: &str, value: &str, schema: &Schema) -> Value {
    let is_date = schema.list_types(field).iter().any(|name| name.starts_with("date"));
    if is_date && value.ends_with('Z') {
        return json!({ "range": { field: { operator: value, "format": "strict_date_optional_time" } } });
    }
    json!({ "range": { field: { operator: value } } })
}

pub(super) fn build_clause(filter: &Filter, schema: &Schema) -> Value {
    let field = filter.field.as_str();
    let value = filter.value.as_str();
    let clause = match filter.condition {
        Condition::Equals => match_value(field, value, schema),
        Condition::Contains if field == Filter::ANY_FIELD => match_anywhere(value, schema),
        Condition::Contains if schema.find_type(field) == Some(FieldType::Keyword) => {
            match_substring(field, value)
        }
        Condition::Contains => json!({ "match_phrase": { field: value } }),
        Condition::AtLeast => match_range(field, "gte", value, schema),
        Condition::Below => match_range(field, "lt", value, schema),
        Condition::Exists => exists(field),
    };
    if filter.is_negated { none_of(vec![clause]) } else { clause }
}

/// Compares the whole value, as far as the field's type allows.
fn match_value(field: &str, value: &str, schema: &Schema) -> Value {
    let term = |name: &str| json!({ "term": { name: value } });
    let phrase = || json!({ "match_phrase": { field: value } });
    // Compares the keyword form where a document has one, and the field itself elsewhere.
    let term_or_phrase = |keyword: &str| {
        let elsewhere = json!({ "bool": { "filter": [phrase()], "must_not": [exists(keyword)] } });
        any_of(vec![term(keyword), elsewhere])
    };
    let usual_keyword = format!("{field}.keyword");
    match schema.find_type(field) {
        Some(FieldType::Keyword | FieldType::Number | FieldType::Other) => term(field),
        Some(FieldType::Text) => match schema.find_exact(field) {
            Ok(keyword) if fits_keyword_form(value) => term(&keyword),
            Ok(keyword) => term_or_phrase(&keyword),
            Err(_) => phrase(),
        },
        Some(FieldType::Mixed) => {
            term_or_phrase(&schema.find_exact(field).unwrap_or(usual_keyword))
        }
        None => term_or_phrase(&usual_keyword),
    }
}

/// Whether a text field's keyword form would hold the value. The source counts UTF-16 units.
pub(super) fn fits_keyword_form(value: &str) -> bool {
    value.encode_utf16().count() <= IGNORE_ABOVE
}

/// The values that a filter on `field` sees. A usual name of a message, such as `message`, stands for
/// the line's message, unless the line has such a field.
pub(super) fn list_values<'a>(
    line: &'a LogLine,
    field: &'a str,
) -> impl Iterator<Item = &'a String> {
    let is_any = field == Filter::ANY_FIELD;
    let fields = line.fields.iter().filter(move |(name, _)| is_any || name == field);
    let lacks_field = fields.clone().next().is_none();
    let sees_message = is_any || (lacks_field && FieldRole::Message.rank(field).is_some());
    let message = if sees_message { Some(&line.message) } else { None };
    fields.map(|(_, value)| value).chain(message)
}

/// Applies a filter to a line in memory. Of a field with several values, any one may meet the condition.
pub fn passes(line: &LogLine, filter: &Filter) -> bool {
    let holds = compare_time(line, filter)
        .unwrap_or_else(|| list_values(line, &filter.field).any(|value| meets(value, filter)));
    holds != filter.is_negated
}

/// Whether the line's time is within the filter's bound. `None` unless the filter is a bound on time.
fn compare_time(line: &LogLine, filter: &Filter) -> Option<bool> {
    let is_bound = matches!(filter.condition, Condition::AtLeast | Condition::Below);
    if !is_bound || !TIME_FIELDS.contains(&filter.field.as_str()) {
        return None;
    }
    let at = line.at?;
    let bound = parse_timestamp(&filter.value, at).ok()?;
    Some(if filter.condition == Condition::Below { at < bound } else { at >= bound })
}

/// Ignores whether the filter is negated.
fn meets(value: &str, filter: &Filter) -> bool {
    let compare = || value.parse::<f64>().ok()?.partial_cmp(&filter.value.parse::<f64>().ok()?);
    match filter.condition {
        Condition::Equals => value == filter.value,
        Condition::Contains => value.to_lowercase().contains(&filter.value.to_lowercase()),
        Condition::AtLeast => compare().is_some_and(|order| order.is_ge()),
        Condition::Below => compare().is_some_and(|order| order.is_lt()),
        Condition::Exists => true,
    }
}
