//! The decoding step that all files and pastes share.

mod decode;
mod framing;
mod loki;
mod options;
mod signature;
pub mod text;
pub mod time;

pub use decode::clean_text;
pub use decode::{Decoder, gunzip};
pub use framing::find_json;
pub use framing::{Prefix, strip_framing};
pub(crate) use framing::{is_docker_log, strip_runtime_prefix};
pub use options::Options;
pub use signature::is_binary_byte;

use crate::input::time::TimeReader;
use evidence::formats::skipped::Skipped;
use evidence::logs::entries::{LogRecord, Timestamp};
use evidence::time::Micros;
use framing::{is_framing, unwrap_docker};
use serde::Serialize;
use std::any::Any;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::io::{self, Read};
use std::ops::Range;

/// The most text that is held in memory, for formats that cannot be read line by line.
pub const MAX_DOCUMENT_BYTES: usize = 64 * 1024 * 1024;
const SAMPLE_LINES: usize = 2_000;
/// The reason for skipping lines once a reader holds as many items as it may.
pub(crate) const OVER_LIMIT: &str = "beyond the reader's limits";

/// How a file was decoded, and how much of it was used.
#[derive(Clone, Debug, Serialize)]
pub struct InputReport {
    /// `None` for a binary file.
    pub encoding: Option<&'static str>,
    pub gzip: bool,
    pub lines: usize,
    pub lines_read: usize,
    pub lines_skipped: usize,
    pub skipped: Skipped,
    /// Whether times without a zone were read as UTC.
    pub assumed_utc: bool,
}

impl InputReport {
    pub fn is_binary(&self) -> bool {
        self.encoding.is_none()
    }
}

/// Decodes a whole file. Returns `None` if its text exceeds [`MAX_DOCUMENT_BYTES`].
pub fn decode_document(source: &mut dyn Read) -> io::Result<Option<String>> {
    let mut decoder = Decoder::open(source)?;
    let mut text = String::new();
    while let Some(chunk) = decoder.read_chunk()? {
        if !append_bounded(&mut text, &chunk) {
            return Ok(None);
        }
    }
    Ok(Some(text))
}

/// Returns `false` if the document would become too large.
fn append_bounded(document: &mut String, chunk: &str) -> bool {
    let fits = document.len() + chunk.len() <= MAX_DOCUMENT_BYTES;
    if fits {
        // Untouched pages cost no memory, whereas the copies of a growing string do.
        if document.len() > MAX_DOCUMENT_BYTES / 16 {
            document.reserve_exact(MAX_DOCUMENT_BYTES - document.len());
        }
        document.push_str(chunk);
    }
    fits
}

pub struct Line<'a> {
    pub number: u32,
    /// The whole line, including a collector's prefix.
    pub text: &'a str,
    pub times: &'a TimeReader,
    prefix: Prefix,
    /// Several steps ask for the content, so it is located only once.
    content: OnceCell<Range<usize>>,
    /// A reader and an observer both ask for the time.
    time: OnceCell<Option<WrittenTime>>,
}

#[derive(Clone, Copy)]
struct WrittenTime {
    timestamp: Timestamp,
    /// The offset of the text after the time.
    end: usize,
}

impl<'a> Line<'a> {
    fn new(number: u32, text: &'a str, times: &'a TimeReader, prefix: Prefix) -> Self {
        Self { number, text, times, prefix, content: OnceCell::new(), time: OnceCell::new() }
    }

