//! Finds the evidence that shows the symptom, and the evidence that supports its explanation.

use super::test_result::is_disputed;
use super::{
    TestOutcome, backing_findings, evaluate_test, is_candidate, leading_hypothesis,
    linked_findings, root_causes, ruling_findings,
};
use crate::id::{AnyId, EvidenceId};
use crate::model::event::{CitationKind, Cite, EntryType, Milestone, Observed};
use crate::model::state::{Finding, Hypothesis, State};
use evidence::reading::Outcome;

/// Limits how many citations are followed for one text.
const MAX_CITATIONS: usize = 200;

/// The root causes, or else the leading hypothesis.
pub fn explanations(state: &State) -> Vec<&Hypothesis> {
    let causes = root_causes(state);
    if causes.is_empty() {
        leading_hypothesis(state).into_iter().collect::<Vec<_>>()
    } else {
        causes
    }
}

/// The unretracted evidence that `cites` lead to, directly or through findings, nearest first.
pub fn evidence_behind(state: &State, cites: &[Cite]) -> Vec<EvidenceId> {
    let (mut queue, mut found) = (cites.to_vec(), Vec::new());
    for index in 0..MAX_CITATIONS {
        let Some(&Cite { id, how, .. }) = queue.get(index) else { break };
        match id {
            _ if how != CitationKind::RestsOn || state.is_retracted(id) => {}
            AnyId::EvidenceId(id) if !found.contains(&id) => found.push(id),
            AnyId::FindingId(id) => {
                queue.extend(state.findings.get(&id).into_iter().flat_map(|found| &found.cites));
            }
            _ => {}
        }
    }
    found
}

/// What a hypothesis cites, then the evidence of the tests that it survived, its steps and findings.
pub fn supporting_evidence(state: &State, hypothesis: &Hypothesis) -> Vec<EvidenceId> {
    let mut found = evidence_behind(state, &hypothesis.cites);
    for test in hypothesis.refuters.iter().flat_map(|refuter| &refuter.looks) {
        if evaluate_test(state, test) == TestOutcome::NotSeen {
            found.extend(&test.evidence);
        }
    }
    if let Some(steps) = &hypothesis.steps {
        found.extend(evidence_behind(state, &steps.cites));
    }
    for finding in backing_findings(state, hypothesis.id) {
        found.extend(evidence_behind(state, &finding.cites));
    }
    found
}

/// What someone tied to a hypothesis as support, outside its text: its steps, its supporting
/// findings, the latest result of each test that did not refute it, and what the hypotheses that it
/// absorbed cite. Includes retracted items. An absorbed hypothesis rests on its survivor alone.
pub(crate) fn list_linked_support(state: &State, hypothesis: &Hypothesis) -> Vec<AnyId> {
    let id = hypothesis.id;
    if let Some(survivor) = state.absorbed_by(id) {
        return vec![survivor.into()];
    }
    let steps = state.steps(id).into_iter();
    let mut support: Vec<AnyId> = steps.filter_map(|step| step.finding.map(AnyId::from)).collect();
    if let Some(steps) = &hypothesis.steps {
        let cited = steps.cites.iter().filter(|cite| cite.is_evidential());
        support.extend(cited.map(|cite| cite.id));
    }
    for absorbed in state.list_all_absorbed(id) {
        let cites = state.hypotheses.get(&absorbed).into_iter().flat_map(|found| &found.cites);
        let cited = cites.filter(|cite| cite.is_evidential()).map(|cite| cite.id);
        support.extend(cited.filter(|cited| !matches!(cited, AnyId::HypothesisId(_))));
    }
    let linked = linked_findings(state, id).filter(|(_, rules_out)| !rules_out);
    support.extend(linked.map(|(finding, _)| AnyId::from(finding.id)));
    for test in &hypothesis.refuters {
        let Some(result) = test.looks.last() else { continue };
        if result.observed != Observed::No || is_disputed(state, result) {
            continue;
        }
        support.extend(result.evidence.iter().copied().map(AnyId::from));
        let mut answers =
            state.questions.get(&test.question).into_iter().flat_map(|asked| &asked.answers);
        let answer = answers.rfind(|answer| answer.stamp.seq < result.stamp.seq);
        support.extend(answer.and_then(|answer| answer.finding).map(AnyId::from));
    }
    // A person who concludes after a retraction does so without the retracted claim.
    if let Some(concluded) = state.find_conclusion(id) {
        support.retain(|item| {
            state.retraction_of(*item).is_none_or(|retraction| retraction.stamp.seq > concluded.seq)
        });
    }
    support
}

/// The unretracted findings that a hypothesis cites or that were linked to it. A finding that
/// merely cites the same evidence is left out, because it may draw another conclusion.
pub fn supporting_findings<'a>(state: &'a State, hypothesis: &Hypothesis) -> Vec<&'a Finding> {
    let cited = hypothesis.cites.iter().filter(|cite| cite.is_evidential()).map(|cite| cite.id);
    let mut found: Vec<&Finding> = Vec::new();
    for id in cited.chain(list_linked_support(state, hypothesis)) {
        if let AnyId::FindingId(id) = id
            && !state.is_retracted(id)
            && found.iter().all(|other| other.id != id)
        {
            found.extend(state.findings.get(&id).map(AsRef::as_ref));
        }
    }
    found
}

