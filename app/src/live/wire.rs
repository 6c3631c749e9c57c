//! The browser's end of the live events.

use super::{Connection, HEARTBEAT_INTERVAL, Live, RoomState};
use crate::api::codec::from_json;
use crate::glue;
use api::records::SourceCard;
use ledger::actor::Names;
use ledger::apply::{Content, Entry, Touched, apply};
use ledger::event::Event;
use ledger::id::Slug;
use ledger::state::State;
use leptos::ev::visibilitychange;
use leptos::prelude::*;
use leptos::task::spawn_local;
use leptos::web_sys::{EventSource, MessageEvent, Response, VisibilityState};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;
use wasm_bindgen::{JsCast, closure::Closure};
use wasm_bindgen_futures::JsFuture;

/// A tab that nobody has looked at for so long gives its connection back: browsers allow six to one host, for all tabs together.
const HIDDEN: Duration = Duration::from_secs(20);
/// How long after a failure it is tried again.
const RETRY: Duration = Duration::from_secs(3);
/// How late the greeting or a heartbeat may be before the connection counts as lost.
const GRACE: Duration = Duration::from_secs(10);
/// How long the page says that the connection is back.
const SETTLED: Duration = Duration::from_secs(10);
/// The state of `EventSource` in which it will not try again by itself.
const CLOSED: u16 = 2;

/// The connection of a page. At most one stream is open.
#[derive(Clone, Copy)]
pub(super) struct Wire {
    slug: StoredValue<Option<Slug>>,
    watches: StoredValue<bool>,
    // Whether the tab is hidden and leaves the browser's connections to others.
    rests: StoredValue<bool>,
    // The number of the last change; a state fetched anew counts on, so that no view takes it for one it has seen.
    changes: StoredValue<u64>,
}

