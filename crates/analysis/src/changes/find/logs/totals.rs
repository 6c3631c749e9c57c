//! Counts all lines of a new message, for the sentence that quotes it.
//!
//! A pattern's row counts its lines within the window. The window starts at an onset that the metrics
//! show a little late, and one exception can be in several patterns, such as one for each route.

use api::changes::PatternLead;
use api::explore::Tally;
use evidence::time::Window;

/// A lead as its row counts it, and its lines from the first one on.
pub(super) struct Counted {
    pub lead: PatternLead,
    since_first: Tally,
}

impl Counted {
    /// The lead may be part of a pattern that has `whole` lines in the window, and `earlier` before it.
    pub fn new(lead: PatternLead, window: Window, whole: u64, earlier: u64) -> Self {
        let mut since_first = lead.pattern.current;
        if lead.find_start(window) < window.start {
            since_first.is_estimate |= since_first.count != whole;
            since_first.count += earlier.saturating_mul(since_first.count) / whole.max(1);
        }
        Self { lead, since_first }
    }

    /// The lead with its own lines, and those of the same error among `others`.
    pub fn add_up(&self, others: &[Self]) -> PatternLead {
        let mut lead = self.lead.clone();
        let total = &mut lead.pattern.current;
        *total = self.since_first;
        for other in others.iter().filter(|other| other.lead.shares_error_with(&self.lead)) {
            let Tally { count, is_estimate, first, last } = other.since_first;
            total.count += count;
            total.is_estimate |= is_estimate;
            total.first = total.first.into_iter().chain(first).min();
            total.last = total.last.max(last);
        }
        lead
    }
}
