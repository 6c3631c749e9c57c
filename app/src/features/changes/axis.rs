//! The time axis that all rows share, and their small charts as SVG markup.

use crate::format::span;
use api::changes::Windows;
use evidence::display::{Tick, list_ticks};
use evidence::time::{Micros, Window};
use ledger::text::escape_html;

const ROW_HEIGHT: f64 = 30.0;
const HEADER_HEIGHT: f64 = 58.0;
/// The width that a long gap between the windows keeps, as a share of their length.
const KEPT_GAP: f64 = 0.08;
/// In percent of the axis, for times without and with seconds.
const TICK_SPACINGS: [f64; 2] = [16.5, 26.0];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Axis {
    pub windows: Windows,
    pub onset: Option<Micros>,
}

/// The axis in seconds: the earlier window, the gap, and the rest.
struct Layout {
    start: f64,
    first: f64,
    gap: f64,
    /// The part of the gap that is not drawn.
    cut: f64,
    drawn: f64,
}

fn to_secs(at: Micros) -> f64 {
    at.0 as f64 / 1e6
}

impl Axis {
    fn lay_out(self) -> Layout {
        let Windows { baseline, incident } = self.windows;
        let (first, second) = if baseline.start <= incident.start {
            (baseline, incident)
        } else {
            (incident, baseline)
        };
        let (start, end) = (to_secs(first.start), to_secs(first.end.max(second.end)));
        let gap = (to_secs(second.start) - to_secs(first.end)).max(0.0);
        let covered = end - start - gap;
        let cut = if gap > covered { gap - KEPT_GAP * covered } else { 0.0 };
        Layout {
            start,
            first: to_secs(first.end) - start,
            gap,
            cut,
            drawn: (end - start - cut).max(1.0),
        }
    }

    /// In percent. Times beyond the windows are outside 0 to 100.
    pub fn locate(self, at: Micros) -> f64 {
        let Layout { start, first, gap, cut, drawn } = self.lay_out();
        let offset = to_secs(at) - start;
        100.0 * (offset - cut * ((offset - first) / gap.max(1.0)).clamp(0.0, 1.0)) / drawn
    }

    /// The inverse of [`Self::locate`], in whole seconds.
    pub fn find_time(self, percent: f64) -> Micros {
        let Layout { start, first, gap, cut, drawn } = self.lay_out();
        let offset = percent / 100.0 * drawn;
        let restored = cut * ((offset - first) / (gap - cut).max(1.0)).clamp(0.0, 1.0);
        Micros::from_secs_f64((start + offset + restored).round()).unwrap_or_default()
    }

    /// Whether the time is on the axis, and not in a gap that is cut short.
    fn shows(self, at: Micros) -> bool {
        let Layout { start, first, gap, cut, .. } = self.lay_out();
        let is_cut = cut > 0.0 && (first + 1.0..first + gap - 1.0).contains(&(to_secs(at) - start));
        !is_cut && (0.0..=100.0).contains(&self.locate(at))
    }

    /// `21:50:50`, with the day unless the incident window starts on it.
    pub fn format_time(self, at: Micros) -> String {
        if at.day() == self.windows.incident.start.day() { at.clock() } else { at.short() }
    }

    /// `39 s before impact`, or the time if the onset is unknown. Within the uncertainty of `at`,
    /// neither came first.
    fn relate(self, at: Micros, uncertainty_secs: i64) -> String {
        match self.onset.map(|onset| at.secs() - onset.secs()) {
            None => format!("at {}", self.format_time(at)),
            Some(secs) if secs.abs() <= uncertainty_secs => "around impact".to_owned(),
            Some(secs) => {
                let side = if secs < 0 { "before" } else { "after" };
                format!("{} {side} impact", span(Micros::from_secs(secs.abs()).0))
            }
        }
    }

    /// `tone` is the class that colours the line.
    pub fn draw_series(
        self,
        points: &[(Micros, f64)],
        began: Option<Micros>,
        tone: &str,
    ) -> String {
        let line = self.draw_line(points, began, ROW_HEIGHT);
        self.wrap(
            ROW_HEIGHT,
            "Over time, baseline shaded",
            &format!("<g class=\"{tone}\">{line}</g>"),
        )
    }

    /// The times above a column of charts.
    pub fn draw_scale(self) -> String {
        to_svg(16.0, "Time", &self.draw_ticks(11.0))
    }

