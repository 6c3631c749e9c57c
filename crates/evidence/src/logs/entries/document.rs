//! Finds the message among the flattened fields of a document.

use super::flatten::{MAX_NAME_BYTES, flatten};
use super::record::{to_text, visit_members};
use crate::telemetry::{FieldRole, ORIGINAL_FIELD, Roles, TIME_FIELDS, is_shipper_metadata};

/// A shipper may wrap the record of a container runtime, which wraps that of the program.
const MAX_WRAPPERS: usize = 2;
/// These limits bound the work and the memory for one wrapper.
const MAX_FIELDS: usize = 500;
const MAX_ARRAY_BYTES: usize = 1_024;

/// Returns the position of the field that holds the message.
///
/// If that would be JSON inside a string, the members that the document lacks are added as fields
/// below its name, such as `log.msg`, and the message is sought among those.
pub fn find_message(fields: &mut Vec<(String, String)>, roles: &Roles) -> Option<usize> {
    let mut wrappers = Vec::new();
    loop {
        let candidates = fields.iter().enumerate().filter(|(at, _)| !wrappers.contains(at));
        let ranked = candidates.filter_map(|(position, (name, value))| {
            let is_original = name == ORIGINAL_FIELD;
            let rank = roles.rank(FieldRole::Message, name).or(is_original.then_some(usize::MAX))?;
            let is_empty = matches!(value.as_str(), "" | "null");
            Some(((is_empty, is_original, is_json_object(value), rank), position))
        });
        let ((is_empty, _, is_wrapper, _), position) = ranked.min()?;
        if is_empty && !list_request_fields(fields).is_empty() {
            return None;
        }
        if !is_wrapper || wrappers.len() >= MAX_WRAPPERS {
            return Some(position);
        }
        let (wrapper, text) = fields.get(position)?;
        let Some(mut members) = list_members(text) else { return Some(position) };
        // A shipper that merges the members has added them already.
        members.retain(|member| !fields.contains(member));
        for (name, _) in &mut members {
            *name = format!("{wrapper}.{name}");
        }
        members.retain(|member| !fields.contains(member));
        fields.append(&mut members);
        wrappers.push(position);
    }
}

/// Whether a text looks like a JSON record.
pub fn is_json_object(text: &str) -> bool {
    text.strip_prefix('{').is_some_and(|rest| rest.trim_start().starts_with('"'))
}

/// The message of a document that has none: `GET /book 503` for a request, or else a list of the
/// fields, such as `api Produce, total_ms 22.931`.
pub fn compose_message(fields: &[(String, String)]) -> String {
    let request = list_request_fields(fields);
    if !request.is_empty() {
        return request.iter().map(|(_, value)| *value).collect::<Vec<_>>().join(" ");
    }
    let informative = fields.iter().filter(|(name, value)| {
        let is_wrapper = is_json_object(value) && FieldRole::Message.rank(name).is_some();
        let is_metadata = is_shipper_metadata(name) || name.starts_with("kubernetes.");
        let is_time = TIME_FIELDS.contains(&name.as_str());
        !(is_wrapper || is_metadata || is_time || matches!(value.as_str(), "" | "null"))
    });
    informative.map(|(name, value)| format!("{name} {value}")).collect::<Vec<_>>().join(", ")
}

/// The names and values of the method, route and status, as far as known. Empty unless the document
/// describes an HTTP request.
pub fn list_request_fields(fields: &[(String, String)]) -> Vec<(&str, &str)> {
    let find = |role| Roles::default().find(role, fields);
    let Some(route) = find(FieldRole::HttpRoute).filter(|(_, route)| route.contains('/')) else {
        return Vec::new();
    };
    let status = find(FieldRole::HttpStatus).filter(|(_, code)| code.parse::<u16>().is_ok());
    // A request line includes its method.
    let method = find(FieldRole::HttpMethod).filter(|(_, method)| !route.1.starts_with(*method));
    if method.is_none() && status.is_none() {
        return Vec::new();
    }
    [method, Some(route), status].into_iter().flatten().collect()
}

/// The fields of an object; `None` for invalid JSON.
fn list_members(object: &str) -> Option<Vec<(String, String)>> {
    let mut fields = Vec::new();
    let mut add = |name: &str, value: &str| {
        if fields.len() >= MAX_FIELDS || name.len() > MAX_NAME_BYTES {
            return;
        }
        let mut text = to_text(value).into_owned();
        if text.starts_with('[') && text.trim_end().ends_with(']') {
            text.truncate(text.floor_char_boundary(MAX_ARRAY_BYTES));
        }
        fields.push((name.to_owned(), text));
    };
    let is_valid = visit_members(object, |key, value| {
        flatten(key, value, &mut |name, value| add(name, value))
    });
    is_valid.then_some(fields)
}

/// Removes and returns the message field, or else composes a message.
pub(crate) fn message_of(fields: &mut Vec<(String, String)>) -> String {
    // Outside logs, these are the kind of an event and any short name.
    let is_vague = |(name, _): &(String, String)| matches!(name.as_str(), "event" | "m");
    match find_message(fields, &Roles::default()) {
        Some(position) if !fields.get(position).is_some_and(is_vague) => fields.remove(position).1,
        _ => compose_message(fields),
    }
}
