//! Reads one log record, whether a source or a file holds it.
//!
//! Each record is read on its own, because one index holds the output of many programs. What is
//! found inside a text becomes a field below the name of that text, such as `log.trace_id`. The
//! source has no such field, so [`match_field`] searches the text for it.

mod split;
mod text;
mod traces;

pub(crate) use split::{Part, PartKind, Splitter, is_untimed_entry, strip_uptime};
pub(crate) use text::{read_text, to_level_field};
pub(crate) use traces::{
    MAX_JOINED_BYTES, PYTHON_TITLE, find_exception, identify_fragments, is_exception,
    is_trace_fragment, join_traces,
};

use crate::readers::log::Level;
use crate::text::{before, truncate};
use api::explore::{Condition, Filter, LineRef, LogLine, Severity};
use evidence::entries::{compose_message, find_message, is_json_object};
use evidence::reading::Line;
use evidence::telemetry::{FieldRole, Roles, name_level, workload_of_pod};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use serde_json::Value;

/// The name of a message whose field is not known.
pub(crate) const MESSAGE_FIELD: &str = "message";
/// Only this much of a message's first line is searched for fields.
const MAX_LINE_BYTES: usize = 4 * 1024;

/// Reads a document that has all its fields. The field of the message is kept, unless it is called
/// `message` and holds nothing else.
pub(crate) fn read_document(evidence: EvidenceId, mut line: Line, roles: &Roles) -> LogLine {
    let position = find_message(&mut line.fields, roles);
    let Some((position, (name, text))) = position.and_then(|at| Some((at, line.fields.get(at)?)))
    else {
        let line = to_line(evidence, line, roles);
        return LogLine { message: compose_message(&line.fields), ..line };
    };
    let name = name.clone();
    line.message = text.clone();
    if name == MESSAGE_FIELD {
        line.fields.remove(position);
    }
    read_message(to_line(evidence, line, roles), &name, roles)
}

/// Reads a line whose message has been taken out of its fields.
pub(crate) fn read_line(evidence: EvidenceId, mut line: Line, roles: &Roles) -> LogLine {
    if is_json_object(&line.message) {
        line.fields.insert(0, (MESSAGE_FIELD.to_owned(), std::mem::take(&mut line.message)));
    }
    if line.message.is_empty() {
        return read_document(evidence, line, roles);
    }
    read_message(to_line(evidence, line, roles), MESSAGE_FIELD, roles)
}

/// Takes the level and the service from the fields. Each item of an array becomes a value of its
/// field.
pub(crate) fn to_line(evidence: EvidenceId, line: Line, roles: &Roles) -> LogLine {
    let fields = line.fields.into_iter().flat_map(expand_array).collect();
    build_line(LineRef { evidence, index: line.index }, line.at, line.message, fields, roles)
}

fn build_line(
    id: LineRef,
    at: Option<Micros>,
    message: String,
    fields: Vec<(String, String)>,
    roles: &Roles,
) -> LogLine {
    let level = find_level(&fields, roles).map_or("", |(name, value)| name_level(name, value));
    let service = match roles.find(FieldRole::Service, &fields) {
        Some((_, service)) => service,
        None => {
            let origin = roles.find(FieldRole::Origin, &fields);
            let pod = origin.filter(|(name, _)| roles.rank(FieldRole::Pod, name).is_some());
            pod.map_or("", |(_, pod)| workload_of_pod(pod))
        }
    };
    LogLine {
        id,
        at,
        severity: to_severity(Level::parse_value(level)),
        level: level.to_owned(),
        service: service.to_owned(),
        message,
        has_trace: find_trace_id(&fields, roles).is_some(),
        fields,
    }
}

/// Reads the text of the field `carrier`, if a shipper has passed on the program's line as it is.
fn read_message(mut line: LogLine, carrier: &str, roles: &Roles) -> LogLine {
    line.message.truncate(line.message.trim_end().len());
    let first = before(&line.message, "\n");
    let head = truncate(first, MAX_LINE_BYTES);
    let has_level = Level::parse_value(&line.level).is_some();
    let is_raw = if has_level { text::is_whole_line(head) } else { !is_trace_fragment(head) };
    let (message, mut found) = if is_raw {
        let level = Level::find(head).or_else(|| Level::of_start(head));
        read_text(first.trim_start(), level.filter(|_| !has_level))
    } else {
        (first.to_owned(), Vec::new())
    };
    // A sentence may name another service or host than its own.
    found.retain(|(name, _)| {
        let is_taken =
            |role| roles.rank(role, name).is_some() && roles.find(role, &line.fields).is_some();
        let is_level = has_level && FieldRole::Level.rank(name).is_some();
        !(is_level || is_taken(FieldRole::Service) || is_taken(FieldRole::Origin))
    });
    if !line.has_trace && find_trace_id(&found, roles).is_none() {
        found.extend(text::find_trace_id(head, roles));
    }
    if found.is_empty() && message == first {
        return line;
    }
    let message = message + line.message.get(first.len()..).unwrap_or_default();
    let mut fields = line.fields;
    if carrier == MESSAGE_FIELD {
        fields.push((carrier.to_owned(), line.message));
    }
    fields.extend(found.into_iter().map(|(name, value)| (format!("{carrier}.{name}"), value)));
    build_line(line.id, line.at, message, fields, roles)
}

