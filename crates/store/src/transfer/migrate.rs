//! Copies a SQLite installation to Postgres.
//!
//! Blobs go first and are invisible until the rows follow in one transaction. An interruption
//! therefore leaves either no rows or all of them, and a second run can continue from both.

use super::schema::Schema;
use super::tables::Snapshot;
use super::{Progress, TransferError, VerifiedLedger, copy_blobs, verify_all};
use crate::sql::sql;
use crate::{DataFolder, Location, Storage, StoreError};
use std::path::Path;

/// Copies a data folder to a Postgres database, and returns the ledgers as verified there.
///
/// # Errors
/// Fails before copying if the folder is damaged or being served, or if the target has other data.
pub async fn migrate(
    folder: &Path,
    target: &Location,
    progress: Progress<'_>,
) -> Result<Vec<VerifiedLedger>, TransferError> {
    // Before opening, which could upgrade the schema under a running server.
    let _lock = DataFolder::existing(folder)?.lock()?;
    let target = Storage::open(target).await?;
    let source = Storage::open_existing(&Location::folder(folder)).await?;
    let migrated = async {
        copy(&source, &target, progress).await?;
        build_search_index(&target, progress).await?;
        verify_all(&target, "Verifying the copy", progress).await
    }
    .await;
    source.close().await;
    target.close().await;
    migrated
}

async fn copy(
    source: &Storage,
    target: &Storage,
    progress: Progress<'_>,
) -> Result<(), TransferError> {
    let tables = Schema::load(target).await?.tables;
    let mut reader = Snapshot::begin(source, &tables).await?;
    // Without a lock, so that naming a database in use by mistake does not stall its servers.
    let existing = Snapshot::begin(target, &[]).await?.compute_checksum(&tables).await?;
    let occupied = || TransferError::Occupied("the database".to_owned());
    if !existing.is_empty() && existing != reader.compute_checksum(&tables).await? {
        return Err(occupied());
    }
    let ledgers = verify_all(source, "Verifying the original", progress).await?;
    for (index, VerifiedLedger { row, report }) in ledgers.iter().enumerate() {
        copy_blobs(source, target, &row.ledger, report).await?;
        progress("Copying evidence", index + 1, ledgers.len());
    }
    if existing.is_empty() {
        let mut writer = Snapshot::begin(target, &tables).await?;
        if !writer.compute_checksum(&tables).await?.is_empty() {
            return Err(occupied());
        }
        reader.copy_to(&mut writer, &tables, progress).await?;
        writer.commit().await?;
    }
    Ok(())
}

async fn build_search_index(target: &Storage, progress: Progress<'_>) -> Result<(), StoreError> {
    let rows = target.ledgers().list_ledgers().await?;
    for (index, row) in rows.iter().enumerate() {
        target.ledgers().reindex(&row.ledger).await?;
        progress("Building the search index", index + 1, rows.len());
    }
    let analyze = sql("update the planner's statistics", "analyze ledgers, events, commands, docs");
    analyze.execute(target.database()).await.map(drop)
}
