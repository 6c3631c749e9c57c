//! `inquest backup`.

use super::DONE;
use super::problem::Problem;
use clap::Args;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use store::{DataFolder, Ledgers, SqliteStore, StoreError};
use tar::{Builder, Header};
use tempfile::NamedTempFile;

/// How often a backup is started before redactions make it give up.
const ATTEMPTS: u32 = 10;

/// Write everything to one file, also beside a running server.
///
/// The file is a tar archive of a whole data folder: the database as it was at one moment, and every body of evidence. It holds
/// what the incidents are about, and hashes of passwords: keep it as safe as the folder. A redaction does not reach into it.
///
/// To restore, unpack it into a new folder and serve that.
#[derive(Args)]
#[command(after_help = "\
Examples:
  inquest backup inquest.tar --data ./inquest-data
  mkdir restored && tar -xf inquest.tar -C restored && inquest serve --data ./restored

Exit codes: 0 written, 1 not written; the reason is on standard error, and no part of a file is left.")]
pub(super) struct Arguments {
    /// File to write; it must not be there yet
    file: PathBuf,
    /// Data folder
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
}

pub(super) async fn run(arguments: Arguments) -> Result<u8, Problem> {
    let file = &arguments.file;
    let what = format!("could not back {} up to {}", arguments.data.display(), file.display());
    if file.exists() {
        return Err(Problem::because(what, "the file is there already", "Name a new file, or move the old one away."));
    }
    let folder = DataFolder::existing(&arguments.data).map_err(|error| Problem::of_data(&what, &error))?;
    let store = SqliteStore::open(&folder).await.map_err(|error| Problem::of_data(&what, &error))?;
    let written = back_up(&store, &folder, file).await;
    store.close().await;
    let bodies = written.map_err(|error| match &error {
        BackupError::Store(error) => Problem::of_data(what, error),
        BackupError::Io(error) => Problem::new(what, error, "Check the rights on that folder and the space left on its disk."),
        BackupError::Interrupted => Problem::new(what, &error, "Try again when the redactions are done."),
    })?;
    println!("{}: the database and {bodies} bodies", file.display());
    Ok(DONE)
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

/// Writes the backup and returns the number of bodies in it. Only a complete archive gets the file's name.
async fn back_up(store: &SqliteStore, folder: &DataFolder, file: &Path) -> Result<u64, BackupError> {
    // Temporary files go next to the final one, because a rename cannot cross file systems.
    let beside = file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    for _ in 0..ATTEMPTS {
        let redactions = store.count_redactions().await?;
        let scratch = tempfile::Builder::new().prefix(".inquest-backup-").tempdir_in(beside)?;
        let snapshot = scratch.path().join("inquest.db");
        store.copy_to(&snapshot).await?;
        // Bodies are copied second: each was on disk before the event that names it.
        let (archive, bodies) = write_archive(&snapshot, &folder.bodies(), beside)?;
        // A snapshot from before a redaction contains the secret, and may name bodies that have been deleted.
        if store.count_redactions().await? == redactions {
            archive.persist_noclobber(file).map_err(|error| error.error)?;
            File::open(beside)?.sync_all()?;
            return Ok(bodies);
        }
        eprintln!("A redaction was recorded during the backup; starting again.");
    }
    Err(BackupError::Interrupted)
}

/// Returns the archive, synced to disk, and the number of bodies in it.
fn write_archive(database: &Path, bodies: &Path, beside: &Path) -> io::Result<(NamedTempFile, u64)> {
    let mut archive = Builder::new(NamedTempFile::new_in(beside)?);
    append(&mut archive, database, Path::new("inquest.db"))?;
    let mut count = 0;
    for ledger in entries(bodies)?.iter().filter(|ledger| ledger.is_dir()) {
        for body in entries(ledger)? {
            // What has another ending is being written just now, and named by no event.
            if !matches!(body.extension().and_then(|ending| ending.to_str()), Some("zst" | "json")) {
                continue;
            }
            let inside = Path::new("bodies").join(ledger.file_name().unwrap_or_default()).join(body.file_name().unwrap_or_default());
            match append(&mut archive, &body, &inside) {
                // Deleted since the listing: either no event names it, or the caller sees the redaction.
                Err(error) if error.kind() == io::ErrorKind::NotFound && !body.is_symlink() => continue,
                appended => appended?,
            }
            count += u64::from(body.extension().is_some_and(|ending| ending == "zst"));
        }
    }
    let mut written = archive.into_inner()?;
    written.flush()?;
    written.as_file().sync_all()?;
    Ok((written, count))
}

/// Adds a file readable by its owner only, and nothing else about the machine it comes from.
fn append(archive: &mut Builder<NamedTempFile>, from: &Path, inside: &Path) -> io::Result<()> {
    let file = File::open(from)?;
    let mut header = Header::new_gnu();
    header.set_size(file.metadata()?.len());
    header.set_mode(0o600);
    header.set_cksum();
    archive.append_data(&mut header, inside, file)
}

/// The entries of a folder in order; none if it is not there.
fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let listed = match fs::read_dir(folder) {
        Ok(listed) => listed,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(error),
    };
    let mut paths = listed.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
