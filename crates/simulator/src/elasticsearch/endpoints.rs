//! Chooses the endpoint of a request, and reads its parameters.

use axum::http::{Method, StatusCode};
use serde_json::{Map, Value, json};

use super::budget::Budget;
use super::error::{Error, Result};
use super::glob::Glob;
use super::indices::{self, Index, merge_mappings};
use super::metadata;
use super::options::{Options, merge};
use super::query::{Context, Query};
use super::search::search;
use super::shard::Shard;
use crate::store::{LogStore, Snapshot};

/// These choose among copies of shards or tune the work, and cannot change a result.
const TUNING_PARAMETERS: [&str; 8] = [
    "allow_partial_search_results",
    "batched_reduce_size",
    "ccs_minimize_roundtrips",
    "max_concurrent_searches",
    "max_concurrent_shard_requests",
    "pre_filter_shard_size",
    "preference",
    "request_cache",
];
/// These make a `query_string` query. Each is listed with its name there.
const QUERY_PARAMETERS: [(&str, &str); 5] = [
    ("q", "query"),
    ("df", "default_field"),
    ("default_operator", "default_operator"),
    ("analyze_wildcard", "analyze_wildcard"),
    ("lenient", "lenient"),
];
/// These replace the option of the same name in a search's body.
const BODY_PARAMETERS: [&str; 4] = ["from", "size", "timeout", "track_total_hits"];

pub struct Request<'a> {
    pub method: Method,
    /// Decoded, and without the leading slash.
    pub path: &'a str,
    /// An object of texts.
    pub parameters: Value,
    pub body: &'a [u8],
    pub snapshot: Snapshot<dyn LogStore>,
    pub budget: Budget,
}

pub fn answer(request: &Request<'_>) -> Result<Value> {
    let Request { method, path, .. } = request;
    let path = path.trim_end_matches('/');
    let (expression, endpoint) = path.split_once('/').unwrap_or(("_all", path));
    match (method.as_str(), endpoint) {
        ("GET" | "HEAD", "") => request.read_parameters(&[]).map(|_| metadata::describe_server()),
        ("GET" | "POST", "_search") => request.search(expression),
        ("GET" | "POST", "_msearch") => request.search_each(expression),
        ("GET" | "POST", "_count") => request.count(expression),
        ("GET" | "POST", "_field_caps") => request.list_fields(expression),
        ("GET", "_mapping") => {
            let indices = request.resolve(expression, request.read_parameters(&[])?)?;
            Ok(metadata::describe_mappings(&indices))
        }
        (_, "_query") => Err(Error::unsupported("ES|QL; use KQL, Lucene's syntax or Query DSL")),
        ("GET" | "POST" | "HEAD", _) => Err(Error::unsupported(format!("[{method} /{path}]"))),
        _ => Err(Error::unsupported(format!("[{method} /{path}], since it is read-only"))
            .with_status(StatusCode::METHOD_NOT_ALLOWED)),
    }
}

