//! What the caller knows about a file before it is read.

use evidence::time::{Micros, Zone};
use serde::Serialize;

#[derive(Clone, Debug, Default)]
pub struct Options {
    /// `None` detects the kind.
    pub kind: Option<FileKind>,
    /// The file name or title, which identifies an empty file.
    pub name: String,
    /// A date without a year precedes this time.
    pub recorded_at: Micros,
    /// The zone of times that state none. The default is UTC.
    pub zone: Option<Zone>,
}

/// The kinds of file that have a [`Report`](crate::Report) variant. This enum cannot grow: a file of
/// any other [`Reader`](crate::Reader) is `Text`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum FileKind {
    ThreadDump,
    Topics,
    Groups,
    LeaderElection,
    RequestLog,
    GcLog,
    BrokerLog,
    Log,
    /// A chat export, a list of alerts or a table with a time column.
    Entries,
    Text,
    Binary,
}
