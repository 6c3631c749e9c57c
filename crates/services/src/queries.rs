//! Sends queries to sources, and reads their stored results and warnings.

use crate::caller::Session;
use async_trait::async_trait;
use evidence::query::Query;
use ledger::id::{CommandId, EvidenceId, QuestionId, RetractionId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::explore::{Exploration, ExploreRequest, LogQuery, Task};
use service_types::metrics::{MetricListing, MetricSearch};
use service_types::records::{ParsedPaste, ResultView, RunForm, RunStarted, SourceStatus};
use service_types::restrictions::SourceRestriction;
use service_types::results::{BaselineWindow, ComparisonView, HistogramView};
use service_types::tools::{ToolForm, TypedArgument};
use service_types::traps::{DraftQuery, TrapList, TrapSuggestion, TrapWarning};

#[async_trait]
pub trait QueryService: Send + Sync {
    /// Queues a query.
    async fn run_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        form: RunForm,
    ) -> Result<RunStarted, ApiError>;

    /// Cancels a queued or running query.
    async fn cancel_query(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError>;

    /// Queues the query of a result over another window.
    async fn run_baseline(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
        window: &BaselineWindow,
    ) -> Result<RunStarted, ApiError>;

    /// Runs the probes that explain an empty result, and records the diagnosis.
    async fn diagnose_empty(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError>;

    /// Lists the queries that a stream's source can replay. Empty for a live source.
    async fn list_recorded_queries(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<Vec<Query>, ApiError>;

    /// Searches the metrics of a stream's source, or lists the labels of one. Records nothing.
    async fn browse_metrics(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        search: MetricSearch,
    ) -> Result<MetricListing, ApiError>;

    /// Builds the form for `text`, a call or the name of a tool of the stream's MCP source.
    async fn load_tool_form(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        text: &str,
    ) -> Result<ToolForm, ApiError>;

    /// Converts the submitted form of a tool to the text of a query. Records nothing.
    async fn write_tool_call(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        tool: &str,
        arguments: &[TypedArgument],
    ) -> Result<String, ApiError>;

    /// Parses pasted text without contacting a source.
    async fn parse_paste(
        &self,
        session: &Session,
        slug: Option<&Slug>,
        text: &str,
    ) -> Result<ParsedPaste, ApiError>;

    async fn load_result(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<ResultView, ApiError>;

    /// Compares two stored results of one query.
    async fn read_comparison(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
        baseline: EvidenceId,
    ) -> Result<ComparisonView, ApiError>;

    /// Counts a stored search's matches over time.
    async fn read_histogram(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Option<HistogramView>, ApiError>;

    /// Reruns a timeline feed's query up to now and waits until its new entries are imported.
    async fn refresh_timeline_feed(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: CommandId,
        first: EvidenceId,
    ) -> Result<CommandResult, ApiError>;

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

    async fn list_source_statuses(&self, session: &Session) -> Result<Vec<SourceStatus>, ApiError>;

    /// Describes whether a stream's source is stressed or paused.
    async fn load_restriction(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<SourceRestriction, ApiError>;

    /// Lifts every incident's restriction of a source.
    async fn lift_restrictions(&self, session: &Session, source: &str) -> Result<(), ApiError>;

    /// Repeats the health check of every source that is not busy.
    async fn check_sources(&self, session: &Session) -> Result<(), ApiError>;

    /// Records and sends the requests of a task. A [standalone](Task::is_standalone) task returns
    /// once it is queued, and any other once its requests have ended. `question` is what the result
    /// is collected for. `is_scoped` limits a new search to the incident's scope, while a task on an
    /// earlier result always has the scope of that result.
    async fn explore(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: ExploreRequest,
        question: Option<QuestionId>,
        is_scoped: bool,
    ) -> Result<RunStarted, ApiError>;

    /// Reads a result from the responses in `state`, and sends nothing. `Missing` unless
    /// [`explore`](Self::explore) recorded the evidence.
    async fn read_exploration(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Exploration, ApiError>;

    /// Carries out a task on an uploaded log, and records nothing.
    async fn explore_file(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
        file: EvidenceId,
        query: LogQuery,
        task: Task,
    ) -> Result<Exploration, ApiError>;
}
