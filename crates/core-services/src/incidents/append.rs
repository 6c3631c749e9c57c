//! Appends events to a ledger. Every write ends here, after its caller has been authorized.

use super::IncidentStore;
use super::incident_cache::{CachedIncident, FoldedState};
use crate::audit::Author;
use crate::failed;
use crate::requests::refusal::refuse;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, LedgerId};
use ledger::model::event::{Event, IncidentEvent};
use ledger::model::state::State;
use ledger_format::{Envelope, Record, TooLarge, seal};
use service_types::error::ApiError;
use services::caller::Limits;
use store::Appended;

pub(crate) fn too_large(error: &TooLarge) -> ApiError {
    refuse("could not write", error.to_string(), "Shorten it, or add the long part as a file.")
}

impl IncidentStore {
    /// Appends the events that `derive` returns for the current state. The caller authorizes them.
    pub async fn record_events(
        &self,
        ledger: &LedgerId,
        author: &ActorId,
        derive: impl Fn(&State) -> Vec<Event> + Send,
    ) -> Result<(), ApiError> {
        self.record_events_as(ledger, Author { id: author, limits: &Limits::None }, derive).await
    }

    /// Like [`record_events`](Self::record_events), for events that the audit log shows with their
    /// author's token.
    pub(crate) async fn record_events_as(
        &self,
        ledger: &LedgerId,
        author: Author<'_>,
        derive: impl Fn(&State) -> Vec<Event> + Send,
    ) -> Result<(), ApiError> {
        let incident = self.load_incident_through(ledger, 1).await?;
        let mut folded = incident.lock().await;
        let command_id = crate::requests::ids::command();
        // An append detects that the cached state is outdated, but a lack of events does not.
        let mut is_current = false;
        loop {
            let at = folded.state.at.max(self.clock.now());
            let events = derive(&folded.state);
            let is_done = if events.is_empty() {
                is_current
            } else {
                self.append(&incident, &mut folded, author, &command_id, at, &events).await?
            };
            if is_done {
                return Ok(());
            }
            self.catch_up(&incident, &mut folded).await?;
            is_current = true;
        }
    }

    /// Hashes events that follow the folded state.
    pub fn seal_events(
        &self,
        ledger: &LedgerId,
        folded: &FoldedState,
        actor: &ActorId,
        command_id: &CommandId,
        at: Micros,
        events: &[Event],
    ) -> Result<Vec<Record>, ApiError> {
        let mut records: Vec<Record> = Vec::with_capacity(events.len());
        let (mut prev, mut seq) = (folded.hash, folded.state.seq);
        for event in events {
            seq += 1;
            let nonce = crate::requests::ids::nonce().map_err(failed)?;
            let envelope = Envelope {
                prev_hash: prev,
                ledger: ledger.clone(),
                seq,
                at,
                wall: self.clock.now(),
                actor: actor.clone(),
                command: command_id.clone(),
            };
            let record = seal(envelope, event, nonce).map_err(|error| too_large(&error))?;
            prev = record.hash;
            records.push(record);
        }
        Ok(records)
    }

    /// Appends events that follow the folded state; false on a conflict.
    pub(crate) async fn append(
        &self,
        incident: &CachedIncident,
        folded: &mut FoldedState,
        author: Author<'_>,
        command_id: &CommandId,
        at: Micros,
        events: &[Event],
    ) -> Result<bool, ApiError> {
        let expected = folded.state.seq;
        let records =
            self.seal_events(&incident.ledger, folded, author.id, command_id, at, events)?;
        match self
            .store
            .append(&incident.ledger, expected, command_id, &records)
            .await
            .map_err(failed)?
        {
            Appended::Written => {
                incident.advance(folded, &records);
                if events.iter().any(|event| {
                    matches!(event, Event::Incident(IncidentEvent::SourceModeSet { .. }))
                }) {
                    self.sources.refresh_modes().await;
                }
                self.update_background_work(&incident.ledger, folded);
                self.audit.record_events(author, &incident.ledger, events).await;
                Ok(true)
            }
            Appended::Conflict { .. } | Appended::Repeated { .. } => Ok(false),
        }
    }
}
