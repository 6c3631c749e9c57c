//! Decides which queries share a recorded response.

use evidence::collapse_whitespace;
use evidence::query::{Query, QuerySpec, dsl};
use evidence::time::{Micros, Window};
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
        query.ask = statement.clone().without_description().into();
    }
    if query.ask.is_timeless() {
        query.window = Window { start: Micros(0), end: Micros(0) };
    } else if query.ask.is_instant() {
        // An instant query ignores the start of its window.
        query.window.start = query.window.end;
    }
    let text = match &query.ask {
        QuerySpec::QueryDsl { text, .. } => serde_json::from_str::<Value>(text)
            .map_or_else(|_| collapse_whitespace(text), |body| body.to_string()),
        _ => collapse_whitespace(query.ask.text()),
    };
    query.ask = query.ask.with_text(text);
    json!(query).to_string()
}
