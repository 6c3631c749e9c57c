//! Chooses the windows of a comparison.

use super::read::read;
use crate::registry::EvidenceStore;
use api::explore::{Baseline, Content, LevelHistogram};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;

/// An onset is usually noticed late, so the baseline ends this long before it.
const GAP_SECS: i64 = 120;
/// A shorter baseline would miss too much of what is normal.
const MIN_BASELINE_SECS: i64 = 300;
/// A window is not shortened to less than this.
const MIN_WINDOW_SECS: i64 = 10;

/// The window of an earlier search without a long time after the index's last line, which would thin
/// out the sample and make every rate seem to have fallen. `None` if it needs no trimming.
pub async fn find_active_window(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    onset: Option<Micros>,
) -> Option<Window> {
    let result = read(store, result).await.ok()?;
    // If only some of the index's lines stop, that is a change worth reporting.
    let is_whole_index = result.search.text.trim().is_empty() && result.search.filters.is_empty();
    let Content::Lines(lines) = result.content else { return None };
    let histogram = lines.histogram.filter(|_| is_whole_index && result.notices.is_empty())?;
    trim_empty_end(result.window, onset, &histogram)
}

/// Trims only if most of the examined window is empty, but not all of it.
fn trim_empty_end(
    window: Window,
    onset: Option<Micros>,
    histogram: &LevelHistogram,
) -> Option<Window> {
    let last = histogram.bars.iter().rfind(|bar| bar.counts.iter().any(|count| *count > 0))?;
    let end = last.start.plus_secs(histogram.interval_secs.into());
    let (examined, _) = choose_windows(window, onset, Baseline::Automatic);
    let active = Window::new(examined.start, end)?.secs();
    (MIN_WINDOW_SECS..examined.secs() / 2).contains(&active).then_some(Window { end, ..window })
}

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
            // A pattern is not new if the earlier part of the window has it.
            let start = end.plus_secs(-current.secs().max(MIN_BASELINE_SECS)).min(window.start);
            (current, Some(Window { start, end }))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use api::explore::Bar;

    #[test]
    fn only_a_mostly_empty_window_is_trimmed() {
        let minute = |number: i64| Micros::from_secs(number * 60);
        let bar = |start| Bar { start: minute(start), counts: [0, 0, u64::from(start < 20), 0] };
        let histogram = LevelHistogram { interval_secs: 60, bars: (0..30).map(bar).collect() };
        let trim = |onset, end| {
            let window = Window { start: minute(0), end: minute(end) };
            trim_empty_end(window, Some(minute(onset)), &histogram).map(|window| window.end)
        };
        assert_eq!(trim(10, 300), Some(minute(20)));
        assert_eq!(trim(10, 25), None);
        assert_eq!(trim(20, 300), None, "the lines stopped at the onset");
    }
}
