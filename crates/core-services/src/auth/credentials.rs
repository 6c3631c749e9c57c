//! Issues and looks up agent credentials.
//!
//! A credential belongs to one person's agent. It expires, has a daily query limit, and stops
//! working when its owner loses access. API tokens are a separate kind of secret, issued in
//! `api_tokens`. The module `token` generates and hashes the secrets of both.

use super::{Auth, AuthError, name, new_actor, token};
use evidence::time::Micros;
use service_types::credentials::{CredentialInfo, NewCredential};
use service_types::records::Me;
use store::credentials::CredentialRow;

/// API tokens also start with `inq_`, so secret scanners and `inquest add` recognize both kinds.
pub(crate) const CREDENTIAL_PREFIX: &str = "inq_agent_";
const ID_BYTES: usize = 6;
const NAME_SUFFIX: &str = "'s agent";

impl Auth {
    /// Stores a credential with a new actor, and returns it with its secret.
    pub(crate) async fn issue_credential(
        &self,
        new: NewCredential,
        owner: &Me,
        now: Micros,
    ) -> Result<(String, CredentialInfo), AuthError> {
        let (secret, secret_sha256) = token::random()?;
        let mut id = [0; ID_BYTES];
        getrandom::fill(&mut id)?;
        let owner_name = &owner.name.name;
        let agent_name = new.name.unwrap_or_else(|| name_agent(owner_name));
        let row = CredentialRow {
            id: hex::encode(id),
            name: name::parse(&agent_name)?,
            agent: new_actor(),
            owner: owner.actor.id.clone(),
            created_at: now,
            expires_at: now.plus_secs(i64::from(new.hours) * 3600),
            daily_queries: new.daily_queries,
            queries_today: 0,
        };
        self.people.add_credential(&row, &secret_sha256).await?;
        Ok((format!("{CREDENTIAL_PREFIX}{secret}"), to_info(row)))
    }

    /// Returns `None` if the credential is unknown, expired or revoked, or its owner's access has ended.
    pub(crate) async fn find_credential(
        &self,
        secret: &str,
        now: Micros,
    ) -> Result<Option<CredentialInfo>, AuthError> {
        let Some(sha256) = secret.strip_prefix(CREDENTIAL_PREFIX).and_then(token::sha256_of) else {
            return Ok(None);
        };
        let Some(row) = self.people.find_active_credential(&sha256, now).await? else {
            return Ok(None);
        };
        let has_access = self.effective_expiry(&row.owner, row.expires_at).await? > now;
        Ok(if has_access { Some(to_info(row)) } else { None })
    }

    /// Lists the credentials that have neither expired nor been revoked, oldest first.
    pub(crate) async fn list_credentials(
        &self,
        now: Micros,
    ) -> Result<Vec<CredentialInfo>, AuthError> {
        Ok(self.people.list_active_credentials(now).await?.into_iter().map(to_info).collect())
    }
}

/// Such as "Ada's agent". The owner's name is cut if the whole would be too long for a name.
pub(crate) fn name_agent(owner: &str) -> String {
    let owner: String = owner.chars().take(name::MAX_CHARS - NAME_SUFFIX.len()).collect();
    owner + NAME_SUFFIX
}

fn to_info(row: CredentialRow) -> CredentialInfo {
    CredentialInfo {
        id: row.id,
        name: row.name,
        agent: row.agent,
        owner: row.owner,
        expires: row.expires_at,
        daily_queries: row.daily_queries,
        queries_today: row.queries_today,
    }
}
