//! What a chart shows, whichever renderer draws it.

use crate::colour;
use evidence::display::format_count;
use evidence::time::{Micros, Window};
use ledger::rules::episodes::Episode;
use serde::Serialize;

/// A time in Unix milliseconds and a value.
pub(crate) type Sample = (i64, f64);
/// Without a value, it breaks its line.
pub(crate) type Point = (i64, Option<f64>);

/// [`Chart::to_json`] writes it for ECharts. [`Chart::summarize`] and [`Chart::draw_sparkline`] draw
/// it without a script.
#[derive(Clone, Debug)]
pub struct Chart {
    pub(crate) plot: Plot,
    /// As [`evidence::display::format_value`] names it; may be empty.
    pub(crate) unit: String,
    pub(crate) description: String,
    pub(crate) omissions: Omissions,
    pub(crate) size: Size,
}

impl Chart {
    pub(crate) fn new(plot: Plot, unit: &str, description: &str) -> Self {
        Self {
            plot,
            unit: normalize_unit(unit),
            description: description.to_owned(),
            omissions: Omissions::default(),
            size: Size::Full,
        }
    }

    /// The text alternative for screen readers.
    pub fn description(&self) -> &str {
        &self.description
    }

    /// As [`evidence::display::format_value`] names it; may be empty.
    pub fn unit(&self) -> &str {
        &self.unit
    }

    /// The samples of each measured line. A bar chart has none.
    pub fn list_samples(&self) -> Vec<Vec<(Micros, f64)>> {
        let Plot::Time(plot) = &self.plot else { return Vec::new() };
        let measured = plot.lines.iter().filter(|line| line.kind != LineKind::Reference);
        let convert = |(millis, value): Sample| (Micros(millis.saturating_mul(1_000)), value);
        measured.map(|line| line.samples().map(convert).collect()).collect()
    }

    /// Overrides the range of a time axis, so that several charts can be aligned.
    #[must_use]
    pub fn with_time_range(mut self, range: Option<Window>) -> Self {
        if let (Plot::Time(plot), Some(range)) = (&mut self.plot, range) {
            plot.range = range;
        }
        self
    }
}

