//! Finds the root cause of a log line's stack trace, which is in a field or in the message.

use crate::input::text::before;
use crate::logs::record;
use evidence::display::shorten;
use evidence::logs::stack_trace::{RootCause, describe_briefly, find_root_cause};
use evidence::telemetry::{FieldRole, Roles};
use service_types::explore::{LogLine, Severity};
use views::proof::RootException;

/// The field of a quoted line that describes its root cause.
pub const EXCEPTION_FIELD: &str = "exception";
/// Only a message that has a document or a query in it is longer.
const MAX_MESSAGE_CHARS: usize = 600;
const MAX_NAME_CHARS: usize = 200;

fn find_cause<'a>(line: &'a LogLine, roles: &Roles) -> Option<RootCause<'a>> {
    let field = record::find(line, roles, FieldRole::StackTrace);
    let cause = field.and_then(|(_, trace)| find_root_cause(trace));
    if cause.is_none() && line.message.contains('\n') {
        return find_root_cause(&line.message);
    }
    cause
}

/// The trace of another runtime usually starts with its exception.
fn find_first_line<'a>(line: &'a LogLine, roles: &Roles) -> Option<&'a str> {
    let (_, trace) = record::find(line, roles, FieldRole::StackTrace)?;
    trace.split_once('\n').map(|(first, _)| first)
}

pub fn describe_exception(line: &LogLine, roles: &Roles) -> Option<String> {
    match find_cause(line, roles) {
        Some(cause) => Some(cause.to_string()),
        None => find_first_line(line, roles).map(str::to_owned),
    }
}

/// An attached error without a stack trace has only a message.
pub fn find_root_exception(line: &LogLine, roles: &Roles) -> Option<RootException> {
    if let Some(cause) = find_cause(line, roles) {
        return Some(RootException::new(
            shorten(&describe_briefly(cause.exception, ""), MAX_NAME_CHARS),
            shorten(cause.message, MAX_MESSAGE_CHARS),
            describe_frame(cause).map(|frame| shorten(&frame, MAX_NAME_CHARS)),
        ));
    }
    let attached = || {
        record::find(line, roles, FieldRole::ErrorMessage)
            .filter(|_| line.severity <= Severity::Warn)
            .map(|(_, message)| before(message, "\n"))
    };
    let message = find_first_line(line, roles).or_else(attached)?;
    if line.message.contains(message) {
        return None;
    }
    let message = shorten(message, MAX_MESSAGE_CHARS);
    Some(RootException::new(String::new(), message, None))
}

/// Such as `Tariffs.baseCents(Tariffs.java:25)`.
fn describe_frame(mut cause: RootCause<'_>) -> Option<String> {
    if cause.frame.is_empty() {
        return None;
    }
    // Without its exception and message, a cause is displayed as its frame, followed by the file
    // and the line.
    cause.exception = "";
    cause.message = "";
    let place = cause.to_string();
    let location = place.strip_prefix(cause.frame).unwrap_or_default().trim_start();
    Some(describe_briefly("", cause.frame) + location)
}
