//! Parses and judges a signal once, for the ranking, the stalls and the worst time.

use analysis::framework::registry::{BlobContent, EvidenceStore, Shared};
use analysis::framework::selection::{series_of, step_of};
use evidence::query::promql::context::LABEL;
use evidence::reading::Series;
use kafka::{Conditions, Signal};
use ledger::id::EvidenceId;
use std::sync::Arc;

/// Roughly what a point, its text and its condition take in memory.
const BYTES_PER_SAMPLE: usize = 64;

pub(super) struct AssessedSignal {
    pub signal: Signal,
    pub step_secs: Option<u32>,
    /// Without the context series, which only the conditions need.
    pub series: Vec<Series>,
    pub conditions: Arc<Conditions>,
}

impl AssessedSignal {
    pub async fn load(store: &dyn EvidenceStore, id: EvidenceId) -> Option<Arc<Self>> {
        store.parse_shared(id, "signal", Self::parse).await.ok()?.downcast().ok()
    }

    fn parse(blob: BlobContent<'_>) -> Option<(Shared, usize)> {
        let body_bytes = blob.bytes.len();
        let (query, mut series) = series_of(blob)?;
        let signal = Signal::of_answer(query.ask.text(), &series);
        let conditions = Arc::new(Conditions::assess(&signal, &series));
        series.retain(|one| one.label(LABEL).is_none());
        let samples: usize = series.iter().map(|one| one.points.len()).sum();
        let assessed = Self { signal, step_secs: step_of(&query), series, conditions };
        // The body's size stands for the labels.
        Some((Arc::new(assessed) as Shared, body_bytes + samples * BYTES_PER_SAMPLE))
    }
}
