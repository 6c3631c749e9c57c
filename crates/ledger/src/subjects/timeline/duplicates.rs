//! Decides the merging of duplicate timeline entries.

use crate::decide::Context;
use crate::id::{AnyId, TimelineEntryId};
use crate::model::command::Original;
use crate::model::event::{Cite, Event, ReportEvent, TimelineEntryKind, TimelineEvent};
use crate::model::refusal::Refusal;
use crate::model::state::TimelineEntry;
use crate::rules::impact::mark_further_onset;

/// Hides `id` behind `original`, which gains its citations, milestones and place in the
/// post-mortem. An action gains nothing. `None` shows the entry again.
pub(crate) fn merge(
    context: &Context<'_>,
    id: TimelineEntryId,
    original: Option<Original>,
) -> Result<Vec<Event>, Refusal> {
    let state = context.state;
    context.require_item(id)?;
    let mark = |original: Option<AnyId>| {
        let event = Event::from(TimelineEvent::Merged { moment: id, original });
        Vec::from_iter((state.find_original(id) != original).then_some(event))
    };
    let Some(original) = original else { return Ok(mark(None)) };
    let duplicate = active_entry(context, id)?;
    let original = match original {
        Original::Entry(entry) => active_entry(context, entry)?,
        Original::Action(action) => {
            context.done(action)?;
            return Ok(mark(Some(action.into())));
        }
    };
    // Requiring a visible original also rules out cycles.
    if let Some(other) = state.find_original(original.id) {
        let why = format!("{} was merged into {other}", original.id);
        return Err(context.conflict(why, "Choose an entry on the timeline."));
    }
    if original.id == id {
        let why = "an entry cannot be merged into itself";
        return Err(context.invalid(why, "Choose another entry."));
    }
    let mut events = mark(Some(original.id.into()));
    let mut cites = original.cites.clone();
    let is_new = |cite: &&Cite| !original.cites.contains(cite);
    cites
        .extend(duplicate.cites.iter().filter(is_new).filter(|cite| cite.id != original.id.into()));
    let kind = Some(duplicate.kind)
        .filter(|kind| original.kind == TimelineEntryKind::Moment && *kind != original.kind);
    if cites != original.cites || kind.is_some() {
        events.push(Event::Timeline(TimelineEvent::Corrected {
            moment: original.id,
            occurred: original.occurred,
            text: original.text.clone(),
            cites,
            kind,
            stream: None,
        }));
    }
    for (milestone, _) in state.milestones.iter().filter(|(_, entry)| **entry == id) {
        let timeline_entry = Some(original.id);
        events.push(Event::Timeline(TimelineEvent::MilestoneNamed {
            milestone: *milestone,
            moment: timeline_entry,
            also: true,
        }));
    }
    if state.is_further_onset(id) {
        events.extend([mark_further_onset(id, false), mark_further_onset(original.id, true)]);
    }
    if state.pinned.contains(&id.into()) {
        events.push(Event::Report(ReportEvent::ItemPinned { id: id.into(), pinned: false }));
        events
            .push(Event::Report(ReportEvent::ItemPinned { id: original.id.into(), pinned: true }));
    }
    Ok(events)
}

fn active_entry<'a>(
    context: &Context<'a>,
    id: TimelineEntryId,
) -> Result<&'a TimelineEntry, Refusal> {
    let entry = context.state.moments.get(&id).ok_or_else(|| context.not_found(id.into()))?;
    context.require_active(id)?;
    Ok(entry)
}
