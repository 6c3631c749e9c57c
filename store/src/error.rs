//! What a store could not do.

use ledger::id::LedgerId;
use std::error::Error;
use std::io;
use std::path::PathBuf;

/// Why the store could not do something. What the database or the system said is the source, not part of the text.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The database refused or could not be reached.
    #[error("could not {attempted}")]
    Database {
        /// What was attempted, as a verb and its object.
        attempted: &'static str,
        /// What the database said.
        source: sqlx::Error,
    },
    /// The tables could not be brought to this version.
    #[error("could not bring the tables of {database} to the version of this program")]
    Migrate {
        /// Which database; never with its password.
        database: String,
        /// What stood in the way.
        source: sqlx::migrate::MigrateError,
    },
    /// The file system refused.
    #[error("could not {attempted} {}", path.display())]
    Folder {
        /// What was attempted, as a verb.
        attempted: &'static str,
        /// On which file or folder.
        path: PathBuf,
        /// What the system said.
        source: io::Error,
    },
    /// The folder holds no data.
    #[error("{} holds no data of this program; name the folder that `inquest serve --data` uses", path.display())]
    NoData {
        /// Which folder.
        path: PathBuf,
    },
    /// Another server writes to this data.
    #[error("another server is using {data}; stop it first, or give this one a data folder of its own")]
    InUse {
        /// Which folder or database.
        data: String,
    },
    /// No such ledger.
    #[error("there is no ledger {ledger}")]
    NoLedger {
        /// Which.
        ledger: LedgerId,
    },
    /// What was to be appended is not the continuation of the ledger: a mistake in the calling code, caught before it is kept.
    #[error("records for ledger {ledger} do not follow its event {after_seq}: {why}")]
    NotAChain {
        /// Which ledger.
        ledger: LedgerId,
        /// The last event they should follow.
        after_seq: u64,
        /// In what respect they do not.
        why: String,
    },
    /// A stored row that this code cannot have written.
    #[error("{what} in the database cannot be read: {why}; restore the data from a backup")]
    Damaged {
        /// Which row.
        what: String,
        /// What is wrong with it.
        why: String,
    },
}

impl StoreError {
    /// For `map_err`: the database refused while `attempted`.
    pub(super) fn database(attempted: &'static str) -> impl FnOnce(sqlx::Error) -> Self {
        move |source| Self::Database { attempted, source }
    }
}

/// `SQLITE_FULL`, `SQLITE_IOERR_SHMSIZE` and PostgreSQL's `disk_full`.
const DISK_FULL_CODES: [&str; 3] = ["13", "4874", "53100"];

/// Whether any cause of `error` is a lack of disk space, reported by the database or by the file system.
pub(crate) fn is_disk_full(error: &dyn Error) -> bool {
    std::iter::successors(error.source(), |&cause| cause.source()).any(|cause| {
        if let Some(sqlx::Error::Database(error)) = cause.downcast_ref() {
            return error.code().is_some_and(|code| DISK_FULL_CODES.contains(&&*code));
        }
        matches!(cause.downcast_ref().map(io::Error::kind), Some(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded))
    })
}
