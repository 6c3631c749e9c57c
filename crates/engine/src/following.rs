//! Follows an incident after its first look: the metric's current value, the actions and the
//! alert's chart.
//!
//! `rules` records the rules behind the alerts, and `episodes` reads them. `course` reads a metric, and
//! `present` describes its current value. `kafka` reads leadership and consumer groups, and `shared`
//! shares one such reading among everybody who looks. `measure` stores the verdict on an action, and
//! `chart` the alert's chart once the incident has moved on. `lending` says whose access all this uses.
//!
//! What is left to do follows from the ledger alone, so a restart or another server carries on. Every
//! server checks the incidents that it has loaded, and the first to take an incident's lease does its
//! work.

mod chart;
mod checks;
mod course;
mod effects;
mod episodes;
pub(crate) mod kafka;
mod lending;
mod measure;
mod pace;
mod present;
mod rules;
mod schedule;
mod subject;

pub(crate) use course::QUERY_TIMEOUT;
pub(crate) use episodes::MAX_UNATTENDED_SECS;
pub(crate) use pace::ReadingPaces;
pub(crate) use rules::{describe_rule, fit_event, write_survey};
pub(crate) use schedule::Schedule;

use ledger::id::LedgerId;
use ledger::model::event::IncidentState;
use ledger::model::state::State;

/// Work that is this much overdue is left to a person, so that an old or imported incident stays as it
/// is.
const MAX_DELAY_SECS: i64 = 6 * 3_600;
/// An incident that began longer ago is being written up, so its charts and scans do not run to now.
pub(crate) const MAX_ONGOING_SECS: i64 = 86_400;

/// Whether the present says anything about the incident.
fn is_ongoing(state: &State) -> bool {
    let is_open = (state.incident.as_ref())
        .is_some_and(|found| found.closed.is_none() && found.state != IncidentState::Resolved);
    is_open && !state.is_about_past_alert()
}

/// The name of the lease that a server must hold to measure the incident's actions.
fn name_lease(ledger: &LedgerId) -> String {
    format!("following/{ledger}")
}
