//! Reads evidence again as release 0.4.0 did, for SQL that uses the column names of that release.

use super::inputs::SMALL_INPUT_BYTES;
use super::lane::LanePermit;
use crate::Engine;
use crate::files::StoredFile;
use crate::parsing::{LimitedBlob, parse_blob};
use api::error::ApiError;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::State;
use numbers::calculation::{
    CalculationError, Database, InputTable, UnknownColumn, read_legacy_reply,
};

/// Whether reading this evidence again needs the large lane. The raw reply of a tool can be far
/// larger than its stored rows, by which the lane was chosen.
pub(super) fn has_large_blob(state: &State, id: EvidenceId) -> bool {
    LimitedBlob::find(state, id).is_some_and(|blob| blob.raw.size_bytes > SMALL_INPUT_BYTES)
}

impl Engine {
    /// Replaces each loaded table that had the column in release 0.4.0, except those in `restored`,
    /// and adds them to that list.
    pub(super) async fn restore_tables(
        &self,
        incident: (&LedgerId, &State),
        mut database: Database,
        column: &UnknownColumn,
        restored: &mut Vec<EvidenceId>,
        permit: &LanePermit,
    ) -> Result<Result<Database, CalculationError>, ApiError> {
        for id in database.list_inputs() {
            if !restored.contains(&id)
                && let Some(table) =
                    self.restore_column(incident, id, column.clone(), permit).await?
            {
                restored.push(id);
                match permit.run_blocking(move || database.load(table).map(|()| database)).await? {
                    Ok(loaded) => database = loaded,
                    Err(error) => return Ok(Err(error)),
                }
            }
        }
        Ok(Ok(database))
    }

    /// Returns a table of `id` that has the column, if release 0.4.0 had it and this one does not.
    async fn restore_column(
        &self,
        (ledger, state): (&LedgerId, &State),
        id: EvidenceId,
        column: UnknownColumn,
        permit: &LanePermit,
    ) -> Result<Option<InputTable>, ApiError> {
        let legacy = if StoredFile::find(state, id).is_ok() {
            self.read_legacy_file_table(ledger, state, id, permit.clone()).await?
        } else {
            self.read_legacy_reply_table(ledger, state, id, permit.clone()).await?
        };
        let Some(legacy) = legacy else { return Ok(None) };
        let current = self.read_table((ledger, state), id, permit).await?;
        permit.run_blocking(move || column.restore(current, legacy)).await
    }

    async fn read_legacy_reply_table(
        &self,
        ledger: &LedgerId,
        state: &State,
        id: EvidenceId,
        permit: LanePermit,
    ) -> Result<Option<InputTable>, ApiError> {
        let reply = state.evidence.get(&id).filter(|record| record.is_tool_reply());
        let Some((record, blob)) = reply.cloned().zip(LimitedBlob::find(state, id)) else {
            return Ok(None);
        };
        let read = move |bytes: &[u8]| {
            let _permit = permit;
            read_legacy_reply(id, &record.run()?.query, record.summary()?, bytes)
        };
        parse_blob(self.bodies.as_ref(), ledger, blob, read).await
    }
}
