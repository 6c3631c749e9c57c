//! One session: a handshake, then a list of tools or one call, all before one deadline.

use super::allowlist::Allowlist;
use super::exchange::{Exchange, Stopped};
use super::relay::{Post, Relay};
use crate::completion::reason;
use crate::fetch::Response;
use crate::{Source, ToolList};
use evidence::display::format_grouped;
use evidence::query::mcp::{ToolCall, ToolDescription};
use evidence::responses::tool_reply::replace_lone_surrogates;
use evidence::responses::transport::Failure;
use rmcp::model::{
    CallToolRequest, CallToolRequestParams, ClientCapabilities, ClientConfig, ClientRequest,
    Implementation, ListToolsRequest, PaginatedRequestParams, ProtocolVersion,
};
use rmcp::service::{ClientLifecycleMode, ClientServiceExt, RoleClient, RunningService};
use rmcp::transport::streamable_http_client::StreamableHttpPostResponse;
use serde::Deserialize;
use serde_json::Value;
use std::fmt::Display;
use std::pin::pin;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

/// Stops a listing whose cursors never end. The largest servers have a few hundred tools.
const MAX_PAGES: usize = 100;

/// The handshake and all pages of the list may have this many bytes together. Real lists of a few
/// hundred tools have under 1 MiB.
const MAX_LISTING_BYTES: usize = 4 * 1024 * 1024;
/// rmcp copies a message while it finds its type, which takes about 400 bytes for each JSON value.
/// Real tools have about a hundred values each.
const MAX_LISTING_VALUES: usize = 100_000;

/// The server's name and version are recorded with every result.
const MAX_BUILD_CHARS: usize = 80;

#[derive(Clone, Copy, Debug, Default)]
pub(super) enum Handshake {
    /// Up to the protocol's version 2025-11-25. It is tried first, because some servers of those
    /// versions open a session for any other request, and never close it.
    #[default]
    Initialize,
    /// From version 2026-07-28, which has no sessions on the server.
    Discover,
}

impl Handshake {
    pub fn other(self) -> Self {
        match self {
            Self::Initialize => Self::Discover,
            Self::Discover => Self::Initialize,
        }
    }

    fn to_lifecycle(self) -> ClientLifecycleMode {
        match self {
            Self::Initialize => ClientLifecycleMode::Initialize,
            Self::Discover => ClientLifecycleMode::Discover {
                preferred_versions: vec![ProtocolVersion::V_2026_07_28],
            },
        }
    }
}

pub(super) struct Session<'a> {
    service: RunningService<RoleClient, ClientConfig>,
    driver: Driver<'a>,
}

/// Sends what rmcp posts.
struct Driver<'a> {
    source: &'a Source,
    exchange: Exchange<'a>,
    posts: mpsc::Receiver<Post>,
    deadline: Instant,
    last_reply: Response,
    /// The size of the replies that rmcp has been given.
    listed_bytes: usize,
    listed_values: usize,
}

/// Read leniently, so that one malformed tool does not hide the others.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ToolPage {
    tools: Vec<Value>,
    next_cursor: Option<String>,
}

impl<'a> Session<'a> {
    /// Announces no capabilities, so a server has no right to ask for sampling, input or roots.
    pub async fn open(
        source: &'a Source,
        handshake: Handshake,
        deadline: Instant,
    ) -> Result<Self, Stopped> {
        let exchange = Exchange::new(source)?;
        let (transport, posts) = Relay::start();
        let last_reply = Response::default();
        let mut driver = Driver {
            source,
            exchange,
            posts,
            deadline,
            last_reply,
            listed_bytes: 0,
            listed_values: 0,
        };
        let identity = Implementation::new("inquest", env!("CARGO_PKG_VERSION"));
        let config = ClientConfig::new(ClientCapabilities::default(), identity)
            .with_protocol_version(ProtocolVersion::LATEST_WITH_INITIALIZE);
        let connect = Box::pin(config.serve_with_lifecycle(transport, handshake.to_lifecycle()));
        match driver.drive(connect).await {
            Ok(service) => Ok(Self { service, driver }),
            Err(stopped) => {
                driver.exchange.close().await;
                Err(stopped)
            }
        }
    }

    /// The server's name and version, as one short line.
    pub(crate) fn describe_server(&self) -> Option<String> {
        let info = self.service.peer_info()?;
        let server = info.server_info.as_ref()?;
        let build = format!("{} {}", server.name, server.version);
        Some(build.trim().chars().filter(|char| !char.is_control()).take(MAX_BUILD_CHARS).collect())
    }

    pub async fn list_tools(&mut self, allowlist: &Allowlist) -> Result<ToolList, Stopped> {
        let mut list = ToolList::default();
        let mut cursor = None;
        for _ in 0..MAX_PAGES {
            let page = self.fetch_page(cursor).await?;
            for tool in page.tools.iter().filter_map(read_tool) {
                if !allowlist.contains(&tool.name) {
                    list.other_names.push(tool.name);
                } else if list.allowed.iter().all(|known| known.name != tool.name) {
                    list.allowed.push(tool);
                }
            }
            cursor = page.next_cursor.filter(|cursor| !cursor.is_empty());
            if cursor.is_none() {
                let names = allowlist.names();
                list.allowed.sort_by_key(|tool| names.iter().position(|name| *name == tool.name));
                return Ok(list);
            }
        }
        Err(Failure::Other(format!("its list of tools has more than {MAX_PAGES} pages")).into())
    }