/// The unretracted findings that cite the evidence, oldest first.
pub(crate) fn findings_of(state: &State, id: EvidenceId) -> impl Iterator<Item = &Finding> {
    let citing = state.cited_by.get(&id.into()).into_iter().flatten();
    citing.filter(|id| !state.is_retracted(**id)).filter_map(|id| match id {
        AnyId::FindingId(id) => state.findings.get(id).map(AsRef::as_ref),
        _ => None,
    })
}

/// Results that may show the symptom, best first: the watched query, what the impact statement
/// and the entries about the impact cite, results added to the post-mortem, then the earliest
/// cited results, because an investigation starts from its symptom.
pub fn symptom_results(state: &State) -> Vec<EvidenceId> {
    let mut found: Vec<_> = state.watch.as_ref().map(|watch| watch.evidence).into_iter().collect();
    found.extend(
        state.impact.last().into_iter().flat_map(|text| evidence_behind(state, &text.cites)),
    );
    let onset = state.milestones.get(&Milestone::Onset);
    for entry in state.moments.values().filter(|entry| !entry.cites.is_empty()) {
        let is_impact =
            onset == Some(&entry.id) || state.entry_type(entry.id) == Some(EntryType::Impact);
        if is_impact && !state.is_retracted(entry.id) {
            found.extend(evidence_behind(state, &entry.cites));
        }
    }
    let all = || state.evidence.keys().copied();
    found.extend(all().filter(|id| state.pinned.contains(&(*id).into())));
    let dead_ends = list_dead_ends(state);
    let cited = all().filter(|id| findings_of(state, *id).next().is_some());
    found.extend(cited.filter(|id| !dead_ends.contains(id)));
    keep_chartable(state, found)
}

/// Results that support an explanation, best first.
pub fn supporting_results(state: &State) -> Vec<EvidenceId> {
    let support = explanations(state).into_iter().flat_map(|best| supporting_evidence(state, best));
    keep_chartable(state, support.collect())
}

/// Results to show for want of better ones, earliest first. Once there is an explanation, an
/// unrelated chart would only distract from it.
pub fn other_results(state: &State) -> Vec<EvidenceId> {
    if !explanations(state).is_empty() {
        return Vec::new();
    }
    let (all, dead_ends) =
        (state.primary_evidence().map(|record| record.id), list_dead_ends(state));
    keep_chartable(state, all.filter(|id| !dead_ends.contains(id)).collect())
}

/// The run of the same query whose chart reaches furthest in time, which may be `id` itself. The
/// alert's chart and the watched query are kept current in their own ways, so they stay.
pub fn find_newest_run(state: &State, id: EvidenceId) -> EvidenceId {
    let is_followed = state.find_alert_chart() == Some(id)
        || state.watch.as_ref().is_some_and(|watch| watch.evidence == id);
    let Some(original) = state.find_run(id).filter(|_| !is_followed) else { return id };
    let repeats = state.shapes.get(&original.shape_key()).cloned().unwrap_or_default();
    let later = keep_chartable(state, repeats).into_iter().filter_map(|other| {
        let run = state.find_run(other)?;
        let is_auxiliary = run.control_of.is_some() || state.find_link(other).is_some();
        let is_alike = run.query.ask.is_instant() == original.query.ask.is_instant();
        let end = run.query.window.end;
        (is_alike && !is_auxiliary && end > original.query.window.end).then_some((end, other))
    });
    later.max().map_or(id, |(_, newest)| newest)
}

/// The evidence that was collected to test hypotheses that are no longer candidates.
fn list_dead_ends(state: &State) -> Vec<EvidenceId> {
    let mut found = Vec::new();
    for hypothesis in state.hypotheses.values().filter(|other| !is_candidate(state, other)) {
        for finding in ruling_findings(state, hypothesis.id) {
            found.extend(evidence_behind(state, &finding.cites));
        }
        for test in &hypothesis.refuters {
            let collected = state.evidence.values().filter(|record| {
                record.recorded.seq > hypothesis.noted.seq
                    && (record.question == Some(test.question)
                        || test.looks.iter().any(|result| result.evidence.contains(&record.id)))
            });
            found.extend(collected.map(|record| record.id));
        }
    }
    found
}

/// Keeps results with several values. Those over time come before snapshots.
fn keep_chartable(state: &State, ids: Vec<EvidenceId>) -> Vec<EvidenceId> {
    let (mut over_time, mut snapshots) = (Vec::new(), Vec::new());
    for id in ids {
        if let Some(summary) = state.evidence.get(&id).and_then(|record| record.summary())
            && matches!(summary.outcome, Outcome::Value | Outcome::Zero)
            && summary.items > 1
            && !state.is_retracted(id)
        {
            let is_over_time = summary.series > 0 && summary.items > summary.series;
            let group = if is_over_time { &mut over_time } else { &mut snapshots };
            group.push(id);
        }
    }
    over_time.extend(snapshots);
    over_time
}
