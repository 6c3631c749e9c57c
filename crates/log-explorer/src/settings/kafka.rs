//! Reads the lines in which Kafka logs what an administrator did.
//!
//! A KRaft controller logs each record that it applies, and so names exactly what changed. A broker
//! logs all overrides of a topic or of itself whenever one of them changes.

pub(super) mod changes;
mod commands;

use super::secrets::may_show;
use evidence::display::{format_count, format_duration};
use file_readers::input::text::{after, before};
use std::collections::BTreeMap;
use std::fmt;

/// These phrases find the lines that have none of the usual words of a setting.
pub(crate) const PHRASES: [&str; 4] = [
    "Replayed ClientQuotaRecord",
    "Replayed RemoveTopicRecord",
    "Replayed RemoveAccessControlEntryRecord",
    "partition reassignment s",
];
const ALL_BROKERS: &str = "All brokers";

/// What one line says. It has no `Debug`, since a value may be secret.
pub struct Notice {
    pub subject: Subject,
    pub fact: Fact,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Broker(String),
    Topic(String),
    /// The replica assignment of this many partitions.
    Assignment(usize),
    Other {
        /// Such as `Quota for user kim`.
        words: String,
        /// Such as `kim`. It may be empty.
        name: String,
    },
}

impl Subject {
    fn of_all_brokers() -> Self {
        Self::Other { words: ALL_BROKERS.to_owned(), name: String::new() }
    }

    /// `entity` ends with the name of a user or client, as `user kim` does.
    fn of_quota(entity: &str) -> Self {
        let name = entity.rsplit(' ').next().unwrap_or_default().to_owned();
        Self::Other { words: format!("Quota for {entity}"), name }
    }

    fn name(&self) -> &str {
        match self {
            Self::Broker(name) | Self::Topic(name) | Self::Other { name, .. } => name,
            Self::Assignment(_) => "",
        }
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Broker(id) => write!(formatter, "Broker {id}"),
            Self::Topic(name) => write!(formatter, "Topic {name}"),
            Self::Assignment(count) => {
                write!(formatter, "The replica assignment of {}", format_count(*count, "partition"))
            }
            Self::Other { words, .. } => formatter.write_str(words),
        }
    }
}

pub enum Fact {
    /// One setting got a value, or lost it.
    Setting { name: String, value: Option<String> },
    /// A broker applied a quota. Its lines do not reliably show a removal, so they give no history.
    AppliedQuota { name: String, value: String },
    /// These are all the settings that the subject now overrides.
    Overrides(BTreeMap<String, String>),
    /// Something else was done. The words follow the subject, as `was deleted` does.
    Act(String),
}

pub fn read_notice(message: &str) -> Option<Notice> {
    // The default layout ends with the logger in parentheses.
    let line = before(before(before(message, "\n"), " (kafka."), " (org.apache.").trim_end();
    let readers = [
        read_config_record,
        read_quota_record,
        read_applied_quota,
        read_overrides,
        read_zookeeper_overrides,
        read_acl_record,
        read_deletion,
        read_reassignment,
    ];
    readers.iter().find_map(|read| read(line))
}

/// The value as a title shows it. `None` if it may be secret, or is too long.
pub(crate) fn format_value(name: &str, value: &str) -> Option<String> {
    if value.is_empty() || !may_show(value, name, "") {
        return None;
    }
    let millis = value.parse().ok().filter(|_| name.rsplit('.').next() == Some("ms"));
    Some(millis.and_then(format_exact_duration).unwrap_or_else(|| value.to_owned()))
}

/// `None` if the short form of a duration would round it.
fn format_exact_duration(millis: i64) -> Option<String> {
    let precision_millis = match millis {
        ..=0 => return None,
        1..60_000 => 1_000,
        60_000..86_400_000 => 60_000,
        _ => 3_600_000,
    };
    let micros = millis.checked_mul(1_000)?;
    (millis % precision_millis == 0).then(|| format_duration(micros))
}

fn name_resource(kind: &str, name: &str) -> Option<Subject> {
    Some(match kind.to_lowercase().trim_end_matches('s') {
        "broker" if matches!(name, "" | "<default>") => Subject::of_all_brokers(),
        "broker" | "node" => Subject::Broker(name.to_owned()),
        "topic" => Subject::Topic(name.to_owned()),
        "group" => Subject::Other { words: format!("Group {name}"), name: name.to_owned() },
        _ => return None,
    })
}

fn read_config_record(line: &str) -> Option<Notice> {
    let rest = after(line, "Replayed ConfigRecord for ConfigResource(type=")?;
    let (kind, rest) = rest.split_once(", name='")?;
    let (resource, rest) = rest.split_once("') which set configuration ")?;
    let (name, value) = rest.split_once(" to")?;
    let value = Some(value.trim().to_owned()).filter(|value| value != "null");
    let fact = Fact::Setting { name: name.to_owned(), value };
    Some(Notice { subject: name_resource(kind, resource)?, fact })
}

