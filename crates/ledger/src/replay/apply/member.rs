//! Applies events about who takes part in an incident, and in which role.

use super::{Touched, incident_mut};
use crate::model::event::{Event, Role};
use crate::model::state::{Member, Stamp, State};
use std::sync::Arc;

pub(super) fn apply(state: &mut State, stamp: &Stamp, event: &Event) -> Result<Touched, String> {
    match event {
        Event::MemberJoined { member, role, by_link } => {
            let since = state.members.get(member).map_or(stamp.at, |existing| existing.since);
            state.members.insert(member.clone(), Member { role: *role, by_link: *by_link, since });
            if *role == Role::Coordinator
                && let Some(incident) = &mut state.incident
            {
                Arc::make_mut(incident).coordinator = member.clone();
            }
            Ok(Touched::HEADER)
        }
        Event::CommandHandedOver { from, to } => {
            incident_mut(state)?.coordinator = to.clone();
            for (member, role) in [(from, Role::Investigator), (to, Role::Coordinator)] {
                let entry = state.members.entry(member.clone());
                entry.or_insert(Member { role, by_link: false, since: stamp.at }).role = role;
                if let Some(assigned) = state.assigned_roles.get_mut(member) {
                    *assigned = Some(role);
                }
            }
            Ok(Touched::HEADER)
        }
        Event::RoleAssigned { member, role } => {
            let previous = state.members.remove(member);
            if let Some(role) = *role {
                let (by_link, since) =
                    previous.map_or((false, stamp.at), |known| (known.by_link, known.since));
                state.members.insert(member.clone(), Member { role, by_link, since });
            }
            state.assigned_roles.insert(member.clone(), *role);
            Ok(Touched::ALL)
        }
        _ => Ok(Touched::NOTHING),
    }
}
