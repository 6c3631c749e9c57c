//! The trait that an analysis implements, and the list that pages, REST and MCP are derived from.

mod context;
mod source;

pub use context::{
    BlobContent, Builder, Context, Erased, EvidenceStore, FileTest, Parser, PlaybookMatch, Scanner,
    Shared, SharedParser, Work,
};
pub use source::{Lookup, Source};

use crate::framework::proofs;
use api::analyses::{AnalysisResult, Descriptor, Params, QueryRequest};
use api::charts::ChartCard;
use api::error::ApiError;
use api::records::RunStarted;
use async_trait::async_trait;
use ledger::model::event::Pin;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::model::state::{Evidence, State};
use ledger::proof::{Claim, Proof};
use serde::Serialize;
use std::sync::Arc;

#[doc(hidden)]
pub use crate::compat::released_registry::*;

/// Pages and operations use these names themselves.
const RESERVED_NAMES: &str =
    "analysis at cursor dialog from id limit matchers max_bytes playbooks queries stream to";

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

/// The analyses of a server, in the order of their registration. Cheap to clone.
#[derive(Clone)]
pub struct Registry(Vec<Arc<dyn Analysis>>);

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RegistrationError {
    #[error("the name \"{0}\" is already in use")]
    NameTaken(String),
    #[error("the name \"{0}\" must consist of lower-case letters, digits and underscores")]
    InvalidName(String),
}

impl Registry {
    pub fn built_in() -> Self {
        Self(crate::list_built_in())
    }

    pub fn register(&mut self, analysis: Arc<dyn Analysis>) -> Result<(), RegistrationError> {
        let Descriptor { name, params, options, .. } = analysis.describe();
        check_name(&name)?;
        params.iter().chain(&options).try_for_each(|field| check_name(&field.name))?;
        if self.find(&name).is_some() {
            return Err(RegistrationError::NameTaken(name));
        }
        self.0.push(analysis);
        Ok(())
    }

    pub fn find(&self, name: &str) -> Option<Arc<dyn Analysis>> {
        self.0.iter().find(|analysis| analysis.describe().name == name).cloned()
    }

    pub fn all(&self) -> &[Arc<dyn Analysis>] {
        &self.0
    }
}

fn check_name(name: &str) -> Result<(), RegistrationError> {
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_');
    if name.is_empty() || !name.bytes().all(is_allowed) {
        Err(RegistrationError::InvalidName(name.to_owned()))
    } else if RESERVED_NAMES.split(' ').any(|reserved| reserved == name) {
        Err(RegistrationError::NameTaken(name.to_owned()))
    } else {
        Ok(())
    }
}

/// A result that holds the typed data of an analysis's own view.
pub fn with_details(details: &impl Serialize) -> Result<AnalysisResult, ApiError> {
    let mut result = AnalysisResult::default();
    result.details = serde_json::to_string(details)
        .map_err(|error| ApiError::Failed { reference: error.to_string() })?;
    Ok(result)
}

/// The user sees "`operation`: `reason`", followed by the hint.
pub fn refuse(operation: impl Into<String>, reason: impl Into<String>, hint: &str) -> ApiError {
    Refusal::new(RefusalKind::Invalid, operation, reason, hint).into()
}
