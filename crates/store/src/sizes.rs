//! Measures what each ledger stores.

use crate::StoreError;
use crate::sql::{Database, sql};
use ledger::id::LedgerId;
use std::collections::HashMap;

pub(crate) async fn measure_events(
    database: &Database,
) -> Result<HashMap<LedgerId, u64>, StoreError> {
    let text = "select ledger_id, coalesce(sum(length(body)), 0) from events group by ledger_id";
    select_sizes(database, text).await
}

/// Only for SQLite.
pub(crate) async fn measure_small_blobs(
    database: &Database,
) -> Result<HashMap<LedgerId, u64>, StoreError> {
    let text = "select ledger_id, sum(length(bytes)) from small_blobs group by ledger_id";
    select_sizes(database, text).await
}

/// Only for Postgres. A blob in a bucket that has no `stored_bytes` counts with its uncompressed size.
pub(crate) async fn measure_shared_blobs(
    database: &Database,
) -> Result<HashMap<LedgerId, u64>, StoreError> {
    let text = r#"select ledger_id, sum(coalesce(
            stored_bytes,
            (select sum(length(bytes)) from blob_chunks where upload_id = blobs.upload_id),
            substring(metadata from '"size_bytes":([0-9]+)')::bigint,
            0))::bigint
        from blobs group by ledger_id"#;
    select_sizes(database, text).await
}

/// Runs a statement that selects ledger IDs and sizes in bytes.
async fn select_sizes(
    database: &Database,
    text: &'static str,
) -> Result<HashMap<LedgerId, u64>, StoreError> {
    let rows: Vec<(String, i64)> = sql("measure the incidents", text).fetch_all(database).await?;
    Ok(rows.into_iter().map(|(ledger, bytes)| (LedgerId(ledger), bytes.unsigned_abs())).collect())
}
