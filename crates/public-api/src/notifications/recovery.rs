//! The chat messages during an incident: the state of its alerts, and the verdicts on its actions.

use super::correction::is_firing;
use super::flapping::Flapping;
use super::text::quote;
use ledger::id::ActionId;
use ledger::model::event::{ActionEvent, Event, TimelineEntryKind, TimelineEvent};
use ledger::model::state::State;
use ledger::rules::action_status::judge_action;
use ledger::rules::alert::FiringChange;
use ledger::rules::assessment::Judgement;
use ledger::subjects::alert::AlertEvent;

const MAX_TEXT_CHARS: usize = 200;

pub(super) struct LastChange {
    pub change: FiringChange,
    /// Set if the change is one flap among many.
    pub flapping: Option<Flapping>,
}

/// Whether the event may say that an alert has fired or resolved.
pub(super) fn concerns_alert(event: &Event) -> bool {
    matches!(
        event,
        Event::Timeline(TimelineEvent::Added { kind: TimelineEntryKind::Alert, .. })
            | Event::Timeline(TimelineEvent::Corrected { .. })
            | Event::Alert(AlertEvent::GapsChanged { .. })
    )
}

/// The change of the alerts that has overtaken all others, which are no news. Only Alertmanager's
/// notifications count, and not a list that somebody has imported.
pub(super) fn find_last_change(state: &State) -> Option<LastChange> {
    state.list_alert_groups().first()?;
    let mut changes = state.list_firing_changes();
    let flapping = Flapping::find(&changes);
    Some(LastChange { change: changes.pop()?, flapping })
}

pub(super) fn describe_change(state: &State, change: &FiringChange) -> String {
    let at = change.at.clock();
    if !change.is_firing {
        return format!("all alerts have resolved, at {at} UTC");
    }
    let alerts = state.list_reported_alerts();
    let own = alerts.iter().find(|alert| alert.is_firing && alert.since == change.at);
    let text = own.map(|alert| quote(&alert.text, MAX_TEXT_CHARS)).unwrap_or_default();
    format!("an alert is firing again, since {at} UTC\n{text}")
}

/// The action whose verdict this event records, if that verdict should be posted to the chat.
pub(super) fn find_verdict(event: &Event) -> Option<ActionId> {
    let Event::Action(ActionEvent::Assessed { action, verdict }) = event else { return None };
    verdict.as_ref()?.is_settled_news.then_some(*action)
}

/// `None` if the action has lost its settled verdict meanwhile, or if a relapse has overtaken its recovery.
pub(super) fn describe_verdict(state: &State, id: ActionId) -> Option<String> {
    let action = state.actions.get(&id)?;
    let verdict = judge_action(state, action);
    let assessment = verdict.assessment.as_ref().filter(|assessment| assessment.is_settled())?;
    if assessment.judgement == Judgement::Recovered
        && state.list_lanes().rules.iter().any(is_firing)
    {
        return None;
    }
    let text = quote(&action.text, MAX_TEXT_CHARS);
    Some(format!("the effect of {id}, \"{text}\"\n{}. Times are UTC.", verdict.describe()))
}
