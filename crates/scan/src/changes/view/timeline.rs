//! Adds the changes that people recorded to those that the scans found.

use crate::changes::find::events::sort_events;
use crate::changes::find::titles::list_titles;
use evidence::time::{Micros, Window};
use file_readers::input::text::truncate;
use ledger::id::AnyId;
use ledger::model::event::{Cite, EntryType, TimelineEntryKind};
use ledger::model::state::State;
use ledger::text::escape_markdown;
use service_types::changes::{Event, EventKind};

/// As far as a scan looks for deploys.
const LOOKBACK_SECS: i64 = 86_400;
/// These two keep an imported timeline from filling the page.
const MAX_ENTRIES: usize = 20;
const MAX_TITLE_BYTES: usize = 200;

/// An entry or action that was made from a detected change marks that change instead of repeating it.
pub(super) fn add_entries(state: &State, window: Window, changes: &mut Vec<Event>) {
    for action in state.actions.values() {
        let Some(done) = &action.done else { continue };
        let record = Record { cites: &action.cites, versions: vec![(done.at, &action.text)] };
        for change in changes.iter_mut().filter(|change| record.is_made_from(change)) {
            change.action.get_or_insert(action.id);
        }
    }
    let times = window.start.plus_secs(-LOOKBACK_SECS)..=window.end;
    let mut entries = Vec::new();
    for entry in state.moments.values().filter(|entry| !state.fallen.contains_key(&entry.id.into()))
    {
        let at = entry.occurred.find_latest_start();
        let original = state.find_original(entry.id);
        let is_change = (state.entry_type(entry.id))
            .map_or(entry.kind == TimelineEntryKind::Change, |entry_type| {
                entry_type == EntryType::Change
            });
        let earlier = entry.earlier.iter().map(|(_, occurred, text)| (*occurred, text));
        let all = earlier.chain([(entry.occurred, &entry.text)]);
        let versions = all.map(|(occurred, text)| (occurred.find_latest_start(), text)).collect();
        let record = Record { cites: &entry.cites, versions };
        let mut is_linked = false;
        for change in changes.iter_mut().filter(|change| record.is_made_from(change)) {
            is_linked = true;
            change.entry = Some(entry.id);
            if let Some(AnyId::ActionId(action)) = original {
                change.action = Some(action);
            }
        }
        if !is_linked && is_change && times.contains(&at) && original.is_none() {
            let first_line = entry.text.lines().next().unwrap_or_default();
            entries.push(Event {
                kind: EventKind::Timeline,
                at,
                uncertainty_secs: at.secs() - entry.occurred.at.secs(),
                title: truncate(first_line, MAX_TITLE_BYTES).to_owned(),
                entry: Some(entry.id),
                ..Event::default()
            });
        }
    }
    sort_events(&mut entries, window.start);
    changes.extend(entries.into_iter().take(MAX_ENTRIES));
}

/// A timeline entry or an action.
struct Record<'a> {
    cites: &'a [Cite],
    /// Its time and text as they were first written, and after each correction.
    versions: Vec<(Micros, &'a String)>,
}

impl Record<'_> {
    /// Whether this record was made from `change`. It must have had the change's time, which a form
    /// rounds to seconds, and cite the change's row. A record from an earlier scan or release cites
    /// no such row, so its first wording identifies it.
    fn is_made_from(&self, change: &Event) -> bool {
        let is_row = |cite: &Cite| {
            change.evidence.map(AnyId::from) == Some(cite.id)
                && cite.line.is_some_and(|line| usize::try_from(line).ok() == change.row)
        };
        let has_title = |text: &str| {
            let is_start = |title: &String| {
                text.starts_with(title) || text.starts_with(&escape_markdown(title))
            };
            list_titles(change).iter().any(is_start)
        };
        self.versions.iter().any(|(at, text)| {
            (change.at.secs() - at.secs()).abs() <= 1
                && (self.cites.iter().any(is_row) || has_title(text))
        })
    }
}
