//! Finds where the message starts in a line of unknown format.
//!
//! A header is anchored by a time or a level that comes before any prose. It continues over the
//! names of threads, loggers, hosts and programs that punctuation sets apart.

use super::bytes::{
    self, BRACKET, COLON, DIGIT, DOT, EQUALS, LETTER, LOCATOR, LOWER, NON_ASCII, QUOTE, SEPARATOR,
};
use super::words::{has_method, is_method, is_status};
use crate::readers::log::Level;
use evidence::time::is_zone_name;

const MAX_FIELDS: usize = 16;
const MAX_BRACKET_BYTES: usize = 300;
/// A host, and a program whose name may have two words.
const MAX_SYSLOG_FIELDS: usize = 3;

#[derive(Clone, Copy, Default)]
pub(crate) struct Header {
    /// The offset of the message.
    pub length: usize,
    pub has_time: bool,
    pub level: Option<Level>,
    /// The start and end of the program that a syslog header names.
    program: Option<(usize, usize)>,
}

impl Header {
    pub fn parse(line: &str) -> Self {
        let mut header = Self::default();
        let (mut next, mut words, mut since_time, mut has_month) = (0, 0, 0, false);
        // Where the header ends if what seems to be its last field is the whole message.
        let mut shorter = 0;
        let mut may_hide_level = false;
        for _ in 0..MAX_FIELDS {
            let Some(field) = Field::read(line, next) else { break };
            next = field.next;
            since_time += 1;
            // An access log may have bars around its status, like those around the parts of a header.
            let is_request = is_method(field.text.as_bytes())
                || field.precedes_bar && is_status(field.text.as_bytes()) && has_method(line);
            if is_request || field.text.starts_with('{') {
                break;
            }
            let is_time = !header.has_time && field.has_clock() && !field.is_pair();
            may_hide_level |= !is_time && field.classes & LETTER != 0;
            let is_anchored = header.length > 0;
            let may_be_syslog = header.has_time && header.level.is_none();
            let ends_header = if is_time {
                (header.has_time, since_time) = (true, 0);
                true
            } else if header.level.is_none()
                && (words == 0 || is_anchored && words == 1 || field.is_bracketed())
                && let Some(level) = field.to_level(header.has_time)
            {
                header.level = Some(level);
                true
            } else if !header.has_time && bytes::is_calendar_name(field.text.as_bytes()) {
                has_month = true;
                continue;
            } else if may_be_syslog
                && since_time <= MAX_SYSLOG_FIELDS
                && let Some(program) = field.to_program(has_month && since_time == 2)
            {
                header.program = Some((field.start, field.start + program.len()));
                header.length = next;
                break;
            } else {
                is_anchored && field.is_set_apart(line, words)
            };
            if ends_header {
                (shorter, header.length, words) = (header.length, next, 0);
                if header.level.is_some() && field.text == "-" && since_time > 1 {
                    break;
                }
            } else if field.classes & (QUOTE | NON_ASCII) != 0 || field.is_pair() && !is_anchored {
                break;
            } else if field.is_word() || header.level.is_some() && field.is_capitals() {
                words += 1;
                if words > 1 + usize::from(may_be_syslog) || header.level.is_some() {
                    break;
                }
            }
        }
        if header.length == line.len() {
            header.length = shorter;
        }
        // Some formats join the level to another field, or show it as a symbol.
        if header.level.is_none() && may_hide_level {
            header.level = line.get(..header.length).and_then(Level::find);
        }
        header
    }

    pub fn find_program(self, line: &str) -> Option<&str> {
        self.program.and_then(|(start, end)| line.get(start..end))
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
            (end, classes) = (later, classes | BRACKET | inner | outer);
            if later == closed && all.get(start) == Some(&b'[') {
                break;
            }
        }
        let next = bytes::skip(all, end, SEPARATOR);
        let precedes_bar = all.get(end..next)?.contains(&b'|');
        let text = line.get(start..end).filter(|text| !text.is_empty())?;
        Some(Self { text, start, classes, next, precedes_bar })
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

    fn to_level(&self, follows_time: bool) -> Option<Level> {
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
            return (is_level && follows_time).then(|| Level::parse_marked(name)).flatten();
        }
        Level::parse_marked(name).filter(|_| !matches!(name, "system" | "log" | "SYSTEM"))
    }

    /// Reads `sshd[17]:`, or also `kernel:` if the position leaves no doubt.
    fn to_program(&self, is_expected: bool) -> Option<&'a str> {
        let name = self.text.strip_suffix(':')?;
        match name.strip_suffix(']') {
            Some(name) => name.split('[').next().filter(|name| !name.is_empty()),
            None => is_expected.then_some(name),
        }
    }

    /// Whether the field belongs to the header, given the number of words just before it.
    fn is_set_apart(&self, line: &str, words: usize) -> bool {
        if words > 0 {
            return false;
        }
        let is_logger = self.classes & (DOT | LETTER) > DOT
            && self.classes & (LOCATOR | EQUALS) == 0
            && self.text.ends_with(':')
            && crate::record::find_exception(self.text).is_none();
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
    let (mut offset, mut depth, mut classes) = (start, 0_usize, 0);
    loop {
        depth = if *line.get(offset)? == b'[' { depth + 1 } else { depth.checked_sub(1)? };
        if depth == 0 {
            return Some((offset + 1, classes));
        }
        let (end, inner) = bytes::scan(line, offset + 1, BRACKET);
        (offset, classes) = (end, classes | inner);
    }
}
