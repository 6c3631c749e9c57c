//! Assembles the figure of metrics over time. Several are stacked, on the same time axis.

use super::claim::ClaimText;
use super::description::{TimeFormat, describe_line, format_on_axis};
use super::drawing::Drawing;
use super::labelled_marks::LabelledMarks;
use super::lanes::{choose_lanes, describe_lane, draw_lanes};
use super::legend::draw_legend;
use super::marks::{list_impact_bands, list_marks};
use super::metrics::{MetricLines, choose_metrics};
use super::plot::{Level, LinePlot, Shade, TOP};
use super::range::{choose_range, list_gaps, list_key_times, measure_step};
use super::selection::{ShownLine, choose_lines};
use super::{Figure, FigureOptions, Omitted};
use crate::inline::axis::TimeAxis;
use crate::model::{Line, LineKind};
use crate::shading::name_shades;
use views::proof::ProofContent;

/// In pixels.
const KEY_HEIGHT: f64 = 176.0;
const STEP_HEIGHT: f64 = 122.0;
const STACKED_HEIGHT: f64 = 92.0;
/// More shades would hide the line of a sparse series.
const MAX_SHADED_GAPS: usize = 2;

/// A metric, and the part of it that is shown.
struct Graph {
    metric: MetricLines,
    shown: Vec<ShownLine>,
    omitted_series: usize,
}

/// `omitted_series` were left out before. `None` if no line has a sample.
pub(super) fn draw_graphs(
    metrics: Vec<MetricLines>,
    omitted_series: usize,
    claim: &ClaimText,
    options: &FigureOptions,
) -> Option<Figure> {
    let total = metrics.len();
    // It is not known which of several metrics the threshold is for.
    let threshold = if total == 1 { options.threshold } else { None };
    let options = &FigureOptions { threshold, ..options.clone() };
    let chosen = choose_metrics(metrics, claim).into_iter();
    let mut graphs: Vec<Graph> = chosen.map(|metric| Graph::new(metric, claim, options)).collect();
    graphs.retain(|graph| !graph.shown.is_empty());
    let ranges = graphs.iter().filter_map(|graph| graph.choose_range(options));
    let axis = ranges.reduce(|one, other| TimeAxis {
        start: one.start.min(other.start),
        end: one.end.max(other.end),
    })?;
    let axis = options.find_shared_axis().unwrap_or(axis);
    let height = match (graphs.len(), options.is_key_chart) {
        (1, true) => KEY_HEIGHT,
        (1, false) => STEP_HEIGHT,
        _ => STACKED_HEIGHT,
    };
    let omitted = Omitted {
        series: omitted_series + graphs.iter().map(|graph| graph.omitted_series).sum::<usize>(),
        metrics: total - graphs.len(),
        rows: 0,
    };

    let mut drawing = Drawing::default();
    let mut sentences = Vec::new();
    for mut graph in graphs {
        if total > 1 {
            let title = graph.metric.title();
            drawing.append(&Drawing::of_heading(&title));
            sentences.push(format!("{title}:"));
        } else if !options.measure.is_empty() {
            drawing.append(&Drawing::of_axis_name(&options.measure));
            sentences.push(format!("{}:", options.measure));
        }
        graph.crop(axis);
        drawing.append(&graph.draw(axis, height, options));
        sentences.extend(graph.describe(axis, options));
    }
    let rows = options.rows.draw(axis.to_window());
    drawing.append(&rows.drawing);
    sentences.extend(rows.sentences);
    let marks = LabelledMarks::new(options, axis);
    drawing.append(&marks.draw_key());
    drawing.line_up(options);
    sentences.extend(marks.describe());
    let chart = drawing.into_chart(sentences.join(" "), options);
    let content = ProofContent::Chart(chart.with_time_axis());
    let day = if options.is_dated { String::new() } else { options.name_other_day(axis) };
    let mut figure = Figure::new(content, [day, omitted.describe()]);
    if rows.has_lanes {
        figure.add_detail("The lanes show how many partitions each broker leads");
    }
    if let Some(names) = name_shades(&options.episodes, axis.to_window()) {
        figure.add_detail(&format!("Red strip: {names}"));
    }
    Some(figure)
}

impl Graph {
    fn new(mut metric: MetricLines, claim: &ClaimText, options: &FigureOptions) -> Self {
        if let Some(range) = options.find_chosen_range() {
            for line in &mut metric.lines {
                line.points.retain(|(at, _)| (range.start..=range.end).contains(at));
            }
        }
        if let Some(start) = options.earlier_episode_end {
            metric.drop_samples_before(start);
        }
        if metric.is_binary {
            let lanes = choose_lanes(&metric.lines, claim);
            let shown =
                lanes.lines.into_iter().map(|line| ShownLine::new_subject(line, 0)).collect();
            return Self { metric, shown, omitted_series: lanes.omitted };
        }
        let shown = choose_lines(
            &metric,
            claim,
            list_key_times(options).min(),
            options.has_chosen_series(),
        );
        let omitted_series = metric.lines.len() - shown.len();
        Self { metric, shown, omitted_series }
    }

