//! Views of individual timeline entries.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::parts::{Attribution, EvidenceLine, RetractionSummary, RetractionWarning, StreamLink};
use ledger::id::{ActorId, AnyId, TimelineEntryId};
use ledger::model::actor::Names;
use ledger::model::event::{Cite, Milestone, Occurred, Provenance, TimelineEntryKind};
use ledger::model::state::{State, TimelineEntry};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineEntryView {
    pub id: TimelineEntryId,
    pub occurred: Occurred,
    pub text: Prose,
    pub stream: Option<StreamLink>,
    pub kind: TimelineEntryKind,
    /// Provenance of an imported entry.
    pub told: Provenance,
    pub recorded: Attribution,
    pub corrected: Option<Attribution>,
    pub evidence: Vec<EvidenceLine>,
    /// Whether it cites no evidence or finding.
    pub uncited: bool,
    /// Set if this was retracted.
    pub fallen: Option<RetractionSummary>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
    /// Whether it is pinned to the post-mortem.
    pub pinned: bool,
    /// Whether the viewer is the author.
    pub is_mine: bool,
    pub milestones: Vec<Milestone>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimelineEntryPage {
    /// The current version of the timeline entry.
    pub moment: TimelineEntryView,
    /// Superseded versions, newest first.
    pub earlier: Vec<(Attribution, Occurred, Prose)>,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

/// Lists all timeline entries in order of occurrence.
pub fn list_timeline_entries(
    state: &State,
    names: &Names,
    viewer: &ActorId,
) -> Vec<TimelineEntryView> {
    let context = ViewContext::new(state, names, viewer);
    let mut entries: Vec<TimelineEntryView> =
        state.timeline_entries().map(|entry| timeline_entry_view(&context, entry)).collect();
    entries.sort_by_key(|entry| (entry.occurred.at, entry.id));
    entries
}

pub fn timeline_entry_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: TimelineEntryId,
) -> Option<TimelineEntryPage> {
    let context = ViewContext::new(state, names, viewer);
    let known = state.moments.get(&id)?;
    let entry = timeline_entry_view(&context, known);
    let earlier: Vec<_> = known
        .earlier
        .iter()
        .rev()
        .map(|(stamp, occurred, text)| (context.attribution(stamp), *occurred, Prose(text.clone())))
        .collect();
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    referenced.text(&entry.text);
    earlier.iter().for_each(|(_, _, text)| referenced.text(text));
    referenced.ids(&entry.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
    referenced.ids(&cited_by);
    referenced.retraction_summary(entry.fallen.as_ref());
    referenced.warning(entry.marked.as_ref());
    Some(TimelineEntryPage { moment: entry, earlier, cited_by, chips: context.chips(&referenced) })
}

fn timeline_entry_view(context: &ViewContext<'_>, entry: &TimelineEntry) -> TimelineEntryView {
    TimelineEntryView {
        id: entry.id,
        occurred: entry.occurred,
        text: Prose(entry.text.clone()),
        stream: entry.stream.as_ref().map(|key| context.stream_link(key)),
        kind: entry.kind,
        told: entry.told.clone(),
        recorded: context.attribution(&entry.recorded),
        corrected: entry.corrected.as_ref().map(|stamp| context.attribution(stamp)),
        evidence: context.evidence_lines(&entry.cites),
        uncited: !entry.cites.iter().any(Cite::is_evidential),
        fallen: context.retraction_summary(entry.id),
        marked: context.impact.for_item(entry.id.into()),
        pinned: context.state.pinned.contains(&entry.id.into()),
        is_mine: entry.recorded.by == *context.viewer,
        milestones: context.state.list_milestones(entry.id),
    }
}
