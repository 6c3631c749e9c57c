//! Normalizes queries so that the same query can be recognized across time windows.

use crate::query::connector::FieldName;
use crate::query::{Query, QuerySpec, Statement};
use serde_json::Value;

impl Query {
    /// Returns the query without its window, step, result size and search aggregations. Two queries
    /// to one source with the same shape select the same data.
    ///
    /// The amount of whitespace outside quotes, JSON key order and the date in a daily index name
    /// (`logs-2026.09.10`) are ignored. Component filters are kept, because a result for one
    /// component proves nothing about another.
    pub fn shape(&self) -> String {
        match &self.ask {
            QuerySpec::Statement(statement) => {
                let Statement { language, text, mut settings, .. } =
                    statement.clone().without_description();
                settings.shift_remove(FieldName::Size.as_str());
                let write =
                    |value: &Value| value.as_str().map_or_else(|| value.to_string(), String::from);
                let values: Vec<String> = settings.values().map(write).collect();
                format!("{language} {} {}", values.join(" "), text.trim())
            }
            QuerySpec::PromqlRange { text, .. } | QuerySpec::PromqlInstant { text } => {
                format!("promql {}", collapse_whitespace(text))
            }
            QuerySpec::QueryString { index, text, .. } => {
                format!("lucene {} {}", mask_date(index), collapse_whitespace(text))
            }
            QuerySpec::Esql { text, .. } => format!("esql {}", collapse_whitespace(text)),
            QuerySpec::QueryDsl { index, text, time_field } => {
                format!("dsl {} {}", mask_date(index), normalize_dsl(text, time_field))
            }
        }
    }
}

/// Trims the text and collapses each run of whitespace outside quotes to one space.
pub fn collapse_whitespace(text: &str) -> String {
    let mut collapsed = String::with_capacity(text.len());
    let mut quote = None;
    let mut escaped = false;
    for ch in text.trim().chars() {
        match quote {
            None if ch.is_whitespace() => {
                if !collapsed.ends_with(' ') {
                    collapsed.push(' ');
                }
                continue;
            }
            None if matches!(ch, '"' | '\'' | '`') => quote = Some(ch),
            Some(open) if ch == open && !escaped => quote = None,
            _ => {}
        }
        escaped = ch == '\\' && !escaped;
        collapsed.push(ch);
    }
    collapsed
}

/// Replaces the date in a daily index name (`2026.09.10`, `2026-09-10` or `20260910`) with `*`.
fn mask_date(index: &str) -> String {
    let mut rest = index.trim();
    let mut kept = String::new();
    while let Some(ch) = rest.chars().next() {
        match date_prefix_len(rest)
            .filter(|_| !kept.ends_with(|before: char| before.is_ascii_digit()))
        {
            Some(length) => {
                kept.push('*');
                rest = rest.get(length..).unwrap_or_default();
            }
            None => {
                kept.push(ch);
                rest = rest.get(ch.len_utf8()..).unwrap_or_default();
            }
        }
    }
    kept
}

/// The length in bytes of the date at the start of `text`.
fn date_prefix_len(text: &str) -> Option<usize> {
    let digits = |from: usize, to: usize| {
        text.get(from..to).is_some_and(|part| part.bytes().all(|byte| byte.is_ascii_digit()))
    };
    let separated =
        |at: usize| text.get(at..=at).is_some_and(|part| matches!(part, "." | "-" | "_"));
    let ends = |at: usize| {
        !text.get(at..=at).is_some_and(|next| next.bytes().all(|byte| byte.is_ascii_digit()))
    };
    if digits(0, 4) && separated(4) && digits(5, 7) && separated(7) && digits(8, 10) && ends(10) {
        Some(10)
    } else if text.starts_with("20") && digits(0, 8) && ends(8) {
        Some(8)
    } else {
        None
    }
}

/// Returns the body's `query` without time ranges. Invalid JSON is treated as plain text.
fn normalize_dsl(body: &str, time_field: &str) -> String {
    let Ok(mut body) = serde_json::from_str::<Value>(body) else {
        return collapse_whitespace(body);
    };
    let mut query = body.get_mut("query").map_or(Value::Null, Value::take);
    drop_time_ranges(&mut query, time_field);
    to_canonical_json(&query)
}

