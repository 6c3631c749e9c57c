//! Turns records into log lines or a table, and anything else into numbered lines.
//!
//! Records are a log if most have a time, and a message or a level. JSON of no known shape is
//! indented, with a line for each value.

use super::document::{Document, Part, parse_json};
use super::{Reader, build_empty, notes};
use crate::display::{format_grouped, shorten};
use crate::formats::json::Json;
use crate::formats::limits::SizeLimits;
use crate::logs::entries::flatten::flatten;
use crate::logs::entries::{LogTimeParser, Timestamp, is_json_object, message_of};
use crate::reading::{Cell, ColumnRole, Data, Headline, Line, Outcome, Reading, Remark, Total};
use crate::responses::elasticsearch::TableBuilder;
use crate::telemetry::is_identifier;
use crate::values::number::Number;
use std::borrow::Borrow;
use std::collections::HashMap;

/// A row takes over 100 bytes even if it is empty, so the size of a reply does not bound its rows.
const MAX_ROWS: usize = 100_000;
/// Room for a long stack trace. A whole reply on one line would otherwise be sent with every preview.
const MAX_LINE_CHARS: usize = 32_000;
/// How many records or lines are sampled to detect the format of all of them.
const SAMPLE_SIZE: usize = 200;
/// Each line repeats the names of its fields, so the lines can be far larger than their reply. Real
/// ones are at most a few times as large.
const MAX_GROWTH: usize = 8;

/// What is left of the limits on the lines of a reply.
#[derive(Clone, Copy)]
pub(super) struct Budget {
    lines: usize,
    /// The bytes that are left for the text of all lines together.
    bytes: usize,
}

impl Budget {
    pub(super) fn of_reply(reply_bytes: usize) -> Self {
        let SizeLimits { min_lines_bytes, max_lines_bytes, .. } = SizeLimits::active();
        let grown = reply_bytes.saturating_mul(MAX_GROWTH).clamp(min_lines_bytes, max_lines_bytes);
        // A source may be configured to accept larger replies.
        Self { lines: MAX_ROWS, bytes: grown.max(reply_bytes) }
    }

    fn has_room(self) -> bool {
        self.lines > 0 && self.bytes > 0
    }

    fn spend(&mut self, line: &Line) {
        let fields = line.fields.iter().map(|(name, value)| name.len() + value.len());
        self.lines = self.lines.saturating_sub(1);
        self.bytes = self.bytes.saturating_sub(line.message.len() + fields.sum::<usize>());
    }
}

impl Reader {
    /// Takes one record at a time, and none beyond the limits.
    pub(super) fn read_records<Record: Borrow<Json>>(
        self,
        records: impl ExactSizeIterator<Item = Record> + Clone,
    ) -> Reading {
        let sample: Vec<String> =
            records.clone().take(SAMPLE_SIZE).map(|record| write_record(record.borrow())).collect();
        let mut lines = Lines::new(&sample.join("\n"), self);
        let is_logged = |text: &&String| {
            let parsed = lines.times.parse_json(text);
            parsed
                .first()
                .is_some_and(|record| record.level.is_some() || !record.message().is_empty())
        };
        if 2 * sample.iter().filter(is_logged).count() <= sample.len() {
            return build_table(records, lines.times);
        }
        for record in records {
            if !lines.has_room() {
                break;
            }
            lines.add_record(record.borrow());
        }
        lines.finish()
    }

    /// Whether an object has a time and a level. An API's envelope may have a time and a message.
    pub(super) fn is_log_record(self, object: &Json) -> bool {
        has_level(LogTimeParser::new("", self.now), object)
    }

    pub(super) fn list_lines(self, text: &str) -> Reading {
        self.list_texts(text.trim_end().lines())
    }

    /// Unlike the lines of a log, those of a document have no times of their own.
    pub(super) fn list_document(self, text: &str) -> Reading {
        let mut lines = Lines::new("", self);
        for line in text.trim_end().lines() {
            if lines.has_room() {
                lines.push(None, line.to_owned(), Vec::new());
            }
        }
        lines.finish()
    }

