//! Backs up an installation while servers keep writing to it.
//!
//! The archive has the schema of its source, so that the release which wrote the data can restore it.

use super::archive::{ArchiveContents, pack};
use super::schema::Schema;
use super::scratch::Scratch;
use super::tables::Snapshot;
use super::{Progress, TransferError, check_all, copy_blobs, list_complete_ledgers};
use crate::blobs::local::count_rows;
use crate::deletion::count_removals;
use crate::integrity::check_chain;
use crate::sql::sql;
use crate::{DataFolder, Storage, migrations};
use std::fs::{self, File};
use std::path::Path;
use tempfile::NamedTempFile;

/// A concurrent redaction or deletion restarts the backup, up to this many attempts in total.
const ATTEMPTS: usize = 10;

pub struct Backup {
    pub contents: ArchiveContents,
    /// The first problem of each damaged ledger. If there is any, a restore refuses the archive.
    pub damage: Vec<TransferError>,
}

/// Writes a new archive, with the playbooks and traps of `folder`. Only a complete archive gets the
/// name `file`. Damage to one incident does not prevent the backup of the others.
pub async fn back_up(
    storage: &Storage,
    folder: &Path,
    file: &Path,
    progress: Progress<'_>,
) -> Result<Backup, TransferError> {
    // Temporary files go next to the final one, because a rename cannot cross file systems.
    let parent =
        file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    for attempt in 1..=ATTEMPTS {
        let removals = count_removals(storage.database()).await?;
        let scratch = Scratch::create(parent)?;
        let archive = NamedTempFile::new_in(scratch.path())?;
        let written =
            write_archive(storage, folder, scratch.path(), archive.as_file(), progress).await;
        // A snapshot from before a redaction contains the secret, and may name deleted blobs.
        if count_removals(storage.database()).await? == removals {
            let backup = written?;
            archive.as_file().sync_all()?;
            archive.persist_noclobber(file).map_err(|error| error.error)?;
            File::open(parent)?.sync_all()?;
            return Ok(backup);
        }
        progress("Attempts interrupted by a redaction or deletion", attempt, ATTEMPTS);
    }
    Err(TransferError::Interrupted(ATTEMPTS))
}

/// Reads the blobs after the rows: each blob was stored before the event that names it.
async fn write_archive(
    storage: &Storage,
    folder: &Path,
    scratch: &Path,
    archive: &File,
    progress: Progress<'_>,
) -> Result<Backup, TransferError> {
    let snapshot = DataFolder::create(scratch)?;
    let version = migrations::read_version(storage.database()).await?;
    match storage.sqlite() {
        Some(sqlite) => sqlite.copy_to(&snapshot.database()).await?,
        None => copy_rows(storage, &snapshot, version, progress).await?,
    }
    // Only the current schema can be read, so an earlier one is migrated in a second copy.
    let mut readable = snapshot.clone();
    if version < migrations::LATEST {
        readable = DataFolder::create(&scratch.join("migrated"))?;
        fs::copy(snapshot.database(), readable.database())?;
    }
    let blob_folder = storage.folder().unwrap_or(&snapshot).blobs();
    let copy = Storage::open_scratch(&readable, blob_folder.clone(), migrations::LATEST).await?;
    let checked = async {
        if storage.sqlite().is_none() {
            copy_evidence(storage, &copy, progress).await?;
        }
        let (_, damage) = check_all(&copy, "Verifying incidents", progress).await?;
        Ok::<_, TransferError>((damage, count_rows(copy.database()).await?))
    }
    .await;
    copy.close().await;
    let (damage, small_blobs) = checked?;
    let mut contents = pack(archive, &snapshot.database(), &blob_folder, folder)?;
    contents.bodies += small_blobs;
    Ok(Backup { contents, damage })
}

/// Creates the snapshot's database from one in Postgres, whose schema has `version`.
async fn copy_rows(
    source: &Storage,
    snapshot: &DataFolder,
    version: usize,
    progress: Progress<'_>,
) -> Result<(), TransferError> {
    let Schema { mut tables, search_index } = Schema::load(source).await?;
    tables.push(search_index);
    let target = Storage::open_scratch(snapshot, snapshot.blobs(), version).await?;
    let copied = async {
        let mut writer = Snapshot::begin(&target, &tables).await?;
        Snapshot::begin(source, &[]).await?.copy_to(&mut writer, &tables, progress).await?;
        writer.commit().await?;
        // The archive takes only the main file, so the write-ahead log must be empty.
        let checkpoint = sql("finish the snapshot", "pragma wal_checkpoint(truncate)");
        checkpoint.execute(target.database()).await.map(drop).map_err(TransferError::from)
    }
    .await;
    target.close().await;
    copied
}

async fn copy_evidence(
    source: &Storage,
    target: &Storage,
    progress: Progress<'_>,
) -> Result<(), TransferError> {
    let rows = list_complete_ledgers(target).await?;
    for (index, row) in rows.iter().enumerate() {
        let report = check_chain(&*target.ledgers(), &row.ledger).await?;
        copy_blobs(source, target, &row.ledger, &report).await?;
        progress("Copying evidence", index + 1, rows.len());
    }
    Ok(())
}