fn drop_time_ranges(value: &mut Value, time_field: &str) {
    let is_time = |clause: &Value| {
        let fields = clause.get("range").and_then(Value::as_object);
        fields.is_some_and(|fields| {
            fields.keys().any(|field| field == time_field || field == "@timestamp")
        })
    };
    match value {
        Value::Array(items) => {
            items.retain(|item| !is_time(item));
            items.iter_mut().for_each(|item| drop_time_ranges(item, time_field));
        }
        Value::Object(fields) => {
            fields.retain(|_, part| !is_time(part));
            fields.values_mut().for_each(|part| drop_time_ranges(part, time_field));
            // Drop clause lists that contained only the time range, since they no longer filter
            // anything.
            fields.retain(|_, part| !matches!(part, Value::Array(items) if items.is_empty()));
        }
        _ => {}
    }
}

/// Serializes JSON with sorted keys.
fn to_canonical_json(value: &Value) -> String {
    match value {
        Value::Object(fields) => {
            let mut keys: Vec<&String> = fields.keys().collect();
            keys.sort();
            let parts: Vec<String> = keys
                .iter()
                .map(|key| {
                    format!(
                        "{key:?}:{}",
                        fields.get(*key).map(to_canonical_json).unwrap_or_default()
                    )
                })
                .collect();
            format!("{{{}}}", parts.join(","))
        }
        Value::Array(items) => {
            format!("[{}]", items.iter().map(to_canonical_json).collect::<Vec<_>>().join(","))
        }
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::{Micros, Window};

    fn shape(spec: QuerySpec) -> String {
        Query { ask: spec, window: Window { start: Micros(0), end: Micros(1) } }.shape()
    }

    fn promql(text: &str) -> String {
        shape(QuerySpec::PromqlInstant { text: text.to_owned() })
    }

    fn dsl(index: &str, text: &str) -> String {
        shape(QuerySpec::QueryDsl {
            index: index.to_owned(),
            text: text.to_owned(),
            time_field: "@timestamp".to_owned(),
        })
    }

    #[test]
    fn shape_ignores_the_step() {
        let range = |step_secs| {
            shape(QuerySpec::PromqlRange { text: "up".to_owned(), step_secs, piece_secs: None })
        };
        assert_eq!(range(15), range(60));
        assert_eq!(range(15), promql("up"));
    }

    #[test]
    fn whitespace_is_preserved_only_inside_quotes() {
        assert_eq!(promql("sum( up )"), promql("sum(\n  up )"));
        assert_ne!(promql(r#"up{job="a  b"}"#), promql(r#"up{job="a b"}"#));
        assert_ne!(
            promql(r#"up{job="a\"  b"}"#),
            promql(r#"up{job="a\" b"}"#),
            "an escaped quote does not end the string"
        );
    }

    #[test]
    fn shape_depends_on_the_component() {
        assert_ne!(promql(r#"up{instance="b4"}"#), promql(r#"up{instance="b7"}"#));
    }

    #[test]
    fn shape_ignores_time_ranges_and_index_dates() {
        let zero = r#"{"query":{"bool":{"filter":[{"term":{"message.keyword":"x"}},{"range":{"@timestamp":{"gte":"2026-09-10"}}}]}}}"#;
        let control = r#"{"size":0,"track_total_hits":true,"query":{"bool":{"filter":[{"term":{"message.keyword":"x"}}]}}}"#;
        assert_eq!(dsl("logs-2026.09.10", zero), dsl("logs-2026.08.02", control));
        assert_eq!(dsl("logs-20260910", zero), dsl("logs-20260802", control));
    }

    #[test]
    fn shape_depends_on_the_field_path() {
        let keyword = r#"{"query":{"term":{"message.keyword":"x"}}}"#;
        let text = r#"{"query":{"match":{"message":"x"}}}"#;
        assert_ne!(dsl("logs", keyword), dsl("logs", text));
    }

    #[test]
    fn shape_depends_on_the_index() {
        let body = r#"{"query":{"match_all":{}}}"#;
        assert_ne!(dsl("logs-2026.09.10", body), dsl("audit-2026.09.10", body));
        assert_ne!(dsl("logs-v7", body), dsl("logs-v8", body));
    }
}