    /// The line as the program wrote it.
    pub fn content(&self) -> &'a str {
        self.text.get(self.locate_content()).unwrap_or_default()
    }

    /// Like [`content`](Self::content), with the marks that would make it a Markdown heading.
    pub(crate) fn content_with_marks(&self) -> &'a str {
        self.prefix.keep_headings().strip(self.text)
    }

    /// Where [`content`](Self::content) is in the text.
    pub(crate) fn locate_content(&self) -> Range<usize> {
        let range = self.content.get_or_init(|| {
            let content = self.prefix.strip(self.text);
            let start = content.as_ptr().addr() - self.text.as_ptr().addr();
            start..start + content.len()
        });
        range.clone()
    }

    /// Whether the line is a code fence or a shell prompt.
    pub(crate) fn is_framing(&self) -> bool {
        is_framing(self.text)
    }

    /// Whether the line is a part of a terminal viewer's frame, and has no output of the program.
    pub(crate) fn is_frame_edge(&self) -> bool {
        framing::is_frame_edge(self.text)
    }

    /// Whether the other lines start with the name of a pod, and this one does not.
    pub(crate) fn lacks_prefix(&self) -> bool {
        self.prefix.is_missing_in(self.text)
    }

    /// Another line of the same file, which has no prefix.
    pub fn with_text<'b>(&self, number: u32, text: &'b str) -> Line<'b>
    where
        'a: 'b,
    {
        Line::new(number, text, self.times, Prefix::default())
    }

    /// The time as the line states it, and the text after it.
    pub(crate) fn split_at_time(&self) -> Option<(Timestamp, &'a str)> {
        let time = *self.time.get_or_init(|| {
            let (timestamp, rest) = self.times.parser.parse(self.text)?;
            Some(WrittenTime { timestamp, end: self.text.len() - rest.len() })
        });
        let WrittenTime { timestamp, end } = time?;
        Some((timestamp, self.text.get(end..)?))
    }

    pub fn parse_time(&self) -> Option<Micros> {
        self.times.parse(self.text).map(|(at, _)| at)
    }

    /// The records of a JSON log line; empty for other lines.
    pub fn parse_json(&self) -> Vec<LogRecord<'a>> {
        self.times.parser.parse_json(self.text)
    }
}

/// `Err` holds the reason for skipping the line.
pub(crate) type LineResult = Result<(), &'static str>;

/// The start of a file, which decides its kind.
pub struct Sample<'a> {
    pub text: &'a str,
    pub options: &'a Options,
    pub times: &'a TimeReader,
    lines: Vec<Cow<'a, str>>,
    prefix: Prefix,
}

impl Sample<'_> {
    /// The lines that are not blank, numbered among themselves.
    pub fn lines(&self) -> impl Iterator<Item = Line<'_>> {
        let (times, prefix) = (self.times, self.prefix);
        (1..).zip(&self.lines).map(move |(number, text)| Line::new(number, text, times, prefix))
    }

    /// The lines without prefixes or indentation.
    pub fn contents(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(|line| self.prefix.strip(line).trim())
    }

    /// Whether at least `percent` of the lines match, not counting indented ones that do not.
    pub fn has_share(&self, percent: usize, matches: impl Fn(&str) -> bool) -> bool {
        let (matching, others): (Vec<_>, Vec<_>) =
            self.lines.iter().partition(|line| matches(line));
        let others = others.iter().filter(|line| !self.prefix.strip(line).starts_with([' ', '\t']));
        !matching.is_empty() && 100 * matching.len() >= percent * (matching.len() + others.count())
    }
}

/// A file that is being read.
pub struct Input<'a> {
    decoder: Decoder<'a>,
    /// The next text to read; `None` at the end.
    chunk: Option<String>,
    /// Whether `chunk` begins with the rest of an overlong line.
    is_mid_line: bool,
    lines: u32,
    pub prefix: Prefix,
    /// The log parser keeps its [`Layout`](crate::logs::record::Layout) here, so that a second reader
    /// needs no survey. Decoding does not depend on it.
    pub layout: Option<Box<dyn Any>>,
    pause_marker: Option<&'static str>,
    observer: Option<&'a mut dyn FnMut(&Line<'_>)>,
    pub options: &'a Options,
    /// When the program wrote the file. The default is the time of the upload.
    pub captured_at: Micros,
    pub times: TimeReader,
    pub skipped: Skipped,
    pub warnings: Vec<String>,
}

impl<'a> Input<'a> {
    pub fn open(source: &'a mut dyn Read, options: &'a Options) -> io::Result<Self> {
        Self::open_as(source, options, false)
    }

    /// Like [`Self::open`], but also reads the lines that were converted to others.
    pub fn open_verbatim(source: &'a mut dyn Read, options: &'a Options) -> io::Result<Self> {
        Self::open_as(source, options, true)
    }

