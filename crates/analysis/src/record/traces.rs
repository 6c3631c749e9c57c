//! Joins stack traces that were shipped as one record for each line.

use crate::patterns::Header;
use crate::readers::log::Level;
use crate::text::{before, contains_any, starts_with_any};
use api::explore::{LogLine, Severity};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Micros;
use std::collections::{HashMap, HashSet};

pub(crate) const PYTHON_TITLE: &str = "Traceback (most recent call last)";
/// Further lines start another entry, so that they can still be found.
pub(crate) const MAX_JOINED_BYTES: usize = 64 * 1024;
/// A program prints a trace at once, but times may be rounded to seconds.
const MAX_GAP_MICROS: u64 = 2_000_000;

/// Appends the lines of each stack trace to the message of its error, which is the previous record
/// of the same container. `lines` are in the order in which they were written.
pub(crate) fn join_traces(lines: Vec<LogLine>, roles: &Roles) -> Vec<LogLine> {
    if !lines.iter().any(|line| is_trace_fragment(&line.message)) {
        return lines;
    }
    let mut joined: Vec<LogLine> = Vec::with_capacity(lines.len());
    let mut last: HashMap<[String; 3], Open> = HashMap::new();
    for line in lines {
        let writer = identify_writer(&line, roles);
        if let Some(open) = last.get_mut(&writer)
            && let Some(head) = joined.get_mut(open.position)
            && open.is_near(&line)
        {
            if open.is_continued_by(head, &line) && head.message.len() < MAX_JOINED_BYTES {
                open.append(head, &line);
                continue;
            }
            // Another thread may log in the middle of a traceback.
            if open.state == State::Python && has_level(&line) {
                joined.push(line);
                continue;
            }
        }
        let state = line.message.lines().fold(State::Message, State::advance);
        last.insert(writer, Open { position: joined.len(), at: line.at, state });
        joined.push(line);
    }
    joined
}

/// Returns the test for those lines of a random sample that belong to another event. They cannot be
/// joined, because the sample lacks most of their neighbours. An exception is an event of its own,
/// unless its service was seen to log it after an error.
pub(crate) fn identify_fragments(
    lines: &[&LogLine],
    roles: &Roles,
) -> impl Fn(&LogLine) -> bool + use<> {
    let describe = |line: &LogLine| {
        let class = find_class(&line.message).filter(|_| is_exception(&line.message))?;
        (!has_level(line)).then(|| (line.service.clone(), class.to_owned()))
    };
    let second = |line: &LogLine| line.at.map_or(0, Micros::secs);
    let errors = lines.iter().filter(|line| line.severity <= Severity::Warn);
    let errors: HashSet<_> = errors.map(|it| (identify_writer(it, roles), second(it))).collect();
    let follows_error =
        |line: &LogLine| errors.contains(&(identify_writer(line, roles), second(line)));
    let logged: HashSet<_> =
        lines.iter().filter_map(|line| describe(line).filter(|_| follows_error(line))).collect();
    let frames = lines.iter().filter(|line| is_frame(&line.message));
    let with_frames: HashSet<_> = frames.map(|line| line.service.clone()).collect();
    move |line: &LogLine| {
        let text = line.message.as_str();
        let is_inside = is_frame(text) || text.is_empty() || is_indented(text);
        is_inside && !text.contains('\n') && with_frames.contains(&line.service)
            || describe(line).is_some_and(|exception| logged.contains(&exception))
    }
}

/// Whether a message, seen alone, is a line of a stack trace.
pub(crate) fn is_trace_fragment(message: &str) -> bool {
    is_frame(message) || is_indented(message) || is_exception(message)
}

fn has_level(line: &LogLine) -> bool {
    Level::parse_value(&line.level).is_some()
}

/// The pod or host, the service and the stream.
fn identify_writer(line: &LogLine, roles: &Roles) -> [String; 3] {
    let origin = roles.find(FieldRole::Origin, &line.fields).map_or("", |(_, origin)| origin);
    let stream =
        line.fields.iter().find(|(name, _)| name == "stream" || name.ends_with("iostream"));
    [origin, line.service.as_str(), stream.map_or("", |(_, it)| it.as_str())].map(str::to_owned)
}

/// The last entry of one writer.
struct Open {
    position: usize,
    at: Option<Micros>,
    state: State,
}

/// What an entry ends with.
#[derive(Clone, Copy, PartialEq)]
enum State {
    Message,
    Frames,
    /// A traceback whose exception is still to come.
    Python,
    /// A panic, whose functions are not indented.
    Go,
}

impl State {
    fn advance(self, line: &str) -> Self {
        let text = line.trim_start();
        match self {
            _ if text.starts_with(PYTHON_TITLE) || is_python_frame(text) => Self::Python,
            _ if is_goroutine(text) => Self::Go,
            Self::Python if is_class(line) => Self::Frames,
            Self::Message if is_frame(line) => Self::Frames,
            state => state,
        }
    }
}

