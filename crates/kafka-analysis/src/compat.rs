//! Functions and methods of earlier releases, which the crate `analysis` exports.

use crate::leadership::live::{chart_reading, describe_reading};
use crate::leadership::{View, build_document_chart};
use analysis_base::framework::registry::EvidenceStore;
use api::error::ApiError;
use api::kafka_readings::PageReading;
use api::leaders::Leaders;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::view::timeline;

pub async fn document_chart(store: &dyn EvidenceStore, id: EvidenceId) -> Option<String> {
    Some(build_document_chart(store, id).await?.to_json())
}

/// Without a renderer, the chart is only its table of values.
pub fn draw_reading(state: &State, leaders: &Leaders) -> PageReading {
    describe_reading(
        leaders,
        timeline::onset(state),
        chart_reading(state, leaders).draw_table().into_string(),
    )
}

impl View {
    #[doc(hidden)]
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        Ok(self.build_chart(part, broker)?.to_json())
    }
}
