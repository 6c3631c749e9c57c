//! Tells which texts of the record an author has replaced or removed. Those give no open points.

use crate::model::Placement;
use crate::own_sections::WrittenAccount;
use ledger::id::{AnyId, HypothesisId};
use ledger::model::authoring::SectionKey;
use ledger::model::event::Part;
use ledger::model::publication::Place;
use ledger::model::state::State;
use ledger::rules::steps::StepRole;

/// `text`, with spaces in place of what the report no longer prints. All offsets stay valid.
pub(crate) fn keep_printed(state: &State, place: Place, text: &str) -> String {
    let is_printed = match place {
        _ if !state.is_report_edited() => true,
        Place::Part(Part::WhatHappened) => return keep_own_sections(state, text),
        Place::Part(part) => state.follows_record(SectionKey::of_part(part).as_str()),
        Place::Impact => state.follows_record(SectionKey::IMPACT),
        Place::Stand => state.follows_record(SectionKey::SUMMARY),
        Place::Thing(AnyId::HypothesisId(id)) => prints_explanation(state, id, text),
        Place::Thing(_) => true,
    };
    if is_printed { text.to_owned() } else { " ".repeat(text.len()) }
}

fn keep_own_sections(state: &State, text: &str) -> String {
    let WrittenAccount { narrative, own_sections } = WrittenAccount::of(state, Placement::Account);
    let mut printed = text.to_owned();
    for section in own_sections.iter().chain([&narrative]) {
        if !state.follows_record(&section.anchor) {
            for body in section.texts() {
                printed = printed.replacen(&body.0, &" ".repeat(body.0.len()), 1);
            }
        }
    }
    printed
}

/// `text` is a step of the hypothesis, or else its conclusion.
fn prints_explanation(state: &State, id: HypothesisId, text: &str) -> bool {
    let Some(step) = state.steps(id).into_iter().find(|step| step.text == text) else {
        return state.follows_record(SectionKey::ROOT_CAUSE);
    };
    state.follows_record(SectionKey::STEPS)
        || match step.role {
            StepRole::Trigger => state.follows_record("trigger"),
            StepRole::ContributingFactor => state.follows_record("contributing"),
            StepRole::Impact => state.follows_record(SectionKey::IMPACT),
            _ => false,
        }
}
