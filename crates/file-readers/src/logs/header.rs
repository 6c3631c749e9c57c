//! Finds where the message starts in a line of unknown format.
//!
//! A header is anchored by a time or a level that comes before any prose. It continues over the
//! names of threads, loggers, hosts and programs that punctuation sets apart.
//!
//! In `10:00:01 WARN [main] com.shop.Cart: cart is full`, the time anchors the header. The level, the
//! brackets and the logger's colon each extend it, and the plain word `cart` ends the search.

use super::bytes::{
    self, BRACKET, COLON, DIGIT, DOT, EQUALS, LETTER, LOCATOR, LOWER, NON_ASCII, QUOTE, SEPARATOR,
};
use crate::logs::http::{has_method, is_method, is_status};
use crate::logs::level::Level;
use evidence::logs::stack_trace::find_exception;
use evidence::time::is_zone_name;
use std::ops::ControlFlow;

/// No known header has more fields, so the search ends here.
const MAX_FIELDS: usize = 16;
/// A bracket that closes later belongs to the message.
const MAX_BRACKET_BYTES: usize = 300;
/// A host, and a program whose name may have two words.
const MAX_SYSLOG_FIELDS: usize = 3;

#[derive(Clone, Copy, Default)]
pub struct Header {
    /// The offset of the message.
    pub length: usize,
    pub has_time: bool,
    pub level: Option<Level>,
    /// How the level is written, if it is a field of its own.
    pub notation: Option<Notation>,
    pub is_letter_f: bool,
    /// The program that a syslog header names.
    program: Option<Span>,
}

#[derive(Clone, Copy)]
struct Span {
    start: usize,
    end: usize,
}

/// A way to write levels: `E`, `ERROR`, or `error` and `Error`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    Letter,
    Capitals,
    Lowercase,
}

impl Header {
    pub fn parse(line: &str) -> Self {
        Scan { accepts_level: true, ..Scan::default() }.run(line)
    }

    /// For a line that is known to have no level, whatever its words are.
    pub(crate) fn parse_without_level(line: &str) -> Self {
        Scan::default().run(line)
    }

    pub(crate) fn has_time_and_level(self) -> bool {
        self.has_time && self.level.is_some()
    }

    pub(crate) fn find_program(self, line: &str) -> Option<&str> {
        self.program.and_then(|span| line.get(span.start..span.end))
    }
}

/// The search for the end of a header.
#[derive(Default)]
struct Scan {
    header: Header,
    accepts_level: bool,
    /// Where the header ends if what seems to be its last field is the whole message.
    shorter_length: usize,
    /// The plain words since the last field of the header.
    words: usize,
    fields_since_time: usize,
    has_month: bool,
    /// Whether a field other than the time has letters, which may include a level.
    has_letters: bool,
}

impl Scan {
    fn run(mut self, line: &str) -> Header {
        let mut offset = 0;
        for _ in 0..MAX_FIELDS {
            let Some(field) = Field::read(line, offset) else { break };
            offset = field.next;
            if field.starts_message(line) || self.read(&field, line).is_break() {
                break;
            }
        }
        let mut header = self.header;
        if header.length == line.len() {
            header.length = self.shorter_length;
        }
        // Some formats join the level to another field, or show it as a symbol.
        if self.accepts_level && header.level.is_none() && self.has_letters {
            header.level = line.get(..header.length).and_then(Level::find);
        }
        header
    }

