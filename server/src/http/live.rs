//! Live delivery: the state once, then every event after it, in order, without gaps.

use super::{AppState, evidence::error_response, guard::session_token};
use app::live::HEARTBEAT_INTERVAL;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use axum::{Extension, Json};
use core_services::reading::subscription::{Subscription, SubscriptionEnd};
use futures::Stream;
use ledger::id::Slug;
use ledger::model::actor::Names;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use services::caller::Session;
use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// The version of the live messages.
const FORMAT: u32 = 1;
/// How often source status, names and access are rechecked.
const STATUS_INTERVAL: Duration = Duration::from_secs(1);
/// Messages buffered for a slow client.
const BUFFERED_MESSAGES: usize = 512;
/// A client whose buffer stays full this long is disconnected.
const SEND_TIMEOUT: Duration = Duration::from_secs(20);

/// The state at `seq`, to which the browser applies later events.
#[derive(Serialize)]
struct Snapshot<'a> {
    seq: u64,
    build: &'a str,
    state: &'a ledger::model::state::State,
    names: &'a Names,
}

/// Serves the full state to a page that has just hydrated.
pub async fn state(
    State(state): State<AppState>,
    Extension(session): Extension<Session>,
    Path(slug): Path<Slug>,
) -> Response {
    match state.engine.access.authorize_read(&session, &slug).await {
        Ok((_, incident, names)) => Json(Snapshot {
            seq: incident.seq,
            build: &state.engine.build,
            state: &incident,
            names: &names,
        })
        .into_response(),
        Err(error) => error_response(&error),
    }
}

#[derive(Deserialize)]
pub struct ResumeParams {
    after: Option<u64>,
}

/// Streams the events after a sequence number as server-sent events.
pub(crate) async fn follow(
    State(state): State<AppState>,
    Path(slug): Path<Slug>,
    Query(after): Query<ResumeParams>,
    headers: HeaderMap,
) -> Response {
    let subscription = match state.engine.reader.subscribe(session_token(&headers), &slug).await {
        Ok(subscription) => subscription,
        Err(error) => return error_response(&error),
    };
    let resumed = headers
        .get("last-event-id")
        .and_then(|value| value.to_str().ok())
        .and_then(|value| value.parse().ok());
    let after = after.after.unwrap_or(0).max(resumed.unwrap_or(0));
    let (sender, receiver) = mpsc::channel(BUFFERED_MESSAGES);
    let stopped = state.stopped.clone();
    let build = state.engine.build.clone();
    tokio::spawn(async move {
        let mut connection = Connection {
            subscription,
            after,
            sender,
            stopped,
            names: None,
            last_sent: HashMap::new(),
        };
        // An error only means that the connection has ended.
        let _ = connection.follow(&build).await;
    });
    // An event rather than a comment, which scripts cannot see.
    let heartbeat = KeepAlive::new()
        .interval(HEARTBEAT_INTERVAL)
        .event(Event::default().event("heartbeat").data("{}"));
    // Without this header nginx holds events back until its buffer is full.
    ([("x-accel-buffering", "no")], Sse::new(messages(receiver)).keep_alive(heartbeat))
        .into_response()
}

fn messages(receiver: mpsc::Receiver<Event>) -> impl Stream<Item = Result<Event, Infallible>> {
    futures::stream::unfold(receiver, |mut receiver| async move {
        receiver.recv().await.map(|event| (Ok(event), receiver))
    })
}

/// Completes when the server stops or the sender is dropped.
async fn wait_for_shutdown(stopped: &mut watch::Receiver<bool>) {
    let _ = stopped.wait_for(|stopped| *stopped).await.map(|_| ());
}

struct Connection {
    subscription: Subscription,
    /// The sequence number of the last event sent.
    after: u64,
    sender: mpsc::Sender<Event>,
    stopped: watch::Receiver<bool>,
    /// The names last sent, which are too many to serialize for each comparison.
    names: Option<Arc<Names>>,
    /// The latest data of each kind of status event.
    last_sent: HashMap<&'static str, String>,
}

/// The client disconnected or was asked to reload.
struct Disconnected;

impl Connection {
    async fn follow(&mut self, build: &str) -> Result<(), Disconnected> {
        self.send(
            Event::default()
                .event("hello")
                .data(serde_json::json!({ "build": build, "format": FORMAT }).to_string()),
        )
        .await?;
        let mut watch = self.subscription.watch();
        let mut stopped = self.stopped.clone();
        let mut ticker = tokio::time::interval(STATUS_INTERVAL);
        loop {
            // Mark as seen before reading, so that an event in between is not missed.
            watch.borrow_and_update();
            self.send_entries().await?;
            tokio::select! {
                changed = watch.changed() => changed.map_err(|_| Disconnected)?,
                _ = ticker.tick() => self.send_status().await?,
                () = self.sender.closed() => return Err(Disconnected),
                () = wait_for_shutdown(&mut stopped) => return Err(Disconnected),
            }
        }
    }

    async fn send_entries(&mut self) -> Result<(), Disconnected> {
        loop {
            let entries = self
                .subscription
                .read_after(self.after)
                .await
                .map_err(|end| self.end_after(end))?;
            if entries.is_empty() {
                return Ok(());
            }
            for (seq, text) in entries {
                self.send(Event::default().event("entry").id(seq.to_string()).data(&*text)).await?;
                self.after = seq;
            }
        }
    }

    async fn send_status(&mut self) -> Result<(), Disconnected> {
        let status = self.subscription.load_status().await.map_err(|end| self.end_after(end))?;
        if self.names.as_ref() != Some(&status.names) {
            let data = serde_json::to_string(&status.names).map_err(|_| Disconnected)?;
            self.send(Event::default().event("names").data(data)).await?;
        }
        self.names = Some(status.names);
        self.send_if_changed("sources", status.sources).await?;
        self.send_if_changed("warning", status.warning).await
    }

    async fn send_if_changed(
        &mut self,
        kind: &'static str,
        value: impl Serialize,
    ) -> Result<(), Disconnected> {
        let data = serde_json::to_string(&value).map_err(|_| Disconnected)?;
        if self.last_sent.get(kind) != Some(&data) {
            self.send(Event::default().event(kind).data(&data)).await?;
            self.last_sent.insert(kind, data);
        }
        Ok(())
    }

    fn end_after(&self, end: SubscriptionEnd) -> Disconnected {
        match end {
            SubscriptionEnd::Moved(slug) => self.end_with("moved", &serde_json::json!(slug)),
            SubscriptionEnd::Failed(ApiError::SignIn | ApiError::Missing) => {
                self.request_reload("your access to this incident has changed")
            }
            // The failure may be temporary, and the browser reconnects by itself.
            SubscriptionEnd::Failed(_) => Disconnected,
        }
    }

    fn request_reload(&self, why: &str) -> Disconnected {
        self.end_with("reload", &serde_json::json!({ "why": why }))
    }

    fn end_with(&self, kind: &str, data: &serde_json::Value) -> Disconnected {
        // The stream ends whether or not there is room for this last event.
        let _ = self.sender.try_send(Event::default().event(kind).data(data.to_string()));
        Disconnected
    }

    /// Events are never skipped: a stalled client is asked to reload.
    async fn send(&self, event: Event) -> Result<(), Disconnected> {
        match self.sender.send_timeout(event, SEND_TIMEOUT).await {
            Ok(()) => Ok(()),
            Err(mpsc::error::SendTimeoutError::Closed(_)) => Err(Disconnected),
            Err(mpsc::error::SendTimeoutError::Timeout(_)) => {
                Err(self.request_reload("this page fell behind"))
            }
        }
    }
}
