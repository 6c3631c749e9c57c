//! Turns the steps at which a rule fired into episodes. Times are in seconds.

use super::{HOUR_SECS, LookbackPlan, STEP_SECS, Sample, select};
use evidence::reading::Series;
use evidence::time::Micros;
use ledger::rules::episodes::Episode;

/// A shorter pause may be a restart of the source, which the steps of the metric would not show.
const MIN_PAUSE_SECS: i64 = STEP_SECS;
/// Beside a gap, this many samples prove a pause. The first and the last can still show the fault.
const MIN_PAUSE_SAMPLES: usize = 3;
/// A rule that is pending for longer beside a firing is so by habit, as one over many pods can be.
const MAX_WAIT_SECS: i64 = HOUR_SECS;

#[derive(Clone, Copy)]
struct Period {
    start: i64,
    end: i64,
}

/// Oldest first. The last is the alert's own episode, as far as its firing.
pub(super) fn list_episodes(
    plan: &LookbackPlan,
    result: &[Series],
    metric: &[Sample],
) -> Vec<Episode> {
    let mut periods = list_held_periods(plan, result);
    let is_transient = exists_only_in_faults(metric, &periods);
    periods.dedup_by(|next, joined| {
        let pause = Period { start: joined.end, end: next.start };
        let can_be_checked = !is_transient && plan.find_start() <= pause.start;
        let goes_on =
            pause.end - pause.start < MIN_PAUSE_SECS || can_be_checked && !has_data(metric, pause);
        if goes_on {
            joined.end = joined.end.max(next.end);
        }
        goes_on
    });
    let to_episode = |Period { start, end }| {
        let mut episode = Episode::new(Micros::from_secs(start), Some(Micros::from_secs(end)));
        episode.step_secs = plan.choose_firings_step();
        episode
    };
    periods.into_iter().map(to_episode).collect()
}

/// Each firing with the wait before it, by its start. The alert itself is always among them.
fn list_held_periods(plan: &LookbackPlan, result: &[Series]) -> Vec<Period> {
    let step_secs = plan.choose_firings_step();
    let (fired, hold_secs) = (plan.rule.fired.secs(), plan.rule.hold_secs);
    let is_firing = |series: &&Series| series.labels.iter().all(|(_, state)| state != "pending");
    let mut periods = join_steps(result.iter().filter(is_firing), step_secs);
    periods.push(Period { start: fired, end: fired });
    let held = join_steps(result.iter(), step_secs);
    let find_run = |secs: i64| {
        let run = held.iter().rfind(|run| run.start <= secs && secs <= run.end + 2 * step_secs);
        run.copied().unwrap_or(Period { start: secs, end: secs })
    };
    let accept_wait = |secs: i64| if (0..=MAX_WAIT_SECS).contains(&secs) { secs } else { 0 };
    // If the `for` is unknown, the alert's own wait shows it.
    if hold_secs == 0 && !plan.has_alerts {
        let min_secs = accept_wait(fired - find_run(fired).start) - step_secs;
        periods.retain(|period| period.end == fired || period.end - period.start >= min_secs);
    }
    // Near its threshold, a noisy metric starts the wait again and again within one episode.
    for period in &mut periods {
        let run = find_run(period.start);
        period.start -= accept_wait(period.start - run.start).max(hold_secs);
        period.end += accept_wait(run.end - period.end);
    }
    periods.sort_by_key(|period| period.start);
    periods
}

/// A point stands for the step before it, so a period starts in the middle of that step.
fn join_steps<'a>(all: impl Iterator<Item = &'a Series>, step_secs: i64) -> Vec<Period> {
    let times = all.flat_map(|series| &series.points).map(|point| point.at.secs());
    let mut periods = Vec::from_iter(times.map(|end| Period { start: end - step_secs / 2, end }));
    periods.sort_by_key(|period| period.start);
    periods.dedup_by(|next, joined| {
        let is_adjacent = next.end <= joined.end + step_secs;
        if is_adjacent {
            joined.end = next.end;
        }
        is_adjacent
    });
    periods
}

fn has_data(metric: &[Sample], pause: Period) -> bool {
    let count = select(metric, pause.start, pause.end).len();
    let steps = usize::try_from((pause.end - pause.start) / STEP_SECS).unwrap_or(0);
    count >= steps.min(MIN_PAUSE_SAMPLES)
}

/// Whether the metric is like `absent(up)`, for which having no data is the healthy state. Such a
/// metric is mostly absent, and most of its samples are from times at which the rule held.
fn exists_only_in_faults(metric: &[Sample], periods: &[Period]) -> bool {
    let Some((first, own)) = metric.first().zip(periods.last()) else { return true };
    let steps = usize::try_from((own.end - first.secs) / STEP_SECS).unwrap_or(0);
    let count = |period: &Period| select(metric, period.start, period.end + STEP_SECS).len();
    2 * metric.len() < steps && 2 * periods.iter().map(count).sum::<usize>() > metric.len()
}
