//! The table of hypotheses: what speaks for each, what speaks against it, and who checks next.
//!
//! A test or a prediction that has a clear result is an [`Argument`]. Until then it is an
//! [`OpenTest`].

use crate::context::ViewContext;
use crate::finding_uses::{OtherFinding, list_other_findings};
use crate::hypothesis_board::hypothesis_summaries;
use crate::hypothesis_standing::Standing;
use crate::parts::count;
use crate::question::can_take;
use crate::question_status::{describe_answer, find_request};
use evidence::time::Micros;
use ledger::id::{ActorId, AnyId, EvidenceId, FindingId, HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::event::Score;
use ledger::model::state::{
    Answer, Finding, Hypothesis, Prediction, Question, Refuter, RefuterTest, State,
};
use ledger::rules::steps::rows::list_shown_steps;
use ledger::rules::{self, HypothesisState, TestResult};
use ledger::text::{Prose, citations, one_line, skip_cited_lines};
use serde::{Deserialize, Serialize};

/// More support than this would push the other rows off the screen.
const MAX_UNFOLDED: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HypothesisTable {
    /// Root causes come first, and the hypotheses that are ruled out come last.
    pub rows: Vec<TableRow>,
    /// The predictions without a result that name no hypothesis.
    pub other_tests: Vec<OpenTest>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableRow {
    pub id: HypothesisId,
    pub standing: Standing,
    pub passed_tests: u32,
    pub supporting: Vec<Argument>,
    pub opposing: Vec<Argument>,
    /// Empty if the hypothesis is ruled out.
    pub open_tests: Vec<OpenTest>,
    /// Whether it has the support that a root cause needs, and nothing contradicts it.
    pub is_supported: bool,
    /// Whether it is supported, or could be by findings that have no meaning yet.
    pub can_be_marked: bool,
    /// The microseconds from its first mention until it was ruled out, superseded or retracted.
    pub stood_us: Option<i64>,
}

impl TableRow {
    /// Whether somebody has said what would prove it wrong, and that test has passed or is open.
    pub fn has_test(&self) -> bool {
        self.passed_tests > 0 || self.open_tests.iter().any(|test| test.checker.is_some())
    }
}

/// A finding, a result or a reason that speaks for or against a hypothesis.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Argument {
    pub text: Prose,
    /// How it bears on the hypothesis, such as `Cause` or `Passed the test`.
    pub label: Option<String>,
    pub finding: Option<FindingId>,
    /// The evidence of a result that is no finding.
    pub evidence: Vec<EvidenceId>,
    /// The test whose result it is.
    pub test: Option<QuestionId>,
    /// What the test looked for, or what was predicted.
    pub condition: Option<Condition>,
    /// Why it does not count.
    pub flaw: Option<String>,
    pub retracted_at: Option<Micros>,
    /// Whether it is shown only on request.
    pub is_folded: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    /// The question or the prediction.
    pub id: AnyId,
    /// The words that introduce the text, such as `Wrong if`.
    pub lead_in: String,
    pub text: Prose,
}

/// A test or a prediction that has no clear result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenTest {
    pub condition: Condition,
    /// Why its last result decided nothing, as plain text.
    pub remark: Option<String>,
    /// `None` if it awaits no answer, because it was closed or its result was inconclusive.
    pub checker: Option<Checker>,
    pub accepts_result: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checker {
    /// Such as `Max is checking` or `Waiting for Max (Metrics)`.
    pub text: String,
    pub since: Micros,
    /// Whether the viewer may take the test, if they can write.
    pub can_take: bool,
}

pub fn hypothesis_table(state: &State, names: &Names, viewer: &ActorId) -> HypothesisTable {
    let context = ViewContext::new(state, names, viewer);
    let summaries = hypothesis_summaries(state);
    let hypotheses = summaries.iter().filter_map(|summary| state.hypotheses.get(&summary.id));
    let has_unused_findings = list_other_findings(state).iter().any(OtherFinding::is_unused);
    let mut rows: Vec<_> =
        hypotheses.map(|found| build_row(&context, found, has_unused_findings)).collect();
    rows.sort_by_key(|row| {
        (row.standing != Standing::RootCause, row.standing == Standing::RuledOut)
    });
    let other_tests = (state.predictions.values())
        .filter(|found| found.hypothesis.is_none() && rules::score_of(state, found).is_none())
        .map(|prediction| await_prediction(&context, prediction))
        .collect();
    HypothesisTable { rows, other_tests }
}

/// The words before the text of a test, which may be a statement or a question.
pub fn introduce_condition(text: &str) -> &'static str {
    if text.trim_end().ends_with('?') { "Wrong if the answer is yes" } else { "Wrong if" }
}

