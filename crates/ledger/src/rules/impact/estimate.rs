//! Completes the recorded periods of impact from the episodes of the incident's rules.
//!
//! A period stays whole if both its ends are timeline entries. Otherwise the impact pauses between two
//! episodes. Unless somebody has recorded its end, it ends where the alert's metric is back in its usual
//! range, or else when the alert cleared. No end is estimated while a rule holds, or while its recovery
//! is in doubt.
//!
//! For example, a backlog falls below its alert's threshold at 18:15:10, the alert clears at 18:15:47,
//! and the backlog is gone at 18:16:10. The impact ends at about 18:16:10.

use super::{ImpactPeriod, has_held, list_onsets, list_recorded_periods, list_recovery_entries};
use crate::id::TimelineEntryId;
use crate::model::event::{IncidentState, Milestone, Occurred, Precision};
use crate::model::state::State;
use crate::rules::episodes::{Episode, Lanes, RuleStatus};
use evidence::time::Micros;

const FROM_CHART: &str = "estimated from the chart";
const FROM_EPISODES: &str = "estimated from the episodes";
const AT_ALERT_END: &str =
    "when the alert cleared; its metric was not seen back in its usual range";
const AT_LEVEL_END: &str =
    "when the level was crossed; the metric was not seen back in its usual range";

/// When the incident had an impact. Every page and export takes its times from here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Impact {
    /// Oldest first, and empty if the start is unknown.
    pub periods: Vec<ImpactPeriod>,
    pub start: Option<ImpactTime>,
    /// A Recovery entry ends the impact even if nobody knows when it began.
    pub end: Option<ImpactTime>,
    /// The starts and ends that do not come from an episode alone.
    known_times: Vec<ImpactTime>,
}

/// The start or end of a period of impact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ImpactTime {
    pub occurred: Occurred,
    pub basis: Basis,
}

/// Where an [`ImpactTime`] comes from. The texts are clauses that can follow the time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Basis {
    Entry(TimelineEntryId),
    /// Somebody has entered it in the incident's details.
    Details,
    Estimate(&'static str),
    /// The impact had begun by then.
    Bound(&'static str),
    /// The end of the last episode stands in for a return to the usual range.
    RuleEnd(&'static str),
}

impl Basis {
    /// `None` for a time that somebody has entered.
    pub fn explain(self) -> Option<&'static str> {
        match self {
            Self::Entry(_) | Self::Details => None,
            Self::Estimate(text) | Self::Bound(text) | Self::RuleEnd(text) => Some(text),
        }
    }
}

impl ImpactTime {
    fn new(at: Micros, precision: Precision, basis: Basis) -> Self {
        Self { occurred: Occurred::point(at, precision), basis }
    }

    fn about(at: Micros, basis: Basis) -> Self {
        Self::new(at, Precision::About, basis)
    }

    pub fn at(self) -> Micros {
        self.occurred.at
    }

    pub fn has_entry(self) -> bool {
        matches!(self.basis, Basis::Entry(_))
    }

    /// The word that precedes a time which is not exact, with its space.
    pub fn hedge(self) -> &'static str {
        match self.basis {
            Basis::Bound(_) => "by ",
            _ if self.occurred.is_exact() => "",
            _ => "about ",
        }
    }

    /// The name of a start in a list of times, which has no room for a hedge.
    pub fn name_start(self) -> &'static str {
        match self.basis {
            Basis::Bound(_) => "Impact had begun by then",
            _ => Milestone::Onset.label(),
        }
    }
}

impl Impact {
    pub fn of(state: &State) -> Self {
        let mut impact = Self {
            periods: list_recorded_periods(state),
            start: None,
            end: None,
            known_times: list_recorded_times(state),
        };
        // A version from before the editor is rebuilt with the periods that it had.
        if !state.predates_editor() {
            impact.follow_episodes(state);
        }
        let ended = match impact.periods.last() {
            Some(last) => last.ended,
            None => {
                let recoveries = list_recovery_entries(state).map(|entry| entry.occurred.at);
                recoveries.max().filter(|end| has_held(state, *end))
            }
        };
        impact.start = impact.periods.first().map(|first| impact.date(first.began));
        impact.end = ended.map(|at| impact.date(at));
        impact
    }

    /// How well the start or end of one of the periods is known.
    pub fn date(&self, at: Micros) -> ImpactTime {
        let known = self.known_times.iter().copied().find(|time| time.at() == at);
        known.unwrap_or(ImpactTime::about(at, Basis::Estimate(FROM_EPISODES)))
    }

    /// The end, unless it is only that of an alert or a level.
    pub fn find_observed_end(&self) -> Option<ImpactTime> {
        self.end.filter(|end| !matches!(end.basis, Basis::RuleEnd(_)))
    }

