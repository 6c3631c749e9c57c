//! Calculates with stored evidence, and checks the numbers of a text against it.

use crate::caller::Session;
use async_trait::async_trait;
use ledger::id::{CommandId, EvidenceId, Slug};
use ledger::model::state::State;
use report::NumberPoints;
use service_types::calculations::{Catalog, NewCalculation};
use service_types::error::ApiError;
use service_types::numbers::{Claim, TracedNumber};
use service_types::records::RunStarted;
use service_types::tally::{NewTally, Tally};

#[async_trait]
pub trait CalculationService: Send + Sync {
    /// Records the result as evidence. A calculation that fails records nothing.
    async fn calculate(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        calculation: NewCalculation,
    ) -> Result<EvidenceId, ApiError>;

    /// Describes evidence as tables, after waiting for queries that are still running.
    async fn describe_tables(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: &[EvidenceId],
    ) -> Result<Catalog, ApiError>;

    /// Queues a search again for all its lines, or as many as the source's policy allows. `None` if
    /// it has no more.
    async fn fetch_all_lines(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        evidence: EvidenceId,
    ) -> Result<Option<RunStarted>, ApiError>;

    /// Compares a result over time with the incident's episodes, and records that as evidence.
    async fn compare_with_episodes(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        request: NewTally,
    ) -> Result<EvidenceId, ApiError>;

    /// Reads such a comparison. `Missing` after a redaction.
    async fn read_tally(
        &self,
        session: &Session,
        slug: &Slug,
        evidence: EvidenceId,
    ) -> Result<Tally, ApiError>;

    /// Returns the measurements of each claim, in reading order. Records nothing.
    async fn trace_numbers(
        &self,
        session: &Session,
        slug: &Slug,
        claims: &[Claim],
    ) -> Result<Vec<Vec<TracedNumber>>, ApiError>;

    /// The numbers in `state` that are open points of the post-mortem.
    async fn list_number_points(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<NumberPoints, ApiError>;
}