    /// `counts` are those of equal parts of `window`.
    pub fn draw_counts(self, counts: &[u64], window: Window) -> String {
        let highest = counts.iter().copied().max().unwrap_or(0).max(1) as f64;
        let [left, right] = [window.start, window.end].map(|at| self.locate(at).clamp(0.0, 100.0));
        let width = (right - left) / counts.len().max(1) as f64;
        let bars =
            counts.iter().enumerate().filter(|(_, count)| **count > 0).map(|(index, count)| {
                let (x, height) =
                    (left + width * index as f64, (100.0 * *count as f64 / highest).max(6.0));
                format!("M{x:.1} 100v-{height:.0}h{:.2}V100z", 0.8 * width)
            });
        let path = format!("<path class=\"mark series-1\" d=\"{}\"/>", bars.collect::<String>());
        self.wrap(ROW_HEIGHT, "Lines over time", &stretch(&path, ROW_HEIGHT))
    }

    /// An event beyond the axis is marked at its edge, by a ring.
    pub fn draw_event(self, at: Micros, uncertainty_secs: i64) -> String {
        let (x, text) = (self.locate(at).clamp(0.0, 100.0), self.relate(at, uncertainty_secs));
        let class = if self.shows(at) { "mark" } else { "onset" };
        let (dx, anchor) = if x > 40.0 { (-9, "end") } else { (9, "start") };
        let shapes = format!(
            "<circle class=\"{class} unknown\" cx=\"{x:.2}%\" cy=\"15\" r=\"4\"/>\
             <text class=\"halo\" x=\"{x:.2}%\" y=\"19\" dx=\"{dx}\" text-anchor=\"{anchor}\">{text}</text>"
        );
        self.wrap(ROW_HEIGHT, &text, &shapes)
    }

    /// The larger chart above the rows, which labels the axis.
    pub fn draw_header(
        self,
        points: &[(Micros, f64)],
        began: Option<Micros>,
        label: &str,
    ) -> String {
        let impact = self.locate_onset().map(|x| {
            let (dx, anchor) = if x > 30.0 { (-5, "end") } else { (5, "start") };
            format!(
                "<text class=\"label halo\" x=\"{x:.2}%\" y=\"14\" dx=\"{dx}\" \
                 text-anchor=\"{anchor}\">Impact began</text>"
            )
        });
        let shapes = [
            self.draw_band(self.windows.incident, "band info", HEADER_HEIGHT),
            self.draw_background(HEADER_HEIGHT),
            format!("<g class=\"info\">{}</g>", self.draw_line(points, began, HEADER_HEIGHT)),
            impact.unwrap_or_default(),
            self.draw_ticks(HEADER_HEIGHT + 15.0),
        ];
        to_svg(HEADER_HEIGHT + 20.0, label, &shapes.concat())
    }

    fn locate_onset(self) -> Option<f64> {
        self.onset.filter(|onset| self.shows(*onset)).map(|onset| self.locate(onset))
    }

    fn wrap(self, height: f64, label: &str, shapes: &str) -> String {
        to_svg(height, label, &format!("{}{shapes}", self.draw_background(height)))
    }

    fn draw_background(self, height: f64) -> String {
        let onset = self.locate_onset().map(|x| {
            format!("<line class=\"reference\" x1=\"{x:.2}%\" x2=\"{x:.2}%\" y2=\"{height}\"/>")
        });
        self.draw_band(self.windows.baseline, "baseline", height) + &onset.unwrap_or_default()
    }

    fn draw_band(self, window: Window, class: &str, height: f64) -> String {
        let x = self.locate(window.start);
        let width = self.locate(window.end) - x;
        format!("<rect class=\"{class}\" x=\"{x:.2}%\" width=\"{width:.2}%\" height=\"{height}\"/>")
    }

    /// The two sides of a gap that is cut short have their own ticks.
    fn draw_ticks(self, y: f64) -> String {
        let Windows { baseline, incident } = self.windows;
        let (start, end) = (baseline.start.min(incident.start), baseline.end.max(incident.end));
        let is_cut = self.lay_out().cut > 0.0;
        let parts = if is_cut { vec![baseline, incident] } else { vec![Window { start, end }] };
        let [close, wide] = TICK_SPACINGS.map(|spacing| -> Vec<Tick> {
            let list = |part: &Window| {
                let width = self.locate(part.end) - self.locate(part.start);
                let margin = spacing / 2.0 - 5.0;
                list_ticks(*part, width, spacing, |tick| {
                    (margin..=width - margin).contains(&tick.x)
                })
            };
            parts.iter().flat_map(list).collect()
        });
        let has_seconds = close.iter().any(|tick| tick.label == tick.at.clock());
        let draw = |Tick { at, label, .. }| {
            let x = self.locate(at);
            format!("<text x=\"{x:.2}%\" y=\"{y}\" text-anchor=\"middle\">{label}</text>")
        };
        if has_seconds { wide } else { close }.into_iter().map(draw).collect()
    }

