//! Annotates time charts with actions and timeline entries.

use super::Loader;
use super::kinds::is_leader_moves;
use analysis::framework::selection::step_of;
use charts::Marker;
use evidence::logs::entries::of_series;
use evidence::time::{Micros, Window};
use ledger::id::AnyId;
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::{State, TimelineEntry};
use std::collections::BTreeSet;
use std::sync::Arc;

const MAX_MARKS: usize = 20;

/// An annotated item, its time, and a label if the item's own text is not enough.
pub(super) type Annotation = (AnyId, Micros, String);

pub(super) fn to_marker(state: &State, (id, at, text): &Annotation) -> Marker {
    let place = charts::Annotation { id: *id, at: *at, until: None, series: String::new() };
    let mut marker = Marker::new(state, place);
    if !text.is_empty() {
        marker.label.clone_from(text);
    }
    marker
}

impl Loader<'_> {
    /// Lists the annotations of a window in time order, and how many were omitted. Actions have
    /// priority, then turning points, changes and pinned entries, then leadership moves.
    pub(super) async fn list_marks(&self, window: Window) -> (Vec<Annotation>, usize) {
        let within = |at: Micros| window.start <= at && at <= window.end;
        let completed = self.state.actions.values().filter_map(|action| {
            Some((AnyId::from(action.id), action.done.as_ref()?.at, String::new()))
        });
        let entries =
            self.state.timeline_entries().filter(|entry| !self.state.is_retracted(entry.id));
        let (important, others): (Vec<_>, Vec<_>) =
            entries.filter(|entry| within(entry.occurred.at)).partition(|entry| {
                entry.kind != TimelineEntryKind::Moment
                    || self.state.pinned.contains(&entry.id.into())
            });
        let mut marks: Vec<Annotation> = completed.filter(|(_, at, _)| within(*at)).collect();
        let annotate =
            |entry: &TimelineEntry| (AnyId::from(entry.id), entry.occurred.at, String::new());
        marks.extend(important.iter().map(|entry| annotate(entry)));
        marks.extend(self.list_moves(window).await.unwrap_or_default());
        let all = marks.len() + others.len();
        // Mark all or none, because a subset would be arbitrary.
        if important.len() + others.len() <= MAX_MARKS {
            marks.extend(others.iter().map(|entry| annotate(entry)));
        }
        marks.truncate(MAX_MARKS);
        marks.sort_by_key(|(_, at, _)| *at);
        let omitted = all - marks.len();
        (marks, omitted)
    }

    /// Leadership moves measured in a window. Imported moves appear as timeline entries instead.
    async fn list_moves(&self, window: Window) -> Option<Vec<Annotation>> {
        let id = *self.list_closest(window.start, is_leader_moves).first()?;
        let cites = |timeline_entry: &&Arc<TimelineEntry>| {
            timeline_entry.cites.iter().any(|cite| cite.id == id.into())
        };
        let imported_times: BTreeSet<Micros> = self
            .state
            .moments
            .values()
            .filter(cites)
            .map(|timeline_entry| timeline_entry.occurred.at)
            .collect();
        let (query, series) = self.load_series(id).await?;
        let entries = of_series(&series, step_of(&query)?, None).entries.into_iter();
        Some(
            entries
                .filter(|entry| {
                    window.start <= entry.at
                        && entry.at <= window.end
                        && !imported_times.contains(&entry.at)
                })
                .map(|entry| (AnyId::from(id), entry.at, entry.text))
                .collect(),
        )
    }
}
