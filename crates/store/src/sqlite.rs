//! The SQLite event store.

mod search;
mod upgrade;

use crate::blobs::local::{delete_all_rows, delete_row};
use crate::bundle::collect_redacted_blobs;
use crate::events::{Batch, Dialect, select_ledgers};
use crate::search::{Document, SearchScope, extract_documents};
use crate::sql::{Database, SqliteConnections, Statement, sql};
use crate::{DataFolder, LedgerRow, People, StoreError, WriterLock, migrations, rows};
use async_trait::async_trait;
use ledger::id::LedgerId;
use ledger_format::Record;
use sqlx::error::ErrorKind;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteSynchronous};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Mutex;

/// Each combination of statements is compiled and cached as a whole, so long ones are not joined.
const MAX_DIRECT_RECORDS: usize = 8;
/// How long a write waits for another process, such as `inquest user add`, before it fails.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);
const OPENING: &str = "open the database of the data folder";

#[derive(Clone, Debug)]
pub struct SqliteStore {
    pub(crate) folder: DataFolder,
    connections: Arc<SqliteConnections>,
    database: Database,
    listing: Arc<Mutex<Listing>>,
}

/// A cached list of all ledgers, which every open overview asks for. A commit by any process
/// invalidates it.
#[derive(Debug, Default)]
struct Listing {
    /// The database's data version, read before `rows`.
    data_version: Option<i64>,
    rows: Vec<LedgerRow>,
}

impl SqliteStore {
    /// Opens or creates the database and runs pending migrations, before which it keeps a copy.
    pub async fn open(folder: &DataFolder) -> Result<Self, StoreError> {
        let store = Self::open_unmigrated(folder).await?;
        upgrade::copy_if_outdated(&store).await?;
        store.migrate_to(migrations::LATEST).await?;
        Ok(store)
    }

    pub(crate) async fn open_unmigrated(folder: &DataFolder) -> Result<Self, StoreError> {
        let options = SqliteConnectOptions::new()
            .filename(folder.database())
            .create_if_missing(true)
            .journal_mode(SqliteJournalMode::Wal)
            // Sync the WAL on each commit, so that acknowledged writes survive a power cut.
            .synchronous(SqliteSynchronous::Full)
            .foreign_keys(true)
            .busy_timeout(BUSY_TIMEOUT)
            // Redacted text must not remain in free pages.
            .pragma("secure_delete", "on");
        let opened = SqliteConnections::open(options).await;
        let connections = Arc::new(opened.map_err(StoreError::database(OPENING))?);
        let database = Database::Sqlite(connections.clone());
        Ok(Self { folder: folder.clone(), connections, database, listing: Arc::default() })
    }

    /// Keeps no copy.
    pub(crate) async fn migrate_to(&self, version: usize) -> Result<(), StoreError> {
        let mut writer =
            self.connections.acquire_writer().await.map_err(StoreError::database(OPENING))?;
        let connection = writer.connect().await.map_err(StoreError::database(OPENING))?;
        // `run` would make this future `!Send`.
        let migrated = migrations::sqlite(version).run_direct(None, connection, false).await;
        migrated.map_err(|source| StoreError::Migrate {
            database: self.folder.database().display().to_string(),
            source,
        })
    }

    pub fn people(&self) -> People {
        People { database: self.database.clone() }
    }

    /// Writes a consistent snapshot to a new file. Other processes may keep writing.
    pub(crate) async fn copy_to(&self, file: &std::path::Path) -> Result<(), StoreError> {
        let copy = sql("copy the database", "vacuum into $1").bind(&*file.to_string_lossy());
        copy.execute(&self.database).await.map(drop)
    }
}

/// Violates a constraint if the command is known, or the batch does not continue the ledger.
fn insert_command(batch: Batch<'_>) -> Result<Statement, StoreError> {
    let Batch { ledger, expected_seq, command, records } = batch;
    let insert = sql(
        "write a command",
        "insert into commands (ledger_id, command_id, last_seq, first_seq) values ($1, $2, $4, ( \
             select $3 + 1 from ledgers where ledger_id = $1 and coalesce( \
                 (select seq = $3 and at_us <= $5 and hash = $6 \
                  from events where ledger_id = $1 order by seq desc limit 1), \
                 $3 = 0)))",
    );
    Ok(insert
        .bind(&ledger.0)
        .bind(&command.0)
        .bind(rows::to_column(expected_seq)?)
        .bind(rows::to_column(expected_seq + records.len() as u64)?)
        .bind(records.first().map(|first| first.at))
        .bind(records.first().map(|first| first.prev_hash)))
}

