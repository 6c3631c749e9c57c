//! Reads a log file as entries. Each has the number of its first line, by which it is cited.

use crate::Options;
use crate::input::{Input, Line};
use crate::readers::log::Level;
use crate::record::{self, MAX_JOINED_BYTES, MESSAGE_FIELD, Part, PartKind, Splitter};
use crate::text::truncate;
use crate::time::extend_span;
use api::explore::{LineRef, LogLine};
use evidence::entries::{LogRecord, is_json_object, parse_loki_heading};
use evidence::reading;
use evidence::telemetry::{ORIGINAL_FIELD, Roles};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use std::io::{self, Read};

/// Stack traces are joined in batches. The last entries of one wait for the next.
const BATCH_ENTRIES: usize = 1_024;
const BATCH_BYTES: usize = 4 * 1024 * 1024;
const WAITING_ENTRIES: usize = 64;
/// What is kept of an entry's message, and again of its fields.
const MAX_KEPT_BYTES: usize = 4 * 1024;
/// These limits bound the copies of a name, of which each item of an array gets one.
const MAX_NAME_BYTES: usize = 200;
const MAX_ARRAY_BYTES: usize = 1024;

/// The whole seconds that contain all times of a file. `None` if it has no times.
///
/// # Errors
/// Fails only if `source` does.
pub fn find_span(source: &mut dyn Read, options: &Options) -> io::Result<Option<Window>> {
    let (mut first, mut last, mut splitter) = (None, None, Splitter::default());
    Input::open(source, options)?.read_lines(|line| {
        let records = line.parse_json();
        let is_text = records.is_empty() && parse_loki_heading(line.text).is_none();
        let own = is_text.then(|| splitter.read(line).at).flatten();
        let times = records.iter().map(|record| line.times.resolve(record.timestamp));
        times.chain(own).for_each(|at| extend_span(&mut first, &mut last, at));
        Ok(())
    })?;
    let round = |at: Micros| Micros::from_secs(at.secs());
    Ok(first
        .zip(last)
        .and_then(|(first, last)| Window::new(round(first), round(last).plus_secs(1))))
}

/// The entry that starts at a line.
///
/// # Errors
/// Fails only if `source` does.
pub fn find_entry(
    source: &mut dyn Read,
    options: &Options,
    id: LineRef,
) -> io::Result<Option<LogLine>> {
    let mut found = None;
    read_entries(source, options, id.evidence, &|number| number >= id.index, &mut |line| {
        if line.id == id {
            found.get_or_insert(line);
        }
    })?;
    Ok(found)
}

/// Like [`visit_entries`]. Returns what could not be decoded.
pub(super) fn read_entries(
    source: &mut dyn Read,
    options: &Options,
    evidence: EvidenceId,
    is_done: &dyn Fn(u32) -> bool,
    visit: &mut dyn FnMut(LogLine),
) -> io::Result<Vec<String>> {
    let mut input = Input::open(source, options)?;
    visit_entries(&mut input, evidence, is_done, visit)?;
    let (report, mut warnings) = input.finish();
    warnings.extend(report.is_binary().then(|| "The file is not text.".to_owned()));
    Ok(warnings)
}

/// `is_done` is asked between chunks, with the number of the last line that was read.
pub(crate) fn visit_entries(
    input: &mut Input<'_>,
    evidence: EvidenceId,
    is_done: &dyn Fn(u32) -> bool,
    visit: &mut dyn FnMut(LogLine),
) -> io::Result<()> {
    let mut joiner = Joiner::new(evidence, visit);
    let mut has_more = true;
    while has_more && !is_done(joiner.number) {
        has_more = input.read_chunk(|line| {
            joiner.read_line(line);
            Ok(())
        })?;
    }
    joiner.close();
    joiner.flush(0);
    Ok(())
}

/// Bounds the memory of an entry that is kept.
pub(super) fn shrink(mut line: LogLine) -> LogLine {
    let cut = |text: &mut String, max_bytes: usize| {
        if text.len() > max_bytes {
            *text = [truncate(text, max_bytes), "…"].concat();
        }
        // A long array has been truncated in place.
        text.shrink_to_fit();
    };
    for text in [&mut line.message, &mut line.level, &mut line.service] {
        cut(text, MAX_KEPT_BYTES);
    }
    let mut bytes = 0;
    line.fields.retain_mut(|(name, value)| {
        cut(value, MAX_KEPT_BYTES / 2);
        let fits = bytes < MAX_KEPT_BYTES;
        bytes += name.len() + value.len();
        fits
    });
    line.fields.shrink_to_fit();
    line
}

/// About the memory that an entry takes, in bytes.
pub(super) fn weigh(line: &LogLine) -> usize {
    let fields = line.fields.iter().flat_map(|(name, value)| [name, value]);
    let texts = fields.chain([&line.message, &line.level, &line.service]);
    size_of::<LogLine>() + texts.map(|text| size_of::<String>() + text.capacity()).sum::<usize>()
}

/// Adds lines without a time, such as stack frames, to the text entry above them.
struct Joiner<'a> {
    evidence: EvidenceId,
    visit: &'a mut dyn FnMut(LogLine),
    splitter: Splitter,
    open: Option<LogLine>,
    /// The entries that a stack trace with a time on each line may still continue.
    batch: Vec<LogLine>,
    batch_bytes: usize,
    common_labels: Vec<(String, String)>,
    /// The last time so far, which an entry without one inherits.
    at: Option<Micros>,
    /// The steps forward in time, less those backward.
    direction: i64,
    number: u32,
}