    pub(super) fn list_texts<'a>(self, texts: impl Iterator<Item = &'a str> + Clone) -> Reading {
        let sample: Vec<&str> = texts.clone().take(SAMPLE_SIZE).collect();
        let mut lines = Lines::new(&sample.join("\n"), self);
        texts.for_each(|text| lines.add_text(text));
        lines.finish()
    }

    /// `None` unless the value is a Unix time, or a time with a zone.
    pub(super) fn parse_time(self, value: &Json) -> Option<Timestamp> {
        let text =
            find_quoted_number(value).or(value.text()).or(value.number().map(Number::text))?;
        LogTimeParser::new("", self.now).parse_value(text).filter(|time| time.zoned)
    }

    pub(super) fn list_json(self, value: &Json) -> Reading {
        let mut lines = Lines::new("", self);
        lines.add_json(0, "", value, "");
        let mut reading = lines.finish();
        notes::mark_cuts(&mut reading, "", value);
        reading
    }

    pub(super) fn list_parts(self, document: &Document<'_>) -> Reading {
        let mut lines = Lines::new("", self);
        for part in &document.parts {
            match part {
                Part::Prose(text) => lines.add_text(text),
                Part::Value(value) if is_flat(value) && has_level(lines.times, value) => {
                    lines.add_record(value)
                }
                Part::Value(value) => lines.add_json(0, "", value, ""),
            }
        }
        let mut reading = lines.finish();
        document.list_values().for_each(|value| notes::mark_cuts(&mut reading, "", value));
        reading
    }
}

/// Whether a line is only a name and its value, as `startedAt: 2026-04-07T08:00:00Z` is in YAML.
fn is_member(line: &str) -> bool {
    line.trim_start_matches([' ', '-']).split_once(": ").is_some_and(|(name, value)| {
        name.chars().all(|letter| letter.is_alphabetic() || letter == '_')
            && !value.trim().contains(' ')
    })
}

pub(super) fn to_reading(lines: Vec<Line>) -> Reading {
    if lines.iter().all(|line| line.message.trim().is_empty() && line.fields.is_empty()) {
        return build_empty();
    }
    let headline = count(lines.len(), "line");
    Reading::succeeded(Outcome::Value, headline, Data::Lines { total: Total::Unknown, lines })
}

pub(super) fn count(count: usize, noun: &str) -> Headline {
    let plural = if count == 1 { "" } else { "s" };
    Headline::new(count.to_string(), format!("{noun}{plural}"))
}

/// Applies the limits on rows and lines to those of any reader, such as the hits of a search.
pub(super) fn limit(reading: &mut Reading, mut budget: Budget) {
    if let Data::Table(table) = &mut reading.data
        && table.rows.len() > MAX_ROWS
    {
        table.rows.truncate(MAX_ROWS);
        note_unread_rows(reading, MAX_ROWS);
    }
    let Data::Lines { lines, .. } = &mut reading.data else { return };
    let admit = |line: &&Line| {
        let has_room = budget.has_room();
        budget.spend(line);
        has_room
    };
    let kept = lines.iter().take_while(admit).count();
    let has_more = lines.len() > kept;
    lines.truncate(kept);
    let mut has_long_line = false;
    for line in lines.iter_mut().filter(|line| line.message.chars().nth(MAX_LINE_CHARS).is_some()) {
        line.message = shorten(&line.message, MAX_LINE_CHARS);
        has_long_line = true;
    }
    if has_more {
        note_unread_rows(reading, kept);
    }
    if has_long_line {
        notes::add_cut(reading, "very long lines are whole only in the raw response");
    }
}

fn note_unread_rows(reading: &mut Reading, read: usize) {
    let rows = format_grouped(read as u64);
    notes::add_cut(reading, &format!("only the first {rows} rows are read"));
}

