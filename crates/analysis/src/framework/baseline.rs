//! Chooses the windows of a comparison.
//!
//! With an automatic baseline, the examined window starts at the onset, if it contains that. The
//! baseline ends shortly before the onset, or else where the window starts. It is at least as long
//! as the examined window, and reaches back at least to the start of the search.
//!
//! For example, a search from 10:00 to 11:00 with an onset at 10:50 examines 10:50 to 11:00, against
//! 10:00 to 10:48.

use evidence::time::{Micros, Window};
use service_types::explore::Baseline;

/// An onset is usually noticed late, so the baseline ends this long before it.
const GAP_SECS: i64 = 120;
/// A shorter baseline would miss too much of what is normal.
const MIN_BASELINE_SECS: i64 = 300;
/// A window is not shortened to less than this, which would leave hardly any lines to compare.
pub const MIN_WINDOW_SECS: i64 = 10;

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
            let examined = start_at_onset(window, onset);
            let end = match find_usable_onset(window, onset) {
                Some(onset) => onset.plus_secs(-GAP_SECS),
                None => window.start,
            };
            let min_secs = examined.secs().max(MIN_BASELINE_SECS);
            // A pattern is not new if the earlier part of the search has it, so that part is included.
            let start = end.plus_secs(-min_secs).min(window.start);
            (examined, Some(Window { start, end }))
        }
    }
}

/// The part of a window from the onset on, or all of it if the onset is not within it.
pub fn start_at_onset(window: Window, onset: Option<Micros>) -> Window {
    match find_usable_onset(window, onset) {
        Some(onset) => Window { start: onset.max(window.start), end: window.end },
        None => window,
    }
}

/// An onset after the window, or just before its end, is ignored.
fn find_usable_onset(window: Window, onset: Option<Micros>) -> Option<Micros> {
    onset.filter(|onset| onset.plus_secs(MIN_WINDOW_SECS) <= window.end)
}
