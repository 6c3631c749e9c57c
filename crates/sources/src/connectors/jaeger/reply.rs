//! Reads the reply to one request, to decide what to send next.

use crate::connectors::Response;
use evidence::display::shorten;
use evidence::time::Window;
use evidence::traces::{Search, Span, SpanKind, Trace, Traces};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;

/// With Cassandra, Jaeger reads this many matching spans for each trace that it is asked for.
const INDEX_ROWS_PER_TRACE: usize = 3;
/// Quickwit cuts the times of a search to whole seconds.
const TIME_TOLERANCE_SECS: i64 = 1;
const MAX_MESSAGE_CHARS: usize = 300;

/// One request for traces.
#[derive(Clone)]
pub(super) struct Page {
    pub search: Search,
    pub window: Window,
    pub limit: usize,
}

/// A reply with the status 200.
pub(super) struct Reply {
    /// As it was sent.
    pub page: Page,
    pub body: Vec<u8>,
    pub traces: Vec<FoundTrace>,
    /// Why it lacks some or all of its traces.
    pub error: Option<String>,
}

pub(super) struct FoundTrace {
    pub id: u128,
    pub spans: usize,
    /// How many of its spans meet the conditions that were sent.
    pub matching_spans: usize,
    pub is_in_window: bool,
    /// The indices of the query's searches that could also return it.
    pub searches: Vec<usize>,
    /// Those of its requests and messages, without health checks.
    pub operations: BTreeSet<OperationName>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct OperationName {
    pub service: String,
    pub name: String,
}

impl Reply {
    /// A large body takes seconds, so call this on a blocking thread.
    pub fn read(page: Page, body: Vec<u8>, searches: &[Search]) -> Self {
        let text = String::from_utf8_lossy(&body);
        let parsed = Traces::parse(&text);
        let traces: Vec<FoundTrace> =
            parsed.iter().map(|trace| FoundTrace::new(&trace, &page, searches)).collect();
        let mut error = find_error(&body);
        if error.is_none() && traces.is_empty() && !parsed.missing.is_empty() {
            let start = shorten(text.trim(), MAX_MESSAGE_CHARS);
            error = Some(format!("the reply could not be read: {start}"));
        }
        Self { page, body, traces, error }
    }

    pub(crate) fn count_matching_spans(&self) -> usize {
        self.traces.iter().map(|trace| trace.matching_spans).sum()
    }

    pub(crate) fn has_reached_limit(&self) -> bool {
        self.traces.len() >= self.page.limit
    }

    pub(crate) fn may_have_more(&self) -> bool {
        self.has_reached_limit()
            || self.count_matching_spans() >= self.page.limit * INDEX_ROWS_PER_TRACE
    }
}

impl FoundTrace {
    fn new(trace: &Trace<'_>, page: &Page, searches: &[Search]) -> Self {
        let earliest = page.window.start.plus_secs(-TIME_TOLERANCE_SECS);
        let latest = page.window.end.plus_secs(TIME_TOLERANCE_SECS);
        let matching = searches.iter().enumerate().filter(|(_, search)| search.matches(trace));
        let is_request = |span: &&Span<'_>| {
            matches!(span.kind, SpanKind::Server | SpanKind::Consumer) && !span.is_probe()
        };
        let name = |span: &Span<'_>| OperationName {
            service: span.service.to_owned(),
            name: span.name.to_owned(),
        };
        Self {
            id: trace.id,
            operations: trace.spans.iter().filter(is_request).map(name).collect(),
            spans: trace.spans.len(),
            matching_spans: page.search.count_matching_spans(trace),
            is_in_window: (trace.spans.iter())
                .any(|span| earliest <= span.end && span.start <= latest),
            searches: matching.map(|(index, _)| index).collect(),
        }
    }
}

/// The members in which the older API and version 3 report errors.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Errors {
    errors: Option<Vec<Value>>,
    error: Option<Value>,
}

/// The first error in a body, as a clause. Either API can report one with the status 200, and
/// version 3 can do so on a line after its results.
pub(super) fn find_error(body: &[u8]) -> Option<String> {
    if !may_have_error(body) {
        return None;
    }
    let documents = serde_json::Deserializer::from_slice(body).into_iter::<Errors>();
    let error = documents
        .map_while(Result::ok)
        .find_map(|document| document.errors.into_iter().flatten().next().or(document.error))?;
    let message = error.get("msg").or(error.get("message")).unwrap_or(&error);
    let text = message.as_str().map_or_else(|| message.to_string(), str::to_owned);
    Some(format!("Jaeger reported \"{}\"", shorten(&text, MAX_MESSAGE_CHARS)))
}

/// Whether a member of [`Errors`] is set at any depth. This saves parsing most replies a second time.
fn may_have_error(body: &[u8]) -> bool {
    const NAME_START: &[u8] = b"\"error";
    let read_value = |position: usize| {
        let rest = body.get(position + NAME_START.len()..)?;
        let rest = rest.strip_prefix(b"\"").or_else(|| rest.strip_prefix(b"s\""))?;
        Some(rest.trim_ascii_start().strip_prefix(b":")?.trim_ascii_start())
    };
    let mut values = memchr::memmem::find_iter(body, NAME_START).filter_map(read_value);
    values.any(|value| !value.starts_with(b"null"))
}

pub(super) fn mentions(response: &Response, text: &str) -> bool {
    memchr::memmem::find(&response.body, text.as_bytes()).is_some()
}

/// Some versions report that nothing matches as an error.
pub(super) fn reports_no_match(response: &Response) -> bool {
    response.failure.is_none()
        && matches!(response.status, Some(404 | 500))
        && (mentions(response, "trace not found") || mentions(response, "No traces found"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_found_in_any_layout_but_not_in_a_span() {
        for body in
            [r#"{"errors":[{"msg":"full"}]}"#, "{\"errors\":null}\n{ \"error\" :\n\"full\" }"]
        {
            assert_eq!(find_error(body.as_bytes()).unwrap(), "Jaeger reported \"full\"");
        }
        assert_eq!(find_error(br#"{"data":[{"error":true}]}"#), None);
        assert!(!may_have_error(br#"{"data":[{"key":"error","value":true}],"errors": null}"#));
    }
}
