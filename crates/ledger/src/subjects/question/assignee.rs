//! Who is to answer a question.
//!
//! Every question is filed in a stream, and waits for that stream's owner. It can be assigned to a
//! person instead, who takes it when they start on it. For example, Carla asks Metrics, which Max
//! owns, and Lena takes the question. It is then hers, whoever owns Metrics later.

use crate::decide::{Context, Decision};
use crate::id::{ActorId, QuestionId, StreamKey};
use crate::model::event::{QuestionEvent, Role};
use crate::model::refusal::Refusal;
use crate::model::state::{Assignment, Question, Stamp, State};
use crate::model::webhook::WEBHOOK_STREAM;
use crate::subjects::action::assignee::require_contributor;

impl State {
    /// `None` unless the question is assigned to someone who can still answer it.
    pub fn find_assignment<'a>(&self, question: &'a Question) -> Option<&'a Assignment> {
        question.assignment.as_ref().filter(|assignment| self.is_in_force(assignment))
    }

    /// Who is working on the question, and since when. A stream's owner who took it gives it up
    /// when the stream passes to somebody else.
    pub fn find_taking<'a>(&self, question: &'a Question) -> Option<&'a Stamp> {
        let taken = question.taken.as_ref()?;
        let holder = self.find_assignment(question).map(|assignment| &assignment.person);
        let keeps_it = match holder.or_else(|| self.find_stream_owner(question)) {
            Some(holder) => *holder == taken.by,
            None => self.members.get(&taken.by).is_some_and(|member| member.role != Role::Reader),
        };
        keeps_it.then_some(taken)
    }

    /// Whom the question waits for: whoever took it, its assignee, or else its stream's owner.
    pub fn find_answerer<'a>(&'a self, question: &'a Question) -> Option<&'a ActorId> {
        self.find_personal_answerer(question).or_else(|| self.find_stream_owner(question))
    }

    /// Whoever took the question or was asked by name. Nobody else may take it.
    pub fn find_personal_answerer<'a>(&self, question: &'a Question) -> Option<&'a ActorId> {
        let taker = self.find_taking(question).map(|taken| &taken.by);
        taker.or_else(|| self.find_assignment(question).map(|assignment| &assignment.person))
    }

    /// Whether the question is filed in `stream`, or assigned to that stream's owner.
    pub fn is_asked_in(&self, question: &Question, stream: &StreamKey) -> bool {
        let owner = self.stream(stream).and_then(|found| found.owner.as_ref());
        question.stream == *stream
            || self.find_assignment(question).is_some_and(|found| Some(&found.person) == owner)
    }

    /// The stream in which to file a new question to `person`. It is their own, or else one without
    /// a source, or else any other.
    pub fn choose_stream_for(&self, person: &ActorId) -> Option<&StreamKey> {
        let best = self.streams.iter().min_by_key(|stream| {
            let is_foreign = stream.owner.as_ref() != Some(person);
            (stream.key.0 == WEBHOOK_STREAM, is_foreign, is_foreign && stream.source.is_some())
        });
        best.map(|stream| &stream.key)
    }

    fn find_stream_owner(&self, question: &Question) -> Option<&ActorId> {
        self.stream(&question.stream)?.owner.as_ref()
    }
}

/// Anybody but the stream's owner also becomes the assignee, so that the question stays with them.
pub(crate) fn take(context: &Context<'_>, id: QuestionId) -> Result<Decision, Refusal> {
    let (state, actor) = (context.state, &context.permit.actor().id);
    let question = context.open_question(id)?;
    if state.find_taking(question).is_some_and(|taken| taken.by == *actor) {
        return Ok(Decision::default());
    }
    if state.find_answerer(question) == Some(actor) {
        return Ok(QuestionEvent::Taken { question: id }.into());
    }
    Ok(QuestionEvent::Assigned { question: id, to: Some(actor.clone()) }.into())
}

/// `None` returns the question to its stream. Returns no event if nothing would change.
pub(crate) fn assign(
    context: &Context<'_>,
    id: QuestionId,
    person: Option<&ActorId>,
) -> Result<Decision, Refusal> {
    let question = context.open_question(id)?;
    if let Some(person) = person {
        require_contributor(context, person)?;
    }
    if context.state.find_personal_answerer(question) != person {
        return Ok(QuestionEvent::Assigned { question: id, to: person.cloned() }.into());
    }
    let is_taking = person == Some(&context.permit.actor().id);
    if is_taking { take(context, id) } else { Ok(Decision::default()) }
}
