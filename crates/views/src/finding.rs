//! Views of findings and retractions.

use crate::chip::{Chips, ItemStatus, finding_status, item_status};
use crate::context::{ReferencedIds, ViewContext};
use crate::parts::{
    CorroborationView, EvidenceLine, RetractionRow, RetractionSummary, RetractionWarning,
    StreamLink,
};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, FindingId, QuestionId, RetractionId};
use ledger::model::actor::Names;
use ledger::model::event::Amendment;
use ledger::model::state::{Finding, State};
use ledger::rules::{Absence, absence_of_finding, corroboration_of, needs_second_review};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FindingRow {
    pub id: FindingId,
    pub stream: StreamLink,
    pub text: Prose,
    /// 1 is the most severe.
    pub severity: Option<u8>,
    pub at: Micros,
    /// The finding's status.
    pub standing: ItemStatus,
    /// Verification status, if the evidence is a zero or empty result.
    pub absence: Option<Absence>,
}

/// A finding in full. [`ClaimContext`](super::claim_context::ClaimContext) names its author.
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
    pub fallen: Option<RetractionSummary>,
    /// Set if this depends on a retracted claim.
    pub marked: Option<RetractionWarning>,
    /// Verification status, if the evidence is a zero or empty result.
    pub absence: Option<Absence>,
    /// One person queried and interpreted the evidence, and nobody else has reaffirmed the finding.
    pub one_pair_of_eyes: bool,
    pub corroboration: CorroborationView,
    /// The recorded fix, if any.
    pub mended: Option<FixView>,
    /// Cited findings that were amended after this was written.
    pub sharpened: Vec<FindingId>,
    pub cited_by: Vec<AnyId>,
    /// Whether the viewer is the author.
    pub is_mine: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FixView {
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

pub fn finding_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: FindingId,
) -> Option<FindingPage> {
    let context = ViewContext::new(state, names, viewer);
    let finding = finding_view(&context, state.findings.get(&id)?);
    let mut referenced = ReferencedIds::default();
    collect_ids(&finding, &mut referenced);
    Some(FindingPage { chips: context.chips(&referenced), finding })
}

pub fn retraction_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: RetractionId,
) -> Option<RetractionPage> {
    let context = ViewContext::new(state, names, viewer);
    let row = context.retraction_row(state.retractions.get(&id)?)?;
    let finding = match row.fallen {
        AnyId::FindingId(id) => {
            state.findings.get(&id).map(|finding| Box::new(finding_view(&context, finding)))
        }
        _ => None,
    };
    let above = context.impact.affected_by(row.fallen).into_iter().filter_map(|id| {
        let marked = context.impact.for_item(id)?;
        Some(Dependent { id, supports: marked.supports, lost: marked.lost })
    });
    let (rests, leans): (Vec<_>, Vec<_>) =
        above.partition(|dependent| dependent.lost == dependent.supports);
    let mut referenced = ReferencedIds::default();
    referenced.retraction(&row);
    referenced.ids(&rests.iter().chain(&leans).map(|dependent| dependent.id).collect::<Vec<_>>());
    if let Some(finding) = &finding {
        collect_ids(finding, &mut referenced);
    }
    let refuted_by = row
        .killed_by
        .iter()
        .filter_map(|refuting| context.evidence_line(*refuting, None))
        .collect();
    Some(RetractionPage {
        chips: context.chips(&referenced),
        killed_by: refuted_by,
        rests,
        leans,
        finding,
        row,
    })
}

pub(super) fn finding_row(context: &ViewContext<'_>, finding: &Finding) -> FindingRow {
    let status = item_status(context.state, &context.impact, finding.id.into());
    FindingRow {
        id: finding.id,
        stream: context.stream_link(&finding.stream),
        text: Prose(finding.text.clone()),
        severity: finding.severity,
        at: finding.recorded.at,
        standing: finding_status(finding, status),
        absence: absence_of_finding(context.state, finding),
    }
}

pub(super) fn finding_view(context: &ViewContext<'_>, finding: &Finding) -> FindingView {
    let latest_seq = finding.amended.last().map_or(finding.recorded.seq, |(stamp, ..)| stamp.seq);
    let earlier = finding.amended.iter().map(|(stamp, why, text)| EarlierText {
        text: Prose(text.clone()),
        until: stamp.at,
        why: *why,
    });
    FindingView {
        id: finding.id,
        stream: context.stream_link(&finding.stream),
        text: Prose(finding.text.clone()),
        severity: finding.severity,
        pass: finding.pass,
        at: finding.recorded.at,
        answers: finding.answers.clone(),
        evidence: context.evidence_lines(&finding.cites),
        reasoning: finding.reasoning.clone().map(Prose),
        ruled_out: finding.ruled_out.clone().map(Prose),
        could_not_check: finding.could_not_check.clone().map(Prose),
        earlier: earlier.collect(),
        fallen: context.retraction_summary(finding.id),
        marked: context.impact.for_item(finding.id.into()),
        absence: absence_of_finding(context.state, finding),
        one_pair_of_eyes: needs_second_review(context.state, finding),
        corroboration: context.corroboration(&corroboration_of(context.state, finding.id.into())),
        mended: finding.mended.as_ref().map(|fix| FixView {
            at: fix.stamp.at,
            by: Prose(fix.by.clone()),
            checked: fix
                .checked
                .as_ref()
                .map(|(stamp, holds, why)| (stamp.at, *holds, Prose(why.clone()))),
        }),
        sharpened: context.amended_since(&finding.cites, latest_seq),
        cited_by: context.cited_by(finding.id.into()),
        is_mine: finding.recorded.by == *context.viewer,
    }
}

pub(super) fn collect_ids(finding: &FindingView, referenced: &mut ReferencedIds) {
    referenced.text(&finding.text);
    for text in
        [&finding.reasoning, &finding.ruled_out, &finding.could_not_check].into_iter().flatten()
    {
        referenced.text(text);
    }
    for earlier in &finding.earlier {
        referenced.text(&earlier.text);
    }
    if let Some(fix) = &finding.mended {
        referenced.text(&fix.by);
        if let Some((_, _, why)) = &fix.checked {
            referenced.text(why);
        }
    }
    referenced.ids(&finding.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
    referenced.ids(&finding.answers);
    referenced.ids(&finding.cited_by);
    referenced.ids(&finding.sharpened);
    referenced.retraction_summary(finding.fallen.as_ref());
    referenced.warning(finding.marked.as_ref());
    referenced.absence(finding.absence);
}
