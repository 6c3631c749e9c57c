//! The sender of a request: a person's token, an agent's token, an agent credential, or an alert
//! token.
//!
//! A token has one role. A credential has none until it enters an incident, where the engine gives
//! it a seat for this request.

use crate::problem::{Problem, ProblemCode};
use core_services::access::Access;
use core_services::members::seats::{Bearer, CredentialHolder, Seat};
use core_services::members::tokens::TokenHolder;
use engine::Engine;
use evidence::time::Micros;
use ledger::access::agents::SeatRole;
use ledger::id::{Slug, StreamKey};
use service_types::error::ApiError;
use service_types::records::{AgentRole, TokenScope};
use services::caller::Session;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

#[derive(Clone)]
pub(crate) struct Client {
    engine: Arc<Engine>,
    bearer: Bearer,
    /// Set once a credential has [entered](Self::enter) an incident.
    seat: Option<Seat>,
    /// Whether its alerts start a first look, as the configuration or its alert token asks.
    pub runs_first_pass: bool,
    secret: String,
    stopped: watch::Receiver<bool>,
}

/// A credential has the role that joining would give it, since its first write joins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Person,
    Reader,
    Investigator,
    Coordinator,
    /// A credential that both queries and coordinates.
    Solo,
}

impl Client {
    pub fn new(
        engine: Arc<Engine>,
        bearer: Bearer,
        secret: String,
        runs_first_pass: bool,
        stopped: watch::Receiver<bool>,
    ) -> Self {
        Self { engine, bearer, seat: None, runs_first_pass, secret, stopped }
    }

    /// Seats a credential in an incident, without writing anything. A token stays as it is.
    pub async fn enter(mut self, slug: &Slug) -> Result<Self, ApiError> {
        if let Bearer::Credential(caller) = &self.bearer {
            self.seat = Some(caller.seat(slug).await?);
        }
        Ok(self)
    }

    /// Makes a credential's agent a member of the incident, and takes or opens `stream`.
    pub async fn join(&mut self, slug: &Slug, stream: Option<&str>) -> Result<(), ApiError> {
        if let Bearer::Credential(caller) = &self.bearer {
            self.seat = Some(caller.join(slug, stream).await?);
        }
        Ok(())
    }

    pub(crate) async fn join_without_stream(&mut self, slug: &Slug) -> Result<(), ApiError> {
        if let Bearer::Credential(caller) = &self.bearer {
            self.seat = Some(caller.join_without_stream(slug).await?);
        }
        Ok(())
    }

    /// Whether this is a credential that has entered an incident, but is not yet a member.
    pub(crate) fn needs_to_join(&self) -> bool {
        self.seat.as_ref().is_some_and(|seat| !seat.has_joined)
    }

    /// Its session reads every incident that the owner may see.
    pub fn credential(&self) -> Option<&CredentialHolder> {
        match &self.bearer {
            Bearer::Credential(caller) => Some(caller),
            Bearer::Token(_) => None,
        }
    }

    pub(crate) fn holds_credential(&self) -> bool {
        self.credential().is_some()
    }

    pub fn seat(&self) -> Option<&Seat> {
        self.seat.as_ref()
    }

    pub fn engine(&self) -> &Engine {
        &self.engine
    }

    pub fn session(&self) -> &Session {
        match (&self.seat, &self.bearer) {
            (Some(seat), _) => &seat.session,
            (None, Bearer::Credential(caller)) => &caller.session,
            (None, Bearer::Token(caller)) => &caller.session,
        }
    }

    /// The ID of the token or credential.
    pub fn id(&self) -> &str {
        match &self.bearer {
            Bearer::Token(caller) => &caller.token.id,
            Bearer::Credential(caller) => &caller.credential.id,
        }
    }

    pub fn expires(&self) -> Micros {
        match &self.bearer {
            Bearer::Token(caller) => caller.token.expires,
            Bearer::Credential(caller) => caller.credential.expires,
        }
    }

    pub(crate) fn queries_left(&self) -> u32 {
        match &self.bearer {
            Bearer::Token(caller) => caller.token.queries_left(),
            Bearer::Credential(caller) => caller.credential.queries_left(),
        }
    }

    pub fn role(&self) -> Role {
        match &self.bearer {
            Bearer::Token(caller) => match &caller.token.scope {
                TokenScope::Personal => Role::Person,
                TokenScope::Agent { role, .. } => match role {
                    AgentRole::Investigator { .. } => Role::Investigator,
                    AgentRole::Coordinator => Role::Coordinator,
                    AgentRole::Reader => Role::Reader,
                },
            },
            Bearer::Credential(_) => match self.seat().map(|seat| &seat.role_after_joining) {
                Some(SeatRole::Alone) => Role::Solo,
                Some(SeatRole::Team { .. }) => Role::Investigator,
                Some(SeatRole::Reader) | None => Role::Reader,
            },
        }
    }

    pub(crate) fn role_name(&self) -> &'static str {
        match self.role() {
            Role::Person => "personal",
            Role::Reader => "reader",
            Role::Investigator => "investigator",
            Role::Coordinator => "coordinator",
            Role::Solo => "solo",
        }
    }

    pub(crate) fn works_alone(&self) -> bool {
        self.role() == Role::Solo
    }

    /// The stream that an investigating agent is limited to.
    pub(crate) fn own_stream(&self) -> Option<&StreamKey> {
        match &self.bearer {
            Bearer::Token(caller) => caller.token.scope.stream(),
            Bearer::Credential(_) => match &self.seat()?.role {
                SeatRole::Team { stream } => stream.as_ref(),
                SeatRole::Reader | SeatRole::Alone => None,
            },
        }
    }

    /// Refuses all but a personal token.
    pub(crate) fn require_person(&self) -> Result<&TokenHolder, Problem> {
        Access::reject_alert_token(&self.secret)?;
        self.require_alert_sender()
    }

    /// Refuses all but a personal token and an alert token. Both act as their owner.
    pub(crate) fn require_alert_sender(&self) -> Result<&TokenHolder, Problem> {
        match &self.bearer {
            Bearer::Token(caller) if caller.token.scope == TokenScope::Personal => Ok(caller),
            _ => Err(Problem::new(
                ProblemCode::Forbidden,
                "an agent cannot do this",
                "Ask the person in command.",
            )),
        }
    }

    /// Fails if the secret has expired or been revoked since the request arrived.
    pub(crate) async fn reauthenticate(&self) -> Result<(), ApiError> {
        self.engine().members.authenticate_bearer(&self.secret).await.map(drop)
    }

    /// Completes after `duration`, or earlier at shutdown.
    pub async fn sleep(&self, duration: Duration) {
        let mut stopped = self.stopped.clone();
        let _ = tokio::time::timeout(duration, stopped.wait_for(|stopped| *stopped)).await;
    }
}
