//! The incident rooms: states, the write path, the query path.
//!
//! Write path: state (cached, plus what is new in the store) -> `may` -> `decide` -> append with the expected seq -> nudge.
//! Query path: the same for `AskQuery`, which mints the evidence id; then the source's lane, the fetch, the reading, and `QueryAnswered`.

mod access;
pub mod auth;
mod backend;
mod charts;
mod clusters;
mod compat;
pub mod csv;
pub mod drawing;
mod effects;
mod entries;
mod execute;
mod feeds;
mod house;
pub mod ids;
mod leadership;
mod links;
mod listing;
mod parsing;
mod paste;
mod people;
mod picks;
mod queue_map;
mod redact;
mod results;
mod rooms;
mod runs;
mod search;
mod setup;
pub mod system_ledger;
mod taking;
mod watch;
mod zones;

pub use charts::draw_all;
pub use effects::{compared, series_of};
pub use execute::Executed;
pub use redact::is_gone;
pub use results::raw_of;
pub use rooms::{Room, Tail};

use crate::auth::Auth;
use crate::drawing::Drawings;
use api::error::ApiError;
use api::records::DemoPerson;
use api::records::ResultView;
use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
use sources::Sources;
use sources::clock::Clock;
use std::sync::{Arc, OnceLock};
use store::Ledgers;
use store::bodies::Bodies;

/// Everything a request can reach. Cheap to clone.
#[derive(Clone)]
pub struct Engine(Arc<Inner>);

/// What an [`Engine`] is made of.
pub struct Parts {
    /// Ledgers and events.
    pub store: Arc<dyn Ledgers>,
    /// Bodies of evidence.
    pub bodies: Arc<dyn Bodies>,
    /// People, sessions, links, tokens.
    pub auth: Auth,
    /// Configured sources.
    pub sources: Sources,
    /// The time.
    pub clock: Clock,
    /// The build of the browser's code.
    pub build: String,
    /// The address people use, for links; without a trailing slash.
    pub public_url: String,
    /// Visitors may be whoever they pick; loopback only.
    pub demo: bool,
}

struct Inner {
    parts: Parts,
    rooms: rooms::Rooms,
    purge: redact::PurgeStatus,
    runs: runs::Runs,
    watches: watch::Watches,
    drawings: Drawings,
    setup_link: setup::SetupLink,
    demo_users: OnceLock<Vec<DemoPerson>>,
    results: parsing::ParseCache<Slug, ResultView>,
    charts: parsing::ParseCache<Option<(Micros, Micros)>, String>,
    summaries: listing::Summaries,
    leadership: leadership::Views,
}

impl std::ops::Deref for Engine {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.0.parts
    }
}

impl Engine {
    /// Puts the parts together. Nothing is read yet: rooms are loaded when somebody enters.
    pub fn new(parts: Parts) -> Self {
        Self(Arc::new(Inner {
            parts,
            rooms: rooms::Rooms::default(),
            purge: redact::PurgeStatus::default(),
            runs: runs::Runs::default(),
            watches: watch::Watches::default(),
            drawings: Drawings::default(),
            setup_link: setup::SetupLink::default(),
            demo_users: OnceLock::new(),
            results: parsing::ParseCache::new(),
            charts: parsing::ParseCache::new(),
            summaries: listing::Summaries::default(),
            leadership: leadership::Views::default(),
        }))
    }

    /// Sets the users that visitors may act as in demo mode. Only the first call has an effect.
    pub fn set_demo_users(&self, users: Vec<DemoPerson>) {
        self.0.demo_users.get_or_init(|| users);
    }

    fn demo_users(&self) -> Vec<DemoPerson> {
        self.0.demo_users.get().cloned().unwrap_or_default()
    }

    /// The ledger at an address; `Missing` if there is none.
    pub async fn ledger_at(&self, slug: &Slug) -> Result<LedgerId, ApiError> {
        self.store.find_ledger(slug).await.map_err(failed)?.ok_or(ApiError::Missing)
    }

    /// A ledger's current slug, which a redaction can change.
    pub(crate) async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        let rows = self.store.list_ledgers().await.map_err(failed)?;
        rows.into_iter().find(|row| row.ledger == *ledger).map(|row| row.slug).ok_or(ApiError::Missing)
    }
}

/// A failure of the server itself: the reader gets a reference, the log gets the chain of causes.
pub fn failed(error: impl std::error::Error) -> ApiError {
    let reference = crate::ids::reference();
    let mut causes = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        causes = format!("{causes}: {cause}");
        source = cause.source();
    }
    tracing::error!(reference, causes, "request failed");
    if store::is_disk_full(&error) { ApiError::disk_full() } else { ApiError::Failed { reference } }
}
