//! How a report draws a chart: with which marks, and on which time axis.

use crate::id::{AnyId, EvidenceId};
use crate::model::actor::SYSTEM_ACTOR;
use crate::model::event::Cite;
use crate::model::state::{State, TimelineEntry};
use crate::text::figure::{Figure, LabelledTime, MAX_LABEL_CHARS, MarkName};
use crate::text::headline;
use evidence::query::zero_fill::strip_zero_fill;
use evidence::secrets::mask;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Presentation {
    /// `None` for a proof that Inquest placed.
    pub figure: Option<Figure>,
    pub axis: Option<SharedAxis>,
    /// The words of a timeline entry are for the team. Others see them only if an author chose them.
    pub is_for_team: bool,
}

/// The time axis of adjacent charts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SharedAxis {
    pub start: Micros,
    pub end: Micros,
}

impl Presentation {
    /// `None` for the usual marks.
    pub fn find_chosen_marks(&self) -> Option<&[MarkName]> {
        self.figure.as_ref()?.marks.as_deref()
    }

    /// The marks of a chart besides the incident's key times, in order of time.
    pub fn list_labelled_times(&self, state: &State, chart: EvidenceId) -> Vec<LabelledTime> {
        let names = match self.find_chosen_marks() {
            Some(chosen) => chosen.to_vec(),
            None if self.is_for_team => state.list_marked_entries(chart),
            None => Vec::new(),
        };
        let recorded = names.into_iter().filter_map(|name| match name {
            MarkName::Item(id) => label_time(state, id),
            _ => None,
        });
        let added = self.figure.iter().flat_map(|figure| &figure.added_marks);
        let added = added.map(|mark| LabelledTime::new(mark.at, mask(&mark.label).into_owned()));
        let mut times: Vec<_> = recorded.chain(added).collect();
        times.sort();
        times.dedup();
        times
    }
}

impl State {
    /// The timeline entries that somebody marked on a chart, or on another run of its query. A
    /// milestone is left to the key times.
    pub fn list_marked_entries(&self, chart: EvidenceId) -> Vec<MarkName> {
        let is_of_chart = |cite: &Cite| match (cite.id, cite.line) {
            (AnyId::EvidenceId(id), None) => id == chart || is_same_query(self, id, chart),
            _ => false,
        };
        let is_marked = |entry: &&TimelineEntry| {
            entry.cites.iter().any(is_of_chart)
                && entry.recorded.by.0 != SYSTEM_ACTOR
                && !self.is_retracted(entry.id)
                && self.list_milestones(entry.id).is_empty()
        };
        let entries = self.timeline_entries().filter(is_marked);
        entries.map(|entry| MarkName::Item(entry.id.into())).collect()
    }
}

/// The mark of a timeline entry, or of an action that was done.
pub fn label_time(state: &State, id: AnyId) -> Option<LabelledTime> {
    let (at, text) = match id {
        AnyId::MomentId(id) => {
            state.moments.get(&id).map(|entry| (entry.occurred.at, &entry.text))?
        }
        AnyId::ActionId(id) => {
            let action = state.actions.get(&id)?;
            (action.done.as_ref()?.at, &action.text)
        }
        _ => return None,
    };
    let title = state.timeline_title(id);
    // Masking comes first, because a secret that is cut may no longer look like one.
    let label = headline(&mask(title.as_deref().unwrap_or(text)), MAX_LABEL_CHARS);
    let warning = if state.is_retracted(id) { "Retracted: " } else { "" };
    Some(LabelledTime::new(at, format!("{warning}{label}")))
}

/// Whether both are runs of one query on one source, whatever their windows.
pub(crate) fn is_same_query(state: &State, one: EvidenceId, other: EvidenceId) -> bool {
    state.find_run(one).zip(state.find_run(other)).is_some_and(|(one, other)| {
        one.source == other.source
            && strip_zero_fill(one.query.ask.text()) == strip_zero_fill(other.query.ask.text())
    })
}
