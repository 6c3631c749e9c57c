//! Messages of a chat that were edited there after they had been put on the timeline.
//!
//! Not every export has ids, and older moments keep none: a message is known by its time and its author, where that is one message only.

use evidence::entries::{Entries, Entry};
use evidence::time::Micros;
use ledger::state::{Moment, State};
use std::collections::BTreeMap;

/// Moments that were messages; none where an author sent several at one time.
pub(super) struct Messages<'a>(BTreeMap<(Micros, &'a str), Option<&'a Moment>>);

impl<'a> Messages<'a> {
    /// Of a state; with what was retracted, or without it.
    pub fn of(state: &'a State, with_fallen: bool) -> Self {
        let mut messages: BTreeMap<(Micros, &str), Option<&Moment>> = BTreeMap::new();
        for moment in state.moments.values().filter(|moment| with_fallen || !state.fallen.contains_key(&moment.id.into())) {
            let sent = moment.earlier.first().map_or(moment.occurred, |(_, occurred, _)| *occurred);
            messages.entry((sent.at, moment.told.who.as_str())).and_modify(|known| *known = None).or_insert(Some(moment));
        }
        Self(messages)
    }

    /// The moment that an entry was before it was edited.
    pub fn before_edit(&self, entry: &Entry, found: &Entries) -> Option<&'a Moment> {
        let edited = entry.edited.filter(|_| !entry.local && !entry.who.is_empty())?;
        let moment = self.0.get(&(entry.at, entry.who.as_str())).copied().flatten()?;
        let sent_then = found.entries.iter().filter(|other| other.at == entry.at && other.who == entry.who).count();
        (sent_then == 1 && Some(edited) > moment.told.edited).then_some(moment)
    }
}

/// Whether the words of an edited message are newer than those of its moment, which somebody may have corrected since.
pub(super) fn is_newer(entry: &Entry, moment: &Moment) -> bool {
    moment.corrected.as_ref().is_none_or(|corrected| entry.edited > Some(corrected.at))
}
