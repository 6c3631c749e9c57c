//! Finds timeline entries that probably describe the same event.

use crate::id::{AnyId, TimelineEntryId};
use crate::model::event::{Occurred, Precision, TimelineEntryKind};
use crate::model::state::{State, TimelineEntry};
use std::cmp::Reverse;
use std::collections::BTreeSet;

const FILLER: [&str; 12] =
    ["the", "and", "with", "for", "from", "its", "was", "are", "that", "after", "has", "into"];

/// The entry that most resembles `id`, among those that start at about the same time and share at
/// least two words with it. Entries of different kinds must share more of their words.
pub fn likely_duplicate(state: &State, id: TimelineEntryId) -> Option<&TimelineEntry> {
    let entry = state.moments.get(&id)?;
    find_similar(state, entry.occurred, entry.kind, &entry.text, Some(id))
}

pub(crate) fn find_similar<'a>(
    state: &'a State,
    occurred: Occurred,
    kind: TimelineEntryKind,
    text: &str,
    except: Option<TimelineEntryId>,
) -> Option<&'a TimelineEntry> {
    let words = collect_words(text);
    let rate = |other: &'a TimelineEntry| {
        if other.text == text.trim() {
            return Some((100, other));
        }
        let other_words = collect_words(&other.text);
        let shared = words.intersection(&other_words).count();
        let percent = (100 * shared).checked_div(words.len().min(other_words.len()))?;
        let needed = if other.kind == kind { 35 } else { 60 };
        (shared >= 2 && percent >= needed).then_some((percent, other))
    };
    state
        .timeline_entries()
        .filter(|other| Some(other.id) != except && is_simultaneous(occurred, other.occurred))
        .filter(|other| !state.is_retracted(other.id))
        .filter_map(rate)
        .max_by_key(|(percent, other)| (*percent, Reverse(other.id)))
        .map(|(_, other)| other)
}

fn is_simultaneous(one: Occurred, other: Occurred) -> bool {
    let is_exact = [one, other].iter().all(|time| time.precision == Precision::Second);
    let tolerance_secs: u64 = if is_exact { 15 } else { 60 };
    one.at.0.abs_diff(other.at.0) <= tolerance_secs * 1_000_000
}

/// Keeps versions and host names whole, and leaves out citations.
fn collect_words(text: &str) -> BTreeSet<String> {
    text.split_whitespace()
        .map(|word| word.trim_matches(|letter: char| !letter.is_alphanumeric()))
        .filter(|word| word.len() > 2 && word.parse::<AnyId>().is_err())
        .map(str::to_lowercase)
        .filter(|word| !FILLER.contains(&word.as_str()))
        .collect()
}
