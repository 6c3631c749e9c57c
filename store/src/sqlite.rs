//! The SQLite event store.

use super::rows::{self, AppendRow, EventRow, HeadRow, SearchRow, bind_event};
use super::{
    Appended, Created, DataFolder, Head, LedgerKind, LedgerRow, Ledgers, People, SearchHit,
    StoreError, WriterLock, migrations,
};
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::{CommandId, LedgerId, Slug};
use ledger::record::Record;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous};
use sqlx::{Connection, SqliteConnection, SqlitePool};
use std::time::Duration;

const READERS: u32 = 4;
/// How long a write waits for another process, such as `inquest user add`, before it fails.
const BUSY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long a checkpoint waits for readers. Writes are blocked meanwhile.
const CHECKPOINT_TIMEOUT: Duration = Duration::from_millis(250);

#[derive(Clone, Debug)]
pub struct SqliteStore {
    folder: DataFolder,
    /// A single connection, because SQLite allows one writer at a time.
    writer: SqlitePool,
    /// For counters. Its commits become durable with the next commit of `writer`, which syncs the
    /// shared write-ahead log.
    unsynced_writer: SqlitePool,
    reader: SqlitePool,
    /// Runs checkpoints and reads `data_version`, whose values are only comparable on one
    /// connection.
    maintenance: SqlitePool,
}

fn single_connection() -> SqlitePoolOptions {
    SqlitePoolOptions::new()
        .max_connections(1)
        .min_connections(1)
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(false)
}

/// After a full disk or an I/O error SQLite rolls back by itself. The rollback that sqlx sends then
/// fails, and sqlx considers the transaction open forever, so the connection has to be replaced.
async fn is_reusable(connection: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    // Waits for the rollback that a dropped transaction has queued.
    connection.ping().await?;
    Ok(!connection.is_in_transaction())
}

impl SqliteStore {
    /// Opens or creates the database and runs pending migrations.
    pub async fn open(folder: &DataFolder) -> Result<Self, StoreError> {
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
        let writer = single_connection()
            .after_release(|connection, _| Box::pin(is_reusable(connection)))
            .connect_with(options.clone())
            .await
            .map_err(StoreError::database("open the database of the data folder"))?;
        migrations::sqlite().run(&writer).await.map_err(|source| StoreError::Migrate {
            database: folder.database().display().to_string(),
            source,
        })?;
        let unsynced_writer = single_connection()
            .min_connections(0)
            .connect_lazy_with(options.clone().synchronous(SqliteSynchronous::Normal));
        let maintenance = single_connection()
            .connect_with(options.clone().busy_timeout(CHECKPOINT_TIMEOUT))
            .await
            .map_err(StoreError::database(
                "open the database of the data folder for maintenance",
            ))?;
        let reader = SqlitePoolOptions::new()
            .max_connections(READERS)
            .test_before_acquire(false)
            .connect_with(options.pragma("query_only", "on"))
            .await
            .map_err(StoreError::database("open the database of the data folder for reading"))?;
        Ok(Self { folder: folder.clone(), writer, unsynced_writer, reader, maintenance })
    }

    pub fn people(&self) -> People {
        People {
            writer: self.writer.clone(),
            unsynced_writer: self.unsynced_writer.clone(),
            reader: self.reader.clone(),
        }
    }

    /// Counts the redactions in all ledgers.
    pub async fn count_redactions(&self) -> Result<i64, StoreError> {
        sqlx::query_scalar("select count(*) from events where kind = 'text.redacted'")
            .fetch_one(&self.reader)
            .await
            .map_err(StoreError::database("count the redactions"))
    }

    /// Writes a consistent snapshot to a new file. Other processes may keep writing.
    pub async fn copy_to(&self, file: &std::path::Path) -> Result<(), StoreError> {
        sqlx::query("vacuum into $1")
            .bind(file.to_string_lossy().into_owned())
            .execute(&self.writer)
            .await
            .map_err(StoreError::database("copy the database"))?;
        Ok(())
    }
}

