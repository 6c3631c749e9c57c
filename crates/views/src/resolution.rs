//! The choices that resolving an incident offers. [`ledger::rules::resolution`] reads the answers.

use evidence::display::format_duration;
use evidence::time::{Micros, Window};
use ledger::id::ActionId;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, group_close_actions, judge_action};
use ledger::rules::episodes::Quiet;
use ledger::rules::impact::{list_onsets, list_recoveries};
use ledger::rules::{
    find_key_times, has_lost_hypothesis, incident_start, list_done_actions, list_fixes,
};
use ledger::text::headline;

/// An onset and an episode that begin within two slow scrapes of each other date the same event.
const SAME_START_SECS: u64 = 120;
/// Only a trigger ties an episode to an incident that began more than a day after it.
const MAX_EARLIER_SECS: i64 = 86_400;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FixChoice {
    pub id: ActionId,
    /// The whole action, as plain text.
    pub text: String,
    pub done: Micros,
    /// An improvement that is in doubt is `Mixed`.
    pub status: ActionStatus,
    pub outcome: String,
    pub is_selected: bool,
    /// The first of the actions from which it cannot be told apart, which may be itself.
    pub group: ActionId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PeriodChoice {
    pub period: Window,
    pub is_selected: bool,
}

/// The actions that are done, newest first.
pub fn list_fix_choices(state: &State) -> Vec<FixChoice> {
    let fixes = list_fixes(state);
    let is_answered = state.find_named_fixes().is_some();
    let describe = |action: &Action, group: ActionId| {
        let verdict = judge_action(state, action);
        let assessment = verdict.assessment.as_ref();
        let quiet = assessment.and_then(|found| found.find_quiet());
        let lasted =
            assessment.and_then(|found| Some(found.failed_again_at?.0 - found.recovered_at?.0));
        let is_refuted = has_lost_hypothesis(state, action);
        let mut notes = vec![verdict.name_with_reason()];
        notes.extend(verdict.caveat.map(|caveat| caveat.label().to_owned()));
        notes.extend(quiet.map(Quiet::describe_pauses));
        notes.extend(lasted.map(|time| format!("failed again {} later", format_duration(time))));
        notes.extend(is_refuted.then(|| "its hypothesis no longer stands".to_owned()));
        Some(FixChoice {
            id: action.id,
            text: headline(&action.text, usize::MAX),
            done: action.done.as_ref()?.at,
            status: verdict.choose_shown_status(),
            outcome: notes.join("; "),
            is_selected: fixes.iter().any(|fix| fix.id == action.id)
                || quiet.is_some() && !is_refuted && !is_answered,
            group,
        })
    };
    let done = list_done_actions(state);
    let mut choices = Vec::new();
    for steps in group_close_actions(&done) {
        let Some(first) = steps.first() else { continue };
        let mut group: Vec<_> = steps.iter().filter_map(|step| describe(step, first.id)).collect();
        // A step that nothing speaks against may have been needed for the one that gets the credit.
        let has_fix = !is_answered && group.iter().any(|choice| choice.is_selected);
        for (choice, step) in group.iter_mut().zip(steps.iter()).filter(|_| has_fix) {
            let is_useless = matches!(choice.status, ActionStatus::NoEffect | ActionStatus::Worse);
            choice.is_selected |= !is_useless && !has_lost_hypothesis(state, step);
        }
        choices.extend(group);
    }
    choices.reverse();
    choices
}

/// The periods that were chosen, and the other episodes, oldest first. Until a person has chosen, all
/// are selected but those that had ended before the trigger, or without one, long before the incident.
pub fn list_period_choices(state: &State) -> Vec<PeriodChoice> {
    let (chosen, trigger) = (state.list_chosen_periods(), find_key_times(state).trigger);
    let earliest = trigger.unwrap_or_else(|| incident_start(state).plus_secs(-MAX_EARLIER_SECS));
    let mut choices: Vec<_> =
        chosen.iter().map(|&period| PeriodChoice { period, is_selected: true }).collect();
    for period in list_ended_episodes(state).unwrap_or_default() {
        if chosen.iter().all(|other| other.end <= period.start || period.end <= other.start) {
            let is_selected = chosen.is_empty() && earliest < period.end;
            choices.push(PeriodChoice { period, is_selected });
        }
    }
    choices.sort_by_key(|choice| choice.period.start);
    choices
}

/// Whether the episodes are the default. Times that a person has entered are better, and notifications
/// alone lag behind the impact.
pub fn prefers_episodes(state: &State) -> bool {
    let is_entered = state.qualify_onset().is_none() || !list_recoveries(state).is_empty();
    !state.list_chosen_periods().is_empty()
        || !is_entered && state.list_lanes().find_known_end().is_some()
}

/// `None` while one goes on, since recording only the others would end the impact.
fn list_ended_episodes(state: &State) -> Option<Vec<Window>> {
    let onsets = list_onsets(state);
    let mut periods: Vec<Window> = Vec::new();
    let lanes = state.list_lanes();
    for episode in lanes.list_episodes() {
        let end = state.date_recovery(&lanes, episode.find_recovery()?);
        let free = periods.last().map(|last| last.end).unwrap_or_default()..end;
        let is_same = |at: &Micros| {
            free.contains(at) && at.secs().abs_diff(episode.began.secs()) <= SAME_START_SECS
        };
        let onset = onsets.iter().map(|onset| onset.at).find(is_same);
        let start = onset.unwrap_or(episode.began).max(free.start);
        periods.extend((start.secs() < end.secs()).then_some(Window { start, end }));
    }
    Some(periods)
}
