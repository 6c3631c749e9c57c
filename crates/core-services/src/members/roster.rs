//! Lists and changes an incident's members, together with their credentials.

use super::Members;
use crate::failed;
use crate::requests::actors::{display_name, signed_in};
use crate::requests::ids;
use ledger::access::team::streams_to_release;
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::actor::Names;
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::{Member, State};
use service_types::error::ApiError;
use service_types::records::{MemberKind, RosterMember, TokenInfo};
use services::MemberService;
use services::caller::Session;

impl Members {
    /// Makes an account the coordinator, even if it is not a member. Only for the command line.
    pub async fn recover_incident(&self, slug: &Slug, account: &str) -> Result<(), ApiError> {
        let session = self.access.impersonate(account).await?;
        let to = &signed_in(&session)?.actor.id;
        self.writer.check_can_coordinate(to).await?;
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
        self.incidents
            .record_events(&self.incidents.ledger_at(slug).await?, &ids::SYSTEM.into(), hand_over)
            .await
    }

    /// Revokes the agent tokens and invite links that a member created, whose secrets they know.
    pub(crate) async fn revoke_issued_credentials(
        &self,
        session: &Session,
        slug: &Slug,
        ledger: &LedgerId,
        member: &ActorId,
    ) -> Result<(), ApiError> {
        for token in self.access.list_tokens().await? {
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

pub(crate) fn list_members(
    state: &State,
    names: &Names,
    tokens: &[TokenInfo],
) -> Vec<RosterMember> {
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
