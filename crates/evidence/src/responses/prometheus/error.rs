//! Classifies API errors mainly by message, because servers disagree on status codes and
//! `errorType`.

use crate::reading::Reading;
use crate::responses::unexpected;
use crate::time::{Micros, Window, default_step, duration_text};

/// Prometheus's built-in limit on points per series.
const DEFAULT_POINTS_LIMIT: u32 = 11_000;

const NARROW_QUERY_HINT: &str =
    "Use a shorter window, a narrower selector, or an instant query with offset.";

/// Known errors, most specific first: lowercase message fragments, reason code, summary and hint. An
/// empty hint is derived from the message.
const CAUSES: [(&[&str], &str, &str, &str); 20] = [
    (
        &["exceeded maximum resolution", "too many points"],
        "too_many_points",
        "the step is too fine for this window",
        "",
    ),
    (
        &["too many samples", "maxsamplesperquery"],
        "too_many_samples",
        "the query needs more samples than the source allows",
        NARROW_QUERY_HINT,
    ),
    (
        &[
            "maxuniquetimeseries",
            "number of matching timeseries exceeds",
            "max number of series",
            "max-fetched-series",
        ],
        "too_many_series",
        "the query selects more series than the source allows",
        NARROW_QUERY_HINT,
    ),
    (
        &[
            "duplicate series",
            "duplicate time series",
            "many-to-many",
            "multiple matches for labels",
        ],
        "duplicate_series",
        "multiple series match where only one is allowed",
        "",
    ),
    (
        &["same labelset"],
        "duplicate_series",
        "two series end up with the same labels",
        "Functions such as rate drop the metric's name, so query one metric at a time. Or copy the \
         name to a label first: \
         rate(label_replace(SELECTOR, \"metric\", \"$1\", \"__name__\", \"(.+)\")[5m:]).",
    ),
    (
        &["parse error", "unexpected token", "unparsed data"],
        "syntax",
        "the query is not valid PromQL",
        "Correct the query at the position given in the error.",
    ),
    (
        &["unknown function", "unsupported function"],
        "syntax",
        "the query uses a function the source does not know",
        "Check the function's name and the source's version.",
    ),
    (&["missing arg"], "syntax", "the query is missing", "Write a query."),
    (
        &["zero or negative query resolution"],
        "bad_parameter",
        "the step is not a positive number",
        "Choose a step of one second or more.",
    ),
    (
        &["end timestamp must not be before"],
        "bad_parameter",
        "the window ends before it starts",
        "Swap start and end.",
    ),
    (
        &["to a valid timestamp"],
        "bad_parameter",
        "a time could not be read",
        "Write the time like 2026-09-10T13:30:00Z.",
    ),
    (
        &["to a valid duration"],
        "bad_parameter",
        "a duration could not be read",
        "Write the duration like 30s, 5m or 1h.",
    ),
    (
        &["no match[] parameter"],
        "bad_parameter",
        "no selector was given",
        "Give a selector such as up{job=\"kafka\"}.",
    ),
    (
        &["timed out", "timeout", "deadline exceeded"],
        "timed_out",
        "the query timed out",
        NARROW_QUERY_HINT,
    ),
    (
        &["canceled", "cancelled"],
        "cancelled",
        "the source cancelled the query",
        "Run it again if needed.",
    ),
    (
        &["too many outstanding requests", "couldn't start executing", "too many requests"],
        "rate_limited",
        "the source is overloaded",
        "Wait a minute, then retry once with a smaller query.",
    ),
    (&["no org id"], "unauthorized", "the source requires a tenant ID", unexpected::TENANT_HINT),
    (
        &["not ready"],
        "unavailable",
        "the source is starting",
        "Wait until it has loaded its data, then retry.",
    ),
    (
        &["unavailable"],
        "unavailable",
        "the source is not available",
        "Check that all its components are running, then retry.",
    ),
    (
        &["connection refused"],
        "unavailable",
        "a part of the source is not available",
        "Check that all its components are running, then retry.",
    ),
];

pub(super) fn read(status: u16, error_type: &str, message: &str) -> Reading {
    let detail = match (error_type.is_empty(), message.is_empty()) {
        (true, true) => format!("status {status}, no message"),
        (true, false) => message.to_owned(),
        _ => format!("{error_type}: {message}"),
    };
    // Quoted parts contain the query or label values, which must not affect the classification.
    let unquoted = strip_quoted(message).to_lowercase();
    if let Some((_, code, summary, hint)) =
        CAUSES.iter().find(|(fragments, ..)| fragments.iter().any(|it| unquoted.contains(it)))
    {
        let hint = match *code {
            "too_many_points" => match parse_window(message) {
                Some(window) => suggest_step(window, parse_points_limit(message)),
                None => format!(
                    "Choose a coarser step: the window's seconds divided by {}, or more.",
                    parse_points_limit(message) - 1
                ),
            },
            "duplicate_series" if hint.is_empty() => suggest_deduplication(message),
            _ => (*hint).to_owned(),
        };
        return Reading::failed(code, *summary, detail, hint);
    }
    match (error_type, status) {
        ("timeout", _) => {
            Reading::failed("timed_out", "the query timed out", detail, NARROW_QUERY_HINT)
        }
        ("canceled", _) => Reading::failed(
            "cancelled",
            "the source cancelled the query",
            detail,
            "Run it again if needed.",
        ),
        ("bad_data", 400) => Reading::failed(
            "bad_parameter",
            "the source rejected a request parameter",
            detail,
            "Correct the parameter named in the error.",
        ),
        ("execution", _) | (_, 422) => Reading::failed(
            "execution",
            "the query could not be computed",
            detail,
            "Read the source's error message, then change the query.",
        ),
        // A success status gives no information about the error.
        (_, 200..=299) => Reading::failed(
            "source_error",
            "the source reports an error",
            detail,
            "Read the source's error message.",
        ),
        _ => unexpected::classify_status(&super::API, status, detail),
    }
}

