//! Says where a question stands, verdict first.
//!
//! The verdict of a test is worded by what it means for the hypothesis. If Max answers "yes" to a
//! test of the hypothesis "Slow disk", the status is `Rules out “Slow disk”`. After Carla disputes that,
//! it is `Disputed by Carla`, with her reason and Max's answer, until the test is answered again.

use crate::chip::{ItemStatus, item_status};
use crate::hypothesis_standing::needs_answer;
use crate::item_title::quote_title;
use ledger::id::{HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::event::Observed;
use ledger::model::state::{Answer, Hypothesis, Question, RefuterTest, Stamp, State};
use ledger::rules::retraction_impact::RetractionImpact;
use ledger::rules::{CausalRole, HypothesisState, TestResult, causal_role, state_of, test_result};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionStatus {
    pub id: QuestionId,
    pub kind: StatusKind,
    pub label: String,
    /// Lines of plain text.
    pub details: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StatusKind {
    RulesOut,
    /// Not retracted.
    Stands,
    Inconclusive,
    Disputed,
    /// It needs no answer, because it was withdrawn or its hypothesis is ruled out.
    Withdrawn,
}

pub fn list_statuses(state: &State, names: &Names) -> Vec<QuestionStatus> {
    state.questions.values().filter_map(|question| find_status(state, names, question)).collect()
}

/// `None` unless the question is withdrawn, or is a test that has a result or no longer needs one.
pub fn find_status(state: &State, names: &Names, question: &Question) -> Option<QuestionStatus> {
    let build = |kind, label, details| QuestionStatus { id: question.id, kind, label, details };
    if state.is_withdrawn(question) {
        let reason = question.closed.iter().map(|(.., why)| one_line(why, usize::MAX)).collect();
        return Some(build(StatusKind::Withdrawn, "Withdrawn".to_owned(), reason));
    }
    let (hypothesis, results) = find_results(state, question)?;
    if state.is_open(question) && !needs_answer(state, question) {
        let reason = format!("{} is ruled out.", quote_title(state, hypothesis.id));
        return Some(build(StatusKind::Withdrawn, "Needs no answer".to_owned(), vec![reason]));
    }
    let latest = results.last()?;
    if let Some(dispute) = state.dispute(question.id)
        && latest.stamp.seq < dispute.stamp.seq
    {
        if question.closed.is_some() {
            return None;
        }
        let label = match names.0.get(&dispute.stamp.by) {
            Some(known) => format!("Disputed by {}", known.name),
            None => "Disputed".to_owned(),
        };
        let reason = format!("Reason: {}", one_line(&dispute.text, usize::MAX));
        let earlier = describe_earlier_answer(state, question, latest);
        return Some(build(StatusKind::Disputed, label, vec![reason, earlier]));
    }
    let result = test_result(state, hypothesis, latest);
    let kind = match result {
        TestResult::Failed => StatusKind::RulesOut,
        _ if is_superseded(state, hypothesis.id) => StatusKind::Inconclusive,
        TestResult::Passed | TestResult::Consistent => StatusKind::Stands,
        _ => StatusKind::Inconclusive,
    };
    let mut details = Vec::new();
    if question.answers.last().is_some_and(Answer::is_statement) {
        details.push("The answer is a statement, without evidence.".to_owned());
    }
    if kind == StatusKind::Stands && state_of(state, hypothesis) == HypothesisState::Refuted {
        details.push("Other evidence rules this hypothesis out.".to_owned());
    }
    Some(build(kind, describe_verdict(state, result, hypothesis.id), details))
}

/// The verdict of each answer to a test, oldest first. Empty for another question.
pub fn list_verdicts(state: &State, id: QuestionId) -> Vec<String> {
    let Some(question) = state.questions.get(&id) else { return Vec::new() };
    let Some((hypothesis, results)) = find_results(state, question) else { return Vec::new() };
    let describe = |answer: &Answer| {
        // A result is recorded right after its answer.
        let result = results.iter().find(|result| result.stamp.seq > answer.stamp.seq);
        let result = result.map(|result| test_result(state, hypothesis, result));
        describe_verdict(state, result.unwrap_or(TestResult::Inconclusive), hypothesis.id)
    };
    question.answers.iter().map(describe).collect()
}

fn describe_verdict(state: &State, result: TestResult, id: HypothesisId) -> String {
    let title = quote_title(state, id);
    match result {
        TestResult::Failed => format!("Rules out {title}"),
        TestResult::Passed | TestResult::Consistent if is_superseded(state, id) => {
            format!("Does not count, because {title} was superseded")
        }
        TestResult::Passed => format!("{title} passed this test"),
        TestResult::Consistent => format!("Fits {title}, on evidence from before it was written"),
        TestResult::NeedsControl => format!("Inconclusive for {title}: needs a control query"),
        TestResult::Inconclusive => format!("Inconclusive for {title}"),
        TestResult::Disputed => format!("Disputed, so it does not count for or against {title}"),
        TestResult::EvidenceRetracted => format!("Inconclusive for {title}: evidence retracted"),
    }
}

/// A test stays with a superseded hypothesis, whose successor may have nearly the same words.
fn is_superseded(state: &State, id: HypothesisId) -> bool {
    matches!(causal_role(state, id), Some(CausalRole::SupersededBy(_)))
}

fn describe_earlier_answer(state: &State, question: &Question, result: &RefuterTest) -> String {
    let verdict = match result.observed {
        Observed::Yes => "ruled the hypothesis out",
        Observed::No => "agreed with the hypothesis",
        Observed::CantTell => "inconclusive",
    };
    match question.answers.last() {
        Some(answer) => format!("Earlier answer ({verdict}): {}", describe_answer(state, answer)),
        None => format!("Earlier answer: {verdict}"),
    }
}

/// The whole answer as plain text. One without words names its evidence.
pub(super) fn describe_answer(state: &State, answer: &Answer) -> String {
    if let Some(finding) = answer.finding.and_then(|id| state.findings.get(&id)) {
        let flag = match item_status(state, &RetractionImpact::of(state), finding.id.into()) {
            ItemStatus::Fallen => " (retracted)",
            ItemStatus::CitesFallen => " (depends on a retracted claim)",
            _ => "",
        };
        return one_line(&finding.text, usize::MAX) + flag;
    }
    if answer.text.is_empty() {
        let evidence: Vec<String> = answer.evidence.iter().map(ToString::to_string).collect();
        return format!("See {}.", evidence.join(", "));
    }
    one_line(&answer.text, usize::MAX)
}

/// The event that last sent the question to whoever has it: its asking, assignment or dispute.
pub(super) fn find_request<'a>(state: &'a State, question: &'a Question) -> &'a Stamp {
    let assigned = state.find_assignment(question).map(|assignment| &assignment.stamp);
    let disputed = state.dispute(question.id).map(|dispute| &dispute.stamp);
    assigned.into_iter().chain(disputed).max_by_key(|stamp| stamp.seq).unwrap_or(&question.asked)
}

/// The hypothesis that a question tests, and the results so far, oldest first.
pub(super) fn find_results<'a>(
    state: &'a State,
    question: &Question,
) -> Option<(&'a Hypothesis, &'a [RefuterTest])> {
    let hypothesis: &Hypothesis = state.hypotheses.get(&question.refutes?)?;
    let test = hypothesis.refuters.iter().find(|test| test.question == question.id)?;
    Some((hypothesis, &test.looks))
}
