//! Reads the stored view of a result.

use super::Results;
use crate::parsing::{StoredEvidence, require_reads};
use crate::result_views::{self, Payload, View};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;

impl Results {
    /// The payload of a result's view. `None` if it has none or its rows cannot be cited, and
    /// `Missing` if they were redacted.
    pub async fn load_view(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
    ) -> Result<Option<Box<dyn Payload>>, ApiError> {
        let stored = StoredEvidence { blobs: self.bodies.as_ref(), ledger, state };
        require_reads(result_views::load(&stored, View::find(state, id).filter(View::is_citable)))
            .await
    }
}
