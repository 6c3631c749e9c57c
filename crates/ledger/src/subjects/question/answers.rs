//! Decides question commands.

use super::broad_question;
use crate::access::authorization::{Act, may};
use crate::decide::check::{MAX_SENTENCE_CHARS, MAX_TITLE_CHARS};
use crate::decide::{Context, Decision};
use crate::id::{AnyId, EvidenceId, QuestionId, StreamKey};
use crate::model::actor::ActorKind;
use crate::model::command::{Command, QuestionCommand};
use crate::model::event::{Event, QuestionEnd, QuestionEvent};
use crate::model::refusal::{Refusal, RefusalKind};
use evidence::time::Window;

/// `concerns` holds the optional component and metric.
pub(crate) fn ask(
    context: &Context<'_>,
    stream: &StreamKey,
    text: &str,
    window: Option<Window>,
    concerns: (Option<&str>, Option<&str>),
) -> Result<Decision, Refusal> {
    context.stream(stream)?;
    let text = context.text("the question", text, MAX_SENTENCE_CHARS)?;
    context.resolve_citations(&text)?;
    context.check_window(window)?;
    let optional_field = |name: &str, value: Option<&str>| -> Result<Option<String>, Refusal> {
        Ok(value
            .map(|value| context.optional_text(name, value, MAX_TITLE_CHARS))
            .transpose()?
            .filter(|value| !value.is_empty()))
    };
    let hint = broad_question::hint(&text);
    let event = Event::Question(QuestionEvent::Asked {
        question: QuestionId::next(&context.state.questions),
        stream: stream.clone(),
        text,
        window,
        component: optional_field("the component", concerns.0)?,
        metric: optional_field("the metric", concerns.1)?,
        pass: context.state.current_pass(),
    });
    Ok(Decision { events: vec![event], hint })
}

/// Only the first view is recorded.
pub(crate) fn mark_seen(context: &Context<'_>, question: QuestionId) -> Result<Decision, Refusal> {
    if context.question(question)?.seen.is_some() {
        return Ok(Decision::default());
    }
    Ok(QuestionEvent::Seen { question }.into())
}

pub(crate) fn reassign(
    context: &Context<'_>,
    question: QuestionId,
    stream: &StreamKey,
) -> Result<Decision, Refusal> {
    context.stream(stream)?;
    let asked = context.open_question(question)?;
    if asked.stream == *stream && asked.assignment.is_none() {
        return Ok(Decision::default());
    }
    Ok(QuestionEvent::Reassigned { question, stream: stream.clone() }.into())
}

/// A person may answer in words alone, which makes a statement. An agent must give its evidence.
pub(crate) fn answer(
    context: &Context<'_>,
    question: QuestionId,
    evidence: &[EvidenceId],
    text: &str,
) -> Result<Decision, Refusal> {
    if let Some(hypothesis) = context.open_question(question)?.refutes {
        let why = format!(
            "the question is a test of {hypothesis}, so the answer must give the test's result"
        );
        return Err(context.invalid(
            why,
            "Say whether the evidence agrees with the hypothesis, rules it out or is inconclusive.",
        ));
    }
    let text = context.optional_text("the answer", text, MAX_SENTENCE_CHARS)?;
    let cites = context.resolve_citations(&text)?;
    let is_statement = evidence.is_empty()
        && context.permit.actor().nature == ActorKind::Person
        && !cites.iter().any(|cite| matches!(cite.id, AnyId::EvidenceId(_)));
    if is_statement && text.is_empty() {
        let next_step = "Write what you know, or choose a finding or evidence.";
        return Err(context.invalid("the answer is empty", next_step));
    }
    let next_step = "Choose the evidence for this answer. If it could not be checked, close it with that reason.";
    let evidence =
        if is_statement { Vec::new() } else { context.require_evidence(evidence, next_step)? };
    Ok(QuestionEvent::Answered { question, finding: None, evidence, text }.into())
}

pub(crate) fn close(
    context: &Context<'_>,
    question: QuestionId,
    how: QuestionEnd,
    why: &str,
) -> Result<Decision, Refusal> {
    let asked = context.open_question(question)?;
    let why = context.optional_text("the reason", why, MAX_SENTENCE_CHARS)?;
    match how {
        QuestionEnd::Answered if asked.answers.is_empty() => {
            let next_step = "Answer it first, or close it with another resolution.";
            return Err(context.invalid("it has no answer on record", next_step));
        }
        QuestionEnd::Unproven | QuestionEnd::CouldNotLook if why.is_empty() => {
            let next_step = "Describe what was checked, or what would be needed to answer it.";
            return Err(context
                .invalid("an unanswered question can only be closed with a reason", next_step));
        }
        QuestionEnd::Answered | QuestionEnd::Unproven | QuestionEnd::CouldNotLook => {}
    }
    Ok(QuestionEvent::Closed { question, how, why }.into())
}

/// Closes a question that needs no answer any more. Whoever may close it may withdraw it.
pub(crate) fn withdraw(
    context: &Context<'_>,
    question: QuestionId,
    why: &str,
) -> Result<Vec<Event>, Refusal> {
    let how = QuestionEnd::Unproven;
    let closing = Command::Question(QuestionCommand::Close { question, how, why: String::new() });
    may(context.state, context.permit.actor(), Act::Write(&closing))?;
    if !context.state.is_open(context.open_question(question)?) {
        return Err(context.conflict("it has an answer", "Close it instead."));
    }
    let why = context.text("the reason", why, MAX_SENTENCE_CHARS)?;
    let closed = QuestionEvent::Closed { question, how, why };
    Ok(vec![closed.into(), QuestionEvent::Withdrawn { question }.into()])
}

impl Context<'_> {
    /// Deserialization does not guarantee that `start <= end`.
    pub(crate) fn check_window(&self, window: Option<Window>) -> Result<(), Refusal> {
        match window {
            Some(window) if window.end < window.start => {
                let why = format!(
                    "the window ends {} before it begins {}",
                    window.end.rfc3339(),
                    window.start.rfc3339()
                );
                Err(self.refuse(
                    RefusalKind::Invalid,
                    why,
                    "Give the earlier time first, both in UTC.",
                ))
            }
            _ => Ok(()),
        }
    }
}
