//! Turns nested JSON into fields with dotted names.
//!
//! `{"http": {"status": 503}, "pod": "a"}` has the fields `http.status` and `pod`. The JSON may be
//! text or a tree; each [`Node`] says which of its values have parts.

use super::record::visit_members;
use crate::formats::json::Json;
use serde_json::Value;

/// Each level of text is parsed again, so deeper objects stay JSON.
const MAX_TEXT_DEPTH: usize = 3;
/// A longer name is data, and would be copied for each field below it.
pub(super) const MAX_NAME_BYTES: usize = 200;

/// A JSON value.
pub(crate) trait Node: Copy {
    /// Passes each part to `visit`, with its key unless it is an item of an array. Returns `false`
    /// if the value is a field instead. `depth` counts the levels that were entered.
    fn visit_parts(self, depth: usize, visit: &mut dyn FnMut(Option<&str>, Self)) -> bool;
}

/// Passes the name and value of each field of `node` to `visit`. The names start with `name`.
pub(crate) fn flatten<N: Node>(name: &str, node: N, visit: &mut dyn FnMut(&str, N)) {
    descend(&mut name.to_owned(), node, 0, visit);
}

fn descend<N: Node>(path: &mut String, node: N, depth: usize, visit: &mut dyn FnMut(&str, N)) {
    let has_parts = node.visit_parts(depth, &mut |key, part| {
        let parent_length = path.len();
        if let Some(key) = key {
            if parent_length > 0 {
                path.push('.');
            }
            path.push_str(key);
        }
        descend(path, part, depth + 1, visit);
        path.truncate(parent_length);
    });
    if !has_parts {
        visit(path, node);
    }
}

/// The fields of a document that are not null. Each item of an array is a value of its field.
pub fn list_fields(document: &Value) -> Vec<(String, &Value)> {
    let mut fields = Vec::new();
    flatten("", document, &mut |name, value| {
        if !value.is_null() {
            fields.push((name.to_owned(), value));
        }
    });
    fields
}

/// The text of a value in a log line. An array is one field.
impl Node for &str {
    fn visit_parts(self, depth: usize, visit: &mut dyn FnMut(Option<&str>, Self)) -> bool {
        if !self.starts_with('{') || depth >= MAX_TEXT_DEPTH {
            return false;
        }
        visit_members(self, |key, value| visit(Some(key), value));
        true
    }
}

/// A value in a response. An array is one field.
impl Node for &Json {
    fn visit_parts(self, _: usize, visit: &mut dyn FnMut(Option<&str>, Self)) -> bool {
        let Json::Object(members) = self else { return false };
        members.iter().for_each(|(key, value)| visit(Some(key), value));
        true
    }
}

impl Node for &Value {
    fn visit_parts(self, _: usize, visit: &mut dyn FnMut(Option<&str>, Self)) -> bool {
        match self {
            Value::Object(members) => {
                members.iter().for_each(|(key, value)| visit(Some(key), value))
            }
            Value::Array(items) => items.iter().for_each(|item| visit(None, item)),
            _ => return false,
        }
        true
    }
}
