//! Exports a request as a curl command or as a link to the source's web UI.

use crate::query::{Query, QuerySpec, SourceKind};
use crate::time::{Window, duration_text};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;
use url::Url;

#[derive(Clone, Copy, Debug)]
pub enum Payload<'a> {
    /// Query parameters (GET) or form fields (POST).
    Params(&'a [(String, String)]),
    Json(&'a Value),
}

/// Builds a curl command that repeats the request. Credentials are never included.
pub fn curl(base_url: &str, method: &str, path: &str, payload: Payload<'_>) -> String {
    let url = shell_quote(&format!("{}{path}", strip_credentials(base_url)));
    let mut command = "curl -sS".to_owned();
    match payload {
        Payload::Params(_) if method == "GET" => command.push_str(" -G"),
        _ => command.push_str(&format!(" -X {method}")),
    }
    command.push(' ');
    command.push_str(&url);
    match payload {
        Payload::Params(params) => {
            for (key, value) in params {
                command.push_str(&format!(
                    " --data-urlencode {}",
                    shell_quote(&format!("{key}={value}"))
                ));
            }
        }
        Payload::Json(body) => command.push_str(&format!(
            " -H 'Content-Type: application/json' --data-raw {}",
            shell_quote(&body.to_string())
        )),
    }
    command
}

/// Builds a link that opens the query and its absolute window in the source's web UI.
///
/// `page_url` is the base URL of a Prometheus-compatible UI, Kibana or OpenSearch Dashboards. A
/// query string opens in Discover with the default data view. Other search languages return `None`.
pub fn build_source_link(kind: SourceKind, page_url: &str, query: &Query) -> Option<String> {
    match (kind, &query.ask) {
        (SourceKind::Prometheus, QuerySpec::PromqlRange { text, step_secs, .. }) => {
            build_graph_url(page_url, text, Some(*step_secs), query.window)
        }
        (SourceKind::Prometheus, QuerySpec::PromqlInstant { text }) => {
            build_graph_url(page_url, text, None, query.window)
        }
        (SourceKind::Search, QuerySpec::QueryString { text, .. }) => {
            build_discover_url(page_url, text, query.window)
        }
        _ => None,
    }
}

/// Discover, in Kibana and OpenSearch Dashboards, stores its state as Rison in the URL fragment.
fn build_discover_url(page_url: &str, text: &str, window: Window) -> Option<String> {
    let rison = |text: &str| text.replace('!', "!!").replace('\'', "!'");
    let encode = |state: &str| utf8_percent_encode(state, NON_ALPHANUMERIC).to_string();
    let global = encode(&format!(
        "(time:(from:'{}',to:'{}'))",
        window.start.rfc3339(),
        window.end.rfc3339()
    ));
    let app = encode(&format!("(query:(language:lucene,query:'{}'))", rison(text)));
    let mut url = Url::parse(&format!("{}/app/discover", strip_credentials(page_url))).ok()?;
    url.set_fragment(Some(&format!("/?_g={global}&_a={app}")));
    Some(url.into())
}

fn build_graph_url(
    page_url: &str,
    text: &str,
    step_secs: Option<u32>,
    window: Window,
) -> Option<String> {
    let mut url = Url::parse(&format!("{}/graph", strip_credentials(page_url))).ok()?;
    let end = window.end.rfc3339();
    let end = end.trim_end_matches('Z').replace('T', " ");
    let range_secs = u32::try_from(window.secs()).unwrap_or(u32::MAX).max(1);
    let mut pairs = url.query_pairs_mut();
    pairs
        .append_pair("g0.expr", text)
        .append_pair("g0.tab", if step_secs.is_some() { "0" } else { "1" });
    pairs
        .append_pair("g0.range_input", &duration_text(range_secs))
        .append_pair("g0.end_input", &end);
    match step_secs {
        Some(step_secs) => pairs.append_pair("g0.step_input", &step_secs.to_string()),
        None => pairs.append_pair("g0.moment_input", &end),
    };
    drop(pairs);
    Some(url.into())
}

/// Removes the user name, password and trailing slash.
fn strip_credentials(base_url: &str) -> String {
    let cleaned = Url::parse(base_url).ok().and_then(|mut url| {
        url.set_username("").ok()?;
        url.set_password(None).ok()?;
        Some(String::from(url))
    });
    cleaned.unwrap_or_default().trim_end_matches('/').to_owned()
}

fn shell_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}
