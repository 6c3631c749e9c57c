//! The event store's logic, shared by both databases.

use crate::audit::AuditRow;
use crate::bundle::Participants;
use crate::deletion::{self, Deletion};
use crate::search::{self, Document, SearchScope};
use crate::sql::{Database, Statement, Target, sql};
use crate::summaries::SummaryStore;
use crate::{
    Appended, Created, DataFolder, Head, LedgerKind, LedgerRow, Ledgers, SearchHit, StoreError,
    WriterLock, is_disk_full, rows, sizes,
};
use async_trait::async_trait;
use evidence::time::Micros;
use futures::future::BoxFuture;
use ledger::id::{CommandId, LedgerId, Slug};
use ledger_format::Record;
use std::collections::HashMap;

const SLUGS_LOCK: &str = "slugs";

/// Selects the columns of [`rows::EventRow`].
macro_rules! select_events {
    ($rest:expr) => {
        concat!(
            "select ledger_id, seq, at_us, wall_us, actor_id, kind, version, nonce, body_digest, ",
            "body, prev_hash, hash, command_id from events ",
            $rest
        )
    };
}

/// Keeps the events of the kind `$1`, except in ledgers whose slug starts with `$2`.
macro_rules! of_kind {
    () => {
        "where kind = $1 and not exists (select 1 from ledgers \
             where ledgers.ledger_id = events.ledger_id and substr(slug, 1, length($2)) = $2)"
    };
}

/// The records of one command.
#[derive(Clone, Copy)]
pub(crate) struct Batch<'a> {
    pub ledger: &'a LedgerId,
    pub expected_seq: u64,
    pub command: &'a CommandId,
    pub records: &'a [Record],
}

impl Batch<'_> {
    /// Whether the records follow each other, assuming that the first one fits the ledger.
    fn is_chain(self) -> bool {
        self.records.first().is_some_and(|first| {
            let assumed = Head { seq: self.expected_seq, at: first.at, hash: first.prev_hash };
            rows::check_chain(self.ledger, self.command, assumed, self.records).is_ok()
        })
    }
}

/// What each database does in its own way.
#[async_trait]
pub(crate) trait Dialect: Send + Sync {
    fn database(&self) -> &Database;

