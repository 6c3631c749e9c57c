//! Selects the traces of a window and of a baseline, and describes their comparison.

use super::compare::{Side, compare};
use super::dataset::Dataset;
use super::timing::{find_critical_path, is_entry, list_parts, to_ms};
use crate::selection::invalid_parameter;
use api::analyses::Params;
use api::changes::Windows;
use api::error::ApiError;
use api::traces::{Change, NAME, Operation, Overview, SCATTER_SIZE, Scatter, TraceRow};
use evidence::display::{format_count, format_grouped, format_latency, shorten};
use evidence::time::{Micros, TimeContext, Window};
use evidence::traces::{Search, Span, Trace};
use std::collections::{BTreeMap, BTreeSet};

/// With fewer traces on a side, even a complete separation is hardly significant.
const MIN_TRACES: usize = 10;
const MAX_DOTS: usize = 3_000;
const MAX_TRACE_ROWS: usize = 50;
const MAX_OPERATIONS: usize = 200;
const MAX_NAMES: usize = 100;

pub(super) struct Selection {
    windows: Windows,
    /// Applies to both sides.
    filter: Search,
    is_halved: bool,
}

pub(super) struct Comparison {
    pub overview: Overview,
    pub has_enough_data: bool,
    pub headline: String,
    pub coverage: String,
    pub warnings: Vec<String>,
}

impl Selection {
    pub fn of(dataset: &Dataset) -> Self {
        let windows = dataset.windows.unwrap_or_else(|| dataset.halve());
        Self { windows, filter: Search::default(), is_halved: dataset.windows.is_none() }
    }

    pub fn resolve(
        dataset: &Dataset,
        healthy: Option<&Dataset>,
        params: &Params,
        times: &TimeContext,
    ) -> Result<Self, ApiError> {
        let Self { mut windows, mut filter, mut is_halved } = Self::of(dataset);
        if let Some(healthy) = healthy {
            windows = Windows { baseline: healthy.extent, incident: dataset.extent };
            is_halved = false;
        }
        let parse = |names: [&str; 2], extent: Window| -> Result<Option<Window>, ApiError> {
            let [from, to] = names.map(|name| params.get(name));
            let or = |text: &str, at: Micros| {
                if text.trim().is_empty() { at.rfc3339() } else { text.to_owned() }
            };
            if from.trim().is_empty() && to.trim().is_empty() {
                return Ok(None);
            }
            let times = times.clone().with_latest(extent.end.plus_secs(3_600));
            Ok(Some(times.parse_window(&or(&from, extent.start), &or(&to, extent.end))?))
        };
        if let Some(incident) = parse(["window_from", "window_to"], dataset.extent)? {
            if std::mem::take(&mut is_halved) {
                let is_first = incident.start <= dataset.extent.start;
                windows.baseline.end = if is_first { dataset.extent.end } else { incident.start };
            }
            windows.incident = incident;
        }
        let baseline = parse(["healthy_from", "healthy_to"], healthy.unwrap_or(dataset).extent)?;
        windows.baseline = baseline.unwrap_or(windows.baseline);
        for name in ["service", "operation", "min", "error"] {
            let value = params.get(name);
            if !value.trim().is_empty() {
                let set = filter.set(name, value.trim());
                set.map_err(|why| invalid_parameter("the filter", NAME, &why))?;
            }
        }
        Ok(Self { windows, filter, is_halved: is_halved && baseline.is_none() })
    }

    /// A trace belongs to the window in which its root starts, and never to both sides.
    pub fn compare(&self, dataset: &Dataset, healthy: Option<&Dataset>) -> Comparison {
        let Windows { baseline, incident } = self.windows;
        let starts_in = |window: Window, trace: &Trace<'_>| {
            (window.start..window.end).contains(&trace.root().start)
        };
        let mut all: Vec<_> = dataset.traces.iter().collect();
        let names = list_names(&all);
        all.retain(|trace| self.filter.matches(trace));
        let scatter = draw_scatter(&all, dataset.extent);
        let (selected, mut others): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|trace| starts_in(incident, trace));
        if let Some(healthy) = healthy {
            others = healthy.traces.iter().filter(|trace| self.filter.matches(trace)).collect();
        }
        others.retain(|trace| starts_in(baseline, trace));
        let (counts, traces) = ([others.len(), selected.len()], list_slowest(&selected));
        let failed = selected.iter().filter(|trace| trace.root().is_failed).count();
        let is_partial = |it: &&Trace<'_>| it.spans.iter().any(|span| span.is_orphan);
        let partial = selected.iter().chain(&others).filter(is_partial).count();
        let mut operations = compare(&[
            Side { evidence: healthy.unwrap_or(dataset).id, traces: others },
            Side { evidence: dataset.id, traces: selected },
        ]);
        let datasets = || healthy.into_iter().chain([dataset]);
        let mut warnings: Vec<_> = datasets().flat_map(|it| it.traces.missing.clone()).collect();
        let has_enough_data = counts.iter().all(|count| *count >= MIN_TRACES);
        let headline = if !has_enough_data {
            operations.iter_mut().for_each(|operation| operation.change = None);
            format!("Not enough data: a comparison needs {MIN_TRACES} traces on each side.")
        } else {
            warnings.extend(self.is_halved.then(|| {
                "The onset is not within these traces, so their second half is compared with the first.".to_owned()
            }));
            write_headline(&operations)
        };
        if operations.len() > MAX_OPERATIONS {
            let total = format_grouped(operations.len() as u64);
            warnings
                .push(format!("Only the first {MAX_OPERATIONS} of {total} operations are listed."));
            operations.truncate(MAX_OPERATIONS);
        }
        let mut coverage = vec![format!(
            "{} of {} against {} of {}.",
            format_count(format_grouped(counts[1] as u64), "trace"),
            incident.text(),
            format_grouped(counts[0] as u64),
            baseline.text()
        )];
        coverage.extend(datasets().find_map(|it| it.traces.describe_sample()));
        let conditions = [&dataset.search, &self.filter].into_iter();
        let conditions = conditions.filter(|search| **search != Search::default());
        coverage.extend(conditions.map(|search| format!("Only traces with {search}.")));
        coverage.extend(
            (partial > 0)
                .then(|| format!("Spans are missing from {}.", format_count(partial, "trace"))),
        );
        let windows = self.windows;
        let overview = Overview { windows, counts, failed, names, scatter, operations, traces };
        Comparison { overview, has_enough_data, headline, coverage: coverage.join(" "), warnings }
    }
}

