//! Items and paths of earlier releases.

use crate::kafka::leadership::{View, build_document_chart};
use crate::numbers::Index;
use crate::registry::EvidenceStore;
use api::error::ApiError;
use api::explore::Content;
use evidence::query::Query;
use evidence::reading::Reading;
use ledger::id::EvidenceId;

pub use crate::readers::{
    election, entries, gc_log, groups, log, request_log, thread_dump, topics,
};

pub async fn document_chart(store: &dyn EvidenceStore, id: EvidenceId) -> Option<String> {
    Some(build_document_chart(store, id).await?.to_json())
}

impl Index {
    #[doc(hidden)]
    pub fn of_response(
        evidence: EvidenceId,
        query: &Query,
        reading: &Reading,
        explored: Option<&Content>,
    ) -> Self {
        Self::of_result(evidence, query, reading, explored.map(crate::views::logs::list_numbers))
    }
}

impl View {
    #[doc(hidden)]
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        Ok(self.build_chart(part, broker)?.to_json())
    }
}
