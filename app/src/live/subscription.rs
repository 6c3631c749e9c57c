//! The subscription to an incident's server-sent events.

use super::{Connection, HEARTBEAT_INTERVAL, Live, RoomState};
use crate::api::codec::{EmbeddedJson, from_json};
use crate::glue;
use crate::ui::reactive::spawn_local;
use api::records::SourceCard;
use ledger::actor::Names;
use ledger::apply::{Content, Entry, Touched, apply};
use ledger::event::Event;
use ledger::id::Slug;
use ledger::state::State;
use leptos::ev::visibilitychange;
use leptos::prelude::*;
use leptos::web_sys::{EventSource, MessageEvent, Response, VisibilityState};
use leptos_server::codee::Decoder;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;
use wasm_bindgen::{JsCast, closure::Closure};
use wasm_bindgen_futures::JsFuture;

/// A hidden tab then releases its connection, because browsers allow only six per host.
const MAX_HIDDEN_TIME: Duration = Duration::from_secs(20);
const RETRY_DELAY: Duration = Duration::from_secs(3);
/// How late the greeting or a heartbeat may be before the connection counts as lost.
const GRACE: Duration = Duration::from_secs(10);
/// How long the page says that the connection is back.
const RECONNECTED_NOTICE_TIME: Duration = Duration::from_secs(10);
/// The `EventSource` state in which it no longer reconnects.
const CLOSED: u16 = 2;

/// At most one stream is open.
#[derive(Clone, Copy)]
pub(super) struct Subscription {
    slug: StoredValue<Option<Slug>>,
    watches_visibility: StoredValue<bool>,
    // Whether the tab is hidden and has released its connection.
    is_suspended: StoredValue<bool>,
    // Keeps counting after a refetch, so that views notice the new state.
    changes: StoredValue<u64>,
}

thread_local! {
    // Browser objects are not `Send`. The server never sets these.
    static STREAM: RefCell<Option<Stream>> = const { RefCell::new(None) };
    // Held while this tab is hidden and may show notifications.
    static TURN: RefCell<Option<glue::Turn>> = const { RefCell::new(None) };
}

/// An open stream; dropping it closes it.
struct Stream {
    source: EventSource,
    watchdog: Option<Timer>,
    // The browser calls these for as long as the stream is open.
    _listeners: Vec<Closure<dyn FnMut(MessageEvent)>>,
}

impl Drop for Stream {
    fn drop(&mut self) {
        self.source.close();
    }
}

/// A timeout that is cancelled when dropped.
struct Timer(TimeoutHandle);

impl Drop for Timer {
    fn drop(&mut self) {
        self.0.clear();
    }
}

/// The response of `/i/<slug>/state`.
#[derive(Deserialize)]
struct StateResponse {
    state: State,
    names: Names,
}

/// The first event of every stream.
#[derive(Deserialize)]
struct Hello {
    build: String,
}

#[derive(Deserialize)]
struct Reload {
    why: String,
}

impl Subscription {
    pub(super) fn new() -> Self {
        let (watches_visibility, is_suspended) = (StoredValue::new(false), StoredValue::new(false));
        Self {
            slug: StoredValue::new(None),
            watches_visibility,
            is_suspended,
            changes: StoredValue::new(0),
        }
    }

    pub(super) fn enter(self, live: Live, slug: &Slug) {
        if self.slug.with_value(|current| current.as_ref() == Some(slug)) {
            return;
        }
        self.close();
        // Keeps the displayed time, and drops the log of the previous incident.
        live.past.reset(live.past.at.get_untracked());
        self.slug.set_value(Some(slug.clone()));
        live.connection.set(Connection::Server);
        live.room.set(None);
        live.sources.set(None);
        live.warning.set(None);
        if !self.watches_visibility.get_value() {
            self.watches_visibility.set_value(true);
            self.watch_visibility(live);
        }
        // The tab may have been opened in the background.
        self.suspend(live);
        self.fetch(live);
    }

    pub(super) fn slug(self) -> Option<Slug> {
        self.slug.get_value()
    }

    pub(super) fn follows(self, slug: &Slug) -> bool {
        self.slug.try_get_value().flatten().as_ref() == Some(slug)
    }

    pub(super) fn next_change(self) -> u64 {
        let change = self.changes.get_value() + 1;
        self.changes.set_value(change);
        change
    }

    /// Makes every live view recompute.
    pub(super) fn touch_all(self, live: Live) {
        self.change(live, |_| Touched::ALL);
    }

    pub(super) fn close(self) {
        self.slug.set_value(None);
        drop(TURN.take());
        stop();
    }

