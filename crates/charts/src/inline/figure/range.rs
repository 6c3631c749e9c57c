//! Chooses the time that a figure covers, and finds the gaps in it.
//!
//! It starts a little before the first thing of interest: a key time of the incident, the change of a
//! subject, or a cited extreme. Once the incident is over, it ends a little after the last. A key time
//! just outside the data stays in view, and so does the stop of data that ends early. Without a trigger or
//! an onset, it is not known which data is normal, so all of it is kept.
//!
//! For example, a query covers 01:00 to 03:32, and the trigger is at 03:22. The ten minutes from there
//! get a lead of two, so the figure starts at 03:20.

use super::FigureOptions;
use super::selection::{Extremes, ShownLine};
use crate::crop::find_step;
use crate::inline::axis::TimeAxis;
use crate::model::Line;
use evidence::reading::ShiftKind;
use evidence::time::{Micros, Window};

/// How much time is shown before the first moment of interest, as a percentage of the time after
/// that moment. This lead-in shows the normal level.
const LEAD_PERCENT: i64 = 20;
/// The shortest lead-in, in query steps. It is also the shortest distance between samples that
/// counts as a gap rather than a late sample.
const MIN_STEPS: i64 = 3;
/// A shorter gap at either end of a query can be ingestion delay.
const MIN_EDGE_GAP_MILLIS: i64 = 60_000;
/// A rate takes up to five minutes to show a recovery.
const MIN_TAIL_MILLIS: i64 = 300_000;
/// How far outside the data a key time may be, as a share of the data's length.
const REACH_PERCENT: i64 = 50;
/// The room for a mark at an edge, and for the name of a final gap.
const MARGIN_PERCENT: i64 = 5;
const FINAL_GAP_PERCENT: i64 = 15;

pub(super) fn list_key_times(options: &FigureOptions) -> impl Iterator<Item = i64> {
    let times = options.times;
    let all = [times.trigger, times.impact_began, times.alert, times.fix, times.impact_ended];
    let edges = options.periods.iter().flat_map(|period| [Some(period.began), period.ended]);
    let edges = edges.chain([options.impact_span.map(|span| span.end)]);
    all.into_iter().chain(edges).flatten().chain(options.fixes.iter().copied()).map(Micros::millis)
}

/// `window` is the time that was queried. `None` without samples.
pub(super) fn choose_range(
    shown: &[ShownLine],
    window: Window,
    options: &FigureOptions,
) -> Option<TimeAxis> {
    let sample_times = || shown.iter().flat_map(|one| one.line.samples()).map(|(at, _)| at);
    let data = TimeAxis { start: sample_times().min()?, end: sample_times().max()? };
    let steps = MIN_STEPS * measure_step(shown);
    let length = (data.end - data.start).max(steps);
    let share = |percent: i64| length * percent / 100;

    let reach = data.start - share(REACH_PERCENT)..=data.end + share(REACH_PERCENT);
    let key_times: Vec<i64> = list_key_times(options).filter(|at| reach.contains(at)).collect();
    let mut range = data;
    let is_in_data = |at: &i64| (data.start..data.end).contains(at);
    let is_start_known = options.times.trigger.is_some() || !options.list_periods().is_empty();
    if is_start_known && key_times.iter().any(is_in_data) {
        let of_lines = shown.iter().flat_map(|one| list_moments(one, data));
        let starts =
            options.episodes.iter().map(|episode| episode.began.millis()).filter(is_in_data);
        let marked = options.labelled_times.iter().map(|time| time.at.millis()).filter(is_in_data);
        let moments: Vec<i64> =
            key_times.iter().copied().chain(of_lines).chain(starts).chain(marked).collect();
        let first = *moments.iter().min()?;
        let last = *moments.iter().max()?;
        if options.is_over() {
            range.end = data.end.min(last + ((last - first) / 2).max(MIN_TAIL_MILLIS).max(steps));
        }
        range.start = data.start.max(first - ((range.end - first) * LEAD_PERCENT / 100).max(steps));
    }
    if range.end == data.end && window.end.millis() - data.end > steps.max(MIN_EDGE_GAP_MILLIS) {
        let room = (range.end - range.start) * FINAL_GAP_PERCENT / 100;
        range.end = window.end.millis().min(data.end + room);
    }
    let margin = (range.end - range.start) * MARGIN_PERCENT / 100;
    for at in key_times {
        if at < range.start {
            range.start = at - margin;
        } else if at > range.end {
            range.end = at + margin;
        }
    }
    Some(range)
}

/// The times of a line that must stay in view: its marked extremes, the dots at times that the claim
/// gives, and its change. Other marked values, such as the normal level, could have been sampled at any
/// time, so they do not count. A trend extends to the end of the data.
fn list_moments(shown: &ShownLine, data: TimeAxis) -> Vec<i64> {
    let extremes = Extremes::of(&shown.line);
    let is_extreme =
        |value: f64| extremes.is_some_and(|own| value >= own.highest.1 || value <= own.lowest.1);
    let dots = shown.dots.iter().filter(|(_, value)| is_extreme(*value));
    let mut moments: Vec<i64> = dots.map(|(at, _)| *at).collect();
    moments.extend(&shown.claimed_times);
    if let Some(change) = shown.change {
        moments.push(change.began);
        moments.extend(if change.kind == ShiftKind::Trend { Some(data.end) } else { change.until });
    }
    moments
}

/// In milliseconds. Zero if no line has two samples in a row.
pub(super) fn measure_step(shown: &[ShownLine]) -> i64 {
    let steps = shown.iter().map(|one| find_step(std::slice::from_ref(&one.line)) / 1_000);
    steps.filter(|step| *step > 0).min().unwrap_or(0)
}

/// The intervals of `within`, a part of the `queried` time, in which a line has no samples, in time order.
pub(super) fn list_gaps(
    line: &Line,
    within: TimeAxis,
    queried: TimeAxis,
    step: i64,
) -> Vec<TimeAxis> {
    let mut gaps = Vec::new();
    let mut start = within.start;
    for segment in line.segments() {
        if let (Some((first, _)), Some((last, _))) = (segment.first(), segment.last()) {
            gaps.push(TimeAxis { start, end: *first });
            start = *last;
        }
    }
    gaps.push(TimeAxis { start, end: within.end });
    let is_delay = |gap: &TimeAxis| {
        gap.end == within.end && queried.end - gap.start < MIN_EDGE_GAP_MILLIS
            || gap.start == within.start && gap.end - queried.start < MIN_EDGE_GAP_MILLIS
    };
    gaps.retain(|gap| step > 0 && gap.end - gap.start >= MIN_STEPS * step && !is_delay(gap));
    gaps
}
