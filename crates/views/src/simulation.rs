//! Applies events to a copy of the state, so that a dialog can say what its command would do.

use ledger::id::ActorId;
use ledger::model::entry::{Content, Entry};
use ledger::model::event::Event;
use ledger::model::state::State;
use ledger::replay::apply::apply;

pub fn simulate(state: &State, actor: &ActorId, events: impl IntoIterator<Item = Event>) -> State {
    let mut after = state.clone();
    for event in events {
        let entry = Entry {
            seq: after.seq.saturating_add(1),
            at: state.at,
            wall: state.at,
            actor: actor.clone(),
            kind: String::new(),
            event: Content::Event(event),
        };
        apply(&mut after, &entry);
    }
    after
}
