//! Items of earlier releases that Inquest itself no longer uses.

use crate::{Engine, failed};
use api::error::ApiError;
use futures::TryStreamExt;
use ledger::id::{EvidenceId, LedgerId};
use ledger::state::State;

impl Engine {
    #[doc(hidden)]
    pub async fn csv(&self, ledger: &LedgerId, state: &State, id: EvidenceId) -> Result<Vec<u8>, ApiError> {
        self.stream_csv(ledger, state, id).await?.try_concat().await.map_err(failed)
    }
}
