//! Reduces time series to statistics, or one series to intervals of equal value.

use super::data::{DataPage, Paged, format_number};
use crate::paging::Pager;
use crate::problem::Problem;
use evidence::query::{Ask, Query};
use evidence::reading::{Point, Series};
use evidence::time::Micros;
use serde::Serialize;
use serde_json::Value;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A shorter gap at the end of a window can be ingestion delay.
const EARLY_END_SECS: i64 = 60;

type Labels = BTreeMap<String, String>;

#[derive(Serialize, ToSchema)]
pub(super) struct Coverage {
    /// The points that a series without gaps would have.
    expected_points: usize,
    series_with_missing_points: usize,
}

/// An instant query has `value`; a range query has statistics. NaN and infinity are strings.
#[derive(Default, Serialize, ToSchema)]
pub(super) struct SeriesSummary {
    index: usize,
    labels: BTreeMap<String, String>,
    value: Option<Value>,
    pub points: Option<usize>,
    first: Option<Value>,
    last: Option<Value>,
    /// Set if the series ends before the window does.
    last_at: Option<String>,
    min: Option<f64>,
    /// The first time of the minimum, unless the series is constant.
    min_at: Option<String>,
    max: Option<f64>,
    max_at: Option<String>,
    mean: Option<f64>,
    /// NaN, infinite and native histogram samples, which the statistics leave out.
    skipped_points: Option<u64>,
}

/// Consecutive points with the same value.
#[derive(Serialize, ToSchema)]
pub(super) struct Interval {
    from: String,
    /// Absent for a single point.
    to: Option<String>,
    /// A number, or the string `no_data`, `NaN`, `+Inf` or `-Inf`.
    value: Value,
}

pub(super) fn page_series(all: &[Series], query: &Query, pager: Pager) -> Paged {
    let common = find_common_labels(all);
    let peak =
        |series: &Series| finite_points(series).map(|(_, value)| value).fold(f64::MIN, f64::max);
    let mut ranked: Vec<_> =
        all.iter().enumerate().map(|(index, series)| (peak(series), index, series)).collect();
    ranked.sort_by(|a, b| b.0.total_cmp(&a.0));
    let rows = pager
        .skip(ranked)
        .map(|(key, (_, index, series))| (key, summarize(index, series, &common, query)));
    let (series, cursor) = pager.reserve(&common).fill(rows);
    let page = DataPage {
        ends_at: find_early_end(all, query).map(Micros::rfc3339),
        coverage: measure_coverage(all, query),
        common_labels: Some(common),
        series: Some(series),
        ..DataPage::new(all.len(), None)
    };
    (page, cursor)
}

pub(super) fn page_intervals(
    all: &[Series],
    index: usize,
    query: &Query,
    pager: Pager,
) -> Result<Paged, Problem> {
    let series = all
        .get(index)
        .ok_or_else(|| Problem::invalid(format!("`series` must be below {}", all.len())))?;
    let intervals = list_intervals(&series.points, query);
    let summary = summarize(index, series, &Labels::new(), query);
    let page = DataPage { series: Some(vec![summary]), ..DataPage::new(intervals.len(), None) };
    let (intervals, cursor) = pager.reserve(&page).page(intervals);
    Ok((DataPage { intervals: Some(intervals), ..page }, cursor))
}

fn find_step(query: &Query) -> Option<i64> {
    let Ask::PromqlRange { step_secs, .. } = query.ask else { return None };
    Some(i64::from(step_secs.max(1)))
}

fn find_early_end(all: &[Series], query: &Query) -> Option<Micros> {
    let last = all.iter().filter_map(|series| series.points.last()).map(|point| point.at).max()?;
    (last.plus_secs(find_step(query)?.max(EARLY_END_SECS)) <= query.window.end).then_some(last)
}

fn find_common_labels(all: &[Series]) -> Labels {
    let candidates = all.first().into_iter().flat_map(|series| &series.labels);
    candidates
        .filter(|label| all.iter().all(|series| series.labels.contains(label)))
        .cloned()
        .collect()
}

fn measure_coverage(all: &[Series], query: &Query) -> Option<Coverage> {
    let expected_points = usize::try_from(query.window.secs() / find_step(query)? + 1).ok()?;
    let incomplete = all.iter().filter(|series| series.points.len() < expected_points);
    Some(Coverage { expected_points, series_with_missing_points: incomplete.count() })
}

