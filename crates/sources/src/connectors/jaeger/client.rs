//! Detects the API, and fetches a trace or the slices of a search.

use super::requests::Api;
use super::{Plan, explain_failure, parse_services};
use crate::completion::unsupported;
use crate::connectors::{Client, Request, Response, async_trait};
use crate::{CompletionRequest, Source, offload_if_large};
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::time::{Micros, Window};
use evidence::traces::{Search, Slice, Traces};
use evidence::transport::Failure;
use futures::future::BoxFuture;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const MAX_SLICES: usize = 10;
/// For each window.
const MAX_REQUESTS: usize = 90;
/// With more operations, each would get too few slices.
const MAX_SEARCHES: usize = MAX_REQUESTS / 3;
/// Room for the lines that describe the remaining slices.
const RESERVED_BYTES: usize = 32 * 1024;

#[derive(Debug)]
pub(super) struct JaegerClient {
    /// `None` detects it for each query, so that an upgrade of Jaeger needs no restart.
    pub api: Option<Api>,
}

#[async_trait]
impl Client for JaegerClient {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let Ok(plan) = Plan::new(query) else { return Response::invalid_request() };
        let (api, listing) = self.fetch_services(source).await;
        let services = parse_services(listing.as_parts()).filter(|_| listing.failure.is_none());
        let Some(services) = services else {
            // Only its status would keep it from being read as a result without traces.
            let is_error = listing.failure.is_some() || listing.status.is_some_and(|it| it >= 300);
            let other = Failure::Other("the URL does not lead to Jaeger's query API".to_owned());
            return if is_error { listing } else { Response::failed(other) };
        };
        match plan.search.trace {
            Some(id) => send(source, &api.get_trace(source, id)).await,
            None => fetch_slices(source, api, &plan, services).await,
        }
    }

    async fn probe(&self, source: &Source) -> Option<Response> {
        Some(self.fetch_services(source).await.1)
    }

    async fn find_probe_failure(&self, _source: &Source, response: &Response) -> Option<Reason> {
        let response = response.as_parts();
        parse_services(response).map_or_else(|| explain_failure(response).reason, |_| None)
    }

    /// Neither API tells the server's version.
    async fn fetch_version(&self, source: &Source) -> Option<String> {
        let version = if self.fetch_services(source).await.0 == Api::V1 { 1 } else { 3 };
        Some(format!("Jaeger API v{version}"))
    }

    fn fetch_completions<'a>(
        &'a self,
        source: &'a Source,
        kind: &CompletionRequest,
        _index: &str,
    ) -> Result<BoxFuture<'a, Response>, Reason> {
        if *kind != CompletionRequest::Fields {
            return Err(unsupported(&source.config.name));
        }
        Ok(Box::pin(async move { self.fetch_services(source).await.1 }))
    }
}

impl JaegerClient {
    async fn fetch_services(&self, source: &Source) -> (Api, Response) {
        let api = self.api.unwrap_or(Api::V1);
        let response = source.send(&api.list_services(source)).await;
        let is_unknown_path = matches!(response.status, Some(200 | 404 | 405 | 410 | 501))
            && parse_services(response.as_parts()).is_none();
        if self.api.is_none() && is_unknown_path {
            return (Api::V3, source.send(&Api::V3.list_services(source)).await);
        }
        (api, response)
    }
}

/// Some versions report that nothing matches as an error. Such a response gets the status 200.
async fn send(source: &Source, request: &Request) -> Response {
    let mut response = source.send(request).await;
    let says = |text: &str| memchr::memmem::find(&response.body, text.as_bytes()).is_some();
    if matches!(response.status, Some(404 | 500))
        && (says("trace not found") || says("No traces found"))
    {
        (response.status, response.body) = (Some(200), Vec::new());
    }
    response
}

