//! The tests of the root cause, and the causes that were ruled out or remain open. Each is a row
//! with its reason as it was typed, and citations of all its evidence.

use super::format::cite;
use super::sections::prose;
use super::summary::{is_still_open, state_hypothesis};
use super::wording::{cite_remaining, join_sentences, to_sentence};
use crate::model::{Content, Tag, TagTone, VerdictRow};
use ledger::id::{EvidenceId, FindingId, HypothesisId};
use ledger::model::state::{Finding, Hypothesis, Refuter, RefuterTest, State};
use ledger::rules::{
    CausalRole, HypothesisState, TestResult, causal_role, choose_result, evidence_behind,
    explanations, find_dispute, ruling_findings, state_of, supporting_findings, test_result,
};
use ledger::text::{Prose, single_line};
use std::collections::BTreeSet;
use views::hypothesis_board::{HypothesisStatus, hypothesis_summaries};

const CONDITION: &str = "It would be wrong if";

/// What somebody observed.
#[derive(Default)]
struct Observation {
    /// One line of Markdown. May be empty.
    text: String,
    /// The finding whose words `text` has.
    finding: Option<FindingId>,
    evidence: Vec<EvidenceId>,
}

impl Observation {
    /// A disputed finding is cited itself, because its mark stands beside the citation.
    fn of_finding(state: &State, finding: &Finding) -> Self {
        let mut text = to_sentence(&finding.text);
        if find_dispute(state, finding.id.into()).is_some() && !state.predates_editor() {
            text = format!("{}{}.", text.trim_end_matches('.'), cite([finding.id]));
        }
        Self { text, finding: Some(finding.id), evidence: evidence_behind(state, &finding.cites) }
    }

    /// The answer that came with a result. A finding that was retracted since says nothing.
    fn of_result(state: &State, test: &Refuter, result: &RefuterTest) -> Self {
        let question = state.questions.get(&test.question);
        let mut answers = question.into_iter().flat_map(|question| &question.answers);
        let mut observation = Self::default();
        if let Some(answer) = answers.rfind(|answer| answer.stamp.seq < result.stamp.seq) {
            match answer.finding.and_then(|id| state.findings.get(&id)) {
                Some(finding) if state.is_retracted(finding.id) => {}
                Some(finding) => observation = Self::of_finding(state, finding),
                None => observation.text = single_line(&answer.text),
            }
        }
        observation.evidence.extend(&result.evidence);
        observation
    }

    fn to_markdown(&self, state: &State) -> String {
        cite_remaining(state, &self.text, self.evidence.iter().copied())
    }
}

fn to_table(columns: [&str; 2], rows: Vec<VerdictRow>) -> Option<Content> {
    if rows.is_empty() {
        return None;
    }
    Some(Content::Verdicts { columns: columns.map(str::to_owned), rows })
}

/// The table of the cause's tests. A finding that is already in `quoted` is only cited.
/// Other findings are quoted and added to that set.
pub(super) fn list_tests(
    state: &State,
    cause: &Hypothesis,
    quoted: &mut BTreeSet<FindingId>,
) -> Option<Content> {
    let tests = cause.refuters.iter();
    let mut rows: Vec<VerdictRow> =
        tests.filter_map(|test| describe_test(state, cause, test, quoted)).collect();
    let is_question = |row: &VerdictRow| row.subject.0.ends_with('?');
    if !rows.iter().any(is_question) {
        return to_table([CONDITION, "Result"], rows);
    }
    // Without its condition, a refuting observation would read as a fact.
    for row in rows.iter_mut().filter(|row| !is_question(row)) {
        row.subject.0.insert_str(0, &format!("{CONDITION}: "));
    }
    to_table(["Test", "Result"], rows)
}

fn describe_test(
    state: &State,
    cause: &Hypothesis,
    test: &Refuter,
    quoted: &mut BTreeSet<FindingId>,
) -> Option<VerdictRow> {
    let question = state.questions.get(&test.question)?;
    let subject = Prose(single_line(&question.text));
    let Some(result) = choose_result(state, cause, test) else {
        let why = question.closed.as_ref().map(|(.., why)| single_line(why));
        let tag = Some(Tag::new("Not tested", TagTone::Doubtful));
        return Some(VerdictRow { subject, tag, reason: Prose(why.unwrap_or_default()) });
    };
    let mut observation = Observation::of_result(state, test, result);
    let outcome = test_result(state, cause, result);
    let is_repeated = observation.finding.is_some_and(|id| !quoted.insert(id));
    let has_survived = matches!(outcome, TestResult::Passed | TestResult::Consistent);
    if is_repeated && (!has_survived || state.is_first_edition()) {
        observation.text.clear();
    } else if is_repeated && !state.predates_editor() {
        // Beside a bare "Passed", the observation that would have refuted the cause reads as a fact.
        "This was not observed.".clone_into(&mut observation.text);
    }
    // Any later version quotes the dispute in an appendix.
    if let (TestResult::Disputed, Some(dispute)) = (outcome, state.dispute(test.question))
        && state.predates_editor()
    {
        let why = format!("**Disputed because:** {}", single_line(&dispute.text));
        observation.text = join_sentences([observation.text, why]);
    }
    let tag = match outcome {
        TestResult::Passed => Tag::new("Passed", TagTone::Good),
        TestResult::Consistent => Tag::new(outcome.label(), TagTone::Neutral),
        _ => Tag::new(outcome.label(), TagTone::Doubtful),
    };
    Some(VerdictRow { subject, tag: Some(tag), reason: Prose(observation.to_markdown(state)) })
}

