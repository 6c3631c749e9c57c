//! Applies contradiction events.

use super::links::{link, link_all, unlink_all};
use super::{Touched, ensure_new, get_mut};
use crate::event::Event;
use crate::state::{Contradiction, Explanation, Stamp, State};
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
