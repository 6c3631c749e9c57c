//! Applies contradiction events.

use super::links::{link, link_all, unlink_all};
use super::{Touched, ensure_new, get_mut};
use crate::id::{AnyId, FindingId};
use crate::model::event::Event;
use crate::model::state::{Contradiction, Explanation, Stamp, State};
use crate::rules::find_dispute;
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::ContradictionNoted { contradiction, text, sides } => {
            ensure_new(&state.contradictions, contradiction)?;
            let noted = Contradiction {
                id: *contradiction,
                text: text.clone(),
                sides: sides.clone(),
                noted: stamp.clone(),
                explained: None,
            };
            state.contradictions.insert(*contradiction, Arc::new(noted));
            for side in sides {
                link(state, *side, (*contradiction).into());
            }
            Ok(Touched::CONTRADICTIONS | Touched::HYPOTHESES)
        }
        Event::ContradictionExplained { contradiction, text, cites } => {
            let explained =
                Explanation { stamp: stamp.clone(), text: text.clone(), cites: cites.clone() };
            let existing = get_mut(&mut state.contradictions, contradiction)?;
            let before = existing
                .explained
                .replace(explained)
                .map(|earlier| earlier.cites)
                .unwrap_or_default();
            let sides = existing.sides.clone();
            unlink_all(state, (*contradiction).into(), &before);
            link_all(state, (*contradiction).into(), cites);
            for side in sides {
                link(state, side, (*contradiction).into());
            }
            Ok(Touched::CONTRADICTIONS | Touched::HYPOTHESES)
        }
        _ => Ok(Touched::NOTHING),
    }
}

/// Once one side is retracted, the others can all be true.
pub(super) fn end_by_retraction(state: &mut State, stamp: &Stamp, claim: AnyId) -> Touched {
    end(state, stamp, &format!("{claim} was retracted."), |open| open.sides.contains(&claim))
}

/// Ends the disputes of an amended finding, because they were about its earlier wording. An
/// amendment that is marked as an agent's ends none. Records up to 0.5.0 have no such marks.
pub(super) fn end_by_amendment(state: &mut State, stamp: &Stamp, finding: FindingId) -> Touched {
    let mark =
        find_dispute(state, finding.into()).and_then(|open| open.find_agent_amendment(state));
    if mark.is_some_and(|mark| mark.seq + 1 == stamp.seq) {
        return Touched::CONTRADICTIONS | Touched::HYPOTHESES;
    }
    let is_its_dispute = |open: &Contradiction| open.disputed_finding() == Some(finding);
    end(state, stamp, &format!("{finding} was amended."), is_its_dispute)
}

fn end(
    state: &mut State,
    stamp: &Stamp,
    reason: &str,
    is_ended: impl Fn(&Contradiction) -> bool,
) -> Touched {
    let mut touched = Touched::NOTHING;
    for contradiction in state.contradictions.values_mut() {
        if contradiction.explained.is_none() && is_ended(contradiction) {
            Arc::make_mut(contradiction).explained = Some(Explanation {
                stamp: stamp.clone(),
                text: reason.to_owned(),
                cites: Vec::new(),
            });
            touched = Touched::CONTRADICTIONS | Touched::HYPOTHESES;
        }
    }
    touched
}
