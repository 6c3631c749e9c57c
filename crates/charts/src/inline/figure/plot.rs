//! Draws lines over time, with their shades, levels, marks and labels.

use super::description::format_on_axis;
use super::drawing::{Drawing, draw_stroke, escape_text, stretch_paths};
use super::labels::{Label, Layout, Outline, Position};
use super::marks::{TimeMark, name_marks};
use super::selection::ShownLine;
use crate::inline::axis::{LAYOUT_WIDTHS, TimeAxis, measure, shorten};
use crate::inline::range_with_zero;
use crate::inline::time::{choose_ticks, find_extremes};
use crate::model::{LineKind, Sample};
use evidence::display::{format_rounded, format_tick};
use evidence::units::Unit;
use std::collections::BTreeSet;

/// The room above the plot for the names of marks, and below it for times, in pixels.
pub(super) const TOP: f64 = 17.0;
pub(super) const TIMES_HEIGHT: f64 = 18.0;
const TICK_PADDING: f64 = 6.0;
/// A line is reduced to its extremes in this many intervals, about one for every two pixels.
const BUCKETS: usize = 300;
/// From zero, a change would be invisible if all values are above this share of the highest.
const NEARLY_FLAT: f64 = 0.85;
const GREY_INK: &str = "var(--text-secondary)";
const FAINT_INK: &str = "var(--text-muted)";

/// A named interval behind the lines.
pub(super) struct Shade {
    span: TimeAxis,
    label: String,
    fill: &'static str,
    ink: &'static str,
}

impl Shade {
    pub fn of_impact(span: TimeAxis) -> Self {
        Self { span, label: "Impact".to_owned(), fill: "var(--danger-bg)", ink: "var(--danger)" }
    }

    pub fn of_window(span: TimeAxis, name: &str) -> Self {
        Self { span, label: name.to_owned(), fill: "var(--baseline)", ink: GREY_INK }
    }

    /// `line` is the name of the only line that has the gap, or else empty.
    pub fn of_gap(span: TimeAxis, line: &str) -> Self {
        const MAX_NAME_WIDTH: f64 = 120.0;
        let label = match line {
            "" => "No data".to_owned(),
            _ => format!("{}:\nno data", shorten(&line.replace('\n', " "), MAX_NAME_WIDTH)),
        };
        Self { span, label, fill: "var(--baseline)", ink: FAINT_INK }
    }
}

/// A dashed horizontal line.
pub(super) struct Level {
    span: TimeAxis,
    value: f64,
    is_threshold: bool,
}

impl Level {
    pub fn of_threshold(value: f64, span: TimeAxis) -> Self {
        Self { span, value, is_threshold: true }
    }

    pub fn of_median(value: f64, span: TimeAxis) -> Self {
        Self { span, value, is_threshold: false }
    }
}

pub(super) struct LinePlot<'a> {
    pub axis: TimeAxis,
    /// In pixels.
    pub height: f64,
    pub unit: &'a str,
    /// Within the axis, the most important first.
    pub lines: &'a [ShownLine],
    pub marks: Vec<TimeMark>,
    pub shades: Vec<Shade>,
    pub levels: Vec<Level>,
}

/// Maps values to heights.
struct Scale {
    ticks: Vec<f64>,
    bottom: f64,
}

impl Scale {
    fn y(&self, value: f64) -> f64 {
        let (Some(low), Some(high)) = (self.ticks.first(), self.ticks.last()) else {
            return self.bottom;
        };
        self.bottom - (value - low) / (high - low).max(f64::MIN_POSITIVE) * (self.bottom - TOP)
    }
}

