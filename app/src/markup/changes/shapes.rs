//! The SVG shapes that the page's charts are made of. Horizontal positions are percentages, so a
//! chart fills any width.

use super::axis::Axis;
use evidence::display::geometry::{Position, ValueRange, find_usual_step, trace_area, trace_line};
use evidence::time::{Micros, Window};
use ledger::text::escape_html;

/// A line breaks where samples are this many times further apart than usual.
const GAP_STEPS: i64 = 3;
/// In percent of the height, so that a single line of a log stays visible.
const MIN_BAR_HEIGHT: f64 = 6.0;

/// The part of a chart that holds its lines, and the values at its edges.
#[derive(Clone, Copy)]
pub(super) struct Plot {
    pub axis: Axis,
    /// In pixels from the top of the chart.
    pub top: f64,
    pub bottom: f64,
    pub low: f64,
    pub high: f64,
}

impl Plot {
    /// It includes zero, so that noise does not look like a change.
    pub fn new(axis: Axis, top: f64, bottom: f64) -> Self {
        Self { axis, top, bottom, low: 0.0, high: 0.0 }
    }

    pub fn include(&mut self, value: f64) {
        self.low = self.low.min(value);
        self.high = self.high.max(value);
    }

    pub fn include_points(&mut self, points: &[(Micros, f64)]) {
        for (_, value) in keep_visible(self.axis, points) {
            self.include(value);
        }
    }

    /// In pixels from the top of the chart.
    pub fn locate_value(self, value: f64) -> f64 {
        self.top + self.measure_depth(value) / 100.0 * (self.bottom - self.top)
    }

    /// In percent of the plot's height, from its top.
    fn measure_depth(self, value: f64) -> f64 {
        ValueRange { low: self.low, high: self.high }.depth(value)
    }

    pub fn draw_baseline(self) -> String {
        let Window { start, end } = self.axis.windows.baseline;
        let x = self.axis.locate(start);
        let width = self.axis.locate(end) - x;
        format!(
            "<rect class=\"baseline\" x=\"{x:.2}%\" width=\"{width:.2}%\" y=\"{}\" height=\"{}\"/>",
            self.top,
            self.bottom - self.top
        )
    }

    /// A dashed line from the top of the chart. Empty for a time that is not on the axis.
    pub fn draw_time(self, at: Option<Micros>) -> String {
        let Some(at) = at.filter(|at| self.axis.shows(*at)) else { return String::new() };
        let x = self.axis.locate(at);
        format!("<line class=\"reference\" x1=\"{x:.2}%\" x2=\"{x:.2}%\" y2=\"{}\"/>", self.bottom)
    }

    pub fn draw_level(self, value: f64, class: &str) -> String {
        let y = self.locate_value(value);
        format!("<line class=\"{class}\" x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\"/>")
    }

    /// `tone` is the class that colours it. Only a neutral line has no area beneath it.
    pub fn draw_line(self, points: &[(Micros, f64)], tone: &str) -> String {
        let points = keep_visible(self.axis, points);
        let longest_step = GAP_STEPS * find_usual_step(&points);
        let locate = |(at, value): &(Micros, f64)| Position {
            x: self.axis.locate(*at),
            y: self.measure_depth(*value),
        };
        let runs = points.chunk_by(|(from, _), (to, _)| to.0 - from.0 <= longest_step);
        let runs: Vec<Vec<Position>> = runs.map(|run| run.iter().map(locate).collect()).collect();
        let line = trace_line(&runs);
        let mut shapes = format!("<path class=\"line {tone}\" d=\"{line}\"/>");
        if tone != "neutral" {
            let area = trace_area(&runs, self.measure_depth(0.0));
            shapes += &format!("<path class=\"area {tone}\" d=\"{area}\"/>");
        }
        self.stretch(&shapes)
    }

    /// `counts` are those of equal parts of `window`.
    pub fn draw_bars(self, counts: &[u64], window: Window) -> String {
        let highest = counts.iter().copied().max().unwrap_or(0).max(1) as f64;
        let [left, right] =
            [window.start, window.end].map(|at| self.axis.locate(at).clamp(0.0, 100.0));
        let width = (right - left) / counts.len().max(1) as f64;
        // A single bar needs no gap, and must stay visible if its time is short.
        let filled = if counts.len() == 1 { width.max(1.0) } else { 0.8 * width };
        let mut path = String::new();
        for (index, count) in counts.iter().enumerate().filter(|(_, count)| **count > 0) {
            let x = left + width * index as f64;
            let height = (100.0 * *count as f64 / highest).max(MIN_BAR_HEIGHT);
            path += &format!("M{x:.1} 100v-{height:.0}h{filled:.2}V100z");
        }
        self.stretch(&format!("<path class=\"mark series-1\" d=\"{path}\"/>"))
    }

    /// Scales shapes whose coordinates run from 0 to 100.
    fn stretch(self, shapes: &str) -> String {
        format!(
            "<svg y=\"{}\" width=\"100%\" height=\"{}\" viewBox=\"0 0 100 100\" \
             preserveAspectRatio=\"none\">{shapes}</svg>",
            self.top,
            self.bottom - self.top
        )
    }
}

pub(crate) fn keep_visible(axis: Axis, points: &[(Micros, f64)]) -> Vec<(Micros, f64)> {
    points.iter().copied().filter(|(at, value)| value.is_finite() && axis.shows(*at)).collect()
}

/// The class `timed` marks an element that is exactly as wide as the axis, for the cursor.
pub(super) fn wrap_chart(height: f64, label: &str, shapes: &str) -> String {
    format!(
        "<div class=\"timed\"><svg width=\"100%\" height=\"{height}\" role=\"img\" \
         aria-label=\"{}\">{shapes}</svg></div>",
        escape_html(label)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::changes::Windows;

    #[test]
    fn a_line_breaks_where_samples_are_missing() {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        let windows = Windows { baseline: window(0), incident: window(500) };
        let plot = Plot::new(Axis { windows, onset: None }, 0.0, 30.0);
        let points = [0, 10, 20, 200, 210].map(|secs| (Micros::from_secs(secs), 0.0));
        assert_eq!(plot.draw_line(&points, "neutral").matches("h0").count(), 2);
    }
}
