//! Estimates when the series behind an alert left its normal level.
//!
//! This module chooses the normal level, and decides whether the change is clear.
//! [`evidence::reading::onset`] dates it. It also finds a healthy time to compare with: the latest interval
//! before the onset in which the series was normal, and no more alerts fired than usual.
//!
//! The onset is that of the main rise. A small rise that levels off before it, on a *shelf* that the
//! rule tolerates, is no impact, but neither is it healthy.
//!
//! For example, a latency is normal from 13:10 and rises at 14:00. Three other alerts fired from 13:52
//! to 13:56. The interval after them is too short, so the healthy time is 13:40 to 13:50.

use evidence::query::promql::Threshold;
use evidence::reading::onset::{Levels, MIN_RECOVERY_SECS, Sample};
use evidence::reading::{Point, Series};
use evidence::time::{Micros, Window};
use evidence::values::statistics::median;
use std::ops::Range;

/// A longer gap divides a series into runs. Prometheus forgets a series after this time.
const MAX_GAP_SECS: i64 = 300;
/// Fewer samples cannot show both a level and a change.
const MIN_SAMPLES: usize = 20;
/// The shortest start of a chart that can show the normal level.
const MIN_NORMAL_SAMPLES: usize = 5;
/// An early change has few samples to show the normal level, so their noise may explain at most
/// this share of it.
const MAX_EARLY_NOISE: f64 = 0.25;
/// A sample that has gone this share of the way may belong to an earlier incident.
const UNHEALTHY_SHARE: f64 = 0.1;
/// A series that moves by less than this share of its value stays at one level.
const ONE_LEVEL_SHARE: f64 = 0.25;
/// A shelf lies between these shares of the way. A lower one does not show on a chart, and a higher one
/// is part of the main rise.
const SHELF_SHARES: Range<f64> = 0.02..0.25;
/// A change of at most this share of an earlier one is not a change of its own.
const RIPPLE_SHARE: f64 = 0.1;
/// A series must move this many times faster after an early onset than before it. A steady climb
/// has the factor 1.
const MIN_ACCELERATION: f64 = 3.0;
/// A fault begins before its symptom shows, so a healthy time ends at least this long before it.
const MARGIN_SECS: i64 = 120;
/// A shorter baseline has too few samples to show its noise.
const MIN_HEALTHY_SECS: i64 = 120;
/// As long as the window that it is compared with.
const MAX_HEALTHY_SECS: i64 = 600;
/// On a large system some alerts always fire, and their number drifts by about this factor.
const USUAL_ALERTS_FACTOR: f64 = 1.25;
/// Queues drain and instances warm up for about this long after an alert has resolved.
const SETTLING_SECS: i64 = 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Onset {
    /// The last normal sample, or the first of a series that appeared.
    pub at: Micros,
    pub has_risen: Option<bool>,
    /// Whether the last normal sample is exactly zero.
    pub is_from_zero: bool,
    /// A time before it that is clear of earlier incidents.
    pub healthy: Option<Window>,
    /// When it became normal again, and stayed so.
    pub ended: Option<Micros>,
}

impl Onset {
    /// `window` ends when the alert started. `None` if the series shows no clear change before that.
    ///
    /// The expression's ranges can hide a fault for `hidden_secs`, so the healthy time ends at least that
    /// long before a symptom. A level beyond the rule's threshold is not taken as normal. If an earlier
    /// episode fills the start of the chart, the search begins after it.
    pub fn estimate_for_rule(
        series: &Series,
        window: Window,
        hidden_secs: i64,
        firing: Option<&Series>,
        threshold: Option<Threshold>,
    ) -> Option<Self> {
        let onset = Self::estimate_among_alerts(series, window, hidden_secs, firing, threshold);
        let Some(limit) = threshold else { return onset };
        let is_failing = |point: &Point| is_beyond(limit, point.value.value());
        let points = series.points.split(|point| point.at > window.end).next()?;
        let is_in_episode =
            |onset: Self| points.iter().any(|point| point.at == onset.at && is_failing(point));
        let recovery = points.split(is_failing).skip(1).filter_map(|calm| {
            let (start, end) = (calm.first()?.at, calm.last()?.at);
            (start.plus_secs(MIN_RECOVERY_SECS) <= end).then_some(start)
        });
        let Some(start) = recovery.max().filter(|_| onset.is_none_or(is_in_episode)) else {
            return onset;
        };
        let mut later = series.clone();
        later.points.retain(|point| point.at >= start);
        let window = Window { start, ..window };
        Self::estimate_among_alerts(&later, window, hidden_secs, firing, threshold)
    }

