//! Traces as evidence: what is cited, quoted and calculated on.

use super::dataset::Dataset;
use super::explanation::{Explanation, format_micros, name_span};
use super::overview::Selection;
use super::proof::prove;
use super::scatter::TraceSummary;
use super::{NOT_IN_SOURCE, SAMPLING_HINT};
use analysis::framework::proofs::Wording;
use analysis::framework::registry::EvidenceStore;
use analysis::framework::views::{ResultView, to_line};
use async_trait::async_trait;
use evidence::display::format_count;
use evidence::reading::{Line, Table};
use evidence::traces::{Span, Trace};
use file_readers::files::report::build_table;
use file_readers::files::spans::rows::{SPAN_COLUMNS, list_instance_fields, list_span_rows};
use file_readers::files::spans::timeline::Timeline;
use ledger::claim::{CitedEvidence, Claim};
use ledger::id::EvidenceId;
use ledger::model::state::Evidence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::error::ApiError;
use std::cmp::Reverse;
use views::proof::Proof;

/// An agent reads further spans with a calculation.
const MAX_LISTED: usize = 200;
/// An export quotes no more lines than this.
const MAX_QUOTED: usize = 60;

/// It is never stored, because a row is the position of a span in the response or the file.
#[derive(Serialize, Deserialize)]
pub struct TracesView {
    #[serde(skip)]
    dataset: Option<Dataset>,
}

#[async_trait]
impl ResultView for TracesView {
    async fn read(store: &dyn EvidenceStore, id: EvidenceId) -> Result<Self, ApiError> {
        let summary = store.state().evidence.get(&id).and_then(|record| record.summary());
        if summary.is_some_and(|summary| summary.reason.is_some()) {
            return Err(ApiError::Missing);
        }
        Ok(Self { dataset: Some(Dataset::load(store, id).await?) })
    }

    fn is_stored(_: &Evidence) -> bool {
        false
    }

    /// The spans of a single trace, or else the roots of the slowest.
    fn list_rows(&self) -> Vec<Line> {
        let Some(dataset) = &self.dataset else { return Vec::new() };
        if let Some(trace) = dataset.find_only_trace() {
            return trace
                .spans
                .iter()
                .take(MAX_LISTED)
                .map(|span| describe(&trace, span))
                .collect();
        }
        let mut summaries: Vec<_> =
            dataset.traces.iter().map(|trace| TraceSummary::new(&trace)).collect();
        summaries.sort_by_key(|summary| Reverse(summary.micros));
        let slowest = summaries.iter().take(MAX_LISTED);
        let traces = slowest.filter_map(|summary| dataset.traces.find(summary.id));
        traces.map(|trace| describe(&trace, trace.root())).collect()
    }

    fn quote(&self, cited: &[u32]) -> Vec<Line> {
        let Some(dataset) = &self.dataset else { return Vec::new() };
        cited.iter().take(MAX_QUOTED).filter_map(|row| quote_span(dataset, *row)).collect()
    }

    async fn prove(
        self: Box<Self>,
        store: &dyn EvidenceStore,
        claim: &Claim,
        cited: &CitedEvidence,
    ) -> Option<Proof> {
        let wording = Wording::of(store.state(), claim);
        let dataset = self.dataset?;
        let rows = cited.lines.clone();
        store.compute(move || prove(&dataset, &wording, &rows)).await.ok()?
    }

    fn to_table(&self) -> Option<Table> {
        Some(build_table(SPAN_COLUMNS, list_span_rows(&self.dataset.as_ref()?.traces)))
    }

    fn summarize(&self) -> Option<Value> {
        let dataset = self.dataset.as_ref()?;
        if dataset.is_empty_lookup() {
            return Some(
                json!({ "traces": 0, "headline": NOT_IN_SOURCE, "details": SAMPLING_HINT }),
            );
        }
        let (headline, tool) = match dataset.find_only_trace() {
            Some(trace) => (Explanation::new(&trace).write_headline(), "analyze_trace"),
            None => (write_search_headline(dataset), "analyze_traces"),
        };
        let details = format!("Call {tool} with this evidence.");
        let traces = dataset.traces.count_traces();
        Some(json!({ "traces": traces, "headline": headline, "details": details }))
    }
}

/// A search asks for no comparison, so its headline reports one only if the traces allow it.
fn write_search_headline(dataset: &Dataset) -> String {
    let comparison = Selection::of(dataset).compare(dataset, None);
    if comparison.ranking.has_enough_data {
        comparison.headline
    } else {
        format!("Found {}.", format_count(dataset.traces.count_traces(), "trace"))
    }
}

/// Says why, if the span was lost on reading.
fn quote_span(dataset: &Dataset, row: u32) -> Option<Line> {
    let Some(trace) = dataset.traces.find_by_position(row) else {
        let loss = dataset.traces.missing.first()?;
        return Some(to_line(0, format!("Span {row} was not read. {loss}")));
    };
    let span = trace.spans.iter().find(|span| span.position == row)?;
    let mut line = describe(&trace, span);
    line.fields.extend(list_instance_fields(span));
    Some(line)
}

fn describe(trace: &Trace<'_>, span: &Span<'_>) -> Line {
    let time = span.duration_micros().map_or_else(|| "no recorded end".to_owned(), format_micros);
    let mut text = format!("{} {}: {time}", span.service, name_span(trace, span));
    if span.is_failed {
        text += ", failed";
    }
    if span.position == trace.root().position {
        let timeline = Timeline::new(trace);
        if timeline.measure_after_root().is_some() {
            text += &format!("; the trace lasts {}", format_micros(timeline.extent.micros()));
        }
    }
    let fields = vec![("trace_id".to_owned(), format!("{:032x}", trace.id))];
    Line { at: Some(span.start), fields, ..to_line(span.position, text) }
}