    fn read(&mut self, field: &Field<'_>, line: &str) -> ControlFlow<()> {
        self.fields_since_time += 1;
        if !self.header.has_time && field.has_clock() && !field.is_pair() {
            self.header.has_time = true;
            self.fields_since_time = 0;
            return self.extend_over(field);
        }
        self.has_letters |= field.classes & LETTER != 0;
        if self.read_level(field) {
            return self.extend_over(field);
        }
        if !self.header.has_time && bytes::is_calendar_name(field.text.as_bytes()) {
            self.has_month = true;
            return ControlFlow::Continue(());
        }
        let may_be_syslog = self.header.has_time && self.header.level.is_none();
        if may_be_syslog
            && self.fields_since_time <= MAX_SYSLOG_FIELDS
            && let Some(program) = field.to_program(self.has_month && self.fields_since_time == 2)
        {
            self.header.program =
                Some(Span { start: field.start, end: field.start + program.len() });
            self.header.length = field.next;
            return ControlFlow::Break(());
        }
        if self.is_anchored() && self.words == 0 && field.is_set_apart(line) {
            return self.extend_over(field);
        }
        if field.classes & (QUOTE | NON_ASCII) != 0 || field.is_pair() && !self.is_anchored() {
            return ControlFlow::Break(());
        }
        if field.is_word() || self.header.level.is_some() && field.is_capitals() {
            self.words += 1;
            // One word may be a host, and in syslog another a part of the program's name.
            if self.words > 1 + usize::from(may_be_syslog) || self.header.level.is_some() {
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    }

    fn is_anchored(&self) -> bool {
        self.header.length > 0
    }

    /// Returns whether the field is the header's level.
    fn read_level(&mut self, field: &Field<'_>) -> bool {
        let is_in_place =
            self.words == 0 || self.is_anchored() && self.words == 1 || field.is_bracketed();
        if !self.accepts_level || self.header.level.is_some() || !is_in_place {
            return false;
        }
        if field.precedes_bar
            && let Some(level) = field.text.strip_prefix('%').and_then(Level::parse_severity)
        {
            self.header.level = Some(level);
            return true;
        }
        let Some(name) = field.to_level_name(self.header.has_time) else { return false };
        let notation = match name.len() {
            1 => Notation::Letter,
            _ if field.classes & LOWER == 0 => Notation::Capitals,
            _ => Notation::Lowercase,
        };
        // After a word, a letter is a flag or a name, as in `stdout F`. In lower case it is a boolean.
        if notation == Notation::Letter && (self.words > 0 || field.classes & LOWER != 0) {
            return false;
        }
        let Some(level) = Level::parse_marked(name) else { return false };
        self.header.level = Some(level);
        self.header.notation = Some(notation);
        self.header.is_letter_f = name == "F";
        true
    }

    /// Makes the field the last of the header so far.
    fn extend_over(&mut self, field: &Field<'_>) -> ControlFlow<()> {
        self.shorter_length = self.header.length;
        self.header.length = field.next;
        self.words = 0;
        let is_final_dash =
            self.header.level.is_some() && field.text == "-" && self.fields_since_time > 1;
        if is_final_dash { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }
}

/// Text between spaces or bars. Square brackets may enclose those.
struct Field<'a> {
    text: &'a str,
    start: usize,
    classes: u16,
    /// The offset of the next field.
    next: usize,
    precedes_bar: bool,
}

impl<'a> Field<'a> {
    fn read(line: &'a str, offset: usize) -> Option<Self> {
        let all = line.as_bytes();
        let start = bytes::skip(all, offset, SEPARATOR);
        let (mut end, mut classes) = bytes::scan(all, start, SEPARATOR | BRACKET);
        while all.get(end).is_some_and(|byte| b"[]".contains(byte)) {
            let (closed, inner) = close_bracket(all, end).unwrap_or((end + 1, 0));
            let (later, outer) = bytes::scan(all, closed, SEPARATOR | BRACKET);
            end = later;
            classes |= BRACKET | inner | outer;
            if later == closed && all.get(start) == Some(&b'[') {
                break;
            }
        }
        let next = bytes::skip(all, end, SEPARATOR);
        let precedes_bar = all.get(end..next)?.contains(&b'|');
        let text = line.get(start..end).filter(|text| !text.is_empty())?;
        Some(Self { text, start, classes, next, precedes_bar })
    }

    /// Whether the field is JSON or the start of a request. An access log may have bars around its
    /// status, like those around the parts of a header.
    fn starts_message(&self, line: &str) -> bool {
        self.text.starts_with('{')
            || is_method(self.text.as_bytes())
            || self.precedes_bar && is_status(self.text.as_bytes()) && has_method(line)
    }

    fn has_clock(&self) -> bool {
        let is_clock = |part: &[u8]| {
            matches!(
                part,
                [b'0'..=b'9', b':', b'0'..=b'5', b'0'..=b'9', b':']
                    | [b'0'..=b'9', b':', b'0'..=b'9', b':', b'0'..=b'9']
            )
        };
        self.classes & (COLON | DIGIT | QUOTE) == COLON | DIGIT
            && self.text.as_bytes().windows(5).any(is_clock)
    }

    /// Whether the field is `key=value`, as in logfmt.
    fn is_pair(&self) -> bool {
        self.classes & (EQUALS | BRACKET) == EQUALS
    }

    fn is_bracketed(&self) -> bool {
        self.text.starts_with('[')
    }

    /// Whether the field could be a word of a sentence.
    fn is_word(&self) -> bool {
        let is_dotted = self.classes & DOT != 0 && !self.text.ends_with('.');
        self.classes & (LOWER | DIGIT | LOCATOR | BRACKET | EQUALS) == LOWER && !is_dotted
    }

    fn is_capitals(&self) -> bool {
        self.classes & (LETTER | DIGIT | BRACKET) == bytes::UPPER
    }

    /// The field without its punctuation, if it may be a level.
    fn to_level_name(&self, follows_time: bool) -> Option<&'a str> {
        if self.classes & LETTER == 0 || self.classes & (DIGIT | DOT | EQUALS | LOCATOR) != 0 {
            return None;
        }
        let name = self.text.strip_prefix(['[', '<']).unwrap_or(self.text);
        let name = name.strip_suffix(':').unwrap_or(name);
        let name = name.strip_suffix([']', '>']).unwrap_or(name).trim_ascii();
        if name.len() == 1 || self.classes & LOWER != 0 && !self.is_bracketed() {
            // These are also ordinary words.
            let is_level = name.len() == 1
                || ["debug", "info", "warn", "warning", "error"]
                    .iter()
                    .any(|level| level.eq_ignore_ascii_case(name));
            return (is_level && follows_time).then_some(name);
        }
        // These are more often the names of threads or loggers.
        if matches!(name, "system" | "log" | "SYSTEM") { None } else { Some(name) }
    }

    /// Reads `sshd[17]:`, or also `kernel:` if the position leaves no doubt.
    fn to_program(&self, is_expected: bool) -> Option<&'a str> {
        let name = self.text.strip_suffix(':')?;
        match name.strip_suffix(']') {
            Some(name) => name.split('[').next().filter(|name| !name.is_empty()),
            None => is_expected.then_some(name),
        }
    }

