//! When a hypothesis was dismissed or reopened, and which findings contradict its dismissal.
//!
//! A hypothesis is *dismissed* while it is ruled out, superseded or retracted. A finding *supports*
//! it if it is linked as support, or is one of its trigger, cause or contributing steps. Effects and
//! impact fit any explanation, so they support none. A supporting finding conflicts if:
//!
//! - it was linked after the dismissal, or
//! - it was the Cause step when another member, who has not coordinated, ruled the hypothesis out.
//!   Then two people disagree, and neither may know it.
//!
//! Other earlier support is no conflict, because most hypotheses have some before they fail a test.
//! A conflict ends when the hypothesis is reopened, when the finding is unlinked or stops counting,
//! or when a contradiction between the two is explained.
//!
//! For example, F-1 supports H-2 at event 10, a test rules H-2 out at event 20, and F-4 becomes its
//! Cause at event 30. Only F-4 conflicts.

use super::finding_links::{list_links, list_rulings};
use super::{
    CausalRole, HypothesisState, TestOutcome, causal_role, evaluate_test, find_flaw, state_of,
};
use crate::id::{ActorId, AnyId};
use crate::model::event::{Observed, Role};
use crate::model::state::{
    AuthoredText, Finding, Hypothesis, LifecycleChange, Refuter, Stamp, State,
};
use crate::rules::steps::StepRole;

/// How a hypothesis stopped being a possible cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DismissalKind {
    RuledOut,
    Superseded,
    Retracted,
}

impl DismissalKind {
    /// Completes "It was …".
    pub fn label(self) -> &'static str {
        match self {
            Self::RuledOut => "ruled out",
            Self::Superseded => "superseded",
            Self::Retracted => "retracted",
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Dismissal<'a> {
    pub kind: DismissalKind,
    pub stamp: &'a Stamp,
}

/// Findings that support a dismissed hypothesis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SupportConflict<'a> {
    pub hypothesis: &'a Hypothesis,
    pub dismissal: Dismissal<'a>,
    /// Oldest first, and never empty.
    pub findings: Vec<&'a Finding>,
    /// The event that began the conflict, or last added to it.
    pub stamp: &'a Stamp,
}

impl SupportConflict<'_> {
    /// For example, `F-4 and F-5 support H-2, which was ruled out`.
    pub fn describe(&self) -> String {
        format!("{}, which was {}", self.describe_support(), self.dismissal.kind.label())
    }

    /// A heading for a place that quotes both sides beneath it.
    pub fn describe_in_general(&self) -> String {
        format!("a hypothesis that was {} has support", self.dismissal.kind.label())
    }

    /// For example, `F-4 and F-5 support H-2`.
    pub fn describe_support(&self) -> String {
        let id = self.hypothesis.id;
        let ids: Vec<_> = self.findings.iter().map(|finding| finding.id.to_string()).collect();
        match ids.split_last() {
            Some((last, earlier)) if !earlier.is_empty() => {
                format!("{} and {last} support {id}", earlier.join(", "))
            }
            _ => format!("{} supports {id}", ids.concat()),
        }
    }
}

/// The earliest test result or finding that rules the hypothesis out. `None` unless it is ruled out
/// now.
pub fn ruled_out_at<'a>(state: &'a State, hypothesis: &'a Hypothesis) -> Option<&'a Stamp> {
    if state_of(state, hypothesis) != HypothesisState::Refuted {
        return None;
    }
    let results = hypothesis.refuters.iter().flat_map(|test| &test.looks);
    let failed = results.filter(|result| evaluate_test(state, result) == TestOutcome::Seen);
    let rulings = list_rulings(state, hypothesis.id).map(|link| link.stamp);
    failed.map(|result| &result.stamp).chain(rulings).min_by_key(|stamp| stamp.seq)
}

/// `None` unless the hypothesis is retracted, ruled out or superseded. The first of these applies.
pub fn find_dismissal<'a>(state: &'a State, hypothesis: &'a Hypothesis) -> Option<Dismissal<'a>> {
    let id = hypothesis.id;
    if let Some(retraction) = state.retraction_of(id) {
        return Some(Dismissal { kind: DismissalKind::Retracted, stamp: &retraction.stamp });
    }
    if let Some(stamp) = ruled_out_at(state, hypothesis) {
        return Some(Dismissal { kind: DismissalKind::RuledOut, stamp });
    }
    let Some(CausalRole::SupersededBy(_)) = causal_role(state, id) else { return None };
    let successor = hypothesis.superseded.as_ref()?;
    Some(Dismissal { kind: DismissalKind::Superseded, stamp: &successor.stamp })
}

