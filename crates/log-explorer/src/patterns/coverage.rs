//! Finds the part of a window that has lines, over which rates are computed.
//!
//! Time before the logs begin would make every rate seem to have grown, and time after they end would
//! make it seem to have fallen. So a long silence at the start of the baseline, or at the end of the
//! window, is left out. For example, if a window from 10:00 to 11:00 has its last line at 10:20, its
//! rates are per 20 minutes.

use crate::sample::Sample;
use evidence::time::{Micros, Window};

/// With fewer lines to go by, a silence may be chance, and nothing is left out.
const MIN_LINES_TO_TRIM: u64 = 100;
/// A silence is left out only if it is longer than one part in this many of the window. A shorter one
/// distorts rates by at most a quarter, while a change has to double or halve them.
const SILENCE_ONE_IN: i64 = 5;
/// A shorter silence at the end may be a pause. It cannot halve the rates of a window of a minute.
const MIN_SILENCE_SECS: i64 = 30;

/// When the lines end, if that is long before the window does.
pub(crate) fn find_early_end(sample: &Sample, baseline: &Sample) -> Option<Micros> {
    let end = list_times(sample).max()?.plus_secs(1);
    let silence_secs = MIN_SILENCE_SECS.max(sample.window.secs() / SILENCE_ONE_IN);
    // Lines that end soon after the window starts are few, so the baseline says how many were due.
    let due =
        baseline.total as f64 * sample.window.secs() as f64 / baseline.window.secs().max(1) as f64;
    let is_sparse = sample.total < MIN_LINES_TO_TRIM && due < MIN_LINES_TO_TRIM as f64;
    if is_sparse || end.plus_secs(silence_secs) >= sample.window.end {
        return None;
    }
    Some(end)
}

/// The sample's window, without a long silence at its end.
pub(super) fn trim_end(sample: &Sample, baseline: &Sample) -> Window {
    Window { end: find_early_end(sample, baseline).unwrap_or(sample.window.end), ..sample.window }
}

/// The sample's window, without a long silence at its start.
pub(super) fn trim_start(sample: &Sample) -> Window {
    let window = sample.window;
    let Some(first) = list_times(sample).min() else { return window };
    let is_late = first > window.start.plus_secs(window.secs() / SILENCE_ONE_IN);
    if sample.total < MIN_LINES_TO_TRIM || !is_late {
        return window;
    }
    let whole_second = Micros::from_secs(first.secs());
    Window::new(whole_second, window.end).unwrap_or(window)
}

fn list_times(sample: &Sample) -> impl Iterator<Item = Micros> {
    sample.lines.iter().filter_map(|(line, _)| line.at)
}
