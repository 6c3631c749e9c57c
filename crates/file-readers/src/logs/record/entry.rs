//! One entry of a file. Its message and fields are read only when they are needed.

use super::crash::may_report_crash;
use super::indented::measure_indentation;
use super::logfmt::Pairs;
use super::loki::clean_carried_text;
use super::rails::RailsPart;
use super::split::{CommonLabels, Part, Splitter, is_indented, strip_uptime};
use super::text::{LEVEL_FIELD, Text, find_program_field, is_whole_line, lacks_header, read_text};
use super::{
    MAX_LINE_BYTES, MESSAGE_FIELD, find_message_field, find_service, is_trace_fragment, read_line,
    to_line, to_severity,
};
use crate::input::Line;
use crate::input::text::{before, truncate};
use crate::logs::header::Header;
use crate::logs::level::Level;
use evidence::logs::entries::{FieldFilter, LogRecord, LogTimeParser, is_json_object};
use evidence::logs::headline::is_slow_query;
use evidence::logs::stack_trace::is_trace_line;
use evidence::reading;
use evidence::telemetry::logfmt::MESSAGE_KEYS;
use evidence::telemetry::{ORIGINAL_FIELD, Roles};
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::explore::LogLine;
use std::ops::Range;

/// These limits bound the copies of a name, of which each item of an array gets one.
const MAX_NAME_BYTES: usize = 200;
const MAX_ARRAY_BYTES: usize = 1024;
/// The field in which previews and exports name the pod or host that precedes a line.
const ORIGIN_FIELD: &str = "who";

pub struct Entry {
    /// Its first line, by which it is cited.
    pub number: u32,
    /// Its own time, or else that of the entry above.
    pub at: Option<Micros>,
    pub level: Option<Level>,
    /// The first lines of the entries that were joined to it as its stack trace.
    pub joined: Vec<u32>,
    pub(super) is_fragment: bool,
    pub(super) rails: Option<RailsPart>,
    source: Source,
    /// The lines that continue it, each after a line break.
    pub(super) below: String,
    labels: CommonLabels,
    parser: LogTimeParser,
    /// Its message and fields, if they had to be read to join a trace.
    pub(super) joined_line: Option<Box<LogLine>>,
}

enum Source {
    /// A line, and its part without a collector's prefix.
    Text { line: String, content: Range<usize> },
    /// A line with one record.
    Record(String),
    /// A record that is already parsed. Either it is sure to be read, or it shares a line with
    /// other records, and that line is too long to copy for each.
    Parsed(Text),
}

/// The parts of an entry that can be used as they are stored.
pub struct BorrowedEntry<'a> {
    pub message: &'a str,
    pub fields: &'a [(String, String)],
    /// The program that a syslog header names.
    program: Option<&'a str>,
}

impl<'a> BorrowedEntry<'a> {
    /// The result may be empty.
    pub fn find_service(&self) -> &'a str {
        self.program.unwrap_or_else(|| find_service(self.fields, &Roles::default()))
    }
}

impl Entry {
    pub(super) fn of_text(line: &Line<'_>, part: Part, splitter: &Splitter) -> Self {
        Self::new(line, part, splitter, Source::of_text(line))
    }

    /// The line must have one record. It is parsed again if it is read.
    pub(super) fn of_record_line(line: &Line<'_>, part: Part, splitter: &Splitter) -> Self {
        Self::new(line, part, splitter, Source::Record(line.text.to_owned()))
    }

    /// Copies the message and the wanted fields now. No later read gets the other fields.
    pub(super) fn of_record(
        line: &Line<'_>,
        record: &LogRecord<'_>,
        is_wanted: FieldFilter<'_>,
        part: Part,
        splitter: &Splitter,
    ) -> Self {
        Self::new(line, part, splitter, Source::Parsed(copy_record(record, is_wanted)))
    }

