//! Reads a file as entries, for the summary, the explorer, patterns, calculations and exports.
//!
//! The [`Splitter`] says what each line is. Here a line is added to its entry, and entries wait in a
//! batch, so that a stack trace that has an entry for each line can be joined to its error.

use super::MAX_JOINED_BYTES;
use super::delimited::RowAssembler;
use super::entry::Entry;
use super::indented::{Assembler, Step};
use super::layout::{Form, Layout};
use super::rails::join_exceptions;
use super::split::{Part, PartKind, Splitter};
use super::stack_traces::join_file_traces;
use crate::input::{Input, Line};
use crate::logs::level::Level;
use crate::logs::patterns::PatternFields;
use evidence::logs::entries::LogRecord;
use evidence::time::Micros;
use ledger::id::EvidenceId;
use service_types::explore::LogLine;
use std::io;

/// These bound the memory of a batch.
const BATCH_ENTRIES: usize = 1_024;
const BATCH_BYTES: usize = 4 * 1024 * 1024;
/// The last entries of a batch wait for the next, which may have the rest of their trace.
const WAITING_ENTRIES: usize = 64;

/// Passes each entry of the unread text to `visit`, and adds the warnings to `input`. `is_done` is
/// asked between chunks, with the number of the last line that was read.
pub fn visit_entries(
    input: &mut Input<'_>,
    is_done: &dyn Fn(u32) -> bool,
    visit: &mut dyn FnMut(Entry),
) -> io::Result<()> {
    EntryReader::new(Layout::decide(input)?, visit).read_input(input, is_done)
}

pub struct EntryReader<'a> {
    visit: &'a mut dyn FnMut(Entry),
    splitter: Splitter,
    assembler: Option<Assembler>,
    rows: Option<RowAssembler>,
    /// How many records lack their closing brace or quote, and the line of the first.
    unclosed_records: usize,
    first_unclosed: Option<u32>,
    open: Option<Entry>,
    batch: Vec<Entry>,
    batch_bytes: usize,
    /// The last time so far, which an entry without one inherits.
    at: Option<Micros>,
    expected_reads: ExpectedReads,
}

/// The fields that the visitor reads of every entry.
enum ExpectedReads {
    Nothing,
    Only(PatternFields),
    All,
}

impl ExpectedReads {
    /// A visitor that reads only some entries may ask for any field of those.
    fn may_need(&mut self, name: &str, level: Option<Level>) -> bool {
        match self {
            Self::Only(fields) => fields.has(name, level),
            Self::Nothing | Self::All => true,
        }
    }
}

impl<'a> EntryReader<'a> {
    /// `visit` receives the entries in the order of the file, some time after their last line.
    pub fn new(layout: Layout, visit: &'a mut dyn FnMut(Entry)) -> Self {
        let assembler = match layout.form {
            Form::IndentedJson(indentation) => Some(Assembler::new(indentation)),
            _ => None,
        };
        Self {
            visit,
            rows: layout.columns.clone().map(RowAssembler::new),
            splitter: Splitter::new(layout),
            assembler,
            unclosed_records: 0,
            first_unclosed: None,
            open: None,
            batch: Vec::new(),
            batch_bytes: 0,
            at: None,
            expected_reads: ExpectedReads::Nothing,
        }
    }

    /// For a visitor that calls [`Entry::read`] on every entry. The fields of a record are then
    /// copied while it is parsed, which saves parsing it twice, but its row would lack the origin.
    /// With `only`, the other fields are not copied.
    pub fn expect_reads(self, only: Option<PatternFields>) -> Self {
        Self { expected_reads: only.map_or(ExpectedReads::All, ExpectedReads::Only), ..self }
    }

    /// Reads the unread text, as [`visit_entries`] describes.
    pub fn read_input(
        mut self,
        input: &mut Input<'_>,
        is_done: &dyn Fn(u32) -> bool,
    ) -> io::Result<()> {
        let mut number = 0;
        let mut has_more = true;
        while has_more && !is_done(number) {
            has_more = input.read_chunk(|line| {
                number = line.number;
                self.read_line(line).map(drop)
            })?;
        }
        input.warnings.extend(self.finish());
        Ok(())
    }

