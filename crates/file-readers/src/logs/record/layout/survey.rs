//! Counts what the lines of a file look like.

use super::Form;
use crate::input::Line;
use crate::input::text::before;
use crate::logs::header::{Header, Notation};
use crate::logs::level::Level;
use crate::logs::record::loki::{clean_carried_text, may_be_from_logcli};
use crate::logs::record::split::{is_indented, is_untimed_entry};
use evidence::display::format_count;
use evidence::logs::entries::{LogRecord, is_json_object};
use evidence::logs::stack_trace::{is_exception, is_trace_line, starts_traceback};
use evidence::time::{Micros, duration_text};

/// Messages of several lines can leave this few lines with a header.
const MIN_HEADER_PERCENT: usize = 10;
/// A banner or another program's output may lack what nearly all lines have.
const NEARLY_ALL_PERCENT: usize = 90;
/// `logcli` prints its request, the common labels and a note on each option for labels.
const MAX_LOGCLI_LINES: usize = 5;
/// The search for a second time is slow, so it ends once this many more lines lack one than have it.
const MAX_LINES_WITH_ONE_CLOCK: usize = 100;

fn is_nearly_all(part: usize, whole: usize) -> bool {
    100 * part >= NEARLY_ALL_PERCENT * whole
}

#[derive(Default)]
pub(super) struct Survey {
    json_lines: usize,
    loki_lines: usize,
    /// Lines of text with a time anywhere.
    timed_lines: usize,
    /// Those of them whose time or level shows that they start an entry.
    header_lines: usize,
    /// Those of them that `logcli` may have printed about itself.
    logcli_lines: usize,
    /// Headers of formats without a wall time, such as that of .NET's console.
    untimed_headers: usize,
    /// Lines whose first word is a level.
    level_lines: usize,
    /// Lines without a time that are no part of a trace, and have no indented line below them.
    plain_lines: usize,
    was_plain: bool,
    starts_with_entry: bool,
    /// Lines whose prefix has a hyphen, like the name of a pod, and precedes something structured.
    prefixed_lines: usize,
    lines: usize,
    pub notations: Notations,
    pub order: Order,
    pub clocks: Clocks,
}

impl Survey {
    pub fn add(&mut self, line: &Line<'_>) {
        let content = line.content();
        if content.trim().is_empty() || line.is_framing() {
            return;
        }
        let was_plain = std::mem::take(&mut self.was_plain);
        if let Some(record) = line.parse_json().first() {
            self.add_record(record);
        } else if let Some((timestamp, rest)) = line.times.parser.parse(line.text) {
            self.add_timed(line, timestamp.at);
            // The time is either a collector's, or a part of the content.
            self.order.add_line(if content.len() < rest.len() { content } else { rest });
        } else if is_untimed_entry(content) {
            self.timed_lines += 1;
            self.header_lines += 1;
            self.untimed_headers += 1;
        } else {
            self.add_untimed(line, was_plain);
            self.order.add_line(content);
        }
        self.level_lines += usize::from(Level::parse(before(line.text, " ")).is_some());
        self.lines += 1;
    }

    fn add_record(&mut self, record: &LogRecord<'_>) {
        if record.is_from_loki() {
            self.loki_lines += 1;
        } else {
            self.json_lines += 1;
        }
        let message = clean_carried_text(record.message().into_owned());
        let first_line = before(&message, "\n");
        if record.level.is_none() {
            self.notations.add(Header::parse(first_line));
        }
        self.order.add_time(record.timestamp.at);
        self.order.add_line(first_line);
        if record.is_from_loki() {
            self.order.is_from_loki = true;
            self.order.add_message(first_line);
        }
    }

    fn add_timed(&mut self, line: &Line<'_>, at: Micros) {
        let header = Header::parse(line.text);
        let has_level = || header.level.or_else(|| Level::find(line.text)).is_some();
        self.timed_lines += 1;
        self.header_lines += usize::from(header.has_time || has_level());
        self.starts_with_entry |= self.lines == 0 && has_level();
        self.notations.add(header);
        self.clocks.add(line, at);
        // Its time is that of the query, which would tip the order of a short file.
        if may_be_from_logcli(line.text) && self.logcli_lines < MAX_LOGCLI_LINES {
            self.logcli_lines += 1;
        } else {
            self.order.add_time(at);
        }
    }

