//! Tracks which parts of the state an event changed.

use std::ops::BitOr;

/// A bit set of state parts. A panel recomputes its view when a part it reads is in the set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Touched(u16);

impl Touched {
    pub const NOTHING: Self = Self(0);
    /// Sequence number and time. Set by every event.
    pub(crate) const SEQ: Self = Self(1);
    /// Incident details, members, problems and the next update time.
    pub const HEADER: Self = Self(1 << 1);
    pub const STREAMS: Self = Self(1 << 2);
    pub const QUESTIONS: Self = Self(1 << 3);
    /// Evidence and unsent queries.
    pub const EVIDENCE: Self = Self(1 << 4);
    /// Findings, which also appear in the note.
    pub(crate) const FINDINGS: Self = Self(1 << 5);
    pub const RETRACTIONS: Self = Self(1 << 6);
    /// Passes and paragraphs.
    pub const NOTE: Self = Self(1 << 7);
    /// The impact statement and the status summary.
    pub(crate) const STATUS_SUMMARY: Self = Self(1 << 8);
    /// Timeline entries.
    pub const TIMELINE: Self = Self(1 << 9);
    /// Hypotheses, refuters and raters.
    pub const HYPOTHESES: Self = Self(1 << 10);
    pub(crate) const PREDICTIONS: Self = Self(1 << 11);
    pub(crate) const CONTRADICTIONS: Self = Self(1 << 12);
    pub(crate) const ACTIONS: Self = Self(1 << 13);
    /// Post-mortem text, pins, comments, follow-ups and published versions.
    pub(crate) const DOCUMENT: Self = Self(1 << 14);
    /// Used when the whole state was replaced.
    pub const ALL: Self = Self((1 << 15) - 1);

    pub const fn intersects(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }
}

impl BitOr for Touched {
    type Output = Self;
    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}
