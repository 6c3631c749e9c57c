//! Converts between a [`FileKind`], its name and its reader.

use crate::files::readers::{
    self, Reader, UnknownFileKind, election, entries, gc_log, groups, log, request_log,
    thread_dump, topics,
};
use crate::input::FileKind;
use std::str::FromStr;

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
        self.reader().name
    }

    pub fn label(self) -> &'static str {
        self.reader().label
    }

    pub(crate) fn of(reader: Reader) -> Option<Self> {
        Self::SELECTABLE.into_iter().chain([Self::Binary]).find(|kind| kind.reader() == reader)
    }

    pub(crate) fn reader(self) -> Reader {
        match self {
            Self::ThreadDump => thread_dump::READER,
            Self::Topics => topics::READER,
            Self::Groups => groups::READER,
            Self::LeaderElection => election::READER,
            Self::RequestLog => request_log::READER,
            Self::GcLog => gc_log::READER,
            Self::BrokerLog => log::BROKER_READER,
            Self::Log => log::READER,
            Self::Entries => entries::READER,
            Self::Text => readers::TEXT,
            Self::Binary => readers::BINARY,
        }
    }
}

impl FromStr for FileKind {
    type Err = UnknownFileKind;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        Self::of(name.parse()?).ok_or_else(|| UnknownFileKind(name.to_owned()))
    }
}
