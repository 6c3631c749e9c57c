//! Finds where a reply says that its call failed or was cut short, although `isError` is not set.
//!
//! `{"ok": false, "error": "invalid_auth"}` is a failed query, and the same beside rows is a partial
//! one. `{"name": "backup", "status": "failed"}` is neither, since it describes something that failed.

use super::names::{ERROR_KEYS, has_word, is_about_call, is_among, is_content};
use super::notes::{add_cut, is_set};
use super::wrapper::describes_thing;
use super::{Reader, report_tool_error};
use crate::display::shorten;
use crate::formats::json::Json;
use crate::logs::stack_trace::is_trace_line;
use crate::reading::{Data, Outcome, Reading};

const FAILED_WORDS: &str = "canceled cancelled denied error fail failed failure forbidden throttled \
    timed timeout unauthorized";
const UNFINISHED_WORDS: &str = "incomplete partial pending queued running scheduled";
/// Words in the names of members that explain an error.
const DETAIL_WORDS: &str = "api cause code description detail details documentation err error \
    extensions hint kind locations message msg path reason retry retryable source status title \
    trace type";
/// A database's error has a few lines that point into the statement. A longer text may be a log.
const MAX_ERROR_LINES: usize = 5;
/// A longer status or line is content rather than a statement about the call.
const MAX_STATEMENT_CHARS: usize = 200;

type Member = (String, Json);

impl Reader {
    /// Applies what an object says about the call to the `reading` of its data, if it has any.
    pub(super) fn apply_status(self, object: &Json, reading: Option<Reading>) -> Option<Reading> {
        let has_failed = object.entries().iter().any(states_failure);
        let is_stated = has_failed || object.entries().iter().any(states_unfinished);
        if !is_stated
            || reading.is_none() && (describes_thing(object) || self.is_log_record(object))
        {
            return reading;
        }
        match reading {
            Some(mut reading) if reading.outcome != Outcome::NoData => {
                mark_partial(&mut reading, object.entries().iter());
                Some(reading)
            }
            Some(_) if !has_failed => {
                let what = "the tool did not finish the query";
                let hint = "Ask for its result again, or narrow the query.";
                Some(Reading::failed("not_finished", what, object.to_string(), hint))
            }
            None if !has_failed || !is_only_error(object.entries()) => None,
            _ => Some(report_tool_error(object.to_string())),
        }
    }
}

/// Marks a reading with data as partial, if one of the members says that something went wrong.
pub(super) fn mark_partial<'a>(
    reading: &mut Reading,
    mut members: impl Iterator<Item = &'a Member>,
) {
    let stated = members.find(|member| states_failure(member) || states_unfinished(member));
    if let Some((key, value)) = stated.filter(|_| reading.reason.is_none()) {
        let value = shorten(&value.plain(), MAX_STATEMENT_CHARS);
        reading.missing.push(format!("the reply has {key}: {value}"));
    }
}

fn states_failure((key, value): &Member) -> bool {
    match value {
        Json::Bool(false) => is_among(key, "ok success"),
        Json::Bool(true) => is_among(key, "error iserror"),
        Json::Text(text) if is_status(key) => has_word(text, FAILED_WORDS),
        Json::Number(_) if is_status(key) => matches!(value.count(), Some(400..600)),
        _ => is_among(key, ERROR_KEYS) && is_error_message(value),
    }
}

fn states_unfinished((key, value): &Member) -> bool {
    is_status(key) && value.text().is_some_and(|text| has_word(text, UNFINISHED_WORDS))
}

fn is_status(key: &str) -> bool {
    is_among(key, "status statuscode")
}

/// Whether the value looks like an error message about the call. A count of errors, or an error
/// with a time or a count, is the tool's data instead.
fn is_error_message(value: &Json) -> bool {
    match value {
        Json::Text(text) => text.contains(char::is_alphabetic) && !is_among(text, "none null"),
        Json::List(items) => !items.is_empty() && items.iter().all(is_error_message),
        Json::Object(members) => {
            let has_key = |words| members.iter().any(|(key, _)| has_word(key, words));
            has_key("code detail message msg reason title type")
                && !has_key("at count seen time timestamp")
        }
        _ => false,
    }
}

/// Whether an object that states a failure holds no data. If its first member states the failure,
/// all plain values count as details of the error.
fn is_only_error(members: &[Member]) -> bool {
    let has_message = members.iter().any(|(key, value)| {
        has_word(key, "description detail err error errors message msg reason title")
            && is_error_message(value)
    });
    // `{"status": "failed", "count": 12}` may be a row of the result.
    if !has_message && members.len() > 1 {
        return false;
    }
    let starts_with_error = members.first().is_some_and(states_failure);
    members.iter().all(|(key, value)| {
        let is_plain = value.entries().is_empty() && value.items().is_empty();
        let is_empty_content = is_content(key)
            && value.entries().iter().all(|(_, part)| !is_set(part))
            && value.items().is_empty()
            && value.text().is_none_or(str::is_empty);
        is_about_call(key)
            || has_word(key, DETAIL_WORDS)
            || is_empty_content
            || is_plain && starts_with_error
    })
}

/// Reads a short text such as `Error: permission denied` as a failure. The whole log of a program
/// that could not start looks the same, so this does not apply to a tool that only fetches a log.
pub(super) fn read_error_text(tool: &str, data: &Data) -> Option<Reading> {
    let Data::Lines { lines, .. } = data else { return None };
    let (heading, _) = lines.first()?.message.split_once(':')?;
    let is_error = heading.eq_ignore_ascii_case("error")
        || ["Error calling ", "Error executing ", "Error from server"]
            .iter()
            .any(|start| heading.starts_with(start));
    let is_log = has_word(tool, "log logs") && !has_word(tool, "query search")
        || lines.len() > MAX_ERROR_LINES
        || lines.iter().any(|line| line.at.is_some() || !line.fields.is_empty())
        || lines.iter().skip(1).any(|line| {
            line.message.starts_with(heading)
                || line.message.contains(char::is_alphabetic) && is_trace_line(&line.message)
        });
    if !is_error || is_log {
        return None;
    }
    let texts: Vec<&str> = lines.iter().map(|line| line.message.as_str()).collect();
    Some(report_tool_error(texts.join("\n")))
}

/// Marks the reading as truncated if a text starts or ends with a line such as `[output truncated]`
/// or `Showing 10 of 240 rows`.
pub(super) fn mark_stated_cut(reading: &mut Reading, text: &str) {
    let mut lines = text.trim().lines();
    if let Some(line) =
        [lines.next(), lines.next_back()].into_iter().flatten().find(|line| states_cut(line))
    {
        add_cut(reading, &format!("the reply says \"{}\"", line.trim()));
    }
}

fn states_cut(line: &str) -> bool {
    if line.len() > MAX_STATEMENT_CHARS || line.contains(['"', '{']) {
        return false;
    }
    let line = line.replace(',', "");
    let words: Vec<&str> = line
        .split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    let starts_with = |names| words.first().is_some_and(|word| is_among(word, names));
    let is_part = |words: &[&str]| match words {
        [shown, "of", all] => {
            shown.parse::<u64>().is_ok_and(|shown| all.parse::<u64>().is_ok_and(|all| shown < all))
        }
        _ => false,
    };
    let is_truncated = has_word(&line, "truncated") && !has_word(&line, "false no not");
    is_truncated && starts_with("note output response result results truncated")
        || starts_with("showing") && words.windows(3).any(is_part)
}
