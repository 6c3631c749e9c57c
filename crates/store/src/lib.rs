//! Persistence: events and accounts in SQLite or Postgres, and blobs in files, Postgres or S3.
//! [`Storage`] opens all of them.
//!
//! Each append is one durable transaction. The expected sequence number detects concurrent writes,
//! and the command ID makes retries idempotent. All SQL lives in this crate.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `storage`, `folder`, `reserve` | Opening the storage, and the data folder |
//! | `sql`, `migrations`, `tls`, `error` | Database access |
//! | `events`, `rows`, `sqlite`, `postgres` | The event store |
//! | `blobs`, `chunks` | Responses, files and images, and streaming them |
//! | `search`, `summaries`, `sizes` | What is derived from the ledgers |
//! | `people`, `identities`, `sessions`, `active_sessions` | Accounts and sessions |
//! | `tokens`, `child_tokens`, `alert_tokens`, `credentials` | Secrets of programs |
//! | `links`, `revocation`, `audit` | Join links, taking access away, and the audit log |
//! | `coordination` | State that several servers share |
//! | `bundle`, `transfer`, `integrity`, `deletion` | Copying, verifying and deleting incidents |

mod active_sessions;
pub mod alert_tokens;
pub mod audit;
pub mod blobs;
pub mod bundle;
pub mod child_tokens;
pub mod chunks;
pub mod coordination;
pub mod credentials;
pub mod deletion;
mod error;
mod events;
mod folder;
pub mod identities;
pub mod integrity;
pub mod links;
mod migrations;
pub mod people;
mod postgres;
mod reserve;
mod revocation;
mod rows;
mod search;
pub mod sessions;
mod sizes;
mod sql;
mod sqlite;
mod storage;
pub mod summaries;
pub mod tls;
pub mod tokens;
pub mod transfer;

pub use blobs::S3Config;
pub use error::{StoreError, is_disk_full, is_unavailable};
pub use folder::{DataFolder, WriterLock};
pub use people::People;
pub use postgres::{EVENTS_CHANNEL, PostgresStore};
pub use search::SearchScope;
pub use sqlite::SqliteStore;
pub use storage::{Location, Storage};

use async_trait::async_trait;
use evidence::time::Micros;
use ledger::id::{AnyId, CommandId, LedgerId, Slug};
use ledger_format::Record;
use std::collections::HashMap;

/// The event store. Every implementation must pass the same contract tests.
#[async_trait]
pub trait Ledgers: Send + Sync {
    async fn create_ledger(
        &self,
        ledger: &LedgerId,
        kind: LedgerKind,
        slug: &Slug,
        at: Micros,
    ) -> Result<Created, StoreError>;

    async fn find_ledger(&self, slug: &Slug) -> Result<Option<LedgerId>, StoreError>;

    /// Like [`find_ledger`](Self::find_ledger), with the last sequence number.
    async fn find_ledger_end(&self, slug: &Slug) -> Result<Option<(LedgerId, u64)>, StoreError> {
        let Some(ledger) = self.find_ledger(slug).await? else { return Ok(None) };
        let seq = self.head(&ledger).await?.seq;
        Ok(Some((ledger, seq)))
    }

    /// A ledger's current slug, which a redaction can change.
    async fn find_slug(&self, ledger: &LedgerId) -> Result<Option<Slug>, StoreError> {
        let mut rows = self.list_ledgers().await?.into_iter();
        Ok(rows.find(|row| row.ledger == *ledger).map(|row| row.slug))
    }

    /// The summaries of one build of the program, if this store keeps any.
    fn summaries(&self, _build: &str) -> Option<summaries::SummaryStore> {
        None
    }

    /// Oldest first.
    async fn list_ledgers(&self) -> Result<Vec<LedgerRow>, StoreError>;

    /// Returns those of the ledgers that exist, in any order.
    async fn find_ledgers(&self, ledgers: &[LedgerId]) -> Result<Vec<LedgerRow>, StoreError> {
        let rows = self.list_ledgers().await?.into_iter();
        Ok(rows.filter(|row| ledgers.contains(&row.ledger)).collect())
    }

    async fn head(&self, ledger: &LedgerId) -> Result<Head, StoreError>;

    /// Appends one command's records atomically. They are durable once `Written` is returned.
    ///
    /// The records must directly follow `expected_seq` and chain to that event's hash. A known
    /// command ID returns `Repeated`, regardless of the other arguments, so an append whose
    /// outcome is unknown is safe to repeat.
    async fn append(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
    ) -> Result<Appended, StoreError>;

    /// Like [`append`](Ledgers::append), but also replaces the bodies of `rewritten` in the same
    /// transaction. The old bodies may remain in the database files until
    /// [`purge_redacted`](Ledgers::purge_redacted) returns `true`.
    async fn redact(
        &self,
        ledger: &LedgerId,
        expected_seq: u64,
        command: &CommandId,
        records: &[Record],
        rewritten: &[Record],
    ) -> Result<Appended, StoreError>;

    /// Erases leftover copies of redacted content from the database files. Returns `false` while a
    /// reader keeps them in use.
    async fn purge_redacted(&self) -> Result<bool, StoreError> {
        Ok(true)
    }

    /// Deletes an incident with its search text, summaries and credentials, and adds `entry` to the
    /// audit log, atomically. Returns `false` and does nothing unless the ledger ends at
    /// `expected_seq`.
    ///
    /// The caller then removes the blobs, and calls [`purge_redacted`](Ledgers::purge_redacted).
    async fn delete_incident(
        &self,
        _deletion: &deletion::Deletion,
        _expected_seq: u64,
        _entry: &audit::AuditRow,
    ) -> Result<bool, StoreError> {
        Err(StoreError::invalid("delete an incident", "this store does not support that"))
    }

