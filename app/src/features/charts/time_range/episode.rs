//! Fits the default time range to the incident's current episode.

use super::{HOUR_SECS, MARGIN_SECS, MAX_DEFAULT_SECS};
use evidence::time::{Micros, Window};
use ledger::rules::episodes::Lanes;

/// A shorter pause of a flapping alert is no baseline, so the episodes around it count as one.
const MIN_PAUSE_SECS: i64 = 300;
/// The range has this much time before the episode, even if an unrelated one reaches into it.
const MIN_BASELINE_SECS: i64 = 60;

/// The latest episode that counts, and the healthy time around it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct CurrentEpisode {
    pub began: Micros,
    cleared: Option<Micros>,
    /// When the episode before it ended, whether or not that one counts.
    previous_end: Option<Micros>,
    /// When the first episode after it began, which a person has set aside.
    next_start: Option<Micros>,
}

impl CurrentEpisode {
    pub fn find(lanes: &Lanes) -> Option<Self> {
        let mut outages = lanes.list_outages();
        let last = outages.pop()?;
        let (mut began, cleared) = (last.began, last.cleared);
        let unrelated = || lanes.rules.iter().flat_map(|lane| &lane.unrelated);
        while let Some(flap) = outages.pop_if(|outage| {
            outage.lasts_until(began.plus_secs(-MIN_PAUSE_SECS))
                && !unrelated().any(|other| (outage.began..began).contains(&other.began))
        }) {
            began = flap.began;
        }
        let earlier = lanes.rules.iter().flat_map(|lane| &lane.earlier);
        let ends = unrelated().chain(earlier).chain(&outages).filter_map(|other| other.cleared);
        let starts = unrelated().map(|other| other.began);
        Some(Self {
            began,
            cleared,
            previous_end: ends.filter(|end| *end <= began).max(),
            next_start: starts.filter(|start| cleared.is_some_and(|end| end < *start)).min(),
        })
    }

    /// The incident's `onset` if that leads up to this episode, and otherwise the episode's start.
    pub fn choose_onset(self, onset: Micros) -> Micros {
        let leads_up = self.previous_end.is_none_or(|end| end < onset)
            && self.began < onset.plus_secs(HOUR_SECS);
        if leads_up { onset } else { self.began }
    }

    /// Widens the window to the episode, unless that is too long, and cuts off its neighbours.
    pub fn fit(self, window: Window) -> Window {
        // Both ends of a range are inclusive, so it stays a second away from a neighbour.
        let start =
            self.previous_end.map_or(window.start, |end| window.start.max(end.plus_secs(1)));
        let cleared = self.cleared.filter(|end| *end <= self.began.plus_secs(MAX_DEFAULT_SECS));
        let end = cleared.map_or(window.end, |end| window.end.max(end.plus_secs(MARGIN_SECS)));
        Window {
            start: start.min(self.began.plus_secs(-MIN_BASELINE_SECS)),
            end: self.next_start.map_or(end, |next| end.min(next.plus_secs(-1))),
        }
    }
}