    /// The line breaks at gaps, and a ring marks where the change began.
    fn draw_line(self, points: &[(Micros, f64)], began: Option<Micros>, height: f64) -> String {
        let points: Vec<_> =
            points.iter().filter(|it| it.1.is_finite() && self.shows(it.0)).collect();
        let range = |(low, high): (f64, f64), it: &&(Micros, f64)| (low.min(it.1), high.max(it.1));
        let (low, high) = points.iter().fold((f64::INFINITY, f64::NEG_INFINITY), range);
        // Starting at zero keeps proportions, unless it would flatten the line.
        let low = if low > 0.7 * high && low < high { low } else { low.min(0.0) };
        let to_y = |value: f64| 100.0 - 100.0 * (value - low) / (high - low).max(f64::MIN_POSITIVE);
        let mut steps: Vec<i64> = points
            .iter()
            .zip(points.iter().skip(1))
            .map(|(one, next)| next.0.0 - one.0.0)
            .collect();
        steps.sort_unstable();
        let longest_step = 3 * steps.get(steps.len() / 2).copied().unwrap_or(0);
        let mut path = String::new();
        for run in points.chunk_by(|one, next| next.0.0 - one.0.0 <= longest_step) {
            let pairs = run.iter().map(|it| format!("{:.1} {:.0}", self.locate(it.0), to_y(it.1)));
            path += &format!("M{}h0", pairs.collect::<Vec<_>>().join("L"));
        }
        let ring = began.and_then(|began| points.iter().find(|it| it.0 >= began)).map(|it| {
            let (x, y) = (self.locate(it.0), 4.0 + to_y(it.1) / 100.0 * (height - 8.0));
            format!("<circle class=\"onset\" cx=\"{x:.2}%\" cy=\"{y:.1}\" r=\"3\"/>")
        });
        stretch(&format!("<path class=\"line\" d=\"{path}\"/>"), height) + &ring.unwrap_or_default()
    }
}

/// Scales shapes whose coordinates run from 0 to 100.
fn stretch(shapes: &str, height: f64) -> String {
    format!(
        "<svg y=\"4\" width=\"100%\" height=\"{}\" viewBox=\"0 0 100 100\" \
         preserveAspectRatio=\"none\">{shapes}</svg>",
        height - 8.0
    )
}

fn to_svg(height: f64, label: &str, shapes: &str) -> String {
    let label = escape_html(label);
    format!(
        "<svg width=\"100%\" height=\"{height}\" role=\"img\" aria-label=\"{label}\">{shapes}</svg>"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two windows of 500 s.
    fn axis(incident_start: i64) -> Axis {
        let window =
            |start| Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 500) };
        Axis {
            windows: Windows { baseline: window(0), incident: window(incident_start) },
            onset: None,
        }
    }

    #[test]
    fn a_baseline_of_yesterday_is_drawn_beside_the_incident() {
        let locate = |axis: Axis, secs| axis.locate(Micros::from_secs(secs)).round();
        assert_eq!(
            [0, 500, 750, 1_250].map(|secs| locate(axis(750), secs)),
            [0.0, 40.0, 60.0, 100.0]
        );
        let far = axis(86_400);
        assert_eq!([500, 86_400, 86_900].map(|secs| locate(far, secs)), [46.0, 54.0, 100.0]);
        for at in [100, 40_000, 86_700].map(Micros::from_secs) {
            assert_eq!(far.find_time(far.locate(at)), at);
        }
    }

    #[test]
    fn nothing_is_before_or_after_impact_within_its_uncertainty() {
        let axis = Axis { onset: Some(Micros::from_secs(500)), ..axis(500) };
        let texts = [470, 490, 515].map(|secs| axis.relate(Micros::from_secs(secs), 20));
        assert_eq!(texts, ["30\u{a0}s before impact", "around impact", "around impact"]);
    }

    #[test]
    fn a_line_breaks_where_samples_are_missing() {
        let points = [0, 10, 20, 200, 210].map(|secs| (Micros::from_secs(secs), 1.0));
        assert_eq!(axis(500).draw_series(&points, None, "").matches("h0").count(), 2);
    }
}
