//! What a bundle keeps of an incident's participants, and what they are called after its import.

use super::{Access, participants};
use crate::auth::name_agent;
use crate::failed;
use ledger::id::LedgerId;
use ledger::model::actor::{Name, Names, Speakers};
use ledger::model::event::Material;
use ledger::model::state::{EvidenceKind, State};
use service_types::error::ApiError;
use store::bundle::Participants;

impl Access {
    /// All that a page or a report takes from the accounts, except the names.
    pub async fn describe_participants(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Participants, ApiError> {
        let names = self.load_incident_names(ledger, state).await?;
        let mut speakers = Speakers::new();
        for record in state.evidence.values() {
            if let EvidenceKind::Material { material, .. } = &record.what
                && let Material::Statement { who, .. } = material
            {
                speakers.insert(record.id, names.find_speaker(record.id, who).cloned());
            }
        }
        let mut involved = participants(state);
        involved.extend(speakers.values().flatten());
        let select = |is_match: fn(&Name) -> bool| {
            let matching = involved.iter().filter(|id| names.0.get(**id).is_some_and(is_match));
            matching.map(|&id| id.clone()).collect()
        };
        let (agents, guests) = (select(|name| name.agent), select(|name| name.by_link));
        Ok(Participants { agents, guests, speakers })
    }

    /// Numbers the members whom this server does not know as they joined, and then those who have
    /// left. A person's own agent is named after that person.
    pub(super) async fn name_strangers(
        &self,
        mut names: Names,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Names, ApiError> {
        let Participants { agents, guests, speakers } = if has_strangers(&names, state) {
            self.store.read_participants(ledger).await.map_err(failed)?
        } else {
            Participants::default()
        };
        let mut members: Vec<_> = state.members.iter().collect();
        members.sort_by_key(|(_, member)| member.since);
        let others = agents.iter().filter(|id| !state.assigned_roles.contains_key(*id));
        let others = state.assigned_roles.keys().chain(others);
        let others = others.filter(|id| !state.members.contains_key(*id));
        for (id, number) in members.into_iter().map(|(id, _)| id).chain(others).zip(1_usize..) {
            let person = state.find_agent_owner(id).unwrap_or_else(|| id.clone());
            names.0.entry(person).or_insert_with_key(|person| Name {
                name: format!("Participant {number}"),
                by_link: guests.contains(person),
                agent: agents.contains(person),
            });
        }
        for joined in state.list_own_agents() {
            let owner = names.0.get(&joined.owner).map_or("A participant", |owner| &owner.name);
            let name = Name { name: name_agent(owner), by_link: false, agent: true };
            names.0.entry(joined.agent.clone()).or_insert(name);
        }
        Ok(names.with_speakers(speakers))
    }
}

fn has_strangers(names: &Names, state: &State) -> bool {
    state.members.keys().chain(state.assigned_roles.keys()).any(|id| !names.0.contains_key(id))
}
