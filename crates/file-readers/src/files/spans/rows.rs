//! Spans as the rows of a table, for calculations and checked numbers.

use super::timing::{is_operation, measure_own_time, measure_waiting, to_ms};
use crate::files::report::row;
use evidence::display::shorten;
use evidence::reading::{Cell, Column, ColumnRole};
use evidence::telemetry::FieldRole;
use evidence::traces::{MAX_NAME_CHARS, Span, Trace, Traces};
use std::collections::HashMap;
use std::ops::Range;

pub const SPAN_COLUMNS: [&str; 14] = [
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

/// In milliseconds. An unknown time is an empty cell.
struct Times {
    duration: Option<f64>,
    own: Option<f64>,
    waiting: Option<f64>,
}

/// Where a span ran. Each value has the rank of its attribute's name, and the lowest wins.
#[derive(Clone, Copy, Default)]
struct Instance<'a> {
    pod: Option<(usize, &'a str)>,
    version: Option<(usize, &'a str)>,
}

/// Finds the [`Instance`] of each span. Names and processes repeat, and ranking is slow.
#[derive(Default)]
struct Instances<'a> {
    ranks: HashMap<&'a str, Ranks>,
    of_process: HashMap<Range<usize>, Instance<'a>>,
}

/// How well an attribute's name fits each role.
#[derive(Clone, Copy)]
struct Ranks {
    pod: Option<usize>,
    version: Option<usize>,
}

pub fn list_span_rows(traces: &Traces) -> impl Iterator<Item = [Cell; 14]> {
    let mut instances = Instances::default();
    map_spans(traces, move |trace, span| {
        let format_id = |span: &Span<'_>| format!("{:016x}", span.id);
        let times = Times::measure(trace, span);
        let instance = instances.find(span);
        row![
            span.position,
            span.start,
            format!("{:032x}", trace.id),
            format_id(span),
            trace.find_parent(span).map(format_id),
            span.service,
            span.name,
            span.kind.as_str(),
            times.duration,
            times.own,
            times.waiting,
            u32::from(span.is_failed),
            to_name(instance.pod),
            to_name(instance.version),
        ]
    })
}

/// The numbers that a claim may quote: the columns, and each row with its number.
pub fn list_span_times(traces: &Traces) -> (Vec<Column>, impl Iterator<Item = ([Cell; 7], u32)>) {
    let keys =
        ["line", "service", "operation", "pod"].map(|name| Column::new(name, ColumnRole::Key));
    let values =
        ["duration_ms", "own_ms", "waiting_ms"].map(|name| Column::new(name, ColumnRole::Value));
    let mut instances = Instances::default();
    let rows = map_spans(traces, move |trace, span| {
        let Times { duration, own, waiting } = Times::measure(trace, span);
        let pod = to_name(instances.find(span).pod);
        (row![span.position, span.service, span.name, pod, duration, own, waiting], span.position)
    });
    (keys.into_iter().chain(values).collect(), rows)
}

/// The span's `pod` and `version` as in its row, where it has them.
pub fn list_instance_fields(span: &Span<'_>) -> Vec<(String, String)> {
    let Instance { pod, version } = Instances::default().find(span);
    let fields = [("pod", pod), ("version", version)].into_iter();
    fields.filter_map(|(name, ranked)| Some((name.to_owned(), to_name(ranked)?))).collect()
}

/// Converts one span at a time, so that a reader at its limit can stop within a large trace.
fn map_spans<'a, T>(
    traces: &'a Traces,
    mut convert: impl FnMut(&Trace<'a>, &Span<'a>) -> T,
) -> impl Iterator<Item = T> {
    let mut traces = traces.iter();
    let mut current = traces.next();
    let mut index = 0;
    std::iter::from_fn(move || {
        if index == current.as_ref()?.spans.len() {
            current = traces.next();
            index = 0;
        }
        let trace = current.as_ref()?;
        let span = trace.spans.get(index)?;
        index += 1;
        Some(convert(trace, span))
    })
}

fn to_name(ranked: Option<(usize, &str)>) -> Option<String> {
    ranked.map(|(_, name)| shorten(name, MAX_NAME_CHARS))
}

impl Times {
    fn measure(trace: &Trace<'_>, span: &Span<'_>) -> Self {
        let own = if is_operation(trace, span) { measure_own_time(trace, span) } else { None };
        Self {
            duration: span.duration_micros().map(to_ms),
            own: own.map(to_ms),
            waiting: measure_waiting(trace, span).map(to_ms),
        }
    }
}

impl<'a> Instances<'a> {
    fn find(&mut self, span: &Span<'a>) -> Instance<'a> {
        let attributes = span.attributes();
        let process = attributes.identify_process();
        let of_process = self.of_process.get(&process).copied().unwrap_or_else(|| {
            let instance = self.improve(Instance::default(), attributes.list_of_process());
            self.of_process.insert(process, instance);
            instance
        });
        self.improve(of_process, attributes.list_own())
    }

    fn improve(
        &mut self,
        mut best: Instance<'a>,
        attributes: impl Iterator<Item = (&'a str, &'a str)>,
    ) -> Instance<'a> {
        for (key, value) in attributes {
            let ranks = *self.ranks.entry(key).or_insert_with(|| Ranks {
                pod: FieldRole::Pod.rank(key),
                version: FieldRole::Version.rank(key),
            });
            let choose = |known: Option<(usize, &'a str)>, rank: Option<usize>| {
                known.into_iter().chain(rank.map(|rank| (rank, value))).min()
            };
            best = Instance {
                pod: choose(best.pod, ranks.pod),
                version: choose(best.version, ranks.version),
            };
        }
        best
    }
}