    /// Fetches the state, then subscribes.
    fn fetch(self, live: Live) {
        let Some(slug) = self.slug.get_value() else { return };
        stop();
        spawn_local(async move {
            let url = format!("/i/{slug}/state?build={}", page_build());
            let response = fetch_json::<StateResponse>(&url).await;
            if !self.follows(&slug) {
                return; // The user has left the incident.
            }
            match response {
                Ok(StateResponse { state, .. }) if has_missed_redaction(live, &state) => {
                    self.reload_after_redaction()
                }
                Ok(StateResponse { state, names }) => {
                    let changes = vec![(self.next_change(), Touched::ALL)];
                    live.room.set(Some(Arc::new(RoomState { slug, state, names, changes })));
                    self.listen(live);
                    live.refresh_log();
                }
                Err(Some(status)) if status == 409 || status == 410 => {
                    self.reload(live, "the server has a newer version")
                }
                Err(Some(401)) => self.reload(live, "your session has ended"),
                Err(_) => {
                    mark_lost(live);
                    set_timeout(move || self.reconnect(live, &slug), RETRY_DELAY);
                }
            }
        });
    }

    fn reconnect(self, live: Live, slug: &Slug) {
        if self.follows(slug) && STREAM.with_borrow(Option::is_none) {
            if live.room.with_untracked(Option::is_some) {
                self.listen(live)
            } else {
                self.fetch(live)
            }
        }
    }

    /// Subscribes to the events after the last applied one.
    fn listen(self, live: Live) {
        let Some(slug) = self.slug.get_value().filter(|_| !self.is_suspended.get_value()) else {
            return;
        };
        let seq = live.room.with_untracked(|room| room.as_ref().map_or(0, |room| room.state.seq));
        let Ok(source) = EventSource::new(&format!("/i/{slug}/live?after={seq}")) else {
            mark_lost(live);
            return;
        };
        let mut listeners = Vec::new();
        let mut on = |kind: &str, mut listener: Box<dyn FnMut(MessageEvent)>| {
            let listener = Closure::<dyn FnMut(MessageEvent)>::new(move |event| {
                self.expect_event_within(live, HEARTBEAT_INTERVAL + GRACE);
                listener(event);
            });
            if source
                .add_event_listener_with_callback(kind, listener.as_ref().unchecked_ref())
                .is_ok()
            {
                listeners.push(listener);
            }
        };
        on(
            "hello",
            Box::new(move |event| match read::<Hello>(&event) {
                Some(hello) if hello.build != page_build() => {
                    self.reload(live, "the server has a newer version")
                }
                _ => mark_connected(live),
            }),
        );
        on(
            "entry",
            Box::new(move |event| match read::<Entry>(&event) {
                Some(entry) => self.apply_entry(live, &entry),
                None => self.reload(live, "the server sent an unknown event"),
            }),
        );
        on(
            "names",
            Box::new(move |event| {
                if let Some(names) = read::<Names>(&event) {
                    self.change(live, |room| {
                        room.names = names;
                        Touched::ALL
                    });
                }
            }),
        );
        on(
            "sources",
            Box::new(move |event| {
                if let Some(cards) = read::<Vec<SourceCard>>(&event) {
                    live.sources.set(Some(cards));
                }
            }),
        );
        on("heartbeat", Box::new(move |_| mark_connected(live)));
        on(
            "warning",
            Box::new(move |event| live.warning.set(read::<Option<String>>(&event).flatten())),
        );
        on(
            "moved",
            Box::new(move |event| {
                if let Some(slug) = read::<Slug>(&event) {
                    self.close();
                    // Replaces the history entry, whose URL contains redacted text.
                    let _ = window().location().replace(&format!("/i/{slug}"));
                }
            }),
        );
        on(
            "reload",
            Box::new(move |event| {
                let why = read::<Reload>(&event)
                    .map_or_else(|| "this page fell behind".to_owned(), |reload| reload.why);
                self.reload(live, &why);
            }),
        );
        on(
            "error",
            Box::new(move |_| {
                mark_lost(live);
                // `EventSource` reconnects by itself unless the server refused it.
                let closed = STREAM.with_borrow(|stream| {
                    stream.as_ref().is_none_or(|stream| stream.source.ready_state() == CLOSED)
                });
                if closed {
                    let slug = slug.clone();
                    stop();
                    set_timeout(move || self.refetch(live, &slug), RETRY_DELAY);
                }
            }),
        );
        STREAM.set(Some(Stream { source, watchdog: None, _listeners: listeners }));
        self.expect_event_within(live, GRACE);
    }

    /// Restarts the watchdog. A buffering proxy or a dead network path causes silence, which
    /// `EventSource` does not report.
    fn expect_event_within(self, live: Live, limit: Duration) {
        let reconnect = move || {
            mark_lost(live);
            stop();
            self.listen(live);
        };
        STREAM.with_borrow_mut(|stream| {
            if let Some(stream) = stream {
                stream.watchdog = set_timeout_with_handle(reconnect, limit).ok().map(Timer);
            }
        });
    }

