//! Trims the window of a search to the time in which its index has lines.

use super::filter::is_whole_index;
use super::read::read;
use analysis::framework::baseline::{MIN_WINDOW_SECS, start_at_onset};
use analysis::framework::registry::EvidenceStore;
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use service_types::explore::{Content, LevelHistogram};

/// The window of an earlier search without a long time after the index's last line, which would thin
/// out the sample and make every rate seem to have fallen. `None` if it needs no trimming.
pub async fn find_active_window(
    store: &dyn EvidenceStore,
    result: EvidenceId,
    onset: Option<Micros>,
) -> Option<Window> {
    let result = read(store, result).await.ok()?;
    // If only some of the index's lines stop, that is a change worth reporting. With a notice, the
    // histogram may lack lines that exist.
    if !is_whole_index(&result.search) || !result.notices.is_empty() {
        return None;
    }
    let Content::Lines(lines) = result.content else { return None };
    trim_empty_end(result.window, onset, &lines.histogram?)
}

/// Trims only if most of the examined window is empty, but not all of it.
fn trim_empty_end(
    window: Window,
    onset: Option<Micros>,
    histogram: &LevelHistogram,
) -> Option<Window> {
    let last = histogram.bars.iter().rfind(|bar| bar.counts.iter().any(|count| *count > 0))?;
    let end = last.start.plus_secs(histogram.interval_secs.into());
    let examined = start_at_onset(window, onset);
    let active_secs = Window::new(examined.start, end)?.secs();
    if active_secs < MIN_WINDOW_SECS || active_secs >= examined.secs() / 2 {
        return None;
    }
    Some(Window { end, ..window })
}

#[cfg(test)]
mod tests {
    use super::*;
    use service_types::explore::Bar;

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