    /// `firing` counts the alerts at the times of the series. The healthy time avoids an unusual number
    /// of them, if that leaves one.
    fn estimate_among_alerts(
        series: &Series,
        window: Window,
        hidden_secs: i64,
        firing: Option<&Series>,
        threshold: Option<Threshold>,
    ) -> Option<Self> {
        let all: Vec<Sample> = (series.points.iter())
            .map(|point| Sample { at: point.at, value: point.value.value() })
            .filter(|sample| sample.value.is_finite())
            .collect();
        let (earlier, later) = all.split_at(all.partition_point(|sample| sample.at <= window.end));
        let runs = split_at_gaps(earlier, window)?;
        let last_run = *runs.last()?;
        let alerting = last_run.last().filter(|last| is_near(last.at, window.end))?.value;
        let bridged = bridge_gaps(&runs);
        let began_before_gap = find_change(&bridged, alerting)
            .is_some_and(|change| change.last_normal + 1 + last_run.len() < bridged.len());
        let samples = if began_before_gap { bridged.as_slice() } else { last_run };
        let Some(Change { levels, last_normal }) = find_change(samples, alerting) else {
            if let Some(at) = find_last_zero(samples).filter(|_| samples.len() < MIN_SAMPLES) {
                return Some(Self {
                    at,
                    has_risen: Some(alerting > 0.0),
                    is_from_zero: true,
                    healthy: None,
                    ended: None,
                });
            }
            let at = samples.first()?.at;
            let earlier_level = find_median(samples.get(..samples.len().div_ceil(2))?)?;
            let has_one_level =
                samples.len() < MIN_SAMPLES || is_one_level(earlier_level, alerting);
            let has_appeared = has_one_level && !is_near(window.start, bridged.first()?.at);
            return has_appeared.then_some(Self {
                at,
                has_risen: None,
                is_from_zero: false,
                healthy: None,
                ended: None,
            });
        };
        let shelf = find_shelf(samples, levels)
            .filter(|shelf| threshold.is_none_or(|limit| !is_beyond(limit, shelf.level)));
        let foot = samples.get(shelf.map_or(last_normal, |shelf| shelf.last.max(last_normal)))?;
        let before =
            samples.get(..shelf.map_or(usize::MAX, |shelf| shelf.first).min(last_normal + 1))?;
        let troubled = firing.map(|firing| list_troubled_times(before, firing)).unwrap_or_default();
        let margin_secs = hidden_secs.max(MARGIN_SECS);
        Some(Self {
            at: foot.at,
            has_risen: Some(levels.rise() > 0.0),
            is_from_zero: foot.value == 0.0,
            healthy: find_healthy_time(before, levels, margin_secs, &troubled)
                .or_else(|| find_healthy_time(before, levels, margin_secs, &[])),
            ended: find_recovery(later, levels),
        })
    }
}

fn is_beyond(threshold: Threshold, value: f64) -> bool {
    if threshold.fires_below { value < threshold.value } else { value > threshold.value }
}

/// A level between the normal one and the main rise, and the positions of its samples.
#[derive(Clone, Copy)]
struct Shelf {
    level: f64,
    first: usize,
    last: usize,
}

