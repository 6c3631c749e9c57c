//! Finds the operations and commands that a service has begun to get or to call.
//!
//! For example, a cache gets `get` and `set` throughout, and `append` 9 times a second only after the
//! baseline. That is a new operation. A known route that gets another label in a rollout is none.

use crate::changes::fetch::samples::Slots;
use crate::changes::interpret::member::Measure;
use crate::changes::interpret::track::Track;
use service_types::changes::SignalKind;

/// An operation that is called less often can be missing from a baseline by chance.
const MIN_CALLS: f64 = 30.0;
/// A new operation needs calls in at least this many slots. A single burst, such as a job's, can be
/// missing from a baseline by chance.
const MIN_BUSY_SLOTS: usize = 3;

/// The name of the track's operation, if that is new. `tracks` are all of the scan.
pub(super) fn find_new_operation(
    track: &Track<'_>,
    tracks: &[Track<'_>],
    slots: &Slots,
) -> Option<String> {
    let key = &track.key;
    let was_used = |track: &Track<'_>| {
        track.values.sums.iter().take(slots.baseline.end).any(|increase| *increase > 0.0)
    };
    let is_count = key.kind == SignalKind::Traffic && key.measure == Measure::Rate;
    // The siblings of a series that screening picked are unknown.
    let is_picked = track.members.iter().any(|member| member.raw.is_picked);
    if !is_count || key.is_total || is_picked || was_used(track) {
        return None;
    }
    let busy = || track.values.sums.iter().skip(slots.window.start).filter(|sum| **sum > 0.0);
    let name = name_operation(track);
    if name.is_empty() || busy().count() < MIN_BUSY_SLOTS || busy().sum::<f64>() < MIN_CALLS {
        return None;
    }
    let known: Vec<String> = (tracks.iter())
        .filter(|other| other.key.is_sibling_of(key) && other.key.callee == key.callee)
        .filter(|other| was_used(other))
        .map(name_operation)
        .collect();
    if known.is_empty() || known.contains(&name) { None } else { Some(name) }
}

/// Empty if its metric has no label for the route or command.
fn name_operation(Track { key, entry, .. }: &Track<'_>) -> String {
    let routes = key.scope.iter().filter(|(label, _)| entry.is_route(label));
    routes.map(|(_, value)| value.as_str()).collect::<Vec<_>>().join(" ")
}
