//! Phrases that pages and documents share.

use crate::model::event::IncidentState;
use crate::model::state::{Incident, Question};
use crate::text::single_line;

pub(crate) const RESOLVED: &str = "Resolved";
pub(crate) const MITIGATED: &str = "Mitigated";

pub(crate) fn status_label(incident: &Incident) -> &'static str {
    match incident.state {
        IncidentState::Resolved => RESOLVED,
        _ if incident.closed.is_some() => "Closed",
        IncidentState::Investigating => "Investigating",
        IncidentState::Mitigated => MITIGATED,
    }
}

/// The text of a test is a statement, which would read as a fact on its own.
pub(crate) fn describe_question(question: &Question) -> String {
    let is_statement = question.refutes.is_some() && !question.text.ends_with('?');
    let prefix = if is_statement { "Check whether: " } else { "" };
    format!("{prefix}{}", single_line(&question.text))
}
