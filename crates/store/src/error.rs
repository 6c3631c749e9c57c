//! Errors of the event and account stores.

use ledger::id::LedgerId;
use std::error::Error;
use std::io;
use std::path::PathBuf;

/// The underlying database or I/O error is available as the source and not repeated in the message.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("could not {attempted}")]
    Database {
        /// The failed operation, as a verb phrase.
        attempted: &'static str,
        source: sqlx::Error,
    },
    #[error("could not migrate the database {database}")]
    Migrate {
        /// Never includes the password.
        database: String,
        source: sqlx::migrate::MigrateError,
    },
    #[error("could not {attempted} {}", path.display())]
    Folder {
        /// The failed operation, as a verb phrase.
        attempted: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    #[error("{} is not an Inquest data folder; specify the folder that `inquest serve --data` uses", path.display())]
    NoData { path: PathBuf },
    #[error(
        "another server is using {data}; stop it first, or give this one a data folder of its own"
    )]
    InUse {
        /// The data folder or database.
        data: String,
    },
    #[error("there is no ledger {ledger}")]
    NoLedger { ledger: LedgerId },
    /// The records do not continue the hash chain, which is a bug in the caller. Nothing was
    /// written.
    #[error("records for ledger {ledger} do not follow its event {after_seq}: {why}")]
    NotAChain { ledger: LedgerId, after_seq: u64, why: String },
    /// A corrupt row.
    #[error("{what} in the database cannot be read: {why}; restore the data from a backup")]
    Damaged { what: String, why: String },
}

impl StoreError {
    /// Returns an adapter for `map_err`.
    pub(super) fn database(attempted: &'static str) -> impl FnOnce(sqlx::Error) -> Self {
        move |source| Self::Database { attempted, source }
    }

    /// An unusable setting.
    pub(super) fn invalid(attempted: &'static str, why: impl Into<String>) -> Self {
        Self::Database { attempted, source: sqlx::Error::InvalidArgument(why.into()) }
    }
}

/// `SQLITE_FULL`, `SQLITE_IOERR_SHMSIZE` and PostgreSQL's `disk_full`.
const DISK_FULL_CODES: [&str; 3] = ["13", "4874", "53100"];

/// Whether any cause of `error` is a lack of disk space, reported by the database or by the file
/// system.
pub fn is_disk_full(error: &dyn Error) -> bool {
    list_causes(error).any(|cause| {
        if let Some(sqlx::Error::Database(error)) = cause.downcast_ref() {
            return error.code().is_some_and(|code| DISK_FULL_CODES.contains(&&*code));
        }
        matches!(
            cause.downcast_ref().map(io::Error::kind),
            Some(io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
        )
    })
}

/// Prefixes of SQLSTATE codes: connection failures, shutdowns and cancellations, a read-only
/// server, a timed-out transaction, and a lack of memory or connections.
const OUTAGE_CODES: [&str; 6] = ["08", "57", "25006", "25P03", "53200", "53300"];

/// Whether `error` is caused by a database or bucket that is unreachable, overloaded or read-only.
/// A write that fails this way may still have been committed.
pub fn is_unavailable(error: &dyn Error) -> bool {
    list_causes(error).any(|cause| match cause.downcast_ref() {
        Some(
            sqlx::Error::Io(_)
            | sqlx::Error::Tls(_)
            | sqlx::Error::Protocol(_)
            | sqlx::Error::PoolTimedOut
            | sqlx::Error::PoolClosed,
        ) => true,
        Some(sqlx::Error::Database(error)) => error
            .try_downcast_ref::<sqlx::postgres::PgDatabaseError>()
            .is_some_and(|error| OUTAGE_CODES.iter().any(|code| error.code().starts_with(code))),
        _ => match cause.downcast_ref() {
            Some(object_store::Error::Generic { source, .. }) => !is_rejection(&source.to_string()),
            _ => false,
        },
    })
}

/// Whether S3 has refused a request that it will refuse again, as for an expired token or the wrong
/// region. The client reveals the status only in its message.
fn is_rejection(message: &str) -> bool {
    let Some((_, response)) = message.split_once("non-2xx status code: ") else {
        return message.contains("Received redirect");
    };
    let is_temporary = ["408", "429"].iter().any(|status| response.starts_with(status))
        || response.contains("<Code>RequestTimeout</Code>");
    response.starts_with(['3', '4']) && !is_temporary
}

/// Includes the error inside an [`io::Error`], which `source` skips.
fn list_causes(error: &dyn Error) -> impl Iterator<Item = &(dyn Error + 'static)> {
    std::iter::successors(error.source(), |&cause| {
        match cause.downcast_ref().and_then(io::Error::get_ref) {
            Some(inner) => Some(inner as &(dyn Error + 'static)),
            None => cause.source(),
        }
    })
}
