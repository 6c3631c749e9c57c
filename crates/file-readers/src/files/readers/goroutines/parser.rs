//! Parses the runtime's tracebacks and pprof's text profile, within a memory budget.

use super::Dump;
use super::group::{Frame, StackGroup, classify, find_application_frame, infer_state, skip_panics};
use super::logged::{mentions_panic, parse_cause, split_at_quote};
use crate::input::text::{after, before, contains_any, copy_field, starts_with_any};
use crate::input::{Input, Line, LineResult, OVER_LIMIT};
use evidence::time::Micros;
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::mem::take;

const PROFILE_TITLE: &str = " profile: total ";
/// The goroutine that writes a `debug=2` profile comes first in it.
const PROFILE_WRITER: &str = "runtime/pprof.writeGoroutineStacks";
const OUTSIDE_DUMP: &str = "outside a goroutine's stack";
/// How far above its stack a logged panic may be.
const MAX_MESSAGE_LINES: u32 = 20;
const MAX_IDS: usize = 200;
/// The runtime prints at most 100.
const MAX_FRAMES: usize = 128;
const MAX_BYTES: usize = 96 * 1024 * 1024;
/// The estimated size of a frame or a group without its texts.
const ITEM_BYTES: usize = 128;

/// Whether a line starts a goroutine or a `debug=1` profile.
pub(super) fn is_header(content: &str) -> bool {
    parse_header(content).is_some() || is_profile_title(content) || split_message(content).is_some()
}

/// Splits a log message from the stack that starts on its line. In a quoted field, the whole stack
/// follows with escaped line breaks.
fn split_message(content: &str) -> Option<(&str, &str)> {
    let starts = content.match_indices("goroutine ").take(3);
    let mut parts = starts.filter_map(|(start, _)| content.split_at_checked(start));
    parts.find(|(message, stack)| {
        parse_header(before(stack, "\\n")).is_some()
            && (mentions_panic(message) || contains_any(message, &["stack", "Stack"]))
    })
}

/// Whether a line says why the runtime prints a dump.
pub(super) fn is_cause(content: &str) -> bool {
    let is_signal = content.strip_prefix("SIG").is_some_and(|rest| {
        rest.trim_start_matches(|ch: char| ch.is_ascii_uppercase()).starts_with(": ")
    });
    is_signal || starts_with_any(content, &["panic: ", "fatal error: "])
}

fn is_profile_title(content: &str) -> bool {
    content.starts_with("goroutine") && content.contains(PROFILE_TITLE)
}

/// A goroutine, or in a `debug=1` profile all that have one stack.
#[derive(Default)]
struct Record {
    id: Option<u64>,
    count: usize,
    state: String,
    minutes: Option<u32>,
    line: u32,
    at: Option<Micros>,
    frames: Vec<Frame>,
    created_by: Option<String>,
    /// Whether a call was read last. Elsewhere, text such as `db.example:5432` is no location.
    expects_location: bool,
    message: Option<Message>,
}

/// A log message that mentions a panic. The stack below it shows whether there was one.
struct Message {
    line: u32,
    at: Option<Micros>,
    cause: Option<String>,
}

/// Parses `goroutine 7 gp=0xc0 m=nil [chan send, 9 minutes, locked to thread]:`. Profiler labels
/// are inside the brackets in Go 1.26, and in braces after them from Go 1.27.
fn parse_header(content: &str) -> Option<Record> {
    let rest = content.strip_prefix("goroutine ")?.strip_suffix(':')?;
    let status = after(rest, " [").filter(|status| status.ends_with([']', '}']))?;
    let mut parts = before(before(status, "]"), " labels:{").split(", ");
    Some(Record {
        id: Some(before(rest, " ").parse().ok()?),
        count: 1,
        state: copy_field(before(parts.next()?, " (scan)")),
        minutes: parts.find_map(|part| part.strip_suffix(" minutes")?.parse().ok()),
        ..Record::default()
    })
}