    fn new(line: &Line<'_>, part: Part, splitter: &Splitter, source: Source) -> Self {
        Self {
            number: line.number,
            at: part.at,
            level: part.level,
            joined: Vec::new(),
            is_fragment: part.is_fragment,
            rails: part.rails,
            source,
            below: String::new(),
            labels: CommonLabels::clone(&splitter.common_labels),
            parser: line.times.parser,
            joined_line: None,
        }
    }

    /// Replaces a heading by the line below it.
    pub(super) fn set_message(&mut self, line: &Line<'_>) {
        self.source = Source::of_text(line);
        if let Source::Text { line, content } = &mut self.source {
            let text = line.get(content.clone()).unwrap_or_default();
            content.start = content.end - text.trim_start().len();
        }
    }

    /// Notes that the lines of `other` now belong to this entry.
    pub(super) fn absorb(&mut self, other: Self) {
        self.joined.push(other.number);
        self.joined.extend(other.joined);
    }

    /// Makes an exception without a level an error. Call it once no other entry has taken it as its
    /// trace.
    pub(super) fn mark_crash(&mut self) {
        if self.is_fragment
            && let Some(line) = &mut self.joined_line
            && line.level.is_empty()
            && may_report_crash(before(&line.message, "\n"))
        {
            self.level = Some(Level::Error);
            set_level(line, self.level);
        }
    }

    /// Whether it is only a collector's prefix before a blank line.
    pub(super) fn is_blank(&self) -> bool {
        let Source::Text { line, content } = &self.source else { return false };
        self.below.is_empty() && line.get(content.clone()).is_none_or(|text| text.trim().is_empty())
    }

    /// About the memory that it takes, in bytes.
    pub(super) fn weigh(&self) -> usize {
        let weigh_parts = |message: &str, fields: &[(String, String)]| {
            let texts: usize = fields.iter().map(|(name, value)| name.len() + value.len()).sum();
            message.len() + size_of_val(fields) + texts
        };
        let source = match &self.source {
            Source::Text { line, .. } | Source::Record(line) => line.len(),
            Source::Parsed(text) => weigh_parts(&text.message, &text.fields),
        };
        let joined =
            self.joined_line.as_ref().map_or(0, |line| weigh_parts(&line.message, &line.fields));
        size_of::<Self>() + source + self.below.len() + joined
    }

    /// Reads the message and the fields. Call it once.
    pub fn read(&mut self, evidence: EvidenceId) -> LogLine {
        self.read_with(evidence, &mut |_| true)
    }

    /// Like [`read`](Self::read), but faster, because it may leave out the fields that are not wanted.
    pub fn read_with(&mut self, evidence: EvidenceId, is_wanted: FieldFilter<'_>) -> LogLine {
        if let Some(mut line) = self.joined_line.take() {
            line.id.evidence = evidence;
            return *line;
        }
        self.unwrap_header();
        let mut line = match self.source {
            Source::Text { ref line, ref content } => {
                self.read_text(evidence, line, content.clone(), is_wanted)
            }
            Source::Record(ref line) => {
                let record = match self.parser.parse_json(line).pop() {
                    Some(record) => copy_record(&record, is_wanted),
                    None => copy_object(line),
                };
                self.read_record(evidence, record)
            }
            Source::Parsed(ref mut record) => {
                let record = std::mem::take(record);
                self.read_record(evidence, record)
            }
        };
        line.message.push_str(&self.below);
        set_level(&mut line, self.level);
        line
    }

