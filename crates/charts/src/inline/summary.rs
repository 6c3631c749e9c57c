//! Draws a chart compactly, with its key figure, for a card.

use super::axis::{NameFitter, TimeAxis, strip_series_names, strip_shared_words};
use super::binary::draw_lanes;
use super::time::TimeChart;
use super::{Bar, BarChart, ChartSummary};
use crate::binary::arrange_lanes;
use crate::model::{BarPlot, Chart, Line, LineKind, MarkerKind, Panel, Plot, Row, TimePlot};
use crate::shading::name_shades;
use evidence::display::format_value;
use evidence::time::Micros;
use safe_html::{Html, format_html};
use std::cmp::Ordering;

/// Of more lines, those with the highest peaks are drawn.
const MAX_LINES: usize = 30;
/// As high as a chart of lines.
const MAX_LANES: usize = 6;
const MAX_PAIRS: usize = 8;
/// A line that ends before this share of the window has no current value.
const CURRENT_PERCENT: f64 = 90.0;

impl Chart {
    /// `None` if the chart has no values.
    pub fn summarize(&self) -> Option<ChartSummary> {
        let mut summary = match &self.plot {
            Plot::Time(plot) if plot.is_binary => summarize_lanes(plot),
            Plot::Time(plot) => summarize_lines(plot, &self.unit, &self.description)?,
            Plot::Bars(plot) => match plot.panels.as_slice() {
                [only] => summarize_bars(plot, only, &self.unit)?,
                [_, _] => summarize_pairs(plot),
                _ => return None,
            },
        };
        let mut notes = Html::default();
        if let Plot::Time(plot) = &self.plot
            && !plot.left_out.is_empty()
        {
            notes += format_html!("<p class=\"meta\">No samples {}</p>", plot.left_out);
        }
        if let Plot::Time(plot) = &self.plot
            && let Some(names) = name_shades(&plot.episodes, plot.range)
        {
            notes += format_html!("<p class=\"meta\">Red strip: {names}</p>");
        }
        notes += note_omitted(&self.omissions.describe(false));
        summary.html.push_str(notes.as_str());
        Some(summary)
    }
}

fn list_bars(plot: &BarPlot, panel: &Panel) -> Vec<Bar> {
    let to_bar =
        |(row, value): (&Row, _)| Bar { name: row.label().to_owned(), value, status: None };
    plot.rows.iter().zip(panel.values.iter().copied()).map(to_bar).collect()
}

/// Two measurements have no single key figure.
fn summarize_pairs(plot: &BarPlot) -> ChartSummary {
    let draw = |panel: &Panel| {
        let (title, bars) = (panel.name.clone(), list_bars(plot, panel));
        let rows = BarChart { title, bars, ..BarChart::default() }.draw_rows(MAX_PAIRS);
        format_html!("<div><p class=\"meta truncate\">{}</p>{rows}</div>", panel.name)
    };
    let sides: Html = plot.panels.iter().map(draw).collect();
    let html = format_html!("<div class=\"columns\">{sides}</div>").into_string();
    ChartSummary { html, ..ChartSummary::default() }
}

fn summarize_bars(plot: &BarPlot, panel: &Panel, unit: &str) -> Option<ChartSummary> {
    let mut bars = list_bars(plot, panel);
    let size = |bar: &Bar| bar.value.unwrap_or(f64::MIN);
    bars.sort_by(|one, other| size(other).total_cmp(&size(one)));
    let highest = bars.first()?;
    let (figure, detail) = (format_value(highest.value?, unit), format!("on {}", highest.name));
    let chart = BarChart { title: "Values".to_owned(), bars, unit: unit.to_owned() };
    let are_series = plot.rows.iter().any(|row| row.display_name.is_some());
    let fit_names: NameFitter = if are_series { strip_series_names } else { strip_shared_words };
    let html = chart.to_compact(fit_names).into_string();
    Some(ChartSummary { figure, detail, html })
}

