//! Names and resets the stored positions of the feed of changes.

use super::IncidentStore;
use crate::failed;
use ledger::id::LedgerId;
use service_types::error::ApiError;
use store::coordination::{Retention, ServerId};

/// The name of the feed's lease and stored positions, on which all servers must agree.
pub(crate) const FEED: &str = "changes";

pub(crate) fn name_feed_position(ledger: &LedgerId) -> String {
    format!("{FEED}/{ledger}")
}

impl IncidentStore {
    /// Lets the feed start over if a deleted incident's ID is used again. This resets the stored
    /// position. `poll` resets the one in memory once it finds the incident missing or shorter.
    pub(crate) async fn reset_feed_position(&self, ledger: &LedgerId) -> Result<(), ApiError> {
        let reset = |seq: &mut u64, _: &[ServerId]| *seq = 0;
        let key = name_feed_position(ledger);
        self.coordination.update(&key, Retention::Durable, reset).await.map_err(failed)?;
        self.coordination.keep(&key).await;
        Ok(())
    }
}