    /// Lanes keep all their data, since any flip may be the one that matters. So does a view
    /// without a range.
    fn choose_range(&self, options: &FigureOptions) -> Option<TimeAxis> {
        if let Some(range) = options.find_chosen_range() {
            return range.intersect(TimeAxis::of_window(self.metric.window));
        }
        let without_times = FigureOptions::default();
        let options =
            if self.metric.is_binary || options.view.is_some() { &without_times } else { options };
        choose_range(&self.shown, self.metric.window, options)
    }

    /// Drops the samples and dots outside `axis`. If no dot is left, marks the extreme of the first
    /// line.
    fn crop(&mut self, axis: TimeAxis) {
        for shown in &mut self.shown {
            shown.line.points.retain(|(at, _)| (axis.start..=axis.end).contains(at));
            shown.dots.retain(|(at, _)| (axis.start..=axis.end).contains(at));
        }
        if self.shown.iter().all(|shown| shown.dots.is_empty())
            && let Some(first) = self.shown.first_mut()
        {
            first.mark_extreme();
        }
    }

    fn draw(&self, axis: TimeAxis, height: f64, options: &FigureOptions) -> Drawing {
        // Beyond its own range, a chart on a shared axis is empty although there is data.
        let drawn = options.crop(axis).unwrap_or(axis);
        let add_strips = |mut drawing: Drawing| {
            drawing.shapes = axis.draw_episodes(&options.episodes, TOP) + drawing.shapes;
            drawing
        };
        if self.metric.is_binary {
            let gaps = self.shown.iter().map(|shown| self.list_gaps(&shown.line, drawn));
            return add_strips(draw_lanes(&self.shown, &gaps.collect::<Vec<_>>(), axis, options));
        }
        let mut shades: Vec<_> =
            list_impact_bands(options, axis).into_iter().map(Shade::of_impact).collect();
        shades.extend(self.shade_gaps(drawn));
        let levels = options.threshold.map(|value| Level::of_threshold(value, axis));
        let plot = LinePlot {
            axis,
            height,
            unit: &self.metric.unit,
            lines: &self.shown,
            marks: list_marks(options, axis),
            shades,
            levels: levels.into_iter().collect(),
        };
        let mut drawing = add_strips(plot.draw());
        drawing.append(&draw_legend(&self.shown));
        drawing
    }

    /// The gaps of `line` that lie within both `axis` and the queried time.
    fn list_gaps(&self, line: &Line, axis: TimeAxis) -> Vec<TimeAxis> {
        if self.metric.is_filtered {
            return Vec::new();
        }
        let window = self.metric.window;
        let queried = TimeAxis { start: window.start.millis(), end: window.end.millis() };
        let within =
            TimeAxis { start: axis.start.max(queried.start), end: axis.end.min(queried.end) };
        list_gaps(line, within, queried, measure_step(&self.shown))
    }

    /// The longest gaps of the first subject.
    fn shade_gaps(&self, axis: TimeAxis) -> Vec<Shade> {
        let Some((first, others)) = self.shown.split_first() else { return Vec::new() };
        let mut gaps = self.list_gaps(&first.line, axis);
        gaps.sort_by_key(|gap| gap.start - gap.end);
        let shade = |gap: TimeAxis| {
            let mut samples = others.iter().flat_map(|other| other.line.samples());
            let is_own = samples.any(|(at, _)| gap.start < at && at < gap.end);
            Shade::of_gap(gap, if is_own { first.line.label() } else { "" })
        };
        gaps.into_iter().take(MAX_SHADED_GAPS).map(shade).collect()
    }

    fn describe(&self, axis: TimeAxis, options: &FigureOptions) -> Vec<String> {
        let times = TimeFormat::new(axis);
        let unit = self.metric.unit.as_str();
        let describe = |shown: &ShownLine| {
            let gaps = self.list_gaps(&shown.line, options.crop(axis).unwrap_or(axis));
            if self.metric.is_binary {
                describe_lane(&shown.line, &gaps, times)
            } else {
                describe_line(shown, &gaps, unit, times)
            }
        };
        let measured = self.shown.iter().filter(|shown| shown.line.kind != LineKind::Reference);
        let mut sentences: Vec<String> = measured.filter_map(describe).collect();
        if let Some(threshold) = options.threshold {
            sentences
                .push(format!("The alert's threshold is {}.", format_on_axis(threshold, unit)));
        }
        sentences
    }
}
