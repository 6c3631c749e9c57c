//! What of an evidence has a time and can be put on the timeline.

use ledger::event::{MomentKind, Occurred};
use ledger::id::{EvidenceId, MomentId, StreamKey};
use serde::{Deserialize, Serialize};

/// Entries of an answer or a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timed {
    /// What they were read from, in words: `log`, `CSV`.
    pub form: String,
    /// Their times name their zone; else they were read as UTC and may be of another clock.
    pub zoned: bool,
    /// Links to its messages follow from the address of their channel, which it does not hold.
    pub by_channel: bool,
    /// The entries, cut to what a page shows.
    pub rows: Vec<TimedRow>,
    /// How many there are.
    pub total: usize,
    /// Rows or messages without a time or a text.
    pub left_out: usize,
}

/// One entry.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimedRow {
    /// Its place in the evidence, from 1.
    pub index: u32,
    /// When it happened.
    pub occurred: Occurred,
    /// What happened.
    pub text: String,
    /// Whoever wrote it; may be empty.
    pub who: String,
    /// The moment that it is already.
    pub there: Option<MomentId>,
}

/// Which entries become moments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TakeOverForm {
    /// Of which evidence.
    pub evidence: EvidenceId,
    /// Their places, apart by commas.
    pub lines: String,
    /// All of them, whatever `lines` says.
    pub all: bool,
    /// What they are.
    pub kind: MomentKind,
    /// How far their clock was ahead of UTC, where they do not say it: `+02:00`.
    pub zone: String,
    /// The address of the Slack channel that they are from; may be empty.
    pub channel: String,
    /// The stream that knows them; may be empty.
    pub stream: StreamKey,
}
