//! The Postgres event store. An advisory lock per ledger serializes writers.

mod append;
pub(crate) mod connection;
pub(crate) mod purge;
mod search;
mod tunnel;

use crate::bundle::collect_redacted_blobs;
use crate::events::{Batch, Dialect};
use crate::search::{Document, SearchScope};
use crate::sql::{Database, PostgresPool, Statement, sql, within};
use crate::{People, StoreError, WriterLock, migrations};
use async_trait::async_trait;
use connection::{ACQUIRE_TIMEOUT, connect, connect_unshared, create_pool, describe};
use ledger::id::LedgerId;
use sqlx::postgres::PgConnectOptions;
use sqlx::{Connection, Executor, PgConnection, PgPool};
use tunnel::Tunnel;

/// The `NOTIFY` channel for changed ledgers. A payload is the ledger's ID, a space, and its last
/// sequence number, or 0 if it was renamed.
pub const EVENTS_CHANNEL: &str = "inquest_events";

/// The advisory lock key: "inquest" in ASCII.
const SERVER_LOCK: i64 = 0x69_6e_71_75_65_73_74;

#[derive(Clone, Debug)]
pub struct PostgresStore {
    pool: PgPool,
    database: Database,
}

impl PostgresStore {
    /// Connects and runs pending migrations. Several processes may do so at once.
    pub async fn open(options: PgConnectOptions) -> Result<Self, StoreError> {
        let (options, tunnel) = Tunnel::open_if_needed(options)?;
        Self::migrate(connect_unshared(&options).await?, options, tunnel).await
    }

    /// Like [`open`](Self::open), but creates no tables in a database that has none of ours.
    pub(crate) async fn open_existing(options: PgConnectOptions) -> Result<Self, StoreError> {
        let (options, tunnel) = Tunnel::open_if_needed(options)?;
        Self::migrate(connect_to_existing(&options).await?, options, tunnel).await
    }

    /// Like [`open_existing`](Self::open_existing), but leaves the schema as it is.
    pub(crate) async fn open_unmigrated(options: PgConnectOptions) -> Result<Self, StoreError> {
        let (options, tunnel) = Tunnel::open_if_needed(options)?;
        Self::start_pool(connect_to_existing(&options).await?, options, tunnel).await
    }

    pub fn people(&self) -> People {
        People { database: self.database.clone() }
    }

    async fn migrate(
        mut connection: PgConnection,
        options: PgConnectOptions,
        tunnel: Option<Tunnel>,
    ) -> Result<Self, StoreError> {
        let attempted = "prepare the database";
        let stores_any_text = "select current_setting('server_encoding') in ('UTF8', 'SQL_ASCII')";
        require(&mut connection, stores_any_text, "its encoding must be UTF8").await?;
        let quiet = connection.execute("set client_min_messages = warning").await;
        quiet.map_err(StoreError::database(attempted))?;
        let migrated = migrations::upgrade_postgres(&mut connection).await;
        migrated.map_err(|source| StoreError::Migrate { database: describe(&options), source })?;
        Self::start_pool(connection, options, tunnel).await
    }

    async fn start_pool(
        first: PgConnection,
        options: PgConnectOptions,
        tunnel: Option<Tunnel>,
    ) -> Result<Self, StoreError> {
        first.close().await.map_err(StoreError::database("prepare the database"))?;
        let pool = create_pool(options, tunnel);
        Ok(Self { database: Database::Postgres(PostgresPool::new(pool.clone())), pool })
    }
}

async fn connect_to_existing(options: &PgConnectOptions) -> Result<PgConnection, StoreError> {
    let mut connection = connect_unshared(options).await?;
    let why = "it has no Inquest data; specify the database that `inquest serve` uses";
    require(&mut connection, "select to_regclass('ledgers') is not null", why).await?;
    Ok(connection)
}

async fn require(
    connection: &mut PgConnection,
    condition: &'static str,
    why: &str,
) -> Result<(), StoreError> {
    let attempted = "use the database";
    let holds = sqlx::query_scalar::<_, bool>(condition).fetch_one(connection).await;
    if holds.map_err(StoreError::database(attempted))? {
        Ok(())
    } else {
        Err(StoreError::invalid(attempted, why))
    }
}

/// Collects one column of `rows`, to be bound as an array.
fn column<R, T>(rows: &[R], get: impl Fn(&R) -> T) -> Vec<T> {
    rows.iter().map(get).collect()
}

#[async_trait]
impl Dialect for PostgresStore {
    fn database(&self) -> &Database {
        &self.database
    }

    async fn append_directly(&self, batch: Batch<'_>) -> Result<bool, StoreError> {
        append::try_append(&self.database, batch).await
    }

    fn insert_batch(&self, batch: Batch<'_>) -> Result<Vec<Statement>, StoreError> {
        Ok(vec![append::build_statement(batch)?])
    }

    fn insert_documents(&self, ledger: &LedgerId, documents: &[Document]) -> Vec<Statement> {
        documents.chunks(1000).map(|some| search::insert(ledger, some)).collect()
    }

    fn select_matches(&self, words: &[String], scope: &SearchScope, limit: u32) -> Statement {
        search::select(words, scope, limit)
    }

    fn announce_rename(&self, ledger: &LedgerId) -> Option<Statement> {
        let notify = sql("announce a new slug", "select pg_notify($1, $2)");
        Some(notify.bind(EVENTS_CHANNEL).bind(format!("{ledger} 0")))
    }

    fn schedule_purge(&self, redaction: Batch<'_>) -> Vec<Statement> {
        let blobs = collect_redacted_blobs(redaction.records);
        let hidden = blobs.iter().map(|blob| purge::hide_blob(redaction.ledger, blob));
        hidden.chain([purge::schedule()]).collect()
    }

    fn prepare_deletion(&self, ledger: &LedgerId) -> Vec<Statement> {
        vec![purge::hide_all_blobs(ledger), purge::schedule()]
    }

    async fn purge(&self) -> Result<bool, StoreError> {
        purge::run(self).await
    }

    async fn check_writable(&self) -> Result<(), StoreError> {
        // A real commit also detects a full disk and a missing synchronous standby.
        let write = self.pool.execute("update settings set value = value where name = 'id'");
        let written = within(ACQUIRE_TIMEOUT, write).await;
        written.map_err(StoreError::database("write to the database"))?;
        // The spare connection may date from a time when the database was read-only, and would
        // fail the first write after this check has passed.
        if let Database::Postgres(pool) = &self.database {
            pool.retire_spare();
        }
        Ok(())
    }

    async fn read_version(&self) -> Result<i64, StoreError> {
        // Between deletions, the number of events and ledgers only grows.
        let select = sql(
            "read the data version",
            "select count(*) + coalesce(sum(last_seq), 0)::bigint \
                 + ((select count(*) from deletions) << 40) from ledgers",
        );
        select.fetch_one(&self.database).await.map(|(version,)| version)
    }

    async fn lock(&self) -> Result<WriterLock, StoreError> {
        // The lock lasts as long as its connection, so it cannot use the pool.
        let options = self.pool.connect_options();
        let mut connection = connect(&options).await?;
        let locked: bool = sqlx::query_scalar("select pg_try_advisory_lock($1)")
            .bind(SERVER_LOCK)
            .fetch_one(&mut connection)
            .await
            .map_err(StoreError::database("lock the database for one server"))?;
        if locked {
            Ok(WriterLock::from_connection(connection))
        } else {
            Err(StoreError::InUse { data: describe(&options) })
        }
    }

    async fn disconnect(&self) {
        self.pool.close().await;
    }
}
