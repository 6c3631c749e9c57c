//! Refuses agents' queries while a source's queue is nearly full.

use super::Queries;
use crate::access::source_descriptions::no_source;
use ledger::model::actor::Actor;
use ledger::model::refusal::{Refusal, RefusalKind};
use service_types::error::ApiError;
use sources::Admission;

const QUEUE_BUSY: &str = "the source's queue is nearly full, and the rest is reserved for people";

impl Queries {
    /// Counts a query towards the source's load until the result is dropped.
    pub fn admit_query(&self, actor: &Actor, source: &str) -> Result<Admission, ApiError> {
        self.sources.find(source).ok_or_else(|| no_source(source))?;
        self.sources.admit(source, actor.nature).ok_or_else(|| {
            let hint = "Retry in a few seconds, one query at a time. Nothing was sent.";
            Refusal::new(RefusalKind::Conflict, "could not queue the query", QUEUE_BUSY, hint)
                .into()
        })
    }
}

/// Whether a query was refused only because of backpressure, so that a retry can succeed.
pub fn is_queue_busy(error: &ApiError) -> bool {
    matches!(error, ApiError::Refused { refusal } if refusal.why == QUEUE_BUSY)
}
