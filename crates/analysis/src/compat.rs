//! Items and paths of earlier releases.

pub(crate) mod modules;

use crate::checked_numbers::Index;
use crate::framework::registry::EvidenceStore;
use crate::kafka::leadership::live::{chart_reading, describe_reading};
use crate::kafka::leadership::{View, build_document_chart};
use api::error::ApiError;
use api::explore::Content;
use api::kafka_readings::PageReading;
use api::leaders::Leaders;
use evidence::query::Query;
use evidence::reading::Reading;
use ledger::id::EvidenceId;
use ledger::model::state::State;
use ledger::view::timeline;

pub use crate::files::readers::{
    election, entries, gc_log, groups, log, request_log, thread_dump, topics,
};
pub use crate::files::report::FileAnalysis as Analysis;

pub async fn document_chart(store: &dyn EvidenceStore, id: EvidenceId) -> Option<String> {
    Some(build_document_chart(store, id).await?.to_json())
}

/// Without a renderer, the chart is only its table of values.
pub fn draw_reading(state: &State, leaders: &Leaders) -> PageReading {
    describe_reading(leaders, timeline::onset(state), chart_reading(state, leaders).draw_table())
}

impl Index {
    #[doc(hidden)]
    pub fn of_response(
        evidence: EvidenceId,
        query: &Query,
        reading: &Reading,
        explored: Option<&Content>,
    ) -> Self {
        Self::of_result(
            evidence,
            query,
            reading,
            explored.map(crate::log_explorer::result_view::list_numbers),
        )
    }
}

impl View {
    #[doc(hidden)]
    pub fn chart(&self, part: &str, broker: &str) -> Result<String, ApiError> {
        Ok(self.build_chart(part, broker)?.to_json())
    }
}

pub(crate) mod released_diagnosis {
    pub use crate::query_diagnosis::FoundCause as Verdict;
}

pub(crate) mod released_patterns {
    pub use crate::files::readers::analyze_with_patterns;
}

pub(crate) mod released_explore {
    use crate::log_explorer::differences::{compare_groups, compare_slowest, split};
    use crate::log_explorer::{Sample, passes};
    use crate::logs::record;
    use api::explore::{FieldsView, LogLine, Selection, Severity};
    use evidence::reading::Line;
    use evidence::telemetry::Roles;
    use ledger::id::EvidenceId;

    /// Compares some lines of a sample with its other lines.
    ///
    /// # Errors
    /// Why the lines cannot be selected.
    pub fn compare_selection(sample: &Sample, selection: &Selection) -> Result<FieldsView, String> {
        let roles = Roles::default();
        let groups = match selection {
            Selection::Window(_) => return Err("a window is compared with a baseline".to_owned()),
            Selection::Slowest(field) => return compare_slowest(sample, field, &roles),
            Selection::Severe => split(sample, &|line| line.severity <= Severity::Warn),
            Selection::Matching(filters) => {
                split(sample, &|line| filters.iter().all(|it| passes(line, it)))
            }
        };
        Ok(compare_groups(&groups, selection, &roles))
    }

    /// Finds the message, level and service under their usual names, or in the text. Each item of an
    /// array becomes a value of its field.
    pub fn to_log_line(evidence: EvidenceId, line: Line) -> LogLine {
        record::read_line(evidence, line, &Roles::default())
    }
}

pub(crate) mod released_registry {
    pub use crate::framework::registry::BlobContent as Body;
}
