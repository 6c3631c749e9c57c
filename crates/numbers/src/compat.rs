//! Methods of earlier releases.

use crate::checked_numbers::Index;
use analysis_base::log_explorer::result_view::list_numbers;
use api::explore::Content;
use evidence::query::Query;
use evidence::reading::Reading;
use ledger::id::EvidenceId;

impl Index {
    #[doc(hidden)]
    pub fn of_response(
        evidence: EvidenceId,
        query: &Query,
        reading: &Reading,
        explored: Option<&Content>,
    ) -> Self {
        Self::of_result(evidence, query, reading, explored.map(list_numbers))
    }
}
