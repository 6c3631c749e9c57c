//! Applies the events about traps.

use super::{Touched, not_found};
use crate::model::event::Event;
use crate::model::state::State;
use std::sync::Arc;

pub(super) fn apply(state: &mut State, event: &Event) -> Result<Touched, String> {
    let traps = Arc::make_mut(&mut state.traps);
    match event {
        Event::TrapRaised(raised) => {
            state.evidence.get(&raised.evidence).ok_or_else(|| not_found(&raised.evidence))?;
            traps.raised.push(raised.clone());
        }
        Event::TrapSaved(trap) => {
            state.retractions.get(&trap.retraction).ok_or_else(|| not_found(&trap.retraction))?;
            traps.saved.retain(|other| other.retraction != trap.retraction);
            traps.saved.push(trap.clone());
            // A confirmation covers only the text that was confirmed.
            traps.shared.retain(|other| *other != trap.retraction);
        }
        Event::TrapShared { retraction, shared } => {
            traps.find_saved(*retraction).ok_or_else(|| not_found(retraction))?;
            traps.shared.retain(|other| other != retraction);
            traps.shared.extend(shared.then_some(*retraction));
        }
        Event::TrapMuted { trap, muted } => {
            traps.muted.retain(|other| other != trap);
            traps.muted.extend(muted.then(|| trap.clone()));
        }
        _ => return Ok(Touched::NOTHING),
    }
    Ok(Touched::EVIDENCE | Touched::RETRACTIONS)
}
