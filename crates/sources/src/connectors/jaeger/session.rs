//! Sends the requests of one search within a common deadline, in the form that the server accepts.

use super::reply::{Page, Reply, mentions, reports_no_match};
use super::requests::Api;
use crate::Source;
use crate::connectors::{Request, Response};
use crate::offload::offload_response;
use evidence::traces::{RESOURCE_PREFIX, Search};
use futures::future::join_all;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

/// A search may take this many times the limit of one request. By default that is two minutes, in
/// which a server that answers in 0.6 s completes a scan.
const TIMEOUTS_PER_SEARCH: u32 = 4;

/// Why a search ends before its last request.
pub(super) enum Stop {
    /// With a clause that gives the cause.
    Early(String),
    /// The first request failed, so its response is the result.
    Failed(Box<Response>),
}

/// A reply, or else the response that is a failure.
pub(super) type Answer = Result<Reply, Box<Response>>;

pub(super) struct Session<'a> {
    pub source: &'a Source,
    api: Api,
    /// Whether an empty body means that nothing matches.
    allows_empty_body: bool,
    started: Instant,
    /// Once a search has been accepted, an error says nothing about the form of the requests.
    has_accepted_search: bool,
    /// Quickwit rejects parameters that it does not know.
    pub rejects_raw: bool,
    /// Cassandra has no index for searching by duration and tags together.
    rejects_duration_with_tags: bool,
    /// Quickwit and VictoriaTraces have only the older path for operations.
    lists_operations_by_path: bool,
    /// The attributes that VictoriaTraces finds only with [`RESOURCE_PREFIX`].
    pub resource_keys: Vec<String>,
}

impl<'a> Session<'a> {
    pub fn new(source: &'a Source, api: Api, allows_empty_body: bool) -> Self {
        Self {
            source,
            api,
            allows_empty_body,
            started: Instant::now(),
            has_accepted_search: false,
            rejects_raw: false,
            rejects_duration_with_tags: false,
            lists_operations_by_path: false,
            resource_keys: Vec::new(),
        }
    }

    /// `None` if the server cannot list them.
    pub(crate) async fn list_operations(
        &mut self,
        service: &str,
    ) -> Result<Option<BTreeSet<String>>, Stop> {
        if !self.lists_operations_by_path {
            let response = self.send(&self.api.list_operations(self.source, service)).await?;
            let operations = parse_operations(&response);
            let is_unknown_path = matches!(response.status, Some(200 | 400 | 404 | 405 | 501));
            if operations.is_some() || !is_unknown_path || self.api != Api::V1 {
                return Ok(operations);
            }
            self.lists_operations_by_path = true;
        }
        let response = self.send(&Api::list_operations_by_path(self.source, service)).await?;
        Ok(parse_operations(&response))
    }

    /// Sends as many of the first `pages` concurrently as the source's spare permits allow. Sends
    /// nothing until the server has shown which form of request it accepts.
    pub(crate) async fn search_together(
        &self,
        pages: &[Page],
        searches: &Arc<[Search]>,
    ) -> Vec<Result<Answer, Stop>> {
        if !self.has_accepted_search {
            return Vec::new();
        }
        let search = |page| async move {
            let (sent, response) = self.send_search(page).await?;
            self.read_answer(sent, response, searches).await
        };
        let spare_permits = self.source.take_spare_permits(pages.len().saturating_sub(1)).await;
        join_all(pages.iter().take(1 + spare_permits.len()).map(search)).await
    }

    /// `searches` are all those of the query.
    pub async fn search(&mut self, page: &Page, searches: &Arc<[Search]>) -> Result<Answer, Stop> {
        let (sent, response) = loop {
            let (sent, response) = self.send_search(page).await?;
            if self.has_accepted_search || !self.learn_from_rejection(&response) {
                break (sent, response);
            }
        };
        let answer = self.read_answer(sent, response, searches).await?;
        self.has_accepted_search |= answer.is_ok();
        Ok(answer)
    }

    /// Also returns the page as it was sent.
    async fn send_search(&self, page: &Page) -> Result<(Page, Response), Stop> {
        let sent = Page { search: self.adapt(&page.search), ..*page };
        let response = self.send(&self.api.search(self.source, &sent, !self.rejects_raw)).await?;
        Ok((sent, response))
    }

    async fn read_answer(
        &self,
        sent: Page,
        response: Response,
        searches: &Arc<[Search]>,
    ) -> Result<Answer, Stop> {
        let has_no_match = reports_no_match(&response);
        if !has_no_match && (response.failure.is_some() || response.status != Some(200)) {
            return Ok(Err(Box::new(response)));
        }
        let body = if has_no_match { Vec::new() } else { response.body };
        let (size_bytes, searches) = (body.len() as u64, searches.clone());
        let mut reply = offload_response(size_bytes, move || Reply::read(sent, body, &searches))
            .await
            .map_err(|_| Stop::Early("a reply could not be read".to_owned()))?;
        if reply.body.trim_ascii().is_empty() && !has_no_match && !self.allows_empty_body {
            reply.error = Some("the reply was empty".to_owned());
        }
        Ok(Ok(reply))
    }

    async fn send(&self, request: &Request) -> Result<Response, Stop> {
        let time_limit = self.source.config.policy.timeout * TIMEOUTS_PER_SEARCH;
        if self.started.elapsed() >= time_limit {
            let secs = time_limit.as_secs();
            return Err(Stop::Early(format!("it reached its time limit of {secs} s")));
        }
        let response = self.source.send(request).await;
        match response.refusal {
            Some(refusal) => Err(Stop::Early(refusal.what)),
            None => Ok(response),
        }
    }

    /// A condition that is not sent is still checked when the result is read.
    fn adapt(&self, search: &Search) -> Search {
        let mut search = search.clone();
        if self.rejects_duration_with_tags {
            (search.min_micros, search.max_micros) = (None, None);
        }
        for (key, _) in &mut search.attributes {
            if self.resource_keys.contains(key) {
                key.insert_str(0, RESOURCE_PREFIX);
            }
        }
        search
    }

    /// Returns whether to repeat the search in another form.
    fn learn_from_rejection(&mut self, response: &Response) -> bool {
        match response.status {
            Some(400 | 500)
                if !self.rejects_duration_with_tags && mentions(response, "duration and tags") =>
            {
                self.rejects_duration_with_tags = true;
            }
            Some(400) if self.api == Api::V3 => self.api = Api::EarlyV3,
            Some(400) if self.api == Api::V1 && !self.rejects_raw => self.rejects_raw = true,
            _ => return false,
        }
        true
    }
}

#[derive(Deserialize)]
struct Operations {
    #[serde(alias = "operations")]
    data: Option<Vec<Operation>>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Operation {
    WithKind {
        name: String,
    },
    /// The older API path returns bare names.
    Name(String),
}

fn parse_operations(response: &Response) -> Option<BTreeSet<String>> {
    if response.status != Some(200) {
        return None;
    }
    let operations: Operations = serde_json::from_slice(&response.body).ok()?;
    let to_name = |(Operation::WithKind { name } | Operation::Name(name)): Operation| name;
    Some(operations.data.into_iter().flatten().map(to_name).collect())
}
