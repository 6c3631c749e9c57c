//! The log explorer: what can be asked about a search, and what comes back.

mod request;
mod result;

pub use request::{
    Baseline, Condition, ExploreRequest, Filter, Language, LineRef, LogQuery, LogSearch, Scope,
    Selection, Sort, Task,
};
pub use result::{
    Bar, Change, Content, Exploration, FieldDifference, FieldSummary, FieldValue, FieldsView,
    LevelHistogram, LinesView, LogLine, NEW_AFTER_SECS, PatternRow, PatternsView, SampleSize,
    Severity, Status, Tally, ValueCount, ValuesView,
};

#[cfg(feature = "backend")]
use crate::caller::Session;
#[cfg(feature = "backend")]
use crate::error::ApiError;
#[cfg(feature = "backend")]
use crate::records::RunStarted;
#[cfg(feature = "backend")]
use ledger::id::{CommandId, EvidenceId, QuestionId, Slug};
#[cfg(feature = "backend")]
use ledger::model::state::State;

/// Explores the logs of search sources and of uploaded files.
#[cfg(feature = "backend")]
#[async_trait::async_trait]
pub trait Explorer: Send + Sync {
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
