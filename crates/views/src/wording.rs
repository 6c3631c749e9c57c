//! Phrases that pages and documents share.

use ledger::model::event::IncidentState;
use ledger::model::state::{Incident, Question};
use ledger::text::single_line;

pub fn name_state(state: IncidentState) -> &'static str {
    match state {
        IncidentState::Investigating => "Investigating",
        IncidentState::Mitigated => "Mitigated",
        IncidentState::Resolved => "Resolved",
    }
}

pub fn status_label(incident: &Incident) -> &'static str {
    let is_abandoned = incident.closed.is_some() && incident.state != IncidentState::Resolved;
    if is_abandoned { "Closed" } else { name_state(incident.state) }
}

/// The text of a test is a statement, which would read as a fact on its own.
pub fn describe_question(question: &Question) -> String {
    let is_statement = question.refutes.is_some() && !question.text.ends_with('?');
    let prefix = if is_statement { "Check whether: " } else { "" };
    format!("{prefix}{}", single_line(&question.text))
}
