//! Finds a time at which all instances of a service were down, where no metric says so.
//!
//! For example, three pods count requests until 10:04. None of them counts any in the next minute, and
//! at 10:06 the counters of all three start again from zero.

use crate::changes::fetch::samples::Grid;
use crate::changes::interpret::track::Track;
use service_types::changes::{STANDS_OUT, SignalKind};
use std::collections::BTreeSet;

/// Twice the score needed to stand out, so that an outage outweighs the slow requests of the
/// warm-up after it.
pub(in crate::changes) const OUTAGE_SCORE: f64 = 2.0 * STANDS_OUT;

pub(in crate::changes) struct Outage {
    /// The last time at which requests were counted.
    pub stopped: i64,
    pub restarted: i64,
    pub instances: usize,
    /// The counters that started again.
    pub resets: usize,
}

/// `total` counts all requests of a service, and `tracks` are all of the scan.
pub(in crate::changes) fn find_outage(
    total: &Track<'_>,
    tracks: &[Track<'_>],
    grid: Grid,
) -> Option<Outage> {
    let says_so = |other: &Track<'_>| {
        other.key.service == total.key.service
            && matches!(other.key.kind, SignalKind::Down | SignalKind::Restarts)
    };
    // A total that the source added up hides its counters.
    if total.members.iter().any(|member| member.raw.is_total) || tracks.iter().any(says_so) {
        return None;
    }
    let slots = grid.find_slots();
    let is_busy = |slot: &usize| total.values.sums.get(*slot).is_some_and(|sum| *sum > 0.0);
    // A service that is idle at times may restart unnoticed. The first slot never has an increase.
    if !slots.baseline.clone().skip(1).all(|slot| is_busy(&slot)) {
        return None;
    }
    let find_at = |restart: usize| {
        let stop =
            (slots.baseline.end..restart).rfind(is_busy).filter(|stop| stop + 1 < restart)?;
        let mut running = BTreeSet::new();
        let mut restarted = BTreeSet::new();
        let mut resets = 0;
        for member in &total.members {
            let counts = member.raw.to_levels(grid);
            let Some(before) = counts.get(stop).filter(|count| **count > 0.0) else { continue };
            running.insert(&member.instance);
            let after = counts.iter().skip(stop + 1).filter(|count| !count.is_nan());
            if after.copied().find(|count| count != before).is_some_and(|count| count < *before) {
                restarted.insert(&member.instance);
                resets += 1;
            }
        }
        let outage = Outage {
            stopped: grid.times().nth(stop)?,
            restarted: grid.times().nth(restart)?,
            instances: running.len(),
            resets,
        };
        (resets > 0 && restarted == running).then_some(outage)
    };
    slots.window.clone().filter(is_busy).find_map(find_at)
}
