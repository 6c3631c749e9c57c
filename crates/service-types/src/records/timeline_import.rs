//! Importing timestamped entries from evidence into the timeline.

use ledger::id::{EvidenceId, StreamKey, TimelineEntryId};
use ledger::model::event::{Occurred, TimelineEntryKind};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimestampedEntries {
    /// The name of the detected format, such as `log` or `CSV`.
    pub form: String,
    /// Whether timestamps include a time zone. If not, UTC is assumed.
    pub zoned: bool,
    /// Whether the user must supply the channel URL to get links to messages.
    pub by_channel: bool,
    pub rows: Vec<TimestampedRow>,
    /// The number of entries before truncation.
    pub total: usize,
    /// The number of entries skipped for lack of a timestamp or text.
    pub left_out: usize,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimestampedRow {
    /// The 1-based position in the evidence.
    pub index: u32,
    pub occurred: Occurred,
    pub text: String,
    /// The author; may be empty.
    pub who: String,
    /// The timeline entry, if already imported.
    pub there: Option<TimelineEntryId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimelineImportForm {
    pub evidence: EvidenceId,
    /// Comma-separated positions of the entries to import.
    pub lines: String,
    /// Imports all entries and ignores `lines`.
    pub all: bool,
    pub kind: TimelineEntryKind,
    /// The UTC offset for timestamps without one, such as `+02:00`.
    pub zone: String,
    /// The Slack channel's URL; may be empty.
    pub channel: String,
    /// May be empty.
    pub stream: StreamKey,
}
