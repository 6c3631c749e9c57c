//! Decides whether an incident is private.

use crate::decide::{Context, Decision};
use crate::id::ActorId;
use crate::model::event::{Event, IncidentEvent, Role, TeamEvent};
use std::collections::BTreeSet;

pub(crate) fn set(context: &Context<'_>, private: bool) -> Decision {
    if context.state.is_private() == private {
        return Decision::default();
    }
    if !private {
        return IncidentEvent::VisibilitySet { private }.into();
    }
    let owners = context.state.streams.iter().filter_map(|stream| stream.owner.as_ref());
    Decision { events: make_private(context, owners.collect()), hint: None }
}

/// Stream owners who have not joined yet become members, so that they keep their access.
pub(crate) fn make_private(context: &Context<'_>, mut owners: BTreeSet<&ActorId>) -> Vec<Event> {
    owners.remove(&context.permit.actor().id);
    owners.retain(|owner| !context.state.members.contains_key(*owner));
    let role = Some(Role::Investigator);
    let added = owners
        .into_iter()
        .map(|owner| Event::Team(TeamEvent::RoleAssigned { member: owner.clone(), role }));
    added.chain([Event::Incident(IncidentEvent::VisibilitySet { private: true })]).collect()
}
