//! Elasticsearch and OpenSearch.

mod allow_list;
mod client;
mod esql;
mod few_lines;
mod field_list;
mod form;
mod index_groups;
mod msearch;
mod stressed;
mod time_field;
mod unknown_fields;

use super::hints::add_syntax_hint;
use super::{
    Client, Connector, Descriptor, FormError, QueryForm, ResponseRef, Rewrite, SourceKeys,
};
use crate::completion::reason;
use crate::config::{ConfigError, SourceConfig};
use crate::{CompletionRequest, Offer, QueryRejection};
use allow_list::AllowList;
use client::SearchClient;
use evidence::query::dsl::{self, DslError};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Reading, Reason, Remark};
use evidence::responses::elasticsearch::{self, Endpoint};
use evidence::time::{Micros, Window};
use serde::Deserialize;
use serde_json::Value;
use std::sync::Arc;

const DEFAULT_LIMIT_WARNING: &str = "No limit defined, adding default limit of [";
/// Elasticsearch 7 adds this to every response.
const SECURITY_WARNING: &str = "Elasticsearch built-in security features are not enabled";

/// Words in the errors that an aggregation causes, in lower case.
const AGGREGATION_ERRORS: [&str; 4] = ["aggregation", "histogram", "fielddata", "too_many_buckets"];

/// What a shard reports if it has an aggregated field as text.
const TEXT_FIELD_ERROR: &str = "fielddata=true";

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

pub(super) struct SearchConnector;

impl Connector for SearchConnector {
    fn descriptor(&self) -> Descriptor {
        Descriptor::search()
    }

    fn config_keys(&self) -> &'static [&'static str] {
        &["index", "time_field", "msearch", "allowed_indices", "changes"]
    }

    fn configure(
        &self,
        keys: &SourceKeys<'_>,
        config: &mut SourceConfig,
    ) -> Result<Arc<dyn Client>, ConfigError> {
        if let Some(index) = keys.get("index")? {
            config.index = index;
        }
        config.time_field = keys.get("time_field")?.unwrap_or_else(|| "@timestamp".to_owned());
        let list = match keys.get::<Vec<String>>("allowed_indices")? {
            Some(patterns) => {
                let list = AllowList::new(&patterns)
                    .map_err(|why| keys.invalid("allowed_indices", why))?;
                if config.index.is_empty() {
                    config.index = list.to_expression();
                }
                list
            }
            None => {
                let list = AllowList::of_index(&config.index);
                config.index = list.to_expression();
                list
            }
        };
        let allowed_indices = list.is_restrictive().then_some(list);
        // Completion and health checks use the default index, so it must be within the list.
        if allowed_indices.as_ref().is_some_and(|list| list.check_index(&config.index).is_err()) {
            return Err(keys.invalid("index", "is not covered by allowed_indices"));
        }
        let url = keys.get::<String>("url")?.unwrap_or_default();
        let msearch = keys.get("msearch")?.unwrap_or(url.contains("/api/datasources/proxy/"));
        let (time_fields, known_fields, has_esql) = Default::default();
        let changes = keys.get::<String>("changes")?.filter(|query| !query.trim().is_empty());
        if let Some(query) = &changes {
            evidence::import::paste::translate_kql(query, &config.time_field)
                .map_err(|why| keys.invalid("changes", format!("is not valid KQL: {why}")))?;
        }
        Ok(Arc::new(SearchClient {
            msearch,
            changes,
            allowed_indices,
            time_fields,
            known_fields,
            has_esql,
        }))
    }

    fn uses_http(&self) -> bool {
        true
    }

    fn aws_service(&self) -> &'static str {
        "es"
    }

    fn suggest_languages(&self) -> Vec<String> {
        ["lucene", "dsl", "esql", "kql"].map(str::to_owned).into()
    }

    fn detect_language(&self, text: &str) -> Option<&'static str> {
        if text.trim_start().starts_with('{') {
            Some("dsl")
        } else if evidence::import::paste::is_distinctly_kql(text) {
            Some("kql")
        } else {
            None
        }
    }

    fn build_query(
        &self,
        source: &SourceConfig,
        form: &QueryForm<'_>,
    ) -> Result<QuerySpec, FormError> {
        form::build_query(source, form)
    }

    fn validate(&self, source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
        check_syntax(query)?;
        check_window_applies(source, query)
    }

    fn find_stress_violation(&self, query: &QuerySpec) -> Option<&'static str> {
        stressed::find_violation(query)
    }

    fn rewrite_for_stress(&self, source: &SourceConfig, query: &QuerySpec) -> Vec<Rewrite> {
        let count = stressed::rewrite(query, &source.time_field);
        count.into_iter().chain(stressed::offer_few_lines(query)).collect()
    }

    fn find_stressed_window_secs(&self, query: &QuerySpec) -> Option<u32> {
        few_lines::is_search_for_few_lines(query).then_some(few_lines::MAX_DAYS * 86_400)
    }

    fn describe_stress_exception(&self) -> Option<String> {
        Some(format!(
            "It also accepts the first or last {} lines that match a term or phrase, within {} days.",
            few_lines::MAX_LINES,
            few_lines::MAX_DAYS
        ))
    }

    fn parse_response(&self, query: &Query, response: ResponseRef<'_>) -> Reading {
        match &query.ask {
            QuerySpec::Esql { text, .. } => {
                let mut reading = parse(Endpoint::Esql, response);
                esql::mark_truncation(&mut reading, esql::find_row_limit(text));
                reading
            }
            QuerySpec::QueryDsl { time_field, .. } | QuerySpec::QueryString { time_field, .. } => {
                let ResponseRef { status, media_type, body } = response;
                let endpoint = Endpoint::Search;
                let mut reading = elasticsearch::read_with_time_field(
                    endpoint, status, media_type, body, time_field,
                );
                elasticsearch::series::add_to_reading(&mut reading, query, body);
                elasticsearch::drop_unrelated_warnings(&mut reading.remarks, query.ask.text());
                add_syntax_hint(&mut reading, &query.ask);
                reading
            }
            _ => parse(Endpoint::Search, response),
        }
    }

    fn apply_warning(&self, reading: &mut Reading, text: &str) {
        let limit = text.strip_prefix(DEFAULT_LIMIT_WARNING);
        match limit.and_then(|rest| rest.trim_end_matches(']').parse().ok()) {
            Some(limit) => esql::mark_truncation(reading, limit),
            None if text.starts_with(SECURITY_WARNING) => {}
            None => reading.remarks.push(Remark::warning(text)),
        }
    }

    fn parse_completions(&self, _kind: &CompletionRequest, response: ResponseRef<'_>) -> Reading {
        parse(Endpoint::FieldCaps, response)
    }
}