/// The figure counts the series that changed, since a last value of 0 or 1 says little.
fn summarize_lanes(plot: &TimePlot) -> ChartSummary {
    let axis = TimeAxis { start: plot.range.start.millis(), end: plot.range.end.millis() };
    let lanes = arrange_lanes(&plot.lines, MAX_LANES);
    let mut html =
        draw_lanes(axis, &lanes.lines, &axis.select(plot.markers.iter().cloned()), &plot.episodes);
    if lanes.omitted > 0 {
        html += note_omitted(&format!("{} more series that changed", lanes.omitted));
    }
    let (html, total) = (html.into_string(), plot.lines.len());
    // Series that all began or ended together are not counted, so "no change" could be false.
    if lanes.changed == 0 {
        return ChartSummary { figure: total.to_string(), detail: "series".to_owned(), html };
    }
    let figure = format!("{} of {total}", lanes.changed);
    ChartSummary { figure, detail: "series changed".to_owned(), html }
}

fn summarize_lines(plot: &TimePlot, unit: &str, description: &str) -> Option<ChartSummary> {
    let axis = TimeAxis { start: plot.range.start.millis(), end: plot.range.end.millis() };
    let mut chart = TimeChart {
        axis,
        unit,
        lines: plot.lines.iter().collect(),
        markers: axis.select(plot.markers.iter().cloned()),
        episodes: &plot.episodes,
        has_legend: plot.lines.len() > 1 || plot.has_legend,
        description,
    };
    let (figure, detail) = describe_last_value(&chart)?;
    let omitted = chart.lines.len().saturating_sub(MAX_LINES);
    let mut note = Html::default();
    if omitted > 0 {
        chart.lines.sort_by(|one, other| find_peak(other).total_cmp(&find_peak(one)));
        chart.lines.truncate(MAX_LINES);
        note = note_omitted(&format!("{omitted} lower series"));
    }
    Some(ChartSummary { figure, detail, html: (chart.to_html() + note).into_string() })
}

/// The latest value of the line that varies most, with its name and its extreme.
fn describe_last_value(chart: &TimeChart<'_>) -> Option<(String, String)> {
    let measured = chart.lines.iter().copied().filter(|line| line.kind != LineKind::Reference);
    let drawn = measured.filter(|line| line.samples().next().is_some());
    // Before and after an action, the later line has the result.
    let is_effect = chart.markers.iter().any(|marker| marker.kind == MarkerKind::Action);
    let end = |line: &Line| line.samples().next_back().filter(|_| is_effect).map(|(at, _)| at);
    let rank = |line: &Line| (end(line), find_peak(line) - find_low(line), find_peak(line));
    let line = drawn.max_by(|a, b| rank(a).partial_cmp(&rank(b)).unwrap_or(Ordering::Equal))?;
    let (at, value) = line.samples().max_by_key(|(at, _)| *at)?;
    let previous = line.samples().rev().nth(1);
    let has_ended = previous.is_some_and(|(before, _)| chart.axis.end - at > 2 * (at - before));
    let time = if chart.axis.x(at) >= CURRENT_PERCENT && !has_ended {
        "latest".to_owned()
    } else {
        format!("at {}", Micros::from_secs(at / 1_000).short())
    };
    let name = if chart.lines.len() > 1 { format!(", {}", line.label()) } else { String::new() };
    // After a dip the low is the news, and the peak is an ordinary value.
    let (peak, low, (_, first)) = (find_peak(line), find_low(line), line.samples().next()?);
    let has_dipped = first.min(value) - low > peak - first.max(value);
    let (label, extreme) = if has_dipped { ("low", low) } else { ("peak", peak) };
    let detail = format!("{time}{name}, {label} {}", format_value(extreme, chart.unit));
    Some((format_value(value, chart.unit), detail))
}

fn find_peak(line: &Line) -> f64 {
    line.samples().map(|(_, value)| value).fold(f64::MIN, f64::max)
}

fn find_low(line: &Line) -> f64 {
    line.samples().map(|(_, value)| value).fold(f64::MAX, f64::min)
}

fn note_omitted(omitted: &str) -> Html {
    match omitted {
        "" => Html::default(),
        _ => format_html!("<p class=\"meta\">Not drawn: {omitted}</p>"),
    }
}