impl SqliteStore {
    /// Appends `records` and replaces the bodies of `rewritten`.
    async fn write(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
        rewritten: &[Record],
    ) -> Result<Appended, StoreError> {
        // Take the write lock before reading, so that the head cannot change before the insert.
        let mut transaction = self
            .writer
            .begin_with("begin immediate")
            .await
            .map_err(StoreError::database("start writing to a ledger"))?;
        let row: Option<AppendRow> = sqlx::query_as(rows::HEAD_AND_COMMAND)
            .bind(&ledger.0)
            .bind(&command.0)
            .fetch_optional(&mut *transaction)
            .await
            .map_err(StoreError::database("read the head of a ledger"))?;
        let previous = row.as_ref().and_then(|(.., first, last)| first.zip(*last));
        if let Some((first_seq, last_seq)) = rows::to_seq_range(command, previous)? {
            return Ok(Appended::Repeated { first_seq, last_seq });
        }
        let head = rows::to_head(ledger, row.map(|(seq, at, hash, ..)| (seq, at, hash)))?;
        if head.seq != expected_seq {
            return Ok(Appended::Conflict { last_seq: head.seq });
        }
        let (first_seq, last_seq) = rows::check_chain(ledger, command, head, records)?;
        for record in records {
            bind_event!(sqlx::query(rows::INSERT_EVENT), record)
                .execute(&mut *transaction)
                .await
                .map_err(StoreError::database("write an event"))?;
        }
        for record in rewritten {
            sqlx::query(rows::REWRITE_EVENT)
                .bind(&ledger.0)
                .bind(rows::to_column(record.seq)?)
                .bind(&record.body)
                .execute(&mut *transaction)
                .await
                .map_err(StoreError::database("redact an event"))?;
            sqlx::query(rows::DELETE_DOC)
                .bind(&ledger.0)
                .bind(rows::to_column(record.seq)?)
                .execute(&mut *transaction)
                .await
                .map_err(StoreError::database("remove text from the search index"))?;
        }
        for record in records.iter().chain(rewritten) {
            if let Some((thing, text)) = rows::to_search_doc(record) {
                sqlx::query(rows::INSERT_DOC)
                    .bind(text)
                    .bind(&ledger.0)
                    .bind(rows::to_column(record.seq)?)
                    .bind(thing)
                    .execute(&mut *transaction)
                    .await
                    .map_err(StoreError::database("update the search index"))?;
            }
        }
        sqlx::query(rows::INSERT_COMMAND)
            .bind(&ledger.0)
            .bind(&command.0)
            .bind(rows::to_column(first_seq)?)
            .bind(rows::to_column(last_seq)?)
            .execute(&mut *transaction)
            .await
            .map_err(StoreError::database("write a command"))?;
        transaction.commit().await.map_err(StoreError::database("commit events"))?;
        Ok(Appended::Written)
    }
}

#[async_trait]
impl Ledgers for SqliteStore {
    async fn create_ledger(
        &self,
        ledger: &LedgerId,
        kind: LedgerKind,
        slug: &Slug,
        at: Micros,
    ) -> Result<Created, StoreError> {
        let inserted = sqlx::query(rows::INSERT_LEDGER)
            .bind(&ledger.0)
            .bind(rows::kind_column(kind))
            .bind(&slug.0)
            .bind(at.0)
            .execute(&self.writer)
            .await
            .map_err(StoreError::database("create a ledger"))?;
        Ok(if inserted.rows_affected() == 1 { Created::Yes } else { Created::SlugTaken })
    }

    async fn rename_ledger(&self, ledger: &LedgerId, slug: &Slug) -> Result<bool, StoreError> {
        let updated = sqlx::query(rows::RENAME_LEDGER)
            .bind(&ledger.0)
            .bind(&slug.0)
            .execute(&self.writer)
            .await
            .map_err(StoreError::database("rename a ledger"))?;
        Ok(updated.rows_affected() == 1)
    }

    async fn find_ledger(&self, slug: &Slug) -> Result<Option<LedgerId>, StoreError> {
        let found: Option<String> = sqlx::query_scalar(rows::FIND_LEDGER)
            .bind(&slug.0)
            .fetch_optional(&self.reader)
            .await
            .map_err(StoreError::database("look up a slug"))?;
        Ok(found.map(LedgerId))
    }

    async fn list_ledgers(&self) -> Result<Vec<LedgerRow>, StoreError> {
        let found: Vec<(String, String, String, i64, i64)> = sqlx::query_as(rows::LIST_LEDGERS)
            .fetch_all(&self.reader)
            .await
            .map_err(StoreError::database("list the ledgers"))?;
        found.into_iter().map(rows::to_ledger_row).collect()
    }

    async fn head(&self, ledger: &LedgerId) -> Result<Head, StoreError> {
        let row: Option<HeadRow> = sqlx::query_as(rows::HEAD)
            .bind(&ledger.0)
            .fetch_optional(&self.reader)
            .await
            .map_err(StoreError::database("read the head of a ledger"))?;
        rows::to_head(ledger, row)
    }

    async fn append(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
    ) -> Result<Appended, StoreError> {
        self.write(ledger, expected_seq, command, records, &[]).await
    }

