//! Rules that derive conclusions from recorded observations.
//!
//! For example, the state of a hypothesis is computed from its tests rather than entered, so it
//! changes as soon as evidence is retracted.

mod absence;
pub mod action_status;
pub mod alert;
pub mod assessment;
mod corroboration;
mod dispute;
pub mod drafts;
mod duplicates;
mod effect;
pub mod effect_windows;
pub mod episodes;
pub mod evidence_title;
mod finding_links;
mod fixes;
pub mod impact;
pub mod kafka_defaults;
mod kafka_pages;
mod key_times;
mod leading;
pub mod length;
mod milestone;
mod prediction;
pub mod recovery_proof;
mod relevance;
pub mod resolution;
pub mod retraction_impact;
mod ruling;
pub mod scope;
pub mod stale;
pub mod steps;
pub mod summary;
pub mod supplier;
mod support;
pub mod test_result;
pub mod titles;
pub mod verdict_sentence;

pub use relevance::related_entries;

pub use relevance::RelatedEntry;

pub use fixes::has_lost_hypothesis;

pub use finding_links::FindingLink;

pub use finding_links::list_links;

pub use dispute::list_disputes_of;

pub use effect::latest_possible_time;

pub use relevance::are_alike;

pub use leading::contributing_factors;

pub use fixes::list_done_actions;

pub use key_times::find_relapse;

pub use key_times::find_past_end;

pub use dispute::mark_dispute;

pub use support::supporting_evidence;

pub use leading::describe_objections;

pub use dispute::DISPUTED_BASIS;

pub use support::supporting_findings;

pub use dispute::list_disputes;

pub use support::evidence_behind;

pub use test_result::choose_result;

pub use absence::{Absence, absence_of, absence_of_finding};
pub use corroboration::{Corroboration, corroboration_of};
pub use dispute::find_dispute;
pub(crate) use duplicates::find_similar;
pub use duplicates::likely_duplicate;
pub use effect::{
    SeriesChange, Unmeasured, Verdict, compare_series, current_verdict, describe_change,
    describe_change_plainly, describe_effect, effect_title, format_measured, verdict_of,
};
pub(crate) use effect::{early_verdict, measured_verdict, stated_afterwards};
pub use effect_windows::{
    MeasurementStage, effect_windows, find_next_action, lookback_secs, measured_windows,
    measurement_stage,
};
pub(crate) use effect_windows::{find_competing_change, requested_windows};
pub(crate) use finding_links::linked_findings;
pub use finding_links::{backing_findings, explain_ruling_out, find_flaw, ruling_findings};
pub use fixes::{are_fixes_drafted, list_fixes};
pub use impact::{
    Impact, ImpactPeriod, ImpactTime, find_impact_span, find_onset_of, list_further_onset_events,
    list_impact_periods,
};
pub use kafka_pages::{shows_kafka_views, uses_kafka};
pub use key_times::{KeyTimes, find_key_times, find_known_start};
pub(crate) use leading::list_open_contradictions;
pub use leading::{
    CausalRole, causal_role, is_candidate, leading_hypothesis, root_cause, root_causes,
};
pub use milestone::{
    MilestoneTime, may_be_mitigated, milestone_times, missing_milestones, onset, state_since,
};
pub use prediction::{HitRate, already_seen, hit_rate, score_of};
pub use relevance::{incident_start, is_change};
pub use ruling::{
    Dismissal, DismissalKind, SupportConflict, find_dismissal, find_reopening,
    find_support_conflict, list_support_conflicts, ruled_out_at,
};
pub use support::{
    explanations, find_newest_run, other_results, supporting_results, symptom_results,
};
pub(crate) use support::{findings_of, list_linked_support};
pub(crate) use test_result::predates;
pub use test_result::{TestCount, TestResult, count_tests, passed_tests, test_result};

use crate::id::{AnyId, EvidenceId, FindingId, HypothesisId};
use crate::model::event::Observed;
use crate::model::state::{Answered, Finding, Hypothesis, RefuterTest, State};
use crate::rules::retraction_impact::{RetractionImpact, RetractionWarning};
use evidence::reading::Outcome;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// There is deliberately no "confirmed" state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HypothesisState {
    /// Has no refuter yet.
    Hunch,
    Untested,
    /// Survived this many refutation attempts. With none, only findings support it.
    Surviving(u32),
    /// Tested without a conclusive result.
    Inconclusive,
    /// Has a missed prediction or an unexplained contradiction.
    Contradicted,
    /// A trigger rather than the cause.
    Demoted,
    Refuted,
    Retracted,
}

/// The outcome of testing a refuter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TestOutcome {
    /// The refuting observation was made.
    Seen,
    /// Not observed, by evidence able to detect it. Counts as a survived attempt.
    NotSeen,
    /// Not observed, but the evidence may be unable to detect it. Does not count as an attempt.
    Unproven,
    /// Inconclusive or disputed. Does not count as an attempt.
    Undecided,
    /// Ignored because its evidence was retracted.
    Fallen,
}

