//! Reduces time series to statistics, one series to intervals of equal value, or several to a table.

use super::TimeRange;
use super::citations::Citer;
use super::data::{DataPage, Paged, format_number, page_table};
use super::text::fill_text;
use crate::paging::Pager;
use crate::problem::Problem;
use core_services::results::align_series;
use evidence::query::Query;
use evidence::query::promql::mark_counters;
use evidence::reading::{Cell, Point, Series, Shift, rank_changes_with};
use evidence::responses::data_end::DataEnd;
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use serde::Serialize;
use serde_json::Value;
use std::borrow::Cow;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// A shorter gap at the end of a window can be ingestion delay.
const EARLY_END_SECS: i64 = 60;

/// Enough to compare values, without the noise of floating-point arithmetic.
const SIGNIFICANT_DIGITS: usize = 4;
pub(super) const MAX_COMPARED: usize = 12;

/// The part of a result's series to show.
#[derive(Default)]
pub(super) struct SeriesSelection {
    pub index: Option<usize>,
    /// Takes precedence over `index`.
    pub compared: Vec<usize>,
    pub from: Option<Micros>,
    pub to: Option<Micros>,
}

impl SeriesSelection {
    pub(crate) fn has_series(&self) -> bool {
        self.index.is_some() || !self.compared.is_empty()
    }

    pub(crate) fn is_first_page(&self, pager: Pager) -> bool {
        !self.has_series() && pager.cursor.is_none()
    }

    pub(crate) fn has_times(&self) -> bool {
        self.from.is_some() || self.to.is_some()
    }
}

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
    /// Absent if nothing stands out from the series' own variation.
    change: Option<SeriesChange>,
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

#[derive(Serialize, ToSchema)]
struct SeriesChange {
    /// Such as `rose`, `fell steadily`, `spiked`, `appeared` or `ended`.
    kind: &'static str,
    at: String,
    /// Set if it was over before the window ended.
    until: Option<String>,
    before: Option<Value>,
    after: Option<Value>,
}

impl From<Shift<'_>> for SeriesChange {
    fn from(shift: Shift<'_>) -> Self {
        Self {
            kind: shift.verb(),
            at: shift.began.rfc3339(),
            until: shift.until.map(Micros::rfc3339),
            before: shift.before.map(format_point),
            after: shift.after.map(format_point),
        }
    }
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

pub(super) fn page_selection(
    mut all: Vec<Series>,
    selection: &SeriesSelection,
    query: &Query,
    pager: Pager,
) -> Result<Paged, Problem> {
    let query = &Query { window: narrow_window(query, selection)?, ask: query.ask.clone() };
    if selection.has_times() {
        for series in &mut all {
            series.points.retain(|it| (query.window.start..=query.window.end).contains(&it.at));
        }
    }
    match (selection.compared.as_slice(), selection.index) {
        ([], None) => Ok(page_series(&all, query, pager)),
        ([], Some(index)) => page_intervals(&all, index, query, pager),
        (indexes, _) => page_aligned(&all, indexes, query.window, pager),
    }
}

/// The start moves by whole steps, so that it still says where points are expected.
fn narrow_window(query: &Query, selection: &SeriesSelection) -> Result<Window, Problem> {
    let Window { start, end } = query.window;
    let step = find_step(query).unwrap_or(1);
    let skipped_secs = selection.from.map_or(0, |from| (from.secs() - start.secs()).max(0));
    let start = start.plus_secs((skipped_secs + step - 1) / step * step);
    Window::new(start, selection.to.map_or(end, |to| to.min(end))).ok_or_else(|| {
        Problem::invalid(format!("`from` and `to` must cover part of {}", query.window.text()))
    })
}

fn find_series(all: &[Series], index: usize) -> Result<&Series, Problem> {
    let refuse = || Problem::invalid(format!("the index of a series must be below {}", all.len()));
    all.get(index).ok_or_else(refuse)
}

