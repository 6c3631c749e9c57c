//! Chooses the times that a first look compares.
//!
//! The window is the first ten minutes from the onset, as far as they have passed. The baseline is
//! the healthy interval that the chart found, or else ten minutes that end safely before the onset.
//!
//! For example, a person has set the onset to 14:00, and it is now 14:06. The window is 14:00 to
//! 14:06, and the baseline 13:48 to 13:58. If another first look has just used nearly the same
//! times, those are taken.
//!
//! The alert's history can show later that the baseline lies in a drift or an earlier episode. The
//! baseline then moves to before that.

use super::chart::{Timing, update_alert};
use super::first_look::FirstLook;
use crate::analyses::leads::Leads;
use crate::following::{is_ongoing, may_fail_until};
use evidence::time::{Micros, Window};
use ledger::model::state::State;
use ledger::rules::alert::MIN_SCAN_SECS;
use ledger::rules::episodes::Lookback;
use ledger::rules::impact::list_recorded_periods;
use service_types::changes::Windows;
use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

/// As on the page "What changed": the first minutes show the cause best.
const WINDOW_SECS: i64 = 600;
/// A fault begins before its symptom shows, so the baseline ends at least this long before the
/// onset.
const MIN_GAP_SECS: i64 = 120;
/// A repeated scan covers at most this long, so that its cost stays like that of the first.
const MAX_RESCAN_SECS: i64 = 1_800;
/// How far a window may move to share a scan. At half of `MIN_GAP_SECS`, a shared baseline still
/// ends before the onset.
const MAX_SHIFT_SECS: i64 = MIN_GAP_SECS / 2;
/// Traffic follows the time of day, so a baseline that is further away keeps the window's time of day.
const MAX_NEAR_SECS: i64 = 3 * 3_600;
const DAY_SECS: i64 = 86_400;
/// Enough for all the different onsets in one storm of alerts.
const MAX_REMEMBERED: usize = 64;

/// The windows of this server's latest first looks.
#[derive(Default)]
pub(super) struct RecentWindows(Mutex<VecDeque<Windows>>);

impl RecentWindows {
    /// Replaces windows by similar earlier ones. The alerts of one fault begin seconds apart, but
    /// only equal windows can share a scan.
    fn align(&self, wanted: Windows) -> Windows {
        let mut recent = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(earlier) = recent.iter().find(|earlier| are_alike(**earlier, wanted)) {
            return *earlier;
        }
        recent.push_front(wanted);
        recent.truncate(MAX_REMEMBERED);
        wanted
    }
}

/// Whether no edge differs by more than a quarter of the incident window, or by a minute.
pub(super) fn are_alike(one: Windows, other: Windows) -> bool {
    let max_secs = (other.incident.secs() / 4).min(MAX_SHIFT_SECS);
    let list_edges = |Windows { baseline, incident }| {
        [baseline.start, baseline.end, incident.start, incident.end].map(Micros::secs)
    };
    let mut pairs = list_edges(one).into_iter().zip(list_edges(other));
    pairs.all(|(edge, other_edge)| (edge - other_edge).abs() <= max_secs)
}

impl FirstLook {
    pub(super) async fn choose_windows(&self, timing: Timing) -> Windows {
        self.service.memory.windows.align(self.place_own_windows(timing).await)
    }

    /// The windows for this alert alone, which no other first look takes over.
    pub(super) async fn place_own_windows(&self, timing: Timing) -> Windows {
        // An error is ignored: without the state, no scan can be recorded either.
        let state = self.service.incidents.state(&self.ledger).await.unwrap_or_default();
        let onset = ledger::rules::onset(&state);
        // What the chart says about its own onset does not hold for one that a person entered.
        let is_from_person = onset.is_some() && state.qualify_onset().is_none();
        let timing = if is_from_person { Timing::default() } else { timing };
        let started = self.firing.started;
        let times = Times {
            onset: Micros::from_secs(onset.unwrap_or(started).secs()),
            started,
            ended: self.firing.ended,
            now: Micros::from_secs(self.service.times.query_now(&state).secs()),
        };
        place_windows(times, timing)
    }

    /// `None` if the baseline is clear of the fault, or if no better one is known.
    pub(super) fn move_baseline(&self, lookback: &Lookback, scanned: Windows) -> Option<Windows> {
        let baseline = find_clear_baseline(lookback, scanned)?;
        Some(self.service.memory.windows.align(Windows { baseline, ..scanned }))
    }