impl Open {
    fn is_near(&self, line: &LogLine) -> bool {
        self.at.zip(line.at).is_none_or(|(last, at)| last.0.abs_diff(at.0) <= MAX_GAP_MICROS)
    }

    fn is_continued_by(&self, head: &LogLine, line: &LogLine) -> bool {
        let text = before(&line.message, "\n");
        // Some platforms give every line of a stream the same level.
        let has_own_level = has_level(line) && line.level != head.level;
        let is_severe = head.severity <= Severity::Warn;
        if text.starts_with(PYTHON_TITLE) {
            // Below an ordinary line, a traceback reports an uncaught exception.
            return head.severity != Severity::Info && self.state != State::Python;
        }
        is_frame(text)
            || match self.state {
                State::Python => !has_level(line) || is_class(text) || is_indented(text),
                State::Go => !has_own_level && is_go_frame(text),
                _ if has_own_level => false,
                State::Frames => text.is_empty() || is_indented(text),
                State::Message => {
                    let is_detail = text.is_empty() || is_indented(text);
                    is_severe && (is_detail || !has_level(line) && is_exception(text))
                }
            }
    }

    fn append(&mut self, head: &mut LogLine, line: &LogLine) {
        let text = line.message.as_str();
        // `logcli` removes the indentation, which tells a traceback's code from its exception.
        let is_code = self.state == State::Python && !is_indented(text) && !is_class(text);
        head.message.extend([if is_code { "\n  " } else { "\n" }, text]);
        self.state = text.lines().fold(self.state, State::advance);
        self.at = line.at;
    }
}

/// Whether a line can only be part of a trace.
fn is_frame(line: &str) -> bool {
    const STARTS: &[&str] = &[
        PYTHON_TITLE,
        "Caused by: ",
        "Suppressed: ",
        "During handling of the above exception",
        "The above exception was",
        "--- End of ",
        "---> ",
    ];
    let text = line.trim_start();
    match text.strip_prefix("at ") {
        Some(frame) => {
            let method = frame.split_once('(').map_or("", |(method, _)| method);
            method.contains('.') && !method.contains(' ')
                || contains_any(before(frame, "\n"), &["js:", ".ts:", "node:", "<anonymous>"])
        }
        None if text.starts_with("... ") => text.ends_with(" more") || text.ends_with(" omitted"),
        None => starts_with_any(text, STARTS) || is_python_frame(text) || is_goroutine(text),
    }
}

fn is_python_frame(text: &str) -> bool {
    text.starts_with("File \"") && text.contains("\", line ")
}

fn is_goroutine(text: &str) -> bool {
    text.starts_with("goroutine ") && before(text, "\n").ends_with("]:")
}

fn is_go_frame(text: &str) -> bool {
    let is_call = text.ends_with(')') && !before(text, "(").contains(' ');
    text.is_empty()
        || is_call
        || text.contains(".go:") && text.trim_start().starts_with('/')
        || text.starts_with("created by ")
        || is_indented(text)
}

/// Some loggers pad the level instead.
fn is_indented(line: &str) -> bool {
    line.starts_with([' ', '\t']) && Header::parse(line.trim_start()).level.is_none()
}

/// Whether a line names an exception, such as `KeyError: 'id'` or `db.errors.Canceled: timeout`.
pub(crate) fn is_exception(line: &str) -> bool {
    let Some(name) = find_class(line) else { return false };
    find_exception(name).is_some() || name.contains("error") || name.contains("exception")
}

/// Whether a line starts with the name of any class. `ERROR:` is a level.
fn is_class(line: &str) -> bool {
    find_class(line).is_some_and(|name| name == "Error" || Level::parse_marked(name).is_none())
}

/// Returns the class in a line such as `java.io.IOException: closed`.
pub(crate) fn find_exception(line: &str) -> Option<&str> {
    let (name, rest) = split_name(line)?;
    let is_class = ["Exception", "Error", "Throwable"].iter().any(|end| name.ends_with(end));
    (is_class && (rest.is_empty() || rest.starts_with(':'))).then_some(name)
}

fn split_name(line: &str) -> Option<(&str, &str)> {
    let is_name = |byte: &u8| byte.is_ascii_alphanumeric() || b"._$".contains(byte);
    line.split_at_checked(line.bytes().take_while(is_name).count())
}

fn find_class(line: &str) -> Option<&str> {
    let (name, rest) = split_name(line)?;
    let is_whole = rest.is_empty() || rest.starts_with(": ") || rest.starts_with('\n');
    let is_capitalized =
        || name.rsplit('.').next().is_some_and(|it| it.starts_with(char::is_uppercase));
    // Python has classes such as `socket.timeout`.
    (is_whole && is_capitalized() || rest.starts_with(": ") && name.contains('.')).then_some(name)
}
