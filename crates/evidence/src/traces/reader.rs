//! Splits the input into JSON documents, enforces the limits and reports what was skipped.

use super::detect::is_document;
use super::json::Walker;
use super::{
    Attribute, Extent, MAX_NAME_CHARS, Owner, Record, Slice, Text, Traces, shorten_name,
    shorten_value,
};
use crate::display::{format_count, format_grouped, shorten};
use crate::formats::limits::SizeLimits;
use crate::telemetry::is_name_key;
use serde::de::DeserializeSeed;
use std::borrow::Cow;

const MIB: usize = 1024 * 1024;
/// More than the distinct names and common values of a typical system.
const RECENT_TEXTS: usize = 4096;
/// The longest message that a warning quotes, in characters.
const MAX_CAUSE_CHARS: usize = 200;
/// Added to the number of a [late](TraceReader::is_late) span until all others are counted.
const LATE_POSITIONS: u32 = 1 << 31;

/// Reads traces from consecutive pieces of text: one JSON document, or one per line.
#[derive(Debug, Default)]
pub struct TraceReader {
    pub(super) traces: Traces,
    /// The spans so far, valid or not, apart from the late ones.
    numbered_spans: u32,
    late_spans: u32,
    /// Whether version 0.3.0 would have stopped reading the current document by this point. The
    /// remaining spans are numbered after all others, so that no stored citation moves.
    pub(super) is_late: bool,
    /// Spans without a valid ID or time.
    pub(super) invalid_spans: usize,
    /// Whether the current document has started, and whether it has a list for spans.
    pub(super) has_begun: bool,
    pub(super) has_list: bool,
    /// A cache by hash, through which most repeated names and values are stored once.
    recent: Vec<Text>,
    pending: String,
    /// The lines before `pending`.
    lines: usize,
    damaged_parts: usize,
    first_damage: String,
    /// Set if the source says that a trace is incomplete. Its explanation may be empty.
    partial_cause: Option<String>,
    has_long_names: bool,
    /// Whether something was left out because of a limit, which ends the reading.
    pub(super) is_full: bool,
    /// Whether a document was too long.
    is_cut: bool,
}

impl TraceReader {
    pub fn push(&mut self, text: &str) {
        let max_bytes = SizeLimits::active().document_mib * MIB;
        self.is_cut |= self.pending.len() + text.len() > max_bytes;
        if self.is_cut || self.is_full {
            return;
        }
        let is_whole =
            |all: &str| text.ends_with('\n') && all.lines().next().is_some_and(is_document);
        if self.pending.is_empty() && is_whole(text) {
            self.read_documents(text);
            return;
        }
        // Untouched pages cost no memory, whereas the copies of a growing string do.
        if self.pending.len() > max_bytes / 16 {
            self.pending.reserve_exact(max_bytes - self.pending.len());
        }
        self.pending.push_str(text);
        if is_whole(&self.pending) {
            let pending = std::mem::take(&mut self.pending);
            self.read_documents(&pending);
        }
    }

    pub fn finish(mut self) -> Traces {
        let pending = std::mem::take(&mut self.pending);
        self.finish_with(&pending)
    }

    pub(super) fn finish_with(mut self, text: &str) -> Traces {
        self.read_documents(text);
        let records = &mut self.traces.records;
        for record in records.iter_mut().filter(|record| record.position > LATE_POSITIONS) {
            record.position = self.numbered_spans.saturating_add(record.position - LATE_POSITIONS);
        }
        // Retried exports and adjacent slices of a search repeat spans.
        let identify =
            |record: &Record| (record.trace, record.id, record.kind, record.start, record.end);
        // Two steps are faster than one, because most comparisons then need only the trace's ID.
        records.sort_unstable_by_key(|record| record.trace);
        for trace in records.chunk_by_mut(|one, next| one.trace == next.trace) {
            trace.sort_unstable_by_key(|record| (identify(record), record.position));
        }
        records.dedup_by_key(|record| identify(record));
        self.traces.apply_report();
        let losses = self.describe_losses();
        self.traces.missing.extend(losses);
        if self.has_long_names {
            let warning = format!("Names of over {MAX_NAME_CHARS} characters are shortened.");
            self.traces.warnings.push(warning);
        }
        self.traces
    }

    fn describe_losses(&self) -> Vec<String> {
        let mut losses = Vec::new();
        if self.is_cut || self.is_full {
            let SizeLimits { spans, kept_mib, document_mib, .. } = SizeLimits::active();
            losses.push(format!(
                "Only the first {} spans were read. The limits are {} spans, {kept_mib} MiB of \
                 names and attributes, and {document_mib} MiB in one JSON document. Split the file.",
                format_grouped(self.traces.records.len() as u64),
                format_grouped(spans as u64)
            ));
        } else if self.damaged_parts > 0 {
            let parts = format_count(self.damaged_parts, "part");
            losses.push(format!("Skipped {parts} without valid traces ({}).", self.first_damage));
        }
        let mut skipped = self.traces.slices.iter().filter(|slice| slice.is_skipped);
        if let Some(first) = skipped.next() {
            losses.push(format!(
                "The size limit left out {} of the time range, the first at {} UTC.",
                format_count(1 + skipped.count(), "part"),
                first.window.start.clock()
            ));
        }
        if self.invalid_spans > 0 {
            let spans = format_count(self.invalid_spans, "span");
            losses.push(format!("Skipped {spans} without a valid ID or time."));
        }
        if let Some(cause) = &self.partial_cause {
            let cause = if cause.is_empty() { String::new() } else { format!(": {cause}") };
            losses.push(format!("A trace is incomplete. Its source marked it as partial{cause}."));
        }
        losses
    }

