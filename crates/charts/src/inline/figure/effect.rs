//! The effect of an action: its verdict and both medians, beside a chart of both windows.

use super::FigureOptions;
use super::description::TimeFormat;
use super::drawing::Drawing;
use super::labelled_marks::LabelledMarks;
use super::marks::{TimeMark, list_impact_bands, list_marks};
use super::plot::{Level, LinePlot, Shade};
use super::selection::ShownLine;
use crate::inline::Tone;
use crate::inline::axis::TimeAxis;
use crate::lines::build_line;
use evidence::display::{format_duration, format_value};
use evidence::reading::Series;
use evidence::reading::reduce::reduce;
use evidence::time::{Micros, Window};
use ledger::text::figure::MarkName;
use safe_html::{Html, format_html};
use views::proof::ChartProof;

/// In pixels.
const HEIGHT: f64 = 110.0;
/// The most series that are drawn in each window. Older measurements pooled all their series in one
/// row.
const MAX_POOLED_LINES: usize = 8;
/// Below this, a length that is not whole minutes is given in seconds.
const MAX_EXACT_SECS: i64 = 600;

pub struct EffectFigure<'a> {
    /// Before the action, and after its settling time.
    pub windows: [Window; 2],
    pub done: Micros,
    pub is_fix: bool,
    pub step_secs: Option<u32>,
    pub verdict: &'a str,
    pub tone: Tone,
    /// What weakens the verdict. May be empty.
    pub caveat: &'a str,
    pub rows: Vec<EffectRow<'a>>,
    /// The intervals over which a row's two levels were averaged. `None` if the levels are the
    /// medians of the windows.
    pub means: Option<[Option<Window>; 2]>,
}

/// One comparison. Each pair is of the window before and the window after.
pub struct EffectRow<'a> {
    /// Empty if the metric has a single series.
    pub name: String,
    pub unit: String,
    pub series: [Vec<&'a Series>; 2],
    pub medians: [Option<f64>; 2],
}

impl<'a> EffectRow<'a> {
    pub fn new(
        name: String,
        unit: String,
        series: [Vec<&'a Series>; 2],
        medians: [Option<f64>; 2],
    ) -> Self {
        Self { name, unit, series, medians }
    }

    fn format_medians(&self) -> [String; 2] {
        let format = |median: f64| format_value(median, &self.unit);
        self.medians.map(|median| median.map_or_else(|| "no data".to_owned(), format))
    }
}

impl<'a> EffectFigure<'a> {
    /// It has no rows yet, and is not marked as the fix.
    pub fn new(windows: [Window; 2], done: Micros, verdict: &'a str, tone: Tone) -> Self {
        Self {
            windows,
            done,
            is_fix: false,
            step_secs: None,
            verdict,
            tone,
            caveat: "",
            rows: Vec::new(),
            means: None,
        }
    }

    /// `None` without rows. `options` give the range and the marks, while the verdict and its numbers
    /// are those of the whole measurement.
    pub fn to_chart(&self, options: &FigureOptions) -> Option<ChartProof> {
        self.rows.first()?;
        let drawn = options.crop(self.axis())?;
        let shared = options.find_shared_axis();
        let class = if shared.is_some() { "figure-effect is-stacked" } else { "figure-effect" };
        let marks = LabelledMarks::new(options, shared.unwrap_or(drawn));
        let mut html = Html::default();
        let mut file = Drawing::default();
        let mut sentences = vec![match self.caveat {
            "" => format!("{}.", self.verdict),
            caveat => format!("{} ({caveat}).", self.verdict),
        }];
        for (position, row) in self.rows.iter().enumerate() {
            let mut drawing = self.draw(row, drawn, options);
            drawing.append(&marks.draw_key());
            drawing.line_up(options);
            let sentence = self.describe(row);
            html += format_html!(
                "<div class=\"{class}\"><p>{}{}</p>{}</div>",
                if position == 0 { self.write_verdict() } else { Html::default() },
                self.write_medians(row),
                drawing.to_html(options.label_drawing(&sentence))
            );
            if !row.name.is_empty() {
                file.append(&Drawing::of_heading(&row.name));
            }
            file.append(&drawing);
            sentences.push(sentence);
        }
        sentences.extend(marks.describe());
        Some(
            ChartProof::new(html.into_string(), file.to_file().into_string(), sentences.join(" "))
                .with_time_axis(),
        )
    }

    fn list_spans(&self) -> [TimeAxis; 2] {
        self.windows.map(TimeAxis::of_window)
    }

