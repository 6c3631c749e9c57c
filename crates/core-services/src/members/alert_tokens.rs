//! Creates, authenticates and revokes the tokens that can only deliver alerts.
//!
//! Only [`Members::authenticate_alert_token`] accepts one, and only the Alertmanager webhook calls
//! that. So a new route refuses these tokens without doing anything.

use super::Members;
use super::tokens::TokenHolder;
use crate::audit::{AuditAction, Entry};
use crate::failed;
use crate::requests::actors::signed_in;
use evidence::time::Micros;
use ledger::access::authorization::{Act, may};
use ledger::id::ActorId;
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::records::{AlertTokenInfo, TokenInfo, TokenScope};
use services::caller::{Limits, Session};

/// The holder of an alert token, for the duration of one notification.
#[derive(Clone)]
pub struct AlertSender {
    /// Acts as the token's owner, and can run no query. Use it only to record the notification.
    pub caller: TokenHolder,
    /// Whether this sender's alerts start a first look.
    pub runs_first_pass: bool,
}

impl Members {
    /// Resolves an alert token; `SignIn` if it is unknown or revoked, or its owner has no access.
    pub async fn authenticate_alert_token(&self, secret: &str) -> Result<AlertSender, ApiError> {
        let found = self.auth.find_alert_token(secret).await.map_err(failed)?;
        let AlertTokenInfo { id, name, owner, runs_first_pass, .. } =
            found.ok_or(ApiError::SignIn)?;
        let me = self.access.identify_account(&owner).await?;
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
        let caller = TokenHolder { session, token };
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

    pub(crate) async fn audit_alert_token(
        &self,
        action: AuditAction,
        actor: &ActorId,
        token: &AlertTokenInfo,
    ) {
        let detail = format!("Alert token {}", token.id);
        self.audit.record(Entry::new(action, actor).target(&token.owner).detail(detail)).await;
    }
}