    async fn fetch_page(&mut self, cursor: Option<String>) -> Result<ToolPage, Stopped> {
        let params = PaginatedRequestParams::default().with_cursor(cursor);
        let request = ClientRequest::ListToolsRequest(ListToolsRequest::with_param(params));
        let result = self.driver.drive(self.service.send_request(request)).await?;
        serde_json::to_value(result).and_then(serde_json::from_value).map_err(violation)
    }

    /// Returns the reply as it arrived. rmcp never sees it, and so cannot continue a result that
    /// asks for input.
    pub async fn call(
        &mut self,
        call: &ToolCall,
        allowlist: &Allowlist,
    ) -> Result<Response, Stopped> {
        // rmcp learns from the list which arguments these versions repeat as headers.
        let version = self.service.peer_info().map(|info| info.protocol_version.clone());
        if version.is_some_and(|version| version >= ProtocolVersion::STANDARD_HEADERS) {
            self.list_tools(allowlist).await?;
        }
        let params =
            CallToolRequestParams::new(call.name.clone()).with_arguments(call.arguments.clone());
        let request = ClientRequest::CallToolRequest(CallToolRequest::new(params));
        let post = tokio::select! {
            Some(post) = self.driver.posts.recv() => post,
            _ = self.service.send_request(request) => return Err(Response::invalid_request().into()),
        };
        let reply = self.driver.send(&post).await?;
        reply.ok_or_else(|| Response::invalid_request().into())
    }

    /// Returns the last reply before any call.
    pub async fn close(self) -> Response {
        self.driver.exchange.close().await;
        self.driver.last_reply
    }
}

impl Driver<'_> {
    /// Sends rmcp's messages until its `work` is done, or one of them fails.
    async fn drive<T, E: Display>(
        &mut self,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<T, Stopped> {
        let mut work = pin!(timeout_at(self.deadline, work));
        loop {
            let post = tokio::select! {
                Some(post) = self.posts.recv() => post,
                done = &mut work => return done.map_err(|_| self.timed_out())?.map_err(violation),
            };
            let response = match self.send(&post).await? {
                None => StreamableHttpPostResponse::Accepted,
                Some(mut reply) => {
                    self.count_listed(&reply.body)?;
                    replace_lone_surrogates(&mut reply.body);
                    let message = serde_json::from_slice(&reply.body).map_err(violation)?;
                    self.last_reply = reply;
                    StreamableHttpPostResponse::Json(message, None)
                }
            };
            // If rmcp has stopped waiting, `work` says why.
            let _ = post.respond.send(response);
        }
    }

    /// Refuses a reply before it is parsed, if that would take too much memory.
    fn count_listed(&mut self, body: &[u8]) -> Result<(), Stopped> {
        self.listed_bytes += body.len();
        self.listed_values += count_values(body);
        if self.listed_bytes <= MAX_LISTING_BYTES && self.listed_values <= MAX_LISTING_VALUES {
            return Ok(());
        }
        let (mib, values) = (MAX_LISTING_BYTES >> 20, format_grouped(MAX_LISTING_VALUES as u64));
        let what = format!(
            "the list of tools is too large; the limits are {mib} MiB and {values} JSON values"
        );
        let hint = "Configure the MCP server to offer fewer tools.";
        Err(Response::refused(reason("too_large", what, hint)).into())
    }

    async fn send(&mut self, post: &Post) -> Result<Option<Response>, Stopped> {
        let sending = Box::pin(self.exchange.post(&post.message, post.headers.clone()));
        timeout_at(self.deadline, sending).await.map_err(|_| self.timed_out())?
    }

    fn timed_out(&self) -> Stopped {
        Failure::TimedOut { secs: self.source.config().policy.timeout.as_secs() }.into()
    }
}

/// Each value but the first follows a comma or an opening bracket that is outside the strings.
fn count_values(json: &[u8]) -> usize {
    let (mut values, mut is_in_string, mut is_escaped) = (0, false, false);
    for byte in json {
        match byte {
            _ if is_escaped => is_escaped = false,
            b'\\' => is_escaped = true,
            b'"' => is_in_string = !is_in_string,
            b',' | b'[' | b'{' if !is_in_string => values += 1,
            _ => {}
        }
    }
    values
}

fn violation(cause: impl Display) -> Stopped {
    Failure::Other(format!("it does not follow a known version of MCP: {cause}")).into()
}

fn read_tool(tool: &Value) -> Option<ToolDescription> {
    let description = tool.get("description").and_then(Value::as_str).unwrap_or_default();
    let schema = tool.get("inputSchema").cloned().unwrap_or_default();
    Some(ToolDescription::new(tool.get("name")?.as_str()?, description, schema))
}
