//! Phrases that several documents share.

use evidence::time::Micros;
use ledger::id::{ActorId, StreamKey};
use ledger::model::actor::Names;
use ledger::model::event::{Cite, Role};
use ledger::model::state::{Retraction, State};
use ledger::rules::Absence;
use ledger::text::{citations, single_line};
use std::collections::BTreeSet;

pub(super) const DEPENDENCY_FLAG: &str = "**Depends on a retracted claim.**";

pub(super) fn join_ids(ids: impl IntoIterator<Item = impl ToString>) -> String {
    ids.into_iter().map(|id| id.to_string()).collect::<Vec<_>>().join(", ")
}

/// For example, ` (E-1, E-2)`; empty without IDs.
pub(super) fn cite(ids: impl IntoIterator<Item = impl ToString>) -> String {
    let list = join_ids(ids);
    if list.is_empty() { list } else { format!(" ({list})") }
}

/// Puts `text` on one line and appends the citations that it does not contain.
pub(super) fn with_citations(text: &str, cites: &[Cite]) -> String {
    let mut cited: BTreeSet<_> = citations(text).into_iter().map(|(id, _)| id).collect();
    let others = cites.iter().map(|cite| cite.id).filter(|id| cited.insert(*id));
    format!("{}{}", single_line(text), cite(others))
}

pub(super) fn describe_retraction(claim: &str, retraction: &Retraction) -> String {
    let [claim, reason] = [claim, &retraction.why].map(single_line);
    format!("**Retracted:** ~~{claim}~~\nReason: {reason}{}", cite(&retraction.killed_by))
}

/// The names of the facts that are shown as badges.
pub(super) const SEVERITY: &str = "Severity";
pub(super) const STATUS: &str = "Status";

pub(super) fn format_severity(severity: u8) -> String {
    format!("SEV {severity}")
}

pub(super) fn stream_name(state: &State, key: &StreamKey) -> String {
    state.stream(key).map_or_else(|| key.0.clone(), |stream| stream.name.clone())
}

/// Such as "the coordinator". The post-mortem does not name people.
pub(super) fn name_role(state: &State, names: &Names, actor: &ActorId) -> String {
    let is_agent = names.0.get(actor).is_some_and(|name| name.agent);
    let role = match state.members.get(actor).map(|member| member.role) {
        _ if is_agent => "an agent",
        Some(Role::Coordinator) => "the coordinator",
        Some(Role::Investigator) => "an investigator",
        Some(Role::Responder) => "a responder",
        Some(Role::Reader) | None => "a participant",
    };
    role.to_owned()
}

pub(super) fn format_time(at: Micros) -> String {
    at.short()
}

pub(super) fn absence_label(absence: Absence) -> String {
    let reason = match absence {
        Absence::Proven { control } => {
            return format!(
                "Verified zero: the same query found data in another window ({control})."
            );
        }
        Absence::NoKnownEvent => "there is no known event to check it against".to_owned(),
        Absence::Unproven => "no control query was run".to_owned(),
        Absence::Partial => "the result may be incomplete".to_owned(),
        Absence::ControlFailed { control } => {
            format!("the control query also found nothing ({control})")
        }
    };
    format!("Cites an unverified zero: {reason}.")
}
