//! Creates, authenticates and revokes the tokens that can only deliver alerts.
//!
//! Only [`Engine::authenticate_alert_token`] accepts one, and only the Alertmanager webhook calls
//! that. So a new route refuses these tokens without doing anything.

use super::tokens::TokenHolder;
use crate::access::auth::ALERT_TOKEN_PREFIX;
use crate::audit::{AuditAction, Entry};
use crate::requests::actors::signed_in;
use crate::requests::refusal::forbid;
use crate::{Engine, failed};
use api::caller::{Limits, Session};
use api::error::ApiError;
use api::records::{AlertTokenInfo, IssuedAlertToken, TokenInfo, TokenScope};
use evidence::time::Micros;
use ledger::access::authorization::{Act, may};
use ledger::id::ActorId;
use ledger::model::actor::AuthMethod;
use ledger::model::state::State;

const CREATE: &str = "could not create the token";

/// The holder of an alert token, for the duration of one notification.
#[derive(Clone)]
pub struct AlertSender {
    /// Acts as the token's owner, and can run no query. Use it only to record the notification.
    pub caller: TokenHolder,
    /// Whether this sender's alerts start a first look.
    pub runs_first_pass: bool,
}

impl Engine {
    /// Whether a secret has the form of an alert token, valid or not.
    pub fn is_alert_token(secret: &str) -> bool {
        secret.starts_with(ALERT_TOKEN_PREFIX)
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

    /// Resolves an alert token; `SignIn` if it is unknown or revoked, or its owner has no access.
    pub async fn authenticate_alert_token(&self, secret: &str) -> Result<AlertSender, ApiError> {
        let found = self.auth.find_alert_token(secret).await.map_err(failed)?;
        let AlertTokenInfo { id, name, owner, runs_first_pass, .. } =
            found.ok_or(ApiError::SignIn)?;
        let me = self.identify_account(&owner).await?;
        let token = TokenInfo {
            id,
            name,
            actor: owner.clone(),
            scope: TokenScope::Personal,
            created_by: owner,
            expires: Micros(i64::MAX),
            query_budget: 0,
            queries_used: 0,
        };
        let session =
            Session { me: Some(me), only: None, zone: None, limits: Limits::of_token(&token) };
        let caller = TokenHolder { engine: self.clone(), session, token };
        Ok(AlertSender { caller, runs_first_pass })
    }

    /// Notes that a notification was answered with the HTTP `status`. A failure is only logged,
    /// because it would make the sender repeat a notification that is already on record.
    pub async fn note_alert_token_use(&self, id: &str, status: u16) {
        let noted = self.auth.people.note_alert_token_use(id, self.clock.now(), status).await;
        if let Err(error) = noted {
            tracing::warn!(%error, "could not note the use of an alert token");
        }
    }

    pub(super) async fn issue_alert_token(
        &self,
        session: &Session,
        name: &str,
        runs_first_pass: bool,
    ) -> Result<IssuedAlertToken, ApiError> {
        self.require_account(session, CREATE)?;
        let Some(owner) = session.account().map(|me| &me.actor.id) else {
            return Err(forbid(CREATE, "this needs an account", "Sign in with an account."));
        };
        let now = self.clock.now();
        let issued = self.auth.issue_alert_token(name, owner, runs_first_pass, now).await;
        let (secret, info) = issued.map_err(|error| error.into_api_error(CREATE))?;
        self.audit_alert_token(AuditAction::TokenCreated, owner, &info).await;
        Ok(IssuedAlertToken::new(secret, info, self.public_url.clone()))
    }

    pub(super) async fn load_alert_tokens(
        &self,
        session: &Session,
    ) -> Result<Vec<AlertTokenInfo>, ApiError> {
        let me = &self.require_account(session, "list the alert tokens")?.actor;
        let mut tokens = self.auth.list_alert_tokens().await.map_err(failed)?;
        if me.via != AuthMethod::CommandLine {
            tokens.retain(|token| token.owner == me.id);
        }
        Ok(tokens)
    }

    /// `Missing` unless the session is the owner's or an administrator's.
    pub(super) async fn revoke_alert_token(
        &self,
        session: &Session,
        id: &str,
    ) -> Result<(), ApiError> {
        let revoker = &signed_in(session)?.actor;
        let is_admin = may(&State::default(), revoker, Act::RunHouse).is_ok();
        let tokens = self.auth.list_alert_tokens().await.map_err(failed)?;
        let token = (tokens.into_iter())
            .find(|token| token.id == id && (is_admin || token.owner == revoker.id))
            .ok_or(ApiError::Missing)?;
        self.auth.people.revoke_alert_token(id).await.map_err(failed)?;
        self.audit_alert_token(AuditAction::TokenRevoked, &revoker.id, &token).await;
        Ok(())
    }

    async fn audit_alert_token(
        &self,
        action: AuditAction,
        actor: &ActorId,
        token: &AlertTokenInfo,
    ) {
        let detail = format!("Alert token {}", token.id);
        self.audit(Entry::new(action, actor).target(&token.owner).detail(detail)).await;
    }
}