    /// A document starts at the margin, unless the line before it is evidently unfinished. So a
    /// damaged line costs only itself.
    fn read_documents(&mut self, text: &str) {
        // The bytes of the current document so far.
        let (mut start, mut end) = (0, 0);
        let mut first_line = self.lines;
        let mut is_open = false;
        for line in text.split_inclusive('\n') {
            let is_framing = line.starts_with("```") || line.starts_with("$ ");
            if is_framing || (!is_open && line.starts_with(['{', '['])) {
                self.read_document(text.get(start..end).unwrap_or_default(), first_line);
                start = if is_framing { end + line.len() } else { end };
                first_line = self.lines + usize::from(is_framing);
            }
            is_open = line.trim_end().ends_with([',', '[', '{', ':']);
            end += line.len();
            self.lines += 1;
        }
        self.read_document(text.get(start..).unwrap_or_default(), first_line);
    }

    /// Reads each JSON document in `text`. Concatenated files can have several on one line.
    fn read_document(&mut self, text: &str, lines_before: usize) {
        let mut json = serde_json::Deserializer::from_str(text);
        self.is_late = false;
        while !self.is_full {
            let known = self.count_items();
            (self.has_begun, self.has_list) = (false, false);
            match (Walker { reader: self }).deserialize(&mut json) {
                Ok(()) if self.has_list || self.count_items() > known => {}
                Ok(()) => self.note_damage(lines_before + 1, "JSON of another kind"),
                Err(error) if error.is_eof() && !self.has_begun => return,
                Err(error) => {
                    let message = error.to_string();
                    let line = error.line().min(text.lines().count());
                    let cause = message.split(" at line ").next().unwrap_or_default();
                    self.note_damage(lines_before + line, cause);
                    // The process of the last spans may have been in the part that is lost.
                    let records = &mut self.traces.records;
                    while records.pop_if(|record| record.service.is_none()).is_some() {}
                    return;
                }
            }
        }
    }

    fn count_items(&self) -> usize {
        self.numbered_spans as usize + self.late_spans as usize + self.traces.slices.len()
    }

    fn note_damage(&mut self, line: usize, cause: &str) {
        self.damaged_parts += 1;
        if self.damaged_parts == 1 {
            self.first_damage = format!("line {line}: {}", shorten(cause, MAX_CAUSE_CHARS));
        }
    }

    pub(super) fn note_partial_trace(&mut self, cause: &str) {
        let cause = || shorten(cause.trim_end_matches('.'), MAX_CAUSE_CHARS);
        self.partial_cause.get_or_insert_with(cause);
    }

    /// Counts a span, valid or not, and returns its position.
    pub(super) fn number_span(&mut self) -> u32 {
        let (count, base) = if self.is_late {
            (&mut self.late_spans, LATE_POSITIONS)
        } else {
            (&mut self.numbered_spans, 0)
        };
        *count = count.saturating_add(1);
        count.saturating_add(base)
    }

    /// Whether more may be stored. Call it only to add something, because a refusal marks the input
    /// as cut.
    #[inline]
    fn claim_space(&mut self) -> bool {
        let Traces { text, attributes, records, slices, .. } = &self.traces;
        let kept_bytes = text.len()
            + size_of_val(attributes.as_slice())
            + size_of_val(records.as_slice())
            + size_of_val(slices.as_slice());
        self.is_full |= kept_bytes >= SizeLimits::active().kept_mib * MIB;
        !self.is_full
    }

    pub(super) fn add_record(&mut self, record: Record) {
        self.is_full |= self.traces.records.len() >= SizeLimits::active().spans;
        if self.claim_space() {
            self.traces.records.push(record);
        }
    }

    pub(super) fn add_slice(&mut self, slice: Slice) {
        if self.claim_space() {
            self.traces.slices.push(slice);
        }
    }

    pub(super) fn add_attribute(&mut self, key: &str, value: &str) {
        if !self.claim_space() {
            return;
        }
        let (key, value) = if key.len().max(value.len()) <= MAX_NAME_CHARS {
            (self.store(key), self.store(value))
        } else {
            let value = shorten_value(key, value);
            self.has_long_names |= matches!(value, Cow::Owned(_)) && is_name_key(key);
            (self.store_name(key), self.store(&value))
        };
        self.traces.attributes.push(Attribute { key, value, owner: Owner::Itself });
    }

    pub(super) fn store_name(&mut self, name: &str) -> Text {
        let name = shorten_name(name);
        self.has_long_names |= matches!(name, Cow::Owned(_));
        if self.claim_space() { self.store(&name) } else { Text::default() }
    }

    /// Appends a text to the shared string, unless the cache already has its place there.
    fn store(&mut self, text: &str) -> Text {
        if self.recent.is_empty() {
            self.recent = vec![Text::default(); RECENT_TEXTS];
        }
        // Texts of one length mostly differ near their ends. Parts of a fixed size need no loop.
        let bytes = text.as_bytes();
        let mix = |hash: usize, byte: &u8| hash.wrapping_mul(31) ^ usize::from(*byte);
        let hash = match bytes.first_chunk::<4>().zip(bytes.last_chunk::<6>()) {
            Some((start, end)) => end.iter().rfold(start.iter().fold(bytes.len(), mix), mix),
            None => bytes.iter().rfold(bytes.iter().take(4).fold(bytes.len(), mix), mix),
        };
        let Some(known) = self.recent.get_mut(hash % RECENT_TEXTS) else { return Text::default() };
        if !self.traces.is_equal(*known, text) {
            let start = self.traces.text.len();
            self.traces.text.push_str(text);
            *known = Extent::new(start, self.traces.text.len());
        }
        *known
    }
}