/// Parses `5 @ 0x47d92e 0x45f432`.
fn parse_profile_header(content: &str) -> Option<Record> {
    let count: u32 = content.split_once(" @ 0x")?.0.parse().ok()?;
    Some(Record { count: count as usize, ..Record::default() })
}

/// Parses `/src/main.go:15 +0x2c`. A Windows path may contain spaces and a colon.
fn parse_location(text: &str) -> Option<(String, u32)> {
    let (file, line) = before(before(text, " +0x"), " fp=").rsplit_once(':')?;
    let is_source = file.contains(['.', '<', '?']) && !file.ends_with(char::is_numeric);
    Some((copy_field(file), line.parse().ok().filter(|_| is_source)?))
}

/// Parses `main.(*Ledger).Append(0xc0, {0x1, 0x2})`.
fn parse_call(content: &str) -> Option<Frame> {
    let (function, _) = content.strip_suffix(')')?.rsplit_once('(')?;
    let is_name = !function.contains(' ') && (function.contains('.') || function == "panic");
    is_name.then(|| Frame { function: copy_field(function), ..Frame::default() })
}

/// Parses `# 0x4d96bd main.publish+0x1d ./main.go:17`.
fn parse_profile_frame(content: &str) -> Option<Frame> {
    let (_, rest) = content.strip_prefix('#')?.trim_start().split_once([' ', '\t'])?;
    let (function, location) = rest.trim_start().split_once([' ', '\t'])?;
    let (file, line) = parse_location(location.trim_start())?;
    Some(Frame { function: copy_field(before(function, "+0x")), file, line })
}

/// Whether the runtime prints such a line around the stacks.
fn is_decoration(content: &str) -> bool {
    let mut words = content.split_ascii_whitespace();
    let is_register = words.nth(1).is_some_and(|it| it.starts_with("0x")) && words.next().is_none();
    is_register || starts_with_any(content, &["PC=", "[signal ", "...", "labels:", "-----"])
}

#[derive(Default)]
pub(super) struct Parser {
    dumps: Vec<Dump>,
    dump: Dump,
    groups: HashMap<(String, Vec<Frame>), StackGroup>,
    ids: HashSet<u64>,
    record: Option<Record>,
    /// The total that the title of a `debug=1` profile states.
    stated_total: Option<usize>,
    /// The time of the preceding line, such as the output of `date`.
    time_above: Option<Micros>,
    message_above: Option<Message>,
    is_value_expected: bool,
    /// The lines of messages that turned out to explain no stack.
    unused_lines: Vec<u32>,
    bytes: usize,
    warnings: BTreeSet<&'static str>,
}

impl Parser {
    pub fn read_line(&mut self, line: &Line<'_>) -> LineResult {
        // Syslog daemons write a tab as `#011`.
        let content = line.content().trim().trim_start_matches("#011");
        if self.bytes > MAX_BYTES {
            return Err(OVER_LIMIT);
        }
        if let Some(record) = parse_header(content).or_else(|| parse_profile_header(content)) {
            self.start_record(line, record);
        } else if let Some((message, stack)) = split_message(content) {
            self.read_logged_stack(line, message, stack);
        } else if is_cause(content) || is_profile_title(content) {
            self.start_dump(line, content);
        } else if !content.is_empty() && !self.read_frame(content) && !is_decoration(content) {
            self.time_above = line.parse_time();
            return self.read_message(line, content);
        }
        Ok(())
    }

    fn start_record(&mut self, line: &Line<'_>, record: Record) {
        self.finish_record();
        let at = line.parse_time().or(self.time_above.take());
        let message = self.message_above.take_if(|it| line.number - it.line <= MAX_MESSAGE_LINES);
        self.record = Some(Record { line: line.number, at, message, ..record });
    }

