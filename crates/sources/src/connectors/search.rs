//! Elasticsearch and OpenSearch.

use super::{HttpResponse, SourceDriver};
use crate::completion::{reason, unsupported};
use crate::config::SourceConfig;
use crate::fetch::Request;
use crate::policy::split_window;
use crate::{CompletionRequest, Offer, QueryRejection, esql};
use evidence::dsl::{self, DslError};
use evidence::query::{Ask, Query};
use evidence::reading::{Reading, Reason};
use evidence::search::{self, Endpoint};
use evidence::time::{Micros, Window};
use serde::Deserialize;
use serde_json::Value;

/// A pattern that matches nothing, because restricted credentials may not search all indices.
const PROBE_WITHOUT_INDEX: &str = "/inquest-health-check-*/_search";

/// Words in the errors that an aggregation causes, in lower case.
const AGGREGATION_ERRORS: [&str; 4] = ["aggregation", "histogram", "fielddata", "too_many_buckets"];

/// The parts of a response that report failures.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Failures {
    error: Value,
    #[serde(rename = "_shards")]
    shards: Value,
    #[serde(rename = "_clusters")]
    clusters: Value,
}

pub(super) struct SearchDriver;

impl SourceDriver for SearchDriver {
    fn languages(&self) -> &'static [&'static str] {
        &["Query DSL", "query string", "ES|QL"]
    }

    fn has_web_ui(&self) -> bool {
        false
    }

    fn validate(&self, source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
        check_syntax(query)?;
        check_window_applies(source, query)
    }

    /// Aggregations such as percentiles cannot be merged, so each window is a separate query.
    fn suggest_split(&self, _source: &SourceConfig, query: &Query, max_secs: i64) -> Vec<Offer> {
        split_window(query, max_secs)
    }

    fn build_request(&self, query: &Query) -> Option<Request> {
        let (path, mut body) = dsl::build_search(&query.ask, query.window).ok()?;
        search::histogram::add_to_request(&mut body, query);
        Some(Request::PostJson { path, body })
    }

    /// The histogram fails on every shard whose time field cannot be aggregated as a date.
    fn build_fallback(&self, query: &Query, response: HttpResponse<'_>) -> Option<Request> {
        let (path, body) = dsl::build_search(&query.ask, query.window).ok()?;
        let plain = Request::PostJson { path, body };
        let had_histogram = self.build_request(query)? != plain;
        (had_histogram && reports_aggregation_error(response.body)).then_some(plain)
    }

    fn parse_response(&self, query: &Query, response: HttpResponse<'_>) -> Reading {
        match &query.ask {
            Ask::Esql { text, .. } => {
                let mut reading = parse(Endpoint::Esql, response);
                esql::mark_truncation(&mut reading, esql::find_row_limit(text));
                reading
            }
            Ask::QueryDsl { time_field, .. } | Ask::QueryString { time_field, .. } => {
                let HttpResponse { status, media_type, body } = response;
                search::read_with_time_field(Endpoint::Search, status, media_type, body, time_field)
            }
            Ask::PromqlRange { .. } | Ask::PromqlInstant { .. } => {
                parse(Endpoint::Search, response)
            }
        }
    }

    fn build_probe(&self, source: &SourceConfig) -> Request {
        Request::PostJson {
            path: search_path(&source.index).unwrap_or_else(|_| PROBE_WITHOUT_INDEX.to_owned()),
            body: serde_json::json!({ "size": 0, "query": { "match_none": {} } }),
        }
    }

    fn build_version_request(&self) -> Request {
        Request::Get { path: "/".to_owned(), params: Vec::new() }
    }

    /// A search of zero shards still shows that the source answers.
    fn find_probe_failure(&self, response: HttpResponse<'_>) -> Option<Reason> {
        let reason = parse(Endpoint::Search, response).reason;
        reason.filter(|reason| response.status != 200 || reason.code != "no_such_index")
    }

    fn parse_version(&self, body: &[u8]) -> Option<String> {
        search::read_version(body)
    }

    fn build_completion_request(
        &self,
        source: &SourceConfig,
        kind: &CompletionRequest,
    ) -> Result<Request, Reason> {
        if *kind != CompletionRequest::Fields {
            return Err(unsupported(&source.name));
        }
        let index = if source.index.is_empty() { "_all" } else { source.index.as_str() };
        Ok(Request::Get {
            path: field_caps_path(index)?,
            params: vec![("fields".to_owned(), "*".to_owned())],
        })
    }

    fn parse_completions(&self, _kind: &CompletionRequest, response: HttpResponse<'_>) -> Reading {
        parse(Endpoint::FieldCaps, response)
    }
}

fn parse(endpoint: Endpoint, response: HttpResponse<'_>) -> Reading {
    search::read(endpoint, response.status, response.media_type, response.body)
}

fn reports_aggregation_error(body: &[u8]) -> bool {
    let failures: Failures = serde_json::from_slice(body).unwrap_or_default();
    let Failures { error, shards, clusters } = failures;
    let text = format!("{error}{shards}{clusters}").to_lowercase();
    AGGREGATION_ERRORS.into_iter().any(|word| text.contains(word))
}

fn check_syntax(query: &Query) -> Result<(), QueryRejection> {
    dsl::build_search(&query.ask, query.window).map(drop).map_err(|error| {
        let detail = match &error {
            DslError::Syntax { line, column, .. } => format!("line {line}, column {column}"),
            DslError::NotAnObject | DslError::Index(_) | DslError::WrongLanguage(_) => {
                String::new()
            }
        };
        let code = if matches!(error, DslError::Index(_)) { "index" } else { "syntax" };
        QueryRejection::new(code, error.to_string(), detail, "Correct the query. Nothing was sent.")
    })
}

/// A search without a time field scans all data, which a source with limits does not allow.
fn check_window_applies(source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
    let mut within = query.clone();
    let (Ask::QueryDsl { time_field, .. }
    | Ask::QueryString { time_field, .. }
    | Ask::Esql { time_field, .. }) = &mut within.ask
    else {
        return Ok(());
    };
    let is_limited = source.policy.stressed || source.policy.max_window_hours.is_some();
    if !time_field.is_empty() || source.time_field.is_empty() || !is_limited {
        return Ok(());
    }
    time_field.clone_from(&source.time_field);
    let what = format!("the window would not be applied; {} requires a time filter", source.name);
    let mut refusal =
        QueryRejection::new("no_window", what, "", "Filter on the source's time field.");
    refusal.offers.push(Offer {
        words: format!("the same search, limited to the window by {}", source.time_field),
        query: within,
    });
    Err(refusal)
}

/// Reuses the search path, so that the index name is validated and encoded the same way.
pub(crate) fn field_caps_path(index: &str) -> Result<String, Reason> {
    Ok(format!("{}_field_caps", search_path(index)?.trim_end_matches("_search")))
}

fn search_path(index: &str) -> Result<String, Reason> {
    let any = Ask::QueryString {
        index: index.to_owned(),
        text: "*".to_owned(),
        time_field: String::new(),
        size: 0,
    };
    let (path, _) =
        dsl::build_search(&any, Window { start: Micros(0), end: Micros(0) }).map_err(|error| {
            reason(
                "index",
                error.to_string(),
                "Correct the index of this source in the configuration.",
            )
        })?;
    Ok(path)
}
