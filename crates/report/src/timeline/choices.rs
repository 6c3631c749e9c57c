//! Applies an author's choice of rows to the post-mortem's timeline.

use super::rows::{Proposal, Row, describe_entry, propose_rows};
use super::times::TimeFormat;
use crate::draft::OtherRow;
use crate::model::TimelineRow;
use crate::references::place_proof;
use ledger::model::actor::Names;
use ledger::model::authoring::SectionKey;
use ledger::model::event::Profile;
use ledger::model::state::{State, TimelineEntry};
use ledger::text::{Prose, one_line};

/// An imported chat can have thousands of entries. The Timeline page can add any of them.
const MAX_OFFERED_ENTRIES: usize = 100;
/// This is enough to recognize an entry in a list.
const MAX_OFFERED_CHARS: usize = 160;

struct Choice<'a> {
    shown: Vec<Row>,
    left_out: Vec<Row>,
    /// The entries that neither Inquest nor an author has chosen.
    omitted: Vec<&'a TimelineEntry>,
}

fn choose_rows(state: &State, profile: Profile) -> Choice<'_> {
    let edits = state.read_section_edits(&SectionKey::TIMELINE.into());
    let Proposal { mut rows, mut omitted } = propose_rows(state, profile);
    let chosen =
        omitted.extract_if(.., |entry| edits.find_row_choice(&entry.id.to_string()).is_some());
    // A trigger always has a row, so none of these entries is one.
    rows.extend(chosen.map(|entry| describe_entry(state, &[], entry)));
    let (shown, left_out) =
        rows.into_iter().partition(|row| edits.find_row_choice(&row.key) != Some(false));
    Choice { shown, left_out, omitted }
}

/// Oldest first. A last row without a time counts the entries that are left out.
pub(crate) fn list_rows(state: &State, names: &Names, profile: Profile) -> Vec<TimelineRow> {
    let Choice { shown, left_out, omitted } = choose_rows(state, profile);
    let mut rows = describe_in_order(state, shown, |row, time| TimelineRow {
        time,
        text: Prose(row.text),
        tags: row.tags,
        is_minor: row.is_minor,
        proof: row.effect.map(|request| place_proof(state, names, profile, request)),
        key: Some(row.key),
    });
    rows.extend(count_omitted(left_out.len() + omitted.len()));
    rows
}

/// The rows that an author can add, oldest first.
pub(crate) fn list_other_rows(state: &State) -> Vec<OtherRow> {
    let Choice { left_out: mut rows, omitted, .. } = choose_rows(state, Profile::Internal);
    let offered = omitted.into_iter().take(MAX_OFFERED_ENTRIES);
    rows.extend(offered.map(|entry| describe_entry(state, &[], entry)));
    describe_in_order(state, rows, |row, time| OtherRow {
        text: one_line(&row.text, MAX_OFFERED_CHARS),
        row: row.key,
        time,
    })
}

/// `describe` gets each row with its time. Undated rows come first, since a trigger precedes its
/// impact.
fn describe_in_order<T>(
    state: &State,
    mut rows: Vec<Row>,
    describe: impl Fn(Row, String) -> T,
) -> Vec<T> {
    rows.sort_by_key(Row::at);
    let format = TimeFormat::choose(state, rows.iter().filter_map(|row| row.occurred));
    let describe_with_time = |row: Row| {
        let time = row.occurred.map_or_else(|| "Undated".to_owned(), |time| format.format(time));
        describe(row, time)
    };
    rows.into_iter().map(describe_with_time).collect()
}

fn count_omitted(count: usize) -> Option<TimelineRow> {
    let text = match count {
        0 => return None,
        1 => "1 more entry is on record.".to_owned(),
        _ => format!("{count} more entries are on record."),
    };
    Some(TimelineRow {
        time: String::new(),
        text: Prose(text),
        tags: Vec::new(),
        is_minor: true,
        proof: None,
        key: None,
    })
}
