//! Traces as evidence: what is cited, quoted and calculated on.

use super::dataset::Dataset;
use super::explanation::{Explanation, format_micros, name_span};
use super::overview::Selection;
use super::path::Segment;
use super::rows::{SPAN_COLUMNS, list_span_rows};
use super::scatter::TraceSummary;
use super::timeline::Timeline;
use super::waterfall::{Focus, Layout, Shown};
use super::{NOT_IN_SOURCE, SAMPLING_HINT};
use crate::registry::EvidenceStore;
use crate::report::build_table;
use crate::views::{ResultView, to_line};
use api::error::ApiError;
use api::traces::Operation;
use async_trait::async_trait;
use evidence::display::{format_latency, shorten};
use evidence::reading::{Line, Table};
use evidence::traces::{Span, Trace};
use ledger::id::EvidenceId;
use ledger::state::Evidence;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// An agent reads further spans with a calculation.
const MAX_LISTED: usize = 200;
/// An export quotes no more lines than this.
const MAX_QUOTED: usize = 60;
/// With these, a line of a drawn trace fits the width of a page.
const BAR_CHARS: i64 = 24;
const MAX_INDENT: usize = 8;
const MAX_DRAWN_NAME_CHARS: usize = 40;
const MAX_COMPARED_NAME_CHARS: usize = 60;
/// An inner span is drawn if one stretch of it on the critical path is this part of the trace.
const LONG_STEP_PARTS: i64 = 20;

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
        if cited.is_empty() {
            let texts =
                dataset.find_only_trace().map_or_else(|| compare(dataset), |trace| draw(&trace));
            return texts.into_iter().map(|text| to_line(0, text)).collect();
        }
        cited.iter().take(MAX_QUOTED).flat_map(|row| quote_span(dataset, *row)).collect()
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
            None => (Selection::of(dataset).compare(dataset, None).headline, "analyze_traces"),
        };
        let details = format!("Call {tool} with this evidence.");
        let traces = dataset.traces.count_traces();
        Some(json!({ "traces": traces, "headline": headline, "details": details }))
    }
}

/// A root stands for its trace, which is drawn.
fn quote_span(dataset: &Dataset, row: u32) -> Vec<Line> {
    let Some(trace) = dataset.traces.find_by_position(row) else {
        let explain = |loss: &String| to_line(0, format!("Span {row} was not read. {loss}"));
        return dataset.traces.missing.first().map(explain).into_iter().collect();
    };
    let span = trace.spans.iter().find(|span| span.position == row);
    let mut lines = Vec::from_iter(span.map(|span| describe(&trace, span)));
    if row == trace.root().position {
        lines.extend(draw(&trace).into_iter().map(|text| to_line(0, text)));
    }
    lines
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

/// The headline, and a waterfall of the requests to services and of the long steps between them.
fn draw(trace: &Trace<'_>) -> Vec<String> {
    let explanation = Explanation::new(trace);
    let layout = Layout::new(&explanation, Focus::default());
    let total = (layout.window.end.0 - layout.window.start.0).max(1);
    let is_long = |segment: &&Segment| segment.interval.micros() >= total / LONG_STEP_PARTS;
    let long_steps: BTreeSet<usize> =
        explanation.path.iter().filter(is_long).map(|segment| segment.index).collect();
    let draw_row = |shown: &Shown<'_, '_>| {
        let row = layout.draw_row(shown);
        if !row.is_entry && !long_steps.contains(&shown.index) {
            return None;
        }
        let (start, end) = row.extent;
        let first = (start * BAR_CHARS / total).min(BAR_CHARS - 1);
        let filled = first..=((end - 1) * BAR_CHARS / total).max(first);
        let ink = if row.is_critical { '█' } else { '░' };
        let bar: String =
            (0..BAR_CHARS).map(|cell| if filled.contains(&cell) { ink } else { '·' }).collect();
        let time = shown.span.duration_micros().map_or_else(|| "no end".to_owned(), format_micros);
        let indent = " ".repeat(row.depth.min(MAX_INDENT));
        let name = shorten(&row.name, MAX_DRAWN_NAME_CHARS);
        let failed = if row.is_failed { ", failed" } else { "" };
        Some(format!("{bar} {time:>7} {indent}{} {name}{failed}", row.service))
    };
    let mut lines = vec![explanation.write_headline()];
    lines.extend(explanation.list_warnings());
    lines.extend(layout.rows.iter().filter_map(draw_row));
    lines
}

fn compare(dataset: &Dataset) -> Vec<String> {
    let comparison = Selection::of(dataset).compare(dataset, None);
    let mut lines = vec![comparison.headline, comparison.coverage];
    lines.extend(comparison.warnings);
    lines.extend(comparison.overview.operations.iter().filter_map(describe_operation));
    lines
}

/// `None` without a change.
fn describe_operation(operation: &Operation) -> Option<String> {
    let Operation { service, baseline, window, .. } = operation;
    let name = shorten(&operation.name, MAX_COMPARED_NAME_CHARS);
    let mut text = format!("{service} {name}: {}", operation.change?.label());
    for (label, before, after) in [
        ("caller saw", baseline.caller_ms, window.caller_ms),
        ("waiting", baseline.waiting_ms, window.waiting_ms),
        ("own time", baseline.own_ms, window.own_ms),
    ] {
        if let Some((before, after)) = before.zip(after) {
            text += &format!(", {label} {} → {}", format_latency(before), format_latency(after));
        }
    }
    Some(text)
}
