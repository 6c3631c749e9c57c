//! Live updates. The browser fetches the state once and applies each event to it. The overview
//! opens without the state, and fetches it at the first event or when the user needs it.
//!
//! Duplicate events are dropped, a gap refetches the state, and a lost connection resumes after the
//! last applied event. On the server [`Live::room`] stays empty.

mod deferred;
mod past;
mod replica;
mod subscription;

pub use deferred::Deferred;
pub use past::{Log, Move, Past};

use crate::views::Views;
use evidence::time::Micros;
use futures::channel::oneshot;
use ledger::id::Slug;
use ledger::model::actor::Names;
use ledger::model::state::State;
use ledger::replay::apply::Touched;
use leptos::prelude::*;
use replica::Replica;
use service_types::records::SourceDescription;
use std::sync::Arc;
use std::time::Duration;
use subscription::Subscription;

/// The longest the server stays silent on a live connection.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(15);

/// The browser's copy of the current incident. Provided as context.
#[derive(Clone, Copy)]
pub struct Live {
    /// `None` on the server and until the state has been fetched.
    pub room: RwSignal<Option<Arc<LoadedIncident>>>,
    /// `None` until a source's status changes.
    pub sources: RwSignal<Option<Vec<SourceDescription>>>,
    pub connection: RwSignal<Connection>,
    pub past: Past,
    /// An ongoing problem on the server.
    pub(crate) warning: RwSignal<Option<String>>,
    subscription: Subscription,
    /// Dropped when the state arrives, which wakes the tasks that wait for it.
    waiting: StoredValue<Vec<oneshot::Sender<()>>>,
}

#[derive(Clone)]
pub struct LoadedIncident {
    pub slug: Slug,
    pub state: Deferred<State>,
    pub names: Names,
    pub(crate) views: &'static Views,
    replica: &'static Replica,
    /// The number of each change and the parts it touched. Numbers only increase.
    changes: Vec<(u64, Touched)>,
}

impl LoadedIncident {
    fn last_change(&self) -> u64 {
        self.changes.last().map_or(0, |(number, _)| *number)
    }

    fn changed_since(&self, number: u64, parts: Touched) -> bool {
        self.changes
            .iter()
            .rev()
            .take_while(|(other, _)| *other > number)
            .any(|(_, touched)| touched.intersects(parts))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Connection {
    /// Not connected yet.
    Server,
    Live,
    /// Reconnecting.
    Lost {
        /// In microseconds, by the browser's clock.
        since_us: i64,
    },
    /// Recently reconnected.
    Back,
    /// The page must be reloaded.
    Reload {
        why: String,
    },
}

impl Live {
    pub fn new() -> Self {
        let connection = RwSignal::new(Connection::Server);
        Self {
            room: RwSignal::new(None),
            sources: RwSignal::new(None),
            connection,
            past: Past::new(),
            warning: RwSignal::new(None),
            subscription: Subscription::new(),
            waiting: StoredValue::new(Vec::new()),
        }
    }

    /// Sets the displayed time for a new incident. Within an incident, the time is kept.
    pub fn begin(self, slug: &Slug, at: Option<Micros>) {
        if !self.subscription.follows(slug) {
            self.past.reset(at);
        }
    }

    /// Reads the state at the displayed time, which is `None` until it has loaded.
    pub fn with_displayed<T>(self, read: impl FnOnce(Option<&Arc<LoadedIncident>>) -> T) -> T {
        let incident = if self.past.is_on() { self.past.incident } else { self.room };
        incident.with(|incident| read(incident.as_ref()))
    }

    /// The incident that is subscribed to.
    pub(crate) fn slug(self) -> Option<Slug> {
        self.subscription.slug()
    }

    /// Whether `url` is a page of that incident.
    pub(crate) fn follows_url(self, url: &str) -> bool {
        self.slug().is_some_and(|slug| url.starts_with(&format!("/i/{slug}/")))
    }

    /// Fetches an incident's state and subscribes, unless already done. Call it in an effect.
    pub fn enter(self, slug: &Slug) {
        self.subscription.enter(self, slug, u64::MAX);
        self.request_state();
    }

    /// Like [`Self::enter`], for a page that was rendered after event `seq`. Unless the page
    /// `needs_state` at once, only a later event or [`Self::request_state`] fetches the state.
    pub(crate) fn enter_after(self, slug: &Slug, seq: u64, needs_state: bool) {
        self.subscription.enter(self, slug, seq);
        if needs_state {
            self.request_state();
        }
        self.subscription.connect(self);
    }

    /// Fetches the state, unless it is loaded or loading. Call it in an effect or event handler.
    pub(crate) fn request_state(self) {
        self.subscription.request_state(self);
    }

    /// The current state, once it has loaded. `None` if the user leaves the incident first.
    pub(crate) async fn load_state(self) -> Option<Arc<LoadedIncident>> {
        if self.replica().is_none() {
            let (sender, receiver) = oneshot::channel();
            self.waiting.update_value(|waiting| waiting.push(sender));
            self.request_state();
            let _ = receiver.await;
        }
        self.room.get_untracked()
    }

    /// `None` until the state has been fetched.
    fn replica(self) -> Option<&'static Replica> {
        self.room.with_untracked(|incident| incident.as_ref().map(|incident| incident.replica))
    }

    /// Unsubscribes. Call it in an effect.
    pub fn leave(self) {
        self.subscription.close();
        self.past.reset(None);
        self.room.set(None);
        self.waiting.update_value(Vec::clear);
        self.sources.set(None);
        self.connection.set(Connection::Server);
    }
}

impl Default for Live {
    fn default() -> Self {
        Self::new()
    }
}

/// Starts as `initial` and is recomputed when the state changes. If `compute` returns `None`, the
/// last value stays.
pub fn live_view<V>(
    initial: V,
    compute: impl Fn(&LoadedIncident) -> Option<V> + Send + Sync + 'static,
) -> Memo<V>
where
    V: Clone + PartialEq + Send + Sync + 'static,
{
    live_view_of(Touched::ALL, initial, compute)
}

/// Like [`live_view`], but recomputed only when one of `parts` changes.
pub fn live_view_of<V>(
    parts: Touched,
    initial: V,
    compute: impl Fn(&LoadedIncident) -> Option<V> + Send + Sync + 'static,
) -> Memo<V>
where
    V: Clone + PartialEq + Send + Sync + 'static,
{
    let live = use_context::<Live>();
    let slug = use_context::<Slug>();
    // Several events may arrive between two reads, so the last change alone is not enough.
    let seen = StoredValue::new(0);
    Memo::new(move |previous: Option<&V>| {
        let last = || previous.cloned().unwrap_or_else(|| initial.clone());
        let Some(live) = live else { return last() };
        live.with_displayed(|incident| match incident {
            Some(incident)
                if slug.as_ref() == Some(&incident.slug)
                    && incident.changed_since(seen.get_value(), parts) =>
            {
                seen.set_value(incident.last_change());
                compute(incident).unwrap_or_else(last)
            }
            _ => last(),
        })
    })
}
