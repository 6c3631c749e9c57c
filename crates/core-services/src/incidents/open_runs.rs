//! The queries that this server is running.

use super::incident_cache::PendingRuns;
use evidence::time::Micros;
use ledger::id::{EvidenceId, LedgerId, Slug, StreamKey};
use service_types::records::QueuedQuery;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio_util::sync::CancellationToken;

/// The runs of this process, so that they can be stopped.
#[derive(Default)]
pub struct Runs {
    /// Never held across an await.
    open: Mutex<HashMap<(LedgerId, EvidenceId), OpenRun>>,
}

impl Runs {
    pub(crate) fn open(&self) -> MutexGuard<'_, HashMap<(LedgerId, EvidenceId), OpenRun>> {
        self.open.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Aborts a ledger's runs that are no longer pending.
    pub(crate) fn abort_ended(&self, ledger: &LedgerId, pending: &PendingRuns) {
        for ((run_ledger, evidence), run) in self.open().iter() {
            if run_ledger == ledger && !pending.contains_key(evidence) {
                run.cancel.cancel();
            }
        }
    }

    /// Lists a source's finished but unsaved runs as queue entries.
    pub fn unsaved(&self, ledger: &LedgerId, slug: &Slug, source: &str) -> Vec<QueuedQuery> {
        let open = self.open();
        let own = open
            .iter()
            .filter(|((run_ledger, _), run)| run_ledger == ledger && run.source == source);
        let to_queue_entry = |((_, evidence), run): (&(LedgerId, EvidenceId), &OpenRun)| {
            Some(QueuedQuery {
                slug: slug.clone(),
                evidence: *evidence,
                stream: run.stream.clone(),
                since: run.unsaved?,
                place: 0,
                unsaved: true,
            })
        };
        own.filter_map(to_queue_entry).collect()
    }
}

/// A run whose outcome is not recorded yet.
pub(crate) struct OpenRun {
    pub(crate) source: String,
    pub(crate) stream: StreamKey,
    pub(crate) cancel: CancellationToken,
    /// When saving the outcome first failed.
    pub(crate) unsaved: Option<Micros>,
}