async fn fetch_slices(source: &Source, mut api: Api, plan: &Plan, known: Vec<String>) -> Response {
    let mut result = Response::text("");
    result.status = Some(200);
    let services = match &plan.search.service {
        Some(service) if !known.contains(service) => {
            let names = evidence::display::shorten(&known.join(", "), 300);
            let warning = format!("Jaeger lists no service \"{service}\". It lists: {names}.");
            result.annotations.warnings.push(warning);
            vec![service.clone()]
        }
        Some(service) => vec![service.clone()],
        None if known.len() > MAX_REQUESTS => {
            let why = format!("Jaeger has {} services; name one with service=", known.len());
            return Response::failed(Failure::Other(why));
        }
        None => known,
    };
    let searches = list_searches(source, api, &plan.search, services).await;
    let count = searches.len().max(1);
    let slices = (MAX_REQUESTS / count).min(plan.traces.div_ceil(count)).clamp(1, MAX_SLICES);
    let limit = plan.traces.div_ceil(slices * count);
    let max_bytes = usize::try_from(source.config.policy.max_body_bytes()).unwrap_or(usize::MAX);
    let mut is_skipped = false;
    // The windows take turns, so that the size limit leaves each with a share.
    let windows: Vec<Window> = (0..slices)
        .flat_map(|it| plan.windows.iter().map(move |all| cut(*all, it, slices)))
        .collect();
    for window in windows {
        for search in &searches {
            let mut response = Response::text("");
            if !is_skipped {
                let build = |api: Api| api.search(source, search, window, limit);
                response = send(source, &build(api)).await;
                if api == Api::V3 && response.status == Some(400) {
                    api = Api::EarlyV3;
                    response = send(source, &build(api)).await;
                }
                if response.failure.is_some() || response.status != Some(200) {
                    return response;
                }
            }
            is_skipped |= result.body.len() + response.body.len() + RESERVED_BYTES > max_bytes;
            let body = if is_skipped { Vec::new() } else { response.body };
            let count_traces =
                move || (Traces::parse(&String::from_utf8_lossy(&body)).count_traces(), body);
            let Ok((found, body)) = offload_if_large(u64::MAX, count_traces).await else {
                return Response::failed(Failure::Other("the response could not be read".into()));
            };
            let slice = Slice { window, is_full: found >= limit, is_skipped };
            result.body.extend(format!("{}\n", json!({ "slice": slice })).bytes());
            result.body.extend(body.trim_ascii());
            result.body.push(b'\n');
        }
    }
    result
}

/// One search for each service. Unless conditions select the traces, each operation that a service
/// answers gets one too, because a sample of the service would miss the rare ones.
async fn list_searches(
    source: &Source,
    api: Api,
    asked: &Search,
    services: Vec<String>,
) -> Vec<Search> {
    let narrow = |service: &str, operation: Option<&str>| {
        let mut search = asked.clone();
        search.service = Some(service.to_owned());
        search.operation = operation.map(str::to_owned).or(search.operation);
        search
    };
    let mut searches: Vec<Search> = services.iter().map(|name| narrow(name, None)).collect();
    let mut conditions = asked.clone();
    conditions.service = None;
    for service in &services {
        if conditions != Search::default() || searches.len() > MAX_SEARCHES {
            break;
        }
        // A server that cannot list them is sampled by service alone.
        let response = source.send(&api.list_operations(source, service)).await;
        let json: Value = serde_json::from_slice(&response.body).unwrap_or_default();
        let listed = json.get("data").or(json.get("operations")).and_then(Value::as_array);
        let names = listed.into_iter().flatten().filter_map(|it| it.get("name")?.as_str());
        searches
            .extend(names.collect::<BTreeSet<_>>().into_iter().map(|it| narrow(service, Some(it))));
    }
    if searches.len() > MAX_SEARCHES {
        searches.truncate(services.len());
    }
    searches
}

fn cut(window: Window, index: usize, count: usize) -> Window {
    let at = |index: usize| {
        let offset = i128::from(window.end.0 - window.start.0) * index as i128 / count as i128;
        Micros(window.start.0 + i64::try_from(offset).unwrap_or(0))
    };
    Window { start: at(index), end: at(index + 1) }
}
