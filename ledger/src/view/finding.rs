//! Views of findings and retractions.

use crate::actor::Names;
use crate::event::Amendment;
use crate::id::{ActorId, AnyId, FindingId, QuestionId, RetractionId};
use crate::rules::{Absence, absence_of_finding, corroboration_of, one_pair_of_eyes};
use crate::state::{Finding, State};
use crate::text::Prose;
use crate::view::chip::{Chips, Standing, finding_standing, standing_of};
use crate::view::look::{Look, Wanted};
use crate::view::parts::{Beside, EvidenceLine, Marked, RetractionRow, StreamLink, Streams};
use evidence::time::Micros;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingRow {
    pub id: FindingId,
    pub stream: StreamLink,
    pub text: Prose,
    /// 1 is the most severe.
    pub severity: Option<u8>,
    pub at: Micros,
    pub standing: Standing,
    /// Verification status, if the evidence is a zero or empty result.
    pub absence: Option<Absence>,
}

/// A finding in full, attributed to its stream rather than a person.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingView {
    pub id: FindingId,
    pub stream: StreamLink,
    pub text: Prose,
    /// 1 is the most severe.
    pub severity: Option<u8>,
    /// The pass number, starting at 1; 0 before the first pass.
    pub pass: u32,
    pub at: Micros,
    pub answers: Vec<QuestionId>,
    pub evidence: Vec<EvidenceLine>,
    pub reasoning: Option<Prose>,
    pub ruled_out: Option<Prose>,
    pub could_not_check: Option<Prose>,
    /// Superseded texts, oldest first.
    pub earlier: Vec<EarlierText>,
    /// Set if this was retracted.
    pub fallen: Option<Beside>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<Marked>,
    /// Verification status, if the evidence is a zero or empty result.
    pub absence: Option<Absence>,
    /// One person queried and interpreted the evidence, and nobody else has reaffirmed the finding.
    pub one_pair_of_eyes: bool,
    pub corroboration: Streams,
    /// The recorded fix, if any.
    pub mended: Option<MendedView>,
    /// Cited findings that were amended after this was written.
    pub sharpened: Vec<FindingId>,
    pub cited_by: Vec<AnyId>,
    /// Whether the viewer is the author.
    pub is_mine: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MendedView {
    pub at: Micros,
    /// A description of the fix.
    pub by: Prose,
    /// The time of the check, whether the fix addresses the finding, and the reason.
    pub checked: Option<(Micros, bool, Prose)>,
}

/// A finding's text before an amendment.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierText {
    pub text: Prose,
    /// When it was replaced.
    pub until: Micros,
    pub why: Amendment,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingPage {
    pub finding: FindingView,
    pub chips: Chips,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetractionPage {
    pub row: RetractionRow,
    /// The retracted claim, if it is a finding.
    pub finding: Option<Box<FindingView>>,
    /// The refuting evidence.
    pub killed_by: Vec<EvidenceLine>,
    /// Direct and indirect dependents with no remaining support.
    pub rests: Vec<Dependent>,
    /// Dependents that still have other support.
    pub leans: Vec<Dependent>,
    pub chips: Chips,
}

/// An item that depends on a retracted claim.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dependent {
    pub id: AnyId,
    /// Number of supporting items.
    pub supports: u32,
    /// How many of those are retracted or depend on a retracted claim.
    pub lost: u32,
}

pub fn finding_page(state: &State, names: &Names, who: &ActorId, id: FindingId) -> Option<FindingPage> {
    let look = Look::at(state, names, who);
    let finding = finding_view(&look, state.findings.get(&id)?);
    let mut wanted = Wanted::default();
    want(&finding, &mut wanted);
    Some(FindingPage { chips: look.chips(&wanted), finding })
}

