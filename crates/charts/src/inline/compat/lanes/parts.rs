//! The lanes as separate parts on a given time axis, from which a figure is assembled.

use super::plot::{STRIP_HEIGHT, draw_thin_lanes, style_state};
use super::svg::{HATCH, LANE_HEIGHT};
use super::{LaneChart, Row, list_keys};
use crate::inline::axis::{LAYOUT_WIDTHS, TimeAxis};
use safe_html::{Html, format_html};

/// Defines the background that shows where a broker has no sample.
pub(in crate::inline) fn draw_hatch_pattern() -> Html {
    format_html!(
        "<pattern id=\"lane-hatch\" width=\"5\" \
         height=\"5\" patternUnits=\"userSpaceOnUse\"><path d=\"M0 5L5 0\" \
         stroke=\"var(--neutral-fill)\" stroke-width=\"0.7\"/></pattern>"
    )
}
/// Keeps a stall strip nearer to its own lane than to the next, in pixels.
const LANE_GAP: f64 = 4.0;
/// The height of a shade's sample in the legend, in pixels.
const SAMPLE_HEIGHT: f64 = 10.0;

pub(in crate::inline) struct LaneParts {
    pub lanes: Vec<LanePart>,
    pub shares: Vec<LaneKey>,
    pub stalls: Vec<LaneKey>,
}

pub(in crate::inline) struct LanePart {
    pub name: String,
    pub height: f64,
    pub shapes: Html,
    /// For each of [`LAYOUT_WIDTHS`].
    pub counts: [Html; LAYOUT_WIDTHS.len()],
}

/// An entry of the legend.
pub(in crate::inline) struct LaneKey {
    pub fill: &'static str,
    pub height: f64,
    pub label: String,
}

impl LaneChart<'_> {
    /// Draws the time `drawn`, which is a part of `axis`. The stall states must lie within it.
    pub(in crate::inline) fn draw_parts(
        &self,
        limit: usize,
        drawn: TimeAxis,
        axis: TimeAxis,
    ) -> LaneParts {
        let (mut rows, mut rest) = self.split_rows(limit);
        for row in rows.iter_mut().chain(&mut rest) {
            row.move_intervals(self.axis(), drawn, axis);
        }
        let left = axis.x(drawn.start);
        let width = axis.x(drawn.end) - left;
        let hatch = |height: f64| {
            format_html!(
                "<rect x=\"{left:.2}%\" width=\"{width:.2}%\" height=\"{height}\" fill=\"{HATCH}\"/>"
            )
        };
        let draw = |row: &Row<'_>| LanePart {
            name: row.lane.name.to_owned(),
            height: LANE_HEIGHT + STRIP_HEIGHT + LANE_GAP,
            shapes: hatch(LANE_HEIGHT) + row.draw_shapes(axis, LANE_HEIGHT),
            counts: LAYOUT_WIDTHS.map(|width| row.draw_counts(width.into(), LANE_HEIGHT)),
        };
        let mut lanes: Vec<_> = rows.iter().map(draw).collect();
        if !rest.is_empty() {
            let (shapes, height) = draw_thin_lanes(&rest);
            lanes.push(LanePart {
                name: format!("{} others", rest.len()),
                height: height.max(LANE_HEIGHT) + STRIP_HEIGHT,
                shapes: hatch(height) + shapes,
                counts: Default::default(),
            });
        }
        let (shares, states) = list_keys(rows.iter().chain(&rest));
        let shade =
            |fill, label: &str| LaneKey { fill, height: SAMPLE_HEIGHT, label: label.to_owned() };
        let shares = shares.into_iter().map(|share| shade(share.fill(), share.label()));
        let stalls = states.into_iter().map(|(tone, label)| {
            let (fill, height) = style_state(tone);
            LaneKey { fill, height, label }
        });
        LaneParts {
            lanes,
            shares: shares.chain([shade(HATCH, "No data")]).collect(),
            stalls: stalls.collect(),
        }
    }
}

impl Row<'_> {
    /// Converts positions on `own` to positions on `axis`, and keeps only the time `drawn`.
    fn move_intervals(&mut self, own: TimeAxis, drawn: TimeAxis, axis: TimeAxis) {
        let [left, right] = [own.start, own.end].map(|at| axis.x(at));
        let convert = |x: f64| left + x / 100.0 * (right - left);
        self.intervals.retain_mut(|interval| {
            interval.from = convert(interval.from).max(axis.x(drawn.start));
            interval.to = convert(interval.to).min(axis.x(drawn.end));
            interval.from < interval.to
        });
    }
}