impl LinePlot<'_> {
    pub fn draw(&self) -> Drawing {
        let scale = Scale { ticks: self.choose_ticks(), bottom: self.height - TIMES_HEIGHT };
        let runs: Vec<_> = self.lines.iter().map(|shown| self.reduce(shown, &scale)).collect();
        let levels: Vec<_> =
            self.levels.iter().map(|level| self.locate_level(level, &scale)).collect();

        let mut shapes: String =
            self.shades.iter().map(|shade| self.draw_shade(shade, &scale)).collect();
        let tick_labels = self.label_ticks(&scale.ticks);
        shapes.extend(scale.ticks.iter().zip(&tick_labels).map(|(tick, label)| {
            format!(
                "<line x2=\"100%\" y1=\"{y:.1}\" y2=\"{y:.1}\" stroke=\"var(--border)\"/>\
                 <text x=\"-{TICK_PADDING}\" y=\"{y:.1}\" dy=\"4\" text-anchor=\"end\">{}</text>",
                escape_text(label),
                y = scale.y(*tick),
            )
        }));
        shapes.extend(self.marks.iter().map(|mark| mark.draw_rule(scale.bottom)));
        // The first line is solid, so it is drawn beneath the dashed lines. Bars are drawn in
        // reverse order, or the others would hide those of the first series.
        let mut lines: Vec<_> = self.lines.iter().zip(&runs).collect();
        if self.lines.iter().all(|shown| shown.line.kind == LineKind::Bars) {
            lines.reverse();
        }
        let mut paths: String =
            lines.into_iter().map(|(shown, runs)| draw_line(shown, runs, scale.y(0.0))).collect();
        paths.extend(self.levels.iter().zip(&levels).map(|(level, ends)| draw_level(level, ends)));
        shapes.push_str(&stretch_paths(&paths, self.height));
        for shown in self.lines {
            shapes.extend(shown.dots.iter().map(|dot| {
                let Position { x, y } = self.locate(*dot, &scale);
                format!(
                    "<circle cx=\"{x:.2}%\" cy=\"{y:.1}\" r=\"3.5\" fill=\"{}\"/>",
                    shown.line.colour
                )
            }));
        }

        let level_runs = levels.iter().map(|ends| vec![ends.to_vec()]);
        let outlines: Vec<Outline> = runs.into_iter().chain(level_runs).map(to_outline).collect();
        Drawing {
            height: self.height,
            margin: tick_labels.iter().map(|label| measure(label)).fold(0.0, f64::max)
                + TICK_PADDING,
            shapes,
            labels: LAYOUT_WIDTHS.map(|width| self.draw_labels(width, &scale, &outlines)),
        }
    }

    /// They start at zero, unless that would hide a change.
    fn choose_ticks(&self) -> Vec<f64> {
        let samples = || self.lines.iter().flat_map(|shown| shown.line.samples());
        let levels = || self.levels.iter().map(|level| level.value);
        let values = || samples().map(|(_, value)| value).chain(levels());
        let low = values().fold(f64::MAX, f64::min);
        let high = values().fold(f64::MIN, f64::max);
        let has_changed = self.lines.iter().any(|shown| shown.change.is_some());
        let has_bars = self.lines.iter().any(|shown| shown.line.kind == LineKind::Bars);
        if has_changed && !has_bars && NEARLY_FLAT * high < low && low < high {
            let ticks = choose_ticks((low, high));
            let labels: BTreeSet<String> = self.label_ticks(&ticks).into_iter().collect();
            if labels.len() == ticks.len() {
                return ticks;
            }
        }
        choose_ticks(range_with_zero(values()))
    }

    /// Formats the ticks. If `format_tick` omits the unit, the highest tick gets the unit's symbol.
    fn label_ticks(&self, ticks: &[f64]) -> Vec<String> {
        let mut labels: Vec<String> =
            ticks.iter().map(|tick| format_tick(*tick, self.unit)).collect();
        // Beside `10k`, a tick reads `5k` and not `5,000`.
        if labels.iter().any(|label| label.ends_with('k')) {
            for (tick, label) in ticks.iter().zip(&mut labels) {
                if label.contains(',') && *label == format_rounded(*tick) {
                    *label = format!("{}k", format_rounded(tick / 1_000.0));
                }
            }
        }
        if let (Some(tick), Some(label)) = (ticks.last(), labels.last_mut())
            && *label == format_tick(*tick, "")
            && let Some(unit) = Unit::parse(self.unit)
        {
            label.push_str(unit.suffix);
        }
        labels
    }

    fn locate(&self, (at, value): Sample, scale: &Scale) -> Position {
        Position { x: self.axis.x(at), y: scale.y(value) }
    }

    fn locate_level(&self, level: &Level, scale: &Scale) -> [Position; 2] {
        [level.span.start, level.span.end].map(|at| self.locate((at, level.value), scale))
    }

    /// The runs of a line between its gaps. Each keeps its ends and its peaks.
    fn reduce(&self, shown: &ShownLine, scale: &Scale) -> Vec<Vec<Position>> {
        let bucket = shown.line.points.len().div_ceil(BUCKETS).max(1);
        let reduce_run = |run: Vec<Sample>| {
            let mut kept = Vec::from_iter(run.first().copied());
            kept.extend(run.chunks(bucket).flat_map(find_extremes));
            kept.extend(run.last());
            kept.dedup();
            kept.into_iter().map(|sample| self.locate(sample, scale)).collect()
        };
        shown.line.segments().map(reduce_run).collect()
    }

    fn draw_shade(&self, shade: &Shade, scale: &Scale) -> String {
        let left = self.axis.x(shade.span.start);
        format!(
            "<rect x=\"{left:.2}%\" width=\"{:.2}%\" y=\"{TOP}\" height=\"{}\" fill=\"{}\"/>",
            self.axis.x(shade.span.end) - left,
            scale.bottom - TOP,
            shade.fill
        )
    }

    /// In the order of their importance. `outlines` are those of the lines, then of the levels.
    fn draw_labels(&self, width: u16, scale: &Scale, outlines: &[Outline]) -> String {
        let times = self.axis.draw_ticks_for(width, scale.bottom - 3.0);
        let width = f64::from(width);
        let rules: Vec<f64> = self.marks.iter().map(|mark| mark.x).collect();
        let mut layout = Layout::new(width, TOP, scale.bottom, outlines, &rules);
        for shown in self.lines {
            for dot in &shown.dots {
                let text = format_on_axis(dot.1, self.unit);
                let label = Label { text: &text, ink: &shown.line.colour, is_bold: true };
                layout.place_at_dot(&label, self.locate(*dot, scale));
            }
        }
        for shade in &self.shades {
            let label =
                Label { text: &shade.label, ink: shade.ink, is_bold: shade.ink != FAINT_INK };
            layout.place_in_band(
                &label,
                self.axis.x(shade.span.start),
                self.axis.x(shade.span.end),
            );
        }
        for (level, outline) in self.levels.iter().zip(outlines.iter().skip(self.lines.len())) {
            if level.is_threshold {
                let label = Label { text: "Alert threshold", ink: FAINT_INK, is_bold: false };
                layout.place_along(&label, outline);
            }
        }
        times + &name_marks(&self.marks, width) + &layout.markup
    }
}

