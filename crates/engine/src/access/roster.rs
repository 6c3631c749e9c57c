//! Lists and changes an incident's members, together with their credentials.

use crate::requests::actors::{display_name, signed_in};
use crate::requests::ids;
use crate::requests::refusal::refuse;
use crate::{Engine, failed};
use api::administration::Administration;
use api::caller::Session;
use api::error::ApiError;
use api::records::{Colleague, MemberKind, Roster, RosterMember, TokenInfo};
use api::services::JoinLinks;
use evidence::time::Micros;
use ledger::access::agents::list_removed;
use ledger::access::authorization::{Act, may};
use ledger::access::team::streams_to_release;
use ledger::id::{ActorId, CommandId, LedgerId, Slug};
use ledger::model::actor::Names;
use ledger::model::command::{Command, CommandResult, TeamCommand};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::{Member, State};
use std::sync::Arc;

impl Engine {
    pub(crate) async fn build_roster(
        &self,
        session: &Session,
        slug: &Slug,
        at: Option<Micros>,
    ) -> Result<Roster, ApiError> {
        let (ledger, current, names) = self.authorize_read(session, slug).await?;
        let state = match at {
            Some(at) => Arc::new(self.state_as_of(&ledger, at).await?),
            None => current,
        };
        let mut members = list_members(&state, &names, &self.list_tokens().await?);
        let last_writes = self.load_incident(&ledger).await?.lock().await.last_writes.clone();
        for member in &mut members {
            member.last_active = last_writes.get(&member.id).copied().filter(|at| *at <= state.at);
        }
        let actor = &signed_in(session)?.actor;
        let can_manage = at.is_none() && may(&state, actor, Act::MakeLink).is_ok();
        let mut roster = Roster {
            private: state.is_private(),
            members,
            can_manage,
            candidates: Vec::new(),
            links: Vec::new(),
        };
        if can_manage {
            roster.links = self.list_join_links(session, slug).await?;
            roster.candidates = self.list_colleagues(session).await?;
            roster.candidates.retain(|account| !state.members.contains_key(&account.id));
            // Adding a removed agent again is the only way to readmit its owner's agents.
            roster.candidates.extend(list_removed(&state).map(|removed| Colleague {
                id: removed.agent.clone(),
                name: display_name(&names, &removed.agent),
            }));
        }
        Ok(roster)
    }

    pub(crate) async fn assign_role(
        &self,
        session: &Session,
        slug: &Slug,
        command_id: &CommandId,
        member: ActorId,
        role: Option<Role>,
    ) -> Result<CommandResult, ApiError> {
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        let caller = &session.caller()?;
        let command = Command::Team(TeamCommand::SetMember { member: member.clone(), role });
        may(&state, &caller.actor, Act::Write(&command))?;
        let is_own_agent = state.find_agent_owner(&member).is_some();
        if role.is_some()
            && !is_own_agent
            && !state.members.contains_key(&member)
            && !self.list_colleagues(session).await?.iter().any(|account| account.id == member)
        {
            let hint = "Choose another account, or create an invite link.";
            return Err(refuse(
                "could not add the member",
                "the account is unknown or disabled",
                hint,
            ));
        }
        let result = self.execute(caller, &ledger, command_id, &command).await?.made;
        // A credential serves other incidents too, and the ledger alone limits it in this one.
        if is_own_agent {
            return Ok(result);
        }
        let assigned = self.state(&ledger).await?.assigned_roles.get(&member).copied();
        if matches!(assigned, Some(None | Some(Role::Reader))) {
            self.revoke_issued_credentials(session, slug, &ledger, &member).await?;
        }
        if assigned == Some(Some(Role::Responder)) {
            // A responder's agents cannot query either, so release their streams for others to
            // take.
            for token in self.list_tokens().await? {
                if token.created_by == member && token.scope.incident() == Some(slug) {
                    self.release_stream(&token, &caller.actor.id).await?;
                }
            }
        }
        let people = &self.auth.people;
        if assigned == Some(None) && people.find_person(&member).await.map_err(failed)?.is_none() {
            people.revoke_visitor(&member).await.map_err(failed)?;
        }
        Ok(result)
    }

    /// Makes an account the coordinator, even if it is not a member. Only for the command line.
    pub async fn recover_incident(&self, slug: &Slug, account: &str) -> Result<(), ApiError> {
        let session = self.impersonate(account).await?;
        let to = &signed_in(&session)?.actor.id;
        self.check_can_coordinate(to).await?;
        let hand_over = |state: &State| {
            let Some(incident) = state.incident.as_ref().filter(|one| one.coordinator != *to)
            else {
                return Vec::new();
            };
            let from = incident.coordinator.clone();
            let mut events =
                vec![Event::Team(TeamEvent::CommandHandedOver { from, to: to.clone() })];
            for stream in streams_to_release(state, to) {
                events.push(Event::Team(TeamEvent::StreamOwned {
                    stream: stream.key.clone(),
                    owner: None,
                }));
            }
            events
        };
        self.record_events(&self.ledger_at(slug).await?, &ids::SYSTEM.into(), hand_over).await
    }

    /// Revokes the agent tokens and invite links that a member created, whose secrets they know.
    async fn revoke_issued_credentials(
        &self,
        session: &Session,
        slug: &Slug,
        ledger: &LedgerId,
        member: &ActorId,
    ) -> Result<(), ApiError> {
        for token in self.list_tokens().await? {
            if token.created_by == *member && token.scope.incident() == Some(slug) {
                self.revoke_token(session, &token.id).await?;
            }
        }
        for link in self.auth.people.list_links(ledger).await.map_err(failed)? {
            if link.made_by == *member {
                self.auth.revoke_link(ledger, &link.link).await.map_err(failed)?;
            }
        }
        Ok(())
    }
}

fn list_members(state: &State, names: &Names, tokens: &[TokenInfo]) -> Vec<RosterMember> {
    let is_agent = |id: &ActorId| names.0.get(id).is_some_and(|name| name.agent);
    let mut members: Vec<(&ActorId, &Member)> = state.members.iter().collect();
    members
        .sort_by_key(|(id, member)| (member.role != Role::Coordinator, is_agent(id), member.since));
    let rows = members.into_iter().map(|(id, member)| {
        let has_no_account = member.by_link || state.find_agent_owner(id).is_some();
        let kind = match (is_agent(id), has_no_account) {
            (false, false) => MemberKind::Person,
            (false, true) => MemberKind::Guest,
            (true, false) => MemberKind::AgentAccount,
            (true, true) => MemberKind::Agent(tokens.iter().find(|one| one.actor == *id).cloned()),
        };
        let owned = state.streams.iter().filter(|stream| stream.owner.as_ref() == Some(id));
        RosterMember {
            id: id.clone(),
            name: display_name(names, id),
            kind,
            role: member.role,
            streams: owned.map(|stream| (stream.key.clone(), stream.name.clone())).collect(),
            last_active: None,
        }
    });
    rows.collect()
}
