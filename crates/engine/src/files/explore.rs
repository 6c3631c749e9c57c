//! Explores uploaded logs.

use crate::Engine;
use api::backend::Session;
use api::error::ApiError;
use api::explore::{Exploration, LogQuery, Task};
use ledger::id::{EvidenceId, LedgerId};
use ledger::state::State;

impl Engine {
    /// The caller has authorized the reader.
    pub(crate) async fn explore_uploaded_log(
        &self,
        _session: &Session,
        (_ledger, _state): (&LedgerId, &State),
        _file: EvidenceId,
        _query: LogQuery,
        _task: Task,
    ) -> Result<Exploration, ApiError> {
        Err(ApiError::Missing)
    }
}
