//! The colour of each state that both the pages and the documents show.

use super::TagTone;
use ledger::model::event::IncidentState;
use ledger::rules::action_status::ActionStatus;
use views::wording::name_state;

/// A mitigated incident is not over, so only a resolved one is good news.
pub fn of_incident(state: IncidentState) -> TagTone {
    match state {
        IncidentState::Investigating => TagTone::Bad,
        IncidentState::Mitigated => TagTone::Doubtful,
        IncidentState::Resolved => TagTone::Good,
    }
}

/// A document keeps the incident's state only by its name.
pub(crate) fn of_incident_label(label: &str) -> TagTone {
    let states = [IncidentState::Investigating, IncidentState::Mitigated, IncidentState::Resolved];
    let state = states.into_iter().find(|state| name_state(*state) == label);
    state.map_or(TagTone::Neutral, of_incident)
}

pub fn of_action(status: ActionStatus) -> TagTone {
    match status {
        ActionStatus::Improved => TagTone::Good,
        ActionStatus::Worse => TagTone::Bad,
        ActionStatus::Proposed
        | ActionStatus::NotMeasured
        | ActionStatus::Inconclusive
        | ActionStatus::Mixed => TagTone::Doubtful,
        ActionStatus::Approved | ActionStatus::Declined | ActionStatus::NoEffect => {
            TagTone::Neutral
        }
    }
}
