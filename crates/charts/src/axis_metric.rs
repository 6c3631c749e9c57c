//! The metric on the time axis, as charming's series. The drawing stretches to any size, so its scale,
//! threshold and legend are text on top of it.

use crate::leadership_chart::{SizedOption, stretch_drawing};
use crate::model::{Chart, Emphasis, Line, LineKind, Plot};
use charming::component::{Axis, Grid};
use charming::element::{AreaStyle, AxisType, LineStyle, LineStyleType};
use charming::series::Line as LineSeries;
use evidence::display::geometry::ValueRange;
use evidence::display::{format_count, format_tick, format_value};
use evidence::time::{Micros, Window};
use safe_html::{Html, format_html};
use std::collections::{BTreeMap, BTreeSet};
use views::time_axis::{Metric, MetricLine, Sample, locate};

/// The size for which the lines are drawn, in pixels.
const WIDTH: u16 = 1_000;
const HEIGHT: u16 = 200;
/// A line keeps its lowest and its highest sample in each of this many parts of the axis.
const BUCKETS: f64 = 250.0;
/// The legend has one line of room.
const MAX_COLOURED: usize = 4;
/// More grey lines would add nothing to the picture, and each takes time to draw.
const MAX_LINES: usize = 16;
/// The table of values has about this many evenly spaced times, besides the extremes.
const TABLE_ROWS: usize = 12;

/// A metric on one range of time.
pub struct MetricPlot {
    metric: Metric,
    window: Window,
    range: ValueRange,
    /// What the engine has to draw.
    pub option: SizedOption,
}

impl Chart {
    /// `None` for bars and on/off states, which one scale cannot show.
    pub fn to_metric(&self) -> Option<Metric> {
        let Plot::Time(plot) = &self.plot else { return None };
        let measured = plot.lines.iter().filter(|line| line.kind != LineKind::Reference);
        let find_peak = |line: &Line| line.samples().map(|(_, value)| value).reduce(f64::max);
        let mut ranked: Vec<(&Line, f64)> =
            measured.filter_map(|line| Some((line, find_peak(line)?))).collect();
        if ranked.is_empty() || plot.is_binary {
            return None;
        }
        let is_peer = |line: &Line| line.emphasis == Emphasis::Peer;
        ranked.sort_by(|(one, peak), (other, other_peak)| {
            is_peer(one).cmp(&is_peer(other)).then(other_peak.total_cmp(peak))
        });
        let convert = |(position, (line, _)): (usize, &(&Line, f64))| {
            let to_sample =
                |(millis, value): (i64, f64)| (Micros(millis.saturating_mul(1_000)), value);
            MetricLine {
                name: line.label().to_owned(),
                colour: (position < MAX_COLOURED && !is_peer(line)).then(|| line.colour.clone()),
                runs: line.segments().map(|run| run.into_iter().map(to_sample).collect()).collect(),
            }
        };
        Some(Metric {
            unit: self.unit.clone(),
            lines: ranked.iter().take(MAX_LINES).enumerate().map(convert).collect(),
            omitted: self.omissions.series + ranked.len().saturating_sub(MAX_LINES),
            threshold: None,
        })
    }
}

impl MetricPlot {
    /// `None` if no sample lies in `window`.
    pub fn new(mut metric: Metric, window: Window) -> Option<Self> {
        for line in &mut metric.lines {
            for run in &mut line.runs {
                run.retain(|(at, _)| (window.start..=window.end).contains(at));
            }
            line.runs.retain(|run| !run.is_empty());
        }
        metric.find_extent()?;
        let values = metric.lines.iter().flat_map(list_samples).map(|(_, value)| value);
        let threshold = metric.threshold.as_ref().map(|threshold| threshold.value);
        let range = ValueRange::with_zero(values.chain(threshold)).round_outwards();
        let option = SizedOption::new(&build_option(&metric, window, range), WIDTH, HEIGHT);
        Some(Self { metric, window, range, option })
    }

