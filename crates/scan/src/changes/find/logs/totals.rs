//! Counts the lines of a new message since the onset, for the sentence that quotes it.
//!
//! A pattern's row counts its lines within the window. The window starts at an onset that the metrics
//! show a little late, and one exception can be in several patterns, such as one for each route.

use evidence::time::{Micros, Window};
use service_types::changes::PatternLead;
use service_types::explore::{Severity, Tally};

/// Lines that were this many times rarer before the window belong to something else, such as a restart.
const STRAY_RATE_RATIO: f64 = 100.0;

/// A lead as its row counts it, and its lines from the onset on.
pub(super) struct Counted {
    pub lead: PatternLead,
    since_onset: Tally,
    start: Micros,
}

impl Counted {
    /// The lead may be part of a pattern that has `whole` lines in the window, and `earlier` before it.
    pub fn new(lead: PatternLead, window: Window, whole: u64, earlier: u64) -> Self {
        let mut since_onset = lead.pattern.current;
        let start = lead.find_start(window);
        if start < window.start {
            since_onset.is_estimate |= since_onset.count != whole;
            since_onset.count += earlier.saturating_mul(since_onset.count) / whole.max(1);
        } else if lead.pattern.severity != Severity::Error {
            // A stray line does not date the flood that came long after it.
            since_onset.first.take_if(|first| {
                let gap_secs = window.start.secs() - first.secs();
                let at_same_rate = whole as f64 * gap_secs as f64 / window.secs().max(1) as f64;
                earlier as f64 * STRAY_RATE_RATIO < at_same_rate
            });
        }
        Self { lead, since_onset, start }
    }

    /// The lead with its own lines, and those of the same error among `others`.
    pub(crate) fn add_up(&self, others: &[Self]) -> PatternLead {
        let mut lead = self.lead.clone();
        let total = &mut lead.pattern.current;
        *total = self.since_onset;
        for other in others.iter().filter(|other| other.lead.shares_error_with(&self.lead)) {
            let Tally { count, is_estimate, first, last } = other.since_onset;
            total.count += count;
            total.is_estimate |=
                is_estimate || self.misses_lines(other) || other.misses_lines(self);
            total.first = total.first.into_iter().chain(first).min();
            total.last = total.last.max(last);
        }
        lead
    }

    /// Whether it may have uncounted lines in the time that the other's count covers.
    fn misses_lines(&self, other: &Self) -> bool {
        other.start < self.start && self.since_onset.first.is_some_and(|first| first < self.start)
    }
}
