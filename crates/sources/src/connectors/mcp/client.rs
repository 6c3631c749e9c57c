//! The calls, health checks and tool list of one MCP source.

use super::allowlist::Allowlist;
use super::exchange::Stopped;
use super::reply;
use super::session::{Handshake, Session};
use crate::completion::{into_reason, reason};
use crate::connectors::{Client, Response};
use crate::{QueryRejection, Source, ToolList};
use async_trait::async_trait;
use evidence::query::Query;
use evidence::query::mcp::ToolCall;
use evidence::reading::Reason;
use evidence::responses::transport;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use tokio::time::Instant;

/// As for completions. Health checks renew the list sooner.
const LIST_LIFETIME: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub(super) struct McpClient {
    allowlist: Allowlist,
    known: Mutex<Known>,
}

/// What earlier sessions have shown.
#[derive(Debug, Default)]
struct Known {
    handshake: Handshake,
    build: Option<String>,
    tools: Option<CachedList>,
}

#[derive(Clone, Debug)]
struct CachedList {
    list: ToolList,
    fetched_at: Instant,
}

impl McpClient {
    pub fn new(allowlist: Allowlist) -> Self {
        Self { allowlist, known: Mutex::default() }
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Tries the handshake that worked last, then the other one.
    async fn open<'a>(&self, source: &'a Source) -> Result<Session<'a>, Stopped> {
        let deadline = Instant::now() + source.config().policy.timeout;
        let mut handshake = self.known().handshake;
        let session = match Session::open(source, handshake, deadline).await {
            Err(first) if may_be_other_version(&first) => {
                handshake = handshake.other();
                let second = Session::open(source, handshake, deadline).await;
                second
                    .map_err(|second| if may_be_other_version(&second) { first } else { second })?
            }
            opened => opened?,
        };
        let mut known = self.known();
        known.handshake = handshake;
        known.build = session.describe_server();
        Ok(session)
    }

    async fn call(&self, source: &Source, call: &ToolCall) -> Result<Response, Stopped> {
        let mut session = self.open(source).await?;
        let reply = session.call(call, &self.allowlist).await;
        session.close().await;
        reply
    }

    /// Caches the list of tools, and returns the response with its last page.
    async fn refresh_tools(&self, source: &Source) -> Result<Response, Stopped> {
        let mut session = self.open(source).await?;
        let list = session.list_tools(&self.allowlist).await;
        let last_page = session.close().await;
        self.known().tools = Some(CachedList { list: list?, fetched_at: Instant::now() });
        Ok(last_page)
    }

    fn recall_tools(&self) -> ToolList {
        self.known().tools.as_ref().map(|cached| cached.list.clone()).unwrap_or_default()
    }
}

#[async_trait]
impl Client for McpClient {
    async fn fetch(&self, source: &Source, query: &Query) -> Response {
        let Some(call) = ToolCall::from_spec(&query.ask) else {
            return Response::invalid_request();
        };
        // Checked again where the call is sent, so that no new caller can forget it.
        if let Err(rejection) = self.allowlist.check(&call.name) {
            return Response::refused(rejection.reason);
        }
        self.call(source, &call).await.unwrap_or_else(|stopped| *stopped.0)
    }

    /// A query that is not a call is refused by the check of its language or syntax.
    fn check_access(&self, query: &Query) -> Result<(), QueryRejection> {
        ToolCall::from_spec(&query.ask).map_or(Ok(()), |call| self.allowlist.check(&call.name))
    }

    fn describe_limits(&self) -> Vec<(String, String)> {
        vec![("allowed tools".to_owned(), self.allowlist.names().join(", "))]
    }

    fn allowed_tools(&self) -> &[String] {
        self.allowlist.names()
    }

    async fn list_tools(&self, source: &Source) -> Result<ToolList, Reason> {
        let cached = self.known().tools.clone();
        let stale = match cached {
            Some(cached) if cached.fetched_at.elapsed() < LIST_LIFETIME => return Ok(cached.list),
            cached => cached.map(|cached| cached.list),
        };
        let unavailable = |code: &str, state: &str| {
            let what = format!("{} is {state}, so its tools were not listed", source.config().name);
            reason(code, what, "Write the arguments as JSON, or try again later.")
        };
        if !source.allows_background_requests().await {
            return stale.ok_or_else(|| unavailable("stressed", "stressed or paused"));
        }
        let Some(_ticket) = source.queue.try_enter().await else {
            return stale.ok_or_else(|| unavailable("busy", "busy with queries"));
        };
        self.refresh_tools(source).await.map_err(|stopped| explain(source, &stopped.0))?;
        Ok(self.recall_tools())
    }

    /// Calls no tool, because any of them could have an effect.
    async fn probe(&self, source: &Source) -> Option<Response> {
        Some(self.refresh_tools(source).await.unwrap_or_else(|stopped| *stopped.0))
    }

    async fn find_probe_failure(&self, source: &Source, response: &Response) -> Option<Reason> {
        if let Some(failure) = reply::find_failure(response.as_parts()) {
            return Some(into_reason(failure));
        }
        let offered = self.recall_tools().allowed;
        let mut missing = self.allowlist.names().to_vec();
        missing.retain(|name| offered.iter().all(|tool| tool.name != *name));
        if missing.is_empty() {
            return None;
        }
        let what = format!("{} has no tool named {}", source.config().name, missing.join(" or "));
        let hint = "Correct the source's tools. `inquest source describe` lists the server's.";
        Some(reason("missing_tool", what, hint))
    }

    async fn fetch_version(&self, _source: &Source) -> Option<String> {
        self.known().build.clone()
    }
}

/// Whether the server rejected the handshake itself, rather than the credentials or the load.
fn may_be_other_version(Stopped(response): &Stopped) -> bool {
    response.failure.is_none() && !matches!(response.as_parts().status, 401 | 403 | 429 | 500..)
}

fn explain(source: &Source, response: &Response) -> Reason {
    let name = &source.config().name;
    if let Some(refusal) = &response.refusal {
        return refusal.clone();
    }
    let failure = match &response.failure {
        Some(failure) => Some(transport::reading(name, failure)),
        None => reply::find_failure(response.as_parts()),
    };
    let hint = "Check it with `inquest source check`.";
    let unlisted = || reason("source_error", format!("{name} did not list its tools"), hint);
    failure.map_or_else(unlisted, into_reason)
}