    /// The content of the row's plot. `drawing` is the SVG element of the option.
    pub fn to_html(&self, drawing: &str) -> Html {
        let Metric { unit, threshold, .. } = &self.metric;
        let ValueRange { low, high } = self.range;
        let threshold = threshold.as_ref().map(|threshold| {
            let height = 100.0 * self.range.share(threshold.value);
            // At the top, a label above the line would cover that of the scale.
            let class = if height > 70.0 { " is-high" } else { "" };
            format_html!(
                "<small class=\"axis-threshold{class}\" style=\"bottom:{height:.1}%\">{}</small>",
                threshold.label
            )
        });
        let lowest = (low < 0.0)
            .then(|| format_html!("<small class=\"axis-low\">{}</small> ", format_tick(low, unit)));
        format_html!(
            "<div class=\"axis-drawn\">{}</div><small class=\"axis-high\">{}</small> {}{}",
            stretch_drawing(&self.option, drawing),
            format_tick(high, unit),
            lowest.unwrap_or_default(),
            threshold.unwrap_or_default()
        )
    }

    /// Names the coloured lines, and counts the others. Empty for a single line.
    pub fn draw_legend(&self) -> Html {
        let Metric { lines, omitted, .. } = &self.metric;
        if lines.len() + omitted == 1 {
            return Html::default();
        }
        let draw = |colour: &str, name: &str| {
            format_html!("<span style=\"--fill:{colour}\" title=\"{name}\">{name}</span> ")
        };
        let named = lines.iter().filter_map(|line| Some(draw(line.colour.as_ref()?, &line.name)));
        let mut entries: Html = named.collect();
        match lines.iter().filter(|line| line.colour.is_none()).count() {
            0 => {}
            grey => entries += draw("var(--series-peer)", &format_count(grey, "other")),
        }
        entries.extend((*omitted > 0).then(|| Html::from(format!("{omitted} more not drawn"))));
        format_html!("<p class=\"axis-legend\">{entries}</p>")
    }

    /// The coloured lines at evenly spaced times, at their ends and at their extremes.
    pub fn draw_table(&self, caption: &str) -> Html {
        let lines: Vec<_> = self.metric.lines.iter().filter(|line| line.colour.is_some()).collect();
        let columns: Vec<BTreeMap<Micros, f64>> =
            lines.iter().map(|line| list_samples(line).collect()).collect();
        let mut times = BTreeSet::new();
        for column in &columns {
            let by_value =
                |one: &(&Micros, &f64), other: &(&Micros, &f64)| one.1.total_cmp(other.1);
            let notable = [
                column.iter().min_by(by_value),
                column.iter().max_by(by_value),
                column.last_key_value(),
            ];
            times.extend(notable.into_iter().flatten().map(|(at, _)| *at));
        }
        if let Some(first) = columns.first() {
            times.extend(first.keys().step_by(first.len().div_ceil(TABLE_ROWS).max(1)));
        }
        let draw_row = |at: &Micros| {
            let draw_cell = |column: &BTreeMap<Micros, f64>| {
                let value = column.get(at).map(|value| format_value(*value, &self.metric.unit));
                format_html!("<td class=\"number\">{}</td>", value.as_deref().unwrap_or("No data"))
            };
            let cells: Html = columns.iter().map(draw_cell).collect();
            format_html!("<tr><th scope=\"row\">{}</th>{cells}</tr>", self.window.format_time(*at))
        };
        let draw_heading = |line: &&MetricLine| {
            format_html!("<th class=\"number\" scope=\"col\">{}</th>", line.name)
        };
        format_html!(
            "<table class=\"table\"><caption>{caption}</caption><thead><tr><th scope=\"col\">Time (UTC)</th>\
             {}</tr></thead><tbody>{}</tbody></table>",
            lines.iter().map(draw_heading).collect::<Html>(),
            times.iter().map(draw_row).collect::<Html>()
        )
    }
}

fn list_samples(line: &MetricLine) -> impl Iterator<Item = Sample> {
    line.runs.iter().flatten().copied()
}

/// The time axis counts percent, so that its ends are exactly those of the drawing.
fn build_option(metric: &Metric, window: Window, range: ValueRange) -> charming::Chart {
    let hide_axis =
        |low: f64, high: f64| Axis::new().type_(AxisType::Value).show(false).min(low).max(high);
    let grid = Grid::new().left(0.0).top(0.0).width(f64::from(WIDTH)).height(f64::from(HEIGHT));
    let mut chart = charming::Chart::new()
        .animation(false)
        .grid(grid)
        .x_axis(hide_axis(0.0, 100.0))
        .y_axis(hide_axis(range.low, range.high));
    let new_series = |style: LineStyle| LineSeries::new().show_symbol(false).line_style(style);
    // The most important line is drawn last, on top of the others.
    for line in metric.lines.iter().rev() {
        let style = match &line.colour {
            Some(colour) => LineStyle::new().color(colour.as_str()).width(2.0),
            None => LineStyle::new().color("var(--series-peer)").width(1.0),
        };
        let mut series = new_series(style).data(list_points(line, window));
        if metric.lines.len() == 1 {
            series = series.area_style(AreaStyle::new().color("var(--accent-bg)").opacity(1.0));
        }
        chart = chart.series(series);
    }
    if let Some(threshold) = &metric.threshold {
        let style =
            LineStyle::new().color("var(--danger-fill)").width(1.0).type_(LineStyleType::Dashed);
        let ends = vec![vec![0.0, threshold.value], vec![100.0, threshold.value]];
        chart = chart.series(new_series(style).data(ends));
    }
    chart
}

