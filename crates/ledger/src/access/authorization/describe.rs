//! Describes operations for refusal messages.

use super::Act;
use crate::id::AnyId;

pub(crate) const EDITING_INCIDENT: &str = "editing the incident";

/// Returns a phrase such as "closing the incident".
pub(crate) fn describe_act(act: Act<'_>) -> String {
    match act {
        Act::ListIncidents => "listing the incidents".to_owned(),
        Act::ReadIncident => "reading the incident".to_owned(),
        Act::OpenIncident => "opening an incident".to_owned(),
        Act::GetHelp(stream) => format!("completing a query on stream {stream}"),
        Act::MakeLink => "managing join links".to_owned(),
        Act::MakeUploadToken(stream) => {
            format!("creating an upload token for stream {stream}")
        }
        Act::Redact => "redacting the record".to_owned(),
        Act::SetLevel => EDITING_INCIDENT.to_owned(),
        Act::RunHouse => "managing people and sources".to_owned(),
        Act::Write(command) => command.describe(),
    }
}

pub(crate) fn describe_edit(item: impl Into<AnyId>) -> String {
    format!("editing {}", item.into().mention())
}
