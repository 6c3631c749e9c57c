//! Time series line charts.

use super::binary::is_binary;
use super::gaps::{find_crosses, find_gaps};
use super::model::{
    Band, Chart, Dots, Line, Omissions, Plot, Scale, TimePlot, break_before, count_not_finite,
};
use super::names::{list_display_names, name_only_series};
use super::outliers::choose_emphasis;
use super::{
    COLOURS, ChartParams, MAX_POINTS, MAX_SERIES, WIDTH, describe_window, distinguishing_names,
};
use evidence::query::promql;
use evidence::reading::reduce::{Segment, reduce, reduce_near, within};
use evidence::reading::{Point, Series};
use evidence::time::Window;

/// Dash patterns in pixels, starting with solid. They keep lines distinguishable in greyscale.
const DASHES: [&[u8]; 6] = [&[], &[7, 3], &[2, 3], &[10, 3, 2, 3], &[15, 4], &[10, 3, 2, 3, 2, 3]];

/// Combinations of colour and dash repeat after this many lines. Larger charts omit dashes and the
/// legend, which would only slow down zooming.
const MAX_DISTINCT_STYLES: usize = 30;

/// Above this count, lines are one pixel wide, which browsers paint several times faster.
const MANY_POINTS: usize = 5_000;

/// The first lines are the most relevant, and keep their width in a chart with a legend.
const PROMINENT_LINES: usize = 3;

/// Plots up to [`MAX_SERIES`] lines in source order, with at most two points per pixel and 40,000
/// in total. A zoomed chart adds up to 50% for the points outside the visible range.
pub(super) fn series_chart(series: &[Series], params: &ChartParams<'_>) -> Chart {
    let ChartParams { query, step_secs, unanswered, near, unit, .. } = *params;
    let window = query.window;
    let drawn = series.get(..MAX_SERIES).unwrap_or(series);
    let width = width_per_line(drawn);
    let thinned = downsampling_secs(drawn, near)
        .map_or_else(String::new, |secs| format!(", lowest and highest of each {secs} s drawn"));
    let (filter_note, mut bands) = if promql::filters_result(query.ask.text()) {
        (", with gaps where nothing matched or was sampled", Vec::new())
    } else {
        let end = unanswered.map_or(window.end, |left| left.start);
        ("", find_gaps(series, Window { end, ..window }, step_secs))
    };
    bands.extend(unanswered.map(|left| Band::new_gap("not answered", left)));
    let caption = format!("{}{filter_note}{thinned}", describe_window(window, step_secs));
    // Nothing differs in a single series, but the labels of an aggregation say which group is left.
    let has_legend = match drawn {
        [only] => {
            !only.labels.is_empty()
                && ["__name__", "job"].iter().all(|key| only.label(key).is_none())
        }
        _ => drawn.len() <= MAX_DISTINCT_STYLES,
    };
    let points: usize = drawn.iter().map(|one| one.points.len().min(2 * width)).sum();
    let thickness = if points > MANY_POINTS { 1.0 } else { 2.0 };
    let names = match drawn {
        [only] => vec![name_only_series(only)],
        _ => distinguishing_names(drawn),
    };
    let display_names = if drawn.len() > 1 { list_display_names(drawn) } else { Vec::new() };
    let is_binary = is_binary(drawn, params);
    // Lanes have their names beside them, and do not cover each other.
    let emphasis = if is_binary { Vec::new() } else { choose_emphasis(drawn) };
    // Once colours repeat, the pattern changes with each round of them, and the first is solid.
    let lines_per_pattern = if drawn.len() > COLOURS.len() { COLOURS.len() } else { 1 };
    let lines = drawn.iter().zip(names).enumerate().map(|(index, (one, name))| {
        let segments = near.map_or_else(
            || reduce(one, width, step_secs),
            |near| reduce_near(one, width, step_secs, near),
        );
        Line {
            display_name: display_names.get(index).cloned(),
            emphasis: emphasis.get(index).copied().unwrap_or_default(),
            width: if has_legend && index < PROMINENT_LINES { 2.0 } else { thickness },
            dashes: choose_dashes(if has_legend { index / lines_per_pattern } else { 0 }),
            ..build_line(&name, index, one, &segments)
        }
    });
    let plot = TimePlot {
        value_title: unit.to_owned(),
        scale: if is_nearly_flat(drawn) { Scale::Fitted } else { Scale::FromZero },
        bands,
        has_legend,
        is_thinned: downsampling_secs(drawn, None).is_some(),
        is_binary,
        ..TimePlot::new(window, caption, lines.collect())
    };
    let (samples, series) = (count_not_finite(list_values(drawn)), series.len() - drawn.len());
    params.to_chart(Plot::Time(plot), Omissions { samples, series, ..Omissions::default() })
}

pub(super) fn choose_dashes(index: usize) -> &'static [u8] {
    DASHES.get(index % DASHES.len()).copied().unwrap_or_default()
}

pub(super) fn list_values(series: &[Series]) -> impl Iterator<Item = f64> {
    series.iter().flat_map(|one| &one.points).map(|point| point.value.value())
}

/// Whether a zero-based axis would show a flat line. All other charts start at zero to preserve
/// proportions.
fn is_nearly_flat(series: &[Series]) -> bool {
    let values = || list_values(series).filter(|value| value.is_finite());
    let range = values().reduce(f64::min).zip(values().reduce(f64::max));
    range.is_some_and(|(low, high)| low < high && low > 0.7 * high)
}

/// The downsampling width per line, reduced as needed to stay within the point budget.
fn width_per_line(drawn: &[Series]) -> usize {
    WIDTH.min(MAX_POINTS / (2 * drawn.len().max(1)))
}

/// The length of a min/max downsampling bucket, or `None` if every visible point is plotted.
fn downsampling_secs(drawn: &[Series], near: Option<Window>) -> Option<i64> {
    let width = width_per_line(drawn);
    let bucket_secs = |one: &Series| {
        let points: &[Point] = near.map_or(one.points.as_slice(), |near| within(&one.points, near));
        let secs = points.last()?.at.secs() - points.first()?.at.secs();
        (points.len() > 2 * width).then_some((secs / i64::try_from(width.max(3) - 1).ok()?).max(1))
    };
    drawn.iter().filter_map(bucket_secs).max()
}

/// `segments` are those of `series`. Gaps and non-finite samples break the line.
pub(super) fn build_line(name: &str, index: usize, series: &Series, segments: &[Segment]) -> Line {
    let mut points = Vec::new();
    for segment in segments {
        if let (Some(first), false) = (segment.first(), points.is_empty()) {
            points.push(break_before(first.at));
        }
        points.extend(segment.iter().map(|sample| {
            let value = sample.value.value();
            (sample.at.millis(), value.is_finite().then_some(value))
        }));
    }
    let has_isolated_point = segments.iter().any(|segment| segment.len() == 1);
    Line {
        dots: if has_isolated_point { Dots::Hollow } else { Dots::None },
        crosses: find_crosses(series),
        ..Line::new(name, index, points)
    }
}
