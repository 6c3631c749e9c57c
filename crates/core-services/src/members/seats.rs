//! Exchanges an agent credential for its seat in one incident. [`ledger::access::agents`] has the rules;
//! this adds those of sources, which the ledger does not know.

use super::Members;
use super::tokens::TokenHolder;
use crate::access::drills::{is_in_reach, suits_incident};
use crate::audit::Author;
use crate::auth::CREDENTIAL_PREFIX;
use crate::failed;
use ledger::access::agents::{SeatRole, find_seat, list_queryable, list_takeable, may_open_stream};
use ledger::id::{Slug, StreamKey};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name};
use ledger::model::event::Role;
use ledger::model::state::State;
use ledger::subjects::team::joining::{Wanted, plan_joining};
use service_types::credentials::CredentialInfo;
use service_types::error::ApiError;
use service_types::records::Me;
use services::caller::{Limits, Session};
use std::sync::Arc;

/// Whoever sent a secret to the API.
#[derive(Clone)]
pub enum Bearer {
    Token(TokenHolder),
    Credential(CredentialHolder),
}

/// The holder of an agent credential, for the duration of one request.
#[derive(Clone)]
pub struct CredentialHolder {
    service: Members,
    /// Only reads, in all incidents.
    pub session: Session,
    pub credential: CredentialInfo,
}

/// A credential's access to one incident. Each write checks it again.
#[derive(Clone)]
pub struct Seat {
    pub session: Session,
    /// A reader's, until it has joined.
    pub role: SeatRole,
    pub has_joined: bool,
    pub role_after_joining: SeatRole,
    /// The streams whose sources it may query once it has joined.
    pub queryable: Vec<StreamKey>,
    /// In a team, the streams of which it may take one.
    pub takeable: Vec<StreamKey>,
    /// The sources for which it may open a stream.
    pub unopened_sources: Vec<String>,
    /// The stream that [`CredentialHolder::join`] was given, or took.
    pub chosen: Option<StreamKey>,
}

impl Members {
    /// Resolves a token or an agent credential; `SignIn` if it is unknown or has ended.
    pub async fn authenticate_bearer(&self, secret: &str) -> Result<Bearer, ApiError> {
        if !secret.starts_with(CREDENTIAL_PREFIX) {
            return self.authenticate_token(secret).await.map(Bearer::Token);
        }
        let found = self.auth.find_credential(secret, self.clock.now()).await.map_err(failed)?;
        let credential = found.ok_or(ApiError::SignIn)?;
        let limits = Limits::Credential(Arc::new(credential.clone()));
        let me = identify(&credential, Role::Reader);
        Ok(Bearer::Credential(CredentialHolder {
            service: self.clone(),
            session: Session { me: Some(me), only: None, zone: None, limits },
            credential,
        }))
    }
}

impl CredentialHolder {
    /// Writes nothing. `Missing` if its owner cannot see the incident, or it was removed from it.
    pub async fn seat(&self, slug: &Slug) -> Result<Seat, ApiError> {
        let (_, state) = self.service.access.authorize_incident(&self.session, slug).await?;
        self.describe_seat(slug, &state).await
    }

    /// Joins the incident, unless it has already. `stream` is the key of a stream, or the name of a
    /// source, whose stream is opened if need be. In a team, the agent takes that stream.
    pub async fn join(&self, slug: &Slug, stream: Option<&str>) -> Result<Seat, ApiError> {
        let key = match stream {
            Some(name) => Some(StreamKey::from(name)),
            None => self.find_only_choice(slug).await?,
        };
        self.take_seat(slug, key.as_ref()).await
    }

    /// Joins for a write that needs no source, and leaves a team's last free stream to others.
    pub async fn join_without_stream(&self, slug: &Slug) -> Result<Seat, ApiError> {
        self.take_seat(slug, None).await
    }

