//! Tells where the entries of a text log start.

use super::PYTHON_TITLE;
use crate::input::Line;
use crate::readers::log::Level;
use evidence::time::Micros;

/// What a line is to its entry, and the time and level that it gives the entry.
pub(crate) struct Part {
    pub kind: PartKind,
    pub at: Option<Micros>,
    pub level: Option<Level>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum PartKind {
    Start,
    /// The start of an entry whose message is on the next line.
    Header,
    /// The line below a header. It repeats the header's level.
    Message,
    /// Any other line, also before the first entry.
    Continuation,
}

#[derive(Default)]
pub(crate) struct Splitter {
    /// Of the current entry.
    level: Option<Level>,
    has_time: bool,
    previous: Option<PartKind>,
    /// How many entries in a row were not indented.
    flush_entries: u8,
}

impl Splitter {
    /// Reads a line that is not a record.
    pub fn read(&mut self, line: &Line<'_>) -> Part {
        let part = self.classify(line);
        if matches!(part.kind, PartKind::Start | PartKind::Header) {
            (self.level, self.has_time) = (part.level, part.at.is_some());
        } else {
            self.level = self.level.or(part.level);
        }
        self.previous = Some(part.kind);
        part
    }

    /// Notes an entry that is a record.
    pub fn skip_record(&mut self) {
        (self.level, self.previous) = (None, None);
    }

    fn classify(&mut self, line: &Line<'_>) -> Part {
        let timed = line.times.parser.parse(line.text);
        let resolve = || timed.map(|(timestamp, _)| line.times.resolve(timestamp));
        if self.previous == Some(PartKind::Header) {
            let is_message = match self.level {
                Some(_) => line.content().starts_with([' ', '\t']),
                None => timed.is_none(),
            };
            if is_message {
                let at = if self.has_time { None } else { resolve() };
                let level = self.level.or_else(|| Level::of_text(line));
                return Part { kind: PartKind::Message, at, level };
            }
        }
        let Some((_, rest)) = timed else { return self.classify_untimed(line.content()) };
        let level = Level::of_text(line);
        if !has_indented_time(line) {
            self.flush_entries = self.flush_entries.saturating_add(1);
        } else if level.is_none() && self.flush_entries > u8::from(self.level.is_none()) {
            return Part { kind: PartKind::Continuation, at: None, level: None };
        } else {
            self.flush_entries = 0;
        }
        let is_header = match level {
            Some(_) => is_console_header(rest),
            None => rest.trim().is_empty() && line.times.parser.parse_value(line.text).is_some(),
        };
        let kind = if is_header { PartKind::Header } else { PartKind::Start };
        Part { kind, at: resolve(), level }
    }

    fn classify_untimed(&self, content: &str) -> Part {
        // Below an ordinary line, a traceback reports an uncaught exception.
        let is_uncaught = content.starts_with(PYTHON_TITLE)
            && self.level.is_some_and(|level| level < Level::Warn);
        let kernel = strip_uptime(content);
        let level =
            Level::of_start(kernel.unwrap_or(content)).or(is_uncaught.then_some(Level::Error));
        if level.is_some() || kernel.is_some() {
            let kind = if is_console_header(content) { PartKind::Header } else { PartKind::Start };
            return Part { kind, at: None, level };
        }
        // java.util.logging puts the level on the second line.
        let lacks_level = self.previous == Some(PartKind::Start) && self.level.is_none();
        let name = lacks_level.then(|| content.split_once(':')).flatten();
        let level = name.and_then(|(name, _)| Level::parse(name));
        Part { kind: PartKind::Continuation, at: None, level }
    }
}

/// Whether a line is an entry in a format that has no wall times.
pub(crate) fn is_untimed_entry(content: &str) -> bool {
    strip_uptime(content).is_some() || Level::of_console(content).is_some()
}

/// The message in a line of `dmesg`, such as `[51230.114201] text`.
pub(crate) fn strip_uptime(line: &str) -> Option<&str> {
    let (uptime, message) = line.strip_prefix('[')?.split_once("] ")?;
    let (secs, micros) = uptime.trim_start().split_once('.')?;
    (secs.parse::<u32>().is_ok() && micros.len() == 6 && micros.parse::<u32>().is_ok())
        .then_some(message)
}

/// Whether the time is in indented text, as opposed to a collector's prefix.
fn has_indented_time(line: &Line<'_>) -> bool {
    match line.text.as_bytes() {
        [b' ' | b'\t', ..] => true,
        [b'0'..=b'9', ..] | [b'[', b'0'..=b'9', ..] => false,
        _ => {
            let content = line.content();
            let prefix = line.text.strip_suffix(content).unwrap_or_default();
            content.starts_with([' ', '\t']) && !line.times.has_time(prefix)
        }
    }
}

/// Whether a line ends with a header of .NET's console, such as `fail: Shop.Cart[13]`.
fn is_console_header(text: &str) -> bool {
    let space = || text.rmatch_indices(' ').nth(1).map_or(0, |(offset, _)| offset + 1);
    text.ends_with(']') && text.get(space()..).and_then(Level::of_console).is_some()
}
