//! Resolves credentials to callers, and limits what a guest can see to their own incident.

pub mod drills;
mod imported;
pub mod limits;
mod listing;
pub mod source_access;
pub mod source_descriptions;
pub(crate) mod visibility;

use crate::access::source_descriptions::SourceCatalog;
use crate::auth::{ALERT_TOKEN_PREFIX, Auth};
use crate::failed;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::requests::actors::signed_in;
use crate::requests::refusal::{forbid, refuse};
use evidence::import::paste::KnownSource;
use futures::future::BoxFuture;
use ledger::access::agents::{SeatRole, find_seat};
use ledger::access::authorization::{Act, Audience, may};
use ledger::id::{ActorId, LedgerId, Slug};
use ledger::model::actor::{Actor, ActorKind, AuthMethod, Name, Names};
use ledger::model::event::Role;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{Account, DemoPerson, Me, SourceDescription};
use services::caller::{Caller, Limits, Session};
use sources::Sources;
use sources::clock::Clock;
use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};
use store::Ledgers;

pub(crate) const SSO_HINT: &str = "Use your organization's identity provider.";

/// The session of an operator with access to the data folder. It has an administrator's rights.
pub fn command_line_session() -> Session {
    let id = crate::requests::ids::SYSTEM.into();
    let actor = Actor { id, nature: ActorKind::Person, via: AuthMethod::CommandLine };
    let name = Name { name: "Command line".to_owned(), by_link: false, agent: false };
    Session { me: Some(Me { actor, name }), only: None, zone: None, limits: Limits::None }
}

/// Decides who is calling, and which incidents and sources they may use.
#[derive(Clone)]
pub struct Access {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub demo: bool,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub memory: Handle<AccessMemory>,
}

#[derive(Default)]
pub struct AccessMemory {
    demo_users: OnceLock<Vec<DemoPerson>>,
}

impl Access {
    /// Resolves a session token. A missing, expired or revoked token gives an anonymous session.
    pub async fn authenticate(&self, token: Option<&str>) -> Result<Session, ApiError> {
        let anonymous = Session { me: None, only: None, zone: None, limits: Limits::None };
        let Some(token) = token else { return Ok(anonymous) };
        let Some(visitor) = self.auth.session(token, self.clock.now()).await.map_err(failed)?
        else {
            return Ok(anonymous);
        };
        Ok(Session {
            me: Some(Me { actor: visitor.actor, name: visitor.name }),
            only: visitor.only,
            zone: None,
            limits: Limits::None,
        })
    }

    /// Like [`authenticate`](Self::authenticate), for a connection that outlives its request: fails
    /// once the session has ended.
    pub(crate) async fn reauthenticate(&self, token: Option<&str>) -> Result<Session, ApiError> {
        let session = self.authenticate(token).await?;
        signed_in(&session)?;
        Ok(session)
    }

    /// Acts as an account without its password. Only for the command line.
    pub async fn impersonate(&self, name: &str) -> Result<Session, ApiError> {
        let unusable =
            |reason| refuse("could not sign in", reason, "`inquest user list` shows the accounts.");
        let person = self.auth.people.find_person_by_name(name.trim()).await.map_err(failed)?;
        let person = person.ok_or_else(|| unusable("no account has this name"))?;
        match self.identify_account(&person.actor).await {
            Err(ApiError::SignIn) => Err(unusable("the account is disabled")),
            me => Ok(Session { me: Some(me?), only: None, zone: None, limits: Limits::None }),
        }
    }

    /// Fails with `SignIn` if the account is disabled.
    pub async fn identify_account(&self, actor: &ActorId) -> Result<Me, ApiError> {
        let account = self.auth.find_account(actor).await.map_err(failed)?;
        account.map(|found| Me { actor: found.actor, name: found.name }).ok_or(ApiError::SignIn)
    }

    /// Loads an incident that the session may read. A forbidden incident is reported as `Missing`.
    pub async fn authorize_read(
        &self,
        session: &Session,
        slug: &Slug,
    ) -> Result<(LedgerId, Arc<State>, Names), ApiError> {
        let (ledger, state) = self.authorize_incident(session, slug).await?;
        let names = self.visible_names(session, &ledger, &state).await?;
        Ok((ledger, state, names))
    }

