//! Views of questions and their answers.

use crate::chip::Chips;
use crate::context::{ReferencedIds, ViewContext};
use crate::hypothesis_standing::needs_answer;
use crate::parts::{Attribution, EvidenceLine, Person, StreamLink};
use crate::stream::{Chain, chains};
use evidence::time::Window;
use ledger::id::{ActorId, FindingId, HypothesisId, QuestionId};
use ledger::model::actor::Names;
use ledger::model::event::QuestionEnd;
use ledger::model::state::{Answer, Question, State};
use ledger::text::Prose;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionRow {
    pub id: QuestionId,
    pub stream: StreamLink,
    pub text: Prose,
    /// `None` means the incident's window.
    pub window: Option<Window>,
    pub component: Option<String>,
    pub metric: Option<String>,
    /// The pass number, starting at 1; 0 before the first pass.
    pub pass: u32,
    pub asked: Attribution,
    /// The person whom somebody asked by name.
    pub assignee: Option<Person>,
    /// Whether the viewer is to answer it.
    pub is_mine: bool,
    /// Whether it waits for an answer, and the viewer may take it if they can write.
    pub can_take: bool,
    /// Whether its latest answer is only somebody's word.
    pub has_statement: bool,
    /// When it was first viewed by whoever is to answer it.
    pub seen: Option<Attribution>,
    /// Who is working on it.
    pub taken: Option<Attribution>,
    pub refutes: Option<HypothesisId>,
    /// The answer that each hypothesis predicts.
    pub expected: Vec<(HypothesisId, String)>,
    pub state: QuestionState,
}

impl QuestionRow {
    pub fn is_closed(&self) -> bool {
        matches!(self.state, QuestionState::Closed { .. })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuestionState {
    Unseen,
    Seen,
    Taken,
    /// Answered but not yet closed.
    Answered {
        finding: Option<FindingId>,
    },
    Closed {
        how: QuestionEnd,
        /// May be empty if the question was answered.
        why: String,
        by: Attribution,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerView {
    pub by: Attribution,
    pub finding: Option<FindingId>,
    /// Empty if the answer is a finding.
    pub text: Prose,
    pub evidence: Vec<EvidenceLine>,
    /// Whether it is only its author's word.
    pub is_statement: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionPage {
    pub row: QuestionRow,
    /// Answers, oldest first.
    pub answers: Vec<AnswerView>,
    /// The query attempts for this question.
    pub chain: Option<Chain>,
    pub chips: Chips,
}

pub fn question_page(
    state: &State,
    names: &Names,
    viewer: &ActorId,
    id: QuestionId,
) -> Option<QuestionPage> {
    let context = ViewContext::new(state, names, viewer);
    let question = state.questions.get(&id)?;
    let row = question_row(&context, question);
    let answers: Vec<AnswerView> = question
        .answers
        .iter()
        .map(|answer| AnswerView {
            by: context.attribution(&answer.stamp),
            finding: answer.finding,
            text: Prose(answer.text.clone()),
            evidence: answer
                .evidence
                .iter()
                .filter_map(|evidence| context.evidence_line(*evidence, None))
                .collect(),
            is_statement: answer.is_statement(),
        })
        .collect();
    let mut referenced = ReferencedIds::default();
    referenced.text(&row.text);
    referenced.ids(&row.refutes.into_iter().collect::<Vec<_>>());
    referenced.ids(&row.expected.iter().map(|(id, _)| *id).collect::<Vec<_>>());
    for answer in &answers {
        referenced.text(&answer.text);
        referenced.ids(&answer.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
        referenced.ids(&answer.finding.into_iter().collect::<Vec<_>>());
    }
    let chain = chains(&context, |_, question| question == Some(id))
        .into_iter()
        .find(|chain| chain.question == Some(id));
    for run in chain.iter().flat_map(|chain| chain.earlier.iter().chain([&chain.latest])) {
        referenced.ids(run.id.as_slice());
    }
    Some(QuestionPage { row, answers, chain, chips: context.chips(&referenced) })
}

/// Whether the question waits for an answer, is not taken, and was not put to somebody else by name.
pub(super) fn can_take(state: &State, question: &Question, viewer: &ActorId) -> bool {
    needs_answer(state, question)
        && state.find_taking(question).is_none()
        && state.find_personal_answerer(question).is_none_or(|person| person == viewer)
}

pub(super) fn question_row(context: &ViewContext<'_>, question: &Question) -> QuestionRow {
    let taken = context.state.find_taking(question);
    let request = context.state.find_assignment(question).filter(|found| !found.is_taken());
    let state = match (
        &question.closed,
        question.answers.last().filter(|_| !context.state.is_open(question)),
    ) {
        (Some((stamp, how, why)), _) => {
            QuestionState::Closed { how: *how, why: why.clone(), by: context.attribution(stamp) }
        }
        (None, Some(answer)) => QuestionState::Answered { finding: answer.finding },
        (None, None) if taken.is_some() => QuestionState::Taken,
        (None, None) if question.seen.is_some() => QuestionState::Seen,
        (None, None) => QuestionState::Unseen,
    };
    QuestionRow {
        id: question.id,
        stream: context.stream_link(&question.stream),
        text: Prose(question.text.clone()),
        window: question.window,
        component: question.component.clone(),
        metric: question.metric.clone(),
        pass: question.pass,
        asked: context.attribution(&question.asked),
        assignee: request.map(|request| context.person(&request.person)),
        is_mine: context.state.find_answerer(question) == Some(context.viewer),
        can_take: can_take(context.state, question, context.viewer),
        has_statement: question.answers.last().is_some_and(Answer::is_statement),
        seen: question.seen.as_ref().map(|stamp| context.attribution(stamp)),
        taken: taken.map(|stamp| context.attribution(stamp)),
        refutes: question.refutes,
        expected: question.expected.iter().map(|(id, answer)| (*id, answer.clone())).collect(),
        state,
    }
}
