//! The backend of servers that share a Postgres database. Every operation is one statement, so a
//! server that freezes holds no row lock.

use super::membership::{Membership, VALUES_CHANNEL};
use super::{Backend, Retention, ServerId, Signal, Snapshot};
use crate::StoreError;
use crate::sql::PostgresPool;
use async_trait::async_trait;
use sqlx::FromRow;
use tokio::sync::broadcast;
use tokio::task::JoinHandle;

const READ: &str = "
    select (select value from shared_values where key = $1 and expires_at > now()),
           array(select server_id from servers)";

/// Takes the key, the old and the new value, the lifetime in seconds, and the channel. Returns a
/// row if it made the change.
const SWAP: &str = "
    with expiry (at) as (select coalesce(now() + make_interval(secs => $4), 'infinity')),
    inserted as (
        insert into shared_values select $1, $3, at from expiry where $2 is null
        on conflict (key) do update set value = excluded.value, expires_at = excluded.expires_at
        where shared_values.expires_at <= now()
        returning key
    ),
    updated as (
        update shared_values set value = $3, expires_at = (select at from expiry)
        where key = $1 and value = $2 and $3 is not null
        returning key
    ),
    deleted as (delete from shared_values where key = $1 and value = $2 and $3 is null returning key)
    select case when $4 is null then pg_notify($5, key)::text
                else set_config('synchronous_commit', 'off', true) end
    from (table inserted union all table updated union all table deleted) as changed";

pub(super) struct Postgres {
    pool: PostgresPool,
    server: ServerId,
    membership: JoinHandle<()>,
}

impl Postgres {
    pub async fn join(
        pool: PostgresPool,
        server: ServerId,
        signals: broadcast::Sender<Signal>,
    ) -> Result<Self, StoreError> {
        let membership = Membership { options: pool.inner.connect_options(), server, signals };
        Ok(Self { pool, server, membership: membership.start().await? })
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.membership.abort();
    }
}

#[async_trait]
impl Backend for Postgres {
    async fn read(&self, key: &str) -> Result<Snapshot, StoreError> {
        let rows = self.pool.fetch_all(sqlx::query(READ).bind(key.to_owned())).await;
        let (value, servers) = rows
            .and_then(|mut rows| rows.pop().ok_or(sqlx::Error::RowNotFound))
            .and_then(|row| <(Option<String>, Vec<i64>)>::from_row(&row))
            .map_err(StoreError::database("read a shared value"))?;
        Ok(Snapshot { value, servers: servers.into_iter().map(ServerId).collect() })
    }

    async fn swap(
        &self,
        key: &str,
        old: Option<&str>,
        new: Option<&str>,
        retention: Retention,
    ) -> Result<bool, StoreError> {
        let lifetime = match retention {
            Retention::Durable => None,
            Retention::Expiring(lifetime) => Some(lifetime.as_secs_f64()),
        };
        let swap = sqlx::query(SWAP)
            .bind(key.to_owned())
            .bind(old.map(str::to_owned))
            .bind(new.map(str::to_owned))
            .bind(lifetime)
            .bind(VALUES_CHANNEL);
        let changed = self.pool.execute(swap).await;
        Ok(changed.map_err(StoreError::database("write a shared value"))? == 1)
    }

    async fn leave(&self) -> Result<(), StoreError> {
        self.membership.abort();
        sqlx::query("delete from servers where server_id = $1")
            .bind(self.server.0)
            .execute(&self.pool.inner)
            .await
            .map(drop)
            .map_err(StoreError::database("unregister this server"))
    }
}
