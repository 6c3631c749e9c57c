//! Removes redacted content from this server's memory.
//!
//! Every request reads an incident's new events first, so a server learns of a redaction before it
//! can serve the content, whether or not it was notified.

use crate::incidents::incident_cache::{CachedIncident, FoldedState};
use crate::{Engine, failed};
use api::error::ApiError;
use ledger::id::LedgerId;
use ledger::model::event::Event;
use ledger::replay::apply::Content;
use ledger_format::{Record, decode};
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use store::blobs::redacted_blobs;
use store::bundle::read_all;

const REDACTION_KIND: &str = "text.redacted";

/// The last redaction of each ledger that this server has applied. It outlives the cached
/// incident, as the derived caches do.
#[derive(Default)]
pub(crate) struct AppliedRedactions(Mutex<HashMap<LedgerId, u64>>);

impl AppliedRedactions {
    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, u64>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Engine {
    /// Applies the redactions in `records` that are new to this server. Returns `true` if there
    /// were any, in which case `folded` has been rebuilt up to the last of them.
    pub(crate) async fn apply_redactions(
        &self,
        incident: &CachedIncident,
        folded: &mut FoldedState,
        records: &[Record],
    ) -> Result<bool, ApiError> {
        let ledger = &incident.ledger;
        let applied = self.0.redactions.lock().get(ledger).copied().unwrap_or(0);
        let new: Vec<&Record> = (records.iter())
            .filter(|record| record.kind == REDACTION_KIND && record.seq > applied)
            .collect();
        let Some(last) = new.last() else { return Ok(false) };
        for record in &new {
            self.erase_copies(record).await;
        }
        let mut history = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
        // A later redaction may have overlapped with this read, so it must be applied by itself.
        history.retain(|record| record.seq <= last.seq);
        incident.rebuild(folded, &history);
        self.0.redactions.lock().insert(ledger.clone(), last.seq);
        Ok(true)
    }

    /// Every server removes the blobs, because the redacting one may not have got that far, and a
    /// request could refill the caches from them.
    pub(super) async fn erase_copies(&self, record: &Record) {
        let ledger = &record.ledger;
        let Content::Event(event) = decode::<Event>(record).event else { return };
        for blob in redacted_blobs(&event) {
            if let Err(error) = self.bodies.remove(ledger, blob).await {
                tracing::error!(%ledger, %blob, %error, "could not remove a redacted blob yet");
                self.0.purge.queue_removal(ledger, blob).await;
            }
        }
        self.clear_derived_caches(ledger);
        self.0.purge.request();
    }

    /// Drops what this server has derived from a deleted incident.
    pub(crate) fn forget_content(&self, ledger: &LedgerId) {
        self.0.redactions.lock().remove(ledger);
        self.clear_derived_caches(ledger);
        self.0.purge.request();
    }

    fn clear_derived_caches(&self, ledger: &LedgerId) {
        self.0.renderer.clear_cache();
        self.0.analysis_results.clear();
        self.0.parsed_blobs.clear();
        self.0.files.clear();
        self.0.file_layouts.clear();
        self.0.file_spans.clear();
        self.0.explorations.clear();
        self.0.results.clear();
        self.0.checks.clear();
        self.0.file_tests.clear();
        self.0.indexes.clear();
        self.0.charts.clear();
        self.0.alert_figures.clear();
        self.0.series_names.clear();
        self.0.safe_names.clear();
        self.0.cards.clear();
        self.0.summaries.invalidate(ledger);
        self.0.kept_steps.forget(ledger);
        self.forget_leads(ledger);
        self.forget_neighbours();
    }
}
