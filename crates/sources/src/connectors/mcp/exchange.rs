//! The HTTP requests of one session: each is sent once, and all share the source's size limit.

mod events;

use super::message::Message;
use crate::Source;
use crate::fetch::{Endpoint, Response};
use evidence::responses::transport::Failure;
use reqwest::header::{ACCEPT, CONTENT_TYPE, HeaderMap, HeaderName, HeaderValue};
use reqwest::{Method, StatusCode};
use rmcp::model::ClientJsonRpcMessage;
use serde_json::{Value, json};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;

const SESSION_ID: HeaderName = HeaderName::from_static("mcp-session-id");
const PROTOCOL_VERSION: HeaderName = HeaderName::from_static("mcp-protocol-version");
const JSON: &str = "application/json";
const SESSION_LOST: &str = "it no longer knows the session, as after a restart or behind a load \
    balancer without affinity; the request was not repeated";

/// How long a result waits for its session to be closed. Closing then continues in the background.
const CLOSE_WAIT: Duration = Duration::from_secs(1);

/// The response that ended a session early. It is stored in place of the tool's reply.
pub(super) struct Stopped(pub Box<Response>);

impl From<Response> for Stopped {
    fn from(response: Response) -> Self {
        Self(Box::new(response))
    }
}

impl From<Failure> for Stopped {
    fn from(failure: Failure) -> Self {
        Response::failed(failure).into()
    }
}

/// Closes its session when it is dropped.
pub(super) struct Exchange<'a> {
    source: &'a Source,
    endpoint: Endpoint,
    /// The session's ID and the protocol's version, once they are known.
    session_headers: HeaderMap,
    /// The ID of a request that the server may still be working on.
    pending_id: Option<Value>,
    received_bytes: u64,
}

impl<'a> Exchange<'a> {
    pub fn new(source: &'a Source) -> Result<Self, Stopped> {
        Ok(Self {
            source,
            endpoint: Endpoint::new(source).ok_or_else(Response::invalid_request)?,
            session_headers: HeaderMap::new(),
            pending_id: None,
            received_bytes: 0,
        })
    }

    /// Returns the JSON-RPC result of a request, or `None` once a notification is accepted.
    pub async fn post(
        &mut self,
        message: &ClientJsonRpcMessage,
        headers: HeaderMap,
    ) -> Result<Option<Response>, Stopped> {
        self.source.check_mode().await.map_err(Response::refused)?;
        let message = serde_json::to_value(message).map_err(|_| Response::invalid_request())?;
        if let Some(version) = headers.get(PROTOCOL_VERSION) {
            self.session_headers.insert(PROTOCOL_VERSION, version.clone());
        }
        let is_handshake = message.get("method").is_some_and(|method| method == "initialize");
        let id = message.get("id");
        // The protocol forbids cancelling the handshake.
        self.pending_id = if is_handshake { None } else { id.cloned() };
        let response = self.send(&message, headers).await?;
        if is_handshake && let Some(session_id) = response.headers().get(SESSION_ID) {
            self.session_headers.insert(SESSION_ID, session_id.clone());
        }
        let has_session = !is_handshake && self.session_headers.contains_key(SESSION_ID);
        if has_session && response.status() == StatusCode::NOT_FOUND {
            self.pending_id = None;
            return Err(Failure::Other(SESSION_LOST.to_owned()).into());
        }
        let is_success = response.status().is_success();
        let reply = match id {
            None if is_success => return Ok(None),
            Some(id) if is_success && events::is_stream(&response) => {
                self.read_stream(response, id).await
            }
            _ => self.read_whole(response).await,
        };
        if reply.failure.is_none() {
            self.pending_id = None;
        }
        match id {
            Some(id) if is_success && reply.failure.is_none() => {
                self.require_result(reply, id).map(Some)
            }
            _ => Err(reply.into()),
        }
    }

    async fn send(
        &mut self,
        message: &Value,
        mut headers: HeaderMap,
    ) -> Result<reqwest::Response, Failure> {
        headers.extend(build_post_headers(&self.session_headers));
        self.endpoint.send(Method::POST, headers, message.to_string()).await
    }

    async fn read_whole(&mut self, response: reqwest::Response) -> Response {
        let mut reply = self.endpoint.read_whole(response).await;
        self.received_bytes += reply.body.len() as u64;
        let limit_bytes = self.source.config().policy.max_body_bytes();
        if reply.failure.is_none() && self.received_bytes > limit_bytes {
            reply.cut(Failure::TooLarge { limit_bytes });
        }
        reply
    }

    fn require_result(&self, mut reply: Response, id: &Value) -> Result<Response, Stopped> {
        let message = Message::classify(&reply.body, id);
        // MCP reports errors with the status 200, and errors are where short secrets get repeated.
        let is_success = matches!(message, Message::Result { is_error: false });
        self.endpoint.redact(&mut reply.body, is_success);
        match message {
            Message::Result { .. } => return Ok(reply),
            Message::Error => {}
            Message::NotJsonRpc if !reply.body.is_empty() => {}
            _ => reply.cut(Failure::Closed("the response has no reply to the request".to_owned())),
        }
        Err(reply.into())
    }

    pub async fn close(mut self) {
        if let Some(closing) = self.start_closing() {
            let _ = tokio::time::timeout(CLOSE_WAIT, closing).await;
        }
    }

    /// Also runs on a paused source, because it ends work there. Failures are ignored: servers may
    /// refuse to delete a session, and expire it instead.
    fn start_closing(&mut self) -> Option<JoinHandle<()>> {
        let headers = std::mem::take(&mut self.session_headers);
        if !headers.contains_key(SESSION_ID) {
            return None;
        }
        let mut endpoint = self.endpoint.clone();
        let pending_id = self.pending_id.take();
        Some(Handle::try_current().ok()?.spawn(async move {
            if let Some(id) = pending_id {
                let cancellation = json!({
                    "jsonrpc": "2.0",
                    "method": "notifications/cancelled",
                    "params": { "requestId": id },
                });
                let headers = build_post_headers(&headers);
                let _ = endpoint.send(Method::POST, headers, cancellation.to_string()).await;
            }
            let _ = endpoint.send(Method::DELETE, headers, String::new()).await;
        }))
    }
}

impl Drop for Exchange<'_> {
    fn drop(&mut self) {
        self.start_closing();
    }
}

fn build_post_headers(session_headers: &HeaderMap) -> HeaderMap {
    let mut headers = session_headers.clone();
    headers.insert(ACCEPT, HeaderValue::from_static("application/json, text/event-stream"));
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(JSON));
    headers
}
