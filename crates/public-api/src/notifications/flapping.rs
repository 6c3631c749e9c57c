//! Recognizes alerts that keep firing and resolving, whether within minutes or all day.

use evidence::time::Micros;
use ledger::rules::alert::{FiringChange, STEADY_SECS};

/// Changes that are further apart than this are each worth a message.
const MAX_GAP_SECS: i64 = 2 * 3_600;
/// Three fixes that fail and one that holds cause seven changes, and the chat hears of each.
const MIN_SLOW_CHANGES: usize = 8;
/// A state must outlast the recent ones by this factor to be more than another flap.
const STEADY_FACTOR: i64 = 2;
/// While the flapping goes on, each shift of the day gets about one summary.
pub(super) const SUMMARY_SECS: i64 = 6 * 3_600;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Flapping {
    pub since: Micros,
    pub firing_count: usize,
    /// How long the last state must hold before the chat hears of it.
    pub steady_secs: i64,
}

impl Flapping {
    /// `None` unless the last of the `changes` is a flap.
    pub fn find(changes: &[FiringChange]) -> Option<Self> {
        let measure_gap = |one: &FiringChange, next: &FiringChange| next.at.secs() - one.at.secs();
        let run =
            changes.chunk_by(|one, next| measure_gap(one, next) < MAX_GAP_SECS).next_back()?;
        let steady_secs = match run.last_chunk::<MIN_SLOW_CHANGES>() {
            Some(recent) => {
                let pairs = recent.iter().zip(recent.iter().skip(1));
                let longest_secs = pairs.map(|(one, next)| measure_gap(one, next)).max()?;
                (STEADY_FACTOR * longest_secs).clamp(STEADY_SECS, MAX_GAP_SECS)
            }
            None if run.last()?.flaps > 0 => STEADY_SECS,
            None => return None,
        };
        let firing_count = run.iter().filter(|change| change.is_firing).count();
        Some(Self { since: run.first()?.at, firing_count, steady_secs })
    }

    /// It names no state, because it may be the last message for hours.
    pub fn describe(self, last: Micros) -> String {
        format!(
            "its alerts keep firing and resolving, last at {} UTC\nThey have fired again {} times \
             since {} UTC. The next message comes once they have been steady for {} minutes, or \
             else in {} hours.",
            last.clock(),
            self.firing_count,
            self.since.short(),
            self.steady_secs / 60,
            SUMMARY_SECS / 3_600,
        )
    }
}
