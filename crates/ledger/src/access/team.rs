//! Consequences of the rule that a coordinator queries only in solo mode.

use crate::access::solo::has_team;
use crate::id::ActorId;
use crate::model::state::{State, Stream};

/// Whether the coordinator has no investigator to run queries for them. Their own agent is none, nor
/// is an account that only a webhook has used.
pub fn can_start_solo(state: &State) -> bool {
    state
        .incident
        .as_ref()
        .is_some_and(|incident| !incident.solo && !has_team(state, &incident.coordinator))
}

/// Lists the streams that `successor` could no longer query as coordinator.
pub fn streams_to_release<'a>(state: &'a State, successor: &ActorId) -> Vec<&'a Stream> {
    let solo = state.incident.as_ref().is_some_and(|incident| incident.solo);
    state
        .streams
        .iter()
        .filter(|stream| {
            !solo && stream.source.is_some() && stream.owner.as_ref() == Some(successor)
        })
        .map(AsRef::as_ref)
        .collect()
}
