//! The temporary folders of backups and restores. They hold incident data that no redaction reaches.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use uuid::Uuid;

const PREFIX: &str = ".inquest-scratch-";
/// The file that the folder's process keeps locked. The lock ends even if that process is killed.
const LOCK: &str = "in-use";

/// A folder that only this user can read, and that is removed on drop.
pub(super) struct Scratch {
    path: PathBuf,
    /// Taken only on drop.
    lock: Option<File>,
}

impl Scratch {
    /// First removes the folders that killed processes have left in `parent`.
    pub fn create(parent: &Path) -> io::Result<Self> {
        remove_abandoned(parent);
        // The folder gets its name only once it is locked, so that it never looks abandoned.
        let mut unnamed = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(parent)?;
        let lock = File::create_new(unnamed.path().join(LOCK))?;
        // On a file system without locks, no other process can take this one either.
        drop(lock.lock());
        let path = unnamed.path().with_file_name(format!("{PREFIX}{}", Uuid::now_v7()));
        fs::rename(unnamed.path(), &path)?;
        unnamed.disable_cleanup(true);
        Ok(Self { path, lock: Some(lock) })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // NFS cannot remove a folder while one of its files is open.
        drop(self.lock.take());
        drop(fs::remove_dir_all(&self.path));
    }
}

/// Ignores failures, because a shared folder such as /tmp can hold those of other users.
fn remove_abandoned(parent: &Path) {
    for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
        let is_scratch = entry.file_name().to_string_lossy().starts_with(PREFIX)
            && entry.file_type().is_ok_and(|kind| kind.is_dir());
        if is_scratch && is_abandoned(&entry.path()) {
            drop(fs::remove_dir_all(entry.path()));
        }
    }
}

fn is_abandoned(folder: &Path) -> bool {
    match File::open(folder.join(LOCK)) {
        Ok(lock) => lock.try_lock_shared().is_ok(),
        // A folder that is in use has a lock.
        Err(error) => error.kind() == io::ErrorKind::NotFound,
    }
}
