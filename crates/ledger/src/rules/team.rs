//! Consequences of the rule that a coordinator queries only in solo mode.

use crate::event::Role;
use crate::id::ActorId;
use crate::solo::is_idle_opener;
use crate::state::{State, Stream};

/// Whether the coordinator has no investigator to run queries for them. An account is none if
/// only a webhook has used it.
pub fn can_start_solo(state: &State) -> bool {
    state.incident.as_ref().is_some_and(|incident| !incident.solo)
        && (state.members.iter())
            .all(|(id, member)| member.role != Role::Investigator || is_idle_opener(state, id))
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
