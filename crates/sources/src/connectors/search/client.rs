//! The requests to a search source.

mod zero_shards;

use super::allow_list::AllowList;
use super::index_groups::{self, search_matching_shards};
use super::time_field::VerifiedFields;
use super::{
    AGGREGATION_ERRORS, TEXT_FIELD_ERROR, few_lines, field_caps_path, field_list, msearch, parse,
    reports_error, search_path, unknown_fields,
};
use crate::completion::unsupported;
use crate::connectors::{Client, Request, Response, async_trait};
use crate::{CompletionRequest, QueryRejection, RequestPreview, Source};
use evidence::query::{Query, dsl};
use evidence::reading::Reason;
use evidence::responses::elasticsearch::{self, Endpoint, sample, uncounted};
use evidence::time::Window;
use futures::future::BoxFuture;
use ledger::model::event::SourceMode;
use serde_json::{Value, json};
use std::sync::OnceLock;

/// A pattern that matches nothing, because restricted credentials may not search all indices.
const PROBE_WITHOUT_INDEX: &str = "/inquest-health-check-*/_search";

#[derive(Debug)]
pub(super) struct SearchClient {
    /// Whether to send searches to `_msearch`.
    pub msearch: bool,
    pub allowed_indices: Option<AllowList>,
    pub changes: Option<String>,
    pub time_fields: VerifiedFields,
    pub known_fields: VerifiedFields,
    /// Unset until the server has given a definite answer.
    pub has_esql: OnceLock<bool>,
}

#[async_trait]
impl Client for SearchClient {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let mut response = self.search(source, query).await;
        if let Some(body) = Box::pin(zero_shards::add_indices(source, query, &response)).await {
            response.body = body;
        }
        response
    }

    fn check_access(&self, query: &Query) -> Result<(), QueryRejection> {
        self.allowed_indices.as_ref().map_or(Ok(()), |list| list.check_query(&query.ask))
    }

    fn describe_limits(&self) -> Vec<(String, String)> {
        self.find_allowed_indices()
            .map(|list| ("allowed indices".to_owned(), list))
            .into_iter()
            .collect()
    }

    fn find_changes_query(&self) -> Option<String> {
        self.changes.clone()
    }

    fn find_allowed_indices(&self) -> Option<String> {
        self.allowed_indices.as_ref().map(|list| list.to_expression())
    }

    async fn describe_gap(&self, source: &Source, query: &Query) -> Option<String> {
        self.time_fields.describe_gap(source, query).await
    }

    async fn list_warnings(&self, source: &Source, query: &Query) -> Vec<String> {
        unknown_fields::warn(source, &self.known_fields, query).await.unwrap_or_default()
    }

    fn preview(&self, source: &Source, query: &Query) -> Option<RequestPreview> {
        let (path, body) = build_request(source, query)?;
        source.preview_requests(query, &[self.build_post(source, &path, body)], None)
    }

    async fn probe(&self, source: &Source) -> Option<Response> {
        let path = search_path(&source.config.index);
        let body = json!({ "size": 0, "query": { "match_none": {} } });
        Some(self.post(source, path.as_deref().unwrap_or(PROBE_WITHOUT_INDEX), body).await)
    }

    /// A search of zero shards still shows that the source answers.
    async fn find_probe_failure(&self, source: &Source, response: &Response) -> Option<Reason> {
        match parse(Endpoint::Search, response.as_parts()).reason {
            Some(reason) if response.status != Some(200) || reason.code != "no_such_index" => {
                Some(reason)
            }
            _ => self.time_fields.check_defaults(source).await,
        }
    }

    async fn fetch_version(&self, source: &Source) -> Option<String> {
        let request = Request::Get { path: "/".to_owned(), params: Vec::new() };
        elasticsearch::read_version(&source.send(&request).await.body)
    }

    /// ES|QL depends on the product, its version and its modules, so only a query can tell.
    async fn list_unsupported_languages(&self, source: &Source) -> Vec<String> {
        if self.has_esql.get().is_none() {
            let response = self.post(source, "/_query", json!({ "query": "ROW one = 1" })).await;
            if let Some(status @ (200 | 400 | 403..=405)) = response.status {
                self.has_esql.get_or_init(|| status == 200);
            }
        }
        (self.has_esql.get() == Some(&false)).then(|| "esql".to_owned()).into_iter().collect()
    }

    fn fetch_completions<'a>(
        &'a self,
        source: &'a Source,
        kind: &CompletionRequest,
        index: &str,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        self.fetch_completions_within(source, kind, index, None)
    }

    fn fetch_completions_within<'a>(
        &'a self,
        source: &'a Source,
        kind: &CompletionRequest,
        index: &str,
        window: Option<Window>,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        if *kind != CompletionRequest::Fields {
            return Err(unsupported(&source.config.name));
        }
        if let Some(list) = &self.allowed_indices {
            list.check_index(index).map_err(|refused| refused.reason)?;
        }
        let path = field_caps_path(if index.is_empty() { "_all" } else { index })?;
        let params = vec![("fields".to_owned(), "*".to_owned())];
        Ok(Box::pin(field_list::fetch(source, path, params, window)))
    }
}

