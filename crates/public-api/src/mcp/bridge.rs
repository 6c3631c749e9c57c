//! Connects a client that speaks MCP over standard input and output to a server's `/mcp`.
//!
//! The server has no sessions and answers each request with one JSON message, so messages are
//! forwarded unchanged.

use futures::StreamExt;
use futures::future::{AbortHandle, abortable};
use futures::stream::FuturesUnordered;
use reqwest::header::{ACCEPT, CONTENT_TYPE};
use reqwest::{Client, RequestBuilder, Url};
use rmcp::ErrorData;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::io::{self, Write};
use std::sync::OnceLock;
use std::time::Duration;
use tokio::io::{AsyncBufReadExt, BufReader};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
const TIMEOUT: Duration = Duration::from_secs(300);

struct Bridge {
    client: Client,
    endpoint: Url,
    token: String,
    /// The version agreed by `initialize`. Newer clients name theirs in each request.
    protocol_version: OnceLock<String>,
}

/// Forwards messages concurrently until standard input closes and all replies are written. A
/// cancelled request is abandoned and gets no reply. The query string of `server` is kept.
///
/// # Errors
/// If `server` is not a base URL, or standard input or output fails.
pub async fn run_stdio_bridge(server: &Url, token: &str) -> io::Result<()> {
    let client = Client::builder().no_proxy().connect_timeout(CONNECT_TIMEOUT).timeout(TIMEOUT);
    let mut endpoint = server.join("/mcp").map_err(io::Error::other)?;
    endpoint.set_query(server.query());
    let bridge = Bridge {
        client: client.build().map_err(io::Error::other)?,
        endpoint,
        token: token.trim().to_owned(),
        protocol_version: OnceLock::new(),
    };
    let mut input = BufReader::new(tokio::io::stdin()).lines();
    // The loop waits for each write anyway, so a blocking one only saves a change of thread.
    let mut output = io::stdout();
    let mut pending = FuturesUnordered::new();
    // By request ID, as JSON text.
    let mut cancellers: HashMap<String, AbortHandle> = HashMap::new();
    let mut is_open = true;
    loop {
        tokio::select! {
            line = input.next_line(), if is_open => match line? {
                Some(line) if line.trim().is_empty() => {}
                Some(line) => {
                    let message = serde_json::from_str::<Value>(&line);
                    if let Some(id) = message.as_ref().ok().and_then(find_cancelled_id) {
                        if let Some(canceller) = cancellers.remove(&id) {
                            canceller.abort();
                        }
                        continue;
                    }
                    let id = message.as_ref().ok().and_then(find_id);
                    let (forwarding, canceller) = abortable(bridge.forward(message));
                    cancellers.extend(id.clone().map(|id| (id, canceller)));
                    pending.push(async move { Some((id, forwarding.await.ok()??)) });
                }
                None => is_open = false,
            },
            Some(reply) = pending.next() => if let Some((id, reply)) = reply {
                if let Some(id) = id {
                    cancellers.remove(&id);
                }
                output.write_all(format!("{reply}\n").as_bytes())?;
                output.flush()?;
            },
            else => return Ok(()),
        }
    }
}

impl Bridge {
    /// Returns `None` for a notification.
    async fn forward(&self, message: serde_json::Result<Value>) -> Option<Value> {
        let fail =
            |id: &Value, error: ErrorData| json!({ "jsonrpc": "2.0", "id": id, "error": error });
        let message = match message {
            Ok(message) => message,
            Err(error) => {
                return Some(fail(&Value::Null, ErrorData::parse_error(error.to_string(), None)));
            }
        };
        let reply = self.send(&message).await;
        let id = message.get("id")?;
        Some(reply.unwrap_or_else(|cause| fail(id, ErrorData::internal_error(cause, None))))
    }

    async fn send(&self, message: &Value) -> Result<Value, String> {
        let describe = |error: reqwest::Error| {
            format!("could not reach {}: {}", self.endpoint, error.without_url())
        };
        let response = self.build_request(message).send().await.map_err(describe)?;
        let status = response.status();
        let reply: Value = response.text().await.map_err(describe)?.parse().unwrap_or_default();
        if reply.get("jsonrpc").is_none() {
            let detail =
                find_text(&reply, "/detail").unwrap_or("the response is not an MCP message");
            return Err(format!("{} answered {status}: {detail}", self.endpoint));
        }
        if let Some(version) = find_text(&reply, "/result/protocolVersion") {
            self.protocol_version.get_or_init(|| version.to_owned());
        }
        Ok(reply)
    }

    /// The HTTP transport repeats parts of the message in headers.
    fn build_request(&self, message: &Value) -> RequestBuilder {
        let version = find_text(message, "/params/_meta/io.modelcontextprotocol~1protocolVersion");
        let headers = [
            ("mcp-protocol-version", version.or(self.protocol_version.get().map(String::as_str))),
            ("mcp-method", find_text(message, "/method")),
            ("mcp-name", find_text(message, "/params/name").or(find_text(message, "/params/uri"))),
        ];
        let request = self
            .client
            .post(self.endpoint.clone())
            .bearer_auth(&self.token)
            .header(ACCEPT, "application/json, text/event-stream")
            .header(CONTENT_TYPE, "application/json")
            .body(message.to_string());
        let present = headers.into_iter().filter_map(|(name, value)| Some((name, value?)));
        present.fold(request, |request, (name, value)| request.header(name, value))
    }
}

fn find_id(message: &Value) -> Option<String> {
    message.get("id").map(Value::to_string)
}

fn find_cancelled_id(message: &Value) -> Option<String> {
    let is_cancellation = find_text(message, "/method") == Some("notifications/cancelled");
    message.pointer("/params/requestId").filter(|_| is_cancellation).map(Value::to_string)
}

fn find_text<'a>(message: &'a Value, pointer: &str) -> Option<&'a str> {
    message.pointer(pointer)?.as_str()
}