    async fn redact(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
        rewritten: &[Record],
    ) -> Result<Appended, StoreError> {
        let appended = self.write(ledger, expected_seq, command, records, rewritten).await?;
        // The redaction is committed, so a failure from here on must not be reported as a failed
        // write.
        if let Err(error) = self.purge_redacted().await {
            tracing::warn!(%error, "redacted content remains in the write-ahead log");
        }
        Ok(appended)
    }

    async fn purge_redacted(&self) -> Result<bool, StoreError> {
        // A blocked checkpoint is not an error: SQLite reports it in the first column.
        let blocked: bool = sqlx::query_scalar("pragma wal_checkpoint(truncate)")
            .fetch_one(&self.maintenance)
            .await
            .map_err(StoreError::database("truncate the write-ahead log"))?;
        Ok(!blocked)
    }

    async fn check_ready(&self) -> Result<(), StoreError> {
        self.data_version().await?;
        self.folder.check_writable().await
    }

    async fn search(&self, words: &[String], limit: u32) -> Result<Vec<SearchHit>, StoreError> {
        // Quoting disables FTS5 query syntax. The trigram index needs at least three characters.
        let quoted: Vec<String> = words
            .iter()
            .filter(|word| word.chars().count() >= 3)
            .map(|word| format!("\"{}\"", word.replace('"', "\"\"")))
            .collect();
        if quoted.is_empty() {
            return Ok(Vec::new());
        }
        let found: Vec<SearchRow> =
            sqlx::query_as("select ledger_id, seq, thing, text from docs where docs match $1 order by rank limit $2")
                .bind(quoted.join(" "))
                .bind(i64::from(limit))
                .fetch_all(&self.reader)
                .await
                .map_err(StoreError::database("search"))?;
        found.into_iter().map(rows::to_search_hit).collect()
    }

    async fn reindex(&self, ledger: &LedgerId) -> Result<u64, StoreError> {
        let attempted = "rebuild the search index";
        let records = crate::bundle::read_all(self, ledger).await?;
        let mut transaction = self
            .writer
            .begin_with("begin immediate")
            .await
            .map_err(StoreError::database(attempted))?;
        let indexed: Vec<(i64, String, String)> = sqlx::query_as(rows::LIST_DOCS)
            .bind(&ledger.0)
            .fetch_all(&mut *transaction)
            .await
            .map_err(StoreError::database(attempted))?;
        let mismatches = rows::count_index_errors(&records, &indexed)?;
        if mismatches == 0 {
            return Ok(0);
        }
        sqlx::query("delete from docs where ledger_id = $1")
            .bind(&ledger.0)
            .execute(&mut *transaction)
            .await
            .map_err(StoreError::database(attempted))?;
        for record in &records {
            let Some((thing, text)) = rows::to_search_doc(record) else { continue };
            sqlx::query(rows::INSERT_DOC)
                .bind(text)
                .bind(&ledger.0)
                .bind(rows::to_column(record.seq)?)
                .bind(thing)
                .execute(&mut *transaction)
                .await
                .map_err(StoreError::database(attempted))?;
        }
        transaction.commit().await.map_err(StoreError::database(attempted))?;
        Ok(mismatches)
    }

    async fn read_after(
        &self,
        ledger: &LedgerId,
        after_seq: u64,
        limit: u32,
    ) -> Result<Vec<Record>, StoreError> {
        let found: Vec<EventRow> = sqlx::query_as(rows::READ_AFTER)
            .bind(&ledger.0)
            .bind(rows::to_column(after_seq)?)
            .bind(i64::from(limit))
            .fetch_all(&self.reader)
            .await
            .map_err(StoreError::database("read events"))?;
        found.into_iter().map(|row| rows::to_record(ledger, row)).collect()
    }

    async fn find_command(
        &self,
        ledger: &LedgerId,
        command: &CommandId,
    ) -> Result<Option<(u64, u64)>, StoreError> {
        let row: Option<(i64, i64)> = sqlx::query_as(rows::FIND_COMMAND)
            .bind(&ledger.0)
            .bind(&command.0)
            .fetch_optional(&self.reader)
            .await
            .map_err(StoreError::database("look up a command"))?;
        rows::to_seq_range(command, row)
    }

    async fn data_version(&self) -> Result<i64, StoreError> {
        sqlx::query_scalar("pragma data_version")
            .fetch_one(&self.maintenance)
            .await
            .map_err(StoreError::database("read the data version"))
    }

    async fn lock_writer(&self) -> Result<WriterLock, StoreError> {
        self.folder.lock()
    }

    async fn close(&self) {
        // Close the writer last, so that it checkpoints the WAL.
        self.reader.close().await;
        self.maintenance.close().await;
        self.unsynced_writer.close().await;
        self.writer.close().await;
    }
}
