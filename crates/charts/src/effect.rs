//! A metric before and after an action, on a shared time axis.

use super::gaps::find_gaps;
use super::lines::{build_line, choose_dashes, list_values};
use super::model::{
    Band, Chart, Extent, Fill, Line, MarkerKind, Omissions, Plot, Size, TimeMarker, TimePlot,
    count_not_finite,
};
use super::names::list_display_names;
use super::{WIDTH, describe_window, distinguishing_names};
use evidence::reading::Series;
use evidence::reading::reduce::{is_single_series, reduce};
use evidence::time::{Micros, Window};
use ledger::model::event::Direction;

/// More bands than this would hide each other.
const MAX_BANDED_LINES: usize = 3;

pub struct Side<'a> {
    pub window: Window,
    pub series: &'a [Series],
}

pub struct EffectChart<'a> {
    pub before: Side<'a>,
    /// Starts after the settling time.
    pub after: Side<'a>,
    /// When the action was performed.
    pub done: Micros,
    /// The minimum and maximum before the action. `None` for multiple series.
    pub noise: Option<(f64, f64)>,
    pub expected: Option<Direction>,
    /// May be empty.
    pub unit: &'a str,
    pub step_secs: Option<u32>,
    /// Whether the query filters samples, in which case missing samples are not hatched.
    pub leaves_out: bool,
    /// The text alternative for screen readers.
    pub description: &'a str,
}

impl EffectChart<'_> {
    /// Plots both windows, with the earlier value range as a band and the action as a line. `None`
    /// if no value is finite.
    pub fn to_chart(&self) -> Option<Chart> {
        let (before, after) = (&self.before, &self.after);
        let values = || list_values(before.series).chain(list_values(after.series));
        values().find(|value| value.is_finite())?;
        let range = Window { start: before.window.start.min(self.done), end: after.window.end };
        let later = describe_window(after.window, self.step_secs);
        let caption = format!("{} against {later}", before.window.text());
        let name = match self.expected {
            Some(Direction::Up) => "Action done, expected to rise",
            Some(Direction::Down) => "Action done, expected to fall",
            None => "Action done",
        };
        let done = TimeMarker {
            name: name.to_owned(),
            label: name.to_owned(),
            at: self.done.millis(),
            kind: MarkerKind::Action,
            ..TimeMarker::default()
        };
        let plot = TimePlot {
            value_title: self.unit.to_owned(),
            markers: vec![done],
            bands: self.list_bands(),
            has_legend: true,
            ..TimePlot::new(range, caption, self.list_lines())
        };
        let omissions = Omissions { samples: count_not_finite(values()), ..Omissions::default() };
        Some(Chart { omissions, ..Chart::new(Plot::Time(plot), self.unit, self.description) })
    }

    /// Multiple series keep their styles across both windows.
    fn list_lines(&self) -> Vec<Line> {
        let (before, after) = (self.before.series, self.after.series);
        let names = distinguishing_names(before.iter().chain(after));
        let display_names = if is_single_series(before, after) {
            Vec::new()
        } else {
            list_display_names(before.iter().chain(after))
        };
        let build = |(index, (series, name)): (usize, (&Series, &String))| {
            let (name, style) = match (is_single_series(before, after), index < before.len()) {
                (false, _) => {
                    (name.as_str(), names.iter().position(|other| other == name).unwrap_or(index))
                }
                (true, true) => ("before", 2),
                (true, false) => ("after", 0),
            };
            let segments = reduce(series, WIDTH, self.step_secs);
            Line {
                display_name: display_names.get(index).cloned(),
                dashes: choose_dashes(style),
                ..build_line(name, style, series, &segments)
            }
        };
        before.iter().chain(after).zip(&names).enumerate().map(build).collect()
    }

    fn list_bands(&self) -> Vec<Band> {
        let shade = |name: &str, extent: Extent, opacity: f64| {
            Band::new(name, extent, Fill::Tint("var(--neutral-fill)".to_owned(), opacity))
        };
        let noise =
            self.noise.map(|(low, high)| shade("range before", Extent::Values(low, high), 0.25));
        let (start, end) = (self.done, self.after.window.start);
        let settling =
            (start < end).then(|| shade("settling", Extent::Time(Window { start, end }), 0.12));
        let sides = [&self.before, &self.after].into_iter().filter(|_| !self.leaves_out);
        let gaps = sides.flat_map(|side| find_gaps(side.series, side.window, self.step_secs));
        noise.into_iter().chain(settling).chain(gaps).collect()
    }
}

impl Chart {
    /// Removes the legend and the caption, and shades each line's value range within `before`.
    #[must_use]
    pub fn shrink(mut self, before: Option<Window>) -> Self {
        if let (Plot::Time(plot), Some(before)) = (&mut self.plot, before)
            && plot.lines.len() <= MAX_BANDED_LINES
        {
            plot.bands.extend(plot.lines.iter().filter_map(|line| shade_range(line, before)));
        }
        Self { size: Size::Small, ..self }
    }
}

/// `None` if the line has no values within the window.
fn shade_range(line: &Line, window: Window) -> Option<Band> {
    let times = window.start.millis()..=window.end.millis();
    let values = || line.samples().filter(|(at, _)| times.contains(at)).map(|(_, value)| value);
    let extent = Extent::Values(values().reduce(f64::min)?, values().reduce(f64::max)?);
    Some(Band::new("", extent, Fill::Tint(line.colour.clone(), 0.15)))
}