    async fn take_seat(&self, slug: &Slug, key: Option<&StreamKey>) -> Result<Seat, ApiError> {
        let CredentialInfo { agent, owner, .. } = &self.credential;
        let (ledger, mut state) =
            self.service.access.authorize_incident(&self.session, slug).await?;
        let wanted = key.map(|key| self.identify_wanted(&state, key));
        let source = match wanted {
            Some(Wanted::Source(name)) => Some(name),
            Some(Wanted::Stream(key)) => {
                state.stream(key).and_then(|found| found.source.as_deref())
            }
            None => None,
        };
        if let Some(source) = source {
            self.service.access.authorize_source(agent, source).await?;
        }
        let plan = |state: &State| plan_joining(state, agent, owner, wanted);
        if !plan(&state)?.is_empty() {
            // After a concurrent write the plan may be refused. Then nothing is written, and
            // planning once more returns that refusal.
            let derive = |state: &State| plan(state).unwrap_or_default();
            let author = Author { id: agent, limits: &self.session.limits };
            self.service.incidents.record_events_as(&ledger, author, derive).await?;
            (_, state) = self.service.access.authorize_incident(&self.session, slug).await?;
            plan(&state)?;
        }
        let chosen = wanted.and_then(|wanted| wanted.find_stream(&state));
        let chosen = chosen.map(|stream| stream.key.clone());
        Ok(Seat { chosen, ..self.describe_seat(slug, &state).await? })
    }

    fn identify_wanted<'a>(&self, state: &State, key: &'a StreamKey) -> Wanted<'a> {
        let source = self.service.sources.find(&key.0).filter(|source| is_in_reach(source, state));
        if state.stream(key).is_none() && source.is_some() {
            Wanted::Source(&key.0)
        } else {
            Wanted::Stream(key)
        }
    }

    /// The one free source that a team has left for a newcomer. Later the agent must ask for a
    /// stream, so that it does not retake one that a person has just taken from it.
    async fn find_only_choice(&self, slug: &Slug) -> Result<Option<StreamKey>, ApiError> {
        let (_, state) = self.service.access.authorize_incident(&self.session, slug).await?;
        if self.has_joined(&state) {
            return Ok(None);
        }
        let seat = self.describe_seat(slug, &state).await?;
        let [key] = seat.takeable.as_slice() else { return Ok(None) };
        let is_free_source = state
            .stream(key)
            .is_some_and(|stream| stream.source.is_some() && stream.owner.is_none());
        Ok(if is_free_source { Some(key.clone()) } else { None })
    }

    fn has_joined(&self, state: &State) -> bool {
        state.find_agent_owner(&self.credential.agent).as_ref() == Some(&self.credential.owner)
    }

    async fn describe_seat(&self, slug: &Slug, state: &State) -> Result<Seat, ApiError> {
        let CredentialInfo { agent, owner, .. } = &self.credential;
        let role_after_joining = find_seat(state, agent, owner).ok_or(ApiError::Missing)?;
        let has_joined = self.has_joined(state);
        // Once it has joined, the ledger narrows this role to the seat's.
        let me =
            identify(&self.credential, if has_joined { Role::Investigator } else { Role::Reader });
        Ok(Seat {
            session: Session { me: Some(me), only: Some(slug.clone()), ..self.session.clone() },
            role: if has_joined { role_after_joining.clone() } else { SeatRole::Reader },
            has_joined,
            role_after_joining,
            queryable: self.keep_permitted(state, list_queryable(state, agent, owner)).await?,
            takeable: self.keep_permitted(state, list_takeable(state, agent, owner)).await?,
            unopened_sources: self.list_unopened_sources(state).await?,
            chosen: None,
        })
    }

    async fn keep_permitted(
        &self,
        state: &State,
        streams: Vec<StreamKey>,
    ) -> Result<Vec<StreamKey>, ApiError> {
        let mut permitted = Vec::new();
        for key in streams {
            if !self.service.access.is_restricted(state, &self.credential.agent, &key).await? {
                permitted.push(key);
            }
        }
        Ok(permitted)
    }

    async fn list_unopened_sources(&self, state: &State) -> Result<Vec<String>, ApiError> {
        let CredentialInfo { agent, owner, .. } = &self.credential;
        let mut unopened = Vec::new();
        if !may_open_stream(state, agent, owner) {
            return Ok(unopened);
        }
        for source in self.service.sources.list() {
            let name = &source.config().name;
            if suits_incident(source, state)
                && Wanted::Source(name).find_stream(state).is_none()
                && self.service.access.has_source_access(agent, name).await?
            {
                unopened.push(name.clone());
            }
        }
        Ok(unopened)
    }
}

fn identify(credential: &CredentialInfo, role: Role) -> Me {
    let via = AuthMethod::Link { role };
    Me {
        actor: Actor { id: credential.agent.clone(), nature: ActorKind::Agent, via },
        name: Name { name: credential.name.clone(), by_link: false, agent: true },
    }
}
