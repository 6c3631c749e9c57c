//! API tokens of agents and scripts.

use super::{People, StoreError};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, Slug, StreamKey};
use sqlx::sqlite::SqliteRow;
use sqlx::{FromRow, Row};

/// An API token, without its secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenRow {
    pub id: String,
    pub name: String,
    /// The agent, or the account of a personal token.
    pub actor: ActorId,
    pub scope: StoredScope,
    pub created_by: ActorId,
    pub created_at: Micros,
    pub expires_at: Micros,
    pub query_budget: u32,
    pub queries_used: u32,
}

/// An incident is stored by its ledger ID, so a token follows a change of slug.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoredScope {
    Personal,
    Investigator(Slug, StreamKey),
    Coordinator(Slug),
    Reader(Slug),
}

/// Selects the tokens that are active at `$1`.
macro_rules! select_active {
    ($rest:literal) => {
        concat!(
            "select t.*, l.slug from tokens t left join ledgers l on l.ledger_id = t.ledger_id ",
            "where t.expires_at_us > $1 ",
            $rest
        )
    };
}

impl People {
    pub async fn add_token(
        &self,
        token: &TokenRow,
        secret_sha256: &[u8; 32],
    ) -> Result<(), StoreError> {
        let (scope, slug, stream) = match &token.scope {
            StoredScope::Personal => ("personal", None, None),
            StoredScope::Investigator(slug, key) => ("investigator", Some(&slug.0), Some(&key.0)),
            StoredScope::Coordinator(slug) => ("coordinator", Some(&slug.0), None),
            StoredScope::Reader(slug) => ("reader", Some(&slug.0), None),
        };
        sqlx::query(
            "insert into tokens (token_id, secret_sha256, name, actor_id, scope, ledger_id, \
                 stream, created_by, created_at_us, expires_at_us, query_budget, queries_used) \
             values ($1, $2, $3, $4, $5, (select ledger_id from ledgers where slug = $6), \
                 $7, $8, $9, $10, $11, $12)",
        )
        .bind(&token.id)
        .bind(secret_sha256.as_slice())
        .bind(&token.name)
        .bind(&token.actor.0)
        .bind(scope)
        .bind(slug)
        .bind(stream)
        .bind(&token.created_by.0)
        .bind(token.created_at.0)
        .bind(token.expires_at.0)
        .bind(i64::from(token.query_budget))
        .bind(i64::from(token.queries_used))
        .execute(&self.writer)
        .await
        .map(drop)
        .map_err(StoreError::database("store a token"))
    }

    pub async fn find_active_token(
        &self,
        secret_sha256: &[u8; 32],
        now: Micros,
    ) -> Result<Option<TokenRow>, StoreError> {
        sqlx::query_as(select_active!("and t.secret_sha256 = $2"))
            .bind(now.0)
            .bind(secret_sha256.as_slice())
            .fetch_optional(&self.reader)
            .await
            .map_err(StoreError::database("look up a token"))
    }

    /// Oldest first.
    pub async fn list_active_tokens(&self, now: Micros) -> Result<Vec<TokenRow>, StoreError> {
        sqlx::query_as(select_active!("order by t.created_at_us, t.token_id"))
            .bind(now.0)
            .fetch_all(&self.reader)
            .await
            .map_err(StoreError::database("list the tokens"))
    }

    /// Returns the ledger and stream of an agent that was created with a token, active or not.
    pub async fn find_agent_scope(
        &self,
        agent: &ActorId,
    ) -> Result<Option<(LedgerId, Option<StreamKey>)>, StoreError> {
        let found: Option<(String, Option<String>)> = sqlx::query_as(
            "select ledger_id, stream from tokens where actor_id = $1 and scope <> 'personal'",
        )
        .bind(&agent.0)
        .fetch_optional(&self.reader)
        .await
        .map_err(StoreError::database("look up an agent"))?;
        Ok(found.map(|(ledger, stream)| (LedgerId(ledger), stream.map(StreamKey))))
    }

    /// Counts one query. Returns `false` if the budget is used up.
    ///
    /// The count becomes durable together with the next event, which records that query.
    pub async fn charge_query(&self, token: &str) -> Result<bool, StoreError> {
        let attempted = "count a token's query";
        // Queues behind this process's other writes instead of polling for the database lock.
        let _turn = self.writer.acquire().await.map_err(StoreError::database(attempted))?;
        let updated = sqlx::query(
            "update tokens set queries_used = queries_used + 1 \
             where token_id = $1 and queries_used < query_budget",
        )
        .bind(token)
        .execute(&self.unsynced_writer)
        .await
        .map_err(StoreError::database(attempted))?;
        Ok(updated.rows_affected() == 1)
    }

    pub async fn revoke_token(&self, token: &str) -> Result<(), StoreError> {
        sqlx::query("update tokens set expires_at_us = 0 where token_id = $1")
            .bind(token)
            .execute(&self.writer)
            .await
            .map(drop)
            .map_err(StoreError::database("revoke a token"))
    }
}

impl FromRow<'_, SqliteRow> for TokenRow {
    fn from_row(row: &SqliteRow) -> sqlx::Result<Self> {
        let slug = || row.try_get("slug").map(Slug);
        let scope = match row.try_get::<&str, _>("scope")? {
            "personal" => StoredScope::Personal,
            "investigator" => StoredScope::Investigator(slug()?, StreamKey(row.try_get("stream")?)),
            "coordinator" => StoredScope::Coordinator(slug()?),
            "reader" => StoredScope::Reader(slug()?),
            other => return Err(sqlx::Error::Decode(format!("unknown scope {other}").into())),
        };
        Ok(Self {
            id: row.try_get("token_id")?,
            name: row.try_get("name")?,
            actor: ActorId(row.try_get("actor_id")?),
            scope,
            created_by: ActorId(row.try_get("created_by")?),
            created_at: Micros(row.try_get("created_at_us")?),
            expires_at: Micros(row.try_get("expires_at_us")?),
            query_budget: row.try_get("query_budget")?,
            queries_used: row.try_get("queries_used")?,
        })
    }
}
