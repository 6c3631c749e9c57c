//! Decides which incidents a caller can see. Every read, list and write goes through this check.

use super::Access;
use crate::requests::ids;
use ledger::access::authorization::Audience;
use ledger::id::{LedgerId, Slug};
use ledger::model::actor::AuthMethod;
use ledger::model::command::{Command, TeamCommand};
use ledger::model::state::State;
use service_types::error::ApiError;
use services::caller::{Caller, Session};

impl Access {
    /// If this is false, the caller must be answered as if the incident did not exist.
    pub fn is_visible(&self, session: &Session, slug: &Slug, audience: &Audience) -> bool {
        session.only.as_ref().is_none_or(|only| only == slug)
            && !store::bundle::is_being_imported(slug)
            && session.caller().is_ok_and(|caller| self.is_in_audience(&caller, audience))
    }

    /// Like [`authorize_incident`](Self::authorize_incident), for a ledger ID.
    pub async fn can_read(&self, session: &Session, ledger: &LedgerId) -> Result<bool, ApiError> {
        let read = async {
            self.authorize_incident(session, &self.incidents.find_slug(ledger).await?).await
        };
        match read.await {
            Err(ApiError::Missing) => Ok(false),
            other => other.map(|_| true),
        }
    }

    /// Runs before the lookup of a repeated command, whose result would reveal the incident.
    pub(crate) fn check_writer_can_see(
        &self,
        caller: &Caller,
        state: &State,
        command: &Command,
    ) -> Result<(), ApiError> {
        let is_invited = matches!(
            (&&caller.actor.via, command),
            (AuthMethod::Link { .. }, Command::Team(TeamCommand::Join { .. }))
        );
        let is_visible = is_invited || self.is_in_audience(caller, &Audience::of(state));
        if is_visible { Ok(()) } else { Err(ApiError::Missing) }
    }

    /// Whoever created a token knows its secret, so they must be in the audience too. A credential
    /// sees what its owner does, also before it joins.
    pub(crate) fn is_in_audience(&self, caller: &Caller, audience: &Audience) -> bool {
        if let Some(credential) = caller.limits.credential() {
            return audience.includes_id(&credential.owner);
        }
        let issuer = caller.limits.token().map(|token| &token.created_by);
        audience.includes(&caller.actor)
            && issuer.is_none_or(|issuer| issuer.0 == ids::SYSTEM || audience.includes_id(issuer))
    }
}
