//! Deletes old incidents that an alert opened, that Inquest closed, and that nobody worked on.
//!
//! Every server may do this at once. The store deletes an incident only if it has no event after those
//! that were checked, so a person's write always wins, and only one server writes the audit entry.

use super::untouched::is_touched;
use crate::alerts::Alerts;
use core_services::audit::RETENTION_ACTOR;
use core_services::caches::Derived;
use core_services::failed;
use core_services::incidents::listing::Summary;
use core_services::requests::ids;
use core_services::tasks::Rounds;
use ledger::model::webhook::WEBHOOK_LABEL;
use service_types::error::ApiError;
use std::collections::HashSet;
use std::time::Duration;
use store::bundle::read_all;

/// With SQLite, other writes wait for a deletion, so a backlog is spread over several rounds.
const MAX_DELETIONS_PER_ROUND: usize = 10;

enum Outcome {
    /// Some of its evidence may be left for the sweep.
    Deleted { is_evidence_removed: bool },
    /// It is never to be deleted.
    Kept,
    /// It has been written to or deleted since it was loaded.
    Changed,
}

impl Alerts {
    /// Deletes each untouched incident once it has been closed for `after`. Runs forever.
    pub async fn delete_untouched_incidents(self, rounds: Rounds, after: Duration) {
        let after_secs = i64::try_from(after.as_secs()).unwrap_or(i64::MAX);
        let mut kept = HashSet::new();
        loop {
            rounds.wait().await;
            let now = self.clock.now();
            let due = self.summaries.select(|summary| {
                summary.alerts.is_closed_by_inquest
                    && summary.row.closed.is_some_and(|at| now.secs() - at.secs() >= after_secs)
                    && !kept.contains(&summary.ledger)
            });
            let (mut deleted_count, mut is_all_removed) = (0, true);
            for summary in due {
                // A failure is logged, and the next round tries again.
                match self.delete_untouched(&summary).await {
                    Ok(Outcome::Deleted { is_evidence_removed }) => {
                        deleted_count += 1;
                        is_all_removed &= is_evidence_removed;
                    }
                    Ok(Outcome::Kept) => drop(kept.insert(summary.ledger.clone())),
                    Ok(Outcome::Changed) | Err(ApiError::Missing) => {
                        self.summaries.forget(&summary.ledger);
                    }
                    Err(_) => {}
                }
                if deleted_count == MAX_DELETIONS_PER_ROUND {
                    break;
                }
            }
            if deleted_count > 0 {
                // The purge and the sweep go on with whatever could not be erased now.
                let _ = self.purger.purge_after_deletion(is_all_removed).await;
            }
        }
    }

    async fn delete_untouched(&self, summary: &Summary) -> Result<Outcome, ApiError> {
        let ledger = &summary.ledger;
        let rows = self.store.find_ledgers(std::slice::from_ref(ledger)).await.map_err(failed)?;
        let row = rows.first().ok_or(ApiError::Missing)?;
        let loaded = self.incidents.load_incident_through(ledger, row.last_seq).await?;
        let state = loaded.lock().await.state.clone();
        let records = read_all(self.store.as_ref(), ledger).await.map_err(failed)?;
        let incident = state.incident.as_ref().ok_or(ApiError::Missing)?;
        // Whoever imports an incident that has already closed wants to have it.
        let was_closed_here = (incident.closed.as_ref())
            .is_some_and(|(closed, _)| closed.by.0 == ids::SYSTEM && row.created_at <= closed.at);
        if !was_closed_here
            || !incident.labels.contains_key(WEBHOOK_LABEL)
            || is_touched(&state, &records)
        {
            return Ok(Outcome::Kept);
        }
        let Some(deletion) =
            self.incidents.delete_rows_at(ledger, &state, &RETENTION_ACTOR.into()).await?
        else {
            return Ok(Outcome::Changed);
        };
        Ok(Outcome::Deleted { is_evidence_removed: self.incidents.finish_deletion(deletion).await })
    }
}
