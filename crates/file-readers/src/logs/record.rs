//! The one reading of a log line: its time, level, message and fields.
//!
//! A source's documents are read here, each on its own, because one index holds the output of many
//! programs. The message is taken from its field, and read again if it is a program's whole line:
//! `{"log": "08:12:01 ERROR no fare trace_id=7"}` has the message `no fare`. What is found inside a
//! text becomes a field below the name of that text, here `log.level` and `log.trace_id`. The source
//! has no such fields, so [`match_field`] searches the text for them.
//!
//! A file takes four steps, the last of which uses the same functions:
//!
//! | Module | Decides |
//! |---|---|
//! | `layout` | How the file writes its entries |
//! | `split` | Where each entry starts, and its time and level |
//! | `entries` | Which entries are the stack trace of another |
//! | `entry` | The message and the fields |

mod crash;
mod delimited;
mod entries;
mod entry;
mod indented;
mod layout;
mod logfmt;
mod loki;
mod parallel;
mod rails;
mod slow_log;
mod split;
mod stack_traces;
mod text;

pub(crate) use crash::may_report_crash;
pub use entries::{EntryReader, visit_entries};
pub use entry::Entry;
pub use layout::Layout;
pub(crate) use layout::find_record_indentation;
pub(crate) use logfmt::Pairs;
pub use parallel::visit_in_parallel;
pub(crate) use split::{Part, PartKind, Splitter, is_untimed_entry, strip_uptime};
pub(crate) use stack_traces::is_stream_field;
pub use stack_traces::{identify_fragments, is_trace_fragment, join_traces};

use crate::input::text::{before, truncate};
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::logs::entries::{compose_message, find_message, is_json_object};
use evidence::reading::Line;
use evidence::telemetry::{FieldRole, Roles, name_level, workload_of_pod};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use serde_json::Value;
use service_types::explore::{Condition, Filter, LineRef, LogLine, Severity};
use stack_traces::MAX_JOINED_BYTES;
use text::Text;

/// The name of a message whose field is not known.
pub const MESSAGE_FIELD: &str = "message";
/// Only this much of a message's first line is searched for fields.
const MAX_LINE_BYTES: usize = 4 * 1024;

/// Reads a document that has all its fields. The field of the message is kept, unless it is called
/// `message` and holds nothing else.
pub fn read_document(evidence: EvidenceId, mut line: Line, roles: &Roles) -> LogLine {
    if let Some(position) = find_message(&mut line.fields, roles)
        && let Some((name, text)) = line.fields.get(position).cloned()
    {
        line.message = text;
        if name == MESSAGE_FIELD {
            line.fields.remove(position);
        }
        return read_message(to_line(evidence, line, roles), &name, roles);
    }
    let line = to_line(evidence, line, roles);
    LogLine { message: compose_message(&line.fields), ..line }
}

/// Reads a line whose message has been taken out of its fields.
pub fn read_line(evidence: EvidenceId, mut line: Line, roles: &Roles) -> LogLine {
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
    let mut fields = Vec::with_capacity(line.fields.len());
    for (name, value) in line.fields {
        match list_items(&value) {
            Some(items) => fields.extend(items.iter().map(|item| (name.clone(), to_text(item)))),
            None => fields.push((name, value)),
        }
    }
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
    LogLine {
        id,
        at,
        severity: to_severity(Level::parse_value(level)),
        level: level.to_owned(),
        service: find_service(&fields, roles).to_owned(),
        message,
        has_trace: find_trace_id(&fields, roles).is_some(),
        fields,
    }
}

/// The service's name, or else the workload of the pod. It may be empty.
fn find_service<'a>(fields: &'a [(String, String)], roles: &Roles) -> &'a str {
    if let Some((_, service)) = roles.find(FieldRole::Service, fields) {
        return service;
    }
    match roles.find(FieldRole::Origin, fields) {
        Some((name, pod)) if roles.rank(FieldRole::Pod, name).is_some() => workload_of_pod(pod),
        _ => "",
    }
}

