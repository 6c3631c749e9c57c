//! Recognizes a search for the first or last few lines that have a term or phrase.
//!
//! An index answers it from its lists of terms, so it is cheap even over days. It tells when a failure
//! began, which would otherwise take a count for every hour.

use evidence::query::QuerySpec;
use evidence::query::kql::TEXT_KEY;
use evidence::query::scanner::{self, Token, TokenKind};
use serde_json::{Map, Value};

pub(super) const MAX_LINES: u32 = 10;
/// As far back as the history of an alert.
pub(super) const MAX_DAYS: u32 = 14;
/// After this time the source itself gives up. A closed connection does not always stop it.
pub(super) const TIMEOUT: &str = "10s";

const BODY_KEYS: [&str; 5] = ["query", "size", "sort", "_source", TEXT_KEY];
/// The other options of a match, such as `fuzziness`, can make it read many terms.
const MATCH_OPTIONS: [&str; 6] = ["query", "value", "operator", "fields", "lenient", "type"];

pub(super) fn is_search_for_few_lines(spec: &QuerySpec) -> bool {
    match spec {
        QuerySpec::QueryString { text, time_field, size, .. } => {
            !time_field.is_empty() && (1..=MAX_LINES).contains(size) && has_only_terms(text)
        }
        QuerySpec::QueryDsl { text, time_field, .. } => {
            serde_json::from_str(text).is_ok_and(|body: Map<String, Value>| {
                let size = body.get("size").map_or(Some(MAX_LINES.into()), Value::as_u64);
                body.keys().all(|key| BODY_KEYS.contains(&key.as_str()))
                    && size.is_some_and(|size| (1..=u64::from(MAX_LINES)).contains(&size))
                    && body.get("sort").is_some_and(|sort| is_sorted_by(sort, time_field))
                    && body.get("query").is_some_and(matches_terms)
            })
        }
        _ => false,
    }
}

/// The same search for fewer lines. `None` if it would still be another kind of search.
pub(super) fn shorten(spec: &QuerySpec) -> Option<QuerySpec> {
    let shorter = match spec {
        _ if is_search_for_few_lines(spec) => spec.clone(),
        QuerySpec::QueryString { index, text, time_field, size: 1.., .. } => {
            QuerySpec::lucene(index, text, time_field, MAX_LINES)
        }
        QuerySpec::QueryDsl { index, text, time_field, .. } => {
            let mut body: Map<String, Value> = serde_json::from_str(text).ok()?;
            body.insert("size".to_owned(), MAX_LINES.into());
            QuerySpec::dsl(index, Value::Object(body).to_string(), time_field)
        }
        _ => return None,
    };
    Some(shorter).filter(is_search_for_few_lines)
}

fn is_sorted_by(sort: &Value, field: &str) -> bool {
    match sort {
        Value::String(name) => !field.is_empty() && name == field,
        Value::Array(keys) => matches!(keys.as_slice(), [only] if is_sorted_by(only, field)),
        _ => find_only_entry(sort).is_some_and(|(name, _)| !field.is_empty() && name == field),
    }
}

fn find_only_entry(value: &Value) -> Option<(&str, &Value)> {
    let entries = value.as_object().filter(|entries| entries.len() == 1)?;
    entries.iter().next().map(|(key, value)| (key.as_str(), value))
}

/// Whether the clause is a term or a phrase, or combines such clauses without negating one.
fn matches_terms(clause: &Value) -> bool {
    let Some((kind, body)) = find_only_entry(clause) else { return false };
    match kind {
        "term" | "match" | "match_phrase" => {
            find_only_entry(body).is_some_and(|(_, options)| has_plain_options(options))
        }
        "multi_match" => has_plain_options(body),
        "query_string" => {
            has_plain_options(body)
                && body.get("query").and_then(Value::as_str).is_some_and(has_only_terms)
        }
        "bool" => body.as_object().is_some_and(|parts| {
            let mut lists =
                parts.iter().filter(|(key, _)| *key != "minimum_should_match").peekable();
            lists.peek().is_some()
                && lists.all(|(key, list)| {
                    let clauses = list.as_array().map_or(std::slice::from_ref(list), Vec::as_slice);
                    key != "must_not" && !clauses.is_empty() && clauses.iter().all(matches_terms)
                })
        }),
        _ => false,
    }
}

fn has_plain_options(options: &Value) -> bool {
    let is_prefix =
        options.get("type").and_then(Value::as_str).is_some_and(|kind| kind.ends_with("prefix"));
    let mut names = options.as_object().into_iter().flat_map(Map::keys);
    !is_prefix && names.all(|name| MATCH_OPTIONS.contains(&name.as_str()))
}

/// Whether a query string has terms or phrases, and no wildcard, range, regular expression or negation.
fn has_only_terms(text: &str) -> bool {
    let is_plain = |Token { kind, text, .. }: Token<'_>| match kind {
        TokenKind::Word => !text.contains(['*', '?', '~', '<', '>']) && text != "_exists_",
        TokenKind::Operator => !matches!(text, "NOT" | "-" | "!"),
        TokenKind::Quoted | TokenKind::Symbol | TokenKind::Space => true,
        _ => false,
    };
    text.contains(char::is_alphanumeric) && scanner::lucene(text).all(is_plain)
}
