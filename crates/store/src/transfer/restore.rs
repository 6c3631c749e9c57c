//! Restores a backup. It is unpacked and verified in a scratch folder before the target gets data.

use super::archive::{BLOBS, DATABASE, list_definitions, list_folder, unpack};
use super::scratch::Scratch;
use super::{Progress, TransferError, VerifiedLedger, migrate, verify_all};
use crate::{DataFolder, Location, Storage, migrations};
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

/// The database is moved last, because it is what makes a folder a data folder.
const DATA_FILES: [&str; 3] = [BLOBS, "inquest.db-wal", DATABASE];

pub struct Restored {
    pub ledgers: Vec<VerifiedLedger>,
    /// The number of playbooks and trap files in the backup.
    pub definitions: usize,
}

/// Restores a backup to a folder without Inquest data, which is created if necessary.
pub async fn restore_to_folder(
    file: &Path,
    folder: &Path,
    progress: Progress<'_>,
) -> Result<Restored, TransferError> {
    check_vacant(folder)?;
    // On the target's file system, so that the files can be renamed into place.
    let parent = folder.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    let scratch = stage(file, parent).await?;
    let definitions = Definitions::plan(scratch.path(), folder)?;
    let storage = Storage::open_existing(&Location::folder(scratch.path())).await?;
    let verified = verify_all(&storage, "Verifying the backup", progress).await;
    storage.close().await;
    let ledgers = verified?;

    sync_tree(scratch.path())?;
    let _lock = DataFolder::create(folder)?.lock()?;
    check_vacant(folder)?;
    definitions.install(folder)?;
    for name in DATA_FILES.iter().filter(|name| scratch.path().join(name).exists()) {
        fs::rename(scratch.path().join(name), folder.join(name))?;
    }
    File::open(folder)?.sync_all()?;
    Ok(Restored { ledgers, definitions: definitions.total })
}

/// Restores a backup to an empty Postgres database, and its playbooks and trap files to `folder`.
pub async fn restore_to_postgres(
    file: &Path,
    target: &Location,
    folder: &Path,
    progress: Progress<'_>,
) -> Result<Restored, TransferError> {
    let scratch = stage(file, &std::env::temp_dir()).await?;
    let definitions = Definitions::plan(scratch.path(), folder)?;
    let ledgers = migrate(scratch.path(), target, progress).await?;
    definitions.install(folder)?;
    Ok(Restored { ledgers, definitions: definitions.total })
}

fn check_vacant(folder: &Path) -> Result<(), TransferError> {
    if DATA_FILES.iter().any(|name| folder.join(name).symlink_metadata().is_ok()) {
        return Err(TransferError::Occupied(folder.display().to_string()));
    }
    Ok(())
}

/// Unpacks a backup, and migrates it to the current schema.
async fn stage(file: &Path, parent: &Path) -> Result<Scratch, TransferError> {
    let scratch = Scratch::create(parent)?;
    unpack(file, scratch.path())?;
    let verdict = check_database(&scratch.path().join(DATABASE)).await;
    let verdict = verdict.unwrap_or_else(|error| error.to_string());
    if verdict != "ok" {
        return Err(TransferError::InvalidArchive(format!("{DATABASE} is damaged ({verdict})")));
    }
    let folder = DataFolder::existing(scratch.path())?;
    Storage::open_scratch(&folder, folder.blobs(), migrations::LATEST).await?.close().await;
    Ok(scratch)
}

/// Returns "ok", or the first problem that SQLite finds.
async fn check_database(path: &Path) -> sqlx::Result<String> {
    let mut connection = SqliteConnectOptions::new().filename(path).connect().await?;
    // An empty file or another program's database would pass the integrity check.
    sqlx::query("select count(*) from ledgers").execute(&mut connection).await?;
    let verdict = sqlx::query_scalar("pragma integrity_check(1)").fetch_one(&mut connection).await;
    connection.close().await?;
    verdict
}

fn sync_tree(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        list_folder(path)?.iter().try_for_each(|child| sync_tree(child))?;
    }
    File::open(path)?.sync_all()
}

struct Definitions {
    total: usize,
    /// The path and content of each file that the target lacks.
    missing: Vec<(PathBuf, Vec<u8>)>,
}

impl Definitions {
    /// Fails if `folder` has a different file under one of the names.
    fn plan(scratch: &Path, folder: &Path) -> Result<Self, TransferError> {
        let sources = list_definitions(scratch)?;
        let mut missing = Vec::new();
        for (kind, source) in &sources {
            let target = folder.join(kind).join(source.file_name().unwrap_or_default());
            let content = fs::read(source)?;
            if !target.exists() {
                missing.push((target, content));
            } else if fs::read(&target)? != content {
                return Err(TransferError::Occupied(target.display().to_string()));
            }
        }
        Ok(Self { total: sources.len(), missing })
    }

    fn install(&self, folder: &Path) -> io::Result<()> {
        for (path, content) in &self.missing {
            let parent = path.parent().unwrap_or(folder);
            fs::create_dir_all(parent)?;
            let mut file = NamedTempFile::new_in(parent)?;
            file.write_all(content)?;
            file.as_file().sync_all()?;
            file.persist_noclobber(path)?;
        }
        Ok(())
    }
}