impl<'a> Joiner<'a> {
    fn new(evidence: EvidenceId, visit: &'a mut dyn FnMut(LogLine)) -> Self {
        let (splitter, open, batch, batch_bytes, common_labels) = Default::default();
        let (at, direction, number) = (None, 0, 0);
        Self {
            evidence,
            visit,
            splitter,
            open,
            batch,
            batch_bytes,
            common_labels,
            at,
            direction,
            number,
        }
    }

    fn read_line(&mut self, line: &Line<'_>) {
        self.number = line.number;
        self.batch_bytes += line.text.len();
        let records = line.parse_json();
        for record in &records {
            self.close();
            self.splitter.skip_record();
            self.advance(Some(line.times.resolve(record.timestamp)));
            self.open = Some(self.read_record(record));
            if !record.is_plain_text() {
                self.close();
            }
        }
        let content = line.content();
        if !records.is_empty() || line.text.trim().is_empty() {
            return;
        }
        if let Some(labels) = parse_loki_heading(line.text) {
            self.common_labels = labels;
            return;
        }
        let Part { kind, at, level } = self.splitter.read(line);
        if content.trim().is_empty() {
            return;
        }
        let continues = kind == PartKind::Continuation
            && (content.starts_with([' ', '\t']) || self.at.is_some() && !content.starts_with('{'));
        if kind == PartKind::Message
            && let Some(header) = self.open.take()
        {
            self.advance(at);
            self.open =
                Some(LogLine { id: header.id, ..self.read_text(line, content.trim(), level) });
        } else if let Some(open) = &mut self.open
            && continues
            && open.message.len() < MAX_JOINED_BYTES
        {
            open.message.extend(["\n", content]);
            if let Some(level) = level {
                let field = record::to_level_field(level);
                (open.level, open.severity) = (field.1.clone(), record::to_severity(Some(level)));
                open.fields.push(field);
            }
        } else {
            self.close();
            self.advance(at);
            let level = level.or_else(|| at.is_none().then(|| Level::find(line.text)).flatten());
            self.open = Some(self.read_text(line, content, level));
        }
    }

    fn advance(&mut self, at: Option<Micros>) {
        if let Some((last, at)) = self.at.zip(at) {
            self.direction += at.0.saturating_sub(last.0).signum();
        }
        self.at = at.or(self.at);
    }

    fn read_record(&self, record: &LogRecord<'_>) -> LogLine {
        let entry = self.complete(record.to_full_line(self.number));
        to_file_line(record::read_line(self.evidence, entry, &Roles::default()))
    }

    fn read_text(&self, line: &Line<'_>, content: &str, level: Option<Level>) -> LogLine {
        let (index, origin, roles) = (line.number, Default::default(), Roles::default());
        let text = record::strip_uptime(content).unwrap_or(content).trim();
        if is_json_object(text) {
            let (message, fields) = (text.to_owned(), Vec::new());
            let entry = self.complete(reading::Line { index, at: None, message, fields, origin });
            return to_file_line(record::read_line(self.evidence, entry, &roles));
        }
        let (message, mut fields) = if level.is_none() && record::is_trace_fragment(content) {
            (content.trim_end().to_owned(), Vec::new())
        } else {
            record::read_text(text, level)
        };
        fields.push((ORIGINAL_FIELD.to_owned(), line.text.to_owned()));
        let entry = self.complete(reading::Line { index, at: None, message, fields, origin });
        record::to_line(self.evidence, entry, &roles)
    }

    fn complete(&self, mut entry: reading::Line) -> reading::Line {
        entry.fields.extend_from_slice(&self.common_labels);
        entry.fields.retain_mut(|(name, value)| {
            if value.starts_with('[') && value.trim_end().ends_with(']') {
                value.truncate(value.floor_char_boundary(MAX_ARRAY_BYTES));
            }
            name.len() <= MAX_NAME_BYTES
        });
        reading::Line { at: self.at, ..entry }
    }

    fn close(&mut self) {
        self.batch.extend(self.open.take());
        if self.batch_bytes > BATCH_BYTES {
            self.flush(0);
        } else if self.batch.len() >= BATCH_ENTRIES {
            self.flush(WAITING_ENTRIES);
        }
    }

    /// Joins the batch, and visits all but the last entries.
    fn flush(&mut self, waiting: usize) {
        // Loki's tools list the newest line first.
        let is_reversed = self.direction < 0;
        if is_reversed {
            self.batch.reverse();
        }
        self.batch = record::join_traces(std::mem::take(&mut self.batch), &Roles::default());
        if is_reversed {
            self.batch.reverse();
        }
        let count = self.batch.len().saturating_sub(waiting);
        self.batch.drain(..count).for_each(&mut *self.visit);
        self.batch_bytes = 0;
    }
}

/// Removes the prefix from the fields that were found in the message, because a file can be searched
/// by them.
fn to_file_line(mut line: LogLine) -> LogLine {
    for (name, _) in &mut line.fields {
        match name.strip_prefix(MESSAGE_FIELD) {
            Some("") => *name = ORIGINAL_FIELD.to_owned(),
            Some(rest) if rest.starts_with('.') => name.replace_range(..=MESSAGE_FIELD.len(), ""),
            _ => {}
        }
    }
    line
}
