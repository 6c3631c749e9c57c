//! Draws the duration of traces over time.

use evidence::display::format_latency;
use evidence::time::{Micros, Window};
use evidence::traces::{Span, Trace};
use file_readers::files::spans::timeline::Timeline;
use service_types::traces::{SCATTER_SIZE, Scatter};

/// More dots only darken the chart.
const MAX_DOTS: usize = 3_000;
/// Shorter traces are drawn at the bottom of the logarithmic axis.
const MIN_MICROS: i64 = 100;
/// The axis of an empty chart, in powers of ten microseconds: from 1 ms to 1 s.
const DEFAULT_DECADES: std::ops::Range<u32> = 3..6;

/// What charts and lists need to know about a trace.
#[derive(Clone, Copy)]
pub(super) struct TraceSummary {
    pub id: u128,
    /// That of its main root.
    pub start: Micros,
    /// Until its last span ends. `None` if no span has an end.
    pub micros: Option<i64>,
    /// Whether one of its roots failed.
    pub is_failed: bool,
}

impl TraceSummary {
    pub fn new(trace: &Trace<'_>) -> Self {
        let root = trace.root();
        let is_failed_root =
            |span: &Span<'_>| span.is_failed && span.parent.is_none() && !span.is_orphan;
        Self {
            id: trace.id,
            start: root.start,
            micros: Timeline::new(trace).duration_micros(),
            is_failed: root.is_failed || trace.spans.iter().any(is_failed_root),
        }
    }
}

pub(super) fn draw_scatter(traces: &[TraceSummary], window: Window) -> Scatter {
    let inside = traces.iter().filter(|trace| (window.start..=window.end).contains(&trace.start));
    let dots = inside.filter_map(|trace| Some((trace, trace.micros?.max(MIN_MICROS))));
    let decades = dots.clone().map(|(_, micros)| micros.ilog10());
    let low = decades.clone().min().unwrap_or(DEFAULT_DECADES.start);
    let high = decades.max().map_or(DEFAULT_DECADES.end, |decade| decade + 1);
    // The traces are in the order of their IDs, so every nth is a fair sample.
    let stride = traces.len().div_ceil(MAX_DOTS).max(1);
    // SVG paths, with a line of no length for each dot.
    let mut succeeded = String::new();
    let mut failed = String::new();
    for (trace, micros) in dots.step_by(stride) {
        let length = (window.end.0 - window.start.0).max(1);
        let x = (trace.start.0 - window.start.0) as f64 / length as f64;
        let y = (f64::from(high) - (micros as f64).log10()) / f64::from(high - low);
        let path = if trace.is_failed { &mut failed } else { &mut succeeded };
        path.push_str(&format!("M{:.0},{:.0}h0", x * SCATTER_SIZE, y * SCATTER_SIZE));
    }
    let label = |decade: u32| format_latency(10_f64.powf(f64::from(decade)) / 1000.0);
    let ticks = (low..=high).rev().map(label).collect();
    Scatter { window, ticks, points: [succeeded, failed], stride }
}
