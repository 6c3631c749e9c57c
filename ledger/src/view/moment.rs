//! Views of individual timeline entries.

use crate::actor::Names;
use crate::event::{Cite, Milestone, MomentKind, Occurred, Told};
use crate::id::{ActorId, AnyId, MomentId};
use crate::state::{Moment, State};
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::look::{Look, Wanted};
use crate::view::parts::{Beside, By, EvidenceLine, Marked, StreamLink};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MomentView {
    pub id: MomentId,
    pub occurred: Occurred,
    pub text: Prose,
    pub stream: Option<StreamLink>,
    pub kind: MomentKind,
    /// Provenance of an imported entry.
    pub told: Told,
    pub recorded: By,
    pub corrected: Option<By>,
    pub evidence: Vec<EvidenceLine>,
    /// Whether it cites no evidence or finding.
    pub uncited: bool,
    /// Set if this was retracted.
    pub fallen: Option<Beside>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<Marked>,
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
    pub earlier: Vec<(By, Occurred, Prose)>,
    pub cited_by: Vec<AnyId>,
    pub chips: Chips,
}

/// Lists all timeline entries in order of occurrence.
pub fn moments(state: &State, names: &Names, who: &ActorId) -> Vec<MomentView> {
    let look = Look::at(state, names, who);
    let mut moments: Vec<MomentView> = state.moments.values().map(|moment| moment_view(&look, moment)).collect();
    moments.sort_by_key(|moment| (moment.occurred.at, moment.id));
    moments
}

pub fn moment_page(state: &State, names: &Names, who: &ActorId, id: MomentId) -> Option<MomentPage> {
    let look = Look::at(state, names, who);
    let known = state.moments.get(&id)?;
    let moment = moment_view(&look, known);
    let earlier: Vec<_> =
        known.earlier.iter().rev().map(|(stamp, occurred, text)| (look.by(stamp), *occurred, Prose(text.clone()))).collect();
    let cited_by = look.cited_by(id.into());
    let mut wanted = Wanted::default();
    wanted.text(&moment.text);
    earlier.iter().for_each(|(_, _, text)| wanted.text(text));
    wanted.ids(&moment.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
    wanted.ids(&cited_by);
    wanted.beside(moment.fallen.as_ref());
    wanted.marked(moment.marked.as_ref());
    Some(MomentPage { moment, earlier, cited_by, chips: look.chips(&wanted) })
}

fn moment_view(look: &Look<'_>, moment: &Moment) -> MomentView {
    MomentView {
        id: moment.id,
        occurred: moment.occurred,
        text: Prose(moment.text.clone()),
        stream: moment.stream.as_ref().map(|key| look.stream_link(key)),
        kind: moment.kind,
        told: moment.told.clone(),
        recorded: look.by(&moment.recorded),
        corrected: moment.corrected.as_ref().map(|stamp| look.by(stamp)),
        evidence: look.evidence_lines(&moment.cites),
        uncited: !moment.cites.iter().any(Cite::shows),
        fallen: look.beside(moment.id),
        marked: look.falls.below(moment.id.into()),
        pinned: look.state.pinned.contains(&moment.id.into()),
        is_mine: moment.recorded.by == *look.who,
        milestones: look.state.milestones.iter().filter(|(_, named)| **named == moment.id).map(|(milestone, _)| *milestone).collect(),
    }
}