    /// The baseline of the earlier scans, and the last period of the impact up to now. An incident
    /// whose fault ended before that window keeps the windows that it had.
    pub(super) async fn choose_latest_windows(&self) -> Windows {
        if let Some(windows) = self.given_windows {
            return windows;
        }
        let state = self.service.incidents.state(&self.ledger).await.unwrap_or_default();
        let leads = Leads::of(&state);
        // A scan of the fault's origin may have ended days before the incident began.
        let is_of_incident =
            |windows: &Windows| Some(windows.incident.end) >= ledger::rules::onset(&state);
        let earlier = match leads.and_then(|leads| leads.windows).filter(is_of_incident) {
            Some(windows) => windows,
            None => self.choose_windows(Timing::default()).await,
        };
        if !is_ongoing(&state) {
            return earlier;
        }
        // This reads the rules, so the state that follows has their current episodes.
        let relapse = self.find_relapse(&state).await;
        let state = self.service.incidents.state(&self.ledger).await.unwrap_or(state);
        let now = Micros::from_secs(self.service.times.query_now(&state).secs());
        if !may_fail_until(&state, now.plus_secs(-MAX_RESCAN_SECS)) {
            return earlier;
        }
        let began =
            list_recorded_periods(&state).last().map_or(self.firing.started, |last| last.began);
        if relapse.is_some() {
            // If this cannot be recorded, no scan can be either.
            let note = |state: &State| update_alert(state, |alert| alert.scanned_relapse = relapse);
            let _ = self.record(note).await;
        }
        let start = Micros::from_secs(relapse.unwrap_or(began).secs())
            .clamp(now.plus_secs(-MAX_RESCAN_SECS), now.plus_secs(-MIN_SCAN_SECS));
        Windows { baseline: earlier.baseline, incident: Window { start, end: now } }
    }

    /// When the alert's metric last began to fail after a recovery. An onset that the timeline has for
    /// that outage is preferred, because a person may have corrected it.
    async fn find_relapse(&self, state: &State) -> Option<Micros> {
        let outages =
            self.service.follower.read_lanes(&self.ledger, &self.opener).await.ok()?.list_outages();
        let [previous, last] = outages.last_chunk()?;
        let recovered = previous.find_recovery()?;
        let onsets = state
            .timeline_entries()
            .filter(|entry| state.is_further_onset(entry.id) && !state.is_retracted(entry.id));
        let recorded = onsets.map(|entry| entry.occurred.at).filter(|at| *at >= recovered).max();
        Some(recorded.unwrap_or(last.began))
    }
}

#[derive(Clone, Copy)]
struct Times {
    onset: Micros,
    /// When the alert began to fire.
    started: Micros,
    /// When it resolved, if it has.
    ended: Option<Micros>,
    now: Micros,
}

fn place_windows(Times { onset, started, ended, now }: Times, timing: Timing) -> Windows {
    let start = onset.min(now.plus_secs(-MIN_SCAN_SECS));
    let mut end = start.plus_secs(WINDOW_SECS).min(now);
    // The window ends with the recovery, so that a past alert is not mixed with the next incident.
    if let Some(recovered) = timing.estimate.and_then(|estimate| estimate.ended).or(ended) {
        end = end.min(recovered.max(started.plus_secs(MIN_SCAN_SECS)));
    }
    let baseline = match timing.estimate.and_then(|estimate| estimate.healthy) {
        Some(healthy) if healthy.end.secs() + MIN_GAP_SECS <= onset.secs() => healthy,
        _ => {
            let end = start.plus_secs(-timing.hidden_secs.max(MIN_GAP_SECS));
            Window { start: end.plus_secs(-WINDOW_SECS), end }
        }
    };
    Windows { baseline, incident: Window { start, end } }
}

fn find_clear_baseline(lookback: &Lookback, scanned: Windows) -> Option<Window> {
    if !lookback.has_fault_in(scanned.baseline) {
        return None;
    }
    let end_at = |end: Micros| Window { start: end.plus_secs(-WINDOW_SECS), end };
    let known_since = lookback.window?.start;
    let is_near = |end: Micros| scanned.incident.start <= end.plus_secs(MAX_NEAR_SECS);
    // A rule notices a fault late, so the last minutes before an episode are left out.
    let ends = lookback.episodes.iter().map(|episode| episode.began.plus_secs(-WINDOW_SECS));
    let mut pauses = ends.filter(|end| is_near(*end)).map(end_at);
    let pause = pauses.rfind(|pause| known_since <= pause.start && !lookback.has_fault_in(*pause));
    pause.or_else(|| {
        let healthy = lookback.healthy.filter(|healthy| healthy.secs() >= WINDOW_SECS)?;
        let shift_secs = (healthy.end.secs() - scanned.incident.end.secs()).rem_euclid(DAY_SECS);
        let same_time = end_at(healthy.end.plus_secs(-shift_secs));
        let is_better = !is_near(healthy.end) && healthy.start <= same_time.start;
        Some(if is_better { same_time } else { end_at(healthy.end) })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The edges of the baseline and the window, in minutes from the onset.
    fn list_edges(elapsed_minutes: i64, hidden_secs: i64) -> [i64; 4] {
        let onset = Micros::from_secs(1_798_200_000);
        let times = Times {
            onset,
            started: onset,
            ended: None,
            now: onset.plus_secs(60 * elapsed_minutes),
        };
        let Windows { baseline, incident } =
            place_windows(times, Timing { estimate: None, hidden_secs });
        [baseline.start, baseline.end, incident.start, incident.end]
            .map(|edge| (edge.secs() - onset.secs()) / 60)
    }

    #[test]
    fn the_window_has_from_two_to_ten_minutes() {
        assert_eq!(list_edges(0, 0), [-14, -4, -2, 0]);
        assert_eq!(list_edges(6, 0), [-12, -2, 0, 6]);
        assert_eq!(list_edges(60, 0), [-12, -2, 0, 10]);
    }

    #[test]
    fn the_baseline_ends_before_what_the_rule_can_hide() {
        assert_eq!(list_edges(6, 300), [-15, -5, 0, 6]);
    }
}
