//! Series of 0 and 1, each in a lane of its own: a bar where it is 1, and a line where it is 0.

use super::FigureOptions;
use super::claim::ClaimText;
use super::description::{TimeFormat, describe_gaps};
use super::drawing::{Drawing, SHARED_MARGIN};
use super::marks::{list_marks, name_marks};
use super::plot::{TIMES_HEIGHT, TOP};
use super::selection::{ShownLine, find_named};
use crate::binary::{Lanes, arrange_lanes, is_set};
use crate::inline::axis::{LAYOUT_WIDTHS, TimeAxis, measure, shorten, strip_shared_words};
use crate::inline::binary::{Interval, list_intervals};
use crate::inline::shapes::{escape_text, stretch_paths, trace_rectangle};
use crate::model::Line;
use evidence::display::format_count;
use safe_html::{Html, format_html};

const MAX_LANES: usize = 6;
/// Further changes are only counted.
const MAX_LISTED_FLIPS: usize = 4;
/// In pixels.
const LANE_HEIGHT: f64 = 18.0;
const BAR_HEIGHT: f64 = 14.0;
const MAX_NAME_WIDTH: f64 = 140.0;
const PADDING: f64 = 6.0;

/// Each line that the claim names has a lane of its own, above the others.
pub(super) fn choose_lanes(lines: &[Line], claim: &ClaimText) -> Lanes {
    let names: Vec<&str> = lines.iter().map(|line| line.name.as_str()).collect();
    let (named, others): (Vec<_>, Vec<_>) =
        lines.iter().cloned().zip(find_named(&names, claim)).partition(|(_, is_named)| *is_named);
    let others: Vec<Line> = others.into_iter().map(|(line, _)| line).collect();
    let mut lanes = arrange_lanes(&others, MAX_LANES);
    lanes.lines.splice(..0, named.into_iter().map(|(line, _)| line));
    lanes
}

/// `gaps` has those of each lane.
pub(super) fn draw_lanes(
    lanes: &[ShownLine],
    gaps: &[Vec<TimeAxis>],
    axis: TimeAxis,
    options: &FigureOptions,
) -> Drawing {
    let names = lanes.iter().map(|lane| lane.line.label()).collect();
    let mut drawing = Drawing { height: TOP, ..Drawing::default() };
    for ((lane, name), gaps) in lanes.iter().zip(fit_names(names, options)).zip(gaps) {
        drawing.append(&draw_lane(&lane.line, &name, gaps, axis));
    }
    add_marks_and_times(&mut drawing, axis, options);
    drawing
}

/// Shortens the names of lanes to the room at their left.
fn fit_names(names: Vec<&str>, options: &FigureOptions) -> Vec<String> {
    let room = options.find_shared_axis().map_or(MAX_NAME_WIDTH, |_| SHARED_MARGIN - PADDING);
    strip_shared_words(names, room).into_iter().map(|name| shorten(name, room)).collect()
}

fn add_marks_and_times(drawing: &mut Drawing, axis: TimeAxis, options: &FigureOptions) {
    let marks = &list_marks(options, axis);
    let bottom = drawing.height;
    drawing.shapes.extend(marks.iter().map(|mark| mark.draw_rule(bottom)));
    for (labels, width) in drawing.labels.iter_mut().zip(LAYOUT_WIDTHS) {
        *labels += name_marks(marks, width.into());
        *labels += axis.draw_ticks_for(width, bottom - 3.0);
    }
    drawing.height += TIMES_HEIGHT;
}

fn draw_lane(line: &Line, name: &str, gaps: &[TimeAxis], axis: TimeAxis) -> Drawing {
    let intervals = list_intervals(axis, line);
    let draw_interval = |Interval { from, to, is_set }: &Interval| {
        let top = if *is_set { 0.0 } else { BAR_HEIGHT - 1.0 };
        trace_rectangle(*from, *to, top, BAR_HEIGHT)
    };
    let draw_all = |is_set: bool, fill: &str| {
        let own = intervals.iter().filter(|interval| interval.is_set == is_set);
        format_html!("<path d=\"{}\" fill=\"{fill}\"/>", own.map(draw_interval).collect::<String>())
    };
    let paths = draw_all(true, "var(--share-2)") + draw_all(false, "var(--series-1)");
    let shapes = format_html!(
        "{}<text x=\"-{PADDING}\" y=\"11\" text-anchor=\"end\" fill=\"var(--text)\">{}</text>",
        stretch_paths(&paths, LANE_HEIGHT),
        escape_text(name)
    );
    let labels = LAYOUT_WIDTHS.map(|width| {
        let label = |from: f64, to: f64, text: &str| {
            if (to - from) / 100.0 * f64::from(width) < measure(text) + PADDING {
                return Html::default();
            }
            let x = from.midpoint(to);
            format_html!("<text x=\"{x:.2}%\" y=\"11\" text-anchor=\"middle\" fill=\"var(--text)\">{text}</text>")
        };
        let states = intervals.iter().map(|one| label(one.from, one.to, if one.is_set { "1" } else { "0" }));
        let gaps = gaps.iter().map(|gap| label(axis.x(gap.start), axis.x(gap.end), "no data"));
        states.chain(gaps).collect()
    });
    Drawing { height: LANE_HEIGHT, margin: measure(name) + PADDING, shapes, labels }
}

/// Such as `web-1: 1 from 10:00:00, 0 from 10:04:00.` `None` without samples.
pub(super) fn describe_lane(line: &Line, gaps: &[TimeAxis], times: TimeFormat) -> Option<String> {
    let mut states: Vec<(i64, bool)> =
        line.samples().map(|(at, value)| (at, is_set(value))).collect();
    states.dedup_by_key(|(_, is_set)| *is_set);
    let flips = states.len().checked_sub(1)?;
    let describe =
        |(at, is_set): &(i64, bool)| format!("{} from {}", u8::from(*is_set), times.format(*at));
    let mut parts: Vec<String> = states.iter().take(1 + MAX_LISTED_FLIPS).map(describe).collect();
    if flips > MAX_LISTED_FLIPS {
        parts.push(format!("and {}", format_count(flips - MAX_LISTED_FLIPS, "more change")));
    }
    Some(format!("{}: {}.{}", line.label(), parts.join(", "), describe_gaps(gaps, times)))
}
