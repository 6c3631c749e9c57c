//! Keeps a write from copying the whole state while a request still reads it.
//!
//! The state that the request holds becomes the spare. When the current state is held in turn, the
//! spare is usually free again, and needs only the few events that it has missed.

use ledger::model::state::State;
use ledger::replay::apply::{Entry, apply};
use std::mem;
use std::sync::Arc;

/// Each of the two states has its own copy of new items, so the spare is dropped after this many
/// events. Its successor shares all items again.
const MAX_AGE_EVENTS: usize = 1000;

#[derive(Clone, Default)]
pub(crate) struct SpareState {
    state: Option<Arc<State>>,
    missed: Vec<Entry>,
    age_events: usize,
}

impl SpareState {
    /// Applies an entry to `current` without changing what its other holders see.
    pub fn apply(&mut self, current: &mut Arc<State>, entry: &Entry) {
        if Arc::get_mut(current).is_none() {
            let unshared = self.take_updated().unwrap_or_else(|| State::clone(current));
            self.state = Some(mem::replace(current, Arc::new(unshared)));
        }
        apply(Arc::make_mut(current), entry);
        if self.state.is_some() {
            self.missed.push(entry.clone());
            self.age_events += 1;
        }
        if self.age_events > MAX_AGE_EVENTS {
            *self = Self::default();
        }
    }

    /// Returns `None` if there is no spare, or it is still held.
    fn take_updated(&mut self) -> Option<State> {
        let Self { state, missed, age_events } = mem::take(self);
        let mut state = Arc::into_inner(state?)?;
        for entry in &missed {
            apply(&mut state, entry);
        }
        self.age_events = age_events;
        Some(state)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use evidence::time::Micros;
    use ledger::model::event::{Event, NoteEvent};
    use ledger::replay::apply::{Content, fold};

    fn build_entry(seq: u64) -> Entry {
        let event = Event::Note(NoteEvent::PassStarted { pass: 1, title: format!("Pass {seq}") });
        let at = Micros(0);
        Entry {
            seq,
            at,
            wall: at,
            actor: "ada".into(),
            kind: String::new(),
            event: Content::Event(event),
        }
    }

    #[test]
    fn every_holder_keeps_the_state_of_its_time() {
        let (mut spare, mut current) = (SpareState::default(), Arc::<State>::default());
        let mut holders: Vec<(u64, Arc<State>)> = Vec::new();
        for seq in 1..=2 * MAX_AGE_EVENTS as u64 + 100 {
            // Requests of one event, of two, and a rare one that outlasts several others.
            let length = if seq.is_multiple_of(1200) { 9 } else { seq % 4 };
            if (1..=2).contains(&length) || length == 9 {
                holders.push((seq + length, current.clone()));
            }
            spare.apply(&mut current, &build_entry(seq));
            holders.retain(|(until, _)| *until > seq + 1);
            assert!(holders.iter().all(|(_, held)| held.seq < seq));
            assert_eq!((current.seq, current.passes.len() as u64), (seq, seq));
        }
        assert_eq!(*current, fold((1..=current.seq).map(build_entry)));
    }

    #[test]
    fn a_released_state_is_reused_instead_of_copied() {
        let (mut spare, mut current) = (SpareState::default(), Arc::<State>::default());
        for seq in 1..=10 {
            let _request = current.clone();
            spare.apply(&mut current, &build_entry(seq));
        }
        // A copy would share its items with the state that it was made from.
        assert!(current.passes.iter().all(|pass| Arc::strong_count(pass) == 1));
    }
}