/// The path and the body. On a stressed source, a search for lines gets a timeout instead of a histogram.
fn build_request(source: &Source, query: &Query) -> Option<(String, Value)> {
    let (path, mut body) = dsl::build_search(&query.ask, query.window).ok()?;
    if source.mode() == SourceMode::Stressed && few_lines::is_search_for_few_lines(&query.ask) {
        body.as_object_mut()?.insert("timeout".to_owned(), few_lines::TIMEOUT.into());
    } else {
        elasticsearch::histogram::add_to_request(&mut body, query);
    }
    if index_groups::is_grouping(query) {
        // The user named `pod`, so a value that only `pod.keyword` lacks is lost too.
        uncounted::add_to_request(&mut body, index_groups::remove_keyword_suffix);
    } else {
        uncounted::add_to_request(&mut body, |field| field);
    }
    Some((path, body))
}

impl SearchClient {
    /// The histogram fails on every shard whose time field cannot be aggregated as a date, so the
    /// search is then sent again without it. The same goes for the seed of a sample, which fails on an
    /// index without sequence numbers.
    async fn search(&self, source: &Source, query: &Query) -> Response {
        let Some((path, mut body)) = build_request(source, query) else {
            return Response::invalid_request();
        };
        // A gateway that takes only `_msearch` neither lists mappings nor passes on parameters.
        if !self.msearch
            && let Some(sum) = Box::pin(index_groups::fetch(source, query, &path, &body)).await
        {
            return sum;
        }
        let mut response = self.post(source, &path, body.clone()).await;
        let mut unseeded = body.clone();
        if sample::remove_seed(&mut unseeded)
            && reports_error(&response.body, &[sample::SEED_FIELD])
        {
            body = unseeded;
            response = self.post(source, &path, body.clone()).await;
        }
        let has_histogram = elasticsearch::histogram::remove_from_request(&mut body);
        if has_histogram && reports_error(&response.body, &AGGREGATION_ERRORS) {
            return self.post(source, &path, body).await;
        }
        let may_be_partial = response.status == Some(200) && body.get("aggs").is_some();
        if may_be_partial && !self.msearch && reports_error(&response.body, &[TEXT_FIELD_ERROR]) {
            // An old index with another mapping then no longer makes the result seem partial.
            let repeated = search_matching_shards(source, &path, body).await;
            return if repeated.status == Some(200) { repeated } else { response };
        }
        response
    }

    async fn post(&self, source: &Source, path: &str, body: Value) -> Response {
        let request = self.build_post(source, path, body);
        let mut response = source.send(&request).await;
        if matches!(request, Request::PostLines { .. }) {
            msearch::extract_response(&mut response);
        }
        response
    }

    fn build_post(&self, source: &Source, path: &str, body: Value) -> Request {
        match path.strip_suffix("/_search") {
            Some(index) if self.msearch => {
                msearch::wrap(index.trim_start_matches('/'), source.list_params(), &body)
            }
            Some(_) => Request::PostJson { path: source.append_params(path), body },
            // The other endpoints reject search parameters.
            None => Request::PostJson { path: path.to_owned(), body },
        }
    }
}
