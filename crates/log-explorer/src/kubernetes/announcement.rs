//! The words by which a line announces a deploy, or the end of a process.

use super::MAX_FIELDS;
use crate::schema::{FieldType, Schema};
use crate::settings::kafka;
use evidence::telemetry::FieldRole;

/// In lower case. `released` and `deployment` alone are far more often about locks and workloads.
pub const DEPLOY_PHRASES: [&str; 10] = [
    "deploy",
    "deployed",
    "deploying",
    "redeployed",
    "deployment of",
    "rollout",
    "rolled out",
    "rolling out",
    "rollback to",
    "rolled back to",
];
/// What systemd and the kernel log about a process that crashed or was killed.
pub const EXIT_PHRASES: [&str; 2] = ["main process exited", "killed process"];

/// KQL for the lines with one of the phrases. `None` if the index has no message to search.
pub(super) fn write_search(schema: &Schema, includes_deploys: bool) -> Option<String> {
    let fields = schema.list(FieldRole::Message);
    let of_type =
        |wanted| fields.iter().filter(move |field| schema.find_type(field) == Some(wanted));
    let phrases = DEPLOY_PHRASES
        .iter()
        .filter(|_| includes_deploys)
        .chain(&EXIT_PHRASES)
        .chain(&kafka::PHRASES);
    let any = phrases.map(|phrase| format!("\"{phrase}\"")).collect::<Vec<_>>().join(" or ");
    let split = of_type(FieldType::Text).chain(of_type(FieldType::Mixed)).take(MAX_FIELDS);
    let conditions: Vec<_> = split.map(|field| format!("{field}:({any})")).collect();
    if !conditions.is_empty() {
        return Some(conditions.join(" or "));
    }
    // A wildcard is case-sensitive, so these leave out a first letter that may be a capital.
    let deploys = if includes_deploys { " or *eploy* or *oll*out* or *oll*back*" } else { "" };
    let field = of_type(FieldType::Keyword).next()?;
    Some(format!("{field}:(*process*exited* or *illed*process*{deploys})"))
}
