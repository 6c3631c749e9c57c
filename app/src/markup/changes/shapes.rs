//! The SVG shapes that the page's charts are made of. Horizontal positions are percentages, so a
//! chart fills any width.

use super::axis::Axis;
use crate::markup::html::{Html, tag};
use evidence::display::geometry::{Position, ValueRange, find_usual_step, trace_area, trace_line};
use evidence::time::{Micros, Window};

/// A line breaks where samples are this many times further apart than usual.
const GAP_STEPS: i64 = 3;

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

    pub fn draw_baseline(self) -> Html {
        let Window { start, end } = self.axis.windows.baseline;
        let x = self.axis.locate(start);
        let width = self.axis.locate(end) - x;
        tag("rect")
            .class("baseline")
            .set_percent("x", x)
            .set_percent("width", width)
            .set("y", self.top)
            .set("height", self.bottom - self.top)
            .close()
    }

    /// A dashed line from the top of the chart. Empty for a time that is not on the axis.
    pub fn draw_time(self, at: Option<Micros>) -> Html {
        let Some(at) = at.filter(|at| self.axis.shows(*at)) else { return Html::default() };
        let x = self.axis.locate(at);
        tag("line")
            .class("reference")
            .set_percent("x1", x)
            .set_percent("x2", x)
            .set("y2", self.bottom)
            .close()
    }

    pub fn draw_level(self, value: f64, class: &str) -> Html {
        let y = format!("{:.1}", self.locate_value(value));
        tag("line").class(class).set("x2", "100%").set("y1", &y).set("y2", &y).close()
    }

    /// `tone` is the class that colours it.
    pub fn draw_line(self, points: &[(Micros, f64)], tone: &str) -> Html {
        let points = keep_visible(self.axis, points);
        let longest_step = GAP_STEPS * find_usual_step(&points);
        let locate = |(at, value): &(Micros, f64)| Position {
            x: self.axis.locate(*at),
            y: self.measure_depth(*value),
        };
        let runs = points.chunk_by(|(from, _), (to, _)| to.0 - from.0 <= longest_step);
        let runs: Vec<Vec<Position>> = runs.map(|run| run.iter().map(locate).collect()).collect();
        let line = trace_line(&runs);
        let area = trace_area(&runs, self.measure_depth(0.0));
        self.stretch(
            tag("path").class(format!("line {tone}")).set("d", line).close()
                + tag("path").class(format!("area {tone}")).set("d", area).close(),
        )
    }

    /// Scales shapes whose coordinates run from 0 to 100.
    fn stretch(self, shapes: Html) -> Html {
        tag("svg")
            .set("y", self.top)
            .set("width", "100%")
            .set("height", self.bottom - self.top)
            .set("viewBox", "0 0 100 100")
            .set("preserveAspectRatio", "none")
            .wrap(shapes)
    }
}

pub(crate) fn keep_visible(axis: Axis, points: &[(Micros, f64)]) -> Vec<(Micros, f64)> {
    points.iter().copied().filter(|(at, value)| value.is_finite() && axis.shows(*at)).collect()
}

/// The class `timed` marks an element that is exactly as wide as the axis, for the cursor.
pub(super) fn wrap_chart(height: f64, label: &str, shapes: Html) -> Html {
    let image = tag("svg").set("width", "100%").set("height", height).set("role", "img");
    tag("div").class("timed").wrap(image.set("aria-label", label).wrap(shapes))
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::changes::Windows;

    #[test]
    fn a_line_breaks_where_samples_are_missing() {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        let windows = Windows { baseline: window(0), incident: window(500) };
        let plot = Plot::new(Axis { windows, onset: None }, 0.0, 30.0);
        let points = [0, 10, 20, 200, 210].map(|secs| (Micros::from_secs(secs), 0.0));
        let shapes = plot.draw_line(&points, "warning").into_string();
        let (line, _) = shapes.split_once("area").unwrap();
        assert_eq!(line.matches("h0").count(), 2);
    }
}
