//! An account's sessions, as shown to its owner.

use crate::revocation::END_SESSIONS;
use crate::sql::sql;
use crate::{People, StoreError};
use evidence::time::Micros;
use ledger::id::ActorId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionSummary {
    pub token_sha256: [u8; 32],
    /// The browser and operating system.
    pub client: Option<String>,
    pub created_at: Micros,
    pub last_seen_at: Micros,
}

impl People {
    /// Lists the unexpired sessions, newest first.
    pub async fn list_sessions(
        &self,
        actor: &ActorId,
        now: Micros,
    ) -> Result<Vec<SessionSummary>, StoreError> {
        let found: Vec<(Vec<u8>, Option<String>, i64, i64)> = sql(
            "list an account's sessions",
            "select token_sha256, client, created_at_us, last_seen_at_us from sessions \
             where actor_id = $1 and expires_at_us > $2 order by created_at_us desc",
        )
        .bind(&actor.0)
        .bind(now)
        .fetch_all(&self.database)
        .await?;
        let sessions = found.into_iter().filter_map(|(hash, client, created_us, seen_us)| {
            Some(SessionSummary {
                token_sha256: hash.try_into().ok()?,
                client,
                created_at: Micros(created_us),
                last_seen_at: Micros(seen_us),
            })
        });
        Ok(sessions.collect())
    }

    pub async fn remove_sessions(&self, actor: &ActorId) -> Result<(), StoreError> {
        let statement = sql("end an account's sessions", END_SESSIONS).bind(&actor.0);
        statement.execute(&self.database).await.map(drop)
    }

    pub async fn set_session_client(
        &self,
        token_sha256: &[u8; 32],
        client: &str,
    ) -> Result<(), StoreError> {
        sql("label a session", "update sessions set client = $2 where token_sha256 = $1")
            .bind(token_sha256)
            .bind(client)
            .execute(&self.database)
            .await
            .map(drop)
    }
}