    fn add_untimed(&mut self, line: &Line<'_>, follows_plain: bool) {
        let content = line.content();
        let prefix = line.text.strip_suffix(content).unwrap_or_default();
        if prefix.contains('-') && is_structured(content) {
            self.prefixed_lines += 1;
        }
        if is_indented(content) {
            // The line above heads a block, as a function does in a trace of Go.
            self.plain_lines -= usize::from(follows_plain);
        } else if !is_trace_line(content) {
            self.plain_lines += 1;
            self.was_plain = true;
            self.notations.add(Header::parse(line.text));
        }
    }

    pub(crate) fn choose_form(&self) -> Form {
        let entries = self.json_lines + self.loki_lines + self.timed_lines;
        let headers = self.json_lines + self.loki_lines + self.header_lines;
        let has_times = entries >= self.plain_lines
            || 100 * headers >= MIN_HEADER_PERCENT * (entries + self.plain_lines)
            || self.starts_with_entry;
        if entries == 0 || !has_times {
            Form::Untimed
        } else if self.loki_lines > self.json_lines + self.timed_lines - self.logcli_lines {
            Form::Loki
        } else if self.json_lines + self.loki_lines >= self.timed_lines {
            Form::Json
        } else {
            Form::Text
        }
    }

    /// Whether the entries have headers without a time. The message below each header may have a
    /// time, so the headers need to number only half as many as the timed lines.
    pub(crate) fn has_untimed_headers(&self) -> bool {
        self.untimed_headers > 0 && 2 * self.untimed_headers >= self.timed_lines
    }

    /// Whether the first word of most lines is a level.
    pub(crate) fn has_leading_levels(&self) -> bool {
        2 * self.level_lines > self.lines
    }

    /// Whether the first words of lines without a time are a prefix, and not the start of a
    /// sentence such as `no such user ada`. Half of the lines must show it.
    pub(crate) fn confirms_prefix(&self) -> bool {
        self.prefixed_lines > 0 && 2 * self.prefixed_lines >= self.lines
    }
}

fn is_structured(content: &str) -> bool {
    is_indented(content)
        || is_json_object(content)
        || before(content, " ").contains('=')
        || Level::find(content).is_some()
}

/// How the headers with a time write their levels.
#[derive(Default)]
pub(super) struct Notations {
    headers: usize,
    /// An `F` alone is as likely to mean "false" or "full", so one letter must be another.
    has_other_letter: bool,
    letters: usize,
    capitals: usize,
    lowercase: usize,
    /// Whether a header has `info` or `debug` in lower case. Unlike `error`, these rarely start a
    /// sentence, so only half of the headers then need a lowercase level. The others may have rarer
    /// levels, such as `fatal`, or be another program's.
    has_lowercase_info: bool,
}

impl Notations {
    fn add(&mut self, header: Header) {
        if !header.has_time {
            return;
        }
        self.headers += 1;
        match header.notation {
            Some(Notation::Letter) => self.letters += 1,
            Some(Notation::Capitals) => self.capitals += 1,
            Some(Notation::Lowercase) => self.lowercase += 1,
            None => {}
        }
        self.has_other_letter |= header.notation == Some(Notation::Letter) && !header.is_letter_f;
        self.has_lowercase_info |= header.notation == Some(Notation::Lowercase)
            && matches!(header.level, Some(Level::Debug | Level::Info));
    }

    pub fn choose(&self) -> Option<Notation> {
        // One line cannot show a habit.
        let is_usual = |count| count > 1 && is_nearly_all(count, self.headers);
        let is_half_lowercase = self.lowercase > 1 && 2 * self.lowercase >= self.headers;
        if is_usual(self.letters) && self.has_other_letter {
            Some(Notation::Letter)
        } else if is_usual(self.capitals) {
            Some(Notation::Capitals)
        } else if is_usual(self.lowercase) || self.has_lowercase_info && is_half_lowercase {
            Some(Notation::Lowercase)
        } else {
            None
        }
    }
}

