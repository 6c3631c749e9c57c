//! Detects chat messages that were edited after they were imported.
//!
//! Some exports and older timeline entries have no message IDs, so a message is identified by time
//! and author, if that is unambiguous.

use evidence::entries::{Entries, Entry};
use evidence::time::Micros;
use ledger::state::{Moment, State};
use std::collections::BTreeMap;

/// Timeline entries by time and author; `None` marks an ambiguous key.
pub(super) struct Messages<'a>(BTreeMap<(Micros, &'a str), Option<&'a Moment>>);

impl<'a> Messages<'a> {
    pub fn new(state: &'a State, include_retracted: bool) -> Self {
        let mut messages: BTreeMap<(Micros, &str), Option<&Moment>> = BTreeMap::new();
        for moment in state
            .moments
            .values()
            .filter(|moment| include_retracted || !state.is_retracted(moment.id))
        {
            let sent = moment.earlier.first().map_or(moment.occurred, |(_, occurred, _)| *occurred);
            messages
                .entry((sent.at, moment.told.who.as_str()))
                .and_modify(|known| *known = None)
                .or_insert(Some(moment));
        }
        Self(messages)
    }

    /// Finds the timeline entry that holds an earlier version of this message.
    pub fn find_original(&self, entry: &Entry, found: &Entries) -> Option<&'a Moment> {
        let edited = entry.edited.filter(|_| !entry.local && !entry.who.is_empty())?;
        let moment = self.0.get(&(entry.at, entry.who.as_str())).copied().flatten()?;
        let simultaneous = found
            .entries
            .iter()
            .filter(|other| other.at == entry.at && other.who == entry.who)
            .count();
        (simultaneous == 1 && Some(edited) > moment.told.edited).then_some(moment)
    }
}

/// Whether the message was edited after the last correction of its timeline entry.
pub(super) fn is_newer(entry: &Entry, moment: &Moment) -> bool {
    moment.corrected.as_ref().is_none_or(|corrected| entry.edited > Some(corrected.at))
}
