//! Joins the firings of an alert across an outage of its source.
//!
//! For example, no alert at all has a sample from 14:00 to 14:08, and `up` shows that nothing was
//! scraped either. An alert that fired until 14:00 and again from 14:09 has then fired once.

use super::queries::{SILENCE_SECS, Session};
use super::{AlertHistory, AlertTrack};
use evidence::time::{Window, join_episodes};

/// A source may go on scraping for this long after its last evaluation.
const EVALUATION_SECS: i64 = 60;
/// By default, Prometheus itself resumes its alerts after an outage of up to an hour.
const MAX_PAUSE_SECS: i64 = 3_600;
/// After a restart, an alert may be pending for this long before it fires again.
const PENDING_SECS: i64 = 600;
/// Each pause costs a query, so only the newest are checked.
const MAX_PAUSES: usize = 20;

/// A time in which no alert fired, and about which the source has been asked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pause {
    window: Window,
    is_outage: bool,
}

/// If a query fails, the firings stay apart until the next reading.
pub(super) async fn bridge_outages(session: &mut Session<'_>, history: &mut AlertHistory) {
    for window in list_new_pauses(history) {
        let start = window.start.plus_secs(EVALUATION_SECS);
        let end = window.end.plus_secs(-PENDING_SECS).max(start.plus_secs(SILENCE_SECS));
        let Ok(is_outage) = session.has_stopped_during(Window { start, end }).await else { break };
        history.pauses.push(Pause { window, is_outage });
    }
    for outage in history.pauses.iter().filter(|pause| pause.is_outage) {
        history.alerts.values_mut().for_each(|track| bridge(track, outage.window));
    }
}

fn list_new_pauses(history: &AlertHistory) -> Vec<Window> {
    let exact = history.alerts.values().filter(|track| !track.is_summary);
    let firings = exact.flat_map(|track| &track.firings).copied().collect();
    let mut all = AlertTrack { firings, ..AlertTrack::default() };
    all.join_firings();
    (all.firings.iter().zip(all.firings.iter().skip(1)).rev())
        .map(|(firing, next)| Window { start: firing.end, end: next.start })
        .filter(|pause| (EVALUATION_SECS + SILENCE_SECS..=MAX_PAUSE_SECS).contains(&pause.secs()))
        .take(MAX_PAUSES)
        .filter(|pause| history.pauses.iter().all(|known| known.window != *pause))
        .collect()
}

fn bridge(track: &mut AlertTrack, outage: Window) {
    let around = outage.start.plus_secs(-EVALUATION_SECS)..=outage.end.plus_secs(PENDING_SECS);
    let is_outage = |pause: Window| {
        let spans_outage = pause.start < outage.end && outage.start < pause.end;
        spans_outage && around.contains(&pause.start) && around.contains(&pause.end)
    };
    let min_pause_us = track.find_min_pause_us();
    track.firings = join_episodes(std::mem::take(&mut track.firings), min_pause_us, is_outage);
}