    /// The times that the two levels describe.
    fn list_level_windows(&self) -> [Window; 2] {
        let ([before, after], [earlier, later]) = (self.windows, self.means.unwrap_or_default());
        [earlier.unwrap_or(before), later.unwrap_or(after)]
    }

    fn name_statistic(&self) -> &'static str {
        if self.means.is_some() { "Mean" } else { "Median" }
    }

    fn axis(&self) -> TimeAxis {
        let ([before, after], [level, _]) = (self.list_spans(), self.list_level_windows());
        TimeAxis {
            start: before.start.min(level.start.millis()).min(self.done.millis()),
            end: after.end,
        }
    }

    /// The action is always marked, unless the mark of a fix stands there already.
    fn list_marks<'b>(&self, axis: TimeAxis, options: &'b FigureOptions) -> Vec<TimeMark<'b>> {
        let mut marks = list_marks(options, axis);
        let is_marked =
            options.has_mark(MarkName::Fix) && options.list_fix_times().contains(&self.done);
        if !is_marked && (axis.start..=axis.end).contains(&self.done.millis()) {
            marks.push(TimeMark::of_action(axis.x(self.done.millis()), self.is_fix));
            marks.sort_by(|one, other| one.x.total_cmp(&other.x));
        }
        marks
    }

    /// `drawn` is the time whose samples are shown.
    fn draw(&self, row: &EffectRow<'_>, drawn: TimeAxis, options: &FigureOptions) -> Drawing {
        let axis = options.find_shared_axis().unwrap_or(drawn);
        let spans = self.list_spans();
        let to_line = |series: &&Series| {
            let segments = reduce(series, series.points.len(), self.step_secs);
            let mut line = build_line("", 0, series, &segments);
            line.points.retain(|(at, _)| (drawn.start..=drawn.end).contains(at));
            ShownLine::new_subject(line, 0)
        };
        let series = row.series.iter().flat_map(|side| side.iter().take(MAX_POOLED_LINES));
        let lines: Vec<ShownLine> = series.map(to_line).collect();
        let shades = spans.into_iter().zip(["Before", "After"]);
        let medians =
            row.medians.into_iter().zip(self.list_level_windows().map(TimeAxis::of_window));
        let plot = LinePlot {
            axis,
            height: HEIGHT,
            unit: &row.unit,
            lines: &lines,
            marks: self.list_marks(axis, options),
            shades: shades
                .filter_map(|(span, name)| Some(Shade::of_window(options.crop(span)?, name)))
                .chain(list_impact_bands(options, axis).into_iter().map(Shade::of_impact))
                .collect(),
            levels: medians
                .filter_map(|(median, span)| Some(Level::of_median(median?, options.crop(span)?)))
                .collect(),
        };
        plot.draw()
    }

    fn write_verdict(&self) -> Html {
        let (class, tick) = match self.tone {
            Tone::Success => (" tag-good", "✓ "),
            Tone::Danger => (" tag-bad", ""),
            Tone::Warning => (" tag-doubt", ""),
            Tone::Info | Tone::Neutral => ("", ""),
        };
        let mut html = format_html!("<span class=\"tag{class}\">{tick}{}</span> ", self.verdict);
        if !self.caveat.is_empty() {
            html += format_html!("<small>({})</small> ", self.caveat);
        }
        html
    }

    fn write_medians(&self, row: &EffectRow<'_>) -> Html {
        let [before, after] = row.format_medians().map(|text| text.replace(' ', "\u{a0}"));
        let lengths = match self.list_level_windows().map(format_length) {
            [before, after] if before == after => format!("{before} before and after"),
            [before, after] => format!("{before} before and {after} after"),
        };
        let name = if row.name.is_empty() { String::new() } else { format!("{}: ", row.name) };
        format_html!(
            "<strong>{before} → {after}</strong> <small>{name}{}s (dashed) of {lengths}</small>",
            self.name_statistic()
        )
    }

    fn describe(&self, row: &EffectRow<'_>) -> String {
        let times = TimeFormat::new(self.axis());
        let [before, after] = row.format_medians();
        let [earlier, later] =
            self.list_level_windows().map(|window| times.format_span(TimeAxis::of_window(window)));
        let subject = if row.name.is_empty() { String::new() } else { format!(" of {}", row.name) };
        let statistic = self.name_statistic();
        format!("{statistic}{subject}: {before} before ({earlier}), {after} after ({later}).")
    }
}

fn format_length(window: Window) -> String {
    match window.secs() {
        secs @ ..MAX_EXACT_SECS if secs % 60 != 0 => format!("{secs} s"),
        _ => format_duration(window.end.0 - window.start.0),
    }
}
