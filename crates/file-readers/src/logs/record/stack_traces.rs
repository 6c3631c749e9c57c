//! Joins stack traces that were shipped as one record for each line.

use crate::input::text::before;
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::logs::stack_trace::{
    Progress, find_class, is_exception, is_trace_line, starts_traceback,
};
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Micros;
use service_types::explore::{LogLine, Severity};
use std::collections::{HashMap, HashSet};

/// Further lines start another entry, so that they can still be found.
pub(crate) const MAX_JOINED_BYTES: usize = 64 * 1024;
/// A program prints a trace at once, but times may be rounded to seconds.
const MAX_GAP_MICROS: u64 = 2_000_000;

/// Appends the lines of each stack trace to the message of its error, which is the previous record
/// of the same container. `lines` are in the order in which they were written.
pub fn join_traces(lines: Vec<LogLine>, roles: &Roles) -> Vec<LogLine> {
    join(lines, roles, |_, _| false)
}

/// Like [`join_traces`], for a file, whose summary must count each record that is an event.
pub(super) fn join_file_traces(lines: Vec<LogLine>) -> Vec<LogLine> {
    join(lines, &Roles::default(), is_own_event)
}

/// Whether `line` is an event of its own, going by its level, although it looks like the start of a
/// stack trace for `head`.
fn is_own_event(head: &LogLine, line: &LogLine) -> bool {
    if !has_level(line) {
        return false;
    }
    let text = before(&line.message, "\n");
    if is_trace_line(text) {
        return has_level(head)
            && head.severity > Severity::Warn
            && line.severity <= Severity::Warn;
    }
    // The message of an exception may have several lines.
    let names_exception = |text: &str| is_exception(text.trim_start());
    is_indented(text) && !names_exception(text) && !head.message.lines().any(names_exception)
}

/// `is_separate` can keep a line apart from an entry that has no frames yet.
fn join(
    lines: Vec<LogLine>,
    roles: &Roles,
    is_separate: fn(&LogLine, &LogLine) -> bool,
) -> Vec<LogLine> {
    if !lines.iter().any(|line| is_trace_fragment(&line.message)) {
        return lines;
    }
    let mut joined: Vec<LogLine> = Vec::with_capacity(lines.len());
    let mut last: HashMap<[String; 3], Open> = HashMap::new();
    for line in lines {
        let writer = identify_writer(&line, roles);
        if let Some(open) = last.get_mut(&writer)
            && let Some(head) = joined.get_mut(open.position)
            && is_near(open.at, line.at)
            && (open.progress != Progress::Outside || !is_separate(head, &line))
        {
            if open.is_continued_by(head, &line) && head.message.len() < MAX_JOINED_BYTES {
                open.append(head, &line);
                continue;
            }
            // Another thread may log in the middle of a traceback.
            let is_unrelated = has_level(&line) || !is_trace_fragment(&line.message);
            if open.progress == Progress::Traceback && is_unrelated {
                joined.push(line);
                continue;
            }
        }
        let progress = line.message.lines().fold(Progress::Outside, Progress::advance);
        let has_flush_frames = is_flush_python_frame(&line.message);
        last.insert(
            writer,
            Open { position: joined.len(), at: line.at, progress, has_flush_frames },
        );
        joined.push(line);
    }
    joined
}

/// Returns the test for those lines of a random sample that belong to another event. They cannot be
/// joined, because the sample lacks most of their neighbours. An exception is an event of its own,
/// unless its service was seen to log it after an error.
pub fn identify_fragments(lines: &[&LogLine], roles: &Roles) -> impl Fn(&LogLine) -> bool + use<> {
    let describe = |line: &LogLine| {
        if has_level(line) || !is_exception(&line.message) {
            return None;
        }
        Some((line.service.clone(), find_class(&line.message)?.to_owned()))
    };
    let second = |line: &LogLine| line.at.map_or(0, Micros::secs);
    let errors = lines.iter().filter(|line| line.severity <= Severity::Warn);
    let errors: HashSet<_> =
        errors.map(|line| (identify_writer(line, roles), second(line))).collect();
    let follows_error =
        |line: &LogLine| errors.contains(&(identify_writer(line, roles), second(line)));
    let logged: HashSet<_> =
        lines.iter().filter(|line| follows_error(line)).filter_map(|line| describe(line)).collect();
    let frames = lines.iter().filter(|line| is_trace_line(&line.message));
    let with_frames: HashSet<_> = frames.map(|line| line.service.clone()).collect();
    move |line: &LogLine| {
        let text = line.message.as_str();
        let is_inside = is_trace_line(text) || text.is_empty() || is_indented(text);
        is_inside && !text.contains('\n') && with_frames.contains(&line.service)
            || describe(line).is_some_and(|exception| logged.contains(&exception))
    }
}

