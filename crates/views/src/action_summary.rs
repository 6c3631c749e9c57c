//! The actions as rows of a list.

use crate::hypothesis_board::{earlier_texts, short_title};
use evidence::time::Micros;
use ledger::id::{ActionId, ActorId};
use ledger::model::actor::Names;
use ledger::model::state::{Action, State};
use ledger::rules::action_status::{ActionStatus, ActionVerdict, OutcomeCaveat, judge_action};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionSummary {
    pub id: ActionId,
    /// The short title, or else the start of the text.
    pub title: String,
    pub text: Prose,
    pub status: ActionStatus,
    pub caveat: Option<OutcomeCaveat>,
    /// The explanation given with a reported outcome.
    pub outcome_note: Option<Prose>,
    pub has_metric: bool,
    /// Who performed it or, until then, who proposed it.
    pub by: String,
    /// When it was performed or, until then, proposed.
    pub at: Micros,
    /// Texts replaced by edits, newest first.
    pub earlier: Vec<Prose>,
}

/// Lists actions in the order: proposed, approved, done, declined; newest first within each.
pub fn action_summaries(state: &State, names: &Names) -> Vec<ActionSummary> {
    let mut summaries: Vec<_> =
        state.actions.values().map(|action| summarize(state, names, action)).collect();
    summaries.sort_by_key(|summary| {
        let rank = match summary.status {
            ActionStatus::Proposed => 0,
            ActionStatus::Approved => 1,
            ActionStatus::Declined => 3,
            _ => 2,
        };
        (rank, Reverse((summary.at, summary.id)))
    });
    summaries
}

fn summarize(state: &State, names: &Names, action: &Action) -> ActionSummary {
    let name_of = |id: &ActorId| names.0.get(id).map_or(&id.0, |name| &name.name).clone();
    let (by, at) = match &action.done {
        Some(done) if done.by.is_empty() => (name_of(&done.recorded.by), done.at),
        Some(done) => (done.by.clone(), done.at),
        None => (name_of(&action.proposed.by), action.proposed.at),
    };
    let ActionVerdict { status, caveat, .. } = judge_action(state, action);
    let outcome_note = state.outcome_note(action.id);
    ActionSummary {
        id: action.id,
        title: short_title(state, action.id.into(), &action.text),
        text: Prose(action.text.clone()),
        status,
        caveat,
        outcome_note: outcome_note.map(|note| Prose(note.to_owned())),
        has_metric: action.expects.is_some(),
        by,
        at,
        earlier: earlier_texts(state, action.id.into()),
    }
}
