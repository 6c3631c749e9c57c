//! The fixes that resolving an incident offers. [`ledger::rules::resolution`] reads the answers.

use evidence::display::format_duration;
use evidence::time::Micros;
use ledger::id::ActionId;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, group_close_actions, judge_action};
use ledger::rules::episodes::Quiet;
use ledger::rules::{has_lost_hypothesis, list_done_actions, list_fixes};
use ledger::text::headline;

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
}

/// The actions that are done, newest first.
pub fn list_fix_choices(state: &State) -> Vec<FixChoice> {
    let fixes = list_fixes(state);
    let is_answered = state.find_named_fixes().is_some();
    let describe = |action: &Action| {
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
        })
    };
    let done = list_done_actions(state);
    let mut choices = Vec::new();
    for steps in group_close_actions(&done) {
        let mut group: Vec<_> = steps.iter().copied().filter_map(describe).collect();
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