/// `None` unless the series was level, and above its noise, in the minutes before its main rise.
fn find_shelf(samples: &[Sample], levels: Levels) -> Option<Shelf> {
    let find_foot = |levels: Levels, samples: &[Sample]| {
        levels.find_transition(samples, samples.len().checked_sub(1)?)?.start.checked_sub(1)
    };
    let mut coarse = levels;
    coarse.noise = SHELF_SHARES.end;
    let lead_in = samples.get(..=find_foot(coarse, samples)?)?;
    let since = lead_in.last()?.at.plus_secs(-MIN_RECOVERY_SECS);
    let start = lead_in.partition_point(|sample| sample.at < since);
    let flat = lead_in.get(start..)?;
    let own = Levels::measure(flat, levels.changed)?;
    let height = levels.to_progress(own.normal);
    let (earlier, later) = flat.split_at(flat.len() / 2);
    let measure_height = |half: &[Sample]| Some(levels.to_progress(find_median(half)?));
    let is_level = is_one_level(measure_height(earlier)?, measure_height(later)?);
    if !is_level || !SHELF_SHARES.contains(&height) || height <= levels.noise {
        return None;
    }
    let is_normal = |sample: &Sample| levels.to_progress(sample.value) < height / 2.0;
    Some(Shelf {
        level: own.normal,
        first: lead_in.iter().rposition(is_normal)? + 1,
        last: start + find_foot(own, samples.get(start..)?)?,
    })
}

/// The runs between long gaps. A series that appeared within the window exists only while
/// something fails, so any gap that is long enough to be a recovery counts as long.
fn split_at_gaps(samples: &[Sample], window: Window) -> Option<Vec<&[Sample]>> {
    let gaps = samples
        .iter()
        .zip(samples.iter().skip(1))
        .map(|(one, next)| next.at.secs() - one.at.secs());
    let max_gap_secs = if is_near(window.start, samples.first()?.at) {
        MAX_GAP_SECS
    } else {
        (gaps.min().unwrap_or(0) + MIN_RECOVERY_SECS).min(MAX_GAP_SECS)
    };
    Some(samples.chunk_by(|one, next| next.at.secs() - one.at.secs() <= max_gap_secs).collect())
}

/// Joins the last runs across gaps with the same level on both sides, which an outage of the source
/// leaves. A rate is too low next to a gap, so each side counts with its median over some minutes.
fn bridge_gaps(runs: &[&[Sample]]) -> Vec<Sample> {
    let compare_sides = |before: &[Sample], after: &[Sample]| {
        let (stop, restart) = (before.last()?.at, after.first()?.at);
        let before = before.rsplit(|sample| !is_near(sample.at, stop)).next()?;
        let after = after.split(|sample| !is_near(restart, sample.at)).next()?;
        Some(is_one_level(find_median(before)?, find_median(after)?))
    };
    let mut groups = runs.chunk_by(|before, after| compare_sides(before, after) == Some(true));
    groups.next_back().unwrap_or_default().concat()
}

fn is_one_level(earlier: f64, later: f64) -> bool {
    (later - earlier).abs() <= later.abs() * ONE_LEVEL_SHARE
}

/// The end of the zeros with which the samples begin, if something follows them. Zeros show a normal
/// level however few they are.
fn find_last_zero(samples: &[Sample]) -> Option<Micros> {
    let first_other = samples.iter().position(|sample| sample.value != 0.0)?;
    let is_alerting = samples.last()?.value != 0.0;
    samples.get(..first_other)?.last().filter(|_| is_alerting).map(|sample| sample.at)
}

struct Change {
    levels: Levels,
    last_normal: usize,
}

impl Change {
    /// The change from the level of the first `count` samples that led to the last one. `None` if
    /// noise could explain it.
    fn find(samples: &[Sample], count: usize, alerting: f64) -> Option<Self> {
        let levels = Levels::measure(samples.get(..count)?, alerting)?;
        if levels.noise >= 1.0 {
            return None;
        }
        let transition = levels.find_transition(samples, samples.len().checked_sub(1)?)?;
        Some(Self { levels, last_normal: transition.start.checked_sub(1)? })
    }
}

