//! Says in words what a figure shows. Every value is a sample within the figure's time.

use super::selection::{Extremes, ShownLine};
use crate::inline::axis::TimeAxis;
use evidence::display::{format_count, format_tick, format_value};
use evidence::reading::Course;
use evidence::reading::onset::Sample;
use evidence::time::Micros;

/// Further gaps are only counted.
const MAX_LISTED_GAPS: usize = 2;

/// Times have their date if the figure covers more than one day.
#[derive(Clone, Copy)]
pub(super) struct TimeFormat {
    has_date: bool,
}

impl TimeFormat {
    pub fn new(axis: TimeAxis) -> Self {
        Self { has_date: to_time(axis.start).day() != to_time(axis.end).day() }
    }

    pub fn format(self, millis: i64) -> String {
        if self.has_date { to_time(millis).day_time() } else { to_time(millis).clock() }
    }

    pub(crate) fn format_span(self, span: TimeAxis) -> String {
        format!("from {} to {}", self.format(span.start), self.format(span.end))
    }
}

fn to_time(millis: i64) -> Micros {
    Micros::from_secs(millis.div_euclid(1_000))
}

/// A value of a line. An axis never turns seconds into minutes or hours, so neither does this.
pub(super) fn format_on_axis(value: f64, unit: &str) -> String {
    let is_time = matches!(unit, "s" | "ms" | "µs" | "ns");
    if is_time && value != 0.0 { format_tick(value, unit) } else { format_value(value, unit) }
}

/// `None` without samples.
pub(super) fn describe_line(
    shown: &ShownLine,
    gaps: &[TimeAxis],
    unit: &str,
    times: TimeFormat,
) -> Option<String> {
    let name = if shown.line.name.is_empty() { "The value" } else { shown.line.label() };
    let extremes = Extremes::of(&shown.line)?;
    let to_sample =
        |(at, value): (i64, f64)| Sample { at: Micros(at.saturating_mul(1_000)), value };
    let step = shown.change.and_then(|change| change.step);
    let course = Course::new(shown.line.samples().map(to_sample), step)?;
    let format_sample = |sample: Sample| format_on_axis(sample.value, unit);
    let format_time = |at: Micros| times.format(at.millis());
    let [low, high] =
        [extremes.lowest, extremes.highest].map(|(_, value)| format_on_axis(value, unit));
    let mut text = if extremes.spread() > 0.0 && low == high {
        let (start, end) = (shown.line.samples().next()?.0, shown.line.samples().next_back()?.0);
        format!("{name} stayed near {low} {}.", times.format_span(TimeAxis { start, end }))
    } else if extremes.spread() > 0.0 && !shown.is_subject {
        format!("{name} ranged from {low} to {high}.")
    } else {
        format!("{name} {}.", course.describe(format_sample, format_time))
    };
    let stated: Vec<String> = course.list_samples().map(format_sample).collect();
    for dot in shown.dots.iter().copied().map(to_sample) {
        let value = format_sample(dot);
        if !stated.contains(&value) {
            text.push_str(&format!(" It was {value} at {}.", format_time(dot.at)));
        }
    }
    text.push_str(&describe_gaps(gaps, times));
    Some(text)
}

/// Empty, or a sentence with a space before it.
pub(super) fn describe_gaps(gaps: &[TimeAxis], times: TimeFormat) -> String {
    match gaps.len() {
        0 => String::new(),
        1..=MAX_LISTED_GAPS => {
            let spans: Vec<String> = gaps.iter().map(|gap| times.format_span(*gap)).collect();
            format!(" It has no data {}.", spans.join(" or "))
        }
        count => format!(" It has {}.", format_count(count, "gap")),
    }
}
