//! Finds the events that overtake a status or a next step although it does not cite them.
//!
//! They matter only to those who act on an ongoing incident, so a report ignores them.

use super::{Purpose, StaleSummary, check_summary};
use crate::id::AnyId;
use crate::model::event::Attribute;
use crate::model::state::{AuthoredText, State};
use crate::rules::list_impact_periods;
use evidence::time::Micros;

/// What follows a text sooner is usually the work that it announced. By default, two updates are
/// due in this time.
const GRACE_SECS: i64 = 3_600;

/// Like [`check_summary`], and also warns of a status or next step that the incident has left behind.
pub fn check_live_summary(state: &State) -> StaleSummary {
    let mut stale = check_summary(state);
    stale.status =
        stale.status.or_else(|| describe_later_events(state, state.stand.last()?, Purpose::Report));
    stale.next_step = stale.next_step.or_else(|| {
        let next_step = state.authored_attribute(None, Attribute::NextStep)?;
        describe_later_events(state, next_step, Purpose::Plan)
    });
    stale
}

/// When an alert last fired again, or the impact began again, if that was after `written`.
fn find_relapse_since(state: &State, written: Micros) -> Option<Micros> {
    let firings = state.list_firing_changes().into_iter().filter(|change| change.is_firing);
    let onsets = list_impact_periods(state).into_iter().skip(1).map(|period| period.began);
    firings.map(|change| change.at).chain(onsets).max().filter(|at| *at > written)
}

/// Names the latest relapse, or else the latest action, or else the latest retraction. A plan may
/// well outlast a relapse or a retraction, so only an action that it does not mention overtakes it.
pub(crate) fn describe_later_events(
    state: &State,
    written: &AuthoredText,
    purpose: Purpose,
) -> Option<String> {
    if state.past_onset().is_some() {
        return None;
    }
    let is_report = purpose == Purpose::Report;
    if is_report && let Some(at) = find_relapse_since(state, written.stamp.at) {
        return Some(format!("The trouble came back on {} UTC.", at.short()));
    }
    let is_unforeseen = |id: AnyId, at: Micros| {
        at > written.stamp.at.plus_secs(GRACE_SECS)
            && written.cites.iter().all(|cite| cite.id != id)
    };
    let done =
        state.actions.values().filter_map(|action| Some((action.done.as_ref()?.at, action.id)));
    if let Some((_, action)) = done.filter(|(at, id)| is_unforeseen((*id).into(), *at)).max() {
        return Some(format!("{action} was done since."));
    }
    let retraction = state.retractions.values().next_back()?;
    (is_report && is_unforeseen(retraction.claim, retraction.stamp.at))
        .then(|| format!("{} was retracted since.", retraction.claim))
}
