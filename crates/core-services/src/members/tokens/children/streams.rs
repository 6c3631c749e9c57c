//! Which streams a personal token's agents can take, and who gets them back.

use super::super::check_can_connect;
use crate::failed;
use crate::members::Members;
use crate::requests::actors::{display_name, signed_in};
use ledger::access::agents::needs_stream;
use ledger::id::{ActorId, Slug, StreamKey};
use ledger::model::event::{Event, Role, TeamEvent};
use ledger::model::state::{State, Stream};
use service_types::error::ApiError;
use service_types::records::AgentRole;
use services::caller::Session;
use store::child_tokens::ChildToken;

/// What the caller should know before connecting an agent to a stream.
pub struct StreamOffer {
    pub key: StreamKey,
    pub source: Option<String>,
    /// The name of the colleague or agent from whom it would be taken.
    pub other_owner: Option<String>,
    /// Why the caller cannot connect an agent to it at all.
    pub refusal: Option<String>,
}

impl Members {
    pub async fn list_stream_offers(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<Vec<StreamOffer>, ApiError> {
        let issuer = &signed_in(session)?.actor;
        let (_, state, names) = self.access.authorize_read(session, slug).await?;
        let mut offers = Vec::new();
        for stream in &state.streams {
            let role = AgentRole::Investigator { stream: stream.key.clone() };
            let refusal = match check_can_connect(&state, issuer, &role) {
                Err(ApiError::Refused { refusal }) => Some(refusal.why),
                Err(error) => return Err(error),
                Ok(()) if self.access.is_restricted(&state, &issuer.id, &stream.key).await? => {
                    Some("you are not permitted to query its source".to_owned())
                }
                Ok(()) => None,
            };
            let other_owner = self.find_other_owner(stream, &issuer.id).await?;
            offers.push(StreamOffer {
                key: stream.key.clone(),
                source: stream.source.clone(),
                other_owner: other_owner.map(|owner| display_name(&names, owner)),
                refusal,
            });
        }
        Ok(offers)
    }

    /// The stream's owner, unless that is `issuer` or an agent whose token or credential has ended.
    pub(super) async fn find_other_owner<'a>(
        &self,
        stream: &'a Stream,
        issuer: &ActorId,
    ) -> Result<Option<&'a ActorId>, ApiError> {
        match &stream.owner {
            Some(owner) if owner != issuer && !self.is_ended_agent(owner).await? => Ok(Some(owner)),
            _ => Ok(None),
        }
    }

    /// The previous owner of a child's stream, if they can still reach its source.
    pub(super) async fn find_heir<'a>(
        &self,
        child: &'a ChildToken,
    ) -> Result<Option<&'a ActorId>, ApiError> {
        let Some(previous) = &child.previous_owner else { return Ok(None) };
        let scope = self.auth.people.find_agent_scope(&child.agent).await.map_err(failed)?;
        let Some((_, Some(key))) = scope else { return Ok(None) };
        let state = self.incidents.state(&child.ledger).await?;
        if self.is_ended_agent(previous).await?
            || self.access.is_restricted(&state, previous, &key).await?
        {
            return Ok(None);
        }
        Ok(Some(previous))
    }

    async fn is_ended_agent(&self, actor: &ActorId) -> Result<bool, ApiError> {
        if self.auth.people.find_credential_expiry(actor).await.map_err(failed)?.is_some() {
            return Ok(!self.has_active_credential(actor).await?);
        }
        let had_token = self.auth.people.find_agent_scope(actor).await.map_err(failed)?.is_some();
        Ok(had_token && self.access.list_tokens().await?.iter().all(|token| token.actor != *actor))
    }
}

/// Gives a stream to `agent` if `owner` still has it. Also withdraws the dismissal of its earlier
/// agent, which would tell the new one to stop at once.
pub(super) fn plan_taking(
    state: &State,
    key: &StreamKey,
    owner: Option<&ActorId>,
    agent: &ActorId,
) -> Vec<Event> {
    if state.stream(key).is_none_or(|stream| stream.owner.as_ref() != owner) {
        return Vec::new();
    }
    let mut events = vec![Event::Team(TeamEvent::StreamOwned {
        stream: key.clone(),
        owner: Some(agent.clone()),
    })];
    if state.is_dismissed(key) {
        let still_dismissed = (state.streams.iter())
            .filter(|stream| stream.key != *key && state.is_dismissed(&stream.key))
            .map(|stream| stream.key.clone())
            .collect();
        events.push(TeamEvent::StreamsDismissed { streams: still_dismissed }.into());
    }
    events
}

/// Returns the stream that `agent` still owns to `heir`, or frees it if their role no longer fits.
pub(super) fn plan_return(state: &State, agent: &ActorId, heir: Option<&ActorId>) -> Vec<Event> {
    (state.streams.iter())
        .filter(|stream| stream.owner.as_ref() == Some(agent))
        .map(|stream| {
            Event::Team(TeamEvent::StreamOwned {
                stream: stream.key.clone(),
                owner: heir.filter(|heir| can_work_on(state, heir, stream)).cloned(),
            })
        })
        .collect()
}

fn can_work_on(state: &State, member: &ActorId, stream: &Stream) -> bool {
    // A person's own agent may have taken another stream since, or lost its seat with its owner.
    if let Some(owner) = state.find_agent_owner(member) {
        return needs_stream(state, member, &owner);
    }
    let is_solo = state.incident.as_ref().is_some_and(|incident| incident.solo);
    match state.members.get(member).map(|member| member.role) {
        Some(Role::Investigator) => true,
        Some(Role::Coordinator) => is_solo || stream.source.is_none(),
        Some(Role::Responder) => stream.source.is_none(),
        Some(Role::Reader) | None => false,
    }
}
