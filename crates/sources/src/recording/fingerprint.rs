//! Decides which queries share a recorded response.

use evidence::query::{Ask, Query};
use evidence::time::{Micros, Window};
use evidence::{collapse_whitespace, dsl};
use serde_json::{Value, json};

/// Normalizes a query into a lookup key.
pub(super) fn fingerprint(query: &Query) -> String {
    // The log explorer's annotation is not sent, and may name evidence of the incident.
    if query.ask.exploration().is_some()
        && let Ok(request) = dsl::build_search(&query.ask, query.window)
    {
        return json!(request).to_string();
    }
    let mut query = query.clone();
    if let Some(statement) = query.ask.statement() {
        query.ask = statement.without_description().into();
    }
    if query.ask.is_timeless() {
        query.window = Window { start: Micros(0), end: Micros(0) };
    } else if let Ask::PromqlInstant { .. } = query.ask {
        // An instant query ignores the start of its window.
        query.window.start = query.window.end;
    }
    match &mut query.ask {
        Ask::PromqlRange { text, .. }
        | Ask::PromqlInstant { text }
        | Ask::QueryString { text, .. }
        | Ask::Esql { text, .. } => {
            *text = collapse_whitespace(text);
        }
        Ask::QueryDsl { text, .. } => {
            *text = serde_json::from_str::<Value>(text)
                .map_or_else(|_| collapse_whitespace(text), |body| body.to_string());
        }
    }
    json!(query).to_string()
}
