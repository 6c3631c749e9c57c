//! Draws the history of a value in a lane. Missing data is hatched, and never drawn as zero.

use super::axis::TimeAxis;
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
    low: f64,
    high: f64,
}

impl Plot {
    /// The scale includes zero and all `values`.
    pub fn new(axis: TimeAxis, values: impl Iterator<Item = f64>) -> Self {
        let (low, high) =
            values.fold((0.0, 0.0), |(low, high), value| (value.min(low), value.max(high)));
        Self { axis, low, high: if high > low { high } else { 1.0 } }
    }

    /// In percent of the lane's height, from its top.
    pub fn locate_value(self, value: f64) -> f64 {
        100.0 * (self.high - value) / (self.high - self.low)
    }

    pub fn draw_runs(self, runs: &[Run]) -> String {
        let (mut line, mut area) = (String::new(), String::new());
        let zero = self.locate_value(0.0);
        let place = |(at, value): &Point| {
            format!("{:.1} {:.1}", self.axis.locate(*at), self.locate_value(*value))
        };
        for run in runs {
            let Some((start, _)) = run.first() else { continue };
            let path = Vec::from_iter(run.iter().map(place)).join("L");
            // The empty stroke makes a single sample visible.
            line += &format!("M{path}h0");
            area += &format!("M{path}V{zero:.1}H{:.1}z", self.axis.locate(*start));
        }
        format!(
            "<svg viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\" aria-hidden=\"true\">\
             <path class=\"wall-area\" d=\"{area}\"/><path class=\"wall-line\" d=\"{line}\"/></svg>"
        )
    }

    /// Hatches the parts of the time that was `read` which no run covers.
    pub fn draw_gaps(self, runs: &[Run], read: Window) -> String {
        let starts =
            [read.start].into_iter().chain(runs.iter().filter_map(|run| Some(run.last()?.0)));
        let ends = runs.iter().filter_map(|run| Some(run.first()?.0)).chain([read.end]);
        let mut html = String::new();
        for gap in starts.zip(ends).map(|(start, end)| Window { start, end }) {
            let width = self.axis.measure(gap);
            if width > 0.0 {
                let label = if width < MIN_LABELLED_GAP { "" } else { "<span>No data</span>" };
                html += &self.axis.draw_period(gap, "wall-gap", label);
            }
        }
        html
    }
}