    fn follow_episodes(&mut self, state: &State) {
        let lanes = state.list_lanes();
        let episodes = lanes.list_episodes();
        let mut recorded = std::mem::take(&mut self.periods);
        self.skip_set_aside(&lanes, &mut recorded);
        let chosen_at = state.find_period_choice().map(|choice| choice.stamp.at);
        let onsets = list_onsets(state);
        let is_given = |period: &ImpactPeriod| {
            let mut spans = onsets.iter().filter(|onset| onset.until.is_some());
            Some(period.began) <= chosen_at || spans.any(|onset| onset.at == period.began)
        };
        let next_starts = recorded.iter().skip(1).map(|next| Some(next.began)).chain([None]);
        for (period, next_start) in recorded.iter().zip(next_starts) {
            let has_entry = |at: Micros| self.date(at).has_entry();
            let is_whole = |end| is_given(period) || (has_entry(period.began) && has_entry(end));
            if period.ended.is_some_and(is_whole) {
                self.periods.push(*period);
                continue;
            }
            let own = episodes.iter().filter(|episode| is_within(episode, *period, next_start));
            let own: Vec<&Episode> = own.collect();
            let date_stop =
                |episode: &Episode| Some(state.date_recovery(&lanes, episode.find_recovery()?));
            let mut began = period.began;
            for (episode, next) in own.iter().zip(own.iter().skip(1)) {
                if let Some(stop) = date_stop(episode).filter(|stop| began < *stop) {
                    self.periods.push(ImpactPeriod::new(began, Some(stop.min(next.began))));
                    began = next.began;
                }
            }
            let estimate = match own.last().filter(|_| period.ended.is_none()) {
                Some(last) if next_start.is_some() => date_stop(last),
                Some(last) => estimate_end(state, &lanes, last).map(|end| {
                    self.known_times.push(end);
                    end.at()
                }),
                None => None,
            };
            let ended = period.ended.or(estimate.filter(|end| began < *end));
            self.periods.push(ImpactPeriod::new(began, ended));
        }
    }

    /// An episode that a person has set aside neither opens a period, nor gives the estimated start.
    fn skip_set_aside(&self, lanes: &Lanes, periods: &mut Vec<ImpactPeriod>) {
        let outages = lanes.list_outages();
        let is_unrelated = |at: Micros| {
            let mut unrelated = lanes.rules.iter().flat_map(|lane| &lane.unrelated);
            unrelated.any(|episode| episode.includes(at))
                && !outages.iter().any(|outage| outage.includes(at))
        };
        let start = periods.first().map(|first| first.began);
        periods.retain(|period| Some(period.began) == start || !is_unrelated(period.began));
        let Some((start, outage)) = start.zip(outages.first()) else { return };
        if self.date(start).basis.explain().is_none() || lanes.skip_set_aside(start) <= start {
            return;
        }
        match periods.as_mut_slice() {
            [only] if only.ended.is_none_or(|end| outage.began < end) => only.began = outage.began,
            [_, _, ..] => drop(periods.remove(0)),
            _ => {}
        }
    }
}

/// The times of the onsets and the Recovery entries, with the precision that they were given.
fn list_recorded_times(state: &State) -> Vec<ImpactTime> {
    let mut times = Vec::new();
    for onset in list_onsets(state) {
        let Some(entry) = onset.entry.and_then(|id| state.moments.get(&id)) else {
            times.push(match state.qualify_onset() {
                Some(text) if state.is_onset_bound() => {
                    ImpactTime::about(onset.at, Basis::Bound(text))
                }
                Some(text) => ImpactTime::about(onset.at, Basis::Estimate(text)),
                None => ImpactTime::new(onset.at, Precision::Minute, Basis::Details),
            });
            continue;
        };
        let basis = Basis::Entry(entry.id);
        times.push(ImpactTime { occurred: entry.occurred.to_start(), basis });
        times.extend(onset.until.map(|end| ImpactTime::new(end, entry.occurred.precision, basis)));
    }
    times.extend(list_recovery_entries(state).map(|entry| ImpactTime {
        occurred: entry.occurred.to_start(),
        basis: Basis::Entry(entry.id),
    }));
    times
}

fn is_within(episode: &Episode, period: ImpactPeriod, next_start: Option<Micros>) -> bool {
    episode.lasts_until(period.began)
        && match period.ended {
            Some(end) => episode.began < end,
            None => next_start.is_none_or(|next| !episode.lasts_until(next)),
        }
}

fn estimate_end(state: &State, lanes: &Lanes, last: &Episode) -> Option<ImpactTime> {
    let stopped = last.find_recovery()?;
    let is_pending = lanes.list_counted().any(|lane| lane.status == RuleStatus::Pending);
    let is_investigated = state.incident.as_ref()?.state == IncidentState::Investigating;
    if lanes.has_unknown_alerts || is_investigated && (is_pending || lanes.is_quiet()) {
        return None;
    }
    let end = match state.find_return(stopped) {
        Some(at) => ImpactTime::about(state.date_recovery(lanes, at), Basis::Estimate(FROM_CHART)),
        None => {
            let is_level = lanes.list_counted().all(|lane| lane.is_level);
            let text = if is_level { AT_LEVEL_END } else { AT_ALERT_END };
            ImpactTime::about(last.find_alert_end()?.max(stopped), Basis::RuleEnd(text))
        }
    };
    has_held(state, end.at()).then_some(end)
}