fn build_row(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    has_unused_findings: bool,
) -> TableRow {
    let (state, id) = (context.state, hypothesis.id);
    let dismissed = rules::find_dismissal(state, hypothesis).map(|dismissal| dismissal.stamp);
    let ended = dismissed.or(hypothesis.demoted.as_ref().map(|(stamp, _)| stamp));
    let computed = rules::state_of(state, hypothesis);
    let is_supported = matches!(computed, HypothesisState::Surviving(_));
    let mut row = TableRow {
        id,
        standing: Standing::of(state, id),
        passed_tests: count(rules::passed_tests(state, hypothesis)),
        supporting: Vec::new(),
        opposing: Vec::new(),
        open_tests: Vec::new(),
        is_supported,
        can_be_marked: is_supported
            || has_unused_findings && computed != HypothesisState::Contradicted,
        stood_us: ended.map(|stamp| stamp.at.0.saturating_sub(hypothesis.noted.at.0)),
    };
    for test in &hypothesis.refuters {
        add_test(context, hypothesis, test, &mut row);
    }
    for prediction in state.predictions.values().filter(|found| found.hypothesis == Some(id)) {
        add_prediction(context, prediction, &mut row);
    }
    add_findings(state, hypothesis, &mut row);
    add_reasons(state, hypothesis, &mut row);
    fold_support(state, &mut row.supporting);
    if row.standing == Standing::RuledOut {
        row.open_tests.clear();
    }
    row
}

fn add_test(
    context: &ViewContext<'_>,
    hypothesis: &Hypothesis,
    test: &Refuter,
    row: &mut TableRow,
) {
    let state = context.state;
    let Some(question) = state.questions.get(&test.question) else { return };
    let condition = Condition {
        id: question.id.into(),
        lead_in: introduce_condition(&question.text).to_owned(),
        text: Prose(question.text.clone()),
    };
    let judge = |result: &RefuterTest| rules::test_result(state, hypothesis, result);
    // A test that was repeated counts with the result that decides the most.
    let decisive = [TestResult::Failed, TestResult::Passed, TestResult::Consistent]
        .into_iter()
        .find_map(|worth| test.looks.iter().rfind(|result| judge(result) == worth));
    let Some(result) = decisive else {
        row.open_tests.push(OpenTest {
            condition,
            remark: explain_undecided(context, question, test.looks.last().map(judge)),
            checker: state.is_open(question).then(|| find_checker(context, question)),
            accepts_result: question.closed.is_none(),
        });
        return;
    };
    let answer = quote_answer(state, question, result);
    // Beside an answer that agrees, the test would read as its negation.
    let needs_condition = judge(result) == TestResult::Failed || answer.text.0.is_empty();
    let (side, label) = match judge(result) {
        TestResult::Failed => (&mut row.opposing, "Failed a test"),
        TestResult::Passed => (&mut row.supporting, "Passed a test"),
        _ => (&mut row.supporting, "Older than the hypothesis, so not a passed test"),
    };
    side.push(Argument {
        label: Some(label.to_owned()),
        test: Some(question.id),
        condition: needs_condition.then_some(condition),
        ..answer
    });
}

