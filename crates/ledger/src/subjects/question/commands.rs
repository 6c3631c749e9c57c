//! The commands about questions and their answers.

use super::{answers, assignee};
use crate::access::authorization::{Rule, describe_edit};
use crate::decide::{Context, Decision};
use crate::id::{ActorId, EvidenceId, QuestionId, StreamKey};
use crate::model::event::QuestionEnd;
use crate::model::refusal::Refusal;
use crate::subjects::hypothesis::revision;
use evidence::time::Window;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuestionCommand {
    Ask {
        stream: StreamKey,
        text: String,
        /// Defaults to the incident's window.
        window: Option<Window>,
        /// If omitted, derived from the evidence of the answer.
        component: Option<String>,
        /// If omitted, derived from the evidence of the answer.
        metric: Option<String>,
    },
    /// Marks a question as seen by whoever is to answer it.
    See {
        question: QuestionId,
    },
    /// Assigns a question to the actor.
    Take {
        question: QuestionId,
    },
    Reassign {
        question: QuestionId,
        stream: StreamKey,
    },
    /// Names the person who is to answer. `None` returns the question to its stream.
    Assign {
        question: QuestionId,
        assignee: Option<ActorId>,
    },
    /// Answers without recording a finding.
    Answer {
        question: QuestionId,
        /// Empty for a statement, which only a person may make.
        evidence: Vec<EvidenceId>,
        text: String,
    },
    Close {
        question: QuestionId,
        how: QuestionEnd,
        /// Required unless the question was answered.
        why: String,
    },
    /// Rejects the results that a test has so far, and reopens it.
    Dispute {
        question: QuestionId,
        why: String,
    },
    /// Closes a question that needs no answer any more.
    Withdraw {
        question: QuestionId,
        why: String,
    },
}

impl QuestionCommand {
    pub(crate) fn rule(&self) -> Rule<'_> {
        match self {
            Self::Reassign { .. } => Rule::Direct,
            Self::See { question } => Rule::SeeQuestion(*question),
            Self::Take { question } => Rule::TakeQuestion(*question),
            Self::Assign { question, assignee } => {
                Rule::AssignQuestion(*question, assignee.as_ref())
            }
            Self::Close { question, .. } => Rule::CloseQuestion(*question),
            Self::Ask { .. } | Self::Answer { .. } | Self::Dispute { .. } => Rule::Contribute,
            // `decide` also requires the right to close the question.
            Self::Withdraw { .. } => Rule::Contribute,
        }
    }

    pub(crate) fn describe(&self) -> String {
        match self {
            Self::Dispute { question, .. } | Self::Withdraw { question, .. } => {
                describe_edit(*question)
            }
            Self::Ask { stream, .. } => format!("asking stream {stream} a question"),
            Self::See { .. } => "marking the question as seen".to_owned(),
            Self::Take { .. } => "taking the question".to_owned(),
            Self::Reassign { .. } => "sending the question to another stream".to_owned(),
            Self::Assign { .. } => "assigning the question".to_owned(),
            Self::Answer { .. } => "answering the question".to_owned(),
            Self::Close { .. } => "closing the question".to_owned(),
        }
    }

    pub(crate) fn is_allowed_while_closed(&self) -> bool {
        match self {
            Self::See { .. }
            | Self::Close { .. }
            | Self::Dispute { .. }
            | Self::Withdraw { .. } => true,
            Self::Ask { .. }
            | Self::Take { .. }
            | Self::Reassign { .. }
            | Self::Assign { .. }
            | Self::Answer { .. } => false,
        }
    }
}

pub(crate) fn decide(
    context: &Context<'_>,
    command: &QuestionCommand,
) -> Result<Decision, Refusal> {
    match command {
        QuestionCommand::Ask { stream, text, window, component, metric } => {
            answers::ask(context, stream, text, *window, (component.as_deref(), metric.as_deref()))
        }
        QuestionCommand::See { question } => answers::mark_seen(context, *question),
        QuestionCommand::Take { question } => assignee::take(context, *question),
        QuestionCommand::Assign { question, assignee } => {
            assignee::assign(context, *question, assignee.as_ref())
        }
        QuestionCommand::Reassign { question, stream } => {
            answers::reassign(context, *question, stream)
        }
        QuestionCommand::Answer { question, evidence, text } => {
            answers::answer(context, *question, evidence, text)
        }
        QuestionCommand::Close { question, how, why } => {
            answers::close(context, *question, *how, why)
        }
        QuestionCommand::Dispute { question, why } => {
            context.require_item(*question)?;
            revision::dispute(context, *question, why).map(Decision::from)
        }
        QuestionCommand::Withdraw { question, why } => {
            context.require_item(*question)?;
            answers::withdraw(context, *question, why).map(Decision::from)
        }
    }
}
