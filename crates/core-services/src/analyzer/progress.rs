//! Shares the progress of a running scan among the servers.

use super::Analyzer;
use ledger::id::{EvidenceId, LedgerId};
use std::time::Duration;
use store::coordination::Retention;

/// Covers a server that stops without clearing its progress.
const PROGRESS_RETENTION: Retention = Retention::Expiring(Duration::from_secs(120));

impl Analyzer {
    /// `None` says that the scan has ended. Progress is a courtesy, so a failure is only logged.
    pub(crate) async fn set_progress(
        &self,
        ledger: &LedgerId,
        scan: EvidenceId,
        progress: Option<String>,
    ) {
        let key = name_progress(ledger, scan);
        let set =
            self.coordination.update(&key, PROGRESS_RETENTION, |value: &mut Option<String>, _| {
                value.clone_from(&progress);
            });
        if let Err(error) = set.await {
            tracing::debug!(%error, "could not share the progress of a scan");
        }
    }

    pub async fn read_progress(&self, ledger: &LedgerId, scan: EvidenceId) -> Option<String> {
        self.coordination.get::<Option<String>>(&name_progress(ledger, scan)).await.ok()?
    }
}

fn name_progress(ledger: &LedgerId, scan: EvidenceId) -> String {
    format!("scan/{ledger}/{scan}")
}