/// Turns the unit of a headline into that of [`evidence::display::format_value`].
pub(crate) fn normalize_unit(unit: &str) -> String {
    unit.replace(" per second", "/s").replace("per second", "/s")
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Size {
    Full,
    /// Without a legend and a caption.
    Small,
}

#[derive(Clone, Debug)]
pub(crate) enum Plot {
    Time(TimePlot),
    Bars(BarPlot),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct TimePlot {
    pub range: Window,
    pub caption: String,
    pub value_title: String,
    pub scale: Scale,
    pub lines: Vec<Line>,
    pub markers: Vec<TimeMarker>,
    pub bands: Vec<Band>,
    /// All those of the incident, including any outside the range.
    pub episodes: Vec<Episode>,
    pub has_legend: bool,
    /// Whether zooming in would reveal more points.
    pub is_thinned: bool,
    /// Whether its lines are states of 0 and 1, which are drawn as lanes.
    pub is_binary: bool,
    /// Names the blank ends that the range leaves out, such as `before 10:02:00`; may be empty.
    pub left_out: String,
}

impl TimePlot {
    pub fn new(range: Window, caption: String, lines: Vec<Line>) -> Self {
        Self { range, caption, lines, ..Self::default() }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum Scale {
    #[default]
    FromZero,
    /// Covers only the values.
    Fitted,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Line {
    /// Stored views and timeline entries refer to the line by this.
    pub name: String,
    /// What a reader sees in place of the name, such as `partition 3` for `3`.
    pub display_name: Option<String>,
    pub emphasis: Emphasis,
    pub colour: String,
    pub kind: LineKind,
    pub points: Vec<Point>,
    /// In pixels, like the dash pattern.
    pub width: f64,
    pub dashes: &'static [u8],
    pub dots: Dots,
    /// When each run of NaN or infinite samples starts.
    pub crosses: Vec<i64>,
    /// The samples that timeline entries annotate, with their IDs.
    pub rings: Vec<(String, Sample)>,
}

impl Line {
    /// `index` selects the colour.
    pub fn new(name: &str, index: usize, points: Vec<Point>) -> Self {
        let (name, colour) = (name.to_owned(), colour(index).to_owned());
        Self { name, colour, points, width: 1.5, ..Self::default() }
    }

    pub(crate) fn new_reference(name: &str, points: Vec<Point>) -> Self {
        let colour = "var(--text-muted)".to_owned();
        Self { colour, kind: LineKind::Reference, ..Self::new(name, 0, points) }
    }

    pub fn label(&self) -> &str {
        self.display_name.as_deref().unwrap_or(&self.name)
    }

    pub fn samples(&self) -> impl DoubleEndedIterator<Item = Sample> {
        self.points.iter().filter_map(|(at, value)| Some((*at, (*value)?)))
    }

    /// The runs of samples without a gap.
    pub fn segments(&self) -> impl Iterator<Item = Vec<Sample>> {
        let runs = self.points.split(|(_, value)| value.is_none()).filter(|run| !run.is_empty());
        runs.map(|run| run.iter().filter_map(|(at, value)| Some((*at, (*value)?))).collect())
    }
}

/// Breaks a line just before `at`.
pub(crate) fn break_before(at: Micros) -> Point {
    (at.millis() - 1, None)
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum LineKind {
    #[default]
    Measured,
    /// Counts, each of which covers an interval.
    Bars,
    /// A dashed guide, such as a baseline.
    Reference,
}

/// The part that a line has among the others of an interactive chart.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum Emphasis {
    #[default]
    Plain,
    /// It keeps a colour, and is labelled in the plot.
    Outlier,
    /// One of the rest, in a chart with outliers. It is grey.
    Peer,
}

/// An isolated sample is invisible without a dot.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum Dots {
    #[default]
    None,
    Hollow,
}

/// A vertical line, or a band if it has an end. Times are in Unix milliseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct TimeMarker {
    pub name: String,
    pub label: String,
    pub at: i64,
    pub until: Option<i64>,
    pub is_change: bool,
    pub kind: MarkerKind,
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) enum MarkerKind {
    #[default]
    Entry,
    /// The action whose effect the chart shows.
    Action,
    /// What set the incident off.
    Trigger,
}

/// A shaded part of the plot.
#[derive(Clone, Debug)]
pub(crate) struct Band {
    /// It is also the label, and may be empty.
    pub name: String,
    pub extent: Extent,
    pub fill: Fill,
}

impl Band {
    pub fn new(name: &str, extent: Extent, fill: Fill) -> Self {
        Self { name: name.to_owned(), extent, fill }
    }

    pub(crate) fn new_gap(name: &str, window: Window) -> Self {
        Self::new(name, Extent::Time(window), Fill::Hatched)
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Extent {
    Time(Window),
    Values(f64, f64),
}

#[derive(Clone, Debug)]
pub(crate) enum Fill {
    /// Nothing is known here.
    Hatched,
    /// A colour and its opacity.
    Tint(String, f64),
}

/// Horizontal bars. Two panels stand side by side, each with its own scale.
#[derive(Clone, Debug)]
pub(crate) struct BarPlot {
    pub rows: Vec<Row>,
    pub panels: Vec<Panel>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Row {
    pub name: String,
    /// See [`Line::display_name`].
    pub display_name: Option<String>,
    /// It is labelled, so that it does not look like zero.
    pub is_missing: bool,
}

impl Row {
    pub fn label(&self) -> &str {
        self.display_name.as_deref().unwrap_or(&self.name)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Panel {
    pub name: String,
    pub caption: String,
    /// One for each row.
    pub values: Vec<Option<f64>>,
}

impl Panel {
    pub fn new(name: &str, values: impl Iterator<Item = Option<f64>>) -> Self {
        let values = values.map(|value| value.filter(|value| value.is_finite())).collect();
        Self { name: name.to_owned(), caption: name.to_owned(), values }
    }
}

/// Counts what a chart does not show.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub(crate) struct Omissions {
    /// NaN or infinite samples of lines, which have crosses.
    pub samples: usize,
    /// NaN or infinite values that have no mark.
    pub values: usize,
    pub series: usize,
    pub rows: usize,
    pub markers: usize,
}

impl Omissions {
    /// Empty if nothing is omitted. `has_crosses` is whether the renderer draws them.
    pub fn describe(self, has_crosses: bool) -> String {
        let not_finite = |count: usize, noun: &str| {
            let verb = if count == 1 { "is" } else { "are" };
            format!("{} that {verb} NaN or infinite", format_count(count, noun))
        };
        let place = match self.samples {
            _ if !has_crosses => "",
            1 => ", at \u{d7}",
            _ => ", from \u{d7} on",
        };
        let parts = [
            (self.samples, not_finite(self.samples, "sample") + place),
            (self.values, not_finite(self.values, "value")),
            (self.series, format!("{} further series", self.series)),
            (self.rows, format_count(self.rows, "further row")),
            (self.markers, format_count(self.markers, "further mark")),
        ];
        let parts = parts.into_iter().filter(|(count, _)| *count > 0);
        parts.map(|(_, part)| part).collect::<Vec<_>>().join(", ")
    }
}

pub(crate) fn count_not_finite(values: impl Iterator<Item = f64>) -> usize {
    values.filter(|value| !value.is_finite()).count()
}
