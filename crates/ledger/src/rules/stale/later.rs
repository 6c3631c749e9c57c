//! Finds the events that overtake a status or a next step although nothing that it cites has fallen.
//!
//! They matter only to those who act on an ongoing incident, so a report ignores them.

use super::{Purpose, StaleSummary, check_summary};
use crate::id::AnyId;
use crate::model::event::Cite;
use crate::model::state::{AuthoredText, Hypothesis, State};
use crate::rules::action_status::judge_action;
use crate::rules::drafts::find_quoted_verdict_name;
use crate::rules::{list_impact_periods, root_causes};
use evidence::time::Micros;

/// What follows a text sooner is usually the work that it announced. By default, two updates are
/// due in this time.
const GRACE_SECS: i64 = 3_600;

/// Like [`check_summary`], and also warns of a status or next step that the incident has left behind.
pub fn check_live_summary(state: &State) -> StaleSummary {
    let mut stale = check_summary(state);
    let describe = |written: &AuthoredText, purpose| {
        let mut sentences = list_new_causes(state, written, purpose);
        sentences.extend(list_new_verdicts(state, written));
        sentences.extend(describe_later_events(state, written, purpose));
        (!sentences.is_empty()).then(|| sentences.join(" "))
    };
    stale.status = stale.status.or_else(|| describe(state.stand.last()?, Purpose::Report));
    stale.next_step = stale.next_step.or_else(|| describe(state.next_step()?, Purpose::Plan));
    stale
}

/// A root cause overtakes a text from the time of an earlier one, and a plan about another hypothesis.
fn list_new_causes(state: &State, written: &AuthoredText, purpose: Purpose) -> Vec<String> {
    let mut marks = state.list_hypotheses().filter_map(|hypothesis| hypothesis.cause.as_ref());
    let had_cause = marks.any(|(mark, _)| mark.seq < written.stamp.seq);
    let describe = |cause: &Hypothesis| {
        let (mark, _) = cause.cause.as_ref().filter(|(mark, _)| mark.seq > written.stamp.seq)?;
        let names_rival = written.cites.iter().any(
            |cite| matches!(cite.id, AnyId::HypothesisId(id) if state.find_survivor(id) != cause.id),
        );
        (had_cause || (purpose == Purpose::Plan && names_rival)).then(|| {
            format!("{} was marked as the root cause on {} UTC.", cause.id, mark.at.short())
        })
    };
    root_causes(state).into_iter().filter_map(describe).collect()
}

/// A verdict overtakes a draft that quoted another one. A measurement that only
/// confirms the verdict does not.
fn list_new_verdicts(state: &State, written: &AuthoredText) -> Vec<String> {
    let describe = |cite: &Cite| {
        let AnyId::ActionId(id) = cite.id else { return None };
        let action = state.actions.get(&id)?;
        let quoted = find_quoted_verdict_name(state, &written.text, action)?;
        let verdict = judge_action(state, action);
        (quoted != verdict.name() && quoted != verdict.name_in_detail())
            .then(|| format!("The verdict on {id} is now “{}”.", verdict.name_with_reason()))
    };
    written.cites.iter().filter_map(describe).collect()
}

/// When an alert last fired again, or the impact began again, if that was after `written`.
fn find_relapse_since(state: &State, written: Micros) -> Option<Micros> {
    let firings = state.list_firing_changes().into_iter().filter(|change| change.is_firing);
    let onsets = list_impact_periods(state).into_iter().skip(1).map(|period| period.began);
    firings.map(|change| change.at).chain(onsets).max().filter(|at| *at > written)
}

/// Names the latest relapse, or else the latest action, or else the latest retraction. A plan may
/// well outlast a relapse or a retraction, so only an action that it does not mention overtakes it.
fn describe_later_events(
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
