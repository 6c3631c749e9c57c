//! The streams that invite links name, who gets them, and who has joined by each link.
//!
//! Whoever joins by a link gets each of its streams that has no owner. For example, a link names Logs
//! and Metrics, and Cleo already owns Metrics. Ben joins and owns Logs, and his brief says why he did
//! not get Metrics.
//!
//! In solo mode the coordinator holds the streams, so a link also offers theirs. That offer is good
//! for one person, and does not bind a later coordinator.

use crate::id::{ActorId, StreamKey};
use crate::model::event::{Event, Role, TeamEvent};
use crate::model::state::State;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Invitations {
    /// By the link's ID, which is not its secret.
    links: BTreeMap<String, Vec<StreamKey>>,
    /// For each link that has not given anybody a stream yet, who coordinated when it was made.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    offers: BTreeMap<String, ActorId>,
    /// The streams that a person's latest link named, and that they did not get.
    missed: BTreeMap<ActorId, BTreeMap<StreamKey, Obstacle>>,
    /// By the link's ID. The store knows the first link of each guest, so that is left out.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    joined: BTreeMap<String, Joined>,
}

/// The members who have followed one link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Joined {
    inviter: ActorId,
    members: BTreeSet<ActorId>,
}

/// Why a person did not get a stream of their link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Obstacle {
    Owned,
    /// Their role in the incident cannot query.
    Role,
    /// Its source is restricted to groups that they are not in.
    Source,
}

/// Records the streams of a new link, and forgets those of the `expired` links.
pub fn record_link(state: &State, link: &str, streams: &[StreamKey], expired: &[String]) -> Event {
    let mut invitations = state.team.invitations.clone();
    invitations.links.retain(|id, _| !expired.contains(id));
    invitations.joined.retain(|id, _| !expired.contains(id));
    invitations.offers.retain(|id, _| !expired.contains(id));
    invitations.links.insert(link.to_owned(), streams.to_vec());
    if let Some(incident) = state.incident.as_ref().filter(|_| !streams.is_empty()) {
        invitations.offers.insert(link.to_owned(), incident.coordinator.clone());
    }
    TeamEvent::InvitationsChanged { invitations }.into()
}

/// Records that a member has followed a link, unless they created it or that is known.
pub fn record_joining(
    state: &State,
    link: &str,
    inviter: &ActorId,
    person: &ActorId,
) -> Option<Event> {
    if person == inviter || !state.members.contains_key(person) {
        return None;
    }
    let mut invitations = state.team.invitations.clone();
    let nobody = Joined { inviter: inviter.clone(), members: BTreeSet::new() };
    let joined = invitations.joined.entry(link.to_owned()).or_insert(nobody);
    joined
        .members
        .insert(person.clone())
        .then(|| TeamEvent::InvitationsChanged { invitations }.into())
}

/// The IDs of the links that [`record_joining`] has recorded for `person`.
pub fn list_followed_links(state: &State, person: &ActorId) -> Vec<String> {
    let links = state.team.invitations.joined.iter();
    links
        .filter(|(_, joined)| joined.members.contains(person))
        .map(|(link, _)| link.clone())
        .collect()
}

/// Whether somebody has joined by a link of `account`.
pub(super) fn has_invited(state: &State, account: &ActorId) -> bool {
    state.team.invitations.joined.values().any(|joined| joined.inviter == *account)
}

/// The streams that a link names.
pub fn list_streams(state: &State, link: &str) -> Vec<StreamKey> {
    state.team.invitations.links.get(link).cloned().unwrap_or_default()
}

/// Gives `person`, who has joined by `link`, its streams. They may not query the `restricted` ones.
pub fn plan_arrival(
    state: &State,
    link: &str,
    person: &ActorId,
    restricted: &[StreamKey],
) -> Vec<Event> {
    let before = &state.team.invitations;
    let (Some(named), Some(incident)) = (before.links.get(link), &state.incident) else {
        return Vec::new();
    };
    // A coordinator who tries their own link has not arrived.
    if incident.coordinator == *person {
        return Vec::new();
    }
    let role = state.members.get(person).map(|member| member.role);
    let giver = before.offers.get(link).filter(|by| incident.solo && **by == incident.coordinator);
    let mut events = Vec::new();
    let mut missed = BTreeMap::new();
    for stream in named.iter().filter_map(|key| state.stream(key)) {
        let key = stream.key.clone();
        let owner = stream.owner.as_ref();
        if owner == Some(person) {
            continue;
        }
        if role != Some(Role::Investigator) {
            missed.insert(key, Obstacle::Role);
        } else if restricted.contains(&key) {
            missed.insert(key, Obstacle::Source);
        } else if owner.is_none() || owner == giver {
            events.push(Event::Team(TeamEvent::StreamOwned {
                stream: key,
                owner: Some(person.clone()),
            }));
        } else {
            missed.insert(key, Obstacle::Owned);
        }
    }
    let mut after = before.clone();
    if !events.is_empty() {
        after.offers.remove(link);
    }
    if missed.is_empty() {
        after.missed.remove(person);
    } else {
        after.missed.insert(person.clone(), missed);
    }
    if after != *before {
        events.push(TeamEvent::InvitationsChanged { invitations: after }.into());
    }
    events
}

/// The streams that a person's link named, and why they did not get them when they joined.
pub fn list_missed(state: &State, person: &ActorId) -> BTreeMap<StreamKey, Obstacle> {
    state.team.invitations.missed.get(person).cloned().unwrap_or_default()
}
