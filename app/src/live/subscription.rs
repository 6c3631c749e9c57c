//! The subscription to an incident's server-sent events.

use super::{Connection, HEARTBEAT_INTERVAL, Live, replica};
use crate::api::codec::EmbeddedJson;
use crate::glue;
use crate::ui::reactive::spawn_local;
use futures::future::join;
use ledger::id::Slug;
use leptos::ev::visibilitychange;
use leptos::prelude::*;
use leptos::web_sys::{
    AbortSignal, EventSource, MessageEvent, RequestInit, Response, VisibilityState,
};
use leptos_server::codee::Decoder;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use service_types::records::SourceDescription;
use std::cell::RefCell;
use std::time::Duration;
use wasm_bindgen::{JsCast, closure::Closure};
use wasm_bindgen_futures::JsFuture;

/// A hidden tab then releases its connection, because browsers allow only six per host.
const MAX_HIDDEN_TIME: Duration = Duration::from_secs(20);
const RETRY_DELAY: Duration = Duration::from_secs(3);
/// A large incident's state must have time to cross a slow link.
const FETCH_TIMEOUT_MS: u32 = 120_000;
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
    // The newest event when the incident's first page was rendered.
    first_seq: StoredValue<u64>,
    is_state_requested: StoredValue<bool>,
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
    static NOTIFICATION_LOCK: RefCell<Option<glue::TabLock>> = const { RefCell::new(None) };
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
            first_seq: StoredValue::new(0),
            is_state_requested: StoredValue::new(false),
            watches_visibility,
            is_suspended,
            changes: StoredValue::new(0),
        }
    }

    pub(super) fn enter(self, live: Live, slug: &Slug, seq: u64) {
        if self.slug.with_value(|current| current.as_ref() == Some(slug)) {
            return;
        }
        self.close();
        // Keeps the displayed time, and drops the log of the previous incident.
        live.past.reset(live.past.at.get_untracked());
        self.slug.set_value(Some(slug.clone()));
        self.first_seq.set_value(seq);
        self.is_state_requested.set_value(false);
        live.connection.set(Connection::Server);
        live.room.set(None);
        live.waiting.update_value(Vec::clear);
        live.sources.set(None);
        live.warning.set(None);
        if !self.watches_visibility.get_value() {
            self.watches_visibility.set_value(true);
            self.watch_visibility(live);
        }
        // The tab may have been opened in the background.
        self.suspend(live);
    }

    /// Opens the stream, unless it is open or a fetch in progress will open it.
    pub(super) fn connect(self, live: Live) {
        let is_fetching = self.is_state_requested.get_value() && live.replica().is_none();
        if !is_fetching && STREAM.with_borrow(Option::is_none) {
            self.listen(live);
        }
    }

    pub(super) fn request_state(self, live: Live) {
        if !self.is_state_requested.get_value() {
            self.fetch(live);
        }
    }

    /// The last event that the page shows.
    pub(super) fn last_seq(self, live: Live) -> u64 {
        let applied = live
            .room
            .with_untracked(|incident| incident.as_ref().map(|incident| incident.state.seq));
        applied.unwrap_or_else(|| self.first_seq.get_value())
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

    pub(super) fn close(self) {
        self.slug.set_value(None);
        drop(NOTIFICATION_LOCK.take());
        stop();
    }

    /// Starts over after a gap in the events.
    pub(super) fn restart(self, live: Live) {
        stop();
        self.fetch(live);
    }

    /// Fetches the state and the code that reads it, then subscribes to the later events.
    fn fetch(self, live: Live) {
        let Some(slug) = self.slug.get_value() else { return };
        self.is_state_requested.set_value(true);
        spawn_local(async move {
            let url = format!("/i/{slug}/state?build={}", page_build());
            let response = join(fetch_text(&url), replica::load()).await;
            if !self.follows(&slug) {
                return; // The user has left the incident.
            }
            match response {
                (Ok(json), Some(receive)) if receive(live, slug.clone(), &json) => {}
                (Err(Some(409 | 410)), _) => self.reload(live, "the server has a newer version"),
                (Err(Some(401)), _) => self.reload(live, "your session has ended"),
                _ => {
                    stop();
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

    /// Subscribes to the events after the last one shown.
    pub(super) fn listen(self, live: Live) {
        let Some(slug) = self.slug.get_value().filter(|_| !self.is_suspended.get_value()) else {
            return;
        };
        let seq = self.last_seq(live);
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
            Box::new(move |event| match live.replica() {
                Some(replica) => (replica.receive_entry)(live, &data_of(&event)),
                // The state includes this event, or the stream that follows it repeats it.
                None => self.request_state(live),
            }),
        );
        // Every stream sends the names once, and again when they change.
        let mut has_names = false;
        on(
            "names",
            Box::new(move |event| match live.replica() {
                Some(replica) => (replica.receive_names)(live, &data_of(&event)),
                None if has_names => self.request_state(live),
                None => has_names = true,
            }),
        );
        on(
            "sources",
            Box::new(move |event| {
                if let Some(sources) = read::<Vec<SourceDescription>>(&event) {
                    live.sources.set(Some(sources));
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

    /// Only a reload removes the redacted text from the page and its memory.
    pub(super) fn reload_after_redaction(self) {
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
                drop(NOTIFICATION_LOCK.take());
                self.resume(live);
            }
        });
    }

    /// Releases a hidden tab's connection. If notifications are on, one tab stays connected.
    fn suspend(self, live: Live) {
        if !is_hidden() || NOTIFICATION_LOCK.with_borrow(Option::is_some) {
            return;
        }
        self.is_suspended.set_value(true);
        stop();
        let notifies =
            glue::may_notify() == Some(true) && live.past.at.with_untracked(Option::is_none);
        if let Some(slug) = self.slug.get_value().filter(|_| notifies) {
            NOTIFICATION_LOCK.set(Some(glue::TabLock::wait(
                &format!("inquest notifies of {slug}"),
                move || self.resume(live),
            )));
        }
    }

    fn resume(self, live: Live) {
        self.is_suspended.set_value(false);
        self.connect(live);
    }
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

pub(super) fn mark_connected(live: Live) {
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
    EmbeddedJson::decode(&data_of(event)).ok()
}

fn data_of(event: &MessageEvent) -> String {
    event.data().as_string().unwrap_or_default()
}

/// An error carries the HTTP status, if there was one.
pub(super) async fn fetch_text(url: &str) -> Result<String, Option<u16>> {
    let request = RequestInit::new();
    request.set_signal(Some(&AbortSignal::timeout_with_u32(FETCH_TIMEOUT_MS)));
    let response =
        JsFuture::from(window().fetch_with_str_and_init(url, &request)).await.map_err(|_| None)?;
    let response: Response = response.dyn_into().map_err(|_| None)?;
    if !response.ok() {
        return Err(Some(response.status()));
    }
    let text = JsFuture::from(response.text().map_err(|_| None)?).await.map_err(|_| None)?;
    text.as_string().ok_or(None)
}

/// The build that made this page.
pub(super) fn page_build() -> String {
    let meta = document().query_selector("meta[name='inquest-build']").ok().flatten();
    meta.and_then(|meta| meta.get_attribute("content")).unwrap_or_default()
}