fn parse(endpoint: Endpoint, response: ResponseRef<'_>) -> Reading {
    elasticsearch::read(endpoint, response.status, response.media_type, response.body)
}

/// Whether a failure in the response mentions one of the `words`, which are in lower case.
fn reports_error(body: &[u8], words: &[&str]) -> bool {
    let failures: Failures = serde_json::from_slice(body).unwrap_or_default();
    let Failures { error, shards, clusters } = failures;
    let text = format!("{error}{shards}{clusters}").to_lowercase();
    words.iter().any(|word| text.contains(word))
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
    let Some(time_field) = query.ask.time_field() else { return Ok(()) };
    let is_limited = source.policy.stressed || source.policy.max_window_hours.is_some();
    if !time_field.is_empty() || source.time_field.is_empty() || !is_limited {
        return Ok(());
    }
    let spec = query.ask.clone().with_time_field(&source.time_field);
    let what = format!("the window would not be applied; {} requires a time filter", source.name);
    let mut refusal =
        QueryRejection::new("no_window", what, "", "Filter on the source's time field.");
    refusal.offers.push(Offer {
        words: format!("the same search, limited to the window by {}", source.time_field),
        query: Query { ask: spec, window: query.window },
    });
    Err(refusal)
}

/// Reuses the search path, so that the index name is validated and encoded the same way.
fn field_caps_path(index: &str) -> Result<String, Reason> {
    Ok(format!("{}_field_caps", search_path(index)?.trim_end_matches("_search")))
}

fn search_path(index: &str) -> Result<String, Reason> {
    let any = QuerySpec::lucene(index, "*", "", 0);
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
