//! Estimates when the series behind an alert left its normal level.

use evidence::reading::Series;
use evidence::statistics::median;
use evidence::time::{Micros, Window};

/// Samples before a longer gap are ignored.
const MAX_GAP_SECS: i64 = 300;
const MIN_POINTS: usize = 20;
/// In median absolute deviations, about three standard deviations.
const NOISE: f64 = 4.5;
/// A fault begins before its symptom shows, so a healthy time ends this long before it.
const MARGIN_SECS: i64 = 120;
const MAX_HEALTHY_SECS: i64 = 600;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Onset {
    /// The last normal sample, or the first of a series that appeared.
    pub at: Micros,
    pub has_risen: Option<bool>,
    /// A time before it that is clear of earlier incidents.
    pub healthy: Option<Window>,
    /// When it was normal again.
    pub ended: Option<Micros>,
}

/// `window` ends when the alert started. `None` if the series shows no clear change before that.
pub fn estimate_onset(series: &Series, window: Window) -> Option<Onset> {
    let mut all = Vec::from_iter(series.points.iter().map(|it| (it.at, it.value.value())));
    all.retain(|it| it.1.is_finite());
    let (points, later) = all.split_at(all.partition_point(|it| it.0 <= window.end));
    let is_near = |early: Micros, late: Micros| late.secs() - early.secs() <= MAX_GAP_SECS;
    let points = points.chunk_by(|early, late| is_near(early.0, late.0)).next_back()?;
    let &(_, alerting) = points.last().filter(|last| is_near(last.0, window.end))?;
    let half = points.len().div_ceil(2);
    let mut early = Vec::from_iter(points.iter().take(half).map(|it| it.1));
    let normal = median(&mut early)?;
    let rise = alerting - normal;
    early.iter_mut().for_each(|value| *value = (*value - normal).abs());
    let noise = NOISE * median(&mut early)? / rise.abs();
    // Values are measured as a share of the way from the normal level to the alerting one.
    let is_normal = |it: &(Micros, f64)| (it.1 - normal) / rise <= noise.clamp(0.05, 0.25);
    let is_clear = points.len() >= MIN_POINTS && noise < 1.0;
    // A change within the first half, such as a steady climb, has no normal level before it.
    let Some(last) = points.iter().rposition(is_normal).filter(|last| is_clear && *last >= half)
    else {
        let has_one_level = points.len() < MIN_POINTS || rise.abs() <= alerting.abs() / 4.0;
        let appeared = Onset { at: points.first()?.0, has_risen: None, healthy: None, ended: None };
        return (has_one_level && !is_near(window.start, appeared.at)).then_some(appeared);
    };
    let calm = points.get(..=last)?.split(|it| (it.1 - normal) / rise > noise.max(0.1));
    let healthy = calm.filter_map(|stretch| {
        let end = stretch.last()?.0.plus_secs(-MARGIN_SECS);
        let start = stretch.first()?.0.max(end.plus_secs(-MAX_HEALTHY_SECS));
        (start.plus_secs(MARGIN_SECS) <= end).then_some(Window { start, end })
    });
    let healthy = healthy.max_by_key(|it| it.secs().min(MAX_HEALTHY_SECS / 2));
    let ended = later.iter().find(|it| is_normal(it)).map(|it| it.0);
    Some(Onset { at: points.get(last)?.0, has_risen: Some(rise > 0.0), healthy, ended })
}