    fn open_as(
        source: &'a mut dyn Read,
        options: &'a Options,
        is_verbatim: bool,
    ) -> io::Result<Self> {
        let mut decoder = Decoder::open(source)?;
        let (chunk, lines) = loki::read_start(&mut decoder, is_verbatim)?;
        let head = chunk.as_deref().unwrap_or_default();
        Ok(Self {
            prefix: Prefix::detect(head),
            times: TimeReader::new(head, options),
            decoder,
            chunk,
            is_mid_line: false,
            lines,
            layout: None,
            pause_marker: None,
            observer: None,
            options,
            captured_at: options.recorded_at,
            skipped: Skipped::default(),
            warnings: Vec::new(),
        })
    }

    /// Also passes every line to `observer`, whichever reader takes it.
    pub(crate) fn with_observer(self, observer: &'a mut dyn FnMut(&Line<'_>)) -> Self {
        Self { observer: Some(observer), ..self }
    }

    /// Whether no line has been read or passed over.
    pub(crate) fn is_at_start(&self) -> bool {
        self.lines == 0
    }

    /// The start of the unread text.
    pub fn peek(&self) -> &str {
        self.chunk.as_deref().unwrap_or_default()
    }

    /// A copy of the unread text, up to the chunk that reaches `max_bytes`.
    pub fn look_ahead(&mut self, max_bytes: usize) -> io::Result<String> {
        let mut bytes = self.peek().len();
        let mut chunks = Vec::new();
        while bytes < max_bytes
            && let Some(chunk) = self.decoder.read_chunk()?
        {
            bytes += chunk.len();
            chunks.push(chunk);
        }
        let mut text = String::with_capacity(bytes);
        text.push_str(self.peek());
        text.extend(chunks.iter().map(String::as_str));
        chunks.into_iter().rev().for_each(|chunk| self.decoder.queued.push_front(chunk));
        Ok(text)
    }

    /// Lets more `text` settle the order of day and month, if the start shows no readable time.
    pub(crate) fn reconsider_dates(&mut self, text: &str) {
        if !self.peek().lines().any(|line| self.times.has_time(line)) {
            self.times = TimeReader::new(text, self.options);
        }
    }

    /// Passes the lines of `text` to `visit` as if they were the file's, without reading on.
    pub(crate) fn visit_text(&self, text: &str, mut visit: impl FnMut(&Line<'_>)) {
        for (number, text) in (1..).zip(split_lines(text)) {
            let unwrapped = unwrap_docker(text);
            let text = unwrapped.as_deref().unwrap_or(text);
            visit(&Line::new(number, text, &self.times, self.prefix));
        }
    }

    pub fn sample(&self) -> Sample<'_> {
        let lines = self.peek().lines().filter(|line| !line.trim().is_empty() && !is_framing(line));
        let lines = lines.map(|line| unwrap_docker(line).map_or(Cow::Borrowed(line), Cow::Owned));
        Sample {
            text: self.peek(),
            options: self.options,
            times: &self.times,
            lines: lines.take(SAMPLE_LINES).collect(),
            prefix: self.prefix,
        }
    }

    /// Makes [`Self::read_lines`] stop before the chunk in which a line starts with `marker`.
    pub(crate) fn pause_at(&mut self, marker: &'static str) {
        self.pause_marker = Some(marker);
    }

    fn is_paused(&self) -> bool {
        self.pause_marker.is_some_and(|marker| {
            let starts_with_marker = |line: &str| {
                self.prefix
                    .strip(unwrap_docker(line).as_deref().unwrap_or(line))
                    .trim_start()
                    .starts_with(marker)
            };
            self.peek().contains(marker) && self.peek().lines().any(starts_with_marker)
        })
    }

    /// If reading has paused, counts the lines so far as skipped and lets another reader continue.
    pub fn resume(&mut self, reason: &'static str) -> bool {
        let is_paused = self.is_paused();
        if is_paused {
            (self.pause_marker, self.skipped, self.warnings) = Default::default();
            (1..=self.lines).for_each(|line| self.skipped.add(line, reason));
        }
        is_paused
    }

    /// Passes each remaining line to `read`. Blank lines, prompts and code fences do not count as
    /// skipped.
    pub fn read_lines(&mut self, mut read: impl FnMut(&Line<'_>) -> LineResult) -> io::Result<()> {
        while !self.is_paused() && self.read_chunk(&mut read)? {}
        Ok(())
    }

    /// Like [`Self::read_lines`], for one chunk. Returns `false` at the end of the file.
    pub fn read_chunk(
        &mut self,
        mut read: impl FnMut(&Line<'_>) -> LineResult,
    ) -> io::Result<bool> {
        let Some(chunk) = self.chunk.take() else { return Ok(false) };
        for text in split_lines(&chunk).skip(usize::from(self.is_mid_line)) {
            self.lines = self.lines.saturating_add(1);
            let unwrapped = unwrap_docker(text);
            let text = unwrapped.as_deref().unwrap_or(text);
            let line = Line::new(self.lines, text, &self.times, self.prefix);
            if let Some(observer) = &mut self.observer {
                observer(&line);
            }
            if let Err(reason) = read(&line)
                && !line.content().trim().is_empty()
                && !is_framing(text)
            {
                self.skipped.add(self.lines, reason);
            }
        }
        if self.is_mid_line {
            self.warn("Lines longer than 4 MiB were read only in part.");
        }
        self.is_mid_line = !chunk.ends_with('\n');
        self.chunk = self.decoder.read_chunk()?;
        Ok(true)
    }

    /// Passes the remaining text to `read` in pieces, which may end inside a line.
    pub fn read_text(&mut self, mut read: impl FnMut(&str)) -> io::Result<()> {
        while let Some(chunk) = self.chunk.take() {
            read(&chunk);
            let lines = split_lines(&chunk).skip(usize::from(self.is_mid_line)).count();
            self.lines = self.lines.saturating_add(u32::try_from(lines).unwrap_or(u32::MAX));
            self.is_mid_line = !chunk.ends_with('\n');
            self.chunk = self.decoder.read_chunk()?;
        }
        Ok(())
    }

    /// Returns the remaining text, up to [`MAX_DOCUMENT_BYTES`].
    pub fn read_document(&mut self) -> io::Result<String> {
        let mut text = String::new();
        while self.chunk.as_ref().is_some_and(|chunk| append_bounded(&mut text, chunk)) {
            self.chunk = self.decoder.read_chunk()?;
        }
        for text in split_lines(&text) {
            self.lines = self.lines.saturating_add(1);
            if let Some(observer) = &mut self.observer {
                observer(&Line::new(self.lines, text, &self.times, self.prefix));
            }
        }
        if self.chunk.is_some() {
            self.warn("Only the first 64 MiB of this format are analyzed. Split the file.");
            self.is_mid_line = !text.ends_with('\n');
            self.read_lines(|_| Err(OVER_LIMIT))?;
        }
        Ok(text)
    }

    pub fn warn(&mut self, warning: &str) {
        if !self.warnings.iter().any(|known| known == warning) {
            self.warnings.push(warning.to_owned());
        }
    }

    /// The warnings about text that was not decoded or was skipped.
    pub fn describe_losses(&self) -> Vec<String> {
        self.decoder.problem.iter().cloned().chain(self.skipped.describe("line")).collect()
    }

    pub fn finish(self) -> (InputReport, Vec<String>) {
        let warnings = self.decoder.problem.into_iter().chain(self.warnings);
        let warnings = warnings
            .chain(self.times.describe_ambiguity())
            .chain(self.skipped.describe("line"))
            .collect();
        let (lines, lines_skipped) = (self.lines as usize, self.skipped.count());
        let report = InputReport {
            encoding: self.decoder.encoding.map(|encoding| encoding.name()),
            gzip: self.decoder.is_gzip,
            lines,
            lines_read: lines.saturating_sub(lines_skipped),
            lines_skipped,
            skipped: self.skipped,
            assumed_utc: self.times.has_assumed_utc(),
        };
        (report, warnings)
    }
}

/// Like [`str::lines`] for normalized text, but vectorized.
fn split_lines(text: &str) -> impl Iterator<Item = &str> {
    let last = (!text.is_empty() && !text.ends_with('\n')).then_some(text.len());
    let mut start = 0;
    memchr::memchr_iter(b'\n', text.as_bytes())
        .chain(last)
        .filter_map(move |end| text.get(std::mem::replace(&mut start, end + 1)..end))
}