/// The latest dispute of the hypothesis's dismissal, or of a test result that ruled it out. `None`
/// while it is dismissed.
pub fn find_reopening<'a>(
    state: &'a State,
    hypothesis: &'a Hypothesis,
) -> Option<&'a AuthoredText> {
    if find_dismissal(state, hypothesis).is_some() {
        return None;
    }
    let dispute_of_failure = |test: &Refuter| {
        let dispute = state.dispute(test.question)?;
        let disputed = test.looks.iter().rfind(|result| result.stamp.seq < dispute.stamp.seq)?;
        (disputed.observed == Observed::Yes).then_some(dispute)
    };
    let own = hypothesis.reopening.as_deref();
    let disputes = hypothesis.refuters.iter().filter_map(dispute_of_failure).chain(own);
    disputes.max_by_key(|dispute| dispute.stamp.seq)
}

/// In the order of the hypotheses' IDs.
pub fn list_support_conflicts(state: &State) -> Vec<SupportConflict<'_>> {
    let hypotheses = state.hypotheses.values();
    hypotheses.filter_map(|hypothesis| find_support_conflict(state, hypothesis)).collect()
}

pub fn find_support_conflict<'a>(
    state: &'a State,
    hypothesis: &'a Hypothesis,
) -> Option<SupportConflict<'a>> {
    let dismissal = find_dismissal(state, hypothesis)?;
    let mut findings = Vec::new();
    let mut latest = dismissal.stamp;
    for support in list_support(state, hypothesis) {
        let began = if support.stamp.seq > dismissal.stamp.seq {
            support.stamp
        } else if is_overruled_cause(state, &support, dismissal) {
            dismissal.stamp
        } else {
            continue;
        };
        let sides = [hypothesis.id.into(), support.finding.id.into()];
        if find_flaw(state, support.finding).is_some() || is_explained(state, sides, began) {
            continue;
        }
        findings.push(support.finding);
        if began.seq > latest.seq {
            latest = began;
        }
    }
    if findings.is_empty() {
        return None;
    }
    findings.sort_by_key(|finding| finding.id);
    findings.dedup_by_key(|finding| finding.id);
    Some(SupportConflict { hypothesis, dismissal, findings, stamp: latest })
}

struct Support<'a> {
    finding: &'a Finding,
    /// When it was tied to the hypothesis.
    stamp: &'a Stamp,
    is_cause: bool,
}

fn list_support<'a>(state: &'a State, hypothesis: &'a Hypothesis) -> Vec<Support<'a>> {
    let id = hypothesis.id;
    let steps = state.steps(id);
    let is_cause = |finding: &Finding| {
        steps.iter().any(|step| step.finding == Some(finding.id) && step.role == StepRole::Cause)
    };
    let mut all: Vec<Support<'a>> = Vec::new();
    for link in list_links(state, id).filter(|link| !link.rules_out) {
        let finding = link.finding;
        all.push(Support { finding, stamp: link.stamp, is_cause: is_cause(finding) });
    }
    // Steps that were written as a whole have no links, so they take the stamp of the list.
    let Some(written) = &hypothesis.steps else { return all };
    for step in steps.iter().filter(|step| step.role.is_support()) {
        if let Some(finding) = step.finding.and_then(|id| state.findings.get(&id))
            && list_links(state, id).all(|link| link.finding.id != finding.id)
        {
            all.push(Support { finding, stamp: &written.stamp, is_cause: is_cause(finding) });
        }
    }
    all
}

fn is_overruled_cause(state: &State, support: &Support<'_>, dismissal: Dismissal<'_>) -> bool {
    support.is_cause
        && dismissal.kind == DismissalKind::RuledOut
        && support.stamp.by != dismissal.stamp.by
        && !has_coordinated(state, &dismissal.stamp.by)
}

/// Includes former coordinators, so that a handover does not question their decisions.
fn has_coordinated(state: &State, actor: &ActorId) -> bool {
    state.members.get(actor).is_some_and(|member| member.role == Role::Coordinator)
        || state.incident.as_ref().is_some_and(|incident| incident.opened.by == *actor)
        || state
            .lifecycle
            .iter()
            .any(|entry| matches!(&entry.change, LifecycleChange::HandedOver { to } if to == actor))
}

/// Whether a contradiction between the `sides` was explained after their conflict `began`.
fn is_explained(state: &State, sides: [AnyId; 2], began: &Stamp) -> bool {
    state.contradictions.values().any(|contradiction| {
        let explanation = contradiction.explained.as_ref();
        explanation.is_some_and(|explanation| explanation.stamp.seq > began.seq)
            && sides.iter().all(|side| contradiction.sides.contains(side))
    })
}