fn finite_points(series: &Series) -> impl Iterator<Item = (Micros, f64)> {
    series
        .points
        .iter()
        .map(|point| (point.at, point.value.value()))
        .filter(|(_, value)| value.is_finite())
}

fn summarize(index: usize, series: &Series, common: &Labels, query: &Query) -> SeriesSummary {
    let labels =
        series.labels.iter().filter(|(name, _)| !common.contains_key(name)).cloned().collect();
    let identity = SeriesSummary { index, labels, ..SeriesSummary::default() };
    let (points, step) = (series.points.as_slice(), find_step(query));
    if let ([point], None) = (points, step) {
        return SeriesSummary { value: Some(format_number(&point.value)), ..identity };
    }
    let finite: Vec<_> = finite_points(series).collect();
    let min = finite.iter().min_by(|a, b| a.1.total_cmp(&b.1));
    let max = finite.iter().rev().max_by(|a, b| a.1.total_cmp(&b.1));
    let ends_early =
        |last: &&Point| step.is_some_and(|step| last.at.plus_secs(step) <= query.window.end);
    let skipped = (points.len() - finite.len()) as u64 + series.histograms;
    SeriesSummary {
        points: Some(points.len()),
        first: points.first().map(|point| format_number(&point.value)),
        last: points.last().map(|point| format_number(&point.value)),
        last_at: points.last().filter(ends_early).map(|point| point.at.rfc3339()),
        min: min.map(|(_, value)| *value),
        min_at: min.filter(|_| min != max).map(|(at, _)| at.rfc3339()),
        max: max.map(|(_, value)| *value),
        max_at: max.filter(|_| min != max).map(|(at, _)| at.rfc3339()),
        mean: min.map(|_| finite.iter().map(|(_, value)| value).sum::<f64>() / finite.len() as f64),
        skipped_points: (skipped > 0).then_some(skipped),
        ..identity
    }
}

/// Missing steps become intervals too, so that a gap cannot be read as an unchanged value.
fn list_intervals(points: &[Point], query: &Query) -> Vec<Interval> {
    let step = find_step(query);
    let gap_before = |next: Micros, from: Micros| {
        let to = next.plus_secs(-step?);
        (from.millis() <= to.millis()).then(|| Interval::new(from, to, "no_data".into()))
    };
    let after = |point: &Point| point.at.plus_secs(step.unwrap_or(0));
    let mut intervals = Vec::new();
    let mut expected = query.window.start;
    for run in points.chunk_by(|a, b| a.value == b.value && gap_before(b.at, after(a)).is_none()) {
        let (Some(first), Some(last)) = (run.first(), run.last()) else { continue };
        intervals.extend(gap_before(first.at, expected));
        intervals.push(Interval::new(first.at, last.at, format_number(&first.value)));
        expected = after(last);
    }
    intervals.extend(gap_before(query.window.end.plus_secs(step.unwrap_or(0)), expected));
    intervals
}

impl Interval {
    fn new(from: Micros, to: Micros, value: Value) -> Self {
        Self { from: from.rfc3339(), to: (to > from).then(|| to.rfc3339()), value }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::number::Number;
    use evidence::time::Window;
    use serde_json::json;

    #[test]
    fn gaps_and_nan_are_neither_zero_nor_part_of_the_statistics() {
        let ask = Ask::PromqlRange { text: "up".to_owned(), step_secs: 5, piece_secs: None };
        let query = Query { ask, window: Window { start: Micros(0), end: Micros::from_secs(40) } };
        let points =
            [(5, "4"), (10, "4"), (20, "4"), (25, "NaN"), (30, "8")].map(|(secs, text)| Point {
                at: Micros::from_secs(secs),
                value: Number::parse(text).unwrap(),
            });

        let intervals = list_intervals(&points, &query);
        let found: Vec<_> = intervals.iter().map(|one| (&one.from[17..19], &one.value)).collect();
        let gap = "no_data";
        let expected = json!([
            ["00", gap],
            ["05", 4],
            ["15", gap],
            ["20", 4],
            ["25", "NaN"],
            ["30", 8],
            ["35", gap]
        ]);
        assert_eq!(json!(found), expected);

        let summary =
            summarize(0, &Series::new(Vec::new(), points.into(), 0), &Labels::new(), &query);
        assert_eq!((summary.min, summary.mean, summary.max), (Some(4.0), Some(5.0), Some(8.0)));
        assert_eq!(summary.skipped_points, Some(1));
        assert_eq!(summary.last_at.unwrap(), "1970-01-01T00:00:30Z");
    }
}
