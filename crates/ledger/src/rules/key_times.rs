//! Finds the moments that the post-mortem's durations, timeline and charts share.
//!
//! Each is `None` unless the record gives it. Changing the status does not end the impact, and an
//! onset that was copied from the alert does not say when the impact began.
//!
//! For example, a release goes out at 10:00, errors begin at 10:04 and an alert fires at 10:06. A
//! rollback at 10:09 is measured as an improvement, and someone selects Resolve at 10:40. The fix is
//! at 10:09, and the end of the impact is that of the [`Impact`], and never 10:40.

use super::impact::is_alert;
use super::{Impact, ImpactTime, list_fixes, milestone_times};
use crate::model::event::IncidentState;
use crate::model::state::{LifecycleChange, LifecycleEntry, State};
use crate::rules::episodes::Lanes;
use crate::rules::steps::trigger::list_triggers;
use evidence::time::Micros;

/// A team may open an incident some hours after a short impact and then work on it as usual. One
/// that is opened more than a day later only records the past.
const MIN_AFTERWARDS_SECS: i64 = 86_400;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyTimes {
    pub trigger: Option<Micros>,
    /// The start of the first [period](super::ImpactPeriod).
    pub impact_began: Option<Micros>,
    /// The first alert of the incident. `None` if a person noticed it.
    pub alert: Option<Micros>,
    /// When the last of [`list_fixes`] was done.
    pub fix: Option<Micros>,
    /// The end of the last period.
    pub impact_ended: Option<Micros>,
}

pub fn find_key_times(state: &State) -> KeyTimes {
    let [_, detected, ..] = milestone_times(state);
    let impact = Impact::of(state);
    let detection = detected.moment.and_then(|id| state.moments.get(&id));
    let alert = detected.at.filter(|_| detection.is_none_or(|entry| is_alert(state, entry)));
    let fixes = list_fixes(state);
    KeyTimes {
        trigger: list_triggers(state).iter().map(|trigger| trigger.at).min(),
        impact_began: find_known_start(state, &impact).map(ImpactTime::at),
        alert: alert.or_else(|| Some(state.find_fired_alert()?.started)),
        fix: fixes.iter().filter_map(|action| Some(action.done.as_ref()?.at)).max(),
        impact_ended: impact.end.map(ImpactTime::at),
    }
}

impl State {
    /// The time to show for a failure that `stopped`. As in a verdict, a stop that cannot be told from an
    /// action's own time is not dated before that action.
    pub fn date_recovery(&self, lanes: &Lanes, stopped: Micros) -> Micros {
        let mut episodes = lanes.rules.iter().flat_map(|lane| &lane.episodes);
        let episode = episodes.rfind(|episode| episode.stopped == Some(stopped));
        let uncertain_secs = episode.copied().unwrap_or_default().measure_uncertainty();
        let possible = stopped..=stopped.plus_secs(uncertain_secs);
        let mut times = self.actions.values().filter_map(|action| Some(action.done.as_ref()?.at));
        times.find(|at| possible.contains(at)).unwrap_or(stopped)
    }
}

/// The start of the impact, unless it was only copied from the alert.
pub fn find_known_start(state: &State, impact: &Impact) -> Option<ImpactTime> {
    let [_, detected, ..] = milestone_times(state);
    let is_copied = |start: &ImpactTime| {
        !start.has_entry() && Some(start.at().secs()) == detected.at.map(Micros::secs)
    };
    impact.start.filter(|start| !is_copied(start) || state.find_period_choice().is_some())
}

/// When the incident ended, if it was only entered afterwards. The times at which somebody wrote a
/// text or changed the status then say nothing about it.
pub fn find_past_end(state: &State) -> Option<Micros> {
    let opened = state.incident.as_ref()?.opened.at;
    let [.., resolved] = milestone_times(state);
    let end = Impact::of(state).end.map(ImpactTime::at).or(resolved.at)?;
    (end.plus_secs(MIN_AFTERWARDS_SECS) < opened && !state.is_first_edition()).then_some(end)
}

/// The last time that the status went back to Investigating.
pub struct Relapse<'a> {
    /// The change to Mitigated or Resolved that did not hold.
    pub declared: &'a LifecycleEntry,
    pub resumed: &'a LifecycleEntry,
}

pub fn find_relapse(state: &State) -> Option<Relapse<'_>> {
    let mut newest_first = state.lifecycle.iter().rev();
    let resumed = newest_first
        .find(|entry| entry.change == LifecycleChange::Status(IncidentState::Investigating))?;
    let declared = newest_first.find(|entry| matches!(entry.change, LifecycleChange::Status(_)))?;
    Some(Relapse { declared, resumed })
}
