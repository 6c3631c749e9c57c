//! The released functions that each gave one part of an action's verdict.

use crate::model::state::{Action, State};
use crate::rules::action_status::{ActionStatus, OutcomeCaveat, judge_action};
use crate::rules::assessment::Assessment;

pub use crate::view::action_summary::{ActionSummary, action_summaries};

pub fn action_status(state: &State, action: &Action) -> (ActionStatus, Option<OutcomeCaveat>) {
    let verdict = judge_action(state, action);
    (verdict.status, verdict.caveat)
}

pub fn name_outcome(state: &State, action: &Action) -> String {
    judge_action(state, action).name()
}

pub fn describe_status(state: &State, action: &Action) -> String {
    judge_action(state, action).summarize()
}

pub fn describe_outcome(state: &State, action: &Action) -> String {
    let verdict = judge_action(state, action);
    match state.find_assessment(action) {
        Some(_) => verdict.summarize(),
        None => verdict.describe_for_title(),
    }
}

pub fn describe_measurement(state: &State, action: &Action) -> Option<String> {
    judge_action(state, action).describe_change()
}

pub fn is_better_but_failing(state: &State, action: &Action) -> bool {
    judge_action(state, action).is_better_but_failing()
}

pub fn list_outcome_notes(state: &State, action: &Action) -> Vec<String> {
    judge_action(state, action).list_notes(Assessment::list_remarks)
}

pub fn list_doubts(state: &State, action: &Action) -> Vec<String> {
    judge_action(state, action).list_objections()
}