fn page_aligned(
    all: &[Series],
    indexes: &[usize],
    window: Window,
    pager: Pager,
) -> Result<Paged, Problem> {
    if indexes.len() > MAX_COMPARED {
        return Err(Problem::invalid(format!("`compare` takes at most {MAX_COMPARED} series")));
    }
    let chosen = indexes.iter().map(|index| find_series(all, *index).cloned());
    let (mut table, _) = align_series(&chosen.collect::<Result<Vec<_>, _>>()?, usize::MAX);
    for cell in table.rows.iter_mut().flatten() {
        match cell {
            Cell::Number(number) => *number = round_number(number),
            Cell::Time(at) if pager.is_compact => {
                *cell = Cell::Text(omit_date(&at.rfc3339(), window).to_owned());
            }
            _ => {}
        }
    }
    if !pager.is_compact {
        return Ok(page_table(&table, Citer::NONE, pager));
    }
    let range = TimeRange::from(window);
    let pager = pager.without_default_limit().reserve(&range);
    let (page, cursor) = page_table(&table, Citer::NONE, pager);
    Ok((DataPage { window: Some(range), ..page }, cursor))
}

/// A time in RFC 3339 keeps its date only if that differs from the start of the window.
pub(super) fn omit_date(time: &str, window: Window) -> &str {
    match time.split_once('T') {
        Some((date, clock)) if window.start.rfc3339().starts_with(date) => clock,
        _ => time,
    }
}

fn page_series(all: &[Series], query: &Query, pager: Pager) -> Paged {
    let common = find_common_labels(all);
    let peak =
        |series: &Series| finite_points(series).map(|(_, value)| value).fold(f64::MIN, f64::max);
    let mut ranked: Vec<_> =
        all.iter().enumerate().map(|(index, series)| (peak(series), index, series)).collect();
    let counters = mark_counters(query.ask.text(), all);
    let mut measured = Cow::Borrowed(all);
    if let Some(end) = DataEnd::find(all, query) {
        end.cut(measured.to_mut());
    }
    let changes: BTreeMap<_, _> =
        (rank_changes_with(&measured, Some(query.window), &counters).into_iter().enumerate())
            .map(|(rank, (index, shift))| (index, (rank, shift)))
            .collect();
    let rank = |index: usize| changes.get(&index).map_or(usize::MAX, |(rank, _)| *rank);
    ranked.sort_by(|a, b| rank(a.1).cmp(&rank(b.1)).then(b.0.total_cmp(&a.0)));
    let rows = pager.skip(ranked).map(|(key, (_, index, series))| {
        let change = changes.get(&index).map(|(_, shift)| SeriesChange::from(*shift));
        (key, SeriesSummary { change, ..summarize(index, series, &common, query) })
    });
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

fn page_intervals(
    all: &[Series],
    index: usize,
    query: &Query,
    pager: Pager,
) -> Result<Paged, Problem> {
    let series = find_series(all, index)?;
    let intervals = list_intervals(&series.points, query);
    let summary = summarize(index, series, &Labels::new(), query);
    let page = DataPage { series: Some(vec![summary]), ..DataPage::new(intervals.len(), None) };
    if pager.is_compact {
        let page = DataPage { window: Some(query.window.into()), ..page };
        let rows = intervals.iter().map(|interval| interval.write(query.window));
        let (written, cursor) = fill_text(pager.skip(rows), Citer::NONE, pager.reserve(&page));
        return Ok((DataPage { text: written.text, ..page }, cursor));
    }
    let (intervals, cursor) = pager.reserve(&page).page(intervals);
    Ok((DataPage { intervals: Some(intervals), ..page }, cursor))
}

pub(super) fn find_step(query: &Query) -> Option<i64> {
    Some(i64::from(query.ask.step_secs()?.max(1)))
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
    // A rate has no value at the first step if its samples begin there, and that is no gap.
    let is_complete = |series: &Series| {
        let skips_first = series.points.first().is_some_and(|it| it.at > query.window.start);
        series.points.len() + usize::from(skips_first) >= expected_points
    };
    let incomplete = all.iter().filter(|series| !is_complete(series));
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
        return SeriesSummary { value: Some(format_point(point)), ..identity };
    }
    let finite: Vec<_> = finite_points(series).collect();
    let min = finite.iter().min_by(|a, b| a.1.total_cmp(&b.1));
    let max = finite.iter().rev().max_by(|a, b| a.1.total_cmp(&b.1));
    let ends_early =
        |last: &&Point| step.is_some_and(|step| last.at.plus_secs(step) <= query.window.end);
    let skipped = (points.len() - finite.len()) as u64 + series.histograms;
    SeriesSummary {
        points: Some(points.len()),
        first: points.first().map(format_point),
        last: points.last().map(format_point),
        last_at: points.last().filter(ends_early).map(|point| point.at.rfc3339()),
        min: min.map(|(_, value)| round(*value)),
        min_at: min.filter(|_| min != max).map(|(at, _)| at.rfc3339()),
        max: max.map(|(_, value)| round(*value)),
        max_at: max.filter(|_| min != max).map(|(at, _)| at.rfc3339()),
        mean: min.map(|_| {
            round(finite.iter().map(|(_, value)| value).sum::<f64>() / finite.len() as f64)
        }),
        skipped_points: (skipped > 0).then_some(skipped),
        ..identity
    }
}

