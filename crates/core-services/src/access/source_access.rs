//! Decides who may reach a source: the owner of its stream, or whoever a query would make the
//! owner, and only from the permitted groups at the identity provider.

use super::Access;
use crate::auth::shares_group;
use crate::failed;
use crate::requests::ids;
use crate::requests::refusal::forbid;
use futures::future::BoxFuture;
use ledger::access::authorization::{Act, may};
use ledger::access::solo::plan_taking;
use ledger::id::{ActorId, StreamKey};
use ledger::model::actor::Actor;
use ledger::model::command::{
    Command, EvidenceCommand, NewStream, NewTimelineEntry, TeamCommand, TimelineCommand,
    WatchCommand,
};
use ledger::model::event::{Event, Occurred, Precision};
use ledger::model::state::{EvidenceKind, State};
use service_types::error::ApiError;
use services::caller::Caller;

impl Access {
    /// Must precede every request to a source on somebody's behalf. Guests and agents have the
    /// access of the account that admitted them.
    pub fn authorize_source<'a>(
        &'a self,
        actor: &'a ActorId,
        source: &'a str,
    ) -> BoxFuture<'a, Result<(), ApiError>> {
        Box::pin(async move {
            let Some(required) = self.catalog.find_source_groups(source) else { return Ok(()) };
            let sponsor = self.auth.people.find_sponsor(actor).await.map_err(failed)?;
            let groups = self.auth.list_groups(&sponsor, self.clock.now()).await.map_err(failed)?;
            // Whoever can use the command line can also read the source's credentials.
            if sponsor.0 == ids::SYSTEM || shares_group(required, &groups) {
                return Ok(());
            }
            let reason = format!("it is restricted to these groups: {}", required.join(", "));
            let hint = if sponsor == *actor {
                "Hand the stream to one of their members, or join a group and sign in again."
            } else {
                "Ask one of their members for a new token or invite link."
            };
            Err(forbid(format!("could not query {source}"), &reason, hint))
        })
    }

    /// Whether Inquest may store results of the source in this incident without being asked.
    pub fn may_store_unasked(&self, state: &State, source: &str) -> bool {
        self.catalog.find_source_groups(source).is_none() || state.takes_restricted_results(source)
    }

    /// Whether a stream's source is restricted to groups that the actor is not in.
    pub(crate) async fn is_restricted(
        &self,
        state: &State,
        actor: &ActorId,
        stream: &StreamKey,
    ) -> Result<bool, ApiError> {
        let Some(source) = state.stream(stream).and_then(|stream| stream.source.as_deref()) else {
            return Ok(false);
        };
        match self.authorize_source(actor, source).await {
            Err(ApiError::Refused { .. }) => Ok(true),
            authorized => authorized.map(|()| false),
        }
    }

    /// The events that make the author of a query the owner of its stream, if that has none.
    pub(crate) fn plan_taking_for(
        &self,
        state: &State,
        caller: &Caller,
        command: &Command,
    ) -> Vec<Event> {
        match command {
            Command::Evidence(EvidenceCommand::AskQuery { stream, query, .. })
                if !query.ask.is_calculation() =>
            {
                self.plan_taking(state, caller, stream)
            }
            _ => Vec::new(),
        }
    }

    /// A script's query never changes who coordinates, or takes a stream from a team. So with a token,
    /// only a coordinator in solo mode needs no claim.
    fn plan_taking(&self, state: &State, caller: &Caller, stream: &StreamKey) -> Vec<Event> {
        let is_solo_coordinator = state
            .incident
            .iter()
            .any(|incident| incident.solo && incident.coordinator == caller.actor.id);
        if caller.limits.token().is_none() || is_solo_coordinator {
            plan_taking(state, &caller.actor, stream)
        } else {
            Vec::new()
        }
    }

    /// Fails unless the actor owns the stream, or would take it with a query.
    pub fn authorize_stream(
        &self,
        state: &State,
        caller: &Caller,
        stream: &StreamKey,
    ) -> Result<(), ApiError> {
        if self.plan_taking(state, caller, stream).is_empty() {
            may(state, &caller.actor, Act::GetHelp(stream))?;
        }
        Ok(())
    }

    /// Authorizes requests to a stream's source that are not recorded as queries.
    pub async fn authorize_lookup(
        &self,
        state: &State,
        caller: &Caller,
        stream: &StreamKey,
    ) -> Result<(), ApiError> {
        self.authorize_stream(state, caller, stream)?;
        match state.stream(stream).and_then(|stream| stream.source.as_deref()) {
            Some(source) => {
                self.check_reach(state, source)?;
                self.authorize_source(&caller.actor.id, source).await
            }
            None => Ok(()),
        }
    }

    /// Covers every query, because each is recorded by a command before it is sent.
    pub(crate) async fn check_source_access(
        &self,
        state: &State,
        actor: &Actor,
        command: &Command,
    ) -> Result<(), ApiError> {
        let source = match command {
            Command::Team(TeamCommand::OpenStream(NewStream { source: Some(source), .. })) => {
                return self.check_reach(state, source);
            }
            Command::Evidence(EvidenceCommand::AskQuery { source, .. })
            | Command::Evidence(EvidenceCommand::RecordUnsent { source, .. }) => source,
            Command::Evidence(EvidenceCommand::Watch(WatchCommand::Pin { evidence, .. })) => {
                match state.evidence.get(evidence).map(|found| &found.what) {
                    Some(EvidenceKind::Run(run)) => &run.source,
                    _ => return Ok(()),
                }
            }
            _ => return Ok(()),
        };
        self.check_reach(state, source)?;
        self.authorize_source(&actor.id, source).await
    }

    pub async fn has_source_access(&self, actor: &ActorId, source: &str) -> Result<bool, ApiError> {
        match self.authorize_source(actor, source).await {
            Err(ApiError::Refused { .. }) => Ok(false),
            authorized => authorized.map(|()| true),
        }
    }
}

/// Fails unless the actor may add to the incident's record. It guards work that Inquest then does
/// under its own name.
pub fn authorize_contributor(state: &State, actor: &Actor) -> Result<(), ApiError> {
    let entry = NewTimelineEntry::at(Occurred::point(state.at, Precision::Second), "");
    may(
        state,
        actor,
        Act::Write(&Command::Timeline(TimelineCommand::Add { moments: vec![entry] })),
    )?;
    Ok(())
}