fn insert_event(record: &Record) -> Result<Statement, StoreError> {
    let insert = sql(
        "write an event",
        "insert into events (ledger_id, seq, at_us, wall_us, actor_id, kind, version, nonce, \
             body_digest, body, prev_hash, hash, command_id) \
         values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13)",
    );
    Ok(insert
        .bind(&record.ledger.0)
        .bind(rows::to_column(record.seq)?)
        .bind(record.at)
        .bind(record.wall)
        .bind(&record.actor.0)
        .bind(&record.kind)
        .bind(i64::from(record.version))
        .bind(record.nonce)
        .bind(record.body_digest)
        .bind(&record.body)
        .bind(record.prev_hash)
        .bind(record.hash)
        .bind(&record.command.0))
}

#[async_trait]
impl Dialect for SqliteStore {
    fn database(&self) -> &Database {
        &self.database
    }

    async fn append_directly(&self, batch: Batch<'_>) -> Result<bool, StoreError> {
        if batch.records.len() > MAX_DIRECT_RECORDS {
            return Ok(false);
        }
        match self.connections.commit_at_once(self.insert_batch(batch)?).await {
            Err(sqlx::Error::Database(error))
                if matches!(
                    error.kind(),
                    ErrorKind::UniqueViolation | ErrorKind::NotNullViolation
                ) =>
            {
                Ok(false)
            }
            written => written.map(|()| true).map_err(StoreError::database("write events")),
        }
    }

    fn insert_batch(&self, batch: Batch<'_>) -> Result<Vec<Statement>, StoreError> {
        let mut statements = vec![insert_command(batch)?];
        for record in batch.records {
            statements.push(insert_event(record)?);
        }
        statements.extend(self.insert_documents(batch.ledger, &extract_documents(batch.records)?));
        Ok(statements)
    }

    fn insert_documents(&self, ledger: &LedgerId, documents: &[Document]) -> Vec<Statement> {
        documents.iter().map(|document| search::insert(ledger, document)).collect()
    }

    fn select_matches(&self, words: &[String], scope: &SearchScope, limit: u32) -> Statement {
        search::select(words, scope, limit)
    }

    fn schedule_purge(&self, redaction: Batch<'_>) -> Vec<Statement> {
        let blobs = collect_redacted_blobs(redaction.records);
        blobs.iter().map(|blob| delete_row(redaction.ledger, blob)).collect()
    }

    fn prepare_deletion(&self, ledger: &LedgerId) -> Vec<Statement> {
        vec![delete_all_rows(ledger)]
    }

    fn data_folder(&self) -> Option<&DataFolder> {
        Some(&self.folder)
    }

    async fn purge(&self) -> Result<bool, StoreError> {
        upgrade::remove_stale_copies(self).await?;
        // A blocked checkpoint is not an error: SQLite reports it in the first column.
        let blocked = self.connections.run_pragma("pragma wal_checkpoint(truncate)").await;
        Ok(blocked.map_err(StoreError::database("truncate the write-ahead log"))? == 0)
    }

    async fn check_writable(&self) -> Result<(), StoreError> {
        self.read_version().await?;
        self.folder.check_writable().await
    }

    async fn read_listing(&self) -> Result<Vec<LedgerRow>, StoreError> {
        let data_version = Some(self.read_version().await?);
        let mut listing = self.listing.lock().await;
        if listing.data_version != data_version {
            *listing = Listing { data_version, rows: select_ledgers(&self.database).await? };
        }
        Ok(listing.rows.clone())
    }

    async fn read_version(&self) -> Result<i64, StoreError> {
        let version = self.connections.run_pragma("pragma data_version").await;
        version.map_err(StoreError::database("read the data version"))
    }

    async fn lock(&self) -> Result<WriterLock, StoreError> {
        self.folder.lock()
    }

    async fn disconnect(&self) {
        self.connections.close().await;
    }
}
