//! Chooses the range of the axis: the incident's current episode, and a little of what came before.
//!
//! It depends only on the record and the readings, and not on the clock, so all viewers share it.

use super::Series;
use evidence::time::{Micros, Window};
use ledger::model::event::IncidentState;
use ledger::rules::{Impact, ImpactPeriod, ImpactTime, incident_start, onset, state_since};
use service_types::leaders::Leaders;
use views::time_axis::join_windows;
use views::timeline_items::Item;

/// An episode that ended longer than this before the current one began would squeeze it.
const MAX_PAUSE_SECS: i64 = 6 * 3_600;
/// The axis shows this much before the onset, where the trigger usually is, and after the recovery.
const MARGIN_SECS: i64 = 900;
/// For a long episode, each margin is one part in this many of its length.
const MARGIN_PARTS: i64 = 6;
/// In the first minute, this still gives the axis a few samples and ticks.
const MIN_AXIS_SECS: i64 = 300;
/// Stored data that fills less than one part in this many gets the axis for itself.
const MIN_FILLED_PARTS: i64 = 5;

/// What is known of an incident's times.
struct Times {
    /// Oldest first. Never empty.
    periods: Vec<ImpactPeriod>,
    onset: Option<Micros>,
    /// When it was resolved.
    resolved: Option<Micros>,
    /// The time of the newest live reading.
    present: Option<Micros>,
    /// What the metric covers, or else the lanes of leadership.
    data: Option<Window>,
    /// The other times at which the axis has something to show.
    marks: Vec<Micros>,
}

impl Series<'_> {
    /// `None` if there is nothing to put on the axis.
    pub fn choose_window(&self, items: &[Item]) -> Option<Window> {
        let state = self.state;
        let history = self.leaders.and_then(Leaders::find_history);
        let data = self.build_metric().and_then(|metric| metric.find_extent()).or(history);
        let mut marks: Vec<Micros> =
            items.iter().flat_map(|item| [Some(item.at), item.until]).flatten().collect();
        marks.extend(self.list_found_changes().iter().map(|change| change.at));
        marks.extend(history.iter().flat_map(|history| [history.start, history.end]));
        // Without data, a rule that still fires is drawn up to the last event.
        let rules = self.lanes.find_axis().filter(|_| data.is_none());
        marks.extend(rules.filter(|_| !state.is_over()).map(|rules| rules.end));
        if marks.is_empty() && data.is_none() && self.leaders.is_none() {
            return None;
        }
        let impact = Impact::of(state);
        marks.extend(impact.end.map(ImpactTime::at));
        let outages = self.lanes.lanes.list_outages().into_iter();
        let mut periods: Vec<_> =
            outages.map(|one| ImpactPeriod::new(one.began, one.cleared)).collect();
        if periods.is_empty() {
            periods = impact.periods;
        }
        if periods.is_empty() {
            periods.push(ImpactPeriod::new(incident_start(state), None));
        }
        let is_resolved = state
            .incident
            .as_ref()
            .is_some_and(|incident| incident.state == IncidentState::Resolved);
        let resolved = state_since(state).filter(|_| is_resolved);
        let present = self.find_present_time();
        Times { periods, onset: onset(state), resolved, present, data, marks }.choose_window()
    }
}

impl Times {
    fn choose_window(&self) -> Option<Window> {
        let last = self.periods.last()?;
        let earliest = last.began.plus_secs(-MAX_PAUSE_SECS);
        let current =
            self.periods.iter().find(|one| one.ended.is_none_or(|end| end >= earliest))?;
        let is_near = |onset: &Micros| current.began.plus_secs(-MAX_PAUSE_SECS) <= *onset;
        let began =
            self.onset.filter(is_near).map_or(current.began, |onset| onset.min(current.began));

        let ends = self.data.iter().flat_map(|data| [data.start, data.end]);
        let known: Vec<Micros> = self.marks.iter().copied().chain(ends).chain(last.ended).collect();
        let newest = known.iter().copied().fold(began, Micros::max);
        let over = self.present.or(last.ended).or(self.resolved).unwrap_or(newest).max(began);
        let margin = ((over.secs() - began.secs()) / MARGIN_PARTS).max(MARGIN_SECS);
        // An entry may be a few seconds newer than the reading.
        let end = match self.present {
            Some(present) => present.max(newest),
            None => newest.min(over.plus_secs(margin)),
        };
        // The axis does not begin with a stretch in which there is nothing to see.
        let lead_in = began.plus_secs(-margin);
        let is_covered = self.data.is_some_and(|data| data.start < lead_in && lead_in < data.end);
        let first = known.into_iter().filter(|at| *at >= lead_in).fold(began, Micros::min);
        let start = if is_covered { lead_in } else { first };
        let window = Window { start: start.min(end.plus_secs(-MIN_AXIS_SECS)), end };

        let Some(data) = self.data.filter(|_| self.present.is_none()) else { return Some(window) };
        let filled = data.end.min(window.end).secs() - data.start.max(window.start).secs();
        let shortest = Window { start: data.end.plus_secs(-MIN_AXIS_SECS), ..data };
        Some(if filled * MIN_FILLED_PARTS < window.secs() {
            join_windows(data, shortest)
        } else {
            window
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minute(number: i64) -> Micros {
        Micros::from_secs(60 * number)
    }

    fn minutes(start: i64, end: i64) -> Option<Window> {
        Some(Window { start: minute(start), end: minute(end) })
    }

    /// The impact began in minute 1,000, and the data covers everything up to minute 5,000.
    fn build_times(periods: &[(i64, Option<i64>)]) -> Times {
        let to_period = |(began, ended): &(i64, Option<i64>)| {
            ImpactPeriod::new(minute(*began), ended.map(minute))
        };
        Times {
            periods: periods.iter().map(to_period).collect(),
            onset: Some(minute(1_000)),
            resolved: None,
            present: None,
            data: minutes(0, 5_000),
            marks: Vec::new(),
        }
    }

    #[test]
    fn a_live_axis_runs_from_before_the_onset_to_the_present() {
        let (present, data) = (Some(minute(1_010)), minutes(0, 1_010));
        let times = Times { present, data, ..build_times(&[(1_005, None)]) };
        assert_eq!(times.choose_window(), minutes(985, 1_010));
    }

    #[test]
    fn a_long_incident_shows_its_current_episode_and_those_just_before_it() {
        let periods = [(1_000, Some(1_020)), (4_000, Some(4_010)), (4_040, Some(4_060))];
        assert_eq!(build_times(&periods).choose_window(), minutes(3_985, 4_075));
    }

    #[test]
    fn a_pinned_chart_of_another_time_gets_the_axis() {
        let times = Times { data: minutes(100, 160), ..build_times(&[(1_000, Some(1_060))]) };
        assert_eq!(times.choose_window(), minutes(100, 160));
    }

    #[test]
    fn an_axis_of_entries_starts_at_the_first_one_near_the_onset() {
        let marks = [10, 990, 1_030].map(minute).into();
        let times = Times { data: None, marks, ..build_times(&[(1_000, None)]) };
        assert_eq!(times.choose_window(), minutes(990, 1_030));
    }
}