    /// Like [`authorize_read`](Self::authorize_read), without loading the names.
    pub fn authorize_incident<'a>(
        &'a self,
        session: &'a Session,
        slug: &'a Slug,
    ) -> BoxFuture<'a, Result<(LedgerId, Arc<State>), ApiError>> {
        Box::pin(async move {
            let me = signed_in(session)?;
            let found = self.store.find_ledger_end(slug).await.map_err(failed)?;
            let (ledger, seq) = found.ok_or(ApiError::Missing)?;
            let incident = self.incidents.load_incident_through(&ledger, seq).await?;
            let state = incident.lock().await.state.clone();
            // An empty ledger may be about to become a private incident.
            if state.seq == 0 || !self.is_visible(session, slug, &Audience::of(&state)) {
                return Err(ApiError::Missing);
            }
            let may_read = match session.limits.credential() {
                Some(credential) => {
                    find_seat(&state, &credential.agent, &credential.owner).is_some()
                }
                None => may(&state, &me.actor, Act::ReadIncident).is_ok(),
            };
            if may_read { Ok((ledger, state)) } else { Err(ApiError::Missing) }
        })
    }

    /// Refuses guests and API tokens.
    pub fn require_account<'a>(
        &self,
        session: &'a Session,
        operation: &str,
    ) -> Result<&'a Me, ApiError> {
        let me = signed_in(session)?;
        session.limits.reject_token(operation)?;
        match me.actor.via {
            AuthMethod::Account { .. } | AuthMethod::CommandLine => Ok(me),
            _ => Err(forbid(operation, "this needs an account", "Sign in with an account.")),
        }
    }

    /// Identifies who uploads to an incident: the holder of the upload token if there is one,
    /// otherwise the session.
    pub async fn authenticate_upload(
        &self,
        session: &Session,
        slug: &Slug,
        token: Option<&str>,
    ) -> Result<(LedgerId, Caller), ApiError> {
        let Some(token) = token else {
            let (ledger, ..) = self.authorize_read(session, slug).await?;
            return Ok((ledger, session.caller()?));
        };
        Self::reject_alert_token(token)?;
        let upload = self
            .auth
            .find_upload_token(token, self.clock.now())
            .await
            .map_err(failed)?
            .ok_or(ApiError::SignIn)?;
        let ledger = self.incidents.ledger_at(slug).await?;
        let state = self.incidents.state(&ledger).await?;
        let uploader = Caller::without_token(upload.actor);
        if upload.ledger != ledger || !self.is_in_audience(&uploader, &Audience::of(&state)) {
            return Err(ApiError::Missing);
        }
        // A token cannot outlast its issuer's permission to write.
        if let Some(owner) = state.find_agent_owner(&uploader.actor.id)
            && matches!(
                find_seat(&state, &uploader.actor.id, &owner),
                None | Some(SeatRole::Reader)
            )
        {
            return Err(ApiError::SignIn);
        }
        let assigned = state.assigned_roles.get(&uploader.actor.id).copied();
        match assigned {
            Some(None | Some(Role::Reader)) => Err(ApiError::SignIn),
            _ => Ok((ledger, uploader)),
        }
    }

    /// A guest sees only the names of the incident's participants, and of their agents' owners.
    pub async fn visible_names(
        &self,
        session: &Session,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Names, ApiError> {
        let mut names = self.load_incident_names(ledger, state).await?;
        if session.only.is_some() {
            let participants = participants(state);
            let owners: Vec<ActorId> =
                state.list_own_agents().map(|agent| agent.owner.clone()).collect();
            names.0.retain(|actor, _| participants.contains(actor) || owners.contains(actor));
        }
        Ok(names)
    }

    pub async fn load_incident_names(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Names, ApiError> {
        let names = self.auth.names().await.map_err(failed)?;
        let visitors = self.auth.people.list_private_visitors().await.map_err(failed)?;
        self.select_incident_names(names, &visitors, ledger, state).await
    }

    /// Leaves out the `visitors` of private incidents, except those of this one.
    pub(crate) async fn select_incident_names(
        &self,
        mut names: Names,
        visitors: &[ActorId],
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Names, ApiError> {
        // Listing the participants reads all evidence, which most servers never need.
        let participants = if visitors.is_empty() { BTreeSet::new() } else { participants(state) };
        for visitor in visitors {
            if !participants.contains(visitor) {
                names.0.remove(visitor);
            }
        }
        let mut names = self.name_strangers(names, ledger, state).await?;
        if state.first_look_status().is_some() || state.alert().is_some() {
            let name = Name { name: "Inquest".to_owned(), by_link: false, agent: false };
            names.0.insert(crate::requests::ids::SYSTEM.into(), name);
        }
        Ok(names)
    }

    /// Every source for an account; only the incident's sources for a guest.
    pub(super) async fn visible_sources(
        &self,
        session: &Session,
    ) -> Result<Vec<SourceDescription>, ApiError> {
        let Some(slug) = &session.only else { return Ok(self.catalog.list_sources(None)) };
        let (ledger, state, _) = self.authorize_read(session, slug).await?;
        Ok(self.catalog.list_incident_sources(&ledger, slug, &state))
    }

    /// The visible sources with their URLs, for matching a pasted link.
    pub(super) async fn visible_source_urls(
        &self,
        session: &Session,
    ) -> Result<Vec<KnownSource>, ApiError> {
        let visible = self.visible_sources(session).await?;
        Ok(self
            .sources
            .known()
            .into_iter()
            .filter(|source| visible.iter().any(|own| own.name == source.name))
            .collect())
    }

    pub fn require_admin(&self, session: &Session) -> Result<(), ApiError> {
        may(&State::default(), &signed_in(session)?.actor, Act::RunHouse)?;
        session.limits.reject_token("administer the server")
    }

    /// Guards every way to get a session or an account without the identity provider.
    pub(crate) fn require_passwords(&self, operation: &str) -> Result<(), ApiError> {
        if self.auth.allows_passwords() {
            return Ok(());
        }
        Err(forbid(operation, "this server allows only single sign-on", SSO_HINT))
    }

    /// Tells the holder of an alert token why a request is refused.
    ///
    /// # Errors
    /// If `secret` has the form of an alert token.
    pub fn reject_alert_token(secret: &str) -> Result<(), ApiError> {
        if !Self::is_alert_token(secret) {
            return Ok(());
        }
        let hint = "Use it only to POST to /api/v1/webhooks/alertmanager. \
                    For anything else, create a personal token.";
        Err(forbid("could not accept the token", "an alert token can only deliver alerts", hint))
    }

    /// Whether a secret has the form of an alert token, valid or not.
    pub fn is_alert_token(secret: &str) -> bool {
        secret.starts_with(ALERT_TOKEN_PREFIX)
    }

    /// Sets the users that visitors may act as in demo mode. Only the first call has an effect.
    pub fn set_demo_users(&self, users: Vec<DemoPerson>) {
        self.memory.demo_users.get_or_init(|| users);
    }

    pub(crate) fn demo_users(&self) -> Vec<DemoPerson> {
        self.memory.demo_users.get().filter(|_| self.demo).cloned().unwrap_or_default()
    }

    pub(crate) async fn load_accounts(&self) -> Result<Vec<Account>, ApiError> {
        let disabled = self.auth.people.list_disabled().await.map_err(failed)?;
        let linked = self.auth.people.list_linked_accounts().await.map_err(failed)?;
        let people = self.auth.people.list_people().await.map_err(failed)?;
        let accounts = people.into_iter().map(|person| Account {
            disabled: disabled.contains(&person.actor),
            linked: linked.contains(&person.actor),
            id: person.actor,
            name: person.name,
            admin: person.admin,
            agent: person.agent,
            created: person.created_at,
        });
        Ok(accounts.collect())
    }
}

/// The members, plus those who appear in the incident without having joined it.
pub(super) fn participants(state: &State) -> BTreeSet<&ActorId> {
    let coordinator = state.incident.iter().map(|incident| &incident.coordinator);
    let owners = state.streams.iter().filter_map(|stream| stream.owner.as_ref());
    let uploaders = state.evidence.values().map(|evidence| &evidence.recorded.by);
    let redactors = state.redactions.iter().map(|redaction| &redaction.stamp.by);
    state
        .members
        .keys()
        .chain(state.assigned_roles.keys())
        .chain(coordinator)
        .chain(owners)
        .chain(uploaders)
        .chain(redactors)
        .chain(state.lifecycle.iter().map(|entry| &entry.stamp.by))
        .collect()
}
