//! Tells LogQL from PromQL in URLs that do not name the type of their data source. Grafana stores
//! both under `expr`.

use super::get_text;
use crate::query::scanner::{self, TokenKind};
use serde_json::Value;

/// Pipeline stages, line filters and functions that PromQL does not have.
const SYNTAX: [&str; 5] = ["|", "}!=\"", "}!~\"", "bytes_over_time(", "bytes_rate("];

pub(super) fn is_logql(query: &Value, pane: &Value) -> bool {
    let code = extract_code(query);
    // Grafana keeps these options when the data source is changed, so they do not suffice.
    let has_log_options =
        matches!(get_text(query, "queryType"), Some("range" | "instant" | "stream"))
            || ["maxLines", "direction"].iter().any(|key| query.get(key).is_some())
            || is_in_logs_mode(pane);
    SYNTAX.iter().any(|syntax| code.contains(syntax)) || (has_log_options && could_be_logql(query))
}

/// Whether the query has a selector without a metric name, as all LogQL does.
pub(super) fn could_be_logql(query: &Value) -> bool {
    let code = extract_code(query);
    let mut selectors = code.match_indices('{').filter_map(|(at, _)| code.split_at_checked(at));
    selectors.next().is_some_and(|(before, selector)| {
        (before.is_empty() || before.ends_with('('))
            && !selector.starts_with("{\"")
            && !selector.contains("__name__")
    })
}

/// The list layout has the mode among its queries.
fn is_in_logs_mode(pane: &Value) -> bool {
    let queries = pane.get("queries").and_then(Value::as_array).into_iter().flatten();
    queries.chain([pane]).any(|part| get_text(part, "mode") == Some("Logs"))
}

/// The expression without whitespace and comments, and with one `"` for each string.
fn extract_code(query: &Value) -> String {
    let tokens = scanner::promql(get_text(query, "expr").unwrap_or_default());
    let code = tokens.map(|token| match token.kind {
        TokenKind::Quoted | TokenKind::Invalid => "\"",
        TokenKind::Space | TokenKind::Comment => "",
        _ => token.text,
    });
    code.collect()
}
