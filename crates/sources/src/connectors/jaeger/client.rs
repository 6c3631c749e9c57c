//! Detects the API, and fetches a trace or starts a search.

use super::reply::{find_error, reports_no_match};
use super::requests::Api;
use super::session::Session;
use super::{Plan, append_report, explain_failure, parse_services, search};
use crate::completion::unsupported;
use crate::connectors::{Client, Response, async_trait};
use crate::offload::offload_response;
use crate::{CompletionRequest, Source};
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::responses::transport::Failure;
use evidence::traces::SearchReport;
use futures::future::BoxFuture;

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
        if listing.failure.is_some() || listing.status.is_some_and(|status| status >= 300) {
            return listing;
        }
        if let Some(error) = find_error(&listing.body) {
            return note_error(listing, &error);
        }
        let Some(services) = parse_services(listing.as_parts()) else {
            let why = "the URL does not lead to Jaeger's query API";
            return Response::failed(Failure::Other(why.to_owned()));
        };
        if let Some(id) = plan.search.trace {
            return fetch_trace(source, api, id).await;
        }
        // Jaeger 1.31 sends an empty body for no match in version 3. It has the older API too, so
        // detection never leads there.
        let allows_empty_body = self.api == Some(Api::V3);
        search::fetch(Session::new(source, api, allows_empty_body), &plan, services).await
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
        let is_unknown_path = match response.status {
            Some(404 | 405 | 410 | 501) => true,
            Some(200) => {
                parse_services(response.as_parts()).is_none()
                    && find_error(&response.body).is_none()
            }
            _ => false,
        };
        if self.api.is_none() && is_unknown_path {
            return (Api::V3, source.send(&Api::V3.list_services(source)).await);
        }
        (api, response)
    }
}

async fn fetch_trace(source: &Source, api: Api, id: u128) -> Response {
    let mut response = source.send(&api.get_trace(source, id)).await;
    if reports_no_match(&response) {
        (response.status, response.body) = (Some(200), Vec::new());
        return response;
    }
    if response.failure.is_some() || response.as_parts().status >= 300 {
        return response;
    }
    if response.body.trim_ascii().is_empty() {
        return note_error(response, "the reply was empty");
    }
    let size_bytes = response.body.len() as u64;
    let check = move || match find_error(&response.body) {
        Some(error) => note_error(response, &error),
        None => response,
    };
    let unreadable = |_| Response::failed(Failure::Other("the reply could not be read".to_owned()));
    offload_response(size_bytes, check).await.unwrap_or_else(unreadable)
}

/// Keeps a response with a status of success from being read as complete.
fn note_error(mut response: Response, error: &str) -> Response {
    let mut report = SearchReport::default();
    report.gaps.push(format!("Spans may be missing: {error}."));
    append_report(&mut response, &report);
    response.media_type = Response::text("").media_type;
    response
}