/// Suggests the smallest round step that keeps the window within `limit` points.
pub(super) fn suggest_step(window: Window, limit: u32) -> String {
    let step = default_step(window, limit);
    let points = window.secs() / i64::from(step) + 1;
    format!(
        "Use a step of {} ({step} s) or more: the whole window then has {points} points per series.",
        duration_text(step)
    )
}

/// Extracts the limit on points per series from an error message.
pub(super) fn parse_points_limit(message: &str) -> u32 {
    let after = ["maximum resolution of ", "maximum number of points is "]
        .into_iter()
        .find_map(|prefix| Some(message.split_once(prefix)?.1));
    let digits: String = after
        .unwrap_or_default()
        .chars()
        .take_while(|char| char.is_ascii_digit() || *char == ',')
        .filter(char::is_ascii_digit)
        .collect();
    digits.parse().ok().filter(|limit| *limit >= 2).unwrap_or(DEFAULT_POINTS_LIMIT)
}

/// Extracts the window from a VictoriaMetrics message: `start=1767225600000, end=1789045800000`, in
/// milliseconds.
fn parse_window(message: &str) -> Option<Window> {
    let number = |key: &str| -> Option<i64> {
        let digits = message.split_once(key)?.1;
        digits.get(..digits.bytes().take_while(u8::is_ascii_digit).count())?.parse().ok()
    };
    Window::new(
        Micros(number("start=")?.checked_mul(1_000)?),
        Micros(number("end=")?.checked_mul(1_000)?),
    )
}

/// Builds a hint that lists the labels in which two conflicting series differ.
fn suggest_deduplication(message: &str) -> String {
    let sets: Vec<Vec<(String, String)>> =
        parse_label_sets(message).into_iter().filter(|set| !set.is_empty()).collect();
    let [.., a, b] = sets.as_slice() else {
        return "Aggregate one side first, or name the labels to match in on().".to_owned();
    };
    let differing: Vec<&str> = a
        .iter()
        .filter(|(key, value)| {
            b.iter().find(|(other, _)| other == key).is_none_or(|(_, other)| other != value)
        })
        .map(|(key, _)| key.as_str())
        .chain(
            b.iter()
                .filter(|(key, _)| !a.iter().any(|(other, _)| other == key))
                .map(|(key, _)| key.as_str()),
        )
        .collect();
    if differing.is_empty() {
        return "Aggregate one side first, or name the labels to match in on().".to_owned();
    }
    let differing = differing.join(", ");
    format!(
        "The two series differ in {differing}. Aggregate that side first, such as max without ({differing}) (…), or add {differing} to on()."
    )
}

/// Parses every `{k="v", …}` in `text`.
fn parse_label_sets(text: &str) -> Vec<Vec<(String, String)>> {
    let mut sets = Vec::new();
    let mut rest = text;
    while let Some((_, after)) = rest.split_once('{') {
        let mut set = Vec::new();
        rest = after;
        while let Some((key, value)) = rest.split_once("=\"") {
            let key = key.trim_matches([',', ' ']);
            if key.is_empty() || key.contains(['{', '}', '"', ' ']) {
                break;
            }
            let Some(end) = find_closing_quote(value) else { break };
            set.push((key.to_owned(), value.get(..end).unwrap_or_default().to_owned()));
            rest = value.get(end + 1..).unwrap_or_default();
        }
        sets.push(set);
    }
    sets
}

/// Returns the offset of the closing quote. `text` starts after the opening quote.
fn find_closing_quote(text: &str) -> Option<usize> {
    let mut escaped = false;
    for (at, char) in text.char_indices() {
        match char {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => return Some(at),
            _ => {}
        }
    }
    None
}

fn strip_quoted(message: &str) -> String {
    let mut kept = String::with_capacity(message.len());
    let mut rest = message;
    while let Some((before, quoted)) = rest.split_once('"') {
        kept.push_str(before);
        match find_closing_quote(quoted) {
            Some(end) => rest = quoted.get(end + 1..).unwrap_or_default(),
            None => return kept + quoted,
        }
    }
    kept + rest
}
