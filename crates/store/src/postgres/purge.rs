//! Removes the old row versions of redacted and deleted content.
//! `docs/operate/access.md` lists what remains.

use super::{PostgresStore, connection};
use crate::StoreError;
use crate::sql::{Database, Statement, sql, within};
use ledger::id::{BlobId, LedgerId};
use sqlx::{Connection, Executor};
use std::time::Duration;

/// How long a purge waits for older transactions.
const READER_WAIT: Duration = Duration::from_millis(250);
const VACUUM_TIMEOUT: Duration = Duration::from_secs(600);

/// Truncation would block writers.
const VACUUM: &str = "vacuum (index_cleanup true, truncate false) \
    ledgers, events, docs, blobs, blob_chunks, summaries, previews, \
    commands, links, guests, sessions, uploads, tokens, shared_values";

/// Must not commit before the deletion that it refers to.
pub(crate) fn schedule() -> Statement {
    sql("schedule a purge", "insert into pending_purges default values")
}

/// Erases a blob's metadata and marks its uploads for deletion. Returns their IDs.
pub(crate) fn hide_blob(ledger: &LedgerId, blob: &BlobId) -> Statement {
    sql(
        "remove a blob",
        "update blobs set metadata = null, started_at = '-infinity' \
         where ledger_id = $1 and body_id = $2 returning upload_id",
    )
    .bind(&ledger.0)
    .bind(&blob.0)
}

/// Like [`hide_blob`], for all blobs of a ledger.
pub(crate) fn hide_all_blobs(ledger: &LedgerId) -> Statement {
    sql(
        "remove the blobs of an incident",
        "update blobs set metadata = null, started_at = '-infinity' \
         where ledger_id = $1 returning upload_id",
    )
    .bind(&ledger.0)
}

/// Marks a ledger's unfinished uploads for deletion, which also keeps them from finishing.
pub(crate) fn hide_unfinished_blobs(ledger: &LedgerId) -> Statement {
    sql(
        "remove unfinished blobs",
        "update blobs set started_at = '-infinity' where ledger_id = $1 and metadata is null",
    )
    .bind(&ledger.0)
}

/// Returns `false` while a transaction can still see the old rows.
pub(super) async fn run(store: &PostgresStore) -> Result<bool, StoreError> {
    let (attempted, database) = ("vacuum redacted content", &store.database);
    let pending: Vec<(i64,)> =
        sql(attempted, "select id from pending_purges").fetch_all(database).await?;
    if pending.is_empty() {
        return Ok(true);
    }
    if has_older_reader(database).await? {
        tokio::time::sleep(READER_WAIT).await;
        if has_older_reader(database).await? {
            return Ok(false);
        }
    }
    let mut connection = connection::connect(&store.pool.connect_options()).await?;
    let vacuum = async move {
        connection.execute(VACUUM).await?;
        connection.close().await
    };
    within(VACUUM_TIMEOUT, vacuum).await.map_err(StoreError::database(attempted))?;
    sql(attempted, "delete from pending_purges where id = any($1)")
        .bind(super::column(&pending, |(id,)| *id))
        .execute(database)
        .await?;
    Ok(true)
}

async fn has_older_reader(database: &Database) -> Result<bool, StoreError> {
    let select = sql(
        "look for long transactions",
        "select exists ( \
             select from pg_stat_activity, pending_purges \
             where datname = current_database() and pid <> pg_backend_pid() \
                 and pid not in (select pid from pg_stat_progress_vacuum) \
                 and greatest(age(backend_xmin), age(backend_xid)) >= age(pending_purges.xmin))",
    );
    select.fetch_one(database).await.map(|(found,)| found)
}