/// A point without a value breaks the line after each run.
fn list_points(line: &MetricLine, window: Window) -> Vec<Vec<Option<f64>>> {
    /// In percent of the axis. A single sample is drawn as a dash of this length.
    const DASH: f64 = 0.4;
    let bucket = |(at, _): &Sample| (locate(window, *at) / 100.0 * BUCKETS).floor();
    let mut points = Vec::new();
    for run in &line.runs {
        let mut end = 0.0;
        for samples in run.chunk_by(|one, next| bucket(next) <= bucket(one)) {
            let by_value = |one: &&Sample, other: &&Sample| one.1.total_cmp(&other.1);
            let extremes = [samples.iter().min_by(by_value), samples.iter().max_by(by_value)];
            let kept: BTreeMap<Micros, f64> = extremes.into_iter().flatten().copied().collect();
            for (at, value) in kept {
                end = locate(window, at);
                points.push(vec![Some(end), Some(value)]);
            }
        }
        if let [(_, value)] = run.as_slice() {
            points.push(vec![Some(if end < DASH { end + DASH } else { end - DASH }), Some(*value)]);
        }
        points.push(vec![Some(end), None]);
    }
    points
}

#[cfg(test)]
mod tests {
    use super::*;
    use views::time_axis::Threshold;

    const HOUR: Window = Window { start: Micros(0), end: Micros(3_600_000_000) };

    fn build_metric(runs: Vec<Vec<Sample>>) -> Metric {
        let colour = Some("var(--series-1)".to_owned());
        Metric {
            lines: vec![MetricLine { name: "Depth".to_owned(), colour, runs }],
            ..Metric::default()
        }
    }

    #[test]
    fn a_spike_of_one_second_survives_the_thinning_and_is_in_the_table() {
        let sample = |secs| (Micros::from_secs(secs), if secs == 1_801 { 750.0 } else { 5.0 });
        let metric = build_metric(vec![(0..=3_600).map(sample).collect()]);
        let points = list_points(&metric.lines[0], HOUR);
        assert!(points.len() < 600 && points.iter().any(|point| point[1] == Some(750.0)));
        let plot = MetricPlot::new(metric, HOUR).unwrap();
        assert!(
            plot.draw_table("Depth").as_str().contains(">00:30:01</th><td class=\"number\">750<")
        );
        assert!(plot.to_html("").as_str().contains(">800</small>"));
    }

    #[test]
    fn a_gap_breaks_the_line() {
        let run =
            |start: i64| [start, start + 360].map(|secs| (Micros::from_secs(secs), 1.0)).into();
        let points = list_points(&build_metric(vec![run(0), run(1_800)]).lines[0], HOUR);
        let values: Vec<_> = points.iter().map(|point| point[1]).collect();
        assert_eq!(values, [Some(1.0), Some(1.0), None, Some(1.0), Some(1.0), None]);
    }

    #[test]
    fn the_scale_includes_the_threshold_and_ignores_samples_outside_the_axis() {
        let samples =
            [(-60, 9_000.0), (60, 1.0)].map(|(secs, value)| (Micros::from_secs(secs), value));
        let threshold = Some(Threshold { value: 3.5, label: "Alerts above 3.5".to_owned() });
        let metric = Metric { threshold, ..build_metric(vec![samples.into()]) };
        assert_eq!(
            MetricPlot::new(metric.clone(), HOUR).unwrap().range,
            ValueRange { low: 0.0, high: 4.0 }
        );
        assert!(
            MetricPlot::new(metric, Window { start: HOUR.end, end: Micros(i64::MAX) }).is_none()
        );
    }
}
