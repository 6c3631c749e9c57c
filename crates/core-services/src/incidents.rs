//! Keeps incidents in memory, appends their events, and forgets what was redacted or deleted.

pub mod alert_facts;
pub(crate) mod append;
mod blobs;
pub(crate) mod coordination;
pub(crate) mod deletions;
pub(crate) mod feed_position;
pub mod incident_cache;
pub mod links;
pub mod listing;
pub mod open_runs;
pub(crate) mod orphans;
pub mod purge;
pub(crate) mod redactions;
pub mod shared_drawing;
pub(crate) mod shared_reads;
mod spare_state;
pub(crate) mod sweep;
mod wait;

use crate::audit::AuditLog;
use crate::caches::Caches;
use crate::failed;
use crate::handle::Handle;
use crate::incidents::incident_cache::{IncidentCache, Scheduler};
use crate::incidents::listing::Summaries;
use crate::incidents::open_runs::Runs;
use crate::incidents::purge::Purger;
use crate::tasks::Tasks;
use ledger::id::{LedgerId, Slug};
use service_types::error::ApiError;
use sources::Sources;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;

/// Loads and caches the states of incidents, and appends their events. It authorizes nothing.
#[derive(Clone)]
pub struct IncidentStore {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub coordination: Coordination,
    pub caches: Caches,
    pub cache: Handle<IncidentCache>,
    pub summaries: Handle<Summaries>,
    pub runs: Handle<Runs>,
    pub schedules: Vec<Arc<dyn Scheduler>>,
    pub build: String,
    /// `false` for the command line, which may work beside a running server.
    pub is_server: bool,
    pub audit: Handle<AuditLog>,
    pub purger: Handle<Purger>,
    pub memory: Handle<IncidentStoreMemory>,
}

#[derive(Default)]
pub struct IncidentStoreMemory {
    redactions: redactions::AppliedRedactions,
    deletions: deletions::AppliedDeletions,
}

impl IncidentStore {
    /// Resolves a slug; `Missing` if it is unknown.
    pub async fn ledger_at(&self, slug: &Slug) -> Result<LedgerId, ApiError> {
        self.store.find_ledger(slug).await.map_err(failed)?.ok_or(ApiError::Missing)
    }

    /// A ledger's current slug, which a redaction can change.
    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.store.find_slug(ledger).await.map_err(failed)?.ok_or(ApiError::Missing)
    }
}