pub(crate) fn to_severity(level: Option<Level>) -> Severity {
    match level {
        Some(Level::Error) => Severity::Error,
        Some(Level::Warn) => Severity::Warn,
        Some(Level::Info) => Severity::Info,
        Some(Level::Debug | Level::Trace) | None => Severity::Other,
    }
}

/// The name and value of the field that a line's level, service or other role was read from.
pub(crate) fn find<'a>(
    line: &'a LogLine,
    roles: &Roles,
    role: FieldRole,
) -> Option<(&'a str, &'a str)> {
    match role {
        FieldRole::Level => find_level(&line.fields, roles),
        FieldRole::TraceId => find_trace_id(&line.fields, roles),
        _ => roles.find(role, &line.fields),
    }
}

/// The name and value of the field with the message of a warning's or an error's attached error.
pub(crate) fn find_cause(line: &LogLine) -> Option<(&str, &str)> {
    let is_severe = matches!(line.severity, Severity::Error | Severity::Warn);
    is_severe.then(|| Roles::default().find(FieldRole::ErrorMessage, &line.fields))?
}

/// The source's field that contains the message. `None` if the message was composed from fields.
pub(crate) fn find_message_field<'a>(line: &'a LogLine, roles: &Roles) -> Option<&'a str> {
    let first = before(&line.message, "\n");
    let ranked = line.fields.iter().filter_map(|(name, text)| {
        let rank = roles.rank(FieldRole::Message, name)?;
        let is_found = text.contains(first) || text::is_whole_line(text);
        (is_found && !is_json_object(text)).then_some((rank, name.as_str()))
    });
    match ranked.min() {
        Some((_, name)) => Some(find_carrier(line, name).map_or(name, |(carrier, _)| carrier)),
        None => (first != compose_message(&line.fields)).then_some(MESSAGE_FIELD),
    }
}

/// A shipper may have added a level that is `unknown`.
fn find_level<'a>(fields: &'a [(String, String)], roles: &Roles) -> Option<(&'a str, &'a str)> {
    let set = fields.iter().filter(|(_, value)| !matches!(value.as_str(), "" | "null"));
    let ranked = set.filter_map(|(name, value)| {
        let rank = roles.rank(FieldRole::Level, name)?;
        let is_unknown = Level::parse_value(name_level(name, value)).is_none();
        Some(((is_unknown, rank), (name.as_str(), value.as_str())))
    });
    ranked.min_by_key(|(rank, _)| *rank).map(|(_, field)| field)
}

/// Outside a trace, OpenTelemetry's loggers write zeros.
fn find_trace_id<'a>(fields: &'a [(String, String)], roles: &Roles) -> Option<(&'a str, &'a str)> {
    let found = roles.find(FieldRole::TraceId, fields);
    found.filter(|(_, id)| id.bytes().any(|byte| !matches!(byte, b'0' | b'-')))
}

/// The source's field in whose text the field `name` was found, and that text.
pub(crate) fn find_carrier<'a>(line: &'a LogLine, name: &str) -> Option<(&'a str, &'a str)> {
    let is_parent = |own: &str| name.strip_prefix(own).is_some_and(|it| it.starts_with('.'));
    let parents = line.fields.iter().filter(|(own, _)| is_parent(own));
    let (carrier, text) = parents.min_by_key(|(own, _)| own.len())?;
    // A flat document may have both `host` and `host.ip`.
    let is_text = FieldRole::Message.rank(carrier).is_some() || text.contains([' ', '{']);
    is_text.then_some((carrier.as_str(), text.as_str()))
}

/// A filter with which the source finds the lines that have the same value in a field.
pub(crate) fn match_field(line: &LogLine, name: &str) -> Option<Filter> {
    let (_, value) = line.fields.iter().find(|(own, _)| own == name)?;
    let Some((carrier, text)) = find_carrier(line, name) else {
        return Some(Filter::new(name, Condition::Equals, value.as_str()));
    };
    let key = name.rsplit('.').next().unwrap_or(name);
    Some(Filter::new(carrier, Condition::Contains, text::find_written(text, key, value)?))
}

fn expand_array((name, value): (String, String)) -> Vec<(String, String)> {
    let items = value.starts_with('[').then(|| serde_json::from_str::<Vec<Value>>(&value).ok());
    match items.flatten().filter(|items| !items.iter().any(|it| it.is_object() || it.is_array())) {
        Some(items) => items.iter().map(|item| (name.clone(), to_text(item))).collect(),
        None => vec![(name, value)],
    }
}

pub(crate) fn to_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
