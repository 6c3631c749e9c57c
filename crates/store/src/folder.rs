//! The data folder: `inquest.db`, `bodies/`, `lock` and `reserve`. Only its owner can read it.

use crate::reserve::{self, Released};
use crate::{StoreError, is_disk_full};
use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::io::Write;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

/// Enough space for a large event and its search index entries.
const PROBE_BYTES: usize = 256 * 1024;

#[derive(Clone, Debug)]
pub struct DataFolder {
    root: PathBuf,
}

/// An exclusive lock held by the serving process. Released on drop or when the process exits.
#[derive(Debug)]
pub struct WriterLock {
    #[expect(dead_code, reason = "releases the lock on drop")]
    handle: LockHandle,
}

#[derive(Debug)]
enum LockHandle {
    File(#[expect(dead_code, reason = "the lock lives as long as the open file")] File),
    Connection(
        #[expect(dead_code, reason = "the lock lives as long as the connection")]
        sqlx::PgConnection,
    ),
}

impl DataFolder {
    /// Creates the folder if it does not exist.
    pub fn create(root: &Path) -> Result<Self, StoreError> {
        let failed = |source| StoreError::Folder {
            attempted: "create the data folder",
            path: root.to_owned(),
            source,
        };
        DirBuilder::new().recursive(true).mode(0o700).create(root).map_err(failed)?;
        Ok(Self { root: root.to_owned() })
    }

    /// Requires an existing database, so that a mistyped path does not create an empty store.
    pub fn existing(root: &Path) -> Result<Self, StoreError> {
        let folder = Self { root: root.to_owned() };
        if folder.database().is_file() {
            Ok(folder)
        } else {
            Err(StoreError::NoData { path: root.to_owned() })
        }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }

    pub fn database(&self) -> PathBuf {
        self.root.join("inquest.db")
    }

    pub fn blobs(&self) -> PathBuf {
        self.root.join("bodies")
    }

    /// Writes and discards a file. Unlike a free-space figure, this also detects quotas and
    /// read-only mounts.
    pub(super) async fn check_writable(&self) -> Result<(), StoreError> {
        let root = self.root.clone();
        let probe = tokio::task::spawn_blocking(move || {
            tempfile::tempfile_in(root)?.write_all(&vec![1; PROBE_BYTES])
        });
        let written = probe.await.unwrap_or_else(|error| Err(error.into()));
        written.map_err(|source| StoreError::Folder {
            attempted: "write to",
            path: self.root.clone(),
            source,
        })
    }

    /// If the disk is full, frees the reserved space until the result is dropped, so that the
    /// database can be opened.
    pub async fn free_space_if_full(&self) -> impl Send + use<> {
        let is_full = self.check_writable().await.is_err_and(|error| is_disk_full(&error));
        if is_full { self.release_reserve().await } else { None }
    }

    /// Returns `None` if there is no reserve.
    pub(super) async fn release_reserve(&self) -> Option<Released> {
        let path = self.root.join(reserve::FILE_NAME);
        tokio::task::spawn_blocking(move || reserve::release(&path)).await.ok()?.ok()
    }

    pub(super) async fn fill_reserve(&self) -> Result<(), StoreError> {
        let (path, database) = (self.root.join(reserve::FILE_NAME), self.database());
        let fill = tokio::task::spawn_blocking(move || reserve::fill(&path, &database));
        let filled = fill.await.unwrap_or_else(|error| Err(error.into()));
        filled.map_err(|source| StoreError::Folder {
            attempted: "reserve space in",
            path: self.root.clone(),
            source,
        })
    }

    pub(super) fn lock(&self) -> Result<WriterLock, StoreError> {
        let path = self.root.join("lock");
        let failed = |source| StoreError::Folder { attempted: "lock", path: path.clone(), source };
        let file = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .mode(0o600)
            .open(&path)
            .map_err(failed)?;
        match file.try_lock() {
            Ok(()) => Ok(WriterLock { handle: LockHandle::File(file) }),
            Err(TryLockError::WouldBlock) => {
                Err(StoreError::InUse { data: self.root.display().to_string() })
            }
            Err(TryLockError::Error(error)) => Err(failed(error)),
        }
    }
}

impl WriterLock {
    pub(super) fn from_connection(connection: sqlx::PgConnection) -> Self {
        Self { handle: LockHandle::Connection(connection) }
    }
}
