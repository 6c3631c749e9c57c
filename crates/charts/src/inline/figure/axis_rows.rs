//! The rows of the time axis beneath the key chart: the lanes of leadership, and the changes and actions
//! with their verdicts.

use super::drawing::{Drawing, SHARED_MARGIN};
use crate::AxisLanes;
use crate::inline::axis::LAYOUT_WIDTHS;
use evidence::time::Window;
use std::sync::Arc;
use views::time_axis::{Mark, MarkRow, Space};

/// The chart has to share page one with the summary and the follow-ups.
const MAX_LINES: usize = 2;
/// The space above each kind of row, in pixels.
const GAP: f64 = 4.0;

#[derive(Clone, Debug, Default)]
pub struct AxisRows {
    pub leadership: Option<DrawnLanes>,
    /// The most important first.
    pub changes: Vec<Mark>,
}

#[derive(Clone, Debug)]
pub struct DrawnLanes {
    pub lanes: AxisLanes,
    /// The SVG element of their option.
    pub drawing: Arc<str>,
    /// What the lanes show, in words.
    pub description: String,
}

/// The rows as a part of a figure.
#[derive(Default)]
pub(super) struct DrawnRows {
    pub drawing: Drawing,
    pub has_lanes: bool,
    /// They have the whole label of every mark that is drawn, so that a redaction finds it.
    pub sentences: Vec<String>,
}

impl AxisRows {
    pub(super) fn draw(&self, axis: Window) -> DrawnRows {
        let mut drawn = DrawnRows::default();
        if let Some(DrawnLanes { lanes, drawing, description }) = &self.leadership
            && lanes.overlaps(axis)
        {
            drawn.append(&Drawing {
                height: lanes.measure_height(),
                margin: SHARED_MARGIN,
                shapes: lanes.crop(drawing, axis),
                labels: LAYOUT_WIDTHS
                    .map(|width| lanes.write_labels(axis, width.into(), SHARED_MARGIN)),
            });
            drawn.has_lanes = true;
            drawn.sentences.push(description.clone());
        }
        let periods: Vec<Window> = self.changes.iter().map(|mark| mark.period).collect();
        let rows = LAYOUT_WIDTHS.map(|width| {
            let space = Space { width: width.into(), overhang: 0.0, max_lines: MAX_LINES };
            let describe = |position: usize| self.changes.get(position).cloned();
            (MarkRow::lay_out("Changes", &periods, describe, axis, space), space.width)
        });
        let is_drawn = |mark: &&Mark| {
            rows.iter().flat_map(|(row, _)| &row.marks).any(|placed| placed.mark == **mark)
        };
        let mut marks: Vec<&Mark> = self.changes.iter().filter(is_drawn).collect();
        marks.sort_by_key(|mark| mark.period.start);
        if !marks.is_empty() {
            drawn.append(&Drawing {
                height: rows.iter().map(|(row, _)| row.measure_height()).fold(0.0, f64::max),
                margin: SHARED_MARGIN,
                labels: rows.each_ref().map(|(row, width)| row.to_svg(*width, SHARED_MARGIN)),
                ..Drawing::default()
            });
        }
        drawn.sentences.extend(marks.into_iter().map(|mark| {
            let Mark { label, remark, .. } = mark;
            let remark = if remark.is_empty() { String::new() } else { format!(" ({remark})") };
            format!("{}: “{label}”{remark}.", mark.format_time(|at| axis.format_time(at)))
        }));
        drawn
    }
}

impl DrawnRows {
    fn append(&mut self, row: &Drawing) {
        self.drawing.height += GAP;
        self.drawing.append(row);
    }
}
