//! Replaces a pattern's estimates by the source's counts, where those can be trusted.
//!
//! The source counts the lines that pass the pattern's filters, which may miss some of its lines or
//! select others. So each count is checked against the sample, whose lines are known to exist.
//!
//! For example, the window's sample has 12 lines of a pattern, and the baseline's has none. A count of
//! 340 in the window shows that the filters work, so a count of 0 in the baseline is believed. A count
//! of 5 in the window would show that they miss lines, and neither count would be used.

use crate::sample::is_early;
use evidence::time::{Micros, Window};
use file_readers::logs::patterns::{Pattern, Period, SourceCount};
use service_types::explore::{PatternRow, Tally};

/// The lines that pass a pattern's filters, according to the source.
#[derive(Clone, Debug, Default)]
pub struct PatternCount {
    /// The pattern's ID, as in its row.
    pub(crate) id: String,
    pub(crate) current: Option<Tally>,
    pub(crate) baseline: Option<Tally>,
    /// The first line between the baseline and the window.
    pub(crate) earlier: Option<Micros>,
}

impl PatternCount {
    /// Updates the pattern's row, and returns the counts that it used. `is_exact` says that the
    /// filters select no sampled line of another pattern.
    pub(super) fn apply(
        &self,
        pattern: &Pattern,
        row: &mut PatternRow,
        is_exact: bool,
        window: Window,
    ) -> Vec<SourceCount> {
        let mut counted = self.list_counted_periods(pattern);
        // A pattern that ended just before the window keeps the count of those lines.
        let has_ended = is_early(pattern.current.last, window)
            && self.current.is_none_or(|tally| tally.count == 0);
        if has_ended {
            counted.retain(|counted| counted.period == Period::Baseline);
        }
        // Filters that miss lines of the sample are of no use, and their zero proves nothing.
        if counted.iter().any(|period| period.tally.count < period.sampled) {
            row.filters.clear();
            return Vec::new();
        }
        let has_control =
            counted.iter().any(|period| period.sampled > 0) || has_ended && self.earlier.is_some();
        let mut used = Vec::new();
        for CountedPeriod { period, sampled, tally } in counted {
            let is_reliable = if sampled == 0 {
                // The filters must have found known lines in the other period. If they are inexact,
                // whatever they count here may belong to other patterns, so only zero is believed.
                has_control && (is_exact || tally.count == 0)
            } else {
                // A stored count without times serves only to confirm an absence.
                tally.first.is_some()
            };
            if is_reliable {
                let shown = match period {
                    Period::Current => &mut row.current,
                    Period::Baseline => &mut row.baseline,
                };
                *shown = Tally {
                    count: tally.count,
                    is_estimate: !is_exact && tally.count > 0,
                    first: tally.first.or(shown.first),
                    last: tally.last.or(shown.last),
                };
                used.push(SourceCount { id: pattern.id, period, count: tally.count });
            }
        }
        // A new pattern may have begun between the baseline and the window.
        if row.baseline.count == 0 && is_exact && !has_ended {
            row.current.first = self.earlier.or(row.current.first);
        }
        used
    }

    fn list_counted_periods(&self, pattern: &Pattern) -> Vec<CountedPeriod> {
        let mut periods = Vec::new();
        if let Some(tally) = self.current {
            let sampled = pattern.current.sampled;
            periods.push(CountedPeriod { period: Period::Current, sampled, tally });
        }
        if let Some(tally) = self.baseline {
            let sampled = pattern.baseline.sampled;
            periods.push(CountedPeriod { period: Period::Baseline, sampled, tally });
        }
        periods
    }
}

/// A period in which the source has counted a pattern.
struct CountedPeriod {
    period: Period,
    /// How many of the pattern's lines the period's sample has.
    sampled: u64,
    /// What the source counted.
    tally: Tally,
}
