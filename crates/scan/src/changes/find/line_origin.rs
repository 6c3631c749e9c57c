//! Says when and where a line about a setting was logged.

use crate::changes::interpret::clusters::find_main_service;
use crate::changes::interpret::directory::address::{find_author, name_instance};
use evidence::telemetry::{FieldRole, Roles, normalize_service};
use file_readers::logs::record;
use log_explorer::settings::Origin;
use service_types::changes::Instance;
use service_types::explore::LogLine;

/// More would not fit beside a title.
const MAX_NAMED_INSTANCES: usize = 3;

/// `None` for a line without a time.
pub(super) fn find_origin(line: &LogLine, roles: &Roles, instances: &[Instance]) -> Option<Origin> {
    let host = record::find(line, roles, FieldRole::Origin).map_or("", |(_, host)| host);
    let service = match find_author(host, &line.fields, instances) {
        Some(instance) if line.service.is_empty() => instance.service.clone(),
        _ => find_main_service(&line.service, host, instances)
            .map_or_else(|| normalize_service(&line.service), str::to_owned),
    };
    Some(Origin { line: line.id, at: line.at?, service, host: host.to_owned() })
}

/// Names a few hosts, and counts many.
pub(super) fn name_hosts<'a>(
    hosts: impl Iterator<Item = &'a str>,
    instances: &[Instance],
) -> String {
    let known = hosts.filter(|host| !host.is_empty());
    let names: Vec<_> = known.map(|host| name_instance(host, instances)).collect();
    if names.len() > MAX_NAMED_INSTANCES {
        format!("{} instances", names.len())
    } else {
        names.join(", ")
    }
}