    fn read_message(&mut self, line: &Line<'_>, text: &str) -> LineResult {
        if !mentions_panic(text) {
            // A value that is announced but not stated is on the next line.
            let above = self.message_above.as_mut().filter(|it| it.line + 1 == line.number);
            let above = above.filter(|it| it.cause.is_none() && self.is_value_expected);
            above.ok_or(OUTSIDE_DUMP)?.cause = parse_cause(&format!("panic: {text}"));
            return Ok(());
        }
        let message =
            Message { line: line.number, at: line.parse_time(), cause: parse_cause(text) };
        // A label such as `panic stack:` may separate the value from the stack.
        let follows_value = |it: &Message| it.cause.is_some() && it.line + 1 >= line.number;
        if message.cause.is_some() || !self.message_above.as_ref().is_some_and(follows_value) {
            self.is_value_expected = text.ends_with(':') || text.ends_with("panic=<");
            let replaced = self.message_above.replace(message);
            self.discard(replaced);
        }
        Ok(())
    }

    fn discard(&mut self, message: Option<Message>) {
        if let Some(message) = message {
            self.unused_lines.push(message.line);
            self.bytes += 2 * size_of::<u32>();
        }
    }

    fn read_logged_stack(&mut self, line: &Line<'_>, message: &str, stack: &str) {
        let (stack, fields) =
            if stack.ends_with(':') { (stack, "") } else { split_at_quote(stack) };
        // The line counts as read for its stack, whatever its message is.
        let _ = self.read_message(line, &format!("{message}{fields}"));
        for text in stack.split("\\n").map(|text| text.trim_start_matches("\\t").trim()) {
            if let Some(record) = parse_header(text) {
                self.start_record(line, record);
            } else {
                self.read_frame(text);
            }
        }
    }

    fn start_dump(&mut self, line: &Line<'_>, content: &str) {
        self.finish_record();
        if self.dump.goroutines > 0 {
            self.finish_dump();
        }
        self.stated_total = after(content, PROFILE_TITLE).and_then(|total| total.parse().ok());
        // After a recovered panic, the first is the cause.
        if self.dump.cause.is_none() {
            self.dump.cause = is_cause(content).then(|| copy_field(content.trim_end_matches('.')));
            self.dump.line = line.number;
            self.dump.taken_at = line.parse_time().or(self.time_above.take());
        }
    }

    /// Returns `false` if the line is not part of a stack.
    fn read_frame(&mut self, content: &str) -> bool {
        // A message may end like a location: `panic serving: no route to db.example:5432`.
        let is_message = || content.contains(": ") && mentions_panic(content);
        let Some(record) = self.record.as_mut().filter(|_| !is_message()) else { return false };
        if let Some(creator) = content.strip_prefix("created by ") {
            record.created_by = Some(copy_field(before(creator, " in goroutine")));
            record.expects_location = true;
        } else if let Some(frame) = parse_profile_frame(content).or_else(|| parse_call(content)) {
            record.expects_location = frame.file.is_empty();
            // What follows the creator are the stacks of ancestors.
            if record.created_by.is_none() && record.frames.len() < MAX_FRAMES {
                record.frames.push(frame);
            }
        } else if let Some(location) = parse_location(content).filter(|_| record.expects_location) {
            record.expects_location = false;
            if let Some(frame) = record.frames.last_mut().filter(|it| it.file.is_empty()) {
                (frame.file, frame.line) = location;
            }
        } else {
            return false;
        }
        true
    }