    /// Returns the line's own time, or the reason why the line belongs to no entry.
    pub fn read_line(&mut self, line: &Line<'_>) -> Result<Option<Micros>, &'static str> {
        if let Some(rows) = &mut self.rows {
            let Some(record) = rows.read(line.number, line.text)? else { return Ok(None) };
            return self.read_row(&line.with_text(record.number, &record.text));
        }
        self.end_unclosed_record(line);
        let Some(assembler) = &mut self.assembler else { return self.read_whole_line(line) };
        match assembler.read(line.number, line.text) {
            Step::Taken => Ok(None),
            Step::Complete(record) => {
                self.read_whole_line(&line.with_text(record.number, &record.text))
            }
            Step::Other => self.read_whole_line(line),
        }
    }

    /// Visits the remaining entries, and returns the warnings.
    pub fn finish(mut self) -> Vec<String> {
        self.close();
        self.flush(0);
        let mut warnings = self.splitter.list_warnings();
        let row = self.rows.take().and_then(RowAssembler::finish);
        if let Some(record) = self.assembler.take().and_then(Assembler::finish).or(row) {
            self.count_unclosed(record.number);
        }
        if let Some(number) = self.first_unclosed {
            warnings.push(match self.unclosed_records {
                1 => format!("The record in line {number} is cut off."),
                count => format!("{count} records are cut off, the first in line {number}."),
            });
        }
        warnings
    }

    /// Reads what there is of an indented record, if `line` shows that it will not be closed.
    fn end_unclosed_record(&mut self, line: &Line<'_>) {
        let Some(assembler) = &mut self.assembler else { return };
        let Some(record) = assembler.take_unclosed(line.text) else { return };
        self.count_unclosed(record.number);
        if record.text != "{" {
            // The result is ignored: a reason to skip the record must not be reported for `line`,
            // and a warning already names the record.
            let _ = self.read_whole_line(&line.with_text(record.number, &record.text));
        }
    }

    fn count_unclosed(&mut self, number: u32) {
        self.unclosed_records += 1;
        self.first_unclosed = self.first_unclosed.or(Some(number));
    }

    fn read_row(&mut self, row: &Line<'_>) -> Result<Option<Micros>, &'static str> {
        let records = row.parse_json();
        if records.is_empty() {
            return Err("without a readable time");
        }
        self.read_parsed_line(row, &records)
    }

    fn read_whole_line(&mut self, line: &Line<'_>) -> Result<Option<Micros>, &'static str> {
        self.read_parsed_line(line, &line.parse_json())
    }

    fn read_parsed_line(
        &mut self,
        line: &Line<'_>,
        records: &[LogRecord<'_>],
    ) -> Result<Option<Micros>, &'static str> {
        self.batch_bytes += line.text.len();
        let keeps_line =
            records.len() == 1 && matches!(self.expected_reads, ExpectedReads::Nothing);
        for record in records {
            let part = self.splitter.read_record(line, record);
            let entry = if keeps_line {
                Entry::of_record_line(line, part, &self.splitter)
            } else {
                let mut is_wanted = |name: &str| self.expected_reads.may_need(name, part.level);
                Entry::of_record(line, record, &mut is_wanted, part, &self.splitter)
            };
            self.start(entry);
        }
        if !records.is_empty() {
            return Ok(self.at);
        }
        let part = self.splitter.read_text(line);
        match part.kind {
            PartKind::Ignored => {}
            PartKind::Skipped(reason) => return Err(reason),
            _ => self.add_text(line, part),
        }
        Ok(part.at)
    }

    fn add_text(&mut self, line: &Line<'_>, part: Part) {
        match (&mut self.open, part.kind) {
            (Some(open), PartKind::Message) => {
                self.at = part.at.or(self.at);
                open.at = self.at;
                open.level = part.level;
                open.set_message(line);
            }
            (Some(open), PartKind::Continuation) if open.below.len() < MAX_JOINED_BYTES => {
                open.level = open.level.or(part.level);
                open.below.extend(["\n", line.content()]);
            }
            _ => self.start(Entry::of_text(line, part, &self.splitter)),
        }
    }

    fn start(&mut self, mut entry: Entry) {
        self.close();
        self.at = entry.at.or(self.at);
        entry.at = self.at;
        self.open = Some(entry);
    }

    fn close(&mut self) {
        self.batch.extend(self.open.take().filter(|entry| !entry.is_blank()));
        if self.batch_bytes > BATCH_BYTES {
            self.flush(0);
        } else if self.batch.len() >= BATCH_ENTRIES {
            self.flush(WAITING_ENTRIES);
        }
    }

    /// Joins the traces of the batch, and visits all but the last entries.
    fn flush(&mut self, waiting: usize) {
        if self.batch.iter().any(|entry| entry.is_fragment) {
            let is_newest_first = self.splitter.layout.is_newest_first;
            if is_newest_first {
                self.batch.reverse();
            }
            self.batch = join_fragments(join_exceptions(std::mem::take(&mut self.batch)));
            if is_newest_first {
                self.batch.reverse();
            }
        }
        let count = self.batch.len().saturating_sub(waiting);
        for mut entry in self.batch.drain(..count) {
            if self.splitter.layout.has_headers() {
                entry.mark_crash();
            }
            (self.visit)(entry);
        }
        self.batch_bytes = 0;
    }
}

/// Removes the entries that continue another. `entries` are oldest first.
fn join_fragments(mut entries: Vec<Entry>) -> Vec<Entry> {
    // The records of one line have the same number, so their positions identify them meanwhile.
    let read = |(position, entry): (u32, &mut Entry)| {
        let mut line = entry.read(EvidenceId(0));
        line.id.index = position;
        line
    };
    let lines: Vec<LogLine> = (0..).zip(&mut entries).map(read).collect();
    let lengths: Vec<usize> = lines.iter().map(|line| line.message.len()).collect();
    let mut lines = join_file_traces(lines).into_iter().peekable();
    let mut kept: Vec<Entry> = Vec::new();
    // The position in `kept` of the last entry whose message has grown.
    let mut head = None;
    for ((position, mut entry), length) in (0..).zip(entries).zip(lengths) {
        if let Some(mut line) = lines.next_if(|line| line.id.index == position) {
            if line.message.len() > length {
                head = Some(kept.len());
            }
            line.id.index = entry.number;
            entry.level = Level::parse_value(&line.level);
            entry.joined_line = Some(Box::new(line));
            kept.push(entry);
        } else if let Some(head) = head.and_then(|head| kept.get_mut(head)) {
            head.absorb(entry);
        }
    }
    kept
}
