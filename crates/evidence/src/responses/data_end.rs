//! Finds where the data of a result over time ends, so that its end is not read as a change.
//!
//! Points can follow the last measurement. Prometheus goes on computing a range from fewer and fewer
//! samples, and repeats a plain value for five minutes. A count of log lines is filled with zeros,
//! whether the lines stopped or only their ingestion did. Headlines and charts leave those points out.
//!
//! For example, the samples of `errors_total` stop at 14:03:00. With a step of 15 seconds,
//! `rate(errors_total[1m])` fades until 14:03:45, and then has no value. The samples ended
//! early in that last range, so it is cut where it begins to fall there.

use crate::query::Query;
use crate::query::dsl::bucket_secs;
use crate::query::promql::{filters_result, measure_lookback, parse, share_unit_of};
use crate::reading::{Data, Point, Reading, Series};
use crate::responses::elasticsearch::series::AGGREGATION;
use crate::time::Micros;
use std::collections::BTreeMap;

/// A series that lacks this many points at the end has stopped. A single missing point may only be
/// late.
const MISSING_POINTS: i64 = 2;
/// How long Prometheus repeats the last sample of a series, unless a scraper marked its end.
const STALE_SECS: i64 = 300;
/// The most time that is cut off because a range selector fades. A longer range often belongs to a
/// reference value, such as a daily maximum, and does not determine where the result ends.
const MAX_FADE_SECS: i64 = 300;
/// A rate that keeps this share of its peak has not faded. Noise explains the rest.
const UNFADED_SHARE: f64 = 0.95;

/// The end of a result's data, if that is before the end of its time range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DataEnd {
    /// Later points do not rest on all the data that the query reads.
    pub last_point: Micros,
    /// For counts of documents, the end of the last interval that has any.
    pub last_match: Option<Micros>,
}

impl DataEnd {
    /// `None` if the data lasts to the end of the query's time range, or if the result cannot tell.
    pub fn find(series: &[Series], query: &Query) -> Option<Self> {
        if query.ask.is_promql() {
            find_last_sample(series, query)
        } else {
            find_last_match(series, query)
        }
    }

    /// Removes the later points.
    pub fn cut(self, series: &mut [Series]) {
        for one in series {
            one.points.retain(|point| point.at <= self.last_point);
        }
    }
}

impl Reading {
    /// `None` if part of the time range is unanswered, because the data may go on there.
    pub fn find_data_end(&self, query: &Query) -> Option<DataEnd> {
        let Data::Series { series } = &self.data else { return None };
        if self.unanswered.is_some() { None } else { DataEnd::find(series, query) }
    }

    /// Removes the points after the end of the data. A second call would remove more.
    pub fn cut_at_data_end(&mut self, query: &Query) -> Option<DataEnd> {
        let end = self.find_data_end(query)?;
        if let Data::Series { series } = &mut self.data {
            end.cut(series);
        }
        Some(end)
    }
}

/// How the series of a PromQL range query go on after their last sample.
#[derive(Clone, Copy, Debug)]
pub struct Tail {
    step_secs: i64,
    /// Zero for a query without a range.
    fade_secs: i64,
    /// Both sides of a share lose the same samples, so its fall is a real one.
    is_share: bool,
    /// Unlike a rate, a summary such as `avg_over_time` lasts a whole range beyond its last sample.
    is_summary: bool,
}

impl Tail {
    /// `None` for a query that filters its result, because its series also end when their values
    /// stop matching the filter.
    pub fn of(query: &Query) -> Option<Self> {
        let (step_secs, text) = (query.ask.step_secs()?.max(1).into(), query.ask.text());
        let range_secs = measure_lookback(&parse(text).ok()?).as_secs();
        let fade_secs = i64::try_from(range_secs).unwrap_or(i64::MAX).min(MAX_FADE_SECS);
        let is_summary = text.contains("_over_time(");
        let is_share = share_unit_of(text).is_some();
        if filters_result(text) {
            None
        } else {
            Some(Self { step_secs, fade_secs, is_share, is_summary })
        }
    }