fn quote_answer(state: &State, question: &Question, result: &RefuterTest) -> Argument {
    // A result is recorded right after its answer.
    let answer = question.answers.iter().rfind(|answer| answer.stamp.seq < result.stamp.seq);
    match answer.and_then(|answer| state.findings.get(&answer.finding?)) {
        // The result rests on the evidence, so it counts whatever became of the finding.
        Some(finding) => Argument { flaw: None, ..quote_finding(state, finding) },
        None => Argument {
            text: Prose(answer.map(|answer| answer.text.clone()).unwrap_or_default()),
            evidence: result.evidence.clone(),
            ..Argument::default()
        },
    }
}

fn explain_undecided(
    context: &ViewContext<'_>,
    question: &Question,
    last: Option<TestResult>,
) -> Option<String> {
    let state = context.state;
    let closure = question.closed.as_ref().map(|(.., why)| one_line(why, usize::MAX));
    let quote = |answer: &Answer| {
        let text = describe_answer(state, answer);
        if answer.is_statement() {
            format!(
                "{text} (stated by {}, without evidence)",
                context.person(&answer.stamp.by).name
            )
        } else {
            text
        }
    };
    let (verdict, reason) = match last {
        None if state.is_withdrawn(question) => ("Withdrawn", closure),
        None => ("Closed without a result", Some(closure?)),
        Some(result @ TestResult::Disputed) => {
            let dispute = state.dispute(question.id);
            (result.label(), dispute.map(|dispute| one_line(&dispute.text, usize::MAX)))
        }
        Some(result @ TestResult::EvidenceRetracted) => (result.label(), None),
        Some(result) => (result.label(), question.answers.last().map(quote)),
    };
    Some(join_reason(verdict, &reason.unwrap_or_default()))
}

fn join_reason(verdict: &str, reason: &str) -> String {
    if reason.is_empty() { verdict.to_owned() } else { format!("{verdict}: {reason}") }
}

pub(super) fn find_checker(context: &ViewContext<'_>, question: &Question) -> Checker {
    let state = context.state;
    let name = |person: &ActorId| context.person(person).name;
    let stream = context.stream_link(&question.stream).name;
    let taken = state.find_taking(question);
    let text = match (state.find_personal_answerer(question), state.find_answerer(question)) {
        (Some(person), _) if taken.is_some() => format!("{} is checking", name(person)),
        (Some(person), _) => format!("Waiting for {}", name(person)),
        (None, Some(owner)) => format!("Waiting for {} ({stream})", name(owner)),
        (None, None) => format!("Waiting for {stream}, which has no owner"),
    };
    let since = taken.unwrap_or_else(|| find_request(state, question)).at;
    Checker { text, since, can_take: can_take(state, question, context.viewer) }
}

fn add_prediction(context: &ViewContext<'_>, prediction: &Prediction, row: &mut TableRow) {
    let state = context.state;
    let open = await_prediction(context, prediction);
    let Some(scored) = rules::score_of(state, prediction) else {
        row.open_tests.push(open);
        return;
    };
    let (side, label) = match scored.score {
        Score::Hit => (&mut row.supporting, "As expected"),
        Score::Miss => (&mut row.opposing, "Not as expected"),
        Score::NotDecidable => {
            let remark = Some(join_reason("Inconclusive", &one_line(&scored.why, usize::MAX)));
            row.open_tests.push(OpenTest { remark, checker: None, ..open });
            return;
        }
    };
    let is_known = scored.score == Score::Hit && rules::already_seen(state, prediction).is_some();
    side.push(Argument {
        text: Prose(scored.why.clone()),
        label: Some(label.to_owned()),
        evidence: scored.evidence.clone(),
        condition: Some(open.condition),
        flaw: is_known.then(|| "The result was already known.".to_owned()),
        ..Argument::default()
    });
}

fn await_prediction(context: &ViewContext<'_>, prediction: &Prediction) -> OpenTest {
    let author = context.person(&prediction.sealed.by).name;
    let stream = context.stream_link(&prediction.stream).name;
    OpenTest {
        condition: Condition {
            id: prediction.id.into(),
            lead_in: format!("Expected by {author}"),
            text: Prose(context.state.describe_prediction(prediction)),
        },
        remark: None,
        checker: Some(Checker {
            text: format!("Waiting for a result from {stream}"),
            since: prediction.sealed.at,
            can_take: false,
        }),
        accepts_result: true,
    }
}

