//! Chooses the windows of a comparison.

use api::explore::Baseline;
use evidence::time::{Micros, Window};

/// An onset is usually noticed late, so the baseline ends this long before it.
const GAP_SECS: i64 = 120;
/// A shorter baseline would miss too much of what is normal.
const MIN_BASELINE_SECS: i64 = 300;
/// A window is not shortened to less than this.
const MIN_WINDOW_SECS: i64 = 10;

/// The window to examine, and its baseline.
pub fn choose_windows(
    window: Window,
    onset: Option<Micros>,
    baseline: Baseline,
) -> (Window, Option<Window>) {
    match baseline {
        Baseline::Omitted => (window, None),
        Baseline::Window(baseline) => (window, Some(baseline)),
        Baseline::Automatic => {
            let onset = onset.filter(|onset| onset.plus_secs(MIN_WINDOW_SECS) <= window.end);
            let start = onset.map_or(window.start, |onset| onset.max(window.start));
            let current = Window { start, end: window.end };
            let end = onset.map_or(start, |onset| onset.plus_secs(-GAP_SECS));
            let start = end.plus_secs(-current.secs().max(MIN_BASELINE_SECS));
            (current, Some(Window { start, end }))
        }
    }
}
