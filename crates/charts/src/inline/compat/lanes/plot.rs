//! The shapes of a lane. They have no classes, so that they also work in a file.

use super::{Interval, Row, Share};
use crate::inline::Tone;
use crate::inline::axis::{TimeAxis, measure};
use crate::inline::shapes::trace_rectangle;
use evidence::display::format_grouped;
use safe_html::{Html, format_html};
use std::collections::BTreeMap;

/// The height of the stall strip with the space above it.
pub(super) const STRIP_HEIGHT: f64 = 7.0;
/// The space on each side of a count.
const PADDING: f64 = 1.25;
/// A count is repeated only at this distance.
const REPEAT_DISTANCE: f64 = 10.0;
/// The lanes of the remaining brokers share at most this height.
const THIN_LANES_HEIGHT: f64 = 48.0;

/// The colour and the height of a stall state. Stalls are taller, so that colour is not the only cue.
pub(super) fn style_state(tone: Tone) -> (&'static str, f64) {
    match tone {
        Tone::Danger => ("var(--danger-fill)", 6.0),
        Tone::Warning => ("var(--warning-fill)", 4.5),
        Tone::Info => ("var(--unknown)", 2.5),
        Tone::Success => ("var(--success-fill)", 1.0),
        Tone::Neutral => ("var(--neutral-fill)", 1.0),
    }
}

impl Row<'_> {
    /// Draws the intervals with the stall strip below them.
    pub(super) fn draw_shapes(&self, axis: TimeAxis, height: f64) -> Html {
        let mut fills: BTreeMap<Share, String> = BTreeMap::new();
        for Interval { from, to, share, .. } in &self.intervals {
            fills.entry(*share).or_default().push_str(&trace_rectangle(*from, *to, 0.0, height));
        }
        let draw_fill = |(share, path): (Share, String)| {
            format_html!(
                "<path fill=\"{}\" stroke=\"{}\" vector-effect=\"non-scaling-stroke\" d=\"{path}\"/>",
                share.fill(),
                share.outline()
            )
        };
        let mut strips: BTreeMap<&str, String> = BTreeMap::new();
        for (period, status) in self.lane.states {
            let (colour, thickness) = style_state(status.tone);
            let [from, to] = [period.start, period.end].map(|at| axis.x(at.millis()));
            let shape = trace_rectangle(from, to, height + 1.0, height + 1.0 + thickness);
            strips.entry(colour).or_default().push_str(&shape);
        }
        let paths: Html = fills.into_iter().map(draw_fill).chain(draw_paths(strips)).collect();
        stretch_to_fit(&paths, height + STRIP_HEIGHT, height + STRIP_HEIGHT)
    }

    /// Labels the intervals of a plot that is at least `width` pixels wide, the widest first. Between
    /// failed scrapes, a label may reach over the gaps beside its interval, but never over another count.
    pub(super) fn draw_counts(&self, width: f64, height: f64) -> Html {
        let mut candidates: Vec<(&Interval, f64, f64)> = Vec::new();
        for run in self.intervals.chunk_by(|one, next| one.count == next.count) {
            let (Some(first), Some(last)) = (run.first(), run.last()) else { continue };
            candidates.extend(run.iter().map(|interval| (interval, first.from, last.to)));
        }
        let length = |interval: &Interval| interval.to - interval.from;
        candidates.sort_by(|one, other| length(other.0).total_cmp(&length(one.0)));
        let (mut placed, mut labels) = (Vec::<(f64, f64, u64)>::new(), Html::default());
        for (interval, run_start, run_end) in candidates {
            let text = format_grouped(interval.count);
            let half = (measure(&text) / 2.0 + PADDING) / width * 100.0;
            let x = interval.from.midpoint(interval.to).max(run_start + half).min(run_end - half);
            let is_clear = |(other, other_half, count): &(f64, f64, u64)| {
                let distance = if *count == interval.count { REPEAT_DISTANCE } else { 0.0 };
                (x - other).abs() >= half + other_half + distance / width * 100.0
            };
            if run_end - run_start < 2.0 * half || !placed.iter().all(is_clear) {
                continue;
            }
            placed.push((x, half, interval.count));
            let (ink, halo) = match interval.share {
                _ if length(interval) < 2.0 * half => ("text", "var(--surface)"),
                Share::Double => ("on-solid", interval.share.fill()),
                share => ("text", share.fill()),
            };
            labels += format_html!(
                "<text x=\"{x:.2}%\" y=\"{}\" fill=\"var(--{ink})\" stroke=\"{halo}\">{text}</text>",
                height / 2.0 + 4.0
            );
        }
        format_html!(
            "<g font-size=\"12\" text-anchor=\"middle\" stroke-width=\"4\" stroke-linejoin=\"round\" \
             paint-order=\"stroke\">{labels}</g>"
        )
    }
}

/// Draws many lanes a few pixels high, without counts. Also returns their total height.
pub(super) fn draw_thin_lanes(rows: &[Row<'_>]) -> (Html, f64) {
    let count = rows.len() as f64;
    let height = THIN_LANES_HEIGHT.min(5.0 * count);
    // Lanes of less than three pixels have no room for a space between them.
    let thickness = if height >= 3.0 * count { 0.75 } else { 1.0 };
    let mut fills: BTreeMap<&str, String> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        let top = index as f64;
        let is_same =
            |one: &Interval, next: &Interval| one.share == next.share && one.to >= next.from;
        for run in row.intervals.chunk_by(is_same) {
            let (Some(first), Some(last)) = (run.first(), run.last()) else { continue };
            let shape = trace_rectangle(first.from, last.to, top, top + thickness);
            fills.entry(first.share.fill()).or_default().push_str(&shape);
        }
    }
    (stretch_to_fit(&draw_paths(fills).collect::<Html>(), count, height), height)
}

fn draw_paths(by_colour: BTreeMap<&str, String>) -> impl Iterator<Item = Html> {
    by_colour
        .into_iter()
        .map(|(colour, path)| format_html!("<path fill=\"{colour}\" d=\"{path}\"/>"))
}

/// Maps horizontal positions from 0 to 100 onto the available width, and vertical ones from 0 to
/// `bottom` onto `height`.
fn stretch_to_fit(shapes: &Html, bottom: f64, height: f64) -> Html {
    format_html!(
        "<svg width=\"100%\" height=\"{height}\" viewBox=\"0 0 100 {bottom}\" \
         preserveAspectRatio=\"none\">{shapes}</svg>"
    )
}
