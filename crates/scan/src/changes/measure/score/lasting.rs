//! Tells a change that belongs to the window from one that was over before it, or that soon passed.
//!
//! For example, a gauge went from 0 to 900 during an earlier incident, after the baseline. It stays at
//! 900 from two minutes before the window to its end, so it is left over.

use super::{MOVED, Scale, Scored};
use crate::changes::fetch::samples::{Grid, Slots};
use crate::changes::interpret::member::{Measure, Values};
use service_types::changes::SignalKind;

/// A fault often begins this long before its symptom, so a later step may be its mechanism.
const SETTLED_SECS: i64 = 120;
/// A level is flat if it varies by at most this share of its distance from the baseline.
const FLAT_SHARE: f64 = 0.02;
/// A limit that is used up to this share does harm for as long as that lasts.
const NEARLY_FULL: f64 = 0.9;
/// What is left of a spike once it has passed, allowing for noise.
const PASSED_SHARE: f64 = 0.1;

/// Only levels that keep what once happened can be left over. Errors, latency, CPU, waiting work and
/// instances that are down are trouble for as long as they show.
pub(super) fn is_left_over(scored: &Scored<'_>, grid: Grid, slots: &Slots) -> bool {
    let Some(shift) = scored.shift.filter(|shift| shift.doublings >= MOVED) else { return false };
    let track = scored.track;
    let keeps_the_past = match track.key.measure {
        Measure::Level => {
            matches!(track.key.kind, SignalKind::Gauge | SignalKind::Other | SignalKind::Memory)
        }
        Measure::Usage => shift.after < NEARLY_FULL,
        _ => false,
    };
    let first = slots.window.start.saturating_sub(grid.count_slots(SETTLED_SECS));
    let is_after_baseline = grid.times().nth(first).is_some_and(|at| at > grid.baseline.end);
    if !keeps_the_past || !is_after_baseline {
        return false;
    }
    let tolerance = FLAT_SHARE * (shift.after - shift.before).abs();
    let is_flat =
        |values: &Values| measure_range(values.sums.get(first..).unwrap_or_default()) <= tolerance;
    track.values.sums.get(first).is_some_and(|level| level.is_finite())
        && is_flat(&track.values)
        && track.members.iter().all(|member| is_flat(&member.values))
}

/// Missing samples are ignored.
fn measure_range(levels: &[f64]) -> f64 {
    let highest = levels.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    highest - levels.iter().copied().fold(f64::INFINITY, f64::min)
}

/// Whether only a few instances were slow, for less than half of the window, and no longer are.
pub(super) fn is_passing_spike(scored: &Scored<'_>, scale: &Scale, slots: &Slots) -> bool {
    let Some(shift) = scored.shift else { return false };
    let has_passed = || {
        let levels = scale.list_levels(scored.values(), &slots.window);
        let near_usual = shift.before + PASSED_SHARE * (shift.after - shift.before);
        levels.last().is_some_and(|last| last.measured < near_usual)
    };
    scored.track.key.kind == SignalKind::Latency
        && !scored.outliers.is_empty()
        && shift.lasting_doublings < MOVED
        && has_passed()
}
