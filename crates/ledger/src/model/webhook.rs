//! Recognizes what Alertmanager's webhook has recorded in an incident.

use crate::id::EvidenceId;
use crate::model::state::{EvidenceKind, State};

/// The label of an incident that Alertmanager's webhook opened. Its value identifies the alerts.
pub const WEBHOOK_LABEL: &str = "alertmanager_group";
/// The key of the stream in which the webhook keeps each notification.
pub const WEBHOOK_STREAM: &str = "alertmanager-alerts";
/// The title that the webhook gives each notification.
pub const NOTIFICATION_TITLE: &str = "Alertmanager notification";
/// The title of a notification that came from another incident, with its alerts.
pub const MOVED_NOTIFICATION_TITLE: &str = "Alertmanager notification, moved here";

/// Whether the webhook added this evidence. People can add files to its stream too.
pub fn is_notification(state: &State, id: EvidenceId) -> bool {
    let Some(record) = state.evidence.get(&id) else { return false };
    let EvidenceKind::Material { title, .. } = &record.what else { return false };
    [NOTIFICATION_TITLE, MOVED_NOTIFICATION_TITLE].contains(&title.as_str())
        && record.stream.0 == WEBHOOK_STREAM
        && state.has_alert_groups()
}
