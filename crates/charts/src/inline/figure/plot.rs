//! Draws lines over time, with their shades, levels, marks and labels.

use super::description::format_on_axis;
use super::drawing::{Drawing, draw_stroke};
use super::labels::{Label, Layout, Outline};
use super::marks::{TimeMark, name_marks};
use super::selection::ShownLine;
use crate::inline::axis::{LAYOUT_WIDTHS, TimeAxis, shorten};
use crate::inline::plot_area::PlotArea;
use crate::inline::shapes::{stretch_paths, trace_bars};
use crate::model::LineKind;
use evidence::display::geometry::{Position, ValueRange, trace_line};
use safe_html::{Html, format_html};
use std::collections::BTreeSet;

/// The room above the plot for the names of marks, and below it for times, in pixels.
pub(super) const TOP: f64 = 17.0;
pub(super) const TIMES_HEIGHT: f64 = 18.0;
/// In percent of the plot.
const MAX_BAR_WIDTH: f64 = 4.0;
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
    pub(crate) fn of_impact(span: TimeAxis) -> Self {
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
    pub(crate) fn of_threshold(value: f64, span: TimeAxis) -> Self {
        Self { span, value, is_threshold: true }
    }

    pub(crate) fn of_median(value: f64, span: TimeAxis) -> Self {
        Self { span, value, is_threshold: false }
    }

    fn locate(&self, area: &PlotArea<'_>) -> [Position; 2] {
        [self.span.start, self.span.end].map(|at| area.locate((at, self.value)))
    }
}

pub(super) struct LinePlot<'a> {
    pub axis: TimeAxis,
    /// In pixels.
    pub height: f64,
    pub unit: &'a str,
    /// Within the axis, the most important first.
    pub lines: &'a [ShownLine],
    pub marks: Vec<TimeMark<'a>>,
    pub shades: Vec<Shade>,
    pub levels: Vec<Level>,
}

impl LinePlot<'_> {
    pub fn draw(&self) -> Drawing {
        let area = self.choose_area();
        let runs: Vec<_> =
            self.lines.iter().map(|shown| area.locate_runs(&shown.line, BUCKETS)).collect();
        let levels: Vec<_> = self.levels.iter().map(|level| level.locate(&area)).collect();

        let mut shapes: Html =
            self.shades.iter().map(|shade| self.draw_shade(shade, &area)).collect();
        shapes += area.draw_grid();
        shapes.extend(self.marks.iter().map(|mark| mark.draw_rule(area.bottom)));
        // The first line is solid, so it is drawn beneath the dashed lines. Bars are drawn in
        // reverse order, or the others would hide those of the first series.
        let mut lines: Vec<_> = self.lines.iter().zip(&runs).collect();
        if self.lines.iter().all(|shown| shown.line.kind == LineKind::Bars) {
            lines.reverse();
        }
        let mut paths: Html =
            lines.into_iter().map(|(shown, runs)| draw_line(shown, runs, area.y(0.0))).collect();
        paths.extend(self.levels.iter().zip(&levels).map(|(level, ends)| draw_level(level, ends)));
        shapes += stretch_paths(&paths, self.height);
        for shown in self.lines {
            shapes.extend(shown.dots.iter().map(|dot| {
                let Position { x, y } = area.locate(*dot);
                format_html!(
                    "<circle cx=\"{x:.2}%\" cy=\"{y:.1}\" r=\"3.5\" fill=\"{}\"/>",
                    shown.line.colour
                )
            }));
        }

        let level_runs = levels.iter().map(|ends| vec![ends.to_vec()]);
        let outlines: Vec<Outline> = runs.into_iter().chain(level_runs).map(to_outline).collect();
        Drawing {
            height: self.height,
            margin: area.measure_margin(),
            shapes,
            labels: LAYOUT_WIDTHS.map(|width| self.draw_labels(width, &area, &outlines)),
        }
    }

    /// Its values start at zero, unless that would hide a change.
    fn choose_area(&self) -> PlotArea<'_> {
        let fit =
            |range| PlotArea::new(self.axis, range, self.unit, TOP, self.height - TIMES_HEIGHT);
        let samples = || self.lines.iter().flat_map(|shown| shown.line.samples());
        let levels = || self.levels.iter().map(|level| level.value);
        let values = || samples().map(|(_, value)| value).chain(levels());
        let low = values().fold(f64::MAX, f64::min);
        let high = values().fold(f64::MIN, f64::max);
        let has_changed = self.lines.iter().any(|shown| shown.change.is_some());
        let has_bars = self.lines.iter().any(|shown| shown.line.kind == LineKind::Bars);
        if has_changed && !has_bars && NEARLY_FLAT * high < low && low < high {
            let area = fit(ValueRange { low, high });
            let labels = area.label_ticks();
            if labels.iter().collect::<BTreeSet<_>>().len() == labels.len() {
                return area;
            }
        }
        fit(ValueRange::with_zero(values()))
    }

    fn draw_shade(&self, shade: &Shade, area: &PlotArea<'_>) -> Html {
        let left = self.axis.x(shade.span.start);
        format_html!(
            "<rect x=\"{left:.2}%\" width=\"{:.2}%\" y=\"{TOP}\" height=\"{}\" fill=\"{}\"/>",
            self.axis.x(shade.span.end) - left,
            area.bottom - TOP,
            shade.fill
        )
    }

    /// In the order of their importance. `outlines` are those of the lines, then of the levels.
    fn draw_labels(&self, width: u16, area: &PlotArea<'_>, outlines: &[Outline]) -> Html {
        let times = self.axis.draw_ticks_for(width, area.bottom - 3.0);
        let width = f64::from(width);
        let rules: Vec<f64> = self.marks.iter().map(|mark| mark.x).collect();
        let mut layout = Layout::new(width, TOP, area.bottom, outlines, &rules);
        for shown in self.lines {
            for dot in &shown.dots {
                let text = format_on_axis(dot.1, self.unit);
                let label = Label { text: &text, ink: &shown.line.colour, is_bold: true };
                layout.place_at_dot(&label, area.locate(*dot));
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
        times + name_marks(&self.marks, width) + layout.markup
    }
}

impl ShownLine {
    pub(crate) fn draw_stroke(&self, path: &str) -> Html {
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
fn draw_line(shown: &ShownLine, runs: &[Vec<Position>], zero: f64) -> Html {
    let colour = &shown.line.colour;
    if shown.line.kind == LineKind::Bars {
        let path = trace_bars(runs, zero, MAX_BAR_WIDTH);
        return format_html!("<path d=\"{path}\" fill=\"{colour}\"/>");
    }
    shown.draw_stroke(&trace_line(runs))
}

fn draw_level(level: &Level, [from, to]: &[Position; 2]) -> Html {
    let path = format!("M{:.2} {:.1}H{:.2}", from.x, from.y, to.x);
    if level.is_threshold {
        draw_stroke(&path, "var(--neutral-fill)", 1.0, "2 4")
    } else {
        draw_stroke(&path, "var(--text)", 1.5, "3 4")
    }
}
