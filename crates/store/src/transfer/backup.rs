//! Backs up an installation while servers keep writing to it.

use super::archive::{ArchiveContents, pack};
use super::schema::Schema;
use super::tables::Snapshot;
use super::{
    Progress, TransferError, check_all, copy_blobs, create_scratch_folder, list_complete_ledgers,
};
use crate::blobs::local::count_rows;
use crate::integrity::check_chain;
use crate::sql::sql;
use crate::{DataFolder, Location, Storage, StoreError};
use std::fs::File;
use std::path::Path;
use tempfile::NamedTempFile;

/// A concurrent redaction or deletion restarts the backup, up to this many attempts in total.
const ATTEMPTS: usize = 10;
const VERIFYING: &str = "Verifying incidents";

#[non_exhaustive]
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
        let removals = count_removals(storage).await?;
        let scratch = create_scratch_folder(parent)?;
        let archive = NamedTempFile::new_in(&scratch)?;
        let written =
            write_archive(storage, folder, scratch.path(), archive.as_file(), progress).await;
        // A snapshot from before a redaction contains the secret, and may name deleted blobs.
        if count_removals(storage).await? == removals {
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

async fn count_removals(storage: &Storage) -> Result<(i64, i64), StoreError> {
    sql("count the redactions and deletions", "select count(*), (select count(*) from deletions) from events where kind = 'text.redacted'")
        .fetch_one(storage.database())
        .await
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
    let mut small_blobs = 0;
    let (_, damage) = if let Some(sqlite) = storage.sqlite() {
        small_blobs = count_rows(storage.database()).await?;
        sqlite.copy_to(&snapshot.database()).await?;
        check_all(storage, VERIFYING, progress).await?
    } else {
        let copy = Storage::open(&Location::folder(scratch)).await?;
        let checked = async {
            copy_from_postgres(storage, &copy, progress).await?;
            check_all(&copy, VERIFYING, progress).await.map_err(TransferError::from)
        }
        .await;
        copy.close().await;
        checked?
    };
    let blob_folder = storage.folder().unwrap_or(&snapshot).blobs();
    let mut contents = pack(archive, &snapshot.database(), &blob_folder, folder)?;
    contents.bodies += small_blobs;
    Ok(Backup { contents, damage })
}

async fn copy_from_postgres(
    source: &Storage,
    target: &Storage,
    progress: Progress<'_>,
) -> Result<(), TransferError> {
    let Schema { mut tables, search_index } = Schema::load(source).await?;
    tables.push(search_index);
    let mut writer = Snapshot::begin(target, &tables).await?;
    Snapshot::begin(source, &[]).await?.copy_to(&mut writer, &tables, progress).await?;
    writer.commit().await?;
    // The archive takes only the main file, so the write-ahead log must be empty.
    sql("finish the snapshot", "pragma wal_checkpoint(truncate)")
        .execute(target.database())
        .await?;

    let rows = list_complete_ledgers(target).await?;
    for (index, row) in rows.iter().enumerate() {
        let report = check_chain(&*target.ledgers(), &row.ledger).await?;
        copy_blobs(source, target, &row.ledger, &report).await?;
        progress("Copying evidence", index + 1, rows.len());
    }
    Ok(())
}
