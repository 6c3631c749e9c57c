//! Views of questions and their answers.

use crate::actor::Names;
use crate::event::QuestionEnd;
use crate::id::{ActorId, FindingId, HypothesisId, QuestionId};
use crate::state::{Question, State};
use crate::text::Prose;
use crate::view::chip::Chips;
use crate::view::look::{Look, Wanted};
use crate::view::parts::{By, EvidenceLine, StreamLink};
use crate::view::stream::{Chain, chains};
use evidence::time::Window;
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
    pub asked: By,
    /// When the stream first viewed it.
    pub seen: Option<By>,
    /// Who is working on it.
    pub taken: Option<By>,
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
        by: By,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswerView {
    pub by: By,
    pub finding: Option<FindingId>,
    /// Empty if the answer is a finding.
    pub text: Prose,
    pub evidence: Vec<EvidenceLine>,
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

pub fn question_page(state: &State, names: &Names, who: &ActorId, id: QuestionId) -> Option<QuestionPage> {
    let look = Look::at(state, names, who);
    let question = state.questions.get(&id)?;
    let row = question_row(&look, question);
    let answers: Vec<AnswerView> = question
        .answers
        .iter()
        .map(|answer| AnswerView {
            by: look.by(&answer.stamp),
            finding: answer.finding,
            text: Prose(answer.text.clone()),
            evidence: answer.evidence.iter().filter_map(|evidence| look.evidence_line(*evidence, None)).collect(),
        })
        .collect();
    let mut wanted = Wanted::default();
    wanted.text(&row.text);
    wanted.ids(&row.refutes.into_iter().collect::<Vec<_>>());
    wanted.ids(&row.expected.iter().map(|(id, _)| *id).collect::<Vec<_>>());
    for answer in &answers {
        wanted.text(&answer.text);
        wanted.ids(&answer.evidence.iter().map(|line| line.id).collect::<Vec<_>>());
        wanted.ids(&answer.finding.into_iter().collect::<Vec<_>>());
    }
    let chain = chains(&look, |_, question| question == Some(id)).into_iter().find(|chain| chain.question == Some(id));
    Some(QuestionPage { row, answers, chain, chips: look.chips(&wanted) })
}

pub(super) fn question_row(look: &Look<'_>, question: &Question) -> QuestionRow {
    let state = match (&question.closed, question.answers.last()) {
        (Some((stamp, how, why)), _) => QuestionState::Closed { how: *how, why: why.clone(), by: look.by(stamp) },
        (None, Some(answer)) => QuestionState::Answered { finding: answer.finding },
        (None, None) if question.taken.is_some() => QuestionState::Taken,
        (None, None) if question.seen.is_some() => QuestionState::Seen,
        (None, None) => QuestionState::Unseen,
    };
    QuestionRow {
        id: question.id,
        stream: look.stream_link(&question.stream),
        text: Prose(question.text.clone()),
        window: question.window,
        component: question.component.clone(),
        metric: question.metric.clone(),
        pass: question.pass,
        asked: look.by(&question.asked),
        seen: question.seen.as_ref().map(|stamp| look.by(stamp)),
        taken: question.taken.as_ref().map(|stamp| look.by(stamp)),
        refutes: question.refutes,
        expected: question.expected.iter().map(|(id, answer)| (*id, answer.clone())).collect(),
        state,
    }
}
