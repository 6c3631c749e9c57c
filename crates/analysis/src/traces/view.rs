//! Traces as evidence: what is cited, quoted and calculated on.

use super::dataset::Dataset;
use super::overview::Selection;
use super::tables::{SPAN_COLUMNS, list_span_rows};
use super::timing::to_ms;
use super::waterfall::{Layout, name_span};
use crate::registry::EvidenceStore;
use crate::report::build_table;
use crate::views::{ResultView, to_line};
use api::error::ApiError;
use api::traces::{Operation, SpanRow};
use async_trait::async_trait;
use evidence::display::{format_latency, shorten};
use evidence::reading::{Line, Table};
use evidence::traces::{Span, Trace};
use ledger::id::EvidenceId;
use ledger::state::Evidence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

const MAX_LISTED: usize = 200;
const MAX_CITED: usize = 60;
const BAR_CHARS: i64 = 24;

/// It is never stored, because a row is the position of a span in the response or the file.
#[derive(Serialize, Deserialize)]
pub(crate) struct TracesView {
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
            return trace.spans.iter().take(MAX_LISTED).map(|it| describe(&trace, it)).collect();
        }
        let mut traces: Vec<_> = dataset.traces.iter().collect();
        traces.sort_by_key(|trace| std::cmp::Reverse(trace.root().micros()));
        traces.iter().take(MAX_LISTED).map(|trace| describe(trace, trace.root())).collect()
    }

    /// A root stands for its trace, which is drawn.
    fn quote(&self, cited: &[u32]) -> Vec<Line> {
        let Some(dataset) = &self.dataset else { return Vec::new() };
        if cited.is_empty() {
            let texts = dataset.find_only_trace().map_or_else(|| compare(dataset), |it| draw(&it));
            return texts.into_iter().map(|text| to_line(0, text)).collect();
        }
        let quote = |&row: &u32| {
            let trace = dataset.traces.find_by_position(row)?;
            let span = trace.spans.iter().find(|span| span.position == row)?;
            let drawn = if row == trace.root().position { draw(&trace) } else { Vec::new() };
            let drawn = drawn.into_iter().map(|text| to_line(0, text));
            Some([describe(&trace, span)].into_iter().chain(drawn))
        };
        cited.iter().take(MAX_CITED).filter_map(quote).flatten().collect()
    }

    fn to_table(&self) -> Option<Table> {
        Some(build_table(SPAN_COLUMNS, list_span_rows(&self.dataset.as_ref()?.traces)))
    }

    fn summarize(&self) -> Option<Value> {
        let dataset = self.dataset.as_ref()?;
        let (headline, tool) = match dataset.find_only_trace() {
            Some(trace) => (Layout::new(&trace).write_headline(), "analyze_trace"),
            None => (Selection::of(dataset).compare(dataset, None).headline, "analyze_traces"),
        };
        Some(
            json!({ "traces": dataset.traces.count_traces(), "headline": headline, "details": format!("Call {tool} with this evidence.") }),
        )
    }
}

fn describe(trace: &Trace<'_>, span: &Span<'_>) -> Line {
    let (name, time) = (name_span(trace, span), format_latency(to_ms(span.micros())));
    let failed = if span.is_failed { ", failed" } else { "" };
    let line = to_line(span.position, format!("{} {name}: {time}{failed}", span.service));
    let fields = vec![("trace_id".to_owned(), format!("{:032x}", trace.id))];
    Line { at: Some(span.start), fields, ..line }
}

/// The headline, and a waterfall of the requests to services and of the long steps between them.
fn draw(trace: &Trace<'_>) -> Vec<String> {
    let layout = Layout::new(trace);
    let waterfall = layout.draw(None, false, &mut Vec::new());
    let total = (waterfall.window.end.0 - waterfall.window.start.0).max(1);
    let draw_row = |row: &SpanRow| {
        let first = (row.extent.0 * BAR_CHARS / total).min(BAR_CHARS - 1);
        let last = ((row.extent.1 - 1) * BAR_CHARS / total).max(first);
        let ink = if row.is_critical { '█' } else { '░' };
        let cells = (0..BAR_CHARS).map(|it| if (first..=last).contains(&it) { ink } else { '·' });
        let (bar, time) = (cells.collect::<String>(), format_latency(row.duration_ms()));
        let (indent, failed) =
            (" ".repeat(row.depth.min(8)), if row.is_failed { ", failed" } else { "" });
        format!("{bar} {time:>7} {indent}{} {}{failed}", row.service, shorten(&row.name, 40))
    };
    let is_long = |row: &SpanRow| row.critical.iter().any(|(from, to)| to - from >= total / 20);
    let rows = waterfall.rows.iter().filter(|row| row.is_entry || is_long(row)).map(draw_row);
    [layout.write_headline()].into_iter().chain(layout.list_warnings()).chain(rows).collect()
}

fn compare(dataset: &Dataset) -> Vec<String> {
    let comparison = Selection::of(dataset).compare(dataset, None);
    let describe = |it: &Operation| {
        let times = [
            ("caller saw", it.baseline.caller_ms, it.window.caller_ms),
            ("waiting", it.baseline.waiting_ms, it.window.waiting_ms),
            ("own time", it.baseline.own_ms, it.window.own_ms),
        ];
        let times = times.into_iter().filter_map(|(name, before, after)| {
            Some(format!(", {name} {} → {}", format_latency(before?), format_latency(after?)))
        });
        let (name, times) = (shorten(&it.name, 60), times.collect::<String>());
        Some(format!("{} {name}: {}{times}", it.service, it.change?.label()))
    };
    let rows = comparison.overview.operations.iter().filter_map(describe);
    let texts = [comparison.headline, comparison.coverage].into_iter();
    texts.chain(comparison.warnings).chain(rows).collect()
}
