//! Counts which fields of a source's documents are read as the message, the level and so on, for
//! `inquest source describe`.
//!
//! Each document is read as the explorer reads it. If 90 of 100 have their level in `log.level` and
//! the others have none, the level has that one field, with 90 lines.

use evidence::query::code::find_revision;
use evidence::reading::Line;
use evidence::telemetry::{FieldRole, Roles};
use file_readers::logs::record::{self, read_document};
use ledger::id::EvidenceId;
use service_types::explore::LogLine;
use std::collections::{BTreeMap, BTreeSet};

/// What a field can be read as, each with the name that the command prints. A source's
/// configuration can choose the field for each of these.
const ROLES: [(FieldRole, &str); 7] = [
    (FieldRole::Message, "Message"),
    (FieldRole::Level, "Level"),
    (FieldRole::Service, "Service"),
    (FieldRole::Origin, "Pod or host"),
    (FieldRole::Version, "Version"),
    (FieldRole::TraceId, "Trace ID"),
    (FieldRole::Duration, "Duration"),
];

/// How some documents were read.
#[derive(Debug)]
pub struct FieldUse {
    pub roles: Vec<RoleUse>,
    /// The services that the lines were attributed to.
    pub services: BTreeSet<String>,
    /// The fields that have no role in any of the documents.
    pub other_fields: BTreeSet<String>,
}

#[derive(Debug)]
pub struct RoleUse {
    pub name: &'static str,
    /// The number of lines in which each field has this role.
    pub fields: BTreeMap<String, usize>,
}

/// Counts the fields that play each role. The documents must be whole, with the message still among
/// their fields. `roles` holds the choices from the source's configuration.
pub fn describe_fields(documents: Vec<Line>, roles: &Roles) -> FieldUse {
    // These documents are not recorded as evidence, so the ID is only a placeholder.
    let read = |document| read_document(EvidenceId(0), document, roles);
    let lines: Vec<LogLine> = documents.into_iter().map(read).collect();
    let count = |(role, name): (FieldRole, &'static str)| {
        let mut fields = BTreeMap::new();
        for field in lines.iter().filter_map(|line| find_field(line, roles, role)) {
            *fields.entry(field.to_owned()).or_default() += 1;
        }
        RoleUse { name, fields }
    };
    let used = Vec::from(ROLES.map(count));
    let names = lines.iter().flat_map(|line| &line.fields).map(|(name, _)| name);
    let others = names.filter(|name| used.iter().all(|role| !role.fields.contains_key(*name)));
    let other_fields = others.cloned().collect();
    let services = lines.into_iter().map(|line| line.service).filter(|name| !name.is_empty());
    FieldUse { roles: used, services: services.collect(), other_fields }
}

fn find_field<'a>(line: &'a LogLine, roles: &Roles, role: FieldRole) -> Option<&'a str> {
    let find = |role| record::find(line, roles, role).map(|(name, _)| name);
    match role {
        FieldRole::Message => record::find_message_field(line, roles),
        // Without a field of its own, the service is the workload of the pod.
        FieldRole::Service if !line.service.is_empty() => {
            find(role).or_else(|| find(FieldRole::Origin))
        }
        FieldRole::Duration => {
            let numeric = line.fields.iter().filter(|(_, value)| value.parse::<f64>().is_ok());
            roles.pick_duration(numeric.map(|(name, _)| name.as_str()))
        }
        // Without a field of its own, the version is a commit or the tag of an image.
        FieldRole::Version => find(role).or_else(|| {
            let mut fields =
                line.fields.iter().map(|(name, value)| (name.as_str(), value.as_str()));
            fields
                .find(|field| find_revision(&line.service, &[*field]).is_some())
                .map(|(name, _)| name)
        }),
        _ => find(role),
    }
}
