//! Folds events into the incident state.
//!
//! The fold accepts any events in any order and never fails. An event that cannot be applied (a
//! dangling reference, a duplicate ID) is reported as a [`Problem`]. Problem messages are part of
//! the serialized state, so their wording is fixed.

use crate::model::event::{Cite, Event, NoteEvent, Part, ReportEvent};
use crate::model::state::{AuthoredText, Incident, Problem, Stamp, State};
use crate::subjects::action::remember_quoted_verdict;
use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::Arc;

mod lifecycle;
pub(crate) mod links;
mod touched;
mod versions;

pub use crate::model::entry::{Content, Entry};
pub use touched::Touched;

/// Folds `entries` into an empty state.
pub fn fold(entries: impl IntoIterator<Item = Entry>) -> State {
    let mut state = State::default();
    for entry in entries {
        apply(&mut state, &entry);
    }
    state
}

/// Applies one entry and returns the parts of the state that changed.
pub fn apply(state: &mut State, entry: &Entry) -> Touched {
    state.derived.is_changing = true;
    let mut touched = Touched::SEQ;
    if entry.seq != state.seq.saturating_add(1) {
        let what = format!(
            "came after event {}: what stands between is missing or out of order",
            state.seq
        );
        touched = touched | report_problem(state, entry.seq, "order", what);
    }
    state.seq = entry.seq;
    state.at = state.at.max(entry.at);
    versions::track(state, entry);
    let folded = match &entry.event {
        Content::Event(event) => {
            let stamp = Stamp { seq: entry.seq, at: entry.at, by: entry.actor.clone() };
            if let Event::Note(NoteEvent::StatusWritten { text, .. })
            | Event::Report(ReportEvent::PartWritten { part: Part::Summary, text, .. }) = event
            {
                remember_quoted_verdict(state, &stamp, text);
            }
            match event.apply(state, &stamp) {
                Ok(touched) => {
                    let synopsis = event.synopsis();
                    if let Some(field) = synopsis.field {
                        state.field_writes.record(synopsis.item, field, &stamp);
                    }
                    touched | lifecycle::record(state, &stamp, event)
                }
                Err(what) => report_problem(state, entry.seq, &entry.kind, what),
            }
        }
        Content::Redacted => report_problem(
            state,
            entry.seq,
            Content::<Event>::REDACTED,
            "its content was taken out".to_owned(),
        ),
        Content::Unreadable { kind, version, why } => {
            state.unreadable = state.unreadable.saturating_add(1);
            report_problem(
                state,
                entry.seq,
                kind,
                format!("cannot be read here (version {version}): {why}"),
            )
        }
    };
    state.derived = Default::default();
    touched | folded
}

fn report_problem(state: &mut State, seq: u64, kind: &str, what: String) -> Touched {
    state.problems.push(Problem { seq, kind: kind.to_owned(), what });
    Touched::HEADER
}

pub(crate) fn incident_mut(state: &mut State) -> Result<&mut Incident, String> {
    state
        .incident
        .as_mut()
        .map(Arc::make_mut)
        .ok_or_else(|| "the incident was never opened".to_owned())
}

pub(crate) fn get_mut<'a, K: Ord + Display, V: Clone>(
    map: &'a mut BTreeMap<K, Arc<V>>,
    id: &K,
) -> Result<&'a mut V, String> {
    map.get_mut(id).map(Arc::make_mut).ok_or_else(|| not_found(id))
}

pub(crate) fn ensure_new<K: Ord + Display, V>(map: &BTreeMap<K, V>, id: &K) -> Result<(), String> {
    if map.contains_key(id) {
        Err(format!("{id} exists already; the first stands"))
    } else {
        Ok(())
    }
}

pub(crate) fn not_found(id: &impl Display) -> String {
    format!("names {id}, which is not there")
}

pub(crate) fn sign_text(stamp: &Stamp, text: &str, cites: &[Cite]) -> Arc<AuthoredText> {
    Arc::new(AuthoredText { stamp: stamp.clone(), text: text.to_owned(), cites: cites.to_vec() })
}