    /// Gives the message and the wanted fields without copying anything, as most entries allow.
    /// Returns `None` if [`read_with`](Self::read_with) has to put them together.
    pub(crate) fn borrow_parts(&self, is_wanted: FieldFilter<'_>) -> Option<BorrowedEntry<'_>> {
        let has_one_line = self.below.is_empty() && self.joined_line.is_none();
        if !has_one_line || self.is_fragment || self.labels.is_some() {
            return None;
        }
        let parts = match &self.source {
            Source::Text { line, content } => {
                let line = line.get(..content.end)?.trim_end();
                if Pairs::new(line)
                    .any(|pair| MESSAGE_KEYS.contains(&pair.name) || is_wanted(pair.name))
                {
                    return None;
                }
                let header = find_header(line, line.get(content.start..)?, self.level);
                let message = line.get(header.length..)?;
                BorrowedEntry { message, fields: &[], program: header.find_program(line) }
            }
            Source::Parsed(Text { message, fields }) => {
                // Without a level of its own, a record may carry the line of another logger.
                let (name, level) = fields.first()?;
                let has_level = name == LEVEL_FIELD && Level::parse_value(level).is_some();
                let has_array = fields.iter().any(|(_, value)| value.starts_with('['));
                let message = message.trim_end();
                let head = truncate(before(message, "\n"), MAX_LINE_BYTES);
                if !has_level || has_array || is_whole_line(head) {
                    return None;
                }
                BorrowedEntry { message, fields, program: None }
            }
            Source::Record(_) => return None,
        };
        (!parts.message.is_empty() && !is_json_object(parts.message)).then_some(parts)
    }

    /// Like [`read`](Self::read), for previews and exports. The level is the first field, and the
    /// line as it was written is left out.
    pub(crate) fn into_row(mut self) -> reading::Line {
        let origin = match &self.source {
            Source::Text { line, .. } | Source::Record(line) => self.parser.find_origin(line),
            Source::Parsed(_) => String::new(),
        };
        let line = self.read(EvidenceId(0));
        let mut fields =
            vec![(LEVEL_FIELD.to_owned(), line.level), (ORIGIN_FIELD.to_owned(), origin)];
        fields.retain(|(_, value)| !value.is_empty());
        let is_new = |(name, _): &(String, String)| name != LEVEL_FIELD && name != ORIGINAL_FIELD;
        fields.extend(line.fields.into_iter().filter(is_new));
        self.to_document(Text { message: line.message, fields })
    }

    /// Joins the first two lines, if a terminal has wrapped the first before its message began.
    fn unwrap_header(&mut self) {
        let Source::Text { line, content } = &mut self.source else { return };
        let Some(below) = self.below.strip_prefix('\n') else { return };
        let second = before(below, "\n");
        // A dash would pass for the one that ends many headers.
        if is_trace_line(second) || is_slow_query(second) || second.trim_start().starts_with('-') {
            return;
        }
        let first = line.get(..content.end).unwrap_or_default().trim_end();
        let joined = format!("{first} {}", second.trim());
        if Header::parse(&joined).length > first.len() && content.start <= first.len() {
            let second_end = "\n".len() + second.len();
            content.end = joined.len();
            *line = joined;
            self.below.replace_range(..second_end, "");
        }
    }

    fn read_record(&self, evidence: EvidenceId, record: Text) -> LogLine {
        let mut line = read_line(evidence, self.complete(record), &Roles::default());
        // A file can be searched by the fields inside the message, so they need no prefix.
        for (name, _) in &mut line.fields {
            match name.strip_prefix(MESSAGE_FIELD) {
                Some("") => *name = ORIGINAL_FIELD.to_owned(),
                Some(rest) if rest.starts_with('.') => {
                    name.replace_range(..=MESSAGE_FIELD.len(), "")
                }
                _ => {}
            }
        }
        line
    }

    fn read_text(
        &self,
        evidence: EvidenceId,
        original: &str,
        content: Range<usize>,
        is_wanted: FieldFilter<'_>,
    ) -> LogLine {
        let line = original.get(..content.end).unwrap_or(original).trim_end();
        let content = line.get(content.start..).unwrap_or_default();
        let header = find_header(line, content, self.level);
        let body = line.get(header.length..).unwrap_or_default();
        if is_json_object(body) {
            let record = self.read_record(evidence, copy_object(body));
            // Below a logger's header, an object without a message is the message.
            if header.level.is_none() || find_message_field(&record, &Roles::default()).is_some() {
                return record;
            }
        }
        let is_in_trace = self.is_fragment && self.level.is_none() && is_trace_fragment(content);
        let mut text = if is_in_trace {
            let fields: Vec<_> = find_program_field(line, header).into_iter().collect();
            Text { message: content.to_owned(), fields }
        } else {
            read_text(line, header, is_wanted)
        };
        if is_wanted(ORIGINAL_FIELD) {
            text.fields.push((ORIGINAL_FIELD.to_owned(), original.to_owned()));
        }
        let line = to_line(evidence, self.complete(text), &Roles::default());
        // The level of a text gets its usual name, however a pair spells it.
        LogLine { level: String::new(), ..line }
    }

    fn to_document(&self, Text { message, fields }: Text) -> reading::Line {
        reading::Line {
            index: self.number,
            at: self.at,
            message,
            fields,
            origin: Default::default(),
        }
    }

    /// Adds the common labels and the time, and applies the limits on fields.
    fn complete(&self, mut text: Text) -> reading::Line {
        text.fields.extend_from_slice(self.labels.as_deref().unwrap_or_default());
        text.fields.retain_mut(|(name, value)| {
            if value.starts_with('[') && value.trim_end().ends_with(']') {
                value.truncate(value.floor_char_boundary(MAX_ARRAY_BYTES));
            }
            name.len() <= MAX_NAME_BYTES
        });
        self.to_document(text)
    }
}

impl Source {
    fn of_text(line: &Line<'_>) -> Self {
        Self::Text { line: line.text.to_owned(), content: line.locate_content() }
    }
}

fn copy_record(record: &LogRecord<'_>, is_wanted: FieldFilter<'_>) -> Text {
    let message = clean_carried_text(record.read_text().into_owned());
    // A record without a message gets one from all its fields.
    let needs_all = message.is_empty() || is_json_object(&message);
    let fields = record.select_fields(&mut |name| needs_all || is_wanted(name));
    Text { message, fields }
}

/// For a JSON object that is no record, because it has no time.
fn copy_object(object: &str) -> Text {
    Text { message: clean_carried_text(object.to_owned()), fields: Vec::new() }
}

/// Finds the end of everything before the message: a collector's prefix, a syslog header and the
/// program's own header. `content` is the end of `line`, without what looks like a prefix.
fn find_header(line: &str, content: &str, level: Option<Level>) -> Header {
    // Without a level, a word such as `Error` is the start of the message.
    let parse = if level.is_some() { Header::parse } else { Header::parse_without_level };
    let content = strip_uptime(content).unwrap_or(content);
    let prefix = line.strip_suffix(content).unwrap_or_default();
    let mut header = parse(line);
    // `item[3]: ` in a message looks like the end of a syslog header, which `header` finds anyway.
    if !prefix.is_empty() && !prefix.trim_end().ends_with("]:") {
        let own = parse(content);
        let indentation = measure_indentation(content);
        header.length = header.length.max(prefix.len() + own.length.max(indentation));
        header.level = header.level.or(own.level);
    } else if header.length == 0 && is_indented(line) {
        header.length = measure_indentation(line);
    }
    let is_syslog = header.find_program(line).is_some();
    if is_syslog || header.length > 0 && header.level.is_none() && level.is_some() {
        let own = parse(line.get(header.length..).unwrap_or_default());
        if is_syslog || own.has_time_and_level() {
            header.length += own.length;
            header.level = header.level.or(own.level);
        }
    }
    if lacks_header(content) {
        header.length = prefix.len();
    }
    header
}

/// Makes the level that the splitter has decided the only one of the line.
fn set_level(line: &mut LogLine, level: Option<Level>) {
    line.severity = to_severity(level);
    if Level::parse_value(&line.level) != level {
        level.map_or("", Level::name).clone_into(&mut line.level);
    } else if level.is_none() {
        // A level with an unknown name stays as it is written.
        return;
    }
    line.fields.retain(|(name, _)| name != LEVEL_FIELD);
    if level.is_some() {
        line.fields.insert(0, (LEVEL_FIELD.to_owned(), line.level.clone()));
    }
}
