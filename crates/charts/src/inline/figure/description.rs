//! Says in words what a figure shows. Every value is a sample within the figure's time.

use super::selection::{Change, Extremes, ShownLine};
use crate::inline::axis::TimeAxis;
use crate::model::Sample;
use evidence::display::{format_count, format_tick, format_value};
use evidence::reading::ShiftKind;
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
    let first = shown.line.samples().next()?;
    let last = shown.line.samples().next_back()?;
    let [low, high] =
        [extremes.lowest, extremes.highest].map(|(_, value)| format_on_axis(value, unit));
    let format_sample =
        |(at, value): Sample| format!("{} at {}", format_on_axis(value, unit), times.format(at));
    if first.0 == last.0 {
        return Some(format!("{name} was {}.", format_sample(first)));
    }
    let span = times.format_span(TimeAxis { start: first.0, end: last.0 });
    let mut text = if low == high {
        let nearness = if extremes.spread() == 0.0 { "at" } else { "near" };
        format!("{name} stayed {nearness} {low} {span}.")
    } else if shown.is_subject {
        let change = shown.change.map(|change| describe_change(change, times)).unwrap_or_default();
        // The first and the last value are given anyway.
        let mut given = vec![format_on_axis(first.1, unit), format_on_axis(last.1, unit)];
        let mut parts = Vec::new();
        let named = [("had a high of", extremes.highest), ("had a low of", extremes.lowest)];
        for (verb, sample) in named.into_iter().chain(shown.dots.iter().map(|dot| ("was", *dot))) {
            let value = format_on_axis(sample.1, unit);
            if !given.contains(&value) {
                given.push(value);
                parts.push(format!("{verb} {}, ", format_sample(sample)));
            }
        }
        format!(
            "{name} was {}{change}. It {}{}was {}.",
            format_sample(first),
            parts.concat(),
            if parts.is_empty() { "" } else { "and " },
            format_sample(last)
        )
    } else {
        format!("{name} ranged from {low} to {high}.")
    };
    text.push_str(&describe_gaps(gaps, times));
    Some(text)
}

fn describe_change(change: Change, times: TimeFormat) -> String {
    let began = times.format(change.began);
    let when = match change.kind {
        ShiftKind::Trend => String::new(),
        ShiftKind::Ramp | ShiftKind::Uneven => format!(" starting at {began}"),
        _ => format!(" at {began}"),
    };
    format!(" and {}{when}", change.verb)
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
