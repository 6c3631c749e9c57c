//! The kinds of file that Inquest tells apart.

use serde::Serialize;
use std::str::FromStr;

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

impl FileKind {
    /// The kinds that a user can choose instead of the detected one.
    pub const SELECTABLE: [Self; 10] = [
        Self::ThreadDump,
        Self::Topics,
        Self::Groups,
        Self::LeaderElection,
        Self::RequestLog,
        Self::GcLog,
        Self::BrokerLog,
        Self::Log,
        Self::Entries,
        Self::Text,
    ];

    /// The identifier on the command line, in JSON and in the ledger.
    pub fn name(self) -> &'static str {
        self.describe().0
    }

    pub fn label(self) -> &'static str {
        self.describe().1
    }

    fn describe(self) -> (&'static str, &'static str) {
        match self {
            Self::ThreadDump => ("thread-dump", "Thread dump"),
            Self::Topics => ("topics", "Topic description"),
            Self::Groups => ("groups", "Consumer groups"),
            Self::LeaderElection => ("leader-election", "Leader election"),
            Self::RequestLog => ("request-log", "Request log"),
            Self::GcLog => ("gc-log", "GC log"),
            Self::BrokerLog => ("broker-log", "Broker log"),
            Self::Log => ("log", "Log"),
            Self::Entries => ("entries", "Chat, alerts or table"),
            Self::Text => ("text", "Plain text"),
            Self::Binary => ("binary", "Binary file"),
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("\"{0}\" is not a file kind; use one of {names}", names = FileKind::SELECTABLE.map(FileKind::name).join(", "))]
pub struct UnknownFileKind(String);

impl FromStr for FileKind {
    type Err = UnknownFileKind;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        let known = Self::SELECTABLE.into_iter().find(|kind| kind.name() == name);
        known.ok_or_else(|| UnknownFileKind(name.to_owned()))
    }
}
