//! The limits that the sign-in configuration puts on sessions, tokens and links.

use super::{Auth, AuthError};
use evidence::time::Micros;
use ledger::id::ActorId;
use sources::config::{OidcConfig, SignInConfig};
use std::sync::Arc;
use store::identities::Identity;
use store::people::SessionRow;

const UNLIMITED: Micros = Micros(i64::MAX);

impl Auth {
    #[must_use]
    pub fn with_config(self, config: SignInConfig) -> Self {
        Self { config: Arc::new(config), ..self }
    }

    pub fn oidc(&self) -> Option<&OidcConfig> {
        self.config.oidc.as_ref()
    }

    pub fn allows_passwords(&self) -> bool {
        self.config.passwords
    }

    /// Identities have no effect while single sign-on is not configured.
    pub(crate) async fn find_identity(
        &self,
        account: &ActorId,
    ) -> Result<Option<Identity>, AuthError> {
        if self.oidc().is_none() {
            return Ok(None);
        }
        Ok(self.people.find_identity(account).await?)
    }

    /// Empty if the account is disabled, or the provider has not confirmed it recently enough.
    pub(crate) async fn list_groups(
        &self,
        account: &ActorId,
        now: Micros,
    ) -> Result<Vec<String>, AuthError> {
        let is_enabled = self.people.find_enabled_person(account).await?.is_some();
        let identity = self.find_identity(account).await?;
        let valid = identity.filter(|identity| is_enabled && self.valid_until(identity) > now);
        Ok(valid.map(|identity| identity.groups).unwrap_or_default())
    }

    /// When a session ends even if it is in use. Computed on each use, so that a stricter
    /// configuration applies to existing sessions.
    pub(super) async fn find_session_deadline(
        &self,
        session: &SessionRow,
    ) -> Result<Micros, AuthError> {
        Ok(match self.oidc().zip(self.find_identity(&session.actor).await?) {
            Some((oidc, identity)) => {
                session_deadline(oidc, session.created_at).min(self.valid_until(&identity))
            }
            None if self.allows_passwords() => UNLIMITED,
            None => Micros(0),
        })
    }

    /// When an actor's tokens and links stop working, unless their sponsor signs in again.
    pub(super) async fn find_token_deadline(&self, actor: &ActorId) -> Result<Micros, AuthError> {
        if self.oidc().is_none() {
            return Ok(UNLIMITED);
        }
        let identity = self.find_identity(&self.people.find_sponsor(actor).await?).await?;
        Ok(identity.map_or(UNLIMITED, |identity| self.valid_until(&identity)))
    }

    /// The account's last sign-in, if the provider's answer at that time does not admit it.
    pub(super) async fn find_refused_sign_in(
        &self,
        account: &ActorId,
    ) -> Result<Option<Micros>, AuthError> {
        let identity = self.oidc().zip(self.find_identity(account).await?);
        let refused = identity.filter(|(oidc, identity)| !admits_identity(oidc, identity));
        Ok(refused.map(|(_, identity)| identity.verified_at))
    }

    fn valid_until(&self, identity: &Identity) -> Micros {
        match self.oidc() {
            Some(oidc) if admits_identity(oidc, identity) => {
                identity.verified_at.plus_secs(i64::from(oidc.token_days) * 86_400)
            }
            _ => Micros(0),
        }
    }
}

fn admits_identity(oidc: &OidcConfig, identity: &Identity) -> bool {
    oidc.issuer == identity.issuer && admits(oidc, &identity.groups)
}

pub(crate) fn session_deadline(oidc: &OidcConfig, started: Micros) -> Micros {
    started.plus_secs(i64::from(oidc.session_hours) * 3600)
}

pub(crate) fn admits(oidc: &OidcConfig, groups: &[String]) -> bool {
    oidc.admits_everybody()
        || oidc.allowed_groups.as_ref().is_some_and(|allowed| shares_group(allowed, groups))
        || grants_admin(oidc, groups) == Some(true)
}

/// `None` if administrator rights do not depend on groups.
pub(crate) fn grants_admin(oidc: &OidcConfig, groups: &[String]) -> Option<bool> {
    oidc.admin_groups.as_ref().map(|admins| shares_group(admins, groups))
}

pub(crate) fn shares_group(required: &[String], groups: &[String]) -> bool {
    required.iter().any(|group| groups.contains(group))
}
