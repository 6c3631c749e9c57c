//! Chooses the windows over which an action is measured.

use super::effect::latest_possible_time;
use super::onset;
use crate::id::ActionId;
use crate::model::event::{Effect, Measurement, TimelineEntryKind};
use crate::model::state::{Action, State};
use evidence::time::{Micros, Window, parse_duration};

/// The length of each window of an action that has no metric.
const DEFAULT_SECS: u32 = 600;
/// A change this soon after an action is taken to be the action itself.
const OWN_CHANGE_SECS: i64 = 30;

/// How a stored measurement relates to the windows that its action has now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MeasurementStage {
    Final,
    /// Covers only the beginning of the "after" window.
    Early,
    /// Its windows include another action, which was recorded later.
    IncludesAction(ActionId),
    /// Its "before" window starts before the incident did.
    IncludesHealthyTime,
}

/// The windows before and after an action. They stop at the neighbouring actions and at the onset.
/// The "after" window has no length if the next action comes during the settling time.
///
/// Returns `None` if the action is not done.
pub fn effect_windows(state: &State, action: &Action) -> Option<(Window, Window)> {
    let at = action.done.as_ref()?.at;
    let (mut before, mut after) = requested_windows(action)?;
    let lookback = action.expects.as_ref().map_or(0, |(_, effect)| lookback_secs(effect));
    let lookback = i64::from(lookback);
    let secs_since = |start: Micros| Window { start, end: at }.secs();
    // A function such as `rate(x[1m])` reflects the time before a boundary for another minute. That
    // minute is skipped as far as the window can spare it.
    if let Some(onset) = onset(state).filter(|onset| *onset < at) {
        before.start = before.start.max(onset.plus_secs(lookback.min(secs_since(onset) / 2)));
    }
    for (_, other) in list_times_between(state, before.start.plus_secs(-lookback), after.end) {
        if other < at {
            let skipped = (secs_since(other) - lookback).clamp(0, lookback);
            before.start = before.start.max(other.plus_secs(skipped));
        } else if other > at {
            after.end = after.end.min(other);
        }
    }
    after.start = after.start.min(after.end);
    Some((before, after))
}

/// The windows at their full length.
pub(crate) fn requested_windows(action: &Action) -> Option<(Window, Window)> {
    let at = action.done.as_ref()?.at;
    let lengths = action.expects.as_ref().map_or([DEFAULT_SECS, 0, DEFAULT_SECS], |(_, effect)| {
        [effect.before_secs, effect.settle_secs, effect.after_secs]
    });
    let [before, settle, after] = lengths.map(i64::from);
    Some((
        Window::new(at.plus_secs(-before), at)?,
        Window::new(at.plus_secs(settle), at.plus_secs(settle + after))?,
    ))
}

/// The windows of the stored measurement, if there is one.
pub fn measured_windows(state: &State, action: &Action) -> Option<(Window, Window)> {
    if let Some(assessment) = state.find_assessment(action) {
        return Some((assessment.window_before, assessment.window_after));
    }
    let (_, before, after) = action.measured.as_ref()?;
    let window = |side: &Measurement| Some(state.find_run(side.evidence)?.query.window);
    window(before).zip(window(after))
}

/// Returns `None` if the action has no measurement.
pub fn measurement_stage(state: &State, action: &Action) -> Option<MeasurementStage> {
    let at = action.done.as_ref().filter(|_| action.measured.is_some())?.at;
    let Some((before, after)) = measured_windows(state, action) else {
        return Some(MeasurementStage::Final);
    };
    let included = list_times_between(state, before.start, after.end);
    Some(if let Some((other, _)) = included.iter().find(|(_, other)| *other != at) {
        MeasurementStage::IncludesAction(*other)
    } else if onset(state).is_some_and(|onset| before.start < onset && onset < at) {
        MeasurementStage::IncludesHealthyTime
    } else if after.end < requested_windows(action)?.1.end
        && after.end < effect_windows(state, action)?.1.end
    {
        MeasurementStage::Early
    } else {
        MeasurementStage::Final
    })
}

/// The first change on the timeline that happened while the action's effect was measured and before
/// any recovery, and so may be the real cause.
pub(crate) fn find_competing_change(state: &State, action: &Action) -> Option<Micros> {
    let (_, after) = measured_windows(state, action)?;
    let start = latest_possible_time(action.done.as_ref()?.at).plus_secs(OWN_CHANGE_SECS);
    let changes = state
        .moments
        .values()
        .filter(|entry| entry.kind == TimelineEntryKind::Change && !state.is_retracted(entry.id));
    let recovered = state.find_assessment(action).and_then(|found| found.recovered_at);
    let end = recovered.unwrap_or(after.end);
    changes.map(|entry| entry.occurred.at).filter(|at| start < *at && *at < end).min()
}

/// The longest range selector in the metric, or 0 if it has none. The text is scanned because the
/// PromQL parser is not part of the browser build.
pub fn lookback_secs(effect: &Effect) -> u32 {
    let ranges = effect.ask.text().split(['"', '\'', '`']).step_by(2).flat_map(|code| {
        code.split('[')
            .skip(1)
            .filter_map(|rest| parse_duration(rest.split([']', ':']).next()?).ok())
    });
    ranges.max().unwrap_or(0)
}

/// The time of the first action after `at`.
pub fn find_next_action(state: &State, at: Micros) -> Option<Micros> {
    list_times_between(state, at, Micros(i64::MAX)).into_iter().map(|(_, other)| other).min()
}

/// The actions that were done after `start` and before `end`, and are not retracted.
fn list_times_between(state: &State, start: Micros, end: Micros) -> Vec<(ActionId, Micros)> {
    let done = state.actions.values().filter_map(|one| Some((one.id, one.done.as_ref()?.at)));
    done.filter(|(id, at)| start < *at && *at < end && !state.is_retracted(*id)).collect()
}
