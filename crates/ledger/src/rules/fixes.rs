//! Lists the actions that fixed the incident. A person names them, and until then the list is a draft.

use super::impact::list_recorded_periods;
use super::{DismissalKind, ImpactPeriod, find_dismissal, find_relapse, milestone_times};
use crate::id::AnyId;
use crate::model::event::IncidentState;
use crate::model::state::{Action, State};
use crate::rules::action_status::{ActionStatus, judge_action};
use crate::rules::assessment::{Assessment, Judgement};
use evidence::time::Micros;

/// The actions that a person has [named](State::find_named_fixes), oldest first. Until then, these are
/// the actions whose recovery held and whose hypothesis stands, which callers must show as not confirmed.
pub fn list_fixes(state: &State) -> Vec<&Action> {
    if let Some(named) = state.find_named_fixes() {
        let mut done = list_done_actions(state);
        done.retain(|action| named.contains(&action.id));
        return done;
    }
    let mut fixes = list_helpful_actions(state);
    if !state.is_first_edition() {
        let last_relapse =
            list_recorded_periods(state).iter().skip(1).map(|period| period.began).max();
        fixes.retain(|action| {
            last_relapse <= done_at(action)
                && !judge_action(state, action).is_better_but_failing()
                && !has_lost_hypothesis(state, action)
        });
        // An alert that has cleared without its metric shows no fix.
        if !fixes.is_empty() && state.list_lanes().find_unconfirmed().is_some() {
            fixes.clear();
        }
    }
    fixes
}

/// Whether [`list_fixes`] is only a draft. The first edition of the report did not make that distinction.
pub fn are_fixes_drafted(state: &State) -> bool {
    state.find_named_fixes().is_none() && !state.is_first_edition()
}

/// Whether it cites hypotheses, and all of them are ruled out or retracted.
pub fn has_lost_hypothesis(state: &State, action: &Action) -> bool {
    let cited = action.cites.iter().filter_map(|cite| match cite.id {
        AnyId::HypothesisId(id) => state.hypotheses.get(&state.find_survivor(id)),
        _ => None,
    });
    let mut dismissals = cited.map(|hypothesis| find_dismissal(state, hypothesis)).peekable();
    dismissals.peek().is_some()
        && dismissals
            .all(|found| found.is_some_and(|found| found.kind != DismissalKind::Superseded))
}

/// The actions that are done and not retracted, oldest first.
pub fn list_done_actions(state: &State) -> Vec<&Action> {
    let mut done: Vec<&Action> = state.actions.values().map(AsRef::as_ref).collect();
    done.retain(|action| action.done.is_some() && !state.is_retracted(action.id));
    done.sort_by_key(|action| done_at(action));
    done
}

fn done_at(action: &Action) -> Option<Micros> {
    action.done.as_ref().map(|done| done.at)
}

/// The actions that helped, oldest first. If a period of impact ended and no action is known to
/// have helped, the last action before its end counts, provided that its effect is unknown.
///
/// Each period has its own fixes. In the last period, actions from before a Mitigated or Resolved
/// status that did not hold are left out, unless the incident ended again without another action.
fn list_helpful_actions(state: &State) -> Vec<&Action> {
    let mut done = list_done_actions(state);
    let periods = list_recorded_periods(state);
    let mut fixes = Vec::new();
    for (period, next) in periods.iter().zip(periods.iter().skip(1)) {
        let count = done.partition_point(|action| done_at(action) < Some(next.began));
        let own: Vec<&Action> = done.drain(..count).collect();
        fixes.extend(choose_fixes(state, &own, period.ended));
    }
    let is_unmitigated = state
        .incident
        .as_ref()
        .is_none_or(|incident| incident.state == IncidentState::Investigating);
    if let Some(relapse) = find_relapse(state) {
        let is_later = |action: &&Action| done_at(action) > Some(relapse.declared.at);
        if is_unmitigated || done.iter().any(is_later) {
            done.retain(is_later);
        }
    }
    let end =
        (!is_unmitigated).then(|| find_declared_end(state, &periods).unwrap_or(Micros(i64::MAX)));
    fixes.extend(choose_fixes(state, &done, end));
    fixes
}

/// When the last period was mitigated or resolved.
fn find_declared_end(state: &State, periods: &[ImpactPeriod]) -> Option<Micros> {
    let [.., mitigated, resolved] = milestone_times(state);
    let is_of_last = |at: &Micros| periods.iter().skip(1).all(|period| period.began <= *at);
    [mitigated.at, resolved.at].into_iter().flatten().find(is_of_last)
}

/// The fixes among the actions of one period. Without an `end`, only the actions that are known to
/// have helped count.
fn choose_fixes<'a>(state: &State, done: &[&'a Action], end: Option<Micros>) -> Vec<&'a Action> {
    let mut helped = done.to_vec();
    helped.retain(|action| judge_action(state, action).status == ActionStatus::Improved);
    let is_lasting = |action: &&Action| {
        state.is_first_edition()
            || !judge_action(state, action).has_helped_for_a_time()
                && !has_lost_hypothesis(state, action)
    };
    if helped.iter().any(is_lasting) || end.is_none() {
        return helped;
    }
    let last = done.iter().copied().rfind(|action| done_at(action) <= end);
    let is_unknown = |action: &&Action| {
        let verdict = judge_action(state, action);
        matches!(verdict.status, ActionStatus::NotMeasured | ActionStatus::Inconclusive)
            && !verdict.assessment.as_ref().is_some_and(has_deceptive_ending)
    };
    last.into_iter().filter(is_unknown).collect()
}

/// Whether the alert ended after the action for a reason that says nothing about the action.
fn has_deceptive_ending(assessment: &Assessment) -> bool {
    use Judgement::{Inconclusive, LostTraffic, NoData, UsualPause};
    assessment.rules.is_some()
        && matches!(assessment.judgement, Inconclusive | LostTraffic | NoData | UsualPause)
}