    /// This number only grows.
    async fn count_deletions(&self) -> Result<u64, StoreError> {
        Ok(0)
    }

    /// Oldest first.
    async fn list_deletions(&self) -> Result<Vec<deletion::Deletion>, StoreError> {
        Ok(Vec::new())
    }

    /// The total size of each ledger's event bodies, in bytes.
    async fn measure_events(&self) -> Result<HashMap<LedgerId, u64>, StoreError> {
        Ok(HashMap::new())
    }

    /// Sets disk space aside, so that redactions and deletions work on a full disk.
    async fn reserve_space(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// Changes a ledger's slug. Returns `false` if the slug is taken or the store does not support
    /// renaming.
    async fn rename_ledger(&self, _ledger: &LedgerId, _slug: &Slug) -> Result<bool, StoreError> {
        Ok(false)
    }

    /// Whether [`rename_ledger`](Self::rename_ledger) is supported.
    fn can_rename(&self) -> bool {
        false
    }

    /// Fails if the store is unreachable or known to be unable to accept a write.
    async fn check_ready(&self) -> Result<(), StoreError> {
        self.data_version().await.map(drop)
    }

    /// Finds texts that contain all `words` as case-insensitive substrings. Finds nothing unless
    /// one word has at least three characters.
    async fn search(&self, words: &[String], limit: u32) -> Result<Vec<SearchHit>, StoreError>;

    /// Like [`search`](Ledgers::search). Matches outside `scope` do not count towards `limit`.
    async fn search_in(
        &self,
        words: &[String],
        scope: &SearchScope,
        limit: u32,
    ) -> Result<Vec<SearchHit>, StoreError> {
        let hits = self.search(words, u32::MAX).await?.into_iter();
        Ok(hits.filter(|hit| scope.contains(&hit.ledger)).take(limit as usize).collect())
    }

    /// Rebuilds a ledger's search index and returns the number of rows that were wrong.
    async fn reindex(&self, ledger: &LedgerId) -> Result<u64, StoreError>;

    /// Returns up to `limit` records in sequence order.
    async fn read_after(
        &self,
        ledger: &LedgerId,
        after_seq: u64,
        limit: u32,
    ) -> Result<Vec<Record>, StoreError>;

    /// Returns the records of one kind from all ledgers, each ledger's in sequence order. Omits
    /// unfinished imports, whose events must have no effect yet.
    async fn read_kind(&self, kind: &str) -> Result<Vec<Record>, StoreError> {
        let mut found = Vec::new();
        let rows = self.list_ledgers().await?;
        for row in rows.iter().filter(|row| !bundle::is_being_imported(&row.slug)) {
            let records = self.read_after(&row.ledger, 0, u32::MAX).await?;
            found.extend(records.into_iter().filter(|record| record.kind == kind));
        }
        Ok(found)
    }

    /// Returns one ledger's records of one kind, in sequence order.
    async fn read_kind_in(&self, ledger: &LedgerId, kind: &str) -> Result<Vec<Record>, StoreError> {
        let mut records = self.read_after(ledger, 0, u32::MAX).await?;
        records.retain(|record| record.kind == kind);
        Ok(records)
    }

    /// Counts the deleted incidents, and the records that [`read_kind`](Self::read_kind) returns.
    /// The pair only grows, and shows whether those records have changed.
    async fn count_deletions_and_kind(&self, kind: &str) -> Result<(u64, u64), StoreError> {
        Ok((self.count_deletions().await?, self.read_kind(kind).await?.len() as u64))
    }

    /// Returns the first and last sequence numbers written by a command.
    async fn find_command(
        &self,
        ledger: &LedgerId,
        command: &CommandId,
    ) -> Result<Option<(u64, u64)>, StoreError>;

    /// Records that the events up to `last_seq` were imported, for [`bundle::is_imported`].
    async fn mark_imported(
        &self,
        ledger: &LedgerId,
        last_seq: u64,
        participants: &bundle::Participants,
    ) -> Result<(), StoreError>;

    /// Empty unless the incident was imported.
    async fn read_participants(
        &self,
        ledger: &LedgerId,
    ) -> Result<bundle::Participants, StoreError>;

    /// A value that changes when another process writes. This process's writes may also change it.
    async fn data_version(&self) -> Result<i64, StoreError>;

    /// Acquires the exclusive server lock. Fails if another process holds it.
    async fn lock_writer(&self) -> Result<WriterLock, StoreError>;

    /// Finishes pending writes and closes the connections.
    async fn close(&self);
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LedgerKind {
    /// The system ledger, for events outside incidents, such as startups and account changes.
    House,
    Incident,
}

/// The outcome of [`Ledgers::create_ledger`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Created {
    Yes,
    /// The slug is in use, or the ledger already exists under another one.
    SlugTaken,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LedgerRow {
    pub ledger: LedgerId,
    pub kind: LedgerKind,
    pub slug: Slug,
    pub created_at: Micros,
    /// 0 for an empty ledger.
    pub last_seq: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchHit {
    pub ledger: LedgerId,
    pub seq: u64,
    /// The matching item, or `None` for the incident itself.
    pub thing: Option<AnyId>,
    pub text: String,
}

/// The last event of a ledger. All fields are zero if the ledger is empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Head {
    pub seq: u64,
    pub at: Micros,
    pub hash: [u8; 32],
}

/// The outcome of [`Ledgers::append`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Appended {
    Written,
    /// Nothing was written, because the ledger does not end at the expected sequence number.
    Conflict {
        last_seq: u64,
    },
    /// Nothing was written, because the command already produced these events.
    Repeated {
        first_seq: u64,
        last_seq: u64,
    },
}