/// Computes the state of a hypothesis. The first matching row applies.
///
/// | Condition | State |
/// |---|---|
/// | retracted | `Retracted` |
/// | no refuter | `Hunch` |
/// | demoted by a person | `Demoted` |
/// | a test made the refuting observation, or a finding rules it out | `Refuted` |
/// | missed prediction or unexplained contradiction | `Contradicted` |
/// | n tests could have refuted it and did not, or a finding supports it | `Surviving(n)` |
/// | any other test | `Inconclusive` |
/// | no test | `Untested` |
pub fn state_of(state: &State, hypothesis: &Hypothesis) -> HypothesisState {
    let outcomes: Vec<TestOutcome> = hypothesis
        .refuters
        .iter()
        .flat_map(|refuter| &refuter.looks)
        .map(|test| evaluate_test(state, test))
        .collect();
    let survived = outcomes.iter().filter(|outcome| **outcome == TestOutcome::NotSeen).count();
    if state.is_retracted(hypothesis.id) {
        HypothesisState::Retracted
    } else if hypothesis.proposed.is_none() {
        HypothesisState::Hunch
    } else if hypothesis.demoted.is_some() {
        HypothesisState::Demoted
    } else if outcomes.contains(&TestOutcome::Seen)
        || !ruling_findings(state, hypothesis.id).is_empty()
    {
        HypothesisState::Refuted
    } else if is_contradicted(state, hypothesis.id) {
        HypothesisState::Contradicted
    } else if survived > 0 || !backing_findings(state, hypothesis.id).is_empty() {
        HypothesisState::Surviving(u32::try_from(survived).unwrap_or(u32::MAX))
    } else if outcomes.iter().any(|outcome| *outcome != TestOutcome::Fallen) {
        HypothesisState::Inconclusive
    } else if finding_links::repeats_retracted_finding(state, hypothesis) {
        HypothesisState::Retracted
    } else {
        HypothesisState::Untested
    }
}

fn is_contradicted(state: &State, id: HypothesisId) -> bool {
    list_open_contradictions(state, id).next().is_some() || prediction::has_missed(state, id)
}

pub fn evaluate_test(state: &State, test: &RefuterTest) -> TestOutcome {
    if !test.is_active(state) {
        return TestOutcome::Fallen;
    }
    match test.observed {
        _ if test_result::is_disputed(state, test) => TestOutcome::Undecided,
        Observed::Yes => TestOutcome::Seen,
        Observed::No if test.evidence.iter().any(|id| could_detect(state, *id)) => {
            TestOutcome::NotSeen
        }
        Observed::No => TestOutcome::Unproven,
        Observed::CantTell => TestOutcome::Undecided,
    }
}

/// Whether the evidence would have shown an event had it occurred.
///
/// A complete result with values is its own control. A zero or no-data result needs a control that
/// found a known event. A partial result never qualifies, nor does a tool's reply. Other evidence
/// qualifies because a person inspected it.
pub(crate) fn could_detect(state: &State, id: EvidenceId) -> bool {
    let Some(found) = state.evidence.get(&id) else { return false };
    let Some(run) = found.run() else { return true };
    let Some(Answered { summary, .. }) = run.answer() else { return false };
    let has_gaps = !summary.missing.is_empty() || summary.truncated.is_some();
    let complete = !has_gaps && !state.rests_on_tool_reply(id);
    summary.outcome == Outcome::Value && complete
        || matches!(absence_of(state, id), Some(Absence::Proven { .. }))
}

/// Whether one person in solo mode, or their own agent, asked the question, gathered the evidence
/// and recorded the finding, and no one else has reaffirmed it.
pub fn needs_second_review(state: &State, finding: &Finding) -> bool {
    let Some(incident) = &state.incident else { return false };
    let by = &finding.recorded.by;
    let alone = incident.solo
        || incident.solo_ended.as_ref().is_some_and(|ended| finding.recorded.seq < ended.seq);
    let asked = finding.answers.iter().all(|id| {
        state.questions.get(id).is_none_or(|question| state.is_same_person(&question.asked.by, by))
    });
    let gathered = finding.cites.iter().all(|cite| match cite.id {
        AnyId::EvidenceId(id) => {
            state.evidence.get(&id).is_none_or(|found| state.is_same_person(&found.recorded.by, by))
        }
        _ => true,
    });
    let reviewed = state
        .affirmed
        .get(&finding.id.into())
        .into_iter()
        .flatten()
        .any(|affirmation| affirmation.stamp.by != *by);
    alone && asked && gathered && !reviewed
}

/// Whether any refuter was tested conclusively, or a finding rules the hypothesis out.
pub(crate) fn was_tested(state: &State, hypothesis: &Hypothesis) -> bool {
    let mut tests = hypothesis.refuters.iter().flat_map(|refuter| &refuter.looks);
    tests.any(|test| matches!(evaluate_test(state, test), TestOutcome::Seen | TestOutcome::NotSeen))
        || !ruling_findings(state, hypothesis.id).is_empty()
}

/// Whether any hypothesis other than `id` was tested.
pub fn has_tested_rival(state: &State, id: HypothesisId) -> bool {
    state.hypotheses.values().any(|other| other.id != id && was_tested(state, other))
}

/// The retracted claims that an item depends on and was not reaffirmed despite.
pub fn find_retraction_warning(state: &State, id: AnyId) -> Option<RetractionWarning> {
    RetractionImpact::of(state).for_item(id)
}

/// Collects the evidence that supports a finding, directly or through other findings, skipping
/// `excluded` and retracted claims.
pub fn underlying_evidence(
    state: &State,
    finding: FindingId,
    excluded: Option<AnyId>,
) -> Vec<EvidenceId> {
    let (mut evidence, mut pending) = (Vec::new(), vec![finding]);
    let mut visited: BTreeSet<_> = excluded.into_iter().collect();
    while let Some(id) = pending.pop() {
        for cite in state.findings.get(&id).into_iter().flat_map(|found| &found.cites) {
            if !cite.is_evidential() || state.is_retracted(cite.id) || !visited.insert(cite.id) {
                continue;
            }
            match cite.id {
                AnyId::EvidenceId(id) => evidence.push(id),
                AnyId::FindingId(id) => pending.push(id),
                _ => {}
            }
        }
    }
    evidence
}