fn read_quota_record(line: &str) -> Option<Notice> {
    let rest = after(line, "Replayed ClientQuotaRecord for ClientQuotaEntity(entries={")?;
    let (entity, action) = rest.trim_end_matches('.').split_once("}) ")?;
    let fact = if let Some(name) = action.strip_prefix("removing ") {
        Fact::Setting { name: name.to_owned(), value: None }
    } else {
        let (name, value) = action.strip_prefix("setting ")?.split_once(" to ")?;
        Fact::Setting { name: name.to_owned(), value: Some(normalize_number(value)?) }
    };
    let name_part = |part: &str| match part.strip_suffix("=null") {
        Some(kind) => format!("default {kind}"),
        None => part.replacen('=', " ", 1),
    };
    let parts: Vec<_> = entity.split(", ").map(name_part).collect();
    Some(Notice { subject: Subject::of_quota(&parts.join(" and ")), fact })
}

fn read_applied_quota(line: &str) -> Option<Notice> {
    let (kind, rest) = after(line, "Changing ")?.split_once(" quota for ")?;
    let (entity, value) = rest.rsplit_once(" to ")?;
    let name = match kind.to_lowercase().replace('_', "").as_str() {
        "produce" => "producer_byte_rate",
        "fetch" => "consumer_byte_rate",
        "request" => "request_percentage",
        "controllermutation" => "controller_mutation_rate",
        _ => return None,
    };
    let fact = Fact::AppliedQuota { name: name.to_owned(), value: normalize_number(value)? };
    Some(Notice { subject: Subject::of_quota(entity.trim()), fact })
}

/// Java writes a quota as `8192.0` or `1.0E7`.
fn normalize_number(text: &str) -> Option<String> {
    Some(text.parse::<f64>().ok()?.to_string())
}

fn read_overrides(line: &str) -> Option<Notice> {
    let (resource, list) = after(line, "Updating ")?.split_once(" configuration :")?;
    let subject = if resource == "cluster" {
        Subject::of_all_brokers()
    } else {
        let (kind, name) = resource.strip_suffix(" with new")?.split_once(' ')?;
        name_resource(kind, name)?
    };
    Some(Notice { subject, fact: Fact::Overrides(split_overrides(list)) })
}

fn read_zookeeper_overrides(line: &str) -> Option<Notice> {
    let rest = after(line, "Processing override for entityPath: ")?;
    let (path, map) = rest.split_once(" with config: ")?;
    let (kind, name) = path.split_once('/')?;
    let list = after(map, "Map(")?.strip_suffix(')')?;
    Some(Notice {
        subject: name_resource(kind, name)?,
        fact: Fact::Overrides(split_overrides(list)),
    })
}

/// A comma separates the settings, and also the items of a value such as `compact,delete`.
fn split_overrides(list: &str) -> BTreeMap<String, String> {
    let mut overrides = BTreeMap::<String, String>::new();
    let mut last_name = "";
    for part in list.split(',') {
        if let Some((name, value)) = part.split_once(" ->") {
            last_name = name.trim();
            overrides.insert(last_name.to_owned(), value.trim().to_owned());
        } else if let Some(value) = overrides.get_mut(last_name) {
            value.push(',');
            value.push_str(part);
        }
    }
    overrides
}

fn read_acl_record(line: &str) -> Option<Notice> {
    let (record, acl) = after(line, "Replayed ")?.split_once("AccessControlEntryRecord for ")?;
    let verb = if record == "Remove" { "removed" } else { "added" };
    let find = |key| after(acl, key).map(|rest| before(rest, ", ").trim_end_matches([')', ']']));
    let kind = find("resourceType=")?.to_lowercase();
    let wildcard = if find("patternType=")? == "PREFIXED" { "*" } else { "" };
    let name = find("resourceName=")?.to_owned();
    let subject = Subject::Other { words: format!("An ACL of {kind} {name}{wildcard}"), name };
    let rule =
        [find("permissionType=")?, find("operation=")?, "for", find("principal=")?].join(" ");
    Some(Notice { subject, fact: Fact::Act(format!("was {verb}: {rule}")) })
}

fn read_deletion(line: &str) -> Option<Notice> {
    let topic = before(after(line, "Replayed RemoveTopicRecord for topic ")?, " ");
    Some(Notice {
        subject: name_resource("topic", topic)?,
        fact: Fact::Act("was deleted".to_owned()),
    })
}

/// The same line reports a new reassignment and the cancellation of one.
fn read_reassignment(line: &str) -> Option<Notice> {
    let counts =
        after(line, "Successfully altered ")?.strip_suffix(" partition reassignment(s).")?;
    let count = before(counts, " ").parse::<usize>().ok().filter(|count| *count > 0)?;
    let subject = Subject::Assignment(count);
    Some(Notice { subject, fact: Fact::Act("was altered".to_owned()) })
}

#[cfg(test)]
mod tests;