/// Writes a record for the reader of logs. A server that passes on raw JSON leaves a Unix time in
/// a second pair of quotes, which are removed.
fn write_record(record: &Json) -> String {
    let members = record.entries();
    if members.iter().all(|(_, value)| find_quoted_number(value).is_none()) {
        return record.to_string();
    }
    let unquote = |(key, value): &(String, Json)| match find_quoted_number(value) {
        Some(number) => (key.clone(), Json::Text(number.to_owned())),
        None => (key.clone(), value.clone()),
    };
    Json::Object(members.iter().map(unquote).collect()).to_string()
}

fn find_quoted_number(value: &Json) -> Option<&str> {
    value.text()?.strip_prefix('"')?.strip_suffix('"').filter(|inside| is_decimal(inside))
}

fn has_level(times: LogTimeParser, value: &Json) -> bool {
    matches!(times.parse_json(&value.to_string()).as_slice(), [record] if record.level.is_some())
}

/// An object with a list of further objects is more than a line of a log.
fn is_flat(object: &Json) -> bool {
    let mut items = object.entries().iter().flat_map(|(_, member)| member.items());
    items.all(|item| item.entries().is_empty())
}

/// The dotted names and the values of an object.
pub(super) fn list_fields(object: &Json) -> Vec<(String, String)> {
    let mut fields = Vec::new();
    for (key, member) in object.entries() {
        flatten(key, member, &mut |name, value: &Json| {
            fields.push((name.to_owned(), value.plain()))
        });
    }
    fields
}

pub(super) struct Lines {
    times: LogTimeParser,
    lines: Vec<Line>,
    /// How many JSON values were parsed from the lines.
    values: u64,
    budget: Budget,
    has_more: bool,
    has_local_time: bool,
}

impl Lines {
    /// `sample` decides the order of day and month.
    pub(super) fn new(sample: &str, reader: Reader) -> Self {
        Self {
            times: LogTimeParser::new(sample, reader.now),
            lines: Vec::new(),
            values: 0,
            budget: reader.budget,
            has_more: false,
            has_local_time: false,
        }
    }

    /// Call it before each line that is to be added.
    pub(super) fn has_room(&mut self) -> bool {
        self.has_more = !self.budget.has_room();
        !self.has_more
    }

    pub(super) fn push(
        &mut self,
        time: Option<Timestamp>,
        message: String,
        fields: Vec<(String, String)>,
    ) {
        self.has_local_time |= time.is_some_and(|time| !time.zoned);
        let line = Line {
            index: self.lines.last().map_or(1, |last| last.index + 1),
            at: time.map(|time| time.at),
            message,
            fields,
            origin: Default::default(),
        };
        self.budget.spend(&line);
        self.lines.push(line);
    }

    fn add_text(&mut self, text: &str) {
        if !self.has_room() {
            return;
        }
        if is_json_object(text)
            && let Some(record) = parse_json(text, &mut self.values)
            && has_level(self.times, &record)
        {
            return self.add_record(&record);
        }
        let start = text.get(..text.floor_char_boundary(MAX_LINE_CHARS)).unwrap_or(text);
        let time = self.times.parse(start).map(|(time, _)| time).filter(|_| !is_member(start));
        self.push(time, text.to_owned(), Vec::new());
    }

    /// Reads a record as a search hit is read.
    fn add_record(&mut self, record: &Json) {
        if !self.has_room() {
            return;
        }
        let text = write_record(record);
        let logged = self.times.parse_json(&text).into_iter().next();
        let time = logged.as_ref().map(|logged| logged.timestamp);
        let mut fields = list_fields(record);
        // The reader of log files knows further names for the message, such as `line`.
        let known = logged.map(|logged| logged.message()).unwrap_or_default();
        let position = fields.iter().position(|(_, value)| !value.is_empty() && *value == known);
        let message = match position {
            Some(position) => fields.remove(position).1,
            None => message_of(&mut fields),
        };
        self.push(time, message, fields);
    }

