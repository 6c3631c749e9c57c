//! Runs and evaluates playbooks.

use crate::caller::Session;
use crate::error::ApiError;
use crate::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::state::State;

#[async_trait]
pub trait Playbooks {
    /// Evaluates the playbooks against `state`, which must belong to the incident.
    async fn load_playbook_report(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        selection: RunSelection,
    ) -> Result<PlaybookReport, ApiError>;
    /// Queues the queries of playbook checks.
    async fn run_checks(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: &RunChecksRequest,
    ) -> Result<Vec<EvidenceId>, ApiError>;
    /// Adds a playbook's hypotheses and questions.
    async fn file_playbook(
        &self,
        session: &Session,
        slug: &Slug,
        playbook: &str,
        selection: RunSelection,
    ) -> Result<CommandResult, ApiError>;
}