    /// Appends a batch whose records form a chain, in one step. After `false`, nothing is written,
    /// and the caller uses a transaction.
    async fn append_directly(&self, batch: Batch<'_>) -> Result<bool, StoreError>;

    /// Inserts a validated batch: its events, their search documents and the command.
    fn insert_batch(&self, batch: Batch<'_>) -> Result<Vec<Statement>, StoreError>;

    fn insert_documents(&self, ledger: &LedgerId, documents: &[Document]) -> Vec<Statement>;

    /// Selects the ledger, sequence number, item and text of each match.
    fn select_matches(&self, words: &[String], scope: &SearchScope, limit: u32) -> Statement;

    fn announce_rename(&self, _ledger: &LedgerId) -> Option<Statement> {
        None
    }

    /// Erases the redacted blobs, or records what remains to be erased, so that a crash cannot
    /// prevent it.
    fn schedule_purge(&self, redaction: Batch<'_>) -> Vec<Statement>;

    /// The statements that run first in the transaction that deletes a ledger.
    fn prepare_deletion(&self, ledger: &LedgerId) -> Vec<Statement>;

    /// The folder whose disk holds the database, if it is local.
    fn data_folder(&self) -> Option<&DataFolder> {
        None
    }

    async fn read_listing(&self) -> Result<Vec<LedgerRow>, StoreError> {
        select_ledgers(self.database()).await
    }

    async fn purge(&self) -> Result<bool, StoreError>;

    async fn check_writable(&self) -> Result<(), StoreError>;

    async fn read_version(&self) -> Result<i64, StoreError>;

    async fn lock(&self) -> Result<WriterLock, StoreError>;

    async fn disconnect(&self);
}

#[async_trait]
impl<T: Dialect> Ledgers for T {
    async fn create_ledger(
        &self,
        ledger: &LedgerId,
        kind: LedgerKind,
        slug: &Slug,
        at: Micros,
    ) -> Result<Created, StoreError> {
        let mut transaction = self.database().begin(SLUGS_LOCK).await?;
        let inserted = sql(
            "create a ledger",
            "insert into ledgers (ledger_id, kind, slug, created_at_us) values ($1, $2, $3, $4) \
             on conflict do nothing",
        )
        .bind(&ledger.0)
        .bind(rows::kind_column(kind))
        .bind(&slug.0)
        .bind(at)
        .execute(&mut transaction)
        .await?;
        transaction.commit().await?;
        Ok(if inserted == 1 { Created::Yes } else { Created::SlugTaken })
    }

    async fn rename_ledger(&self, ledger: &LedgerId, slug: &Slug) -> Result<bool, StoreError> {
        // Redacting a title begins with a rename, so renaming must work on a full disk too.
        with_reserve(self, &|| Box::pin(rename(self, ledger, slug))).await
    }

    fn can_rename(&self) -> bool {
        true
    }

    async fn find_ledger(&self, slug: &Slug) -> Result<Option<LedgerId>, StoreError> {
        let found = sql("look up a slug", "select ledger_id from ledgers where slug = $1")
            .bind(&slug.0)
            .fetch_optional(self.database())
            .await?;
        Ok(found.map(|(id,)| LedgerId(id)))
    }

    async fn find_ledger_end(&self, slug: &Slug) -> Result<Option<(LedgerId, u64)>, StoreError> {
        let select = sql(
            "look up a slug",
            "select ledger_id, kind, slug, created_at_us, last_seq from ledgers where slug = $1",
        );
        let found = select.bind(&slug.0).fetch_optional(self.database()).await?;
        Ok(found.map(rows::to_ledger_row).transpose()?.map(|row| (row.ledger, row.last_seq)))
    }

    async fn find_slug(&self, ledger: &LedgerId) -> Result<Option<Slug>, StoreError> {
        let found = sql("look up a ledger", "select slug from ledgers where ledger_id = $1")
            .bind(&ledger.0)
            .fetch_optional(self.database())
            .await?;
        Ok(found.map(|(slug,)| Slug(slug)))
    }

    fn summaries(&self, build: &str) -> Option<SummaryStore> {
        Some(SummaryStore::new(self.database().clone(), build))
    }

    async fn list_ledgers(&self) -> Result<Vec<LedgerRow>, StoreError> {
        self.read_listing().await
    }

    async fn find_ledgers(&self, ledgers: &[LedgerId]) -> Result<Vec<LedgerRow>, StoreError> {
        let text = match self.database() {
            Database::Sqlite(_) => {
                "select ledger_id, kind, slug, created_at_us, last_seq from ledgers \
                 where ledger_id in (select value from json_each($1))"
            }
            Database::Postgres(_) => {
                "select ledger_id, kind, slug, created_at_us, last_seq from ledgers \
                 where ledger_id in (select jsonb_array_elements_text($1::jsonb))"
            }
        };
        let select = sql("look up ledgers", text).bind(serde_json::json!(ledgers).to_string());
        select.fetch_all(self.database()).await?.into_iter().map(rows::to_ledger_row).collect()
    }

    async fn head(&self, ledger: &LedgerId) -> Result<Head, StoreError> {
        Ok(read_position(self.database().into(), ledger, None).await?.0)
    }

    async fn append(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
    ) -> Result<Appended, StoreError> {
        let batch = Batch { ledger, expected_seq, command, records };
        if batch.is_chain() && self.append_directly(batch).await? {
            return Ok(Appended::Written);
        }
        write(self, batch, Vec::new()).await
    }

    async fn redact(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
        rewritten: &[Record],
    ) -> Result<Appended, StoreError> {
        let batch = Batch { ledger, expected_seq, command, records };
        let attempt = move || async move {
            let mut statements = rewrite(self, ledger, rewritten)?;
            statements.extend(self.schedule_purge(batch));
            write(self, batch, statements).await
        };
        let appended = with_reserve(self, &|| Box::pin(attempt())).await?;
        // The redaction is committed, so a failure from here on is not a failed write.
        if let Err(error) = self.purge().await {
            tracing::warn!(%error, "redacted content remains in the database files");
        }
        Ok(appended)
    }

    async fn purge_redacted(&self) -> Result<bool, StoreError> {
        with_reserve(self, &|| self.purge()).await
    }

    async fn delete_incident(
        &self,
        deletion: &Deletion,
        expected_seq: u64,
        entry: &AuditRow,
    ) -> Result<bool, StoreError> {
        with_reserve(self, &|| Box::pin(deletion::delete(self, deletion, expected_seq, entry)))
            .await
    }

    async fn count_deletions(&self) -> Result<u64, StoreError> {
        deletion::count(self.database()).await
    }

    async fn list_deletions(&self) -> Result<Vec<Deletion>, StoreError> {
        deletion::list(self.database()).await
    }

    async fn measure_events(&self) -> Result<HashMap<LedgerId, u64>, StoreError> {
        sizes::measure_events(self.database()).await
    }

    async fn reserve_space(&self) -> Result<(), StoreError> {
        let Some(folder) = self.data_folder() else { return Ok(()) };
        folder.fill_reserve().await
    }

    async fn check_ready(&self) -> Result<(), StoreError> {
        self.check_writable().await
    }

    async fn search(&self, words: &[String], limit: u32) -> Result<Vec<SearchHit>, StoreError> {
        self.search_in(words, &SearchScope::Except(Vec::new()), limit).await
    }

    async fn search_in(
        &self,
        words: &[String],
        scope: &SearchScope,
        limit: u32,
    ) -> Result<Vec<SearchHit>, StoreError> {
        if !words.iter().any(|word| search::is_indexed(word)) {
            return Ok(Vec::new());
        }
        let found = self.select_matches(words, scope, limit).fetch_all(self.database()).await?;
        found.into_iter().map(rows::to_search_hit).collect()
    }

    async fn reindex(&self, ledger: &LedgerId) -> Result<u64, StoreError> {
        let attempted = "rebuild the search index";
        // Reading under the lock keeps text that is being redacted out of the index.
        let mut transaction = self.database().begin(&ledger.0).await?;
        let records = read_records((&mut transaction).into(), ledger, 0, u32::MAX).await?;
        let expected = search::extract_documents(&records)?;
        let indexed = sql(attempted, "select seq, thing, text from docs where ledger_id = $1")
            .bind(&ledger.0)
            .fetch_all(&mut transaction)
            .await?;
        let mismatches = search::count_index_errors(&expected, indexed);
        if mismatches > 0 {
            let delete = sql(attempted, "delete from docs where ledger_id = $1").bind(&ledger.0);
            delete.execute(&mut transaction).await?;
            transaction.commit_with(self.insert_documents(ledger, &expected)).await?;
        }
        Ok(mismatches)
    }

    async fn read_after(
        &self,
        ledger: &LedgerId,
        after_seq: u64,
        limit: u32,
    ) -> Result<Vec<Record>, StoreError> {
        read_records(self.database().into(), ledger, after_seq, limit).await
    }

    async fn read_kind(&self, kind: &str) -> Result<Vec<Record>, StoreError> {
        let text = select_events!(concat!(of_kind!(), " order by ledger_id, seq"));
        let select = sql("read events", text).bind(kind).bind(crate::bundle::STAGING_PREFIX);
        let found = select.fetch_all(self.database()).await?;
        found.into_iter().map(rows::to_record).collect()
    }

    async fn read_kind_in(&self, ledger: &LedgerId, kind: &str) -> Result<Vec<Record>, StoreError> {
        let text = select_events!("where ledger_id = $1 and kind = $2 order by seq");
        let select = sql("read events", text).bind(&ledger.0).bind(kind);
        let found = select.fetch_all(self.database()).await?;
        found.into_iter().map(rows::to_record).collect()
    }

    async fn count_deletions_and_kind(&self, kind: &str) -> Result<(u64, u64), StoreError> {
        let text =
            concat!("select (select count(*) from deletions), count(*) from events ", of_kind!());
        let select = sql("count events", text).bind(kind).bind(crate::bundle::STAGING_PREFIX);
        let (deletions, events): (i64, i64) = select.fetch_one(self.database()).await?;
        Ok((deletions.unsigned_abs(), events.unsigned_abs()))
    }

    async fn find_command(
        &self,
        ledger: &LedgerId,
        command: &CommandId,
    ) -> Result<Option<(u64, u64)>, StoreError> {
        let row = sql(
            "look up a command",
            "select first_seq, last_seq from commands where ledger_id = $1 and command_id = $2",
        )
        .bind(&ledger.0)
        .bind(&command.0)
        .fetch_optional(self.database())
        .await?;
        rows::to_seq_range(command, row)
    }

    async fn mark_imported(
        &self,
        ledger: &LedgerId,
        last_seq: u64,
        participants: &Participants,
    ) -> Result<(), StoreError> {
        sql("record an import", "update ledgers set participants = $2 where ledger_id = $1")
            .bind(&ledger.0)
            .bind(serde_json::json!(participants).to_string())
            .execute(self.database())
            .await?;
        let insert = sql(
            "record an import",
            "insert into commands (ledger_id, command_id, first_seq, last_seq) values ($1, $2, 1, $3) \
             on conflict (ledger_id, command_id) do update set first_seq = 1, last_seq = $3",
        );
        let insert = insert.bind(&ledger.0).bind(crate::bundle::IMPORT_COMMAND);
        insert.bind(rows::to_column(last_seq)?).execute(self.database()).await.map(drop)
    }

    async fn read_participants(&self, ledger: &LedgerId) -> Result<Participants, StoreError> {
        let select = "select participants from ledgers where ledger_id = $1";
        let select = sql("read the participants of an import", select).bind(&ledger.0);
        let row: Option<(Option<String>,)> = select.fetch_optional(self.database()).await?;
        let Some((Some(json),)) = row else { return Ok(Participants::default()) };
        serde_json::from_str(&json).map_err(|error| StoreError::Damaged {
            what: format!("the participants of ledger {ledger}"),
            why: error.to_string(),
        })
    }

    async fn data_version(&self) -> Result<i64, StoreError> {
        self.read_version().await
    }

    async fn lock_writer(&self) -> Result<WriterLock, StoreError> {
        self.lock().await
    }

    async fn close(&self) {
        self.disconnect().await;
    }
}

pub(crate) async fn select_ledgers(database: &Database) -> Result<Vec<LedgerRow>, StoreError> {
    let select = sql(
        "list the ledgers",
        "select ledger_id, kind, slug, created_at_us, last_seq from ledgers \
             order by created_at_us, ledger_id",
    );
    select.fetch_all(database).await?.into_iter().map(rows::to_ledger_row).collect()
}

/// Runs `attempt`, and once more with the reserved space if the disk is full.
async fn with_reserve<'a, T: Send>(
    store: &dyn Dialect,
    attempt: &(dyn Fn() -> BoxFuture<'a, Result<T, StoreError>> + Sync),
) -> Result<T, StoreError> {
    let first = attempt().await;
    let is_full = first.as_ref().is_err_and(|error| is_disk_full(error));
    let Some(folder) = store.data_folder().filter(|_| is_full) else { return first };
    let _released = folder.release_reserve().await;
    let second = attempt().await;
    // Empties the write-ahead log, which returns the space.
    if let Err(error) = store.purge().await {
        tracing::warn!(%error, "could not empty the write-ahead log");
    }
    second
}

async fn rename(store: &dyn Dialect, ledger: &LedgerId, slug: &Slug) -> Result<bool, StoreError> {
    let mut transaction = store.database().begin(SLUGS_LOCK).await?;
    let updated = sql(
        "rename a ledger",
        "update ledgers set slug = $2 \
         where ledger_id = $1 and not exists (select 1 from ledgers where slug = $2)",
    )
    .bind(&ledger.0)
    .bind(&slug.0)
    .execute(&mut transaction)
    .await?;
    transaction.commit_with(store.announce_rename(ledger).into_iter().collect::<Vec<_>>()).await?;
    Ok(updated == 1)
}

/// Appends a batch and runs `statements` in the same transaction.
async fn write(
    store: &dyn Dialect,
    batch: Batch<'_>,
    mut statements: Vec<Statement>,
) -> Result<Appended, StoreError> {
    let Batch { ledger, expected_seq, command, records } = batch;
    let mut transaction = store.database().begin(&ledger.0).await?;
    let (head, earlier) = read_position((&mut transaction).into(), ledger, Some(command)).await?;
    if let Some((first_seq, last_seq)) = rows::to_seq_range(command, earlier)? {
        return Ok(Appended::Repeated { first_seq, last_seq });
    }
    if head.seq != expected_seq {
        return Ok(Appended::Conflict { last_seq: head.seq });
    }
    rows::check_chain(ledger, command, head, records)?;
    statements.extend(store.insert_batch(batch)?);
    transaction.commit_with(statements).await?;
    Ok(Appended::Written)
}

/// Builds the statements that replace redacted bodies and their search documents.
fn rewrite(
    store: &dyn Dialect,
    ledger: &LedgerId,
    rewritten: &[Record],
) -> Result<Vec<Statement>, StoreError> {
    let mut statements = Vec::new();
    for record in rewritten {
        let seq = rows::to_column(record.seq)?;
        // A trigger rejects updates that keep the nonce.
        let [update, delete] = [
            "update events set nonce = null, body = $3 where ledger_id = $1 and seq = $2",
            "delete from docs where ledger_id = $1 and seq = $2",
        ]
        .map(|text| sql("redact an event", text).bind(&ledger.0).bind(seq));
        statements.extend([update.bind(&record.body), delete]);
    }
    statements.extend(store.insert_documents(ledger, &search::extract_documents(rewritten)?));
    Ok(statements)
}

/// Returns a ledger's head, and the sequence numbers that `command` has written.
async fn read_position(
    target: Target<'_>,
    ledger: &LedgerId,
    command: Option<&CommandId>,
) -> Result<(Head, Option<(i64, i64)>), StoreError> {
    let row: Option<rows::PositionRow> = sql(
        "read the head of a ledger",
        "select e.seq, e.at_us, e.hash, c.first_seq, c.last_seq from ledgers l \
         left join events e on e.ledger_id = $1 \
             and e.seq = (select max(seq) from events where ledger_id = $1) \
         left join commands c on c.ledger_id = $1 and c.command_id = $2 \
         where l.ledger_id = $1",
    )
    .bind(&ledger.0)
    .bind(command.map(|command| &command.0))
    .fetch_optional(target)
    .await?;
    let written = row.as_ref().and_then(|(.., first, last)| first.zip(*last));
    Ok((rows::to_head(ledger, row)?, written))
}

async fn read_records(
    target: Target<'_>,
    ledger: &LedgerId,
    after_seq: u64,
    limit: u32,
) -> Result<Vec<Record>, StoreError> {
    let found = sql(
        "read events",
        select_events!("where ledger_id = $1 and seq > $2 order by seq limit $3"),
    )
    .bind(&ledger.0)
    .bind(rows::to_column(after_seq)?)
    .bind(limit)
    .fetch_all(target)
    .await?;
    found.into_iter().map(rows::to_record).collect()
}
