//! Questions and their answers.

use crate::id::{ActorId, EvidenceId, FindingId, HypothesisId, QuestionId, StreamKey};
use crate::model::event::{Cite, QuestionEnd};
use crate::model::state::{Assignment, AuthoredText, Stamp, State};
use crate::model::synopsis::Synopsis;
use crate::model::wording::{Row, Wording, field_row, item_row};
use crate::replay::apply::links::link;
use crate::replay::apply::{Touched, ensure_new, get_mut, sign_text};
use evidence::time::Window;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) mod answers;
pub(crate) mod assignee;
pub(crate) mod broad_question;
pub mod commands;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum QuestionEvent {
    Asked {
        question: QuestionId,
        stream: StreamKey,
        text: String,
        /// Defaults to the incident's window.
        window: Option<Window>,
        component: Option<String>,
        metric: Option<String>,
        /// The current pass, or 0 before the first.
        pass: u32,
    },
    /// Whoever is to answer viewed the question.
    Seen {
        question: QuestionId,
    },
    /// The actor started working on the question.
    Taken {
        question: QuestionId,
    },
    Reassigned {
        question: QuestionId,
        stream: StreamKey,
    },
    /// Names the person who is to answer, in place of the stream's owner. Someone who names
    /// themselves takes the question. `None` returns it to its stream.
    Assigned {
        question: QuestionId,
        to: Option<ActorId>,
    },
    /// The query, window, timing and value of the answer come from its evidence.
    Answered {
        question: QuestionId,
        finding: Option<FindingId>,
        evidence: Vec<EvidenceId>,
        /// The answer as free text, if there is no finding.
        text: String,
    },
    Closed {
        question: QuestionId,
        how: QuestionEnd,
        /// Required unless the question was answered.
        why: String,
    },
    /// Follows [`Self::Closed`] if the question needs no answer any more.
    Withdrawn {
        question: QuestionId,
    },
    /// Rejects the results that a test has so far, and reopens it.
    Disputed {
        question: QuestionId,
        /// An empty reason clears the dispute.
        why: String,
        cites: Vec<Cite>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Question {
    pub id: QuestionId,
    pub stream: StreamKey,
    pub text: String,
    /// Defaults to the incident's window.
    pub window: Option<Window>,
    /// Given by the author or derived from the evidence.
    pub component: Option<String>,
    /// Given by the author or derived from the evidence.
    pub metric: Option<String>,
    pub pass: u32,
    pub asked: Stamp,
    /// The latest assignment. [`State::find_assignment`] tells whether it still holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub assignment: Option<Assignment>,
    /// When it was first viewed by whoever is to answer it.
    pub seen: Option<Stamp>,
    /// Who took it, and when. [`State::find_taking`] tells whether they still have it.
    pub taken: Option<Stamp>,
    /// Oldest first.
    pub answers: Vec<Answer>,
    /// Set if the question is a refuter.
    pub refutes: Option<HypothesisId>,
    /// The answer that each hypothesis predicts.
    pub expected: BTreeMap<HypothesisId, String>,
    /// The resolution and reason.
    pub closed: Option<(Stamp, QuestionEnd, String)>,
    /// The latest withdrawal. See [`State::is_withdrawn`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub withdrawn: Option<Stamp>,
    /// The latest dispute of a test.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dispute: Option<Arc<AuthoredText>>,
    /// The disputes that later ones replaced, oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier_disputes: Vec<Arc<AuthoredText>>,
}

impl Question {
    /// Leaves out each text that its author corrected by answering again with the same evidence.
    pub fn current_answers(&self) -> impl Iterator<Item = &Answer> {
        let corrects = |later: &Answer, answer: &Answer| {
            later.stamp.seq > answer.stamp.seq
                && later.stamp.by == answer.stamp.by
                && answer.evidence.iter().all(|id| later.evidence.contains(id))
        };
        self.answers.iter().filter(move |answer| {
            answer.finding.is_some() || !self.answers.iter().any(|later| corrects(later, answer))
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    pub stamp: Stamp,
    pub finding: Option<FindingId>,
    pub evidence: Vec<EvidenceId>,
    pub text: String,
}

impl Answer {
    /// Whether it is only its author's word, with neither a finding nor evidence behind it.
    pub fn is_statement(&self) -> bool {
        self.finding.is_none() && self.evidence.is_empty()
    }
}

impl State {
    /// The latest dispute of a test. It covers the results recorded before it.
    pub fn dispute(&self, test: QuestionId) -> Option<&AuthoredText> {
        self.questions.get(&test)?.dispute.as_deref()
    }

    /// Whether a question was closed because it needs no answer. A later dispute undoes that.
    pub fn is_withdrawn(&self, question: &Question) -> bool {
        let closed = question.closed.as_ref().map(|(stamp, ..)| stamp);
        closed.zip(question.withdrawn.as_ref()).is_some_and(|(closed, mark)| closed.seq < mark.seq)
    }

    /// Whether a question awaits an answer: it is not closed, and has none that is undisputed.
    pub fn is_open(&self, question: &Question) -> bool {
        let is_disputed = |seq| self.dispute(question.id).is_some_and(|by| seq < by.stamp.seq);
        question.closed.is_none()
            && question.answers.last().is_none_or(|answer| is_disputed(answer.stamp.seq))
    }
}

impl QuestionEvent {
    pub(crate) fn synopsis(&self) -> Synopsis<'_> {
        match self {
            Self::Asked { question, text, component, metric, .. } => Synopsis::creating(*question)
                .searching(text)
                .searching_all(component.iter().chain(metric)),
            Self::Seen { question } => Synopsis::of(*question).unprinted(),
            Self::Taken { question } => Synopsis::of(*question),
            Self::Reassigned { question, stream } => {
                Synopsis::of(*question).replacing("stream", stream)
            }
            Self::Assigned { question, .. } => {
                Synopsis::of(*question).replacing_unquoted("assignee")
            }
            Self::Answered { question, text, .. } | Self::Closed { question, why: text, .. } => {
                Synopsis::of(*question).searching(text)
            }
            Self::Withdrawn { question } => Synopsis::of(*question).editing("withdrawal", "yes"),
            Self::Disputed { question, why, cites } => {
                Synopsis::of(*question).searching(why).citing(cites).editing("dispute", why)
            }
        }
    }

    pub(crate) fn describe(&self, wording: &Wording<'_>) -> Option<Row> {
        match self {
            Self::Asked { question, stream, text, .. } => {
                item_row(*question, format!("asked of {}", wording.stream(stream)), text)
            }
            Self::Taken { question } => item_row(*question, "taken", ""),
            Self::Reassigned { question, stream } => {
                item_row(*question, format!("sent to {}", wording.stream(stream)), "")
            }
            Self::Assigned { question, to: Some(person) } => {
                item_row(*question, format!("assigned to {}", wording.person(person)), "")
            }
            Self::Assigned { question, to: None } => item_row(*question, "assignee cleared", ""),
            Self::Answered { question, finding: None, evidence, text } if evidence.is_empty() => {
                item_row(*question, "answered without evidence", text)
            }
            Self::Answered { question, finding, text, .. } => {
                let answer = finding.map_or_else(|| text.clone(), |finding| finding.to_string());
                item_row(*question, "answered", &answer)
            }
            Self::Closed { question, how, why } => {
                let label = match how {
                    QuestionEnd::Answered => "closed, answered",
                    QuestionEnd::Unproven => "closed, nothing proven",
                    QuestionEnd::CouldNotLook => "closed, could not be checked",
                };
                item_row(*question, label, why)
            }
            Self::Withdrawn { question } => item_row(*question, "withdrawal set", "yes"),
            Self::Disputed { question, why, .. } if why.is_empty() => {
                field_row(Some((*question).into()), "dispute", why)
            }
            Self::Disputed { question, why, .. } => item_row(*question, "disputed", why),
            Self::Seen { .. } => None,
        }
    }
}

pub(crate) fn apply(
    state: &mut State,
    stamp: &Stamp,
    event: &QuestionEvent,
) -> Result<Touched, String> {
    match event {
        QuestionEvent::Asked { question, stream, text, window, component, metric, pass } => {
            ensure_new(&state.questions, question)?;
            let asked = Question {
                id: *question,
                stream: stream.clone(),
                text: text.clone(),
                window: *window,
                component: component.clone(),
                metric: metric.clone(),
                pass: *pass,
                asked: stamp.clone(),
                assignment: None,
                seen: None,
                taken: None,
                answers: Vec::new(),
                refutes: None,
                expected: BTreeMap::new(),
                closed: None,
                withdrawn: None,
                dispute: None,
                earlier_disputes: Vec::new(),
            };
            state.questions.insert(*question, Arc::new(asked));
            Ok(Touched::QUESTIONS)
        }
        QuestionEvent::Seen { question } => {
            get_mut(&mut state.questions, question)?.seen.get_or_insert_with(|| stamp.clone());
            Ok(Touched::QUESTIONS)
        }
        QuestionEvent::Taken { question } => {
            let question = get_mut(&mut state.questions, question)?;
            question.seen.get_or_insert_with(|| stamp.clone());
            question.taken = Some(stamp.clone());
            Ok(Touched::QUESTIONS)
        }
        QuestionEvent::Reassigned { question, stream } => {
            let question = get_mut(&mut state.questions, question)?;
            question.stream = stream.clone();
            (question.assignment, question.seen, question.taken) = (None, None, None);
            Ok(Touched::QUESTIONS)
        }
        QuestionEvent::Assigned { question, to } => {
            let question = get_mut(&mut state.questions, question)?;
            let taking = (to.as_ref() == Some(&stamp.by)).then(|| stamp.clone());
            question.assignment =
                to.clone().map(|person| Assignment { person, stamp: stamp.clone() });
            (question.seen, question.taken) = (taking.clone(), taking);
            Ok(Touched::ALL)
        }
        QuestionEvent::Answered { question, finding, evidence, text } => {
            let answer = Answer {
                stamp: stamp.clone(),
                finding: *finding,
                evidence: evidence.clone(),
                text: text.clone(),
            };
            get_mut(&mut state.questions, question)?.answers.push(answer);
            for cited in evidence {
                link(state, (*cited).into(), (*question).into());
            }
            if let Some(finding) = finding {
                link(state, (*finding).into(), (*question).into());
                get_mut(&mut state.findings, finding)?.answers.push(*question);
            }
            Ok(Touched::QUESTIONS | Touched::FINDINGS)
        }
        QuestionEvent::Closed { question, how, why } => {
            get_mut(&mut state.questions, question)?.closed =
                Some((stamp.clone(), *how, why.clone()));
            Ok(Touched::QUESTIONS)
        }
        QuestionEvent::Withdrawn { question } => {
            get_mut(&mut state.questions, question)?.withdrawn = Some(stamp.clone());
            Ok(Touched::ALL)
        }
        QuestionEvent::Disputed { question, why, cites } => {
            let test = get_mut(&mut state.questions, question)?;
            test.earlier_disputes.extend(test.dispute.take().filter(|_| !why.is_empty()));
            test.dispute = (!why.is_empty()).then(|| sign_text(stamp, why, cites));
            if test.dispute.is_some() {
                (test.closed, test.seen, test.taken) = (None, None, None);
            }
            Ok(Touched::ALL)
        }
    }
}
