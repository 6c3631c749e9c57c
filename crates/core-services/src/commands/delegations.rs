//! Lets only somebody with access to a restricted source renew [its delegation](State::find_delegation).
//!
//! The incident's status is its coordinator's to set, whatever their groups. A write that would extend
//! a delegation is therefore accepted, and also records that the delegation stays ended.

use super::Writer;
use evidence::time::Micros;
use ledger::decide::Decision;
use ledger::model::actor::{Actor, ActorKind};
use ledger::model::event::{Event, IncidentEvent};
use ledger::model::state::State;
use ledger::rules::alert::record_delegation_ends;
use service_types::error::ApiError;
use std::collections::BTreeSet;

/// The delegations that had ended before a command, as far as that command could change them.
#[derive(Default)]
pub(super) struct EndedDelegations(Vec<EndedDelegation>);

struct EndedDelegation {
    source: String,
    ended: Micros,
    /// Whether the author of the command may query the source.
    has_access: bool,
}

impl Writer {
    /// `state` is the one before the command's `events`.
    pub(super) async fn list_ended_delegations(
        &self,
        state: &State,
        actor: &Actor,
        events: &[Event],
    ) -> Result<EndedDelegations, ApiError> {
        let mut delegations = EndedDelegations::default();
        if actor.nature == ActorKind::System {
            return Ok(delegations);
        }
        let changes_status = events.iter().any(|event| {
            matches!(
                event,
                Event::Incident(IncidentEvent::StateChanged { .. })
                    | Event::Incident(IncidentEvent::Reopened { .. })
            )
        });
        let sources = state.streams.iter().filter_map(|stream| stream.source.as_deref());
        let restricted: BTreeSet<&str> =
            sources.filter(|source| self.catalog.find_source_groups(source).is_some()).collect();
        for source in restricted {
            let Some(ended) = state.find_delegation_end(source) else { continue };
            let has_access = match self.access.authorize_source(&actor.id, source).await {
                Err(ApiError::Refused { .. }) => false,
                authorized => authorized.map(|()| true)?,
            };
            if changes_status || !has_access {
                delegations.0.push(EndedDelegation {
                    source: source.to_owned(),
                    ended,
                    has_access,
                });
            }
        }
        Ok(delegations)
    }
}

impl EndedDelegations {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// What to add to the command, given the `state` after its events. Resolving renews nothing, because
    /// it would delegate the time for which somebody without access had the incident open.
    pub fn settle(self, state: &State) -> Decision {
        let recorded = state.list_delegation_ends();
        let (mut ends, mut withheld) = (recorded.clone(), Vec::new());
        for EndedDelegation { source, ended, has_access } in self.0 {
            if has_access && !state.is_over() {
                ends.remove(&source);
            } else if !has_access
                && state.find_delegation_end(&source).is_none_or(|end| end > ended)
            {
                ends.insert(source.clone(), ended);
                withheld.push(source);
            }
        }
        let hint = (!withheld.is_empty() && !state.is_over()).then(|| {
            format!(
                "Inquest follows {} again only once somebody with access marks the incident as \
                 investigating or mitigated.",
                withheld.join(", ")
            )
        });
        let events = (ends != recorded).then(|| record_delegation_ends(&ends));
        Decision { events: events.into_iter().collect(), hint }
    }
}
