//! Chooses the trigger, actions and timeline entries to mark on a chart.

use charts::{Annotation, Marker};
use evidence::time::{Micros, Window};
use ledger::id::{AnyId, EvidenceId};
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use ledger::rules::steps::trigger::list_triggers;
use ledger::rules::{explanations, milestone_times};
use ledger::text::citations;
use views::timeline_list::timeline_strip;

/// Limit on the actions and changes marked on one chart.
const MAX_MARKED_CHANGES: usize = 20;

/// Lists the unretracted timeline entries that cite the evidence, then the actions, changes and
/// triggers in `window`, by default its own. Also returns how many were omitted.
pub(super) fn list_markers(
    state: &State,
    id: EvidenceId,
    window: Option<Window>,
) -> (Vec<Marker>, usize) {
    let window = window.or_else(|| Some(state.find_run(id)?.query.window));
    let inside = |at: Micros| window.is_some_and(|window| window.start < at && at < window.end);
    let is_active = |id: AnyId| !state.is_retracted(id);
    let cited_by = state.cited_by.get(&id.into());
    let cites = |id: AnyId| cited_by.is_some_and(|by| by.contains(&id));
    let changes = state.timeline_entries().filter(|timeline_entry| {
        timeline_entry.kind == TimelineEntryKind::Change && !cites(timeline_entry.id.into())
    });
    let mark = |id: AnyId, at, until| Annotation { id, at, until, series: String::new() };
    let actions = state.actions.values().filter_map(|action| {
        let at = action.done.as_ref()?.at;
        // The band covers the settling time.
        let settle_secs = action
            .expects
            .as_ref()
            .map(|(_, effect)| i64::from(effect.settle_secs))
            .filter(|secs| *secs > 0);
        Some(mark(action.id.into(), at, settle_secs.map(|secs| at.plus_secs(secs))))
    });
    let changes = changes
        .map(|timeline_entry| mark(timeline_entry.id.into(), timeline_entry.occurred.at, None));
    let is_shown = |mark: &Annotation| inside(mark.at) && is_active(mark.id);
    let (shown, omitted) = limit_changes(actions.filter(is_shown), changes.filter(is_shown));
    let entries = cited_by
        .into_iter()
        .flatten()
        .filter_map(|id| if let AnyId::MomentId(id) = id { state.moments.get(id) } else { None })
        .filter(|timeline_entry| state.find_original(timeline_entry.id).is_none());
    let entries = entries.map(|timeline_entry| Annotation {
        id: timeline_entry.id.into(),
        at: timeline_entry.occurred.at,
        until: timeline_entry.occurred.until,
        series: timeline_entry.told.series.clone(),
    });
    let [_, detected, ..] = milestone_times(state);
    let alert = detected.moment.map(AnyId::from).zip(detected.at);
    let alert = alert.filter(|it| state.find_alert_chart() == Some(id) && !cites(it.0));
    let alert = alert.map(|(entry, at)| mark(entry, at, None));
    let places = entries.filter(|mark| is_active(mark.id)).chain(alert).chain(shown);
    let mut markers: Vec<Marker> = places.map(|place| Marker::new(state, place)).collect();
    // A change that is unrelated to the explanation must not become the label of a cluster of
    // markers.
    if !markers.is_empty() && !explanations(state).is_empty() {
        let key_entries = timeline_strip(state);
        for Marker { place, is_change, .. } in &mut markers {
            *is_change &= matches!(place.id, AnyId::ActionId(_))
                || key_entries.iter().any(|entry| entry.id == Some(place.id));
        }
    }
    let triggers = list_triggers(state);
    for trigger in triggers.iter().filter(|trigger| inside(trigger.at)) {
        add_trigger(&mut markers, Marker::of_trigger(trigger));
    }
    (markers, omitted)
}

/// Replaces the marker of the trigger's entry. The trigger takes precedence over other timeline
/// entries as the label of a cluster of markers.
fn add_trigger(markers: &mut Vec<Marker>, trigger: Marker) {
    markers.retain(|marker| marker.is_trigger || marker.place.id != trigger.place.id);
    for marker in markers.iter_mut() {
        marker.is_change &= marker.is_trigger || matches!(marker.place.id, AnyId::ActionId(_));
    }
    markers.push(trigger);
}

/// Applies the limit, preferring actions. Also returns how many were omitted.
fn limit_changes(
    actions: impl Iterator<Item = Annotation>,
    changes: impl Iterator<Item = Annotation>,
) -> (Vec<Annotation>, usize) {
    let mut shown: Vec<Annotation> = actions.chain(changes).collect();
    let omitted = shown.len().saturating_sub(MAX_MARKED_CHANGES);
    shown.truncate(MAX_MARKED_CHANGES);
    (shown, omitted)
}

/// Gives a marker a generic label for readers outside the team. Actions, milestones and pinned
/// entries keep their label unless it cites an item.
pub(super) fn generalize(state: &State, marker: &mut Marker) {
    let id = marker.place.id;
    // Outside readers must see neither the finding's text nor that it was the trigger.
    if marker.is_trigger {
        *marker = Marker::new(state, marker.place.clone());
    }
    let (is_shared, noun) = match id {
        AnyId::MomentId(entry) => (
            state.pinned.contains(&id) || !state.list_milestones(entry).is_empty(),
            match state.moments.get(&entry).map(|entry| entry.kind) {
                Some(TimelineEntryKind::Change) => "Change",
                _ => "Event",
            },
        ),
        AnyId::ActionId(_) => (true, "Action"),
        _ => (false, "Event"),
    };
    if !is_shared || !citations(&marker.label).is_empty() {
        noun.clone_into(&mut marker.label);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::id::{ActionId, TimelineEntryId};

    #[test]
    fn actions_take_priority_and_omitted_changes_are_counted() {
        let mark = |id: AnyId| Annotation { id, at: Micros(0), until: None, series: String::new() };
        let actions = (1..=3).map(|number| mark(ActionId(number).into()));
        let deploys = (1..=25).map(|number| mark(TimelineEntryId(number).into()));
        let (shown, omitted) = limit_changes(actions, deploys);
        assert_eq!(shown.iter().filter(|mark| matches!(mark.id, AnyId::ActionId(_))).count(), 3);
        assert_eq!((shown.len(), omitted), (20, 8));
    }
}