impl Request<'_> {
    fn read_parameters(&self, own: &[&str]) -> Result<Options<'_>> {
        read_parameters(&self.parameters, own)
    }

    fn resolve(&self, expression: &str, parameters: Options<'_>) -> Result<Vec<Index<'_>>> {
        indices::resolve(&self.snapshot, expression, parameters)
    }

    fn search(&self, expression: &str) -> Result<Value> {
        let known =
            [&QUERY_PARAMETERS.map(|(name, _)| name)[..], &BODY_PARAMETERS, &["sort"]].concat();
        let parameters = self.read_parameters(&known)?;
        let body = apply_parameters(parse_body(self.body)?, parameters)?;
        search(&self.snapshot, &self.resolve(expression, parameters)?, &body, &self.budget)
    }

    fn count(&self, expression: &str) -> Result<Value> {
        let parameters = self.read_parameters(&QUERY_PARAMETERS.map(|(name, _)| name))?;
        let body = apply_parameters(parse_body(self.body)?, parameters)?;
        Options::read("count", &body, &["query"])?;
        let body = merge(body, json!({ "size": 0, "track_total_hits": true }));
        let found =
            search(&self.snapshot, &self.resolve(expression, parameters)?, &body, &self.budget)?;
        Ok(json!({ "count": found.pointer("/hits/total/value"), "_shards": found.get("_shards") }))
    }

    /// The body has two lines for each search: its parameters, and its body.
    fn search_each(&self, default_expression: &str) -> Result<Value> {
        self.read_parameters(&[])?;
        let lines = self.body.strip_suffix(b"\n").map(|lines| lines.split(|byte| *byte == b'\n'));
        let mut lines = lines.ok_or_else(|| {
            Error::illegal_argument("The msearch request must be terminated by a newline [\\n]")
        })?;
        let mut responses = Vec::new();
        while let (Some(header), Some(body)) = (lines.next(), lines.next()) {
            self.budget.add_bucket()?;
            let header = merge(self.parameters.clone(), parse_body(header)?);
            let parameters = read_parameters(&header, &["index"])?;
            let named = parameters.texts("index")?.join(",");
            let body = parse_body(body)?;
            let found = self
                .resolve(if named.is_empty() { default_expression } else { &named }, parameters)
                .and_then(|indices| search(&self.snapshot, &indices, &body, &self.budget));
            responses.push(match found {
                Ok(found) => merge(found, json!({ "status": 200 })),
                Err(error) => error.to_json(),
            });
        }
        let took = json!({ "took": self.budget.elapsed().as_millis() });
        Ok(merge(took, [("responses", responses)].into_iter().collect()))
    }

    fn list_fields(&self, expression: &str) -> Result<Value> {
        let parameters = self.read_parameters(&["fields", "include_unmapped"])?;
        let body = parse_body(self.body)?;
        let options = Options::read("field_caps", &body, &["fields", "index_filter"])?;
        let names = [parameters.texts("fields")?, options.texts("fields")?].concat();
        if names.is_empty() {
            return Err(Error::illegal_argument("no fields specified"));
        }
        let patterns: Vec<_> =
            names.iter().flat_map(|list| list.split(',')).map(Glob::of_names).collect();
        let mut indices = self.resolve(expression, parameters)?;
        if let Some(filter) = options.get("index_filter") {
            indices = self.filter_indices(indices, filter)?;
        }
        let includes_unmapped = parameters.flag("include_unmapped")?.unwrap_or(false);
        Ok(metadata::describe_fields(&indices, &patterns, includes_unmapped))
    }

    /// Like Elasticsearch, this leaves out only the indices whose first and last time rule out a match.
    fn filter_indices<'a>(
        &self,
        indices: Vec<Index<'a>>,
        filter: &Value,
    ) -> Result<Vec<Index<'a>>> {
        let mapping = merge_mappings(&indices);
        let context = Context {
            mapping: &mapping,
            now_ms: self.snapshot.now_ms,
            has_many_shards: false,
            budget: &self.budget,
        };
        let window_ms = Query::parse(filter, context)?.find_window_ms();
        let mut kept = Vec::new();
        for index in indices.into_iter().filter(|index| index.overlaps(&window_ms)) {
            self.budget.check_deadline()?;
            let shard = Shard::open(&self.snapshot, &index, &mapping);
            let (first, last) = (shard.lines().first(), shard.lines().last());
            if first.is_some_and(|first| first.at_ms as f64 <= *window_ms.end())
                && last.is_some_and(|last| last.at_ms as f64 >= *window_ms.start())
            {
                kept.push(index);
            }
        }
        Ok(kept)
    }
}

/// Accepts the endpoint's `own` parameters, and those that every endpoint has.
fn read_parameters<'a>(parameters: &'a Value, own: &[&str]) -> Result<Options<'a>> {
    let known = [own, &indices::PARAMETERS, &TUNING_PARAMETERS, &["search_type"]].concat();
    let options = Options::read("parameters", parameters, &known)?;
    options.accept_only("search_type", &["query_then_fetch"])?;
    Ok(options)
}

fn parse_body(body: &[u8]) -> Result<Value> {
    if body.trim_ascii().is_empty() {
        return Ok(json!({}));
    }
    let object: Map<String, Value> = serde_json::from_slice(body)
        .map_err(|why| Error::new("x_content_parse_exception", why.to_string()))?;
    Ok(object.into())
}

/// Moves what a search has in its URL into its body.
fn apply_parameters(body: Value, parameters: Options<'_>) -> Result<Value> {
    let copy = |name: &str, key: &str| Some((key.to_owned(), parameters.get(name)?.clone()));
    let mut changes: Map<_, _> =
        BODY_PARAMETERS.iter().filter_map(|name| copy(name, name)).collect();
    let query: Map<_, _> =
        QUERY_PARAMETERS.iter().filter_map(|(name, key)| copy(name, key)).collect();
    if !query.is_empty() {
        changes.insert("query".to_owned(), json!({ "query_string": query }));
    }
    if let Some(sort) = parameters.text("sort")? {
        if body.get("sort").is_some() {
            return Err(Error::unsupported("[sort] in both the URL and the body"));
        }
        let criteria = sort.split(',').map(|criterion| match criterion.rsplit_once(':') {
            Some((field, order)) => json!({ field: order }),
            None => json!(criterion),
        });
        changes.insert("sort".to_owned(), criteria.collect());
    }
    Ok(merge(body, changes.into()))
}
