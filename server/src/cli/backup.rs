//! `inquest backup`.

use super::EXIT_SUCCESS;
use super::error::CliError;
use clap::Args;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use store::{DataFolder, Ledgers, SqliteStore, StoreError};
use tar::{Builder, Header};
use tempfile::NamedTempFile;

/// A concurrent redaction restarts the backup, up to this many attempts in total.
const ATTEMPTS: u32 = 10;

/// Back up the data folder to one file. Safe while a server is running.
///
/// The file is a tar archive of a database snapshot and all evidence. It contains incident data and
/// password hashes, so protect it like the data folder. Later redactions do not affect it.
///
/// To restore, unpack it into a new folder and serve that.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest backup inquest.tar --data ./inquest-data
  mkdir restored && tar -xf inquest.tar -C restored && inquest serve --data ./restored

Exit codes: 0 written, 1 not written; the reason is on standard error, and no partial file remains.")]
pub(super) struct Arguments {
    /// File to write; must not exist
    file: PathBuf,
    /// Data folder
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, CliError> {
    let file = &arguments.file;
    let context = format!("could not back {} up to {}", arguments.data.display(), file.display());
    if file.exists() {
        return Err(CliError::with_cause(
            context,
            "the file already exists",
            "Name a new file, or move the old one away.",
        ));
    }
    let folder = DataFolder::existing(&arguments.data)
        .map_err(|error| CliError::from_store(&context, &error))?;
    let store =
        SqliteStore::open(&folder).await.map_err(|error| CliError::from_store(&context, &error))?;
    let written = back_up(&store, &folder, file).await;
    store.close().await;
    let bodies = written.map_err(|error| match &error {
        BackupError::Store(error) => CliError::from_store(context, error),
        BackupError::Io(error) => CliError::new(
            context,
            error,
            "Check the permissions of that folder and the space left on its disk.",
        ),
        BackupError::Interrupted => {
            CliError::new(context, &error, "Try again when the redactions are done.")
        }
    })?;
    println!("{}: the database and {bodies} bodies", file.display());
    Ok(EXIT_SUCCESS)
}

#[derive(Debug, thiserror::Error)]
enum BackupError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("a redaction interrupted each of {ATTEMPTS} attempts")]
    Interrupted,
}

/// Writes the backup and returns the number of bodies in it. Only a complete archive gets the
/// file's name.
async fn back_up(
    store: &SqliteStore,
    folder: &DataFolder,
    file: &Path,
) -> Result<u64, BackupError> {
    // Temporary files go next to the final one, because a rename cannot cross file systems.
    let target_dir =
        file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    for _ in 0..ATTEMPTS {
        let redactions = store.count_redactions().await?;
        let scratch = tempfile::Builder::new().prefix(".inquest-backup-").tempdir_in(target_dir)?;
        let snapshot = scratch.path().join("inquest.db");
        store.copy_to(&snapshot).await?;
        // Bodies are copied second: each was on disk before the event that names it.
        let (archive, bodies) = write_archive(&snapshot, &folder.bodies(), target_dir)?;
        // A snapshot from before a redaction contains the secret, and may name bodies that have
        // been deleted.
        if store.count_redactions().await? == redactions {
            archive.persist_noclobber(file).map_err(|error| error.error)?;
            File::open(target_dir)?.sync_all()?;
            return Ok(bodies);
        }
        eprintln!("A redaction was recorded during the backup; starting again.");
    }
    Err(BackupError::Interrupted)
}

/// Returns the archive, synced to disk, and the number of bodies in it.
fn write_archive(
    database: &Path,
    bodies: &Path,
    target_dir: &Path,
) -> io::Result<(NamedTempFile, u64)> {
    let mut archive = Builder::new(NamedTempFile::new_in(target_dir)?);
    append(&mut archive, database, Path::new("inquest.db"))?;
    let mut count = 0;
    for ledger in list_folder(bodies)?.iter().filter(|ledger| ledger.is_dir()) {
        for body in list_folder(ledger)? {
            // Other extensions belong to unfinished writes, which no event references yet.
            if !matches!(
                body.extension().and_then(|extension| extension.to_str()),
                Some("zst" | "json")
            ) {
                continue;
            }
            let archive_path = Path::new("bodies")
                .join(ledger.file_name().unwrap_or_default())
                .join(body.file_name().unwrap_or_default());
            match append(&mut archive, &body, &archive_path) {
                // Deleted since the listing: either no event names it, or the caller sees the
                // redaction.
                Err(error) if error.kind() == io::ErrorKind::NotFound && !body.is_symlink() => {
                    continue;
                }
                appended => appended?,
            }
            count += u64::from(body.extension().is_some_and(|extension| extension == "zst"));
        }
    }
    let mut written = archive.into_inner()?;
    written.flush()?;
    written.as_file().sync_all()?;
    Ok((written, count))
}

/// Adds a file with mode 0600 and without its owner or timestamps.
fn append(
    archive: &mut Builder<NamedTempFile>,
    from: &Path,
    archive_path: &Path,
) -> io::Result<()> {
    let file = File::open(from)?;
    let mut header = Header::new_gnu();
    header.set_size(file.metadata()?.len());
    header.set_mode(0o600);
    header.set_cksum();
    archive.append_data(&mut header, archive_path, file)
}

/// Returns sorted paths; a missing folder counts as empty.
fn list_folder(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let listed = match fs::read_dir(folder) {
        Ok(listed) => listed,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(error),
    };
    let mut paths = listed.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
