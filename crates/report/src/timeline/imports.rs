//! Tells imported timeline entries from those that somebody typed or pasted.

use ledger::id::{AnyId, TimelineEntryId};
use ledger::model::state::{State, TimelineEntry};
use ledger::model::webhook::is_notification;
use std::collections::{BTreeMap, BTreeSet};

/// The entries that the webhook added, or that were taken from the lines of a result or file.
///
/// An import cites the line of each entry, but so can an author. An entry therefore counts only if it
/// also has the origin of a message or feed, or was added together with other lines of its evidence.
pub(super) fn list_imported_entries(state: &State) -> BTreeSet<TimelineEntryId> {
    let mut imported = BTreeSet::new();
    let mut batches: BTreeMap<_, Vec<CitedLine>> = BTreeMap::new();
    for entry in state.timeline_entries() {
        for cite in &entry.cites {
            let AnyId::EvidenceId(evidence) = cite.id else { continue };
            if is_notification(state, evidence) || cite.line.is_some() && has_origin(entry) {
                imported.insert(entry.id);
            } else if let (Some(line), [_]) = (cite.line, entry.cites.as_slice()) {
                let batch = batches.entry((entry.recorded.at, evidence)).or_default();
                batch.push(CitedLine { entry: entry.id, line });
            }
        }
    }
    for batch in batches.values() {
        if batch.first().is_some_and(|first| batch.iter().any(|other| other.line != first.line)) {
            imported.extend(batch.iter().map(|cited| cited.entry));
        }
    }
    imported
}

struct CitedLine {
    entry: TimelineEntryId,
    line: u32,
}

fn has_origin(TimelineEntry { told, .. }: &TimelineEntry) -> bool {
    told.whole || [&told.who, &told.link, &told.id].iter().any(|field| !field.is_empty())
}