    /// Starts over after a refused stream. Unlike `EventSource`, a fetch reveals whether the
    /// session has ended.
    fn refetch(self, live: Live, slug: &Slug) {
        if self.follows(slug) && STREAM.with_borrow(Option::is_none) {
            self.fetch(live);
        }
    }

    fn apply_entry(self, live: Live, entry: &Entry) {
        let current =
            live.room.with_untracked(|room| room.as_ref().map_or(0, |room| room.state.seq));
        if entry.seq <= current {
            return;
        }
        if matches!(entry.event, Content::Event(Event::TextRedacted { .. })) {
            self.reload_after_redaction();
            return;
        }
        if entry.seq != current + 1 {
            self.fetch(live);
            return;
        }
        self.change(live, |room| apply(&mut room.state, entry));
        if !live.past.push(entry) {
            live.fetch_log();
        }
        mark_connected(live);
    }

    fn change(self, live: Live, change: impl FnOnce(&mut RoomState) -> Touched) {
        live.room.update(|room| {
            if let Some(room) = room {
                let room = Arc::make_mut(room);
                let touched = change(room);
                room.changes.push((self.next_change(), touched));
            }
        });
    }

    /// Only a reload removes the redacted text from the page and its memory.
    fn reload_after_redaction(self) {
        self.close();
        let _ = window().location().reload();
    }

    pub(super) fn reload(self, live: Live, why: &str) {
        self.close();
        live.connection.set(Connection::Reload { why: why.to_owned() });
    }

    fn watch_visibility(self, live: Live) {
        // The listener lasts as long as the page.
        let _listener = window_event_listener(visibilitychange, move |_| {
            if is_hidden() {
                set_timeout(move || self.suspend(live), MAX_HIDDEN_TIME);
            } else {
                drop(TURN.take());
                self.resume(live);
            }
        });
    }

    /// Releases a hidden tab's connection. If notifications are on, one tab stays connected.
    fn suspend(self, live: Live) {
        if !is_hidden() || TURN.with_borrow(Option::is_some) {
            return;
        }
        self.is_suspended.set_value(true);
        stop();
        let notifies =
            glue::may_notify() == Some(true) && live.past.at.with_untracked(Option::is_none);
        if let Some(slug) = self.slug.get_value().filter(|_| notifies) {
            TURN.set(Some(glue::Turn::wait(&format!("inquest notifies of {slug}"), move || {
                self.resume(live)
            })));
        }
    }

    fn resume(self, live: Live) {
        self.is_suspended.set_value(false);
        // Without a state, the fetch in progress will subscribe.
        if let Some(slug) =
            self.slug.get_value().filter(|_| live.room.with_untracked(Option::is_some))
        {
            self.reconnect(live, &slug);
        }
    }
}

fn has_missed_redaction(live: Live, latest: &State) -> bool {
    live.room.with_untracked(|room| {
        room.as_ref().is_some_and(|room| room.state.redactions.len() < latest.redactions.len())
    })
}

fn is_hidden() -> bool {
    document().visibility_state() == VisibilityState::Hidden
}

fn stop() {
    drop(STREAM.take());
}

fn mark_lost(live: Live) {
    if !matches!(live.connection.get_untracked(), Connection::Lost { .. }) {
        live.connection.set(Connection::Lost { since_us: glue::now_us() });
    }
}

fn mark_connected(live: Live) {
    match live.connection.get_untracked() {
        Connection::Lost { .. } => {
            live.connection.set(Connection::Back);
            let settle = move || {
                if live.connection.get_untracked() == Connection::Back {
                    live.connection.set(Connection::Live);
                }
            };
            set_timeout(settle, RECONNECTED_NOTICE_TIME);
        }
        Connection::Server => live.connection.set(Connection::Live),
        Connection::Live | Connection::Back | Connection::Reload { .. } => {}
    }
}

fn read<T: DeserializeOwned>(event: &MessageEvent) -> Option<T> {
    EmbeddedJson::decode(&event.data().as_string()?).ok()
}

/// Fetches JSON; an error carries the HTTP status, if there was one.
pub(super) async fn fetch_json<T: DeserializeOwned>(url: &str) -> Result<T, Option<u16>> {
    let response = JsFuture::from(window().fetch_with_str(url)).await.map_err(|_| None)?;
    let response: Response = response.dyn_into().map_err(|_| None)?;
    if !response.ok() {
        return Err(Some(response.status()));
    }
    let text = JsFuture::from(response.text().map_err(|_| None)?).await.map_err(|_| None)?;
    from_json(&text.as_string().unwrap_or_default()).map_err(|_| None)
}

/// The build that made this page.
pub(super) fn page_build() -> String {
    let meta = document().query_selector("meta[name='inquest-build']").ok().flatten();
    meta.and_then(|meta| meta.get_attribute("content")).unwrap_or_default()
}
