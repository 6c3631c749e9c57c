//! Runs the registered analyses and playbooks, and measures the effects of actions.

use crate::caller::Session;
use async_trait::async_trait;
use evidence::time::Window;
use ledger::id::{ActionId, CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use ledger::model::event::Effect;
use ledger::model::state::State;
use service_types::analyses::{AnalysisResult, Descriptor, Params, QueryRequest};
use service_types::error::ApiError;
use service_types::files::FileLinks;
use service_types::playbooks::{PlaybookReport, RunChecksRequest, RunSelection};
use service_types::records::{EffectForm, RunStarted};

#[async_trait]
pub trait AnalysisService: Send + Sync {
    /// Parses the expected effect of an action.
    async fn parse_effect(
        &self,
        session: &Session,
        slug: &Slug,
        form: EffectForm,
    ) -> Result<Effect, ApiError>;

    /// Queries an action's metric before and after it, and records the comparison.
    async fn measure_action(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        action: ActionId,
    ) -> Result<CommandResult, ApiError>;

    /// Summarizes the change in a result between two windows.
    async fn describe_change(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        windows: (Window, Window),
    ) -> Result<String, ApiError>;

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

    fn list_analyses(&self) -> Vec<Descriptor>;

    /// Analyzes the evidence in `state`, and sends no query.
    async fn analyze(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        name: &str,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError>;

    /// Queues the queries of an analysis. Only the stream's owner may.
    async fn run_analysis_queries(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        name: &str,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError>;

    async fn list_file_links(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<FileLinks, ApiError>;
}
