//! Histograms, and overlays of two windows.

use super::axis::TimeAxis;
use super::time::TimeChart;
use crate::model::{Line, LineKind, Point, break_before};
use evidence::time::{Micros, Window};

/// One series in two windows. The baseline is dashed, so that colour is not the only cue.
pub struct Overlay<'a> {
    pub window: Window,
    /// Points further apart than this are not connected. Defaults to the smallest distance.
    pub step_secs: Option<u32>,
    pub unit: &'a str,
    /// The name and points of the result, then those of the baseline moved into `window`.
    pub lines: [(&'a str, Vec<(Micros, f64)>); 2],
    pub description: &'a str,
}

impl Overlay<'_> {
    pub fn to_html(&self) -> String {
        let [(name, points), (old_name, old_points)] = &self.lines;
        let line = Line::new(name, 0, break_at_gaps(points, self.step_secs));
        let baseline = Line::new_reference(old_name, break_at_gaps(old_points, self.step_secs));
        draw(self.window, self.unit, vec![&line, &baseline], self.description)
    }
}

/// `buckets` holds the start and the count of each bar.
pub fn draw_histogram(
    window: Window,
    interval_secs: u32,
    buckets: &[(Micros, u64)],
    description: &str,
) -> String {
    let interval = i64::from(interval_secs);
    let bars =
        buckets.iter().map(|(at, count)| (at.millis() + interval * 500, Some(*count as f64)));
    let line = Line { kind: LineKind::Bars, ..Line::new(crate::UNNAMED, 0, bars.collect()) };
    let start = buckets.first().map_or(window.start, |(at, _)| window.start.min(*at));
    let end = buckets.last().map_or(window.end, |(at, _)| window.end.max(at.plus_secs(interval)));
    draw(Window { start, end }, "", vec![&line], description)
}

fn draw(window: Window, unit: &str, lines: Vec<&Line>, description: &str) -> String {
    let times = || lines.iter().copied().flat_map(Line::samples).map(|(at, _)| at);
    let start = times().fold(window.start.millis(), i64::min);
    let end = times().fold(window.end.millis(), i64::max);
    let axis = TimeAxis { start, end };
    TimeChart {
        axis,
        unit,
        lines,
        markers: Vec::new(),
        episodes: &[],
        has_legend: true,
        description,
    }
    .to_html()
    .into_string()
}

fn break_at_gaps(samples: &[(Micros, f64)], step_secs: Option<u32>) -> Vec<Point> {
    let distance = |one: &(Micros, f64), next: &(Micros, f64)| next.0.millis() - one.0.millis();
    let closest = samples.iter().zip(samples.iter().skip(1)).map(|(one, next)| distance(one, next));
    let step = step_secs.map(|secs| i64::from(secs) * 1_000).or(closest.min()).unwrap_or_default();
    let mut points = Vec::new();
    for run in samples.chunk_by(|one, next| distance(one, next) <= step + step / 2) {
        points.extend(run.first().map(|(at, _)| break_before(*at)));
        points.extend(run.iter().map(|(at, value)| (at.millis(), Some(*value))));
    }
    points
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_breaks_at_a_missing_point() {
        let points = [0, 1, 3].map(|secs| (Micros::from_secs(secs), 5.0));
        assert_eq!(
            Line::new("a", 0, break_at_gaps(&points, Some(1))).segments().collect::<Vec<_>>(),
            [vec![(0, 5.0), (1_000, 5.0)], vec![(3_000, 5.0)]]
        );
    }
}
