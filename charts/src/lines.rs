//! Series over time.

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

/// The dashes of lines, in pixels drawn and left out; the first is solid. Six neighbours each have their own, so that they are told apart in
/// grey too.
const DASHES: [&[u8]; 6] = [&[], &[7, 3], &[2, 3], &[10, 3, 2, 3], &[15, 4], &[10, 3, 2, 3, 2, 3]];

/// Ten colours and six dashes, each in turn, repeat after so many lines. With more there are neither dashes nor a legend, which would only
/// slow zooming down: the cursor and the table name each line.
const MAX_TOLD_APART: usize = 30;

/// With more points than this lines are one pixel wide: browsers paint those several times as fast.
const MANY_POINTS: usize = 5_000;

/// Lines over the window, at most two points a pixel, [`MAX_SERIES`] lines and 40,000 points, in the source's order. The unit stands above
/// the value axis. Looked at more closely, there are half as many points again for what is out of sight.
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

/// The names of the lines above a chart, from so many pixels on: the unit stands before them.
pub(super) fn legend(left: i32) -> Legend {
    let names = Legend::new().type_(LegendType::Scroll).top(0).right(0).left(left).text_style(TextStyle::new().color("var(--ink-2)"));
    // Room for each dash, and no ring that would cover it.
    names.item_width(36).item_style(ItemStyle::new().opacity(0))
}

/// Gives each line its dash, of which charming knows too few.
pub(super) fn dash(option: &mut Value) {
    let Some(lines) = option.get_mut("series").and_then(Value::as_array_mut).filter(|lines| lines.len() <= MAX_TOLD_APART) else { return };
    for (index, line) in lines.iter_mut().enumerate() {
        dash_line(line, index);
    }
}

/// Gives a line the dash of the n-th series.
pub(super) fn dash_line(line: &mut Value, index: usize) {
    let Some(dash) = DASHES.get(index % DASHES.len()).filter(|dash| !dash.is_empty()) else { return };
    if let Some(look) = line.get_mut("lineStyle").and_then(Value::as_object_mut) {
        look.insert("type".to_owned(), json!(dash));
    }
}

/// Whether numbers lie so close together that an axis from zero would show a flat line. Otherwise it begins at zero: a fall by half must
/// look like one.
fn hardly_varies(series: &[Series]) -> bool {
    let values = series.iter().flat_map(|one| &one.points).map(|point| point.value.value()).filter(|value| value.is_finite());
    let range = values.fold(None, |range: Option<(f64, f64)>, value| {
        let (low, high) = range.unwrap_or((value, value));
        Some((low.min(value), high.max(value)))
    });
    range.is_some_and(|(low, high)| low > 0.7 * high)
}

/// How many pixels each line has: with many lines fewer, so that they stay smooth together.
fn width_of(drawn: &[Series]) -> usize {
    WIDTH.min(POINTS / (2 * drawn.len().max(1)))
}

/// The seconds of which a chart keeps the lowest and the highest value; none where it draws every point of what is looked at.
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

/// One series as a line, at most two points a pixel of `width`.
pub(super) fn line(name: &str, series: &Series, (width, step_secs): (usize, Option<u32>), stroke: LineStyle, colour: &str) -> Line {
    line_of(name, &reduce(series, width, step_secs), stroke, colour)
}

fn line_of(name: &str, segments: &[Segment], stroke: LineStyle, colour: &str) -> Line {
    // A line needs two points: one that stands alone is shown as a dot, or it would not be seen at all.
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

/// The points in order. A gap, a NaN and an infinity become a point without a value, over which no line is drawn.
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

/// A point at a time; without a value it is a gap.
pub(super) fn point(at: Micros, value: Option<f64>) -> DataPoint {
    DataPoint::from(CompositeValue::Array(vec![CompositeValue::from(at.millis()), CompositeValue::from(value)]))
}
