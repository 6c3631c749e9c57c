//! Warns about misleading queries.

use crate::caller::Session;
use crate::error::ApiError;
use crate::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};
use async_trait::async_trait;
use ledger::id::{EvidenceId, RetractionId, Slug};
use ledger::model::state::State;

#[async_trait]
pub trait Traps {
    /// Lists the traps that apply to the incident in `state`.
    async fn list_traps(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<TrapList, ApiError>;
    /// Finds the traps in a query without running it.
    async fn check_draft(
        &self,
        session: &Session,
        slug: &Slug,
        draft: DraftQuery,
    ) -> Result<Vec<TrapWarning>, ApiError>;
    /// Returns the warnings that are stored with a query result.
    async fn read_trap_warnings(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError>;
    /// Returns the initial values for saving a retraction's trap.
    async fn suggest_trap(
        &self,
        session: &Session,
        slug: &Slug,
        retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError>;
}
