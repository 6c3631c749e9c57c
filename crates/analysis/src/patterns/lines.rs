//! Joins the lines of a file into entries for the miner.

use super::header::Header;
use super::miner::{Entry, MAX_LINE_BYTES, Miner, Slot};
use super::pattern::Patterns;
use super::record::Record;
use super::trace::{Trace, is_trace_line};
use crate::input::Line;
use crate::readers::log::Level;
use crate::record::{self, is_trace_fragment};
use crate::text::truncate;
use evidence::entries::LogRecord;
use evidence::telemetry::{FieldRole, Roles};
use evidence::time::Micros;
use ledger::id::EvidenceId;

const MAX_TIME_BYTES: usize = 40;

/// Mines a file, in which a stack trace or indented text continues the entry above it.
pub(super) struct LineMiner {
    miner: Miner,
    /// The slot of each line so far, if they are to be listed. Times are then not read.
    slots: Option<Vec<Slot>>,
    /// The lines that have no slot yet.
    waiting: usize,
    open: OpenEntry,
    /// The slot of the last record that was a warning or an error. Records of its trace may follow.
    last_error: Option<Slot>,
    /// Whether a record with a frame has come since then.
    is_in_trace: bool,
}

/// A text entry that the next line may continue.
#[derive(Default)]
struct OpenEntry {
    /// Its first line; empty if there is no such entry.
    line: String,
    header: Header,
    at: Option<Micros>,
    is_indented: bool,
    /// Whether the line is only a header, such as a time.
    awaits_message: bool,
    trace: Trace,
}

impl LineMiner {
    pub fn new(miner: Miner, lists_slots: bool) -> Self {
        Self {
            miner,
            slots: lists_slots.then(Vec::new),
            waiting: 0,
            open: OpenEntry::default(),
            last_error: None,
            is_in_trace: false,
        }
    }

    pub fn read_line(&mut self, line: &Line<'_>) {
        let text = truncate(line.text, MAX_LINE_BYTES).trim_ascii();
        let header = if text.starts_with('{') { Header::default() } else { Header::parse(text) };
        // A collector or logger may have put its own header before a record.
        let rest = line.text.trim_ascii().get(header.length..).unwrap_or_default();
        let record = Record::parse(rest);
        // Reading all fields is slower, so it is left to the records that need it.
        let is_plain = record.as_ref().is_some_and(|record| !record.message.is_json());
        let whole = (!is_plain && rest.starts_with('{')).then(|| line.parse_json().pop()).flatten();
        if record.is_some() || whole.is_some() {
            self.close_entry();
            self.waiting += 1;
            if let Some(whole) = whole {
                self.add_whole_record(&whole, line);
            } else if let Some(record) = record {
                self.add_record(&record, header, line);
            }
            return;
        }
        if self.open.awaits_message && !header.has_time && !text.is_empty() {
            let open = &mut self.open;
            open.header.length = header.length;
            open.header.level = open.header.level.or(header.level);
            (open.line, open.awaits_message) = (text.to_owned(), false);
        } else if !self.continue_entry(line, text, header) {
            self.close_entry();
            self.open_entry(line, text, header);
        }
        self.waiting += 1;
    }

    /// Returns the patterns, and the slots if they were asked for.
    pub fn finish(mut self) -> (Patterns, Vec<Slot>) {
        self.close_entry();
        let last = self.slots.as_ref().and_then(|slots| slots.last().copied());
        self.assign(last.unwrap_or(Slot::OVERFLOW));
        (self.miner.finish(), self.slots.unwrap_or_default())
    }