thread_local! {
    // The browser's objects belong to its one thread; the server never fills this.
    static STREAM: RefCell<Option<Stream>> = const { RefCell::new(None) };
    // While this tab is hidden and may notify.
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

/// What `/i/<slug>/state` answers.
#[derive(Deserialize)]
struct StateAnswer {
    state: State,
    names: Names,
}

/// The first event of every stream.
#[derive(Deserialize)]
struct Hello {
    build: String,
}

/// The server says that this page no longer fits.
#[derive(Deserialize)]
struct Reload {
    why: String,
}

impl Wire {
    pub(super) fn new() -> Self {
        let (watches, rests) = (StoredValue::new(false), StoredValue::new(false));
        Self { slug: StoredValue::new(None), watches, rests, changes: StoredValue::new(0) }
    }

    pub(super) fn enter(self, live: Live, slug: &Slug) {
        if self.slug.with_value(|own| own.as_ref() == Some(slug)) {
            return;
        }
        self.close();
        // The time of the page was set when it began; the log of another incident goes.
        live.past.reset(live.past.at.get_untracked());
        self.slug.set_value(Some(slug.clone()));
        live.connection.set(Connection::Server);
        live.room.set(None);
        live.sources.set(None);
        live.warning.set(None);
        if !self.watches.get_value() {
            self.watches.set_value(true);
            self.watch_visibility(live);
        }
        // Opened in the background: it may be long until somebody looks.
        self.rest(live);
        self.fetch(live);
    }

    /// Whether this is the incident on screen.
    pub(super) fn follows(self, slug: &Slug) -> bool {
        self.slug.try_get_value().flatten().as_ref() == Some(slug)
    }

    /// A number for a change, above all before it.
    pub(super) fn next_change(self) -> u64 {
        let change = self.changes.get_value() + 1;
        self.changes.set_value(change);
        change
    }

    /// Lets every view look at the live state again.
    pub(super) fn touch_all(self, live: Live) {
        self.change(live, |_| Touched::ALL);
    }

    pub(super) fn close(self) {
        self.slug.set_value(None);
        drop(TURN.take());
        stop();
    }

    /// Fetches the state and follows from there.
    fn fetch(self, live: Live) {
        let Some(slug) = self.slug.get_value() else { return };
        stop();
        spawn_local(async move {
            let address = format!("/i/{slug}/state?build={}", page_build());
            let answer = fetch_json::<StateAnswer>(&address).await;
            if !self.follows(&slug) {
                return; // The reader has gone elsewhere meanwhile.
            }
            match answer {
                Ok(StateAnswer { state, names }) => {
                    let changes = vec![(self.next_change(), Touched::ALL)];
                    live.room.set(Some(Arc::new(RoomState { slug, state, names, changes })));
                    self.listen(live);
                    live.log_after_state();
                }
                Err(Some(status)) if status == 409 || status == 410 => {
                    self.reload(live, "the server has a newer version")
                }
                Err(Some(401)) => self.reload(live, "your session has ended"),
                Err(_) => {
                    lose(live);
                    set_timeout(move || self.again(live, &slug), RETRY);
                }
            }
        });
    }

    /// Tries again, unless the reader has gone elsewhere meanwhile.
    fn again(self, live: Live, slug: &Slug) {
        if self.follows(slug) && STREAM.with_borrow(Option::is_none) {
            if live.room.with_untracked(Option::is_some) {
                self.listen(live)
            } else {
                self.fetch(live)
            }
        }
    }

    /// Opens the stream after the own seq.
    fn listen(self, live: Live) {
        let Some(slug) = self.slug.get_value().filter(|_| !self.rests.get_value()) else { return };
        let seq = live.room.with_untracked(|room| room.as_ref().map_or(0, |room| room.state.seq));
        let Ok(source) = EventSource::new(&format!("/i/{slug}/live?after={seq}")) else {
            lose(live);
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
                _ => found(live),
            }),
        );
        on(
            "entry",
            Box::new(move |event| match read::<Entry>(&event) {
                Some(entry) => self.fold(live, &entry),
                None => self.reload(live, "this page does not understand what the server says"),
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
        on("heartbeat", Box::new(move |_| found(live)));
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
                lose(live);
                // It tries again by itself, unless the server refused: then it is closed for good and opened anew.
                let closed = STREAM.with_borrow(|stream| {
                    stream.as_ref().is_none_or(|stream| stream.source.ready_state() == CLOSED)
                });
                if closed {
                    let slug = slug.clone();
                    stop();
                    set_timeout(move || self.refetch(live, &slug), RETRY);
                }
            }),
        );
        STREAM.set(Some(Stream { source, watchdog: None, _listeners: listeners }));
        self.expect_event_within(live, GRACE);
    }

    /// Restarts the watchdog. A buffering proxy or a dead network path causes silence, which `EventSource` does not report.
    fn expect_event_within(self, live: Live, limit: Duration) {
        let reconnect = move || {
            lose(live);
            stop();
            self.listen(live);
        };
        STREAM.with_borrow_mut(|stream| {
            if let Some(stream) = stream {
                stream.watchdog = set_timeout_with_handle(reconnect, limit).ok().map(Timer);
            }
        });
    }

    /// Starts over after a refused stream. Unlike `EventSource`, a fetch reveals whether the session has ended.
    fn refetch(self, live: Live, slug: &Slug) {
        if self.follows(slug) && STREAM.with_borrow(Option::is_none) {
            self.fetch(live);
        }
    }

    fn fold(self, live: Live, entry: &Entry) {
        let own = live.room.with_untracked(|room| room.as_ref().map_or(0, |room| room.state.seq));
        if entry.seq <= own {
            return;
        }
        if matches!(entry.event, Content::Event(Event::TextRedacted { .. })) {
            // What was taken out stands in this page, in its memory and in its source: all of that goes. Drafts are kept on the device.
            self.close();
            let _ = window().location().reload();
            return;
        }
        if entry.seq != own + 1 {
            self.fetch(live);
            return;
        }
        self.change(live, |room| apply(&mut room.state, entry));
        if !live.past.push(entry) {
            live.fetch_log();
        }
        found(live);
    }

    /// Changes the room without copying it: nobody else holds it between two changes.
    fn change(self, live: Live, change: impl FnOnce(&mut RoomState) -> Touched) {
        live.room.update(|room| {
            if let Some(room) = room {
                let room = Arc::make_mut(room);
                let touched = change(room);
                room.changes.push((self.next_change(), touched));
            }
        });
    }

    pub(super) fn reload(self, live: Live, why: &str) {
        self.close();
        live.connection.set(Connection::Reload { why: why.to_owned() });
    }

    /// A hidden tab gives its connection back and catches up when it is shown.
    fn watch_visibility(self, live: Live) {
        // The interface lives as long as its page: the listener is never taken off.
        let _listener = window_event_listener(visibilitychange, move |_| {
            if is_hidden() {
                set_timeout(move || self.rest(live), HIDDEN);
            } else {
                drop(TURN.take());
                self.wake(live);
            }
        });
    }

    /// Gives the connection back while the tab is hidden. Of those that may notify, one listens for all of them; the past has no news.
    fn rest(self, live: Live) {
        if !is_hidden() || TURN.with_borrow(Option::is_some) {
            return;
        }
        self.rests.set_value(true);
        stop();
        let notifies =
            glue::may_notify() == Some(true) && live.past.at.with_untracked(Option::is_none);
        if let Some(slug) = self.slug.get_value().filter(|_| notifies) {
            TURN.set(Some(glue::Turn::wait(&format!("inquest notifies of {slug}"), move || {
                self.wake(live)
            })));
        }
    }

    fn wake(self, live: Live) {
        self.rests.set_value(false);
        // While there is no state it is being fetched, and listened to from there.
        if let Some(slug) =
            self.slug.get_value().filter(|_| live.room.with_untracked(Option::is_some))
        {
            self.again(live, &slug);
        }
    }
}

fn is_hidden() -> bool {
    document().visibility_state() == VisibilityState::Hidden
}

/// Closes the stream, if one is open.
fn stop() {
    drop(STREAM.take());
}

fn lose(live: Live) {
    if !matches!(live.connection.get_untracked(), Connection::Lost { .. }) {
        live.connection.set(Connection::Lost { since_us: glue::now_us() });
    }
}

fn found(live: Live) {
    match live.connection.get_untracked() {
        Connection::Lost { .. } => {
            live.connection.set(Connection::Back);
            let settle = move || {
                if live.connection.get_untracked() == Connection::Back {
                    live.connection.set(Connection::Live);
                }
            };
            set_timeout(settle, SETTLED);
        }
        Connection::Server => live.connection.set(Connection::Live),
        Connection::Live | Connection::Back | Connection::Reload { .. } => {}
    }
}

fn read<T: DeserializeOwned>(event: &MessageEvent) -> Option<T> {
    event.data().as_string().and_then(|text| from_json(&text).ok())
}

/// Fetches JSON; an error carries the HTTP status, if there was one.
pub(super) async fn fetch_json<T: DeserializeOwned>(address: &str) -> Result<T, Option<u16>> {
    let response = JsFuture::from(window().fetch_with_str(address)).await.map_err(|_| None)?;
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
