//! The time ranges that the dialogs of the Kafka pages start with. An empty range leaves the choice
//! to the picker.

use crate::features::charts::time_range::{Range, format_ongoing_range, format_range};
use crate::ui::dialog::DialogRequest;
use crate::ui::page::PageContext;
use crate::ui::time::use_wall_clock;
use evidence::time::Window;
use ledger::model::state::State;
use ledger::rules::kafka_defaults::{FirstLookWindows, find_first_look_windows};
use leptos::prelude::*;

/// As in the first look: the first minutes show the cause best.
const WINDOW_SECS: i64 = 600;
/// A fault begins before its symptom shows, so the baseline ends this long before the onset.
const GAP_SECS: i64 = 120;
/// A baseline can be days old, which would make the step of a history too coarse.
const MAX_LEAD_SECS: i64 = 1_800;

#[derive(Default)]
pub(super) struct ComparedRanges {
    pub incident: Range,
    pub baseline: Range,
}

/// The first look's windows, or else those that it would have chosen for the onset.
pub(super) fn choose_comparison(request: &DialogRequest<'_>) -> ComparedRanges {
    let windows = find_first_look_windows(request.state).or_else(|| {
        let onset = request.page.header.read_untracked().onset?;
        let end = onset.plus_secs(WINDOW_SECS).min(use_wall_clock().get_untracked());
        let healthy_until = onset.plus_secs(-GAP_SECS);
        Some(FirstLookWindows {
            baseline: Window::new(healthy_until.plus_secs(-WINDOW_SECS), healthy_until)?,
            incident: Window::new(onset, end)?,
        })
    });
    windows.map_or_else(ComparedRanges::default, |windows| ComparedRanges {
        incident: format_range(windows.incident),
        baseline: format_range(windows.baseline),
    })
}

/// One range that covers both windows of the first look.
pub(super) fn choose_history(page: PageContext, state: &State) -> Range {
    let Some(FirstLookWindows { baseline, incident }) = find_first_look_windows(state) else {
        return Range::default();
    };
    let start = baseline.start.clamp(incident.start.plus_secs(-MAX_LEAD_SECS), incident.start);
    format_ongoing_range(page, Window { start, ..incident })
}
