//! The periods in which some alerts of an incident were unknown.
//!
//! For example, a group has ten alerts, and Alertmanager's `max_alerts` lets two of them through. That
//! these two have resolved says nothing about the other eight. The gap lasts until a notification
//! lists the whole group.

use crate::model::event::Event;
use crate::model::state::{Stamp, State};
use crate::subjects::alert::AlertEvent;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

/// A group whose size swings around the limit has ever more gaps, and each event repeats the list.
/// Beyond this many, the oldest two count as one.
const MAX_PAST_GAPS: usize = 32;

/// It is stored, so its JSON must stay readable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Gaps {
    /// The groups whose last notification was incomplete.
    groups: BTreeSet<String>,
    /// The sequence number of the event that began the current gap.
    since_seq: Option<u64>,
    /// The sequence numbers of the earlier gaps, oldest first.
    past: Vec<Range<u64>>,
}

impl Gaps {
    pub(super) fn of(state: &State) -> Self {
        state.alerts.gaps.as_ref().map(|gaps| gaps.value.clone()).unwrap_or_default()
    }

    /// Whether some alerts were unknown for all the time between two events.
    pub(super) fn covers(&self, one: &Stamp, other: &Stamp) -> bool {
        let current = self.since_seq.map(|since| since..u64::MAX);
        let mut gaps = self.past.iter().chain(&current);
        gaps.any(|gap| gap.contains(&one.seq) && gap.contains(&other.seq))
    }
}

impl State {
    /// The alert groups that have alerts which the timeline lacks.
    pub fn list_incomplete_groups(&self) -> BTreeSet<String> {
        Gaps::of(self).groups
    }

    /// Whether alerts may be firing that the timeline lacks.
    pub fn has_unknown_alerts(&self) -> bool {
        self.alerts.gaps.as_ref().is_some_and(|gaps| !gaps.value.groups.is_empty())
    }
}

/// Records that some alerts of `group` are unknown. Empty if the state already says so.
pub fn plan_gap_start(state: &State, group: &str) -> Vec<Event> {
    let mut gaps = Gaps::of(state);
    if state.incident.is_none() || !gaps.groups.insert(group.to_owned()) {
        return Vec::new();
    }
    gaps.since_seq.get_or_insert(state.seq + 1);
    vec![AlertEvent::GapsChanged { gaps }.into()]
}

/// Records that all alerts of `group` are known again. Empty if the state already says so.
pub fn plan_gap_end(state: &State, group: &str) -> Vec<Event> {
    let mut gaps = Gaps::of(state);
    if !gaps.groups.remove(group) {
        return Vec::new();
    }
    if gaps.groups.is_empty() {
        gaps.past.extend(gaps.since_seq.take().map(|since| since..state.seq + 1));
    }
    if gaps.past.len() > MAX_PAST_GAPS
        && let [oldest, next, ..] = gaps.past.as_mut_slice()
    {
        next.start = oldest.start;
        gaps.past.remove(0);
    }
    vec![AlertEvent::GapsChanged { gaps }.into()]
}