pub fn retraction_page(state: &State, names: &Names, who: &ActorId, id: RetractionId) -> Option<RetractionPage> {
    let look = Look::at(state, names, who);
    let row = look.retraction_row(state.retractions.get(&id)?)?;
    let finding = match row.fallen {
        AnyId::FindingId(id) => state.findings.get(&id).map(|finding| Box::new(finding_view(&look, finding))),
        _ => None,
    };
    let above = look.falls.above(row.fallen).into_iter().filter_map(|id| {
        let marked = look.falls.below(id)?;
        Some(Dependent { id, supports: marked.supports, lost: marked.lost })
    });
    let (rests, leans): (Vec<_>, Vec<_>) = above.partition(|dependent| dependent.lost == dependent.supports);
    let mut wanted = Wanted::default();
    wanted.retraction(&row);
    wanted.ids(&rests.iter().chain(&leans).map(|dependent| dependent.id).collect::<Vec<_>>());
    if let Some(finding) = &finding {
        want(finding, &mut wanted);
    }
    let killed_by = row.killed_by.iter().filter_map(|killer| look.evidence_line(*killer, None)).collect();
    Some(RetractionPage { chips: look.chips(&wanted), killed_by, rests, leans, finding, row })
}

pub(super) fn finding_row(look: &Look<'_>, finding: &Finding) -> FindingRow {
    let standing = standing_of(look.state, &look.falls, finding.id.into());
    FindingRow {
        id: finding.id,
        stream: look.stream_link(&finding.stream),
        text: Prose(finding.text.clone()),
        severity: finding.severity,
        at: finding.recorded.at,
        standing: finding_standing(finding, standing),
        absence: absence_of_finding(look.state, finding),
    }
}

pub(super) fn finding_view(look: &Look<'_>, finding: &Finding) -> FindingView {
    let latest_seq = finding.amended.last().map_or(finding.recorded.seq, |(stamp, ..)| stamp.seq);
    let earlier = finding.amended.iter().map(|(stamp, why, text)| EarlierText { text: Prose(text.clone()), until: stamp.at, why: *why });
    FindingView {
        id: finding.id,
        stream: look.stream_link(&finding.stream),
        text: Prose(finding.text.clone()),
        severity: finding.severity,
        pass: finding.pass,
        at: finding.recorded.at,
        answers: finding.answers.clone(),
        evidence: look.evidence_lines(&finding.cites),
        reasoning: finding.reasoning.clone().map(Prose),
        ruled_out: finding.ruled_out.clone().map(Prose),
        could_not_check: finding.could_not_check.clone().map(Prose),
        earlier: earlier.collect(),
        fallen: look.beside(finding.id),
        marked: look.falls.below(finding.id.into()),
        absence: absence_of_finding(look.state, finding),
        one_pair_of_eyes: one_pair_of_eyes(look.state, finding),
        corroboration: look.streams(&corroboration_of(look.state, finding.id.into())),
        mended: finding.mended.as_ref().map(|mended| MendedView {
            at: mended.stamp.at,
            by: Prose(mended.by.clone()),
            checked: mended.checked.as_ref().map(|(stamp, holds, why)| (stamp.at, *holds, Prose(why.clone()))),
        }),
        sharpened: look.sharpened(&finding.cites, latest_seq),
        cited_by: look.cited_by(finding.id.into()),
        is_mine: finding.recorded.by == *look.who,
    }
}

pub(super) fn want(finding: &FindingView, wanted: &mut Wanted) {
    wanted.text(&finding.text);
    for text in [&finding.reasoning, &finding.ruled_out, &finding.could_not_check].into_iter().flatten() {
        wanted.text(text);
    }
    for earlier in &finding.earlier {
        wanted.text(&earlier.text);
    }
    if let Some(mended) = &finding.mended {
        wanted.text(&mended.by);
        if let Some((_, _, why)) = &mended.checked {
            wanted.text(why);
        }
    }
    wanted.ids(&finding.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
    wanted.ids(&finding.answers);
    wanted.ids(&finding.cited_by);
    wanted.ids(&finding.sharpened);
    wanted.beside(finding.fallen.as_ref());
    wanted.marked(finding.marked.as_ref());
    wanted.absence(finding.absence);
}