impl ShownLine {
    pub fn draw_stroke(&self, path: &str) -> String {
        draw_stroke(path, &self.line.colour, if self.is_subject { 2.0 } else { 1.25 }, self.dashes)
    }
}

fn to_outline(runs: Vec<Vec<Position>>) -> Outline {
    let mut outline = Outline::default();
    for run in &runs {
        outline.extend(run);
    }
    outline
}

/// `zero` is the height from which bars rise.
fn draw_line(shown: &ShownLine, runs: &[Vec<Position>], zero: f64) -> String {
    let colour = &shown.line.colour;
    if shown.line.kind == LineKind::Bars {
        let bars = || runs.iter().flatten();
        let distances = bars().zip(bars().skip(1)).map(|(one, next)| next.x - one.x);
        // A bar fills most of its interval, within sizes that can be seen and told apart.
        let half = (0.4 * distances.fold(f64::MAX, f64::min)).clamp(0.15, 2.0);
        let path: String = bars()
            .map(|Position { x, y }| {
                format!("M{:.2} {zero:.1}V{y:.1}H{:.2}V{zero:.1}Z", x - half, x + half)
            })
            .collect();
        return format!("<path d=\"{path}\" fill=\"{colour}\"/>");
    }
    let draw_run = |run: &Vec<Position>| {
        let points: String =
            run.iter().map(|Position { x, y }| format!("{x:.2} {y:.1} ")).collect();
        format!("M{points}h0")
    };
    let path: String = runs.iter().map(draw_run).collect();
    shown.draw_stroke(&path)
}

fn draw_level(level: &Level, [from, to]: &[Position; 2]) -> String {
    let path = format!("M{:.2} {:.1}H{:.2}", from.x, from.y, to.x);
    if level.is_threshold {
        draw_stroke(&path, "var(--neutral-fill)", 1.0, "2 4")
    } else {
        draw_stroke(&path, "var(--text)", 1.5, "3 4")
    }
}
