//! The Postgres event store. A row lock per ledger serializes writers.

use super::rows::{self, EventRow, HeadRow, SearchRow, bind_event};
use super::{
    Appended, Created, Head, LedgerKind, LedgerRow, Ledgers, SearchHit, StoreError, WriterLock,
    migrations,
};
use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::{CommandId, LedgerId, Slug};
use ledger::record::Record;
use sqlx::postgres::{PgConnectOptions, PgPoolOptions};
use sqlx::{ConnectOptions, PgPool};

const CONNECTIONS: u32 = 8;
/// The advisory lock key: "inquest" in ASCII.
const SERVER_LOCK: i64 = 0x69_6e_71_75_65_73_74;

#[derive(Clone, Debug)]
pub struct PostgresStore {
    options: PgConnectOptions,
    pool: PgPool,
}

impl PostgresStore {
    /// Connects and runs pending migrations.
    pub async fn open(options: PgConnectOptions) -> Result<Self, StoreError> {
        let pool = PgPoolOptions::new()
            .max_connections(CONNECTIONS)
            .connect_with(options.clone())
            .await
            .map_err(StoreError::database("connect to the database"))?;
        let store = Self { options, pool };
        migrations::postgres()
            .run(&store.pool)
            .await
            .map_err(|source| StoreError::Migrate { database: store.name(), source })?;
        Ok(store)
    }

    /// Host and database, without user and password.
    fn name(&self) -> String {
        format!("{}/{}", self.options.get_host(), self.options.get_database().unwrap_or_default())
    }
}

impl PostgresStore {
    /// Appends `records` and replaces the bodies of `rewritten`.
    async fn write(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
        rewritten: &[Record],
    ) -> Result<Appended, StoreError> {
        let mut transaction =
            self.pool.begin().await.map_err(StoreError::database("start writing to a ledger"))?;
        // Concurrent writers wait here and then see this transaction's events.
        sqlx::query("select ledger_id from ledgers where ledger_id = $1 for update")
            .bind(&ledger.0)
            .execute(&mut *transaction)
            .await
            .map_err(StoreError::database("lock a ledger"))?;
        let row: Option<(i64, i64)> = sqlx::query_as(rows::FIND_COMMAND)
            .bind(&ledger.0)
            .bind(&command.0)
            .fetch_optional(&mut *transaction)
            .await
            .map_err(StoreError::database("look up a command"))?;
        if let Some((first_seq, last_seq)) = rows::to_seq_range(command, row)? {
            return Ok(Appended::Repeated { first_seq, last_seq });
        }
        let row: Option<HeadRow> = sqlx::query_as(rows::HEAD)
            .bind(&ledger.0)
            .fetch_optional(&mut *transaction)
            .await
            .map_err(StoreError::database("read the head of a ledger"))?;
        let head = rows::to_head(ledger, row)?;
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
impl Ledgers for PostgresStore {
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
            .execute(&self.pool)
            .await
            .map_err(StoreError::database("create a ledger"))?;
        Ok(if inserted.rows_affected() == 1 { Created::Yes } else { Created::SlugTaken })
    }

    async fn rename_ledger(&self, ledger: &LedgerId, slug: &Slug) -> Result<bool, StoreError> {
        let updated = sqlx::query(rows::RENAME_LEDGER)
            .bind(&ledger.0)
            .bind(&slug.0)
            .execute(&self.pool)
            .await
            .map_err(StoreError::database("rename a ledger"))?;
        Ok(updated.rows_affected() == 1)
    }

    async fn find_ledger(&self, slug: &Slug) -> Result<Option<LedgerId>, StoreError> {
        let found: Option<String> = sqlx::query_scalar(rows::FIND_LEDGER)
            .bind(&slug.0)
            .fetch_optional(&self.pool)
            .await
            .map_err(StoreError::database("look up a slug"))?;
        Ok(found.map(LedgerId))
    }

    async fn list_ledgers(&self) -> Result<Vec<LedgerRow>, StoreError> {
        let found: Vec<(String, String, String, i64, i64)> = sqlx::query_as(rows::LIST_LEDGERS)
            .fetch_all(&self.pool)
            .await
            .map_err(StoreError::database("list the ledgers"))?;
        found.into_iter().map(rows::to_ledger_row).collect()
    }

    async fn head(&self, ledger: &LedgerId) -> Result<Head, StoreError> {
        let row: Option<HeadRow> = sqlx::query_as(rows::HEAD)
            .bind(&ledger.0)
            .fetch_optional(&self.pool)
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
        // Old row versions remain until the table is vacuumed.
        sqlx::query("vacuum events")
            .execute(&self.pool)
            .await
            .map_err(StoreError::database("vacuum the events table"))?;
        sqlx::query("vacuum docs")
            .execute(&self.pool)
            .await
            .map_err(StoreError::database("vacuum the search index"))?;
        Ok(appended)
    }

    async fn search(&self, words: &[String], limit: u32) -> Result<Vec<SearchHit>, StoreError> {
        if words.is_empty() {
            return Ok(Vec::new());
        }
        let escaped = |word: &String| {
            format!("%{}%", word.replace('\\', "\\\\").replace('%', "\\%").replace('_', "\\_"))
        };
        let patterns: Vec<String> = words.iter().map(escaped).collect();
        let found: Vec<SearchRow> = sqlx::query_as(
            "select ledger_id, seq, thing, text from docs where text ilike all($1) order by ledger_id desc, seq desc limit $2",
        )
        .bind(patterns)
        .bind(i64::from(limit))
        .fetch_all(&self.pool)
        .await
        .map_err(StoreError::database("search"))?;
        found.into_iter().map(rows::to_search_hit).collect()
    }

    async fn reindex(&self, ledger: &LedgerId) -> Result<u64, StoreError> {
        let attempted = "rebuild the search index";
        let records = crate::bundle::read_all(self, ledger).await?;
        let mut transaction = self.pool.begin().await.map_err(StoreError::database(attempted))?;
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
            .fetch_all(&self.pool)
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
            .fetch_optional(&self.pool)
            .await
            .map_err(StoreError::database("look up a command"))?;
        rows::to_seq_range(command, row)
    }

    async fn data_version(&self) -> Result<i64, StoreError> {
        // Events and ledgers are append-only, so their count works as a version.
        sqlx::query_scalar(
            "select (count(*) + coalesce(sum((select max(e.seq) from events e where e.ledger_id = l.ledger_id)), 0))::bigint \
             from ledgers l",
        )
        .fetch_one(&self.pool)
        .await
        .map_err(StoreError::database("read the data version"))
    }

    async fn lock_writer(&self) -> Result<WriterLock, StoreError> {
        let attempted = "lock the database for one server";
        // The lock lasts as long as its connection, so it cannot use the pool.
        let mut connection =
            self.options.connect().await.map_err(StoreError::database(attempted))?;
        let locked: bool = sqlx::query_scalar("select pg_try_advisory_lock($1)")
            .bind(SERVER_LOCK)
            .fetch_one(&mut connection)
            .await
            .map_err(StoreError::database(attempted))?;
        if locked {
            Ok(WriterLock::from_connection(connection))
        } else {
            Err(StoreError::InUse { data: self.name() })
        }
    }

    async fn close(&self) {
        self.pool.close().await;
    }
}
