//! The results of both analyses as tables, for agents.

use super::explanation::{Explanation, name_span};
use evidence::display::shorten;
use evidence::reading::Table;
use evidence::traces::Span;
use file_readers::files::report::{build_table, row};
use file_readers::files::spans::timing::to_ms;
use service_types::analyses::ResultTable;
use service_types::traces::{Change, Operation};
use std::cmp::Reverse;

/// These keep an agent's answer under 8 kB.
const MAX_ROWS: usize = 10;
const MAX_CHARS: usize = 80;

fn round(ms: Option<f64>) -> Option<f64> {
    ms.map(|ms| (ms * 10.0).round() / 10.0)
}

fn to_result(title: &str, table: Table, total_rows: usize) -> ResultTable {
    ResultTable { title: title.to_owned(), table, total_rows }
}

pub(super) fn tabulate_operations(operations: &[Operation]) -> ResultTable {
    let names = [
        "service",
        "operation",
        "change",
        "slow_caller",
        "caller_ms",
        "baseline_caller_ms",
        "waiting_ms",
        "baseline_waiting_ms",
        "callee_ms",
        "baseline_callee_ms",
        "own_ms",
        "baseline_own_ms",
        "calls",
        "baseline_calls",
        "failed",
        "baseline_failed",
        "attributes",
        "example_row",
        "time_factor",
    ];
    let rows = operations.iter().take(MAX_ROWS).map(|operation| {
        let Operation { window: now, baseline: before, .. } = operation;
        // Without calls in the window, the only example is from the baseline.
        let example = if now.calls > 0 { operation.examples.first() } else { None };
        row![
            shorten(&operation.service, MAX_CHARS),
            shorten(&operation.name, MAX_CHARS),
            operation.change.map(Change::label),
            operation.slow_caller,
            round(now.caller_ms),
            round(before.caller_ms),
            round(now.waiting_ms),
            round(before.waiting_ms),
            round(now.callee_ms),
            round(before.callee_ms),
            round(now.own_ms),
            round(before.own_ms),
            now.calls,
            before.calls,
            now.failed,
            before.failed,
            shorten(&operation.differences.join("; "), 3 * MAX_CHARS),
            example.map(|example| example.row),
            round(Some(operation.ratio).filter(|ratio| *ratio > 0.0)),
        ]
    });
    to_result("Where the time went (medians)", build_table(names, rows), operations.len())
}

pub(super) fn tabulate_trace(explanation: &Explanation<'_, '_>) -> Vec<ResultTable> {
    let Explanation { trace, timeline, parts, .. } = explanation;
    let name = |span: &Span<'_>| shorten(&name_span(trace, span), MAX_CHARS);
    let path = parts.iter().take(MAX_ROWS).map(|part| {
        row![
            part.span.position,
            shorten(part.span.service, MAX_CHARS),
            name(part.span),
            shorten(&explanation.label_part(part), MAX_CHARS),
            to_ms(part.micros),
            to_ms(part.span.start.0 - timeline.extent.start),
            part.span.duration_micros().map(to_ms),
        ]
    });
    let names = ["row", "service", "span", "part", "critical_ms", "start_ms", "duration_ms"];
    let mut failed: Vec<_> = trace.spans.iter().filter(|span| span.is_failed).collect();
    failed.sort_by_key(|span| Reverse(span.depth));
    let errors = failed.iter().take(MAX_ROWS / 2).map(|span| {
        let error = span.attributes().find_error().map(|text| shorten(text, 2 * MAX_CHARS));
        row![span.position, shorten(span.service, MAX_CHARS), name(span), error]
    });
    let errors = build_table(["row", "service", "span", "error"], errors);
    vec![
        to_result("Critical path, longest first", build_table(names, path), parts.len()),
        to_result("Failed spans, deepest first", errors, failed.len()),
    ]
}