    /// The time after which the points of one series lack some of their samples. `None` if the
    /// series lasts until `end`, or does not show that time: it is no longer than its range, or has no
    /// range and only one value.
    pub fn find_start(self, points: &[(Micros, f64)], end: Micros) -> Option<Micros> {
        let (&(first, _), &(last, last_value)) = (points.first()?, points.last()?);
        if !has_stopped(last, end, self.step_secs) {
            return None;
        }
        if self.fade_secs > 0 {
            let start = last.plus_secs(-self.fade_secs);
            return (start >= first.plus_secs(self.step_secs))
                .then(|| self.find_last_unfaded(points, start));
        }
        let changed = points.iter().rposition(|(_, value)| value.total_cmp(&last_value).is_ne())?;
        let &(unchanged_since, _) = points.get(changed + 1)?;
        // Both ends of the repetition may lie between two points.
        let is_repeated = last.secs() - unchanged_since.secs() >= STALE_SECS - 2 * self.step_secs;
        Some(if is_repeated { unchanged_since.max(last.plus_secs(-STALE_SECS)) } else { last })
    }

    /// A rate needs two samples, so its last range begins one scrape before the last sample, and its
    /// points are whole until one scrape after it. That is at most half of a usual range.
    fn find_last_unfaded(self, points: &[(Micros, f64)], range_start: Micros) -> Micros {
        let from = points.partition_point(|(at, _)| *at <= range_start).saturating_sub(1);
        let latest = range_start.plus_secs(if self.is_summary { 0 } else { self.fade_secs / 2 });
        let candidates = points.iter().skip(from).take_while(|(at, _)| *at <= latest);
        let peak = candidates.clone().map(|(_, value)| value.abs()).fold(0.0, f64::max);
        let unfaded =
            candidates.filter(|(_, value)| self.is_share || value.abs() >= UNFADED_SHARE * peak);
        unfaded.map(|(at, _)| *at).fold(range_start, Micros::max)
    }
}

fn has_stopped(last: Micros, end: Micros, step_secs: i64) -> bool {
    end.secs() - last.secs() >= MISSING_POINTS * step_secs
}

/// Finds the end of the data from the series that last longest, ignoring series that stopped
/// earlier.
fn find_last_sample(series: &[Series], query: &Query) -> Option<DataEnd> {
    let find_last = |one: &Series| one.points.last().map(|point| point.at);
    let last = series.iter().filter_map(find_last).max()?;
    let step_secs = i64::from(query.ask.step_secs()?.max(1));
    if !has_stopped(last, query.window.end, step_secs) {
        return None;
    }
    let tail = Tail::of(query)?;
    let find_start = |one: &Series| {
        let points: Vec<_> =
            one.points.iter().map(|point| (point.at, point.value.value())).collect();
        tail.find_start(&points, query.window.end)
    };
    let is_lasting =
        |one: &&Series| find_last(one).is_some_and(|own| !has_stopped(own, last, step_secs));
    let lasting = series.iter().filter(is_lasting);
    let last_point = if tail.fade_secs > 0 {
        // All rates fade together, but one that is idle or has just risen does not show it.
        tail.find_start(&add_magnitudes(lasting), query.window.end)?
    } else {
        lasting.filter_map(find_start).max()?
    };
    Some(DataEnd { last_point, last_match: None })
}

fn add_magnitudes<'a>(series: impl Iterator<Item = &'a Series>) -> Vec<(Micros, f64)> {
    let mut totals = BTreeMap::<Micros, f64>::new();
    for point in series.flat_map(|one| &one.points) {
        let value = point.value.value();
        *totals.entry(point.at).or_default() += if value.is_finite() { value.abs() } else { 0.0 };
    }
    totals.into_iter().collect()
}

