//! Says whether an incident goes on. Its status and its episodes decide that, and its age does not.

use evidence::time::Micros;
use ledger::model::state::State;
use ledger::rules::episodes::{Lane, RuleStatus};
use ledger::rules::incident_start;

/// An incident that is opened this long after its start is usually opened to write it up.
const WRITE_UP_SECS: i64 = 86_400;

/// Whether the present says anything about the incident, if only that it has recovered.
pub(crate) fn is_ongoing(state: &State) -> bool {
    state.incident.is_some() && !state.is_over() && !state.is_about_past_alert()
}

/// Whether the incident is ongoing, and its fault may have lasted until `at` or longer.
pub(crate) fn may_fail_until(state: &State, at: Micros) -> bool {
    let Some(incident) = state.incident.as_ref().filter(|_| is_ongoing(state)) else {
        return false;
    };
    let lanes = state.list_lanes();
    if let Some(recovery) = lanes.find_recovery() {
        return at <= recovery;
    }
    // A notification is all that can show the firing of a rule that has no query.
    let is_seen_firing = |lane: &Lane| {
        let has_query = state.find_alert_rule(lane.rule).is_some_and(|rule| rule.query.is_some());
        lane.status == RuleStatus::Firing && (lane.as_of.is_some() || !has_query)
    };
    let is_write_up = incident_start(state).plus_secs(WRITE_UP_SECS) < incident.opened.at;
    !is_write_up || lanes.list_counted().any(is_seen_firing)
}