    /// Whether punctuation shows that the field belongs to the header.
    fn is_set_apart(&self, line: &str) -> bool {
        let is_logger = self.classes & (DOT | LETTER) > DOT
            && self.classes & (LOCATOR | EQUALS) == 0
            && self.text.ends_with(':')
            && find_exception(self.text).is_none();
        // klog ends its header with `main.go:17]`.
        let is_location = self.text.ends_with(']') && !self.text.contains('[');
        self.is_bracketed()
            || is_location
            || self.precedes_bar
            || is_logger
            || self.classes & (LETTER | DIGIT | QUOTE) == 0 && self.text.len() == 1
            || self.is_capitals() && (matches!(self.text, "AM" | "PM") || is_zone_name(self.text))
            || line.get(self.next..).is_some_and(|rest| rest.starts_with("- "))
    }
}

/// Returns the offset after the bracket that closes the one at `start`, and the classes inside.
fn close_bracket(line: &[u8], start: usize) -> Option<(usize, u16)> {
    let line = line.get(..line.len().min(start + MAX_BRACKET_BYTES))?;
    let mut offset = start;
    let mut depth = 0_usize;
    let mut classes = 0;
    loop {
        depth = if *line.get(offset)? == b'[' { depth + 1 } else { depth.checked_sub(1)? };
        if depth == 0 {
            return Some((offset + 1, classes));
        }
        let (end, inner) = bytes::scan(line, offset + 1, BRACKET);
        offset = end;
        classes |= inner;
    }
}