fn write_headline(operations: &[Operation]) -> String {
    let Some((first, change)) = operations.first().and_then(|it| Some((it, it.change?))) else {
        return "No operation is clearly slower or fails more often than in the baseline.".into();
    };
    let Operation { service, baseline, window, .. } = first;
    let name = shorten(&first.name, 100);
    let time = |ms: Option<f64>| format_latency(ms.unwrap_or(0.0));
    let sentence = match change {
        Change::OwnTime => format!(
            "{service} spends {} of its own in {name}, against {} in the baseline.",
            time(window.own_ms),
            time(baseline.own_ms)
        ),
        Change::Waiting => format!(
            "Callers wait {} for {name}, which {service} measures at {}.",
            time(window.waiting_ms),
            time(window.callee_ms)
        ),
        Change::CallTime => format!(
            "Calls to {service} ({name}) take {}, against {} in the baseline.",
            time(window.caller_ms),
            time(baseline.caller_ms)
        ),
        Change::Failures => format!(
            "{} of {} to {service} ({name}) failed, against {} of {} in the baseline.",
            format_grouped(window.failed as u64),
            format_count(window.calls, "call"),
            format_grouped(baseline.failed as u64),
            format_grouped(baseline.calls as u64)
        ),
        other => format!("{service} {name}: {}.", other.label()),
    };
    match &first.slow_caller {
        Some(caller) => format!("Most calls to and from {caller} wait longer. {sentence}"),
        None => sentence,
    }
}

fn list_names(traces: &[Trace<'_>]) -> Vec<(String, Vec<String>)> {
    let mut names: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for trace in traces {
        for span in trace.spans.iter().filter(|span| is_entry(trace, span)) {
            names.entry(span.service).or_default().insert(span.name);
        }
    }
    let to_owned = |(service, own): (&str, BTreeSet<&str>)| {
        (service.to_owned(), own.into_iter().take(MAX_NAMES).map(str::to_owned).collect())
    };
    names.into_iter().take(MAX_NAMES).map(to_owned).collect()
}

fn list_slowest(traces: &[Trace<'_>]) -> Vec<TraceRow> {
    let mut slowest: Vec<_> = traces.iter().collect();
    slowest.sort_by_key(|trace| std::cmp::Reverse(trace.root().micros()));
    let to_row = |trace: &Trace<'_>| {
        let (root, parts) = (trace.root(), list_parts(trace, &find_critical_path(trace)));
        TraceRow {
            row: root.position,
            at: root.start,
            service: root.service.to_owned(),
            name: shorten(root.name, 200),
            duration_ms: to_ms(root.micros()),
            is_failed: root.is_failed,
            main_part: parts.first().map(|part| part.describe()).unwrap_or_default(),
            spans: trace.spans.len(),
        }
    };
    slowest.into_iter().take(MAX_TRACE_ROWS).map(to_row).collect()
}

fn draw_scatter(traces: &[Trace<'_>], window: Window) -> Scatter {
    let roots = traces.iter().map(Trace::root);
    let roots = roots.filter(|root| (window.start..=window.end).contains(&root.start));
    let to_decades = |root: &Span<'_>| root.micros().max(100).ilog10();
    let low = roots.clone().map(to_decades).min().unwrap_or(3);
    let high = roots.clone().map(to_decades).max().unwrap_or(5) + 1;
    // The traces are in the order of their IDs, so every nth is a fair sample.
    let stride = traces.len().div_ceil(MAX_DOTS).max(1);
    let draw = |root: &Span<'_>| {
        let x =
            (root.start.0 - window.start.0) as f64 / (window.end.0 - window.start.0).max(1) as f64;
        let y = (f64::from(high) - (root.micros().max(100) as f64).log10()) / f64::from(high - low);
        format!("M{:.0},{:.0}h0", x * SCATTER_SIZE, y * SCATTER_SIZE)
    };
    let points = [false, true].map(|is_failed| {
        roots.clone().step_by(stride).filter(|it| it.is_failed == is_failed).map(draw).collect()
    });
    let label = |decade: u32| format_latency(10_f64.powf(f64::from(decade) - 3.0));
    Scatter { window, ticks: (low..=high).rev().map(label).collect(), points, stride }
}