/// Reads the text of the field `carrier`, if a shipper has passed on the program's line as it is.
fn read_message(mut line: LogLine, carrier: &str, roles: &Roles) -> LogLine {
    line.message.truncate(line.message.trim_end().len());
    let first = before(&line.message, "\n");
    let head = truncate(first, MAX_LINE_BYTES);
    let has_level = Level::parse_value(&line.level).is_some();
    let is_raw = if has_level { text::is_whole_line(head) } else { !is_trace_fragment(head) };
    let Text { message, fields: mut found } = if is_raw {
        read_raw_line(first.trim_start())
    } else {
        Text { message: first.to_owned(), fields: Vec::new() }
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

/// Reads a program's line without knowing its other lines.
fn read_raw_line(line: &str) -> Text {
    let header = if text::lacks_header(line) { Header::default() } else { Header::parse(line) };
    let head = truncate(line, MAX_LINE_BYTES);
    let level = Level::find(head).or_else(|| Level::of_start(head)).or(header.level);
    // Go's HTTP server logs the panic of a handler without a level.
    let level = level.or_else(|| head.contains(": panic serving ").then_some(Level::Error));
    let mut text = text::read_text(line, header, &mut |_| true);
    text.fields.splice(..0, level.map(text::to_level_field));
    text
}

pub fn to_severity(level: Option<Level>) -> Severity {
    match level {
        Some(Level::Error) => Severity::Error,
        Some(Level::Warn) => Severity::Warn,
        Some(Level::Info) => Severity::Info,
        Some(Level::Debug | Level::Trace) | None => Severity::Other,
    }
}

/// The name and value of the field that a line's level, service or other role was read from.
pub fn find<'a>(line: &'a LogLine, roles: &Roles, role: FieldRole) -> Option<(&'a str, &'a str)> {
    match role {
        FieldRole::Level => find_level(&line.fields, roles),
        FieldRole::TraceId => find_trace_id(&line.fields, roles),
        _ => roles.find(role, &line.fields),
    }
}

/// The source's field that contains the message. `None` if the message was composed from fields.
pub fn find_message_field<'a>(line: &'a LogLine, roles: &Roles) -> Option<&'a str> {
    let first = before(&line.message, "\n");
    let ranked = line.fields.iter().filter_map(|(name, text)| {
        let rank = roles.rank(FieldRole::Message, name)?;
        let is_found = text.contains(first) || text::is_whole_line(text);
        (is_found && !is_json_object(text)).then_some((rank, name.as_str()))
    });
    match ranked.min() {
        Some((_, name)) => Some(find_carrier(line, name).map_or(name, |(carrier, _)| carrier)),
        None if first == compose_message(&line.fields) => None,
        None => Some(MESSAGE_FIELD),
    }
}

/// The level that a field states, also inside a message that is JSON.
fn find_field_level(message: String, mut fields: Vec<(String, String)>) -> Option<Level> {
    let roles = Roles::default();
    if is_json_object(&message) {
        fields.insert(0, (MESSAGE_FIELD.to_owned(), message));
        find_message(&mut fields, &roles);
    }
    let (name, value) = find_level(&fields, &roles)?;
    Level::parse_value(name_level(name, value))
}

/// Prefers a field whose value is a known level, since a shipper may have added `unknown`.
fn find_level<'a>(fields: &'a [(String, String)], roles: &Roles) -> Option<(&'a str, &'a str)> {
    let set = fields.iter().filter(|(_, value)| !matches!(value.as_str(), "" | "null"));
    let ranked = set.filter_map(|(name, value)| {
        let rank = roles.rank(FieldRole::Level, name)?;
        let is_unknown = Level::parse_value(name_level(name, value)).is_none();
        Some(((is_unknown, rank), (name.as_str(), value.as_str())))
    });
    ranked.min_by_key(|(rank, _)| *rank).map(|(_, field)| field)
}

/// Ignores an ID of zeros, which OpenTelemetry's loggers write outside a trace.
fn find_trace_id<'a>(fields: &'a [(String, String)], roles: &Roles) -> Option<(&'a str, &'a str)> {
    let found = roles.find(FieldRole::TraceId, fields);
    found.filter(|(_, id)| id.bytes().any(|byte| !matches!(byte, b'0' | b'-')))
}

/// The source's field in whose text the field `name` was found, and that text.
pub fn find_carrier<'a>(line: &'a LogLine, name: &str) -> Option<(&'a str, &'a str)> {
    let is_parent = |own: &str| name.strip_prefix(own).is_some_and(|rest| rest.starts_with('.'));
    let parents = line.fields.iter().filter(|(own, _)| is_parent(own));
    let (carrier, text) = parents.min_by_key(|(own, _)| own.len())?;
    // A flat document may have both `host` and `host.ip`.
    let is_text = FieldRole::Message.rank(carrier).is_some() || text.contains([' ', '{']);
    is_text.then_some((carrier.as_str(), text.as_str()))
}

/// A filter with which the source finds the lines that have the same value in a field.
pub fn match_field(line: &LogLine, name: &str) -> Option<Filter> {
    let (_, value) = line.fields.iter().find(|(own, _)| own == name)?;
    let Some((carrier, text)) = find_carrier(line, name) else {
        return Some(Filter::new(name, Condition::Equals, value.as_str()));
    };
    let key = name.rsplit('.').next().unwrap_or(name);
    Some(Filter::new(carrier, Condition::Contains, text::find_written(text, key, value)?))
}

/// The items of a JSON array that has only plain values.
fn list_items(value: &str) -> Option<Vec<Value>> {
    if !value.starts_with('[') {
        return None;
    }
    let items: Vec<Value> = serde_json::from_str(value).ok()?;
    let is_nested = items.iter().any(|item| item.is_object() || item.is_array());
    if is_nested { None } else { Some(items) }
}

pub fn to_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}