/// The normal level is that of the first half, unless the change itself lies there.
fn find_change(samples: &[Sample], alerting: f64) -> Option<Change> {
    if samples.len() < MIN_SAMPLES {
        return None;
    }
    let half = samples.len().div_ceil(2);
    let late = Change::find(samples, half, alerting).filter(|late| late.last_normal >= half);
    let halve =
        |count: &usize| (*count > MIN_NORMAL_SAMPLES).then(|| (count / 2).max(MIN_NORMAL_SAMPLES));
    let early = std::iter::successors(halve(&half), halve)
        .find_map(|count| find_early_change(samples, count, alerting));
    match (late, early) {
        // The late change is only a ripple on the level that the early one reached.
        (Some(late), Some(early))
            if late.levels.rise().abs() <= RIPPLE_SHARE * early.levels.rise().abs() =>
        {
            Some(early)
        }
        (late, early) => late.or(early),
    }
}

/// A change in the first half, after `count` samples at the normal level.
fn find_early_change(samples: &[Sample], count: usize, alerting: f64) -> Option<Change> {
    let Change { levels, last_normal } = Change::find(samples, count, alerting)?;
    let is_in_place = last_normal + 1 >= count && last_normal < samples.len().div_ceil(2);
    // Both drifts are fractions of the whole change, over the time of `count` samples.
    let (older, newer) = samples.get(..count)?.split_at(count / 2);
    let drift_before = 2.0 * (find_median(newer)? - find_median(older)?) / levels.rise();
    let drift_after = levels.to_progress(samples.get(last_normal + count)?.value)
        - levels.to_progress(samples.get(last_normal)?.value);
    let is_clear = levels.noise <= MAX_EARLY_NOISE && drift_after > MIN_ACCELERATION * drift_before;
    (is_in_place && is_clear).then_some(Change { levels, last_normal })
}

/// The times of the samples at which clearly more alerts fired than the median number.
fn list_troubled_times(before: &[Sample], firing: &Series) -> Vec<Micros> {
    // A count has no point while nothing fires.
    let count_at = |sample: &Sample| {
        let point = firing.points.iter().find(|point| point.at == sample.at);
        point.map_or(0.0, |point| point.value.value())
    };
    let usual = median(&mut before.iter().map(count_at).collect::<Vec<_>>()).unwrap_or(0.0);
    let troubled = before.iter().filter(|sample| count_at(sample) > usual * USUAL_ALERTS_FACTOR);
    troubled.map(|sample| sample.at).collect()
}

/// The latest calm interval that is long enough, or else the longest.
fn find_healthy_time(
    before: &[Sample],
    levels: Levels,
    margin_secs: i64,
    troubled: &[Micros],
) -> Option<Window> {
    let is_unhealthy = |sample: &Sample| {
        levels.to_progress(sample.value) > levels.noise.max(UNHEALTHY_SHARE)
            || troubled.iter().any(|at| (*at..=at.plus_secs(SETTLING_SECS)).contains(&sample.at))
    };
    let windows = before.split(is_unhealthy).filter_map(|interval| {
        let end = interval.last()?.at.plus_secs(-margin_secs);
        let start = interval.first()?.at.max(end.plus_secs(-MAX_HEALTHY_SECS));
        (start.plus_secs(MIN_HEALTHY_SECS) <= end).then_some(Window { start, end })
    });
    windows.max_by_key(|window| window.secs().min(MAX_HEALTHY_SECS / 2))
}

fn find_recovery(later: &[Sample], levels: Levels) -> Option<Micros> {
    later.split(|sample| levels.is_changed(sample.value)).find_map(|interval| {
        let (start, end) = (interval.first()?.at, interval.last()?.at);
        (start.plus_secs(MIN_RECOVERY_SECS) <= end).then_some(start)
    })
}

fn find_median(samples: &[Sample]) -> Option<f64> {
    let mut values: Vec<f64> = samples.iter().map(|sample| sample.value).collect();
    median(&mut values)
}

fn is_near(early: Micros, late: Micros) -> bool {
    late.secs() - early.secs() <= MAX_GAP_SECS
}
