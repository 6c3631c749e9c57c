//! Lists what rests on a claim, for somebody who is about to retract it.
//!
//! The retraction is applied to a copy of the state, and the list is read from the flags of that
//! copy. It therefore cannot differ from what is flagged afterwards.

use super::draft::outline_draft;
use evidence::display::capitalize;
use ledger::id::{ActorId, AnyId, RetractionId};
use ledger::model::actor::Names;
use ledger::model::event::{Event, Profile, RetractionEvent};
use ledger::model::state::State;
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{find_dismissal, root_causes, ruled_out_at};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use views::chip::chip_of;
use views::item_title::item_title;
use views::simulation::simulate;

/// About two lines of a dialog.
const MAX_TEXT_CHARS: usize = 110;

/// Something that rests on a claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RestingItem {
    /// Such as `Status`, `Root cause` or `Finding`.
    pub label: String,
    /// One line of plain text.
    pub text: String,
    /// `None` for a text of the summary, and for the post-mortem.
    pub id: Option<AnyId>,
}

/// What most people rely on comes first: the summary, the root cause and the post-mortem. The list
/// is empty if `claim` is already retracted.
pub fn preview_retraction(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    claim: AnyId,
) -> Vec<RestingItem> {
    if state.is_retracted(claim) {
        return Vec::new();
    }
    let after = simulate_retraction(state, viewer, claim);
    let impact = RetractionImpact::of(&after);
    let flagged = impact.affected_by(claim);
    let describe = |label: &str, id: AnyId| RestingItem {
        label: capitalize(label),
        text: item_title(state, id).unwrap_or_default(),
        id: Some(id),
    };
    let causes: Vec<AnyId> = root_causes(state).iter().map(|cause| cause.id.into()).collect();

    let mut items = list_summary_texts(&after, &impact, claim);
    let shaken = causes.iter().filter(|id| **id == claim || flagged.contains(id));
    items.extend(shaken.map(|id| describe("root cause", *id)));
    items.extend(name_report_sections(&after, names, viewer, claim));
    for hypothesis in state.hypotheses.values() {
        if ruled_out_at(state, hypothesis).is_some() && find_dismissal(&after, hypothesis).is_none()
        {
            items.push(describe("ruling out", hypothesis.id.into()));
        }
    }
    let others = flagged.iter().filter(|id| !causes.contains(id));
    let chips = others.filter_map(|id| chip_of(&after, &impact, *id));
    items.extend(chips.map(|chip| describe(chip.name_kind(), chip.id)));
    items
}

fn simulate_retraction(state: &State, actor: &ActorId, claim: AnyId) -> State {
    let event = Event::Retraction(RetractionEvent::Retracted {
        retraction: RetractionId::next(&state.retractions),
        claim,
        killed_by: Vec::new(),
        why: String::new(),
        believed: String::new(),
    });
    simulate(state, actor, [event])
}

fn list_summary_texts(after: &State, impact: &RetractionImpact, claim: AnyId) -> Vec<RestingItem> {
    let texts = [
        ("Status", after.stand.last().map(|latest| &**latest)),
        ("Impact", after.impact.last().map(|latest| &**latest)),
        ("Next step", after.next_step()),
    ];
    let mut items = Vec::new();
    for (label, written) in texts {
        if let Some(written) = written
            && let Some(warning) = impact.for_citations(after, &written.cites)
            && warning.list_claims().contains(&claim)
        {
            let text = one_line(&written.text, MAX_TEXT_CHARS);
            items.push(RestingItem { label: label.to_owned(), text, id: None });
        }
    }
    items
}

/// The sections in which the report's editor flags a sentence.
fn name_report_sections(
    after: &State,
    names: &Names,
    viewer: &ActorId,
    claim: AnyId,
) -> Option<RestingItem> {
    let sections: Vec<String> = outline_draft(after, names, viewer, Profile::Internal)
        .into_iter()
        .filter(|section| !section.is_removed)
        .filter(|section| section.flags.iter().any(|flag| flag.belief.retracted.contains(&claim)))
        .map(|section| section.name)
        .collect();
    let text = sections.join(", ");
    (!sections.is_empty()).then(|| RestingItem { label: "Post-mortem".to_owned(), text, id: None })
}
