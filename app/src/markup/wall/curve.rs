//! Draws the history of a value in a lane. Missing data is hatched, and never drawn as zero.

use super::axis::TimeAxis;
use crate::markup::html::{Html, html};
use evidence::display::geometry::{Position, ValueRange, trace_area, trace_line};
use evidence::time::{Micros, Window};

/// In percent of the axis. A narrower gap has no room for its label.
const MIN_LABELLED_GAP: f64 = 18.0;

pub(super) type Point = (Micros, f64);
/// Points in time order, without a gap between them.
pub(super) type Run = Vec<Point>;

/// The scales that the lanes of one section share.
#[derive(Clone, Copy)]
pub(super) struct Plot {
    pub axis: TimeAxis,
    range: ValueRange,
}

impl Plot {
    /// The scale includes zero and all `values`.
    pub fn new(axis: TimeAxis, values: impl Iterator<Item = f64>) -> Self {
        Self { axis, range: ValueRange::with_zero(values) }
    }

    /// In percent of the lane's height, from its top.
    pub fn locate_value(self, value: f64) -> f64 {
        self.range.depth(value)
    }

    pub fn draw_runs(self, runs: &[Run]) -> Html {
        let locate = |(at, value): &Point| Position {
            x: self.axis.locate(*at),
            y: self.locate_value(*value),
        };
        let runs: Vec<Vec<Position>> =
            runs.iter().map(|run| run.iter().map(locate).collect()).collect();
        let (line, area) = (trace_line(&runs), trace_area(&runs, self.locate_value(0.0)));
        html! {
            svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true" {
                path class="wall-area" d=(area) {}
                path class="wall-line" d=(line) {}
            }
        }
    }

    /// Hatches the parts of the time that was `read` which no run covers.
    pub fn draw_gaps(self, runs: &[Run], read: Window) -> Html {
        let starts =
            [read.start].into_iter().chain(runs.iter().filter_map(|run| Some(run.last()?.0)));
        let ends = runs.iter().filter_map(|run| Some(run.first()?.0)).chain([read.end]);
        let mut html = Html::default();
        for gap in starts.zip(ends).map(|(start, end)| Window { start, end }) {
            let width = self.axis.measure(gap);
            if width > 0.0 {
                let label = html! { @if width >= MIN_LABELLED_GAP { span { "No data" } } };
                html += self.axis.draw_period(gap, "wall-gap", &label);
            }
        }
        html
    }
}
