//! Splits the input into JSON documents, enforces the limits and reports what was skipped.

use super::json::Walker;
use super::{Extent, Record, Text, Traces};
use crate::display::{format_count, format_grouped, shorten};
use serde::de::DeserializeSeed;

const MAX_SPANS: usize = 2_000_000;
const MAX_ATTRIBUTES: usize = 16_000_000;
/// Of one JSON document, and of all the text that is kept.
const MAX_BYTES: usize = 300 * 1024 * 1024;
const RECENT_TEXTS: usize = 4096;
const SNIFF_BYTES: usize = 32 * 1024;

/// Reads traces from consecutive pieces of text: one JSON document, or one per line.
#[derive(Debug, Default)]
pub struct TraceReader {
    pub(super) traces: Traces,
    /// The position of the last span, valid or not.
    pub(super) position: u32,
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
    is_cut: bool,
}

/// Whether text starts like one of the formats. Log records have trace IDs too, but no such
/// structure.
pub fn is_trace_json(text: &str) -> bool {
    let head = text.get(..text.floor_char_boundary(SNIFF_BYTES)).unwrap_or_default();
    // A log in JSON may quote a trace further down.
    let is_per_line = head.lines().next().is_some_and(is_document);
    let length = head.split_inclusive('\n').take(3).map(str::len).sum::<usize>();
    let head = head.get(..length).filter(|_| is_per_line).unwrap_or(head);
    let has = |key: &str| {
        let quoted = format!("\"{key}\"");
        head.split(&quoted).skip(1).any(|rest| rest.trim_start().starts_with(':'))
    };
    let has_any = |keys: &[&str]| keys.iter().any(|key| has(key));
    head.lines().take(5).any(|line| line.trim_start().starts_with(['{', '[']))
        && (has_any(&[
            "resourceSpans",
            "resource_spans",
            "scopeSpans",
            "instrumentationLibrarySpans",
        ]) || ["traceID", "spanID", "operationName", "startTime"].into_iter().all(has)
            || (has("slice") && has("is_full"))
            || (has("traceId") && has("id") && has_any(&["localEndpoint", "remoteEndpoint"])))
}

fn is_document(line: &str) -> bool {
    line.trim_end().ends_with(['}', ']'])
}

impl TraceReader {
    pub fn push(&mut self, text: &str) {
        self.is_cut |= self.pending.len() + text.len() > MAX_BYTES;
        if self.is_cut {
            return;
        }
        // Untouched pages cost no memory, whereas the copies of a growing string do.
        if self.pending.len() > MAX_BYTES / 16 {
            self.pending.reserve_exact(MAX_BYTES - self.pending.len());
        }
        self.pending.push_str(text);
        if text.ends_with('\n') && self.pending.lines().next().is_some_and(is_document) {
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
        let Self { mut traces, invalid_spans, damaged_parts, first_damage, is_cut, .. } = self;
        // Retried exports and adjacent slices of a search repeat spans.
        let identify = |it: &Record| (it.trace, it.id, it.kind, it.start, it.end);
        traces.records.sort_unstable_by_key(|it| (identify(it), it.position));
        traces.records.dedup_by_key(|it| identify(it));
        if is_cut {
            let spans = format_grouped(traces.records.len() as u64);
            traces.missing.push(format!(
                "Only the first {spans} spans were read. The limits are 2 million spans and \
                 300 MiB in one JSON document. Split the file."
            ));
        } else if damaged_parts > 0 {
            let parts = format_count(damaged_parts, "part");
            traces.missing.push(format!("Skipped {parts} without valid traces ({first_damage})."));
        }
        if let Some(first) = traces.slices.iter().find(|slice| slice.is_skipped) {
            let (at, count) = (
                first.window.start.clock(),
                traces.slices.iter().filter(|it| it.is_skipped).count(),
            );
            let slices = format_count(count, "slice");
            traces
                .missing
                .push(format!("The size limit left out {slices} of time, the first at {at} UTC."));
        }
        if invalid_spans > 0 {
            let spans = format_count(invalid_spans, "span");
            traces.missing.push(format!("Skipped {spans} without a valid ID or time."));
        }
        traces
    }

    /// A document starts at the margin, unless the line before it is evidently unfinished. So a
    /// damaged line costs only itself.
    fn read_documents(&mut self, text: &str) {
        let is_framing = |line: &str| line.starts_with("```") || line.starts_with("$ ");
        let (mut start, mut end, mut first_line, mut is_open) = (0, 0, self.lines, false);
        for line in text.split_inclusive('\n') {
            if is_framing(line) || (!is_open && line.starts_with(['{', '['])) {
                self.read_document(text.get(start..end).unwrap_or_default(), first_line);
                let skips = is_framing(line);
                start = if skips { end + line.len() } else { end };
                first_line = self.lines + usize::from(skips);
            }
            is_open = line.trim_end().ends_with([',', '[', '{', ':']);
            end += line.len();
            self.lines += 1;
        }
        self.read_document(text.get(start..).unwrap_or_default(), first_line);
    }

    /// Files that were concatenated can have several on one line.
    fn read_document(&mut self, text: &str, lines_before: usize) {
        let mut json = serde_json::Deserializer::from_str(text);
        while !self.is_full() {
            let known = self.count_items();
            (self.has_begun, self.has_list) = (false, false);
            match Walker(self).deserialize(&mut json) {
                Ok(()) if self.has_list || self.count_items() > known => {}
                Ok(()) => self.note_damage(lines_before + 1, "JSON of another kind"),
                Err(error) if error.is_eof() && !self.has_begun => return,
                Err(error) => {
                    let message = error.to_string();
                    let line = error.line().min(text.lines().count());
                    let cause = message.split(" at line ").next().unwrap_or_default();
                    self.note_damage(lines_before + line, cause);
                    // The process of the last spans may have been in the part that is lost.
                    while self.traces.records.pop_if(|it| it.service.is_none()).is_some() {}
                    return;
                }
            }
        }
    }

    fn count_items(&self) -> usize {
        self.position as usize + self.traces.slices.len()
    }

    fn note_damage(&mut self, line: usize, cause: &str) {
        self.damaged_parts += 1;
        if self.damaged_parts == 1 {
            self.first_damage = format!("line {line}: {}", shorten(cause, 200));
        }
    }

    pub(super) fn is_full(&mut self) -> bool {
        let Traces { text, attributes, records, .. } = &self.traces;
        let is_full = records.len() >= MAX_SPANS
            || attributes.len() >= MAX_ATTRIBUTES
            || text.len() >= MAX_BYTES;
        self.is_cut |= is_full;
        is_full
    }

    pub(super) fn store(&mut self, text: &str) -> Text {
        self.recent.resize(RECENT_TEXTS, Text::default());
        let sample = text.bytes().take(4).chain(text.bytes().rev().take(6));
        let hash = sample.fold(text.len(), |hash, byte| hash.wrapping_mul(31) ^ usize::from(byte));
        let Some(known) = self.recent.get_mut(hash % RECENT_TEXTS) else { return Text::default() };
        if self.traces.read(*known) != text {
            let start = self.traces.text.len();
            self.traces.text.push_str(text);
            *known = Extent::new(start, self.traces.text.len());
        }
        *known
    }

    pub(super) fn add_attribute(&mut self, key: &str, value: &str) {
        if !self.is_full() {
            let pair = [self.store(key), self.store(value)];
            self.traces.attributes.push(pair);
        }
    }
}
