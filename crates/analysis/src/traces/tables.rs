//! Traces as tables, for agents and calculations.

use super::timing::{is_entry, measure_own_time, measure_waiting, to_ms};
use super::waterfall::{Layout, name_span};
use crate::report::{build_table, row};
use api::analyses::ResultTable;
use api::traces::{Change, Operation};
use evidence::display::shorten;
use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::telemetry::{ERROR_KEYS, FieldRole};
use evidence::traces::{Span, Trace, Traces};
use std::collections::HashMap;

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
    ];
    let rows = operations.iter().take(MAX_ROWS).map(|it| {
        let (now, before) = (&it.window, &it.baseline);
        row![
            shorten(&it.service, MAX_CHARS),
            shorten(&it.name, MAX_CHARS),
            it.change.map(Change::label),
            it.slow_caller,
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
            shorten(&it.differences.join("; "), 3 * MAX_CHARS),
            it.examples.first().filter(|_| now.calls > 0).map(|example| example.row),
        ]
    });
    to_result("Where the time went (medians)", build_table(names, rows), operations.len())
}

pub(super) fn tabulate_trace(layout: &Layout<'_, '_>) -> Vec<ResultTable> {
    let trace = layout.trace;
    let name = |span: &Span<'_>| shorten(&name_span(trace, span), MAX_CHARS);
    let path = layout.parts.iter().take(MAX_ROWS).map(|part| {
        let (span, kind) = (part.span, shorten(&part.describe(), MAX_CHARS));
        let times = [part.micros, span.start.0 - trace.root().start.0, span.micros()].map(to_ms);
        let service = shorten(span.service, MAX_CHARS);
        row![span.position, service, name(span), kind, times[0], times[1], times[2]]
    });
    let names = ["row", "service", "span", "part", "critical_ms", "start_ms", "duration_ms"];
    let mut failed: Vec<_> = trace.spans.iter().filter(|span| span.is_failed).collect();
    failed.sort_by_key(|span| std::cmp::Reverse(span.depth));
    let errors = failed.iter().take(MAX_ROWS / 2).map(|span| {
        let error = span.find_attribute(&ERROR_KEYS).map(|text| shorten(text, 2 * MAX_CHARS));
        row![span.position, shorten(span.service, MAX_CHARS), name(span), error]
    });
    let errors = build_table(["row", "service", "span", "error"], errors);
    vec![
        to_result("Critical path, longest first", build_table(names, path), layout.parts.len()),
        to_result("Failed spans, deepest first", errors, failed.len()),
    ]
}

pub(crate) const SPAN_COLUMNS: [&str; 14] = [
    "line",
    "time",
    "trace_id",
    "span_id",
    "parent_id",
    "service",
    "operation",
    "kind",
    "duration_ms",
    "own_ms",
    "waiting_ms",
    "failed",
    "pod",
    "version",
];

/// The ranks of an attribute's name as the pod and as the version. Names repeat, and ranking is slow.
type Ranks<'a> = HashMap<&'a str, [Option<usize>; 2]>;

pub(crate) fn list_span_rows(traces: &Traces) -> impl Iterator<Item = [Cell; 14]> {
    let mut ranks = Ranks::new();
    traces.iter().flat_map(move |trace| {
        trace.spans.iter().map(|span| to_row(&trace, span, &mut ranks)).collect::<Vec<_>>()
    })
}

/// The numbers that a claim may quote: the columns, and each row with its number.
pub(crate) fn list_span_times(
    traces: &Traces,
) -> (Vec<Column>, impl Iterator<Item = ([Cell; 6], u32)>) {
    let keys = ["line", "service", "operation"].map(|name| Column::new(name, ColumnRole::Key));
    let values =
        ["duration_ms", "own_ms", "waiting_ms"].map(|name| Column::new(name, ColumnRole::Value));
    let rows = traces.iter().flat_map(|trace| {
        let rows = trace.spans.iter().map(|span| {
            let [duration, own, waiting] = measure(&trace, span);
            (row![span.position, span.service, span.name, duration, own, waiting], span.position)
        });
        rows.collect::<Vec<_>>()
    });
    ([keys, values].concat(), rows)
}

/// The duration, own time and waiting, in milliseconds.
fn measure(trace: &Trace<'_>, span: &Span<'_>) -> [Option<f64>; 3] {
    let own = is_entry(trace, span).then(|| measure_own_time(trace, span));
    [Some(span.micros()), own, measure_waiting(trace, span)].map(|micros| micros.map(to_ms))
}

fn to_row<'a>(trace: &Trace<'a>, span: &Span<'a>, ranks: &mut Ranks<'a>) -> [Cell; 14] {
    let format_id = |span: &Span<'_>| format!("{:016x}", span.id);
    let mut best: [Option<(usize, &str)>; 2] = [None; 2];
    for (key, value) in span.list_attributes() {
        let rank = || [FieldRole::Pod, FieldRole::Version].map(|role| role.rank(key));
        for (best, rank) in best.iter_mut().zip(*ranks.entry(key).or_insert_with(rank)) {
            *best = (*best).into_iter().chain(rank.map(|rank| (rank, value))).min();
        }
    }
    let [pod, version] = best.map(|best| best.map(|(_, value)| value));
    let [duration, own, waiting] = measure(trace, span);
    row![
        span.position,
        span.start,
        format!("{:032x}", trace.id),
        format_id(span),
        trace.find_parent(span).map(format_id),
        span.service,
        span.name,
        span.kind.as_str(),
        duration,
        own,
        waiting,
        u32::from(span.is_failed),
        pod,
        version,
    ]
}