/// Adds the findings that it gives as reasons to `quoted`.
pub(super) fn list_ruled_out(state: &State, quoted: &mut BTreeSet<FindingId>) -> Option<Content> {
    let refuted = state.list_hypotheses().filter(|other| is_disproved(state, other));
    let rows = refuted.map(|hypothesis| VerdictRow {
        subject: Prose(state_hypothesis(state, hypothesis)),
        tag: None,
        reason: Prose(explain_why_not(state, hypothesis, quoted)),
    });
    to_table(["Suspected cause", "Why not"], rows.collect())
}

/// Versions from before the editor listed a trigger among the other hypotheses instead.
pub(super) fn is_disproved(state: &State, hypothesis: &Hypothesis) -> bool {
    match state_of(state, hypothesis) {
        HypothesisState::Demoted => !state.predates_editor(),
        other => other == HypothesisState::Refuted,
    }
}

/// Every finding and failed test that rules the hypothesis out, and why it is only a trigger.
fn explain_why_not(
    state: &State,
    hypothesis: &Hypothesis,
    quoted: &mut BTreeSet<FindingId>,
) -> String {
    let findings = ruling_findings(state, hypothesis.id).into_iter();
    let mut observations: Vec<Observation> =
        findings.map(|finding| Observation::of_finding(state, finding)).collect();
    for test in &hypothesis.refuters {
        let mut results = test.looks.iter();
        let failure =
            results.rfind(|result| test_result(state, hypothesis, result) == TestResult::Failed);
        let (Some(failure), Some(question)) = (failure, state.questions.get(&test.question)) else {
            continue;
        };
        let mut observation = Observation::of_result(state, test, failure);
        if observation.text.is_empty() {
            let answer = if question.text.ends_with('?') { " Yes." } else { "" };
            observation.text = single_line(&question.text) + answer;
        }
        observations.push(observation);
    }
    let mut all = Observation::default();
    // One finding can both answer a test and be linked as a ruling.
    let mut given = BTreeSet::new();
    for observation in observations {
        if observation.finding.is_none_or(|id| given.insert(id)) {
            all.text = join_sentences([all.text, observation.text]);
        }
        all.evidence.extend(observation.evidence);
    }
    quoted.extend(given);
    if let Some((_, why)) = &hypothesis.demoted {
        all.text =
            join_sentences([all.text, format!("**Kept as a trigger:** {}", to_sentence(why))]);
    }
    all.to_markdown(state)
}

/// The hypotheses that were neither accepted nor disproved.
pub(super) fn list_undecided(state: &State) -> Option<Content> {
    let causes = explanations(state);
    let items = hypothesis_summaries(state).into_iter().filter_map(|summary| {
        let hypothesis =
            state.hypotheses.get(&summary.id).filter(|found| !is_disproved(state, found))?;
        let label = match (summary.status, causal_role(state, summary.id)) {
            (_, Some(CausalRole::SupersededBy(successor)))
                if !state.is_first_edition() && is_absorbed(state, hypothesis, successor) =>
            {
                return None;
            }
            (_, Some(role @ CausalRole::SupersededBy(_))) => role.label(),
            (status @ HypothesisStatus::TriggerOnly, _) => status.label(),
            _ if !is_still_open(state, &causes, hypothesis) => return None,
            (status, _) => status.label(),
        };
        let demotion = hypothesis.demoted.as_ref().map(|(_, why)| single_line(why));
        let claim = state_hypothesis(state, hypothesis) + &cite([hypothesis.id]);
        let reason = demotion.map(|why| format!(" **Why:** {why}")).unwrap_or_default();
        Some(format!("- **{label}:** {claim}{reason}"))
    });
    let list = items.collect::<Vec<_>>().join("\n");
    if list.is_empty() { None } else { Some(Content::Block(prose(list))) }
}

/// Whether the hypothesis has findings, and all of them are steps of `successor`. It was then a part
/// of that explanation rather than a rival.
fn is_absorbed(state: &State, hypothesis: &Hypothesis, successor: HypothesisId) -> bool {
    let in_steps = |id| state.steps(id).into_iter().filter_map(|step| step.finding);
    let support = supporting_findings(state, hypothesis).into_iter().map(|finding| finding.id);
    let own: BTreeSet<FindingId> = in_steps(hypothesis.id).chain(support).collect();
    !own.is_empty() && own.is_subset(&in_steps(successor).collect())
}
