//! Drafts the summary that ends a pass.

use crate::hypothesis_standing::list_waiting_questions;
use crate::wording::describe_question;
use ledger::model::state::State;
use ledger::rules::{HypothesisState, state_of};
use ledger::text::single_line;
use serde::{Deserialize, Serialize};

/// Prefilled values for the form that ends a pass.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassDraft {
    /// Surviving and contradicted hypotheses.
    pub believed: String,
    /// Retractions since the pass began.
    pub fell: String,
    /// Unexplained contradictions and open questions.
    pub next: String,
}

/// Drafts the summary of the current pass. Fields with nothing to report are empty.
pub fn pass_draft(state: &State) -> PassDraft {
    let began = state.passes.last().map_or(0, |pass| pass.started.seq);
    let believed = state.hypotheses.values().filter_map(|hypothesis| {
        let remark = match state_of(state, hypothesis) {
            HypothesisState::Surviving(_) => "",
            HypothesisState::Contradicted => " (contradicted)",
            _ => return None,
        };
        Some(format!("- {} {}{remark}", hypothesis.id, single_line(&hypothesis.text)))
    });
    let recent = state.retractions.values().filter(|retraction| retraction.stamp.seq > began);
    let retracted = recent.map(|retraction| {
        format!("- {}: {} {}", retraction.id, retraction.claim, single_line(&retraction.why))
    });
    let disputed = state
        .list_open_contradictions()
        .map(|open| format!("- {}: which is correct? {}", open.id, single_line(&open.text)));
    let questions = list_waiting_questions(state)
        .map(|open| format!("- {} {}", open.id, describe_question(open)));
    let lines = |lines: Vec<String>| lines.join("\n");
    PassDraft {
        believed: lines(believed.collect()),
        fell: lines(retracted.collect()),
        next: lines(disputed.chain(questions).collect()),
    }
}
