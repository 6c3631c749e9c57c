//! A write between its first decision and its saving.

use evidence::time::Micros;
use ledger::id::ActorId;
use ledger::model::command::CommandResult;
use ledger::model::event::{Event, ReportEvent};
use ledger::model::state::State;
use ledger::replay::apply::{Content, Entry, apply};
use std::borrow::Cow;

/// The decisions of a write that is not yet saved.
pub(super) struct Draft<'a> {
    /// Copied only when a command must see the events of an earlier one.
    pub state: Cow<'a, State>,
    pub at: Micros,
    pub events: Vec<Event>,
    /// How many of `events` the state includes.
    applied: usize,
    pub hints: Vec<String>,
}

impl<'a> Draft<'a> {
    pub fn new(state: &'a State, at: Micros) -> Self {
        Self { state: Cow::Borrowed(state), at, events: Vec::new(), applied: 0, hints: Vec::new() }
    }

    /// The state as it will be after the events so far.
    pub fn advance(&mut self, actor: &ActorId) -> &State {
        for event in self.events.iter().skip(self.applied) {
            let (state, event) = (self.state.to_mut(), Content::Event(event.clone()));
            let (seq, at) = (state.seq + 1, self.at);
            apply(
                state,
                &Entry { seq, at, wall: at, actor: actor.clone(), kind: String::new(), event },
            );
        }
        self.applied = self.events.len();
        &self.state
    }
}

pub enum Preparation {
    /// A command with the same ID has already been executed, with this result.
    Repeated(CommandResult),
    New(PreparedWrite),
}

/// The events of a write whose commands have all been authorized and decided.
pub struct PreparedWrite {
    /// The last event of the state on which they were decided.
    pub seq: u64,
    pub(super) at: Micros,
    pub events: Vec<Event>,
    pub(super) hint: Option<String>,
}

impl PreparedWrite {
    /// The position of the event that publishes a version.
    pub fn find_publication(&self) -> Option<usize> {
        self.events
            .iter()
            .position(|event| matches!(event, Event::Report(ReportEvent::Published { .. })))
    }

    /// `state` as it will be after the first `count` events.
    pub fn preview(&self, state: &State, author: &ActorId, count: usize) -> State {
        let events = self.events.iter().take(count).cloned().collect();
        Draft { events, ..Draft::new(state, self.at) }.advance(author).clone()
    }
}
