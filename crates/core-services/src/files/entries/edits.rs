//! Detects chat messages that were edited after they were imported.
//!
//! Some exports and older timeline entries have no message IDs, so a message is identified by time
//! and author, if that is unambiguous.

use evidence::logs::entries::{Entries, Entry};
use evidence::time::Micros;
use ledger::model::state::{State, TimelineEntry};
use std::collections::{BTreeMap, BTreeSet};

/// Timeline entries by time and author; `None` marks an ambiguous key.
pub(super) struct Messages<'a>(BTreeMap<(Micros, &'a str), Option<&'a TimelineEntry>>);

impl<'a> Messages<'a> {
    /// Keeps only the messages that were sent at one of the `times`.
    pub fn new(state: &'a State, include_retracted: bool, times: &BTreeSet<Micros>) -> Self {
        let mut messages: BTreeMap<(Micros, &str), Option<&TimelineEntry>> = BTreeMap::new();
        for entry in state.moments.values() {
            let sent = entry.earlier.first().map_or(entry.occurred, |(_, occurred, _)| *occurred);
            if times.contains(&sent.at) && (include_retracted || !state.is_retracted(entry.id)) {
                messages
                    .entry((sent.at, entry.told.who.as_str()))
                    .and_modify(|known| *known = None)
                    .or_insert(Some(entry));
            }
        }
        Self(messages)
    }

    /// Finds the timeline entry that holds an earlier version of this message.
    pub fn find_original(&self, entry: &Entry, found: &Entries) -> Option<&'a TimelineEntry> {
        let edited = entry.edited.filter(|_| !entry.local && !entry.who.is_empty())?;
        let timeline_entry = self.0.get(&(entry.at, entry.who.as_str())).copied().flatten()?;
        let simultaneous = found
            .entries
            .iter()
            .filter(|other| other.at == entry.at && other.who == entry.who)
            .count();
        (simultaneous == 1 && Some(edited) > timeline_entry.told.edited).then_some(timeline_entry)
    }
}

/// Whether the message was edited after the last correction of its timeline entry.
pub(super) fn is_newer(entry: &Entry, timeline_entry: &TimelineEntry) -> bool {
    timeline_entry.corrected.as_ref().is_none_or(|corrected| entry.edited > Some(corrected.at))
}
