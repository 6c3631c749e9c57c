//! Decides where the entries of a file start, and what their times and levels are.
//!
//! Nothing else decides these for a file. This step is fast, because it leaves messages and fields
//! to [`Entry`](super::Entry). In a file whose [`Layout`] is text with times:
//!
//! | Line | Kind | Level |
//! |---|---|---|
//! | `$ kubectl logs desk` | Ignored | |
//! | `2026-04-07 08:12:01 ERROR no fare` | Start | Error |
//! | `java.io.IOException: reset` | Continuation | |

use super::crash::{is_caret, may_report_crash};
use super::layout::{Form, Layout, Order};
use super::loki::{GrafanaNote, clean_carried_text, may_be_from_logcli};
use super::rails::RailsPart;
use super::slow_log::SlowQuery;
use super::{find_field_level, is_trace_fragment};
use crate::input::Line;
use crate::input::text::{after, before, contains_any, starts_with_any, truncate};
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::display::format_count;
use evidence::logs::entries::{BORDERS, LogRecord, Timestamp, is_json_object, parse_loki_heading};
use evidence::logs::stack_trace::{Progress, find_exception, is_trace_line, starts_traceback};
use evidence::time::Micros;
use std::sync::Arc;

/// Parts of the names of level fields. A record without any needs no search of its fields.
const LEVEL_NAME_PARTS: &[&str] = &["evel", "lvl", "everity"];
/// A line may hold thousands of records, so each searches only this much of it for such a name.
const MAX_SEARCHED_BYTES: usize = 16 * 1024;
/// What `kubectl logs` says above a log when it has chosen the pod or the container itself.
const KUBECTL_NOTES: &[&str] =
    &[" pods, using pod/", "Defaulted container \"", "Defaulting container name to "];
/// How the records of logfmt usually start. They escape line breaks.
const LOGFMT_STARTS: &[&str] = &["time=", "ts=", "level="];

/// The labels that Loki's tools print once, above the entries that share them.
pub(super) type CommonLabels = Option<Arc<[(String, String)]>>;

