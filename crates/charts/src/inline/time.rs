//! Lines and bars over time.

use super::axis::{LABEL_LINE_HEIGHT, NAME_WIDTH, TimeAxis, count_label_lines, strip_shared_words};
use super::values::list_values;
use super::{draw_svg, escape, range_with_zero, wrap_legend};
use crate::model::{Line, LineKind, Sample, TimeMarker};
use evidence::display::format_tick;
use ledger::episodes::Episode;

/// The top of the plot leaves room for one line of marker labels.
const TOP: f64 = 24.0;
const BOTTOM: f64 = 148.0;
const MAX_LEGEND_ITEMS: usize = 10;
/// Each line is reduced to its extremes in this many intervals.
const BUCKETS: usize = 150;

pub(super) struct TimeChart<'a> {
    pub axis: TimeAxis,
    pub unit: &'a str,
    pub lines: Vec<&'a Line>,
    /// Within the axis, in time order.
    pub markers: Vec<TimeMarker>,
    pub episodes: &'a [Episode],
    pub has_legend: bool,
    pub description: &'a str,
}

impl TimeChart<'_> {
    pub fn to_html(&self) -> String {
        let values = self.lines.iter().copied().flat_map(Line::samples).map(|(_, value)| value);
        let ticks = choose_ticks(range_with_zero(values));
        let (low, high) = range_with_zero(ticks.iter().copied());
        let top = TOP + LABEL_LINE_HEIGHT * f64::from(count_label_lines(&self.markers) - 1);
        let y = |value: f64| BOTTOM - (value - low) / (high - low) * (BOTTOM - top);
        let mut shapes =
            self.axis.draw_episodes(self.episodes, top, BOTTOM) + &self.axis.draw_ticks(BOTTOM);
        let mut longest_label = 0;
        for tick in ticks {
            let (label, y) = (format_tick(tick, self.unit), y(tick));
            longest_label = longest_label.max(label.chars().count());
            shapes.push_str(&format!(
                "<line class=\"grid\" x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\"/>\
                 <text x=\"-8\" y=\"{y:.1}\" dy=\"4\" text-anchor=\"end\">{label}</text>"
            ));
        }
        let lines: String = self.lines.iter().map(|line| self.draw_line(line, y)).collect();
        shapes.push_str(&format!(
            "<svg width=\"100%\" height=\"{BOTTOM}\" viewBox=\"0 0 100 {BOTTOM}\" \
             preserveAspectRatio=\"none\">{lines}</svg>{}",
            self.draw_markers(top - 6.0)
        ));
        format!(
            "<div class=\"chart\" style=\"--axis:{}px\" data-range=\"{} {}\" data-values=\"{}\">{}{}</div>{}",
            8 + 7 * longest_label,
            self.axis.start,
            self.axis.end,
            escape(&list_values(self)),
            self.axis.draw_marker_labels(&self.markers),
            draw_svg(&shapes, BOTTOM + 20.0, self.description),
            if self.has_legend { self.legend() } else { String::new() }
        )
    }

    fn draw_line(&self, line: &Line, y: impl Fn(f64) -> f64) -> String {
        let bucket = line.samples().count().div_ceil(BUCKETS).max(1);
        let half_bar = self.bar_width(line) / 2.0;
        let (mut stroke, mut fill, zero) = (String::new(), String::new(), y(0.0));
        for segment in line.segments() {
            let samples = segment.chunks(bucket).flat_map(find_extremes);
            let points: Vec<(f64, f64)> =
                samples.map(|(at, value)| (self.axis.x(at), y(value))).collect();
            if line.kind == LineKind::Bars {
                fill.extend(points.iter().map(|(x, y)| {
                    format!("M{:.2} {zero:.1}V{y:.1}H{:.2}V{zero:.1}Z", x - half_bar, x + half_bar)
                }));
            } else if let Some((first, _)) = points.first() {
                let path: String = points.iter().map(|(x, y)| format!("{x:.2} {y:.1} ")).collect();
                // With round caps, `h0` makes an isolated sample visible.
                stroke.push_str(&format!("M{path}h0"));
                if self.lines.len() == 1 {
                    fill.push_str(&format!("M{path}V{zero:.1}H{first:.2}Z"));
                }
            }
        }
        format!(
            "<g style=\"--fill:{}\" data-name=\"{}\"><path class=\"{}\" d=\"{fill}\"/>\
             <path class=\"line{}\" d=\"{stroke}\"/></g>",
            escape(&line.colour),
            escape(&line.name),
            if line.kind == LineKind::Bars { "mark" } else { "area" },
            if line.kind == LineKind::Reference { " dashed neutral" } else { "" },
        )
    }

    fn bar_width(&self, line: &Line) -> f64 {
        let pairs = line.samples().zip(line.samples().skip(1));
        let closest = pairs.map(|(one, next)| (next.0 - one.0).abs()).min().unwrap_or(0);
        (0.8 * self.axis.x(self.axis.start + closest)).clamp(0.4, 8.0)
    }

    fn draw_markers(&self, top: f64) -> String {
        self.markers.iter().map(|marker| marker.draw_rule(self.axis, top, BOTTOM)).collect()
    }

    fn legend(&self) -> String {
        let mut items: Vec<String> = Vec::new();
        let lines = self.lines.iter().filter(|line| line.name != crate::UNNAMED);
        let names = lines.clone().map(|line| line.name.as_str()).collect();
        for (line, name) in lines.zip(strip_shared_words(names, NAME_WIDTH)) {
            let item = format!(
                "<span class=\"swatch{}\" style=\"--fill:{}\"></span><span class=\"truncate\">{}</span>",
                if line.kind == LineKind::Reference { " dashed" } else { "" },
                escape(&line.colour),
                escape(name)
            );
            if !items.contains(&item) {
                items.push(item);
            }
        }
        if items.len() > MAX_LEGEND_ITEMS + 1 {
            items = vec![format!("{} series", items.len())];
        }
        wrap_legend(items.into_iter())
    }
}

/// The lowest and the highest sample, in time order.
pub(super) fn find_extremes(samples: &[Sample]) -> Vec<Sample> {
    let by_value = |one: &&Sample, other: &&Sample| one.1.total_cmp(&other.1);
    let extremes = [samples.iter().min_by(by_value), samples.iter().max_by(by_value)];
    let mut extremes: Vec<Sample> = extremes.into_iter().flatten().copied().collect();
    extremes.sort_by_key(|(at, _)| *at);
    extremes.dedup();
    extremes
}

/// A few round values that enclose the range.
pub(super) fn choose_ticks((low, high): (f64, f64)) -> Vec<f64> {
    let shortest = high / 3.0 - low / 3.0;
    let magnitude = 10_f64.powf(shortest.log10().floor());
    let factor = [1.0, 2.0, 5.0].into_iter().find(|factor| factor * magnitude >= shortest);
    let step = factor.unwrap_or(10.0) * magnitude;
    let (first, last) = ((low / step).floor(), (high / step).ceil());
    let counts = (0..6).map(|offset| first + f64::from(offset));
    counts.take_while(|count| *count <= last).map(|count| count * step).collect()
}