/// While another series has matches, the source is receiving lines, and a zero is a real one.
fn find_last_match(series: &[Series], query: &Query) -> Option<DataEnd> {
    let text = Some(query.ask.text()).filter(|text| text.contains(AGGREGATION))?;
    let step_secs = bucket_secs(text)?;
    let counts = series.iter().filter(|one| one.label("percentile").is_none());
    let mut points = counts.flat_map(|one| &one.points);
    let has_matches = |point: &&Point| point.value.value() > 0.0;
    let last_point = points.clone().filter(has_matches).map(|point| point.at).max()?;
    let last_match = Some(last_point.plus_secs(step_secs.into()));
    points.any(|point| point.at > last_point).then_some(DataEnd { last_point, last_match })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::QuerySpec;
    use crate::time::Window;
    use crate::values::number::Number;

    const STEP_SECS: u32 = 15;

    /// A point every 15 seconds from time zero.
    fn build_series(values: impl IntoIterator<Item = u64>) -> Series {
        let to_point = |(index, value): (i64, u64)| Point {
            at: Micros::from_secs(index * i64::from(STEP_SECS)),
            value: Number::count(value),
        };
        Series::new(Vec::new(), (0..).zip(values).map(to_point).collect(), 0)
    }

    /// In seconds, for a time range of half an hour.
    fn find_end(spec: QuerySpec, series: &[Series]) -> Option<i64> {
        let window = Window { start: Micros(0), end: Micros::from_secs(1_800) };
        DataEnd::find(series, &Query { ask: spec, window }).map(|end| end.last_point.secs())
    }

    fn find_promql_end(text: &str, series: &[Series]) -> Option<i64> {
        find_end(QuerySpec::promql_range(text, STEP_SECS), series)
    }

    /// The last scrape is at 600 s. A rate over a minute has its last two samples until 645 s.
    #[test]
    fn a_rate_ends_with_its_last_sample() {
        let fading = || build_series([8; 41].into_iter().chain([6, 4, 2]));
        assert_eq!(find_promql_end("rate(errors_total[1m])", &[fading()]), Some(600));
        assert_eq!(find_promql_end("rate(errors_total[1m]) > 1", &[fading()]), None);
        assert_eq!(find_promql_end("rate(errors_total[1m])", &[build_series([6, 4, 2])]), None);
        let beside_another = [fading(), build_series([8; 121])];
        assert_eq!(find_promql_end("rate(errors_total[1m])", &beside_another), None);
    }

    #[test]
    fn a_change_in_the_last_scrapes_is_kept() {
        let ending = |last: [u64; 4]| build_series([40; 40].into_iter().chain(last));
        let rate = "rate(calls_total[1m])";
        assert_eq!(find_promql_end(rate, &[ending([50, 60, 45, 25])]), Some(615));
        let beside_idle = [ending([60, 45, 30, 15]), build_series([0; 44])];
        assert_eq!(find_promql_end(rate, &beside_idle), Some(600));
        let share = "100 * rate(served_total[1m]) / rate(calls_total[1m])";
        assert_eq!(find_promql_end(share, &[ending([30, 20, 10, 0])]), Some(615));
    }

    #[test]
    fn the_edge_of_the_window_is_not_the_end_of_the_data() {
        let falling = build_series([8; 117].into_iter().chain([6, 4, 2]));
        assert_eq!(find_promql_end("rate(errors_total[1m])", &[falling]), None);
    }

    /// The last scrape is at 600 s, and Prometheus repeats it until 900 s.
    #[test]
    fn a_repeated_value_is_no_measurement() {
        let varying = build_series((0..=40).chain([40; 20]));
        let saturated = build_series([1; 20].into_iter().chain([9; 41]));
        let idle = || build_series([0; 61]);
        assert_eq!(find_promql_end("connections", &[varying, idle()]), Some(600));
        assert_eq!(find_promql_end("connections", &[saturated]), Some(600));
        assert_eq!(find_promql_end("connections", &[idle()]), None);
    }

    #[test]
    fn a_series_whose_end_was_marked_keeps_its_last_values() {
        let marked = build_series((0..=36).chain([36; 4]));
        assert_eq!(find_promql_end("connections", &[marked]), Some(600));
    }

    #[test]
    fn counts_end_with_the_last_match_of_any_series() {
        let text = r#"{"aggs":{"inquest_series":{"date_histogram":{"fixed_interval":"15s"}}}}"#;
        let find = |series: &[Series]| find_end(QuerySpec::dsl("logs", text, "@timestamp"), series);
        let errors = || build_series([0, 5, 7, 0, 0, 0]);
        assert_eq!(find(&[errors()]), Some(30));
        assert_eq!(find(&[errors(), build_series([3; 6])]), None);
    }
}
