//! Taking access away. A revoked link keeps its row, which its guests refer to, and expires at time
//! zero.

use super::{People, StoreError};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId};
use sqlx::query;
use sqlx::sqlite::{Sqlite, SqliteArguments};

type Statement<'a> = sqlx::query::Query<'a, Sqlite, SqliteArguments>;

const END_SESSIONS: &str = "delete from sessions where actor_id = $1";
const REVOKE_LINKS: &str = "update links set expires_at_us = 0 where made_by = $1";
const REVOKE_UPLOADS: &str = "delete from uploads where made_by = $1";

impl People {
    /// Replaces an account's password hash and ends its sessions.
    pub async fn set_password_hash(&self, actor: &ActorId, hash: &str) -> Result<(), StoreError> {
        let update = query("update people set password_hash = $2 where actor_id = $1")
            .bind(&actor.0)
            .bind(hash);
        self.execute_atomically(vec![update, query(END_SESSIONS).bind(&actor.0)])
            .await
            .map_err(StoreError::database("change a password"))
    }

    /// Disables an account and revokes every secret its owner has seen: sessions, tokens and
    /// join links.
    pub async fn disable(&self, actor: &ActorId) -> Result<(), StoreError> {
        let statements = [
            "update people set disabled = 1 where actor_id = $1",
            END_SESSIONS,
            REVOKE_UPLOADS,
            REVOKE_LINKS,
            "update tokens set expires_at_us = 0 where created_by = $1",
        ];
        let statements = statements.map(|sql| query(sql).bind(&actor.0));
        self.execute_atomically(statements.into())
            .await
            .map_err(StoreError::database("disable an account"))
    }

    /// Allows an account to sign in again. Its revoked secrets stay revoked.
    pub async fn enable(&self, actor: &ActorId) -> Result<(), StoreError> {
        let update = query("update people set disabled = 0 where actor_id = $1").bind(&actor.0);
        update
            .execute(&self.writer)
            .await
            .map(drop)
            .map_err(StoreError::database("enable an account"))
    }

    pub async fn set_admin(&self, actor: &ActorId, admin: bool) -> Result<(), StoreError> {
        query("update people set admin = $2 where actor_id = $1")
            .bind(&actor.0)
            .bind(i64::from(admin))
            .execute(&self.writer)
            .await
            .map(drop)
            .map_err(StoreError::database("change an account's type"))
    }

    /// Ends the access of a guest or an agent, with the links and upload tokens they issued.
    pub async fn revoke_visitor(&self, actor: &ActorId) -> Result<(), StoreError> {
        let revoke_token = "update tokens set expires_at_us = 0 where actor_id = $1";
        let statements = [END_SESSIONS, REVOKE_UPLOADS, REVOKE_LINKS, revoke_token];
        self.execute_atomically(statements.map(|sql| query(sql).bind(&actor.0)).into())
            .await
            .map_err(StoreError::database("revoke a member's access"))
    }

    /// Returns `false` if the ledger has no such link.
    pub async fn revoke_link(&self, ledger: &LedgerId, link: &str) -> Result<bool, StoreError> {
        let update =
            query("update links set expires_at_us = 0 where ledger_id = $1 and link_id = $2")
                .bind(&ledger.0)
                .bind(link);
        let updated = update
            .execute(&self.writer)
            .await
            .map_err(StoreError::database("revoke a join link"))?;
        Ok(updated.rows_affected() == 1)
    }

    /// When a link or token from `issuer` really expires: at `expires_at`, or earlier if the
    /// issuer's own access ends first. Follows guests through the links that admitted them, back to
    /// an account.
    pub async fn effective_expiry(
        &self,
        issuer: &ActorId,
        expires_at: Micros,
    ) -> Result<Micros, StoreError> {
        sqlx::query_scalar(
            "with recursive grants (issuer, expires_at_us) as ( \
                 select $1, $2 \
                 union \
                 select links.made_by, links.expires_at_us \
                 from grants join guests on guests.actor_id = grants.issuer join links using (link_id) \
             ) \
             select min(iif(people.disabled, 0, grants.expires_at_us)) from grants left join people on people.actor_id = grants.issuer",
        )
        .bind(&issuer.0)
        .bind(expires_at.0)
        .fetch_one(&self.reader)
        .await
        .map(Micros)
        .map_err(StoreError::database("look up when access expires"))
    }

    async fn execute_atomically(&self, statements: Vec<Statement<'_>>) -> Result<(), sqlx::Error> {
        let mut transaction = self.writer.begin_with("begin immediate").await?;
        for statement in statements {
            statement.execute(&mut *transaction).await?;
        }
        transaction.commit().await
    }
}
