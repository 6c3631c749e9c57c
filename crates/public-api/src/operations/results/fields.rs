//! Chooses the fields of log lines.

use evidence::display::shorten;
use evidence::logs::stack_trace::find_root_cause;
use evidence::reading::{Data, Line};
use evidence::telemetry::is_shipper_metadata;
use std::collections::BTreeMap;

const METADATA_HINT: &str = "Shipper metadata is omitted. get_evidence shows all fields.";
const ABRIDGED_HINT: &str = "Shipper metadata and the frames of stack traces are omitted. For all \
    of a line, call get_evidence with its citation as `id`.";
const MISSING_HINT: &str = "Some of `fields` are in none of the lines. [\"*\"] shows all fields.";
/// A shorter stack trace takes no more room than its first line and its root cause.
const MAX_TRACE_CHARS: usize = 400;

/// Keeps the wanted fields, or by default all but shipper metadata. Returns a hint if something is
/// absent.
pub(super) fn select_fields(data: &mut Data, wanted: &[String]) -> Option<&'static str> {
    let Data::Lines { lines, .. } = data else { return None };
    if wanted.is_empty() {
        let mut names = lines.iter().flat_map(|line| &line.fields).map(|(name, _)| name);
        let hint = names.any(|name| is_shipper_metadata(name)).then_some(METADATA_HINT);
        for line in lines {
            line.fields.retain(|(name, _)| !is_shipper_metadata(name));
        }
        return hint;
    }
    for line in &mut *lines {
        line.fields.retain(|(name, _)| wanted.iter().any(|pattern| selects(pattern, name)));
    }
    // The message is the text of a line.
    let is_found = |pattern: &String| {
        let mut fields = lines.iter().flat_map(|line| &line.fields);
        pattern == "message" || pattern == "*" || fields.any(|(name, _)| selects(pattern, name))
    };
    (!lines.is_empty() && !wanted.iter().all(is_found)).then_some(MISSING_HINT)
}

/// Like [`select_fields`]. By default, it also cuts stack traces down to their root cause.
pub(super) fn select_compact_fields(data: &mut Data, wanted: &[String]) -> Option<&'static str> {
    let hint = select_fields(data, wanted);
    let Data::Lines { lines, .. } = data else { return hint };
    if !wanted.is_empty() {
        return hint;
    }
    let mut is_abridged = hint.is_some();
    for Line { message, fields, .. } in lines {
        for text in fields.iter_mut().map(|(_, value)| value).chain([message]) {
            if let Some(short) = abridge_trace(text) {
                *text = short;
                is_abridged = true;
            }
        }
    }
    is_abridged.then_some(ABRIDGED_HINT)
}

/// `None` unless the text is a long stack trace.
fn abridge_trace(text: &str) -> Option<String> {
    if text.len() <= MAX_TRACE_CHARS {
        return None;
    }
    let (first_line, _) = text.split_once('\n')?;
    let cause = find_root_cause(text)?.to_string();
    let [first_line, cause] = [first_line, &cause].map(|part| shorten(part, MAX_TRACE_CHARS));
    Some(format!("{first_line} … Root cause: {cause}"))
}

/// Removes the timestamp field if it only repeats the line's own time.
pub(super) fn remove_repeated_time(line: &mut Line) {
    let time = line.at.map(|at| at.rfc3339());
    line.fields.retain(|(name, value)| name != "@timestamp" || Some(value) != time.as_ref());
}

/// Removes the fields that have one value in all lines, and returns them. `None` without any.
pub(super) fn take_common_fields(lines: &mut [Line]) -> Option<BTreeMap<String, String>> {
    let [first, others @ ..] = &*lines else { return None };
    if others.is_empty() {
        return None;
    }
    let is_common =
        |field: &&(String, String)| others.iter().all(|line| line.fields.contains(field));
    let common: BTreeMap<String, String> = first.fields.iter().filter(is_common).cloned().collect();
    for line in lines {
        line.fields.retain(|(name, value)| common.get(name) != Some(value));
    }
    (!common.is_empty()).then_some(common)
}

/// `http` and `http.*` both select `http.method`.
fn selects(pattern: &str, field: &str) -> bool {
    match pattern.strip_suffix('*') {
        Some(prefix) => field.starts_with(prefix),
        None => {
            field.strip_prefix(pattern).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        }
    }
}
