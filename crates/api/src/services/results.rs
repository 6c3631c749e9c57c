//! Reads the stored results of queries.

use crate::caller::Session;
use crate::error::ApiError;
use crate::records::ResultView;
use crate::results::{ComparisonView, HistogramView};
use async_trait::async_trait;
use ledger::id::{EvidenceId, Slug};

#[async_trait]
pub trait Results {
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
}
