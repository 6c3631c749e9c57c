//! Time series line charts.

use super::{Asked, COLOURS, LeftOut, MAX_SERIES, POINTS, WIDTH, asked_for, base, bottom_axis, colour, left_axis, telling_names};
use charming::Chart;
use charming::component::{Legend, LegendType};
use charming::datatype::{CompositeValue, DataPoint};
use charming::element::{AxisType, ItemStyle, LineStyle, TextStyle};
use charming::series::Line;
use evidence::promql;
use evidence::reading::{Point, Series};
use evidence::reduce::{Segment, reduce, reduce_near, within};
use evidence::time::{Micros, Window};
use serde_json::{Value, json};

/// Dash patterns in pixels, starting with solid. They keep lines distinguishable in greyscale.
const DASHES: [&[u8]; 6] = [&[], &[7, 3], &[2, 3], &[10, 3, 2, 3], &[15, 4], &[10, 3, 2, 3, 2, 3]];

/// Combinations of colour and dash repeat after this many lines. Larger charts omit dashes and the
/// legend, which would only slow down zooming.
const MAX_TOLD_APART: usize = 30;

/// Above this count, lines are one pixel wide, which browsers paint several times faster.
const MANY_POINTS: usize = 5_000;

/// Plots up to [`MAX_SERIES`] lines in source order, with at most two points per pixel and 40,000
/// in total. A zoomed chart adds up to 50% for the points outside the visible range.
pub(super) fn series_chart(series: &[Series], asked: &Asked<'_>) -> Chart {
    let Asked { query, step_secs, near, unit, .. } = *asked;
    let window = query.window;
    let drawn = series.get(..MAX_SERIES).unwrap_or(series);
    let not_finite = drawn.iter().flat_map(|one| &one.points).filter(|point| !point.value.value().is_finite()).count();
    let left_out = LeftOut { not_finite, further: series.len() - drawn.len(), of: "series", ..LeftOut::default() };
    let width = width_of(drawn);
    let thinned = thinned_secs(drawn, near).map_or_else(String::new, |secs| format!(", lowest and highest of each {secs} s drawn"));
    let silence = if promql::leaves_out(query.ask.text()) { ", no line where nothing matched or nothing was read" } else { "" };
    let below = format!("{}{silence}{thinned}", asked_for(window, step_secs));
    let bottom = bottom_axis(&below, &left_out).type_(AxisType::Time).min(window.start.millis()).max(window.end.millis());
    let mut chart = base().x_axis(bottom).y_axis(left_axis(unit).scale(hardly_varies(drawn)));
    if (2..=MAX_TOLD_APART).contains(&drawn.len()) {
        chart = chart.legend(legend(60 + 7 * i32::try_from(unit.chars().count()).unwrap_or(3)));
    }
    let points: usize = drawn.iter().map(|one| one.points.len().min(2 * width)).sum();
    let thickness = if points > MANY_POINTS { 1.0 } else { 1.5 };
    for (index, (one, name)) in drawn.iter().zip(telling_names(drawn)).enumerate() {
        let stroke = LineStyle::new().color(colour(index)).width(thickness);
        let segments = near.map_or_else(|| reduce(one, width, step_secs), |near| reduce_near(one, width, step_secs, near));
        chart = chart.series(line_of(&name, &segments, stroke, colour(index)));
    }
    chart.color(COLOURS.to_vec())
}

/// `left` reserves space for the unit, in pixels.
pub(super) fn legend(left: i32) -> Legend {
    let names = Legend::new().type_(LegendType::Scroll).top(0).right(0).left(left).text_style(TextStyle::new().color("var(--ink-2)"));
    // Wide enough for a dash pattern, and without a symbol that would cover it.
    names.item_width(36).item_style(ItemStyle::new().opacity(0))
}

/// Edits the serialized option, because charming has too few dash patterns.
pub(super) fn dash(option: &mut Value) {
    let Some(lines) = option.get_mut("series").and_then(Value::as_array_mut).filter(|lines| lines.len() <= MAX_TOLD_APART) else { return };
    for (index, line) in lines.iter_mut().enumerate() {
        dash_line(line, index);
    }
}

pub(super) fn dash_line(line: &mut Value, index: usize) {
    let Some(dash) = DASHES.get(index % DASHES.len()).filter(|dash| !dash.is_empty()) else { return };
    if let Some(look) = line.get_mut("lineStyle").and_then(Value::as_object_mut) {
        look.insert("type".to_owned(), json!(dash));
    }
}

/// Whether a zero-based axis would show a flat line. All other charts start at zero to preserve
/// proportions.
fn hardly_varies(series: &[Series]) -> bool {
    let values = series.iter().flat_map(|one| &one.points).map(|point| point.value.value()).filter(|value| value.is_finite());
    let range = values.fold(None, |range: Option<(f64, f64)>, value| {
        let (low, high) = range.unwrap_or((value, value));
        Some((low.min(value), high.max(value)))
    });
    range.is_some_and(|(low, high)| low > 0.7 * high)
}

/// The downsampling width per line, reduced as needed to stay within the point budget.
fn width_of(drawn: &[Series]) -> usize {
    WIDTH.min(POINTS / (2 * drawn.len().max(1)))
}

/// The length of a min/max downsampling bucket, or `None` if every visible point is plotted.
pub(super) fn thinned_secs(series: &[Series], near: Option<Window>) -> Option<i64> {
    let drawn = series.get(..MAX_SERIES).unwrap_or(series);
    let width = width_of(drawn);
    let stretch_secs = |one: &Series| {
        let points: &[Point] = near.map_or(one.points.as_slice(), |near| within(&one.points, near));
        let secs = points.last()?.at.secs() - points.first()?.at.secs();
        (points.len() > 2 * width).then_some((secs / i64::try_from(width.max(3) - 1).ok()?).max(1))
    };
    drawn.iter().filter_map(stretch_secs).max()
}

/// Plots a series with at most two points per pixel of `width`.
pub(super) fn line(name: &str, series: &Series, (width, step_secs): (usize, Option<u32>), stroke: LineStyle, colour: &str) -> Line {
    line_of(name, &reduce(series, width, step_secs), stroke, colour)
}

fn line_of(name: &str, segments: &[Segment], stroke: LineStyle, colour: &str) -> Line {
    // An isolated point is invisible without a symbol.
    let alone = segments.iter().any(|segment| segment.len() == 1);
    Line::new()
        .name(name)
        .show_symbol(alone)
        .symbol_size(4.0)
        .connect_nulls(false)
        .line_style(stroke)
        .item_style(ItemStyle::new().color(colour))
        .data(data_of(segments))
}

/// Gaps and non-finite samples become null points, which break the line.
fn data_of(segments: &[Segment]) -> Vec<DataPoint> {
    let mut data = Vec::new();
    for segment in segments {
        if let (Some(first), false) = (segment.first(), data.is_empty()) {
            data.push(point(Micros(first.at.0.saturating_sub(1_000)), None));
        }
        for sample in segment {
            let value = sample.value.value();
            data.push(point(sample.at, value.is_finite().then_some(value)));
        }
    }
    data
}

pub(super) fn point(at: Micros, value: Option<f64>) -> DataPoint {
    DataPoint::from(CompositeValue::Array(vec![CompositeValue::from(at.millis()), CompositeValue::from(value)]))
}