/// Adds the findings of its steps, those that were linked to it, and those that its text cites,
/// or that of a hypothesis which it absorbed.
fn add_findings(state: &State, hypothesis: &Hypothesis, row: &mut TableRow) {
    for step in list_shown_steps(state, hypothesis.id) {
        if let Some(finding) = step.finding.and_then(|id| state.findings.get(&id)) {
            let label = Some(step.role.label().to_owned());
            add_once(&mut row.supporting, Argument { label, ..quote_finding(state, finding) });
        }
    }
    for link in rules::list_links(state, hypothesis.id) {
        let mut argument = quote_finding(state, link.finding);
        if let Some(dispute) = link.dispute {
            let reason = one_line(&dispute.text, usize::MAX);
            argument.flaw.get_or_insert(format!("The hypothesis was reopened: {reason}"));
        }
        add_once(if link.rules_out { &mut row.opposing } else { &mut row.supporting }, argument);
    }
    let absorbed = state.list_all_absorbed(hypothesis.id);
    let absorbed = absorbed.iter().filter_map(|id| state.hypotheses.get(id));
    for source in std::iter::once(hypothesis).chain(absorbed.map(|found| &**found)) {
        add_cited_findings(state, source, row);
    }
}

fn add_cited_findings(state: &State, hypothesis: &Hypothesis, row: &mut TableRow) {
    // The reason for a demotion adds citations too, and those speak against the hypothesis.
    let in_text = citations(&hypothesis.text);
    for cite in hypothesis.cites.iter().filter(|cite| cite.is_evidential()) {
        if let AnyId::FindingId(id) = cite.id
            && in_text.iter().any(|(cited, _)| *cited == cite.id)
            && row.opposing.iter().all(|argument| argument.finding != Some(id))
            && let Some(finding) = state.findings.get(&id)
        {
            add_once(&mut row.supporting, quote_finding(state, finding));
        }
    }
}

fn add_once(side: &mut Vec<Argument>, argument: Argument) {
    if side.iter().all(|listed| listed.finding != argument.finding) {
        side.push(argument);
    }
}

fn quote_finding(state: &State, finding: &Finding) -> Argument {
    let retracted_at = state.retraction_of(finding.id).map(|retraction| retraction.stamp.at);
    let flaw = rules::find_flaw(state, finding).filter(|_| retracted_at.is_none());
    Argument {
        text: Prose(skip_cited_lines(&finding.text).to_owned()),
        finding: Some(finding.id),
        flaw: flaw.map(str::to_owned),
        retracted_at,
        ..Argument::default()
    }
}

/// Support that is in doubt stays in view, and so does a single entry, whose fold would save nothing.
fn fold_support(state: &State, supporting: &mut [Argument]) {
    if supporting.len() <= MAX_UNFOLDED + 1 {
        return;
    }
    let is_contradicted = |id: FindingId| {
        let mut all = state.contradictions.values();
        all.any(|found| found.explained.is_none() && found.sides.contains(&id.into()))
    };
    for argument in supporting.iter_mut().skip(MAX_UNFOLDED) {
        argument.is_folded = argument.retracted_at.is_none()
            && argument.flaw.is_none()
            && !argument.finding.is_some_and(is_contradicted);
    }
}

/// Adds the reasons for which it was retracted, or marked as only a trigger.
fn add_reasons(state: &State, hypothesis: &Hypothesis, row: &mut TableRow) {
    if let Some((_, why)) = &hypothesis.demoted {
        row.opposing.push(Argument { text: Prose(why.clone()), ..Argument::default() });
    }
    if let Some(retraction) = state.retraction_of(hypothesis.id) {
        row.opposing.push(Argument {
            text: Prose(retraction.why.clone()),
            evidence: retraction.killed_by.clone(),
            ..Argument::default()
        });
    }
}
