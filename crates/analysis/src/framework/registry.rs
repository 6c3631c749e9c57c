//! The trait that an analysis implements, and the traits through which it reads evidence and sends queries.

mod context;
mod source;

pub use context::{
    BlobContent, Builder, Context, Erased, EvidenceStore, FileTest, Parser, PlaybookMatch, Scanner,
    Shared, SharedParser, Work,
};
pub use source::{Lookup, Source};

use crate::framework::proofs;
use async_trait::async_trait;
use ledger::claim::Claim;
use ledger::model::event::Pin;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::{Evidence, State};
use serde::Serialize;
use service_types::analyses::{AnalysisResult, Descriptor, Params, QueryRequest};
use service_types::charts::ChartCard;
use service_types::error::ApiError;
use service_types::records::RunStarted;
use views::proof::Proof;

/// Querying is separate from analyzing, so that viewing a result never sends a query.
#[async_trait]
pub trait Analysis: Send + Sync {
    fn describe(&self) -> Descriptor;

    /// Queues the queries whose results [`analyze`](Self::analyze) reads.
    async fn run_queries(
        &self,
        source: &dyn Source,
        request: QueryRequest,
    ) -> Result<Vec<RunStarted>, ApiError>;

    async fn analyze(
        &self,
        context: &dyn Context,
        params: &Params,
    ) -> Result<AnalysisResult, ApiError>;

    /// Its chart for an overview without pins, or else a notice that says why there is none.
    async fn build_default_card(&self, _: &dyn Context) -> (Option<ChartCard>, String) {
        (None, String::new())
    }

    /// The overview's chart for a pin; `None` unless the pin belongs to this analysis.
    async fn build_pinned_card(&self, _: &dyn Context, _: &Pin) -> Option<ChartCard> {
        None
    }

    /// Whether the evidence makes sense only in this analysis, and not as a chart of its own.
    fn is_input(&self, _: &Evidence) -> bool {
        false
    }

    /// Whether a claim may have been made from this analysis, so that [`prove`](Self::prove) is asked.
    /// By default: its page drafted the finding, or it queued a query that the claim cites.
    fn is_source_of(&self, state: &State, claim: &Claim) -> bool {
        proofs::is_linked(state, claim, &self.describe().name)
    }

    /// The row, table or chart that is shown beneath a claim. `context` lacks the evidence that was
    /// recorded after the finding. By default: the rows of its tables that hold the claim's numbers
    /// or words, with the parameters of the page that drafted the finding.
    async fn prove(&self, context: &dyn Context, claim: &Claim) -> Option<Proof> {
        proofs::prove_with_tables(self, context, claim).await
    }
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistrationError {
    #[error("the name \"{0}\" is already in use")]
    NameTaken(String),
    #[error("the name \"{0}\" must consist of lower-case letters, digits and underscores")]
    InvalidName(String),
}

/// A result that holds the typed data of an analysis's own view.
pub fn with_details(details: &impl Serialize) -> Result<AnalysisResult, ApiError> {
    let result = AnalysisResult {
        details: serde_json::to_string(details)
            .map_err(|error| ApiError::Failed { reference: error.to_string() })?,
        ..AnalysisResult::default()
    };
    Ok(result)
}

/// The user sees "`operation`: `reason`", followed by the hint.
pub fn refuse(operation: impl Into<String>, reason: impl Into<String>, hint: &str) -> ApiError {
    Refusal::new(RefusalKind::Invalid, operation, reason, hint).into()
}
