//! The recipient of a question or a test, as the value of a form's field `stream`.
//!
//! The value is the key of a stream, or `@` and the ID of a person. No key contains that sign.

use ledger::id::ActorId;

#[cfg(feature = "ssr")]
use super::request::invalid;
#[cfg(feature = "ssr")]
use ledger::id::{AnyId, Slug, StreamKey};
#[cfg(feature = "ssr")]
use ledger::model::command::Command;
#[cfg(feature = "ssr")]
use service_types::error::ApiError;
#[cfg(feature = "ssr")]
use services::{batch::Batch, questions::assign_new_questions};

const PERSON_PREFIX: char = '@';

pub(crate) fn format_person(person: &ActorId) -> String {
    format!("{PERSON_PREFIX}{person}")
}

/// `None` if the value names a stream.
#[cfg(feature = "ssr")]
pub(super) fn parse_person(value: &StreamKey) -> Option<ActorId> {
    value.0.strip_prefix(PERSON_PREFIX).map(ActorId::from)
}

/// Where a new question goes.
#[cfg(feature = "ssr")]
pub(super) struct Recipient {
    /// For a question to a person, the stream in which it is filed.
    pub stream: StreamKey,
    person: Option<ActorId>,
}

#[cfg(feature = "ssr")]
impl Recipient {
    pub(super) async fn read(slug: &Slug, value: StreamKey) -> Result<Self, ApiError> {
        let Some(person) = parse_person(&value) else {
            return Ok(Self { stream: value, person: None });
        };
        let state = super::load_snapshot(slug, None).await?.state;
        let stream = state.choose_stream_for(&person).cloned();
        let stream = stream.ok_or_else(|| invalid("ask", "the incident has no stream"))?;
        Ok(Self { stream, person: Some(person) })
    }

    /// Runs `command`, and gives the question that it creates to the person.
    pub(super) fn address(self, command: Command) -> Batch {
        let assignees = [self.person];
        let assign = move |created: &[AnyId]| assign_new_questions(created, &assignees);
        Batch::with_dependents(vec![command], assign)
    }
}
