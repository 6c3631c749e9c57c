//! Turns the steps at which a rule fired into episodes.

use super::plan::EVALUATION_SECS;
use super::{HOUR_SECS, LookbackPlan, STEP_SECS, Sample, select, span_secs};
use evidence::reading::Series;
use evidence::time::{Micros, Window, find_min_pause_us, join_episodes};
use ledger::rules::episodes::Episode;

/// Beside a gap, this many samples prove a pause. The first and the last can still show the fault.
const MIN_PAUSE_SAMPLES: usize = 3;
/// A rule that is pending for longer beside a firing is so by habit, as one over many pods can be.
const MAX_WAIT_SECS: i64 = HOUR_SECS;

/// Oldest first. The last is the alert's own episode, as far as its firing.
pub(super) fn list_episodes(
    plan: &LookbackPlan,
    result: &[Series],
    metric: &[Sample],
) -> Vec<Episode> {
    let periods = list_held_periods(plan, result);
    let is_transient = exists_only_in_faults(metric, &periods);
    let is_unknown = |pause: Window| {
        let can_be_checked = !is_transient && plan.find_start() <= pause.start.secs();
        // A shorter pause may be a restart of the source, which the steps of the metric would not show.
        pause.secs() < STEP_SECS || can_be_checked && !has_data(metric, pause)
    };
    let to_episode = |period: Window| {
        let mut episode = Episode::new(period.start, Some(period.end));
        episode.step_secs = plan.choose_firings_step();
        episode
    };
    let min_pause_us = find_min_pause_us(Micros::from_secs(EVALUATION_SECS).0);
    join_episodes(periods, min_pause_us, is_unknown).into_iter().map(to_episode).collect()
}

/// Each firing with the wait before it, by its start. The alert itself is always among them.
fn list_held_periods(plan: &LookbackPlan, result: &[Series]) -> Vec<Window> {
    let step_secs = plan.choose_firings_step();
    let (fired, hold_secs) = (Micros::from_secs(plan.rule.fired.secs()), plan.rule.hold_secs);
    let is_firing = |series: &&Series| series.labels.iter().all(|(_, state)| state != "pending");
    let mut periods = join_steps(result.iter().filter(is_firing), step_secs);
    periods.push(Window { start: fired, end: fired });
    let held = join_steps(result.iter(), step_secs);
    let find_run = |at: Micros| {
        let run =
            held.iter().rfind(|run| run.start <= at && at <= run.end.plus_secs(2 * step_secs));
        run.copied().unwrap_or(Window { start: at, end: at })
    };
    let measure_wait = |start: Micros, end: Micros| {
        Window::new(start, end).map(Window::secs).filter(|secs| *secs <= MAX_WAIT_SECS).unwrap_or(0)
    };
    // If the `for` is unknown, the alert's own wait shows it.
    if hold_secs == 0 && !plan.has_alerts {
        let min_secs = measure_wait(find_run(fired).start, fired) - step_secs;
        periods.retain(|period| period.end == fired || period.secs() >= min_secs);
    }
    // Near its threshold, a noisy metric starts the wait again and again within one episode.
    for period in &mut periods {
        let run = find_run(period.start);
        period.start =
            period.start.plus_secs(-measure_wait(run.start, period.start).max(hold_secs));
        period.end = period.end.plus_secs(measure_wait(period.end, run.end));
    }
    periods.sort_by_key(|period| period.start);
    periods
}

/// The runs of neighbouring points. A point stands for the step before it, so a run starts in the
/// middle of that step.
fn join_steps<'a>(all: impl Iterator<Item = &'a Series>, step_secs: i64) -> Vec<Window> {
    let times = all.flat_map(|series| &series.points).map(|point| point.at.secs());
    let steps = times.map(|end| span_secs(end - step_secs / 2, end));
    join_episodes(steps.collect(), Micros::from_secs(step_secs).0, |_| false)
}

fn has_data(metric: &[Sample], pause: Window) -> bool {
    let count = select(metric, pause.start.secs(), pause.end.secs()).len();
    let steps = usize::try_from(pause.secs() / STEP_SECS).unwrap_or(0);
    count >= steps.min(MIN_PAUSE_SAMPLES)
}

/// Whether the metric is like `absent(up)`, for which having no data is the healthy state. Such a
/// metric is mostly absent, and most of its samples are from times at which the rule held.
fn exists_only_in_faults(metric: &[Sample], periods: &[Window]) -> bool {
    let Some((first, own)) = metric.first().zip(periods.last()) else { return true };
    let steps = usize::try_from((own.end.secs() - first.secs) / STEP_SECS).unwrap_or(0);
    let count =
        |period: &Window| select(metric, period.start.secs(), period.end.secs() + STEP_SECS).len();
    2 * metric.len() < steps && 2 * periods.iter().map(count).sum::<usize>() > metric.len()
}
