//! Tells whether an incident that began at about the same time lies in another's scope.

use core_services::incidents::alert_facts::IncidentLocation;
use evidence::telemetry::Roles;
use ledger::rules::scope::Extent;
use scan::changes::AlertLocation;

/// One of the two scopes must hold the other incident's alert, so a database and its caller list each
/// other. Two callers of one database do not.
pub(crate) fn shares_scope(
    own: &IncidentLocation,
    other: &IncidentLocation,
    roles: &Roles,
) -> bool {
    let [own_alert, other_alert] =
        [own, other].map(|incident| AlertLocation::read(&incident.labels, roles));
    if !own_alert.shares_environment(&other_alert) || other_alert.contradicts(&own.scope) {
        return false;
    }
    let is_inside = match other.scope.extent {
        _ if !own.scope.is_narrow() => true,
        _ if !other_alert.is_unknown() => other_alert.names_part_of(&own.scope),
        Extent::Members => other.scope.members.iter().any(|member| own.scope.contains(member)),
        // Nothing says where it is, as when somebody opens an incident for the complaints of customers.
        _ => true,
    };
    is_inside || other.scope.is_narrow() && own_alert.names_part_of(&other.scope)
}