/// The role of a line in its entry, and the time and level that it gives the entry.
#[derive(Clone, Copy)]
pub(crate) struct Part {
    pub kind: PartKind,
    pub at: Option<Micros>,
    pub level: Option<Level>,
    /// Whether it starts an entry, but may be a line of a stack trace that was shipped by itself.
    pub(super) is_fragment: bool,
    pub(super) rails: Option<RailsPart>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum PartKind {
    Start,
    /// The line below a heading that has only a time or a level. It repeats the heading's level.
    Message,
    Continuation,
    /// A blank line, a prompt or a tool's heading.
    Ignored,
    /// Text that belongs to no entry, with the reason.
    Skipped(&'static str),
}

impl Part {
    fn new(kind: PartKind) -> Self {
        Self { kind, at: None, level: None, is_fragment: false, rails: None }
    }

    fn start(at: Option<Micros>, level: Option<Level>) -> Self {
        Self { at, level, ..Self::new(PartKind::Start) }
    }

    fn with_rails_part(self, text: &str) -> Self {
        let rails = if self.level == Some(Level::Error) { RailsPart::parse(text) } else { None };
        Self {
            rails,
            is_fragment: self.is_fragment || rails.is_some_and(RailsPart::is_fragment),
            ..self
        }
    }
}

/// A first line that leaves the message to the next.
#[derive(Clone, Copy)]
enum Heading {
    /// `fail: Shop.Cart[13]`, of .NET's console.
    Console,
    /// A time and nothing else.
    Time,
    /// `=ERROR REPORT==== 7-Apr-2026::08:12:01 ===`.
    Decorated,
    /// A time, a class and a method, below which java.util.logging puts the level and the message.
    Method,
}

/// The entry that the next line may continue.
#[derive(Clone, Copy, Default)]
struct Open {
    level: Option<Level>,
    has_time: bool,
    /// Until the message has come.
    heading: Option<Heading>,
    has_one_line: bool,
    is_indented: bool,
    /// Whether it is inside the frame of a terminal viewer.
    is_framed: bool,
    /// Whether it is the line with which a program died.
    is_crash: bool,
    /// Whether no logger can have attached the next error to it.
    is_complete: bool,
    /// Followed only over lines without times.
    trace: Progress,
}

/// What the lines have shown that the layout does not explain.
#[derive(Default)]
struct Doubts {
    /// Grafana's note about its line limit, as written.
    line_limit: Option<String>,
    unreadable_times: usize,
    unreadable_records: usize,
    lines_without_prefix: usize,
    has_frames_above_error: bool,
    has_fragments: bool,
    order: Order,
}

pub(crate) struct Splitter {
    pub(super) layout: Layout,
    pub(super) common_labels: CommonLabels,
    common_level: Option<Level>,
    /// `None` before the first entry, and after a record that nothing can continue.
    open: Option<Open>,
    has_entries: bool,
    /// How many entries in a row were not indented.
    flush_entries: u8,
    slow_query: SlowQuery,
    doubts: Doubts,
}

impl Splitter {
    pub fn new(layout: Layout) -> Self {
        Self {
            layout,
            common_labels: None,
            common_level: None,
            open: None,
            has_entries: false,
            flush_entries: 0,
            slow_query: SlowQuery::Outside,
            doubts: Doubts::default(),
        }
    }

    /// Reads one of the records that [`Line::parse_json`] has found in `line`.
    pub fn read_record(&mut self, line: &Line<'_>, record: &LogRecord<'_>) -> Part {
        let message = clean_carried_text(record.message().into_owned());
        let first_line = before(&message, "\n");
        let is_fragment = is_trace_fragment(first_line);
        let mut level = record.level.as_deref().and_then(Level::parse_value);
        if level.is_none()
            && contains_any(truncate(line.text, MAX_SEARCHED_BYTES), LEVEL_NAME_PARTS)
        {
            let whole = record.to_full_line(line.number);
            level = find_field_level(clean_carried_text(whole.message), whole.fields);
        }
        level = level.or(self.common_level);
        if level.is_none() && !is_fragment {
            level = Level::find(first_line)
                .or_else(|| Level::of_start(first_line))
                .or_else(|| self.layout.find_usual_level(first_line));
        }
        let at = line.times.resolve(record.timestamp);
        let is_fragment = is_fragment || level.is_none() && may_report_crash(first_line);
        let part = Part { is_fragment, ..Part::start(Some(at), level) }.with_rails_part(&message);
        self.note_start(part);
        self.open = None;
        if record.is_plain_text() {
            self.open = Some(Open { level, has_time: true, ..Open::default() });
        }
        part
    }

    /// Reads a line without records.
    pub fn read_text(&mut self, line: &Line<'_>) -> Part {
        // Elsewhere, a box is a part of a message.
        let may_be_framed = self.open.map_or(!self.has_entries, |open| open.is_framed);
        if line.text.trim_ascii().is_empty() || may_be_framed && line.is_frame_edge() {
            return Part::new(PartKind::Ignored);
        }
        if let Some(kind) = self.read_tool_line(line.text) {
            return Part::new(kind);
        }
        self.doubts.lines_without_prefix += usize::from(line.lacks_prefix());
        let content = line.content();
        if self.slow_query.advance(content)
            && let Some(open) = &mut self.open
        {
            open.heading = None;
            return Part::new(PartKind::Continuation);
        }
        let timed = match line.split_at_time() {
            Some(_) if self.open.is_some() && has_time_in_trace(line, content) => None,
            timed => timed,
        };
        if timed.is_none() && content.trim_ascii().is_empty() {
            return Part::new(PartKind::Ignored);
        }
        if let Some(part) = self.read_message(line, content, timed) {
            return part;
        }
        let mut part = match timed {
            Some((timestamp, rest)) => self.classify_timed(line, content, timestamp, rest),
            None if self.slow_query != SlowQuery::Outside => Part::start(None, None),
            None => self.classify_untimed(line, content),
        };
        if part.kind == PartKind::Start {
            part.level = part.level.or(self.common_level);
            self.note_start(part);
            self.open = Some(Open {
                level: part.level,
                has_time: part.at.is_some(),
                heading: find_heading(line, content, timed.map(|(_, rest)| rest)),
                has_one_line: true,
                is_indented: is_indented(content),
                is_framed: line.text.starts_with(BORDERS),
                is_crash: timed.is_none() && part.level.is_some() && may_report_crash(content),
                is_complete: starts_with_any(content, LOGFMT_STARTS),
                trace: Progress::default(),
            });
        }
        if let Some(open) = &mut self.open {
            if part.kind == PartKind::Continuation {
                open.level = open.level.or(part.level);
                open.has_one_line = false;
                open.is_complete |= open.trace != Progress::Traceback && is_caret(content);
            }
            if timed.is_none() || self.layout.form == Form::Untimed {
                open.trace = open.trace.advance(content);
            }
        }
        part
    }

    /// The layout's own warnings, and those about the lines so far.
    pub fn list_warnings(&self) -> Vec<String> {
        let doubts = &self.doubts;
        let mut warnings = self.layout.warnings.clone();
        if let Some(limit) = &doubts.line_limit {
            warnings.push(format!(
                "The download reached its line limit, so entries may be missing: {limit}."
            ));
        }
        if doubts.unreadable_times > 0 {
            warnings.push(format!(
                "Could not read the time of {}. The time of the entry above is used.",
                format_count(doubts.unreadable_times, "entry")
            ));
        }
        if doubts.unreadable_records > 0 {
            warnings.push(format!(
                "Read {} as text, because the JSON is invalid or has no usual field for the time.",
                format_count(doubts.unreadable_records, "line")
            ));
        }
        if doubts.lines_without_prefix > 0 && !self.layout.has_level_prefix {
            warnings.push(format!(
                "Most lines start with the name of a pod, but it is missing in {}.",
                format_count(doubts.lines_without_prefix, "line")
            ));
        }
        let is_order_wrong = doubts.order.runs_backward() == Some(!self.layout.is_newest_first);
        if doubts.has_frames_above_error || doubts.has_fragments && is_order_wrong {
            warnings.push(
                "Stack traces may be joined to the wrong entry, because the newest lines come \
                 first. Export the oldest first, as with `logcli query --forward`."
                    .to_owned(),
            );
        }
        warnings
    }

    fn note_start(&mut self, part: Part) {
        self.has_entries = true;
        self.doubts.has_fragments |= part.is_fragment;
        if let Some(at) = part.at {
            self.doubts.order.add_time(at);
        }
    }

    /// Reads a line that `logcli`, Grafana or `kubectl` has printed about the query.
    fn read_tool_line(&mut self, line: &str) -> Option<PartKind> {
        if let Some(labels) = parse_loki_heading(line) {
            self.common_level = find_field_level(String::new(), labels.clone());
            self.common_labels = (!labels.is_empty()).then(|| labels.into());
            return Some(PartKind::Ignored);
        }
        if let Some(note) = GrafanaNote::parse(line) {
            if let GrafanaNote::LimitReached(limit) = note {
                self.doubts.line_limit = Some(limit);
            }
            return Some(PartKind::Ignored);
        }
        if self.layout.form == Form::Loki && may_be_from_logcli(line) {
            return Some(PartKind::Skipped("printed by logcli itself"));
        }
        if !self.has_entries && KUBECTL_NOTES.iter().any(|note| line.contains(note)) {
            return Some(PartKind::Skipped("printed by kubectl itself"));
        }
        None
    }

    /// Reads the line below a heading, unless it starts another entry.
    fn read_message(
        &mut self,
        line: &Line<'_>,
        content: &str,
        timed: Option<(Timestamp, &str)>,
    ) -> Option<Part> {
        let open = self.open.as_mut()?;
        let is_message = match open.heading.take()? {
            Heading::Console => is_indented(content),
            Heading::Time => timed.is_none(),
            Heading::Method => open.level.is_none() && find_leading_level(content).is_some(),
            Heading::Decorated => timed
                .is_none_or(|(_, rest)| !is_decoration(rest) && !Header::parse(line.text).has_time),
        };
        if !is_message {
            return None;
        }
        open.level = open.level.or_else(|| Level::of_text(line));
        open.has_one_line = false;
        let mut part = Part { level: open.level, ..Part::new(PartKind::Message) };
        if !open.has_time {
            part.at = timed.map(|(timestamp, _)| line.times.resolve(timestamp));
        }
        Some(part)
    }

    /// `rest` follows the time.
    fn classify_timed(
        &mut self,
        line: &Line<'_>,
        content: &str,
        timestamp: Timestamp,
        rest: &str,
    ) -> Part {
        let level = self.find_level(line);
        if self.layout.has_records() && is_json_object(line.text) {
            self.doubts.unreadable_records += 1;
        }
        if !has_indented_time(line, content) {
            self.flush_entries = self.flush_entries.saturating_add(1);
        } else if level.is_none() && self.has_flush_entries() {
            return Part::new(PartKind::Continuation);
        } else {
            self.flush_entries = 0;
        }
        // No line of a trace starts with a time, and most lines of a log do, so they skip the test.
        let starts_with_time =
            matches!(content.as_bytes(), [b'0'..=b'9', ..] | [b'[', b'0'..=b'9', ..]);
        let is_content_in_trace = || !starts_with_time && is_trace_fragment(content);
        let may_be_crash =
            || may_report_crash(if starts_with_time { rest.trim_start() } else { content });
        // A logger that captures standard error puts a whole header before each frame.
        let is_fragment = after(rest, "\tat ").is_some()
            || level.is_none() && (is_content_in_trace() || is_trace_line(rest) || may_be_crash());
        Part { is_fragment, ..Part::start(Some(line.times.resolve(timestamp)), level) }
            .with_rails_part(content)
    }

    /// Whether entries are known to start at the margin, so that an indented time is part of a
    /// message. One line without a level may be a title above indented entries.
    fn has_flush_entries(&self) -> bool {
        match self.open {
            Some(Open { level: Some(_), .. }) => self.flush_entries > 0,
            Some(_) => self.flush_entries > 1,
            None => false,
        }
    }

    fn classify_untimed(&mut self, line: &Line<'_>, content: &str) -> Part {
        if let Some(part) = self.find_untimed_start(content) {
            return part;
        }
        if self.layout.form == Form::Untimed {
            if self.open.is_some_and(|open| open.is_continued_by(content)) {
                return Part::new(PartKind::Continuation);
            }
            return self.start_without_time(line, content);
        }
        if line.is_framing() {
            return Part::new(PartKind::Ignored);
        }
        if self.layout.has_records()
            && is_json_object(content)
            && !content.trim_end().ends_with('}')
        {
            return Part::new(PartKind::Skipped("without a readable time"));
        }
        if self.has_unreadable_time(line, content) {
            self.doubts.unreadable_times += 1;
            return self.start_without_time(line, content);
        }
        if let Some(open) = self.open
            && !open.is_ended_by_level(content)
        {
            return self.continue_entry(open, content);
        }
        let part = self.start_without_time(line, content);
        // Above the records of a structured log, text is the output of whatever started the program.
        if self.has_entries || part.level.is_some() || !self.layout.has_records() {
            part
        } else {
            Part::new(PartKind::Skipped("before the first timestamp"))
        }
    }

    /// Finds the entries that have no time in any layout, such as a runtime's last words.
    fn find_untimed_start(&self, content: &str) -> Option<Part> {
        // Below a record, a traceback starts an entry anyway, which may later join that record.
        if may_report_crash(content)
            && self.open.map_or(self.layout.has_headers() && !starts_traceback(content), |open| {
                open.is_ended_by_crash(content)
            })
        {
            return Some(Part::start(None, Some(Level::Error)));
        }
        let kernel_message = strip_uptime(content);
        let level = Level::of_start(kernel_message.unwrap_or(content));
        if level.is_none() && kernel_message.is_none() {
            return None;
        }
        Some(Part::start(None, level))
    }

    /// Whether a line is an entry although its time is missing or in an unknown form.
    fn has_unreadable_time(&self, line: &Line<'_>, content: &str) -> bool {
        if is_json_object(content) {
            return self.layout.has_records() || self.find_level(line).is_some();
        }
        if is_indented(content) || is_trace_fragment(content) {
            return false;
        }
        let header = Header::parse(content);
        // A time after other words is a value, as in a query, unless a level goes with it.
        let starts_with_time = content.starts_with(|ch: char| ch.is_ascii_digit() || ch == '[');
        header.has_time && header.length > 0 && (starts_with_time || header.level.is_some())
    }

    fn start_without_time(&self, line: &Line<'_>, content: &str) -> Part {
        let is_fragment = is_trace_fragment(content);
        let mut level = None;
        if is_json_object(content) {
            level = find_field_level(content.to_owned(), Vec::new());
        }
        Part { is_fragment, ..Part::start(None, level.or_else(|| self.find_level(line))) }
    }

    fn continue_entry(&mut self, open: Open, content: &str) -> Part {
        let mut part = Part::new(PartKind::Continuation);
        if !open.has_one_line {
            return part;
        }
        if self.layout.is_newest_first && open.level < Some(Level::Warn) && is_trace_line(content) {
            self.doubts.has_frames_above_error = true;
        }
        if open.level.is_none() {
            part.level = find_leading_level(content);
        }
        part
    }

    fn find_level(&self, line: &Line<'_>) -> Option<Level> {
        Level::of_text(line).or_else(|| self.layout.find_usual_level(line.text))
    }
}

impl Open {
    /// Whether a line that may report a crash does so, and is not the error that this entry logs.
    fn is_ended_by_crash(self, content: &str) -> bool {
        let is_in_trace = self.trace != Progress::Outside;
        match self.level {
            Some(level) if level < Level::Warn => true,
            // Python names the exception last, and chains tracebacks.
            _ if self.trace == Progress::Traceback || is_in_trace && starts_traceback(content) => {
                false
            }
            _ if self.is_complete => true,
            // A restarted program dies again, whereas `fatal: ` is the output that a message quotes.
            Some(_) => {
                self.is_crash
                    && content.starts_with(char::is_uppercase)
                    && !starts_traceback(content)
            }
            None => self.has_time,
        }
    }

    /// Whether a line without a time, such as `ERROR: no disk`, is an entry of its own. Below a
    /// warning or an error, it is more often a part of that message.
    fn is_ended_by_level(self, content: &str) -> bool {
        let word = content.trim_start_matches('[').split([' ', '\t', ':', ']']).next();
        let word = word.filter(|word| word.starts_with(char::is_uppercase));
        let Some(level) = word.and_then(Level::parse) else { return false };
        let follows_untimed_line = !self.has_time && self.has_one_line;
        let follows_ordinary_entry = self.level.is_some_and(|above| above < Level::Warn);
        follows_untimed_line || follows_ordinary_entry && level >= Level::Warn
    }

    /// Whether `content` continues this entry, in a file without times.
    fn is_continued_by(self, content: &str) -> bool {
        if self.trace.expects(content) {
            return true;
        }
        // Some formats pad the level to align it.
        let is_padded = || Header::parse(content.trim_start()).level.is_some();
        is_indented(content) && !self.is_indented && !is_padded()
    }
}

pub(super) fn is_indented(content: &str) -> bool {
    content.starts_with([' ', '\t'])
}

/// Whether a line is an entry in a format that has no wall times.
pub(crate) fn is_untimed_entry(content: &str) -> bool {
    strip_uptime(content).is_some() || Level::of_console(content).is_some()
}

/// The message in a line of `dmesg`, such as `[51230.114201] text`.
pub(crate) fn strip_uptime(line: &str) -> Option<&str> {
    let (uptime, rest) = line.strip_prefix('[')?.split_once(']')?;
    let message = rest.strip_prefix(' ')?;
    let (secs, micros) = uptime.trim_start().split_once('.')?;
    let is_uptime =
        secs.parse::<u32>().is_ok() && micros.len() == 6 && micros.parse::<u32>().is_ok();
    is_uptime.then_some(message)
}

/// Whether the time of a line is in its content, as opposed to a collector's prefix.
fn has_time_in_content(line: &Line<'_>, content: &str) -> bool {
    !line.times.has_time(line.text.strip_suffix(content).unwrap_or_default())
}

fn has_indented_time(line: &Line<'_>, content: &str) -> bool {
    is_indented(content) && has_time_in_content(line, content)
}

/// Whether the time is a value in an exception's message, such as the date on which something expired.
fn has_time_in_trace(line: &Line<'_>, content: &str) -> bool {
    // Directly before the time, `Error: ` is a level.
    let is_in_trace = content.starts_with(char::is_alphabetic)
        && (is_trace_line(content)
            || find_exception(content).is_some_and(|class| class.contains('.'))
            || may_report_crash(content) && !Header::parse(content).has_time);
    is_in_trace && has_time_in_content(line, content)
}

/// `after_time` is the text after the line's time, if it has one.
fn find_heading(line: &Line<'_>, content: &str, after_time: Option<&str>) -> Option<Heading> {
    if ends_with_console_header(after_time.unwrap_or(content)) {
        return Some(Heading::Console);
    }
    let rest = after_time?;
    if is_decoration(rest) {
        Some(Heading::Decorated)
    } else if rest.trim_ascii().is_empty() && line.times.parser.parse_value(line.text).is_some() {
        Some(Heading::Time)
    } else if is_class_and_method(rest) {
        Some(Heading::Method)
    } else {
        None
    }
}

fn is_class_and_method(text: &str) -> bool {
    let is_name =
        |word: &str| word.chars().all(|ch| ch.is_ascii_alphanumeric() || "._$<>".contains(ch));
    text.trim_ascii()
        .split_once(' ')
        .is_some_and(|(class, method)| is_name(class) && class.contains('.') && is_name(method))
}

/// Reads `SEVERE: text`.
fn find_leading_level(content: &str) -> Option<Level> {
    Level::parse(content.split_once(':')?.0)
}

fn is_decoration(text: &str) -> bool {
    let text = text.trim_ascii();
    text.len() >= "===".len() && text.bytes().all(|byte| byte == b'=')
}

/// Whether the last two words are a header of .NET's console, such as `fail: Shop.Cart[13]`.
fn ends_with_console_header(text: &str) -> bool {
    if !text.ends_with(']') {
        return false;
    }
    let start = text.rmatch_indices(' ').nth(1).map_or(0, |(space, _)| space + 1);
    text.get(start..).and_then(Level::of_console).is_some()
}