    /// Returns `false` if the line starts another entry.
    fn continue_entry(&mut self, line: &Line<'_>, text: &str, header: Header) -> bool {
        let open = &mut self.open;
        if text.is_empty() {
            return true;
        }
        if open.line.is_empty() {
            return false;
        }
        // Collectors put a time before every line, even within a trace.
        let has_frame = || text.get(header.length..).is_some_and(|it| it.starts_with("at "));
        let is_in_trace = || has_frame() || open.trace.awaits_exception;
        let is_detail = line.text.starts_with([' ', '\t']) && open.header.level.is_some();
        let is_in_trace = || is_detail && !open.is_indented || is_in_trace();
        if header.has_time && (header.level.is_some() || !is_in_trace()) {
            return false;
        }
        let content = truncate(line.content(), MAX_LINE_BYTES);
        let has_header = open.header.length > 0;
        // Some formats pad the level to align it.
        let is_padded = header.level.is_some() && !open.header.has_time;
        let is_indented = content.starts_with([' ', '\t']) && !open.is_indented && !is_padded;
        let continues = is_indented
            || open.trace.awaits_exception
            || has_header && is_trace_line(content)
            || content.starts_with("Caused by: ");
        if continues {
            open.trace.read_line(content);
        }
        continues
    }

    fn open_entry(&mut self, line: &Line<'_>, text: &str, header: Header) {
        let open = &mut self.open;
        open.line.push_str(text);
        open.header = header;
        open.at = self.slots.is_none().then(|| line.parse_time()).flatten();
        open.is_indented = header.length == 0 && line.text.starts_with([' ', '\t']);
        open.awaits_message = text.ends_with(']') && Level::of_console(text).is_some()
            || text.len() <= MAX_TIME_BYTES
                && header.has_time
                && line.times.parser.parse_value(text).is_some();
        open.trace.clear();
        if header.level.is_none() {
            open.header.level = Level::of_start(text);
            open.trace.read_title(text.get(header.length..).unwrap_or_default());
        }
    }

    fn close_entry(&mut self) {
        let open = &mut self.open;
        open.awaits_message = false;
        if !open.line.is_empty() {
            let entry = Entry { at: open.at, ..Entry::new(&open.line) };
            let slot = self.miner.add_line(&entry, open.header, &open.trace);
            open.line.clear();
            self.assign(slot);
        }
    }

    fn add_record(&mut self, record: &Record<'_>, header: Header, line: &Line<'_>) {
        let [message, level, service, stack_trace, cause] =
            [record.message, record.level, record.service, record.stack_trace, record.cause]
                .map(|value| value.to_text());
        // The meaning of a numeric level depends on the rest of the record.
        let level =
            level.and_then(|name| Level::parse_value(&name).or_else(|| Level::of_line(line)));
        let find_time = || match line.parse_json().first() {
            Some(record) => Some(line.times.resolve(record.timestamp)),
            None => line.parse_time(),
        };
        self.add_entry(&Entry {
            level: level.or(header.level),
            service: service.as_deref(),
            stack_trace: stack_trace.as_deref(),
            cause: cause.as_deref(),
            at: self.slots.is_none().then(find_time).flatten(),
            ..Entry::new(message.as_deref().unwrap_or_default())
        });
    }

    fn add_whole_record(&mut self, whole: &LogRecord<'_>, line: &Line<'_>) {
        let roles = Roles::default();
        let read = record::read_line(EvidenceId(0), whole.to_full_line(line.number), &roles);
        self.add_entry(&Entry {
            level: Level::parse_value(&read.level),
            service: Some(read.service.as_str()).filter(|service| !service.is_empty()),
            stack_trace: record::find(&read, &roles, FieldRole::StackTrace).map(|(_, it)| it),
            cause: record::find_cause(&read).map(|(_, it)| it),
            at: Some(line.times.resolve(whole.timestamp)),
            ..Entry::new(&read.message)
        });
    }

    fn add_entry(&mut self, entry: &Entry<'_>) {
        // The lines of a trace that was shipped one by one are no events, but an exception may be.
        let text = entry.message;
        if entry.level.is_none() && is_trace_fragment(text) && !text.contains('\n') {
            self.is_in_trace |= !record::is_exception(text);
            if self.is_in_trace {
                self.last_error.into_iter().for_each(|slot| self.assign(slot));
                return;
            }
        }
        let slot = self.miner.add(entry);
        if entry.level.or_else(|| Level::find(text)) >= Some(Level::Warn) {
            (self.last_error, self.is_in_trace) = (Some(slot), false);
        }
        self.assign(slot);
    }

    fn assign(&mut self, slot: Slot) {
        let lines = std::mem::take(&mut self.waiting);
        if let Some(slots) = &mut self.slots {
            slots.extend(std::iter::repeat_n(slot, lines));
        }
    }
}