    /// Indents a value. `name` precedes it, and `comma` follows it.
    fn add_json(&mut self, depth: usize, name: &str, value: &Json, comma: &str) {
        let (open, close, size) = match value {
            _ if !self.has_room() => return,
            Json::List(items) if !items.is_empty() => ('[', ']', items.len()),
            Json::Object(members) if !members.is_empty() => ('{', '}', members.len()),
            _ => return self.add_indented(depth, &format!("{name}{value}{comma}")),
        };
        self.add_indented(depth, &format!("{name}{open}"));
        let items = value.items().iter().map(|item| (String::new(), item));
        let members = value
            .entries()
            .iter()
            .map(|(key, member)| (format!("{}: ", Json::Text(key.clone())), member));
        for (position, (name, part)) in items.chain(members).enumerate() {
            self.add_json(depth + 1, &name, part, if position + 1 < size { "," } else { "" });
        }
        self.add_indented(depth, &format!("{close}{comma}"));
    }

    fn add_indented(&mut self, depth: usize, text: &str) {
        if self.has_room() {
            self.push(None, "  ".repeat(depth) + text, Vec::new());
        }
    }

    pub(super) fn finish(self) -> Reading {
        let read = self.lines.len();
        let mut reading = to_reading(self.lines);
        if self.has_more {
            note_unread_rows(&mut reading, read);
        }
        if self.has_local_time {
            reading.remarks.push(Remark::warning("Times without a zone are read as UTC."));
        }
        reading
    }
}

/// A column of numbers is a value, unless its name says that it identifies a row. A name that a
/// record repeats, as after a join, gets further columns: `id`, `id (2)`.
pub(super) fn build_table<Record: Borrow<Json>>(
    records: impl ExactSizeIterator<Item = Record>,
    times: LogTimeParser,
) -> Reading {
    let has_more_records = records.len() > MAX_ROWS;
    let mut builder = TableBuilder::default();
    for record in records.take(MAX_ROWS) {
        let record: &Json = record.borrow();
        let mut row = Vec::new();
        let mut uses: HashMap<String, usize> = HashMap::new();
        flatten("", record, &mut |name, value: &Json| {
            let used = uses.entry(name.to_owned()).or_default();
            *used += 1;
            let column = if *used == 1 { name.to_owned() } else { format!("{name} ({used})") };
            builder.put(&mut row, &column, ColumnRole::Key, to_cell(value, times));
        });
        let position = builder.reserve();
        builder.fill(position, row);
    }
    let has_more_columns = builder.dropped_columns;
    let (mut table, dropped_rows) = builder.finish();
    for (position, column) in table.columns.iter_mut().enumerate() {
        let cells = table.rows.iter().filter_map(|row| row.get(position));
        let mut filled = cells.filter(|cell| **cell != Cell::None).peekable();
        let is_numeric =
            filled.peek().is_some() && filled.all(|cell| matches!(cell, Cell::Number(_)));
        if is_numeric && !is_identifier(&column.name) {
            column.role = ColumnRole::Value;
        }
    }
    let size = table.rows.len();
    if size == 0 {
        return build_empty();
    }
    let mut reading = Reading::succeeded(Outcome::Value, count(size, "row"), Data::Table(table));
    if dropped_rows > 0 || has_more_records {
        note_unread_rows(&mut reading, size);
    }
    if has_more_columns {
        notes::add_cut(&mut reading, "further columns are only in the raw response");
    }
    reading
}

/// A time without a zone stays text, and so does a number such as `007` or `1e5`, which may be an ID.
fn to_cell(value: &Json, times: LogTimeParser) -> Cell {
    match value {
        Json::Null => Cell::None,
        Json::Number(number) => Cell::Number(number.clone()),
        Json::Text(text) if is_decimal(text) => {
            Number::parse(text).map_or_else(|| Cell::Text(text.clone()), Cell::Number)
        }
        Json::Text(text) if text.contains(':') => match times.parse_value(text) {
            Some(time) if time.zoned => Cell::Time(time.at),
            _ => Cell::Text(text.clone()),
        },
        _ => Cell::Text(value.plain()),
    }
}

fn is_decimal(text: &str) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    let unsigned = text.strip_prefix('-').unwrap_or(text);
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, "0"));
    is_digits(whole) && is_digits(fraction) && (whole == "0" || !whole.starts_with('0'))
}