/// Whether a message, seen alone, is a line of a stack trace.
pub fn is_trace_fragment(message: &str) -> bool {
    is_trace_line(message) || is_indented(message) || is_exception(message)
}

/// Whether two lines with these times can belong to one trace.
pub(super) fn is_near(last: Option<Micros>, at: Option<Micros>) -> bool {
    last.zip(at).is_none_or(|(last, at)| last.0.abs_diff(at.0) <= MAX_GAP_MICROS)
}

fn has_level(line: &LogLine) -> bool {
    Level::parse_value(&line.level).is_some()
}

/// Whether a field tells standard output from standard error.
pub(crate) fn is_stream_field(name: &str) -> bool {
    name == "stream" || name.ends_with("iostream")
}

/// The pod or host, the service and the stream.
fn identify_writer(line: &LogLine, roles: &Roles) -> [String; 3] {
    let origin = roles.find(FieldRole::Origin, &line.fields).map_or("", |(_, origin)| origin);
    let stream = line.fields.iter().find(|(name, _)| is_stream_field(name));
    [origin, line.service.as_str(), stream.map_or("", |(_, name)| name.as_str())].map(str::to_owned)
}

/// The last entry of one writer.
struct Open {
    position: usize,
    at: Option<Micros>,
    progress: Progress,
    /// Whether its traceback has lost the indentation, so that any line may be the code of a frame.
    has_flush_frames: bool,
}

impl Open {
    fn is_continued_by(&self, head: &LogLine, line: &LogLine) -> bool {
        let text = before(&line.message, "\n");
        // Some platforms give every line of a stream the same level.
        let has_own_level = has_level(line) && line.level != head.level;
        let is_severe = head.severity <= Severity::Warn;
        // A record with a level and several lines was not shipped line by line.
        let is_whole_event = has_level(line) && line.message.contains('\n');
        if starts_traceback(text) {
            // Below an ordinary line, a traceback reports an uncaught exception.
            let is_uncaught = head.severity == Severity::Info;
            return !is_whole_event && !is_uncaught && self.progress != Progress::Traceback;
        }
        if is_trace_line(text) {
            return true;
        }
        let is_detail = text.is_empty() || is_indented(text);
        match self.progress {
            Progress::Traceback if is_class(text) || is_indented(text) => true,
            Progress::Traceback => {
                !has_level(line) && (self.has_flush_frames || self.progress.expects(text))
            }
            _ if has_own_level || is_whole_event => false,
            Progress::Outside => is_severe && (is_detail || !has_level(line) && is_exception(text)),
            _ if text.starts_with([' ', '\t']) => is_detail,
            progress => progress.expects(text),
        }
    }

    fn append(&mut self, head: &mut LogLine, line: &LogLine) {
        let text = line.message.as_str();
        // `logcli` removes the indentation, which tells a traceback's code from its exception.
        let is_code = self.progress == Progress::Traceback && !is_indented(text) && !is_class(text);
        head.message.extend([if is_code { "\n  " } else { "\n" }, text]);
        self.progress = text.lines().fold(self.progress, Progress::advance);
        self.has_flush_frames |= is_flush_python_frame(text);
        self.at = line.at;
    }
}

fn is_flush_python_frame(line: &str) -> bool {
    !line.starts_with([' ', '\t'])
        && !starts_traceback(line)
        && Progress::Outside.advance(line) == Progress::Traceback
}

/// Whether a line is indented. Spaces that only pad a level do not count.
fn is_indented(line: &str) -> bool {
    line.starts_with([' ', '\t']) && Header::parse(line.trim_start()).level.is_none()
}

/// Whether a line starts with the name of any class. `ERROR:` is a level.
fn is_class(line: &str) -> bool {
    find_class(line).is_some_and(|name| name == "Error" || Level::parse_marked(name).is_none())
}
