//! Classifies errors by root cause, because the outer error is nearly always "all shards failed".

use crate::formats::json::Json;
use crate::reading::Reading;
use crate::responses::unexpected;

/// The hint for shard failures without a more specific cause.
pub(super) const CHECK_SHARDS_HINT: &str =
    "Check the index's health and shards (_cat/shards), then retry.";

const NARROW_QUERY_HINT: &str =
    "Use a shorter window or fewer buckets. Retrying the same query adds load.";
const SYNTAX_HINT: &str = "Correct the query at the position given in the error.";

/// Known errors, most specific first: lowercase fragments of the type or reason, reason code,
/// summary and hint. An empty hint is derived from the message.
const CAUSES: [(&[&str], &str, &str, &str); 34] = [
    (&["index_not_found_exception", "unknown index ["], "no_such_index", "no such index", ""),
    (
        &["index_closed_exception"],
        "index_closed",
        "the index is closed",
        "Open the index, or query another one.",
    ),
    (
        &["fielddata is disabled", "text fields are not optimised"],
        "fielddata",
        "the field is text and cannot be grouped or sorted by",
        "",
    ),
    (
        &["circuit_breaking_exception"],
        "circuit_breaker",
        "the source's memory circuit breaker rejected the query",
        "",
    ),
    (
        &["too_many_buckets_exception"],
        "too_many_buckets",
        "the aggregation creates more buckets than the source allows",
        "Use a larger interval, a shorter window or a smaller size. Do not retry the same query.",
    ),
    (
        &["result window is too large"],
        "result_window",
        "the requested hits exceed the result window limit",
        "Request at most 10,000 hits, sorted with the relevant ones first, or use a shorter window.",
    ),
    (
        &["too_many_clauses", "too_many_nested_clauses"],
        "too_many_clauses",
        "the query has more clauses than the source allows",
        "Use fewer terms or a narrower wildcard.",
    ),
    (
        &["es_rejected_execution_exception", "rejected_execution_exception"],
        "rate_limited",
        "the source's queue is full",
        "Wait a minute, then retry once with a smaller query. Consider recording the overload as a finding.",
    ),
    (
        &["time_exceeded_exception", "timeout_exception", "receive_timeout_transport_exception"],
        "timed_out",
        "the search timed out",
        NARROW_QUERY_HINT,
    ),
    (
        &["task_cancelled_exception"],
        "cancelled",
        "the source cancelled the search",
        "Run it again if needed.",
    ),
    (
        &["security_exception"],
        "forbidden",
        "the source denied access",
        "Check the credentials in the configuration, or request read access to the index.",
    ),
    (
        &["unknown column ["],
        "unknown_field",
        "the query names a field that the index does not have",
        "Check the field's name in the mapping.",
    ),
    (
        &["no mapping found for"],
        "unknown_field",
        "the query sorts by a field that the index does not have",
        "Check the field's name in the mapping.",
    ),
    (
        &["script_lang not supported"],
        "not_offered",
        "the source does not support this script language",
        "Write the query without a script.",
    ),
    (
        &["no handler found"],
        "not_offered",
        "the source does not support this request",
        "Check the kind and version of this source.",
    ),
    (
        &["incorrect http method"],
        "not_offered",
        "the source does not support this request",
        "Check the kind and version of this source; ES|QL needs Elasticsearch 8.11 or later.",
    ),
    (
        &["expecting [_doc]"],
        "not_offered",
        "the source does not support this request",
        "Check the kind and version of this source.",
    ),
    (
        &["invalid_index_name_exception"],
        "bad_parameter",
        "the name of the index is not allowed",
        "Correct the name of the index.",
    ),
    (
        &["content-type header"],
        "bad_parameter",
        "the source refused the content type",
        "Send JSON as application/json.",
    ),
    (
        &["not supported for aggregation"],
        "wrong_field_type",
        "the field type does not support this aggregation",
        "Use a numeric field, or another aggregation such as terms.",
    ),
    (
        &["unsupported_operation_exception"],
        "wrong_field_type",
        "the field type does not support this request",
        "Check the field's type in the mapping.",
    ),
    (
        &["failed to parse date field"],
        "bad_parameter",
        "a date could not be read",
        "Write the date like 2026-09-10T13:30:00Z.",
    ),
    (
        &["failed to parse query", "token_mgr_error"],
        "syntax",
        "the query is not valid",
        SYNTAX_HINT,
    ),
    (&["x_content_e_o_f_exception"], "syntax", "the query body is incomplete", SYNTAX_HINT),
    (&["json_parse_exception"], "syntax", "the body of the query is not JSON", SYNTAX_HINT),
    (&["json_e_o_f_exception"], "syntax", "the query body is incomplete", SYNTAX_HINT),
    (
        &[
            "x_content_parse_exception",
            "parsing_exception",
            "parse_exception",
            "verification_exception",
        ],
        "syntax",
        "the query is not valid",
        SYNTAX_HINT,
    ),
    (
        &["number_format_exception"],
        "wrong_field_type",
        "the value does not match the field type",
        "Check the field's type in the mapping.",
    ),
    (
        &["content_too_long"],
        "too_large",
        "the response is too large",
        "Request fewer hits or fields.",
    ),
    (&["too_long_frame"], "too_large", "the request is too large", "Shorten the query."),
    (
        &["cluster_block_exception"],
        "unavailable",
        "the cluster is blocked",
        "Check the cluster's health (_cluster/health).",
    ),
    (
        &["master_not_discovered"],
        "unavailable",
        "the cluster has no master",
        "Check the cluster's health (_cluster/health).",
    ),
    (&["no_shard_available"], "shards_failed", "no shard responded", CHECK_SHARDS_HINT),
    (&["node_not_connected"], "unavailable", "a cluster node is disconnected", CHECK_SHARDS_HINT),
];

