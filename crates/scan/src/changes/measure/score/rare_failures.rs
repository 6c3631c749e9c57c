//! Finds a share of failures that multiplied, although it stays below the floor of shares.
//!
//! That floor allows for the few requests of one minute on a quiet route. Whole windows can have enough
//! requests to show a much smaller share, which still uses up an error budget.
//!
//! For example, 12 of 60,000 requests fail in the baseline, and 600 of 60,000 in the window.

use super::Shift;
use super::scale::{Scale, average, sum_weights};
use crate::changes::fetch::samples::Slots;
use crate::changes::interpret::member::Measure;
use crate::changes::interpret::track::Track;

/// Just enough to stand out, so that any larger share of failures comes first.
const DOUBLINGS: f64 = 1.6;
/// Five times what an objective of 99.9% allows.
const MIN_SHARE: f64 = 0.005;
/// Background failures come in bursts, so their share often varies severalfold.
const MIN_FACTOR: f64 = 10.0;
/// Fewer can be the requests that one instance had in flight when it stopped.
const MIN_FAILURES: f64 = 30.0;
/// A baseline without failures could as well have had this many, by the rule of three.
const UNSEEN_FAILURES: f64 = 3.0;

/// Raises the score of such a share. Any other shift is returned as it is.
pub(super) fn raise(shift: Shift, track: &Track<'_>, scale: &Scale, slots: &Slots) -> Shift {
    if track.key.measure != Measure::Share || shift.doublings >= DOUBLINGS {
        return shift;
    }
    let baseline = scale.list_samples(&track.values, &slots.baseline);
    let window = scale.list_samples(&track.values, &slots.window);
    let usual = average(&baseline) + UNSEEN_FAILURES / sum_weights(&baseline);
    let share = average(&window);
    if share < MIN_SHARE.max(MIN_FACTOR * usual) || share * sum_weights(&window) < MIN_FAILURES {
        return shift;
    }
    let levels = scale.list_levels(&track.values, &slots.window);
    let after = levels.iter().map(|level| level.measured).fold(share, f64::max);
    Shift { after, doublings: DOUBLINGS, ..shift }
}
