//! A file that keeps disk space for redactions and deletions, which must write to the database
//! before they can free anything.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

pub(crate) const FILE_NAME: &str = "reserve";

const BLOCK_BYTES: usize = 256 * 1024;
const STEP_BYTES: u64 = 4 * 1024 * 1024;
const MAX_BYTES: u64 = 256 * 1024 * 1024;

/// Keeps every process from filling the reserve until it is dropped.
pub(crate) struct Released {
    _lock: File,
}

/// Grows the reserve as far as the disk allows. A transaction can write every page of the database
/// to its log, so the reserve is a little larger than the database.
pub(crate) fn fill(path: &Path, database: &Path) -> io::Result<()> {
    let wanted = fs::metadata(database)?.len().next_multiple_of(STEP_BYTES) + STEP_BYTES;
    let wanted = wanted.min(MAX_BYTES);
    let mut file = OpenOptions::new().create(true).append(true).mode(0o600).open(path)?;
    if file.metadata()?.len() >= wanted || file.try_lock().is_err() {
        return Ok(());
    }
    // A file system with compression would store zeros in no space.
    let mut block = vec![0; BLOCK_BYTES];
    getrandom::fill(&mut block).map_err(|error| io::Error::other(error.to_string()))?;
    while file.metadata()?.len() < wanted {
        file.write_all(&block)?;
    }
    Ok(())
}

pub(crate) fn release(path: &Path) -> io::Result<Released> {
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    file.lock_shared()?;
    file.set_len(0)?;
    // Some file systems reuse the blocks only after their journal is written.
    file.sync_all()?;
    Ok(Released { _lock: file })
}