/// Reads the value of `error`: an object, or plain text; or the `reason` of a failed shard.
pub(super) fn read(status: u16, error: &Json) -> Reading {
    let mut causes = Vec::new();
    collect(error, &mut causes);
    let detail = describe(&causes);
    let find_cause = |fragment: &&str| {
        causes.iter().find(|cause| {
            cause.kind.contains(fragment) || cause.reason.to_lowercase().contains(fragment)
        })
    };
    for (fragments, code, summary, hint) in CAUSES {
        if let Some(cause) = fragments.iter().find_map(find_cause) {
            let hint = match code {
                "no_such_index" => return no_such_index(&detail),
                "fielddata" => suggest_keyword_field(cause.reason),
                "circuit_breaker" => explain_circuit_breaker(&causes),
                _ => hint.to_owned(),
            };
            return Reading::failed(code, summary, detail, hint);
        }
    }
    if causes.iter().any(|cause| cause.kind == "search_phase_execution_exception")
        || (200..300).contains(&status)
    {
        return Reading::failed("shards_failed", "the shards failed", detail, CHECK_SHARDS_HINT);
    }
    if status == 400 {
        return Reading::failed(
            "refused_request",
            "the source refused the request",
            detail,
            "Read the source's error message, then change the query.",
        );
    }
    unexpected::classify_status(&super::API, status, detail)
}

/// The failure for both a missing index and a pattern that matches no index.
pub(super) fn no_such_index(detail: &str) -> Reading {
    Reading::failed(
        "no_such_index",
        "no such index",
        detail,
        "Check the name against the list of indices (_cat/indices), and that an index exists for that date.",
    )
}

/// One `type` with its `reason`.
struct Cause<'a> {
    kind: &'a str,
    reason: &'a str,
    durability: Option<&'a str>,
}

/// Collects root causes first, then the error itself, its shard failures and its `caused_by` chain.
fn collect<'a>(error: &'a Json, causes: &mut Vec<Cause<'a>>) {
    if let Some(text) = error.text() {
        causes.push(Cause { kind: "", reason: text, durability: None });
        return;
    }
    for cause in error.get("root_cause").map_or(&[] as &[_], Json::items) {
        collect(cause, causes);
    }
    let text = |key: &str| error.get(key).and_then(Json::text);
    if let Some(kind) = text("type") {
        causes.push(Cause {
            kind,
            reason: text("reason").unwrap_or_default(),
            durability: text("durability"),
        });
    }
    for shard in error.get("failed_shards").map_or(&[] as &[_], Json::items) {
        if let Some(reason) = shard.get("reason") {
            collect(reason, causes);
        }
    }
    if let Some(cause) = error.get("caused_by") {
        collect(cause, causes);
    }
}

/// Formats the first informative cause as `type: reason`, plus the inner parse error if it adds
/// detail.
fn describe(causes: &[Cause<'_>]) -> String {
    let is_informative = |cause: &&Cause<'_>| {
        !cause.reason.is_empty() && cause.kind != "search_phase_execution_exception"
    };
    let Some(first) = causes
        .iter()
        .find(is_informative)
        .or_else(|| causes.iter().find(|cause| !cause.kind.is_empty()))
    else {
        return "the source gave no reason".to_owned();
    };
    let mut text = match (first.kind, first.reason) {
        ("", reason) => reason.to_owned(),
        (kind, "") => kind.to_owned(),
        (kind, reason) => format!("{kind}: {reason}"),
    };
    if let Some(inner) = causes
        .iter()
        .filter(is_informative)
        .find(|cause| cause.kind == "parse_exception" && !text.contains(cause.reason))
    {
        let line = inner.reason.lines().next().unwrap_or_default();
        text.push_str(&format!(" ({line})"));
    }
    text.replace('\n', " ")
}

/// Suggests the `.keyword` subfield of the text field named in `reason`.
fn suggest_keyword_field(reason: &str) -> String {
    // Two wordings: "Fielddata is disabled on [api] in …", and "… set fielddata=true on [api] in
    // …".
    let field = reason
        .split_once(" on [")
        .and_then(|(_, rest)| rest.split_once(']'))
        .map(|(field, _)| field);
    let keyword =
        field.map_or_else(|| "its .keyword field".to_owned(), |field| format!("{field}.keyword"));
    format!(
        "Use {keyword} if the mapping has it. It leaves out values longer than its ignore_above, often 256 characters."
    )
}

fn explain_circuit_breaker(causes: &[Cause<'_>]) -> String {
    let durability = causes.iter().find_map(|cause| cause.durability).unwrap_or_default();
    let first = if durability == "PERMANENT" {
        "Use a shorter window or fewer buckets; waiting does not help."
    } else {
        "Wait a minute, then retry once with a smaller query."
    };
    format!("{first} Keep this response as evidence that the cluster is low on memory.")
}
