//! Decides whether an incident is private.

use super::{Context, Decision};
use crate::id::ActorId;
use crate::model::event::{Event, Role};
use std::collections::BTreeSet;

pub(super) fn set(context: &Context<'_>, private: bool) -> Decision {
    if context.state.is_private() == private {
        return Decision::default();
    }
    if !private {
        return Event::VisibilitySet { private }.into();
    }
    let owners = context.state.streams.iter().filter_map(|stream| stream.owner.as_ref());
    Decision { events: make_private(context, owners.collect()), hint: None }
}

/// Stream owners who have not joined yet become members, so that they keep their access.
pub(super) fn make_private(context: &Context<'_>, mut owners: BTreeSet<&ActorId>) -> Vec<Event> {
    owners.remove(&context.permit.actor().id);
    owners.retain(|owner| !context.state.members.contains_key(*owner));
    let role = Some(Role::Investigator);
    let added = owners.into_iter().map(|owner| Event::RoleAssigned { member: owner.clone(), role });
    added.chain([Event::VisibilitySet { private: true }]).collect()
}
