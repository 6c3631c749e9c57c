//! Issues and looks up API tokens.

use super::{Auth, AuthError, name, new_actor, token};
use evidence::time::Micros;
use ledger::id::ActorId;
use service_types::records::{AgentRole, NewToken, TokenInfo, TokenScope};
use store::tokens::{StoredScope, TokenRow};

/// Lets people and secret scanners recognize a token.
const PREFIX: &str = "inq_";
const ID_BYTES: usize = 6;

impl Auth {
    /// Stores a token and returns it with its secret. An agent's token gets a new actor.
    pub(crate) async fn issue_token(
        &self,
        new: NewToken,
        issuer: &ActorId,
        now: Micros,
    ) -> Result<(String, TokenInfo), AuthError> {
        let (secret, secret_sha256) = token::random()?;
        let mut id = [0; ID_BYTES];
        getrandom::fill(&mut id)?;
        let row = TokenRow {
            id: hex::encode(id),
            name: name::parse(&new.name)?,
            actor: if new.scope == TokenScope::Personal { issuer.clone() } else { new_actor() },
            scope: to_stored_scope(new.scope),
            created_by: issuer.clone(),
            created_at: now,
            expires_at: now.plus_secs(i64::from(new.hours) * 3600),
            query_budget: new.query_budget,
            queries_used: 0,
        };
        self.people.add_token(&row, &secret_sha256).await?;
        Ok((format!("{PREFIX}{secret}"), to_info(row)))
    }

    /// Returns `None` if the token is unknown, expired or revoked.
    pub(crate) async fn find_token(
        &self,
        secret: &str,
        now: Micros,
    ) -> Result<Option<TokenInfo>, AuthError> {
        let Some(sha256) = secret.strip_prefix(PREFIX).and_then(token::sha256_of) else {
            return Ok(None);
        };
        let Some(row) = self.people.find_active_token(&sha256, now).await? else { return Ok(None) };
        Ok((self.find_token_deadline(&row.actor).await? > now).then(|| to_info(row)))
    }

    /// Lists all active tokens, oldest first.
    pub async fn list_tokens(&self, now: Micros) -> Result<Vec<TokenInfo>, AuthError> {
        Ok(self.people.list_active_tokens(now).await?.into_iter().map(to_info).collect())
    }
}

fn to_stored_scope(scope: TokenScope) -> StoredScope {
    let TokenScope::Agent { incident, role } = scope else { return StoredScope::Personal };
    match role {
        AgentRole::Investigator { stream } => StoredScope::Investigator(incident, stream),
        AgentRole::Coordinator => StoredScope::Coordinator(incident),
        AgentRole::Reader => StoredScope::Reader(incident),
    }
}

fn to_info(row: TokenRow) -> TokenInfo {
    let agent = |incident, role| TokenScope::Agent { incident, role };
    let scope = match row.scope {
        StoredScope::Personal => TokenScope::Personal,
        StoredScope::Investigator(slug, stream) => agent(slug, AgentRole::Investigator { stream }),
        StoredScope::Coordinator(slug) => agent(slug, AgentRole::Coordinator),
        StoredScope::Reader(slug) => agent(slug, AgentRole::Reader),
    };
    TokenInfo {
        id: row.id,
        name: row.name,
        actor: row.actor,
        scope,
        created_by: row.created_by,
        expires: row.expires_at,
        query_budget: row.query_budget,
        queries_used: row.queries_used,
    }
}
