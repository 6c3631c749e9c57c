//! What a reading of the rules has shown, and no notification will tell the chat.

use super::recovery::find_last_change;
use evidence::time::Micros;
use ledger::model::event::Event;
use ledger::model::state::State;
use ledger::rules::action_status::find_current_assessment;
use ledger::rules::assessment::Judgement;
use ledger::rules::episodes::{Lane, Lanes, RuleStatus, Unconfirmed};
use ledger::subjects::alert::AlertEvent;
use std::time::Duration;

/// Alertmanager waits 30 seconds by default before it reports an alert, which then is the news.
pub(super) const DELAY: Duration = Duration::from_secs(45);
/// A rule's usual evaluation interval, by which a reading and a notification may differ.
const EVALUATION_SECS: i64 = 60;

/// Each outweighs those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Correction {
    /// The alerts have cleared, and their metric shows no recovery.
    Unconfirmed,
    /// A rule fires after the end that the chat has heard of, as a silenced one can.
    Firing,
}

impl Correction {
    pub fn find(state: &State) -> Option<Self> {
        let lanes = state.list_lanes();
        let fires_after = |end: Micros| {
            let is_later = |lane: &Lane| lane.as_of > Some(end.plus_secs(EVALUATION_SECS));
            lanes.rules.iter().any(|lane| is_firing(lane) && is_later(lane))
        };
        if find_told_end(state).is_some_and(fires_after) {
            return Some(Self::Firing);
        }
        lanes.find_unconfirmed().map(|_| Self::Unconfirmed)
    }

    pub fn describe(self, lanes: &Lanes) -> Option<String> {
        match self {
            Self::Unconfirmed => lanes.find_unconfirmed().map(describe_unconfirmed),
            Self::Firing => {
                Some(format!("no alert is reported as firing, but {}", lanes.describe_open()?))
            }
        }
    }
}

/// Whether the event records a reading of a rule.
pub(super) fn concerns_reading(event: &Event) -> bool {
    matches!(
        event,
        Event::Alert(AlertEvent::HistoryRecorded { .. } | AlertEvent::HistoryChanged { .. })
    )
}

pub(super) fn is_firing(lane: &Lane) -> bool {
    lane.is_open() && lane.status == RuleStatus::Firing
}

pub(super) fn describe_unconfirmed(Unconfirmed { cleared, doubt, .. }: Unconfirmed) -> String {
    format!("Alert cleared at {} UTC, but {}", cleared.clock(), doubt.describe())
}

/// Whether the alerts have resolved, and a rule shows neither a failure nor a recovery.
pub(super) fn has_unknown_rule(state: &State) -> bool {
    let is_unknown = |lane: &Lane| lane.is_open() && lane.status.is_unknown();
    find_told_end(state).is_some() && state.list_lanes().rules.iter().any(is_unknown)
}

/// The news that ends a doubt. `None` while an alert fires, or until the rules show a recovery.
pub(super) fn describe_clearing(state: &State) -> Option<String> {
    let recovered = find_told_end(state).and(state.list_lanes().find_recovery())?;
    Some(format!("its rules are now known to be clear, since {} UTC", recovered.clock()))
}

/// When the alerts resolved, unless one has been reported since. Without such changes, it is the last
/// recovery that a verdict has dated.
fn find_told_end(state: &State) -> Option<Micros> {
    if let Some(last) = find_last_change(state) {
        return (!last.change.is_firing).then_some(last.change.at);
    }
    let verdicts =
        state.actions.values().filter_map(|action| find_current_assessment(state, action));
    let recoveries = verdicts.filter(|verdict| verdict.judgement == Judgement::Recovered);
    recoveries.filter_map(|verdict| verdict.recovered_at).max()
}