/// Whether time runs forward or backward.
#[derive(Default)]
pub(in crate::logs::record) struct Order {
    last: Option<Micros>,
    /// The steps forward, less those backward.
    steps: i64,
    /// Whether a frame came before any error. `None` until one of the two has come.
    starts_with_frame: Option<bool>,
    is_from_loki: bool,
    /// Which part of a stack trace the last line was, if any.
    last_part: Option<TracePart>,
    /// Whether the first title that is next to a frame is below it.
    is_trace_reversed: Option<bool>,
}

#[derive(Clone, Copy)]
enum TracePart {
    /// An exception, or the first line of a traceback.
    Title,
    Frame,
}

impl Order {
    pub fn add_time(&mut self, at: Micros) {
        if let Some(last) = self.last.replace(at) {
            self.steps += at.0.saturating_sub(last.0).signum();
        }
    }

    fn add_line(&mut self, text: &str) {
        if self.is_trace_reversed.is_some() {
            return;
        }
        let text = text.trim_start();
        let part = if starts_traceback(text) || is_exception(text) {
            Some(TracePart::Title)
        } else if is_trace_line(text) {
            Some(TracePart::Frame)
        } else {
            None
        };
        self.is_trace_reversed = match (self.last_part, part) {
            (Some(TracePart::Title), Some(TracePart::Frame)) => Some(false),
            (Some(TracePart::Frame), Some(TracePart::Title)) => Some(true),
            _ => None,
        };
        self.last_part = part;
    }

    fn add_message(&mut self, message: &str) {
        if self.starts_with_frame.is_some() {
            return;
        }
        if starts_traceback(message) || Level::find(message) >= Some(Level::Warn) {
            self.starts_with_frame = Some(false);
        } else if is_trace_line(message) {
            self.starts_with_frame = Some(true);
        }
    }

    /// `None` if the times do not show it. One step does not, since threads may log out of turn.
    pub(crate) fn runs_backward(&self) -> Option<bool> {
        match self.steps {
            -1..=1 => None,
            steps => Some(steps < 0),
        }
    }

    /// `logcli` prints whole seconds, so a trace may have to show the order: it follows its error.
    pub fn is_newest_first(&self) -> bool {
        match self.steps {
            0 => self.starts_with_frame.unwrap_or(false),
            // Loki sorts its entries, so there one step is enough, unless a trace contradicts it.
            -1 => self.is_trace_reversed.unwrap_or(self.is_from_loki),
            steps => steps < 0,
        }
    }
}

/// Whether the lines have two times without a zone that differ by one UTC offset.
#[derive(Default)]
pub(super) struct Clocks {
    first: Option<Gap>,
    lines_with_gap: usize,
    other_lines: usize,
}

struct Gap {
    secs: i64,
    /// The time that is read from the line.
    at: Micros,
}

impl Clocks {
    fn add(&mut self, line: &Line<'_>, at: Micros) {
        if self.other_lines > self.lines_with_gap + MAX_LINES_WITH_ONE_CLOCK {
            return;
        }
        match line.times.parser.find_zone_gap(line.text) {
            Some(secs) if self.first.get_or_insert(Gap { secs, at }).secs == secs => {
                self.lines_with_gap += 1;
            }
            _ => self.other_lines += 1,
        }
    }

    /// A warning if the lines have two times that differ. The lines of a trace have only the
    /// collector's time, so half of the lines are enough.
    pub fn describe_gap(&self) -> Option<String> {
        let gap = self.first.as_ref()?;
        if gap.secs == 0 || self.lines_with_gap < self.other_lines {
            return None;
        }
        Some(format!(
            "The lines have two times that differ by {}, and neither states a zone. \
             Times such as {} were read as UTC. If they are local, set the zone.",
            describe_offset(gap.secs),
            gap.at.clock()
        ))
    }
}

fn describe_offset(secs: i64) -> String {
    const HOUR_SECS: u32 = 3_600;
    let secs = u32::try_from(secs.unsigned_abs()).unwrap_or(u32::MAX);
    if secs.is_multiple_of(HOUR_SECS) {
        format_count(secs / HOUR_SECS, "hour")
    } else {
        duration_text(secs)
    }
}
