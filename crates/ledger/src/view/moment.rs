//! Views of individual timeline entries.

use crate::actor::Names;
use crate::event::{Cite, Milestone, MomentKind, Occurred, Provenance};
use crate::id::{ActorId, AnyId, MomentId};
use crate::state::{Moment, State};
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::context::{ReferencedIds, ViewContext};
use crate::view::parts::{
    Attribution, EvidenceLine, RetractionSummary, RetractionWarning, StreamLink,
};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MomentView {
    pub id: MomentId,
    pub occurred: Occurred,
    pub text: Prose,
    pub stream: Option<StreamLink>,
    pub kind: MomentKind,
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
pub struct MomentPage {
    pub moment: MomentView,
    /// Superseded versions, newest first.
    pub earlier: Vec<(Attribution, Occurred, Prose)>,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

/// Lists all timeline entries in order of occurrence.
pub fn moments(state: &State, names: &Names, viewer: &ActorId) -> Vec<MomentView> {
    let context = ViewContext::new(state, names, viewer);
    let mut moments: Vec<MomentView> =
        state.timeline_entries().map(|moment| moment_view(&context, moment)).collect();
    moments.sort_by_key(|moment| (moment.occurred.at, moment.id));
    moments
}

pub fn moment_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: MomentId,
) -> Option<MomentPage> {
    let context = ViewContext::new(state, names, viewer);
    let known = state.moments.get(&id)?;
    let moment = moment_view(&context, known);
    let earlier: Vec<_> = known
        .earlier
        .iter()
        .rev()
        .map(|(stamp, occurred, text)| (context.attribution(stamp), *occurred, Prose(text.clone())))
        .collect();
    let cited_by = context.cited_by(id.into());
    let mut referenced = ReferencedIds::default();
    referenced.text(&moment.text);
    earlier.iter().for_each(|(_, _, text)| referenced.text(text));
    referenced.ids(&moment.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
    referenced.ids(&cited_by);
    referenced.retraction_summary(moment.fallen.as_ref());
    referenced.warning(moment.marked.as_ref());
    Some(MomentPage { moment, earlier, cited_by, chips: context.chips(&referenced) })
}

fn moment_view(context: &ViewContext<'_>, moment: &Moment) -> MomentView {
    MomentView {
        id: moment.id,
        occurred: moment.occurred,
        text: Prose(moment.text.clone()),
        stream: moment.stream.as_ref().map(|key| context.stream_link(key)),
        kind: moment.kind,
        told: moment.told.clone(),
        recorded: context.attribution(&moment.recorded),
        corrected: moment.corrected.as_ref().map(|stamp| context.attribution(stamp)),
        evidence: context.evidence_lines(&moment.cites),
        uncited: !moment.cites.iter().any(Cite::is_evidential),
        fallen: context.retraction_summary(moment.id),
        marked: context.impact.for_item(moment.id.into()),
        pinned: context.state.pinned.contains(&moment.id.into()),
        is_mine: moment.recorded.by == *context.viewer,
        milestones: context.state.list_milestones(moment.id),
    }
}
