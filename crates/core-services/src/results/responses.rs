//! The complete data of a stored query response.

use super::Results;
use crate::parsing::replies::Parsable;
use crate::parsing::{apply_roles, parse_blob, parse_measurement};
use evidence::reading::Data;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use service_types::error::ApiError;

impl Results {
    /// Parses a response and reduces it on a blocking thread. Returns `None` if no response is
    /// stored.
    pub async fn reduce_response<T: Send + 'static>(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
        reduce: impl FnOnce(Data) -> T + Send + 'static,
    ) -> Result<Option<T>, ApiError> {
        let record = state.evidence.get(&evidence).ok_or(ApiError::Missing)?;
        let roles = self.find_roles(record);
        let Some(Parsable { record, blob }) = Parsable::find(state, evidence) else {
            return Ok(None);
        };
        parse_blob(self.bodies.as_ref(), ledger, blob, move |bytes| {
            let mut data = parse_measurement(&record, bytes)?.1.data;
            if let Data::Lines { lines, .. } = &mut data {
                apply_roles(lines, &record, bytes, &roles);
            }
            Some(reduce(data))
        })
        .await
    }
}