fn format_point(point: &Point) -> Value {
    format_number(&round_number(&point.value))
}

/// Integers, NaN and infinities keep their text.
fn round_number(number: &Number) -> Number {
    let value = number.value();
    let rounded = (value.fract().abs() > 0.0).then(|| round(value).to_string());
    rounded.as_deref().and_then(Number::parse).unwrap_or_else(|| number.clone())
}

/// Keeps every digit before the point, because the value may be a timestamp or an offset.
fn round(value: f64) -> f64 {
    if value.abs() >= 1_000.0 {
        return value.round();
    }
    format!("{value:.*e}", SIGNIFICANT_DIGITS - 1).parse().unwrap_or(value)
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
        intervals.push(Interval::new(first.at, last.at, format_point(first)));
        expected = after(last);
    }
    intervals.extend(gap_before(query.window.end.plus_secs(step.unwrap_or(0)), expected));
    intervals
}

impl Interval {
    fn new(from: Micros, to: Micros, value: Value) -> Self {
        Self { from: from.rfc3339(), to: (to > from).then(|| to.rfc3339()), value }
    }

    /// Such as `10:00:00Z 0.5`, or `10:00:15Z to 10:02:00Z no_data`.
    fn write(&self, window: Window) -> String {
        let from = omit_date(&self.from, window);
        let value = self.value.as_str().map_or_else(|| self.value.to_string(), str::to_owned);
        match &self.to {
            Some(to) => format!("{from} to {} {value}", omit_date(to, window)),
            None => format!("{from} {value}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::query::QuerySpec;
    use evidence::time::Window;
    use evidence::values::number::Number;
    use serde_json::json;

    #[test]
    fn gaps_and_nan_are_neither_zero_nor_part_of_the_statistics() {
        let spec = QuerySpec::PromqlRange { text: "up".to_owned(), step_secs: 5, piece_secs: None };
        let query =
            Query { ask: spec, window: Window { start: Micros(0), end: Micros::from_secs(40) } };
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

    /// `large` is constant, and `small` rises at 20 s. Neither has a point at the first step.
    fn read_page(selection: &SeriesSelection) -> Value {
        let spec = QuerySpec::PromqlRange { text: "up".to_owned(), step_secs: 5, piece_secs: None };
        let query =
            Query { ask: spec, window: Window { start: Micros(0), end: Micros::from_secs(40) } };
        let series = |pod: &str, before: &str, after: &str| {
            let point = |step: i64| Point {
                at: Micros::from_secs(5 * step),
                value: Number::parse(if step < 4 { before } else { after }).unwrap(),
            };
            Series::new(vec![("pod".to_owned(), pod.to_owned())], (1..=8).map(point).collect(), 0)
        };
        let all =
            vec![series("large", "900", "900"), series("small", "0.10000000000000003", "2.34567")];
        let Ok((page, _)) = page_selection(all, selection, &query, Pager::default()) else {
            return Value::Null;
        };
        json!(page)
    }

    #[test]
    fn the_series_that_changed_comes_first_with_rounded_values() {
        let page = read_page(&SeriesSelection::default());
        let at = "1970-01-01T00:00:20Z";
        let change =
            json!({ "kind": "rose", "at": at, "until": null, "before": 0.1, "after": 2.346 });
        assert_eq!(page.pointer("/series/0/change"), Some(&change));
        assert_eq!(page.pointer("/coverage/series_with_missing_points"), Some(&json!(0)));
    }

    #[test]
    fn compared_series_share_a_table_within_the_time_range() {
        let (from, to) = (Some(Micros::from_secs(12)), Some(Micros::from_secs(20)));
        let page = read_page(&SeriesSelection { index: None, compared: vec![1, 0], from, to });
        let rows =
            json!([["1970-01-01T00:00:15Z", 0.1, 900], ["1970-01-01T00:00:20Z", 2.346, 900]]);
        let table = json!({ "columns": ["time", "small", "large"], "rows": rows });
        assert_eq!(page.get("table"), Some(&table));
    }
}
