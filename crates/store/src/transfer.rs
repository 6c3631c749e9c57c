//! Copies whole installations: migration to Postgres, backup and restore.
//!
//! A backup is always an archive of a SQLite data folder. Backing up Postgres therefore copies it
//! to a temporary folder first, and restoring to Postgres migrates the unpacked folder.

mod archive;
mod backup;
mod migrate;
mod restore;
mod schema;
mod scratch;
mod tables;

pub use archive::ArchiveContents;
pub use backup::{Backup, back_up};
pub use migrate::migrate;
pub use restore::{Restored, restore_to_folder, restore_to_postgres};

use crate::blobs::{BlobError, BlobIdentity};
use crate::bundle::is_being_imported;
use crate::integrity::{Report, check_ledger};
use crate::{LedgerRow, Storage, StoreError};
use futures::{StreamExt, TryStreamExt, stream};
use ledger::id::{LedgerId, Slug};
use ledger::model::event::BlobRef;
use std::io;

/// Copying a small blob is mostly waiting for a commit or for S3.
const CONCURRENT_BLOBS: usize = 4;

#[derive(Debug, thiserror::Error)]
pub enum TransferError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Blob(#[from] BlobError),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("{0} already contains other data")]
    Occupied(String),
    #[error("the file is not a complete Inquest backup: {0}")]
    InvalidArchive(String),
    #[error("the backup has format {found}, and this version of Inquest reads up to {supported}")]
    NewerFormat { found: u32, supported: u32 },
    #[error("{slug} is damaged: {problem}")]
    Damaged { slug: Slug, problem: String },
    #[error("the copied rows differ from the original")]
    Mismatch,
    #[error("a redaction or deletion interrupted each of {0} attempts")]
    Interrupted(usize),
}

/// Receives the name of a step, and how many of how many units are done.
pub type Progress<'a> = &'a (dyn Fn(&str, usize, usize) + Sync);

/// A ledger whose hash chain and blobs are intact.
pub struct VerifiedLedger {
    pub row: LedgerRow,
    pub report: Report,
}

async fn verify_all(
    storage: &Storage,
    step: &str,
    progress: Progress<'_>,
) -> Result<Vec<VerifiedLedger>, TransferError> {
    let (verified, damage) = check_all(storage, step, progress).await?;
    damage.into_iter().next().map_or(Ok(verified), Err)
}

/// Returns the intact ledgers, and the first problem of each other one.
async fn check_all(
    storage: &Storage,
    step: &str,
    progress: Progress<'_>,
) -> Result<(Vec<VerifiedLedger>, Vec<TransferError>), StoreError> {
    let rows = list_complete_ledgers(storage).await?;
    let (total, mut verified, mut damage) = (rows.len(), Vec::new(), Vec::new());
    for (done, row) in (1..).zip(rows) {
        let report = check_ledger(storage, &row.ledger).await?;
        match report.problems.first().cloned() {
            Some(problem) => damage.push(TransferError::Damaged { slug: row.slug, problem }),
            None => verified.push(VerifiedLedger { row, report }),
        }
        progress(step, done, total);
    }
    Ok((verified, damage))
}

/// An unfinished import can lack the redaction that explains its erased events. Its rows are still
/// copied, and repeating the import writes its blobs again.
async fn list_complete_ledgers(storage: &Storage) -> Result<Vec<LedgerRow>, StoreError> {
    let mut rows = storage.ledgers().list_ledgers().await?;
    rows.retain(|row| !is_being_imported(&row.slug));
    Ok(rows)
}

/// Continues an interrupted copy: keeps intact blobs, and removes those redacted since. Skips
/// missing and damaged ones, so the caller must check the target afterwards.
async fn copy_blobs(
    source: &Storage,
    target: &Storage,
    ledger: &LedgerId,
    report: &Report,
) -> Result<(), TransferError> {
    for blob in &report.redacted_blobs {
        target.blobs().remove(ledger, blob).await?;
    }
    let copy = |raw| async move {
        match copy_blob(source, target, ledger, raw).await {
            Err(BlobError::Missing { .. } | BlobError::Damaged { .. }) => Ok(()),
            copied => copied,
        }
    };
    let blobs = stream::iter(report.live_blobs()).map(Ok);
    Ok(blobs.try_for_each_concurrent(CONCURRENT_BLOBS, copy).await?)
}

async fn copy_blob(
    source: &Storage,
    target: &Storage,
    ledger: &LedgerId,
    raw: &BlobRef,
) -> Result<(), BlobError> {
    let (source, target) = (source.blobs(), target.blobs());
    if target.check(ledger, raw).await.is_ok() {
        return Ok(());
    }
    let metadata = source.facts(ledger, &raw.body).await?;
    let mut salt = [0; 32];
    hex::decode_to_slice(&metadata.salt, &mut salt).map_err(|_| BlobError::Damaged {
        body: raw.body.clone(),
        what: "its salt is invalid".to_owned(),
    })?;
    let identity = BlobIdentity { body: raw.body.clone(), salt };
    let mut writer = target.begin_known(ledger, identity, &metadata.media_type).await?;
    let mut chunks = source.stream(ledger, &raw.body).await?.map_err(|error| {
        let path = raw.body.0.clone().into();
        error.downcast().unwrap_or_else(|source| BlobError::Io { attempted: "read", path, source })
    });
    while let Some(chunk) = chunks.try_next().await? {
        writer.write(&chunk).await?;
    }
    writer.finish(metadata.cut).await.map(drop)
}