    fn finish_record(&mut self) {
        // Number 0 is the stack of a thread's scheduler.
        let Some(mut record) = self.record.take().filter(|it| it.id != Some(0)) else { return };
        let is_writer = record.frames.first().is_some_and(|it| it.function == PROFILE_WRITER);
        let is_repeated = record.id.is_some_and(|id| self.ids.contains(&id));
        let is_running = record.state == "running";
        let is_panicking = is_running && record.frames.iter().any(Frame::is_panic);
        let message = record.message.take_if(|_| is_panicking);
        self.discard(record.message.take().filter(|it| it.line < record.line));
        let starts_dump = is_writer && is_running || message.is_some();
        if is_repeated || starts_dump && self.dump.goroutines > 0 {
            self.finish_dump();
        }
        if let Some(Message { line, at, cause }) = message.filter(|_| self.dump.cause.is_none()) {
            self.dump = Dump { line, taken_at: at, cause, is_logged: true, ..Dump::default() };
        }
        if is_running && self.dump.goroutines == 0 {
            let frames = match self.dump.cause.as_deref() {
                Some(cause) if cause.starts_with("panic") => skip_panics(&record.frames),
                Some(cause) if !cause.starts_with("SIGQUIT") => record.frames.as_slice(),
                None if is_panicking => skip_panics(&record.frames),
                _ => &[],
            };
            let shown: Vec<_> = frames.iter().filter(|it| !it.is_hidden()).cloned().collect();
            self.dump.failing_frame = find_application_frame(&shown).or(frames.first()).cloned();
        }
        if record.frames.last().is_none_or(|frame| frame.file.is_empty()) {
            self.warnings.insert("A stack is missing or cut off, so the dump may be incomplete.");
        }
        if !record.frames.iter().all(Frame::is_hidden) {
            record.frames.retain(|frame| !frame.is_hidden());
        }
        if self.dump.line == 0 {
            (self.dump.line, self.dump.taken_at) = (record.line, record.at);
        }
        self.add(record);
    }

    fn add(&mut self, record: Record) {
        let Record { id, count, minutes, line, frames, created_by, .. } = record;
        self.dump.goroutines += count;
        self.ids.extend(id);
        self.bytes += 2 * size_of::<u64>();
        let state = infer_state(&record.state, &frames).to_owned();
        let group = self.groups.entry((state, frames)).or_insert_with_key(|(state, frames)| {
            let sizes = frames.iter().map(|it| ITEM_BYTES + it.function.len() + it.file.len());
            self.bytes += 4 * ITEM_BYTES + sizes.sum::<usize>();
            StackGroup {
                goroutines: 0,
                state: String::new(),
                activity: classify(state, frames),
                shortest_minutes: minutes,
                longest_minutes: minutes,
                ids: Vec::new(),
                line,
                frames: Vec::new(),
                created_by,
            }
        });
        group.goroutines += count;
        group.shortest_minutes = group.shortest_minutes.min(minutes);
        group.longest_minutes = group.longest_minutes.max(minutes);
        group.ids.extend(id.filter(|_| group.ids.len() < MAX_IDS));
    }

    fn finish_dump(&mut self) {
        let mut dump = take(&mut self.dump);
        let groups = take(&mut self.groups).into_iter();
        dump.stacks =
            groups.map(|((state, frames), group)| StackGroup { state, frames, ..group }).collect();
        dump.stacks.sort_by_key(|group| (group.activity, Reverse(group.goroutines), group.line));
        self.ids = HashSet::new();
        if let Some(total) = self.stated_total.take() {
            self.warnings.insert(
                "This format omits durations and most wait reasons. Use debug=2 to see them.",
            );
            self.warnings.extend(
                (total > dump.goroutines).then_some("The profile lists fewer than its total."),
            );
        } else if dump.is_logged && dump.goroutines == 1 {
            self.warnings.insert("The log shows only the goroutine that panicked.");
        } else if dump.cause.is_some() && dump.goroutines == 1 {
            self.warnings
                .insert("Only the failing goroutine is shown. Set GOTRACEBACK=all to see all.");
        }
        if dump.goroutines > 0 {
            self.dumps.push(dump);
        } else if dump.cause.is_some() {
            self.unused_lines.push(dump.line);
        }
    }

    /// Returns the dumps, and adds warnings and skipped lines to `input`.
    pub fn finish(mut self, input: &mut Input<'_>) -> Vec<Dump> {
        self.finish_record();
        self.finish_dump();
        self.warnings.iter().for_each(|warning| input.warn(warning));
        for line in self.unused_lines.into_iter().chain(self.message_above.map(|it| it.line)) {
            input.skipped.add(line, "about a panic without its stack");
        }
        self.dumps
    }
}
