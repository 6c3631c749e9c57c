//! Series of 0 and 1 as lanes, with the markers above them and the times below.

use super::axis::{NAME_WIDTH, TimeAxis, measure, strip_series_names};
use super::shapes::{stretch_paths, trace_rectangle};
use super::{draw_svg, wrap_legend};
use crate::binary::{KEY, is_set};
use crate::model::{Line, TimeMarker};
use ledger::rules::episodes::Episode;
use safe_html::{Html, format_html};

/// In pixels.
const HEIGHT: f64 = 16.0;
const BAR_TOP: f64 = 2.0;
const NAME_PADDING: f64 = 12.0;
/// In percent of the width, so that a single sample is visible.
const MIN_INTERVAL: f64 = 1.5;

/// Consecutive samples with the same value. Its ends are in percent of the width.
pub(super) struct Interval {
    pub from: f64,
    pub to: f64,
    pub is_set: bool,
}

/// `markers` are within the axis, in time order.
pub(super) fn draw_lanes(
    axis: TimeAxis,
    lines: &[Line],
    markers: &[TimeMarker],
    episodes: &[Episode],
) -> Html {
    let names = lines.iter().map(Line::label).collect();
    let names = strip_series_names(names, NAME_WIDTH);
    let name_width = names.iter().copied().map(measure).fold(0.0, f64::max) + NAME_PADDING;
    let rules: Html = markers.iter().map(|marker| marker.draw_rule(axis, -3.0, HEIGHT)).collect();
    let strips = axis.draw_episodes(episodes, BAR_TOP - 1.0);
    let no_strips = Html::default();
    let draw = |(position, (line, name)): (usize, (&Line, &str))| {
        draw_lane(axis, line, name, if position == 0 { &strips } else { &no_strips }, &rules)
    };
    let lanes: Html = lines.iter().zip(names).enumerate().map(draw).collect();
    format_html!(
        "<div class=\"lanes binary\" data-range=\"{} {}\" style=\"--name:min({name_width:.0}px,40cqw)\">\
         <div class=\"lane lane-head\"><div class=\"lane-markers\">{}</div></div>\
         <ul>{lanes}</ul><div class=\"lane lane-axis\" aria-hidden=\"true\"><div class=\"chart\">\
         <svg width=\"100%\" height=\"20\">{}</svg></div></div>{}</div>",
        axis.start,
        axis.end,
        axis.draw_marker_labels(markers),
        axis.draw_ticks(-3.0),
        wrap_legend(std::iter::once(KEY.into())),
    )
}

fn draw_lane(axis: TimeAxis, line: &Line, name: &str, strips: &Html, rules: &Html) -> Html {
    let intervals = list_intervals(axis, line);
    let mut strokes = String::new();
    let mut bars = String::new();
    let mut steps = Vec::new();
    for Interval { from, to, is_set } in &intervals {
        let y = if *is_set { BAR_TOP } else { HEIGHT - 1.0 };
        strokes += &format!("M{from:.2} {y}H{to:.2}");
        if *is_set {
            bars += &trace_rectangle(*from, *to, y, HEIGHT);
        }
        steps.push(format!("{from:.2}|{to:.2}|{}", u8::from(*is_set)));
    }
    let paths =
        format_html!("<path class=\"area\" d=\"{bars}\"/><path class=\"line\" d=\"{strokes}\"/>");
    let shapes = format_html!("{strips}{}{rules}", stretch_paths(&paths, HEIGHT));
    format_html!(
        "<li class=\"lane\" style=\"--height:{HEIGHT}px;--fill:{}\">\
         <span class=\"lane-name truncate\" title=\"{}\">{name}</span>\
         <div class=\"lane-plot chart\" data-counts=\"{}\">{}</div></li>",
        line.colour,
        line.label(),
        steps.join(";"),
        draw_svg(&shapes, HEIGHT, &describe(&intervals))
    )
}

/// A value holds until the next sample, but not into a gap.
pub(super) fn list_intervals(axis: TimeAxis, line: &Line) -> Vec<Interval> {
    let mut intervals = Vec::new();
    for segment in line.segments() {
        let mut runs = segment.chunk_by(|one, next| is_set(one.1) == is_set(next.1)).peekable();
        while let Some(run) = runs.next() {
            let next = runs.peek().and_then(|next| next.first());
            let (Some((start, value)), Some((end, _))) = (run.first(), next.or(run.last())) else {
                continue;
            };
            let from = axis.x(*start);
            let to = axis.x(*end).max(from + MIN_INTERVAL);
            intervals.push(Interval { from, to, is_set: is_set(*value) });
        }
    }
    intervals
}

/// For screen readers.
fn describe(intervals: &[Interval]) -> String {
    let (Some(first), Some(last)) = (intervals.first(), intervals.last()) else {
        return "No samples".to_owned();
    };
    let pairs = || intervals.iter().zip(intervals.iter().skip(1));
    let flips = pairs().filter(|(one, next)| one.is_set != next.is_set).count();
    let gaps = pairs().filter(|(one, next)| one.to < next.from).count();
    let [first, last] = [first, last].map(|interval| u8::from(interval.is_set));
    format!("First {first}, last {last}. Changes: {flips}. Gaps: {gaps}.")
}
