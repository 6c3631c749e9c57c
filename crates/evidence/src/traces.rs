//! Distributed traces, read from the JSON of OpenTelemetry, Jaeger, Zipkin and Tempo.
//!
//! [`Traces`] holds many spans compactly. A [`Trace`] is the tree of one of them, built on demand.
//! Times are always as recorded: clock skew is flagged and never corrected.
//!
//! This module parses and holds traces, while `scan::traces` compares them and explains where
//! the time went.

mod attributes;
mod detect;
mod json;
mod probes;
mod reader;
mod search;
mod tree;

pub use crate::formats::limits::MAX_SPANS;
pub use attributes::SpanAttributes;
pub use detect::{is_trace_json, resembles_traces};
pub use probes::is_probe_name;
pub use reader::TraceReader;
pub use search::{RESOURCE_PREFIX, Search, SearchReport, is_service_among, parse_id};
pub use tree::{Span, Trace};

use crate::display::shorten;
use crate::telemetry::is_name_key;
use crate::time::{Micros, Window};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::ops::Range;

/// The key, among the settings of a search's statement, of a second window to fetch.
pub const BASELINE_SETTING: &str = "baseline";
/// The key of the normalized names of the services to which a search of all services is limited.
pub const SERVICES_SETTING: &str = "services";
/// The longest name of a service, an operation or an attribute. It is short because many spans can
/// share one name, and each row of a page or table repeats it.
pub const MAX_NAME_CHARS: usize = 200;
/// The longest value of an attribute: enough for a statement, or for the top of a stack trace.
const MAX_VALUE_CHARS: usize = 4_000;

/// The role of a span in a call between services.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum SpanKind {
    #[default]
    Internal,
    Client,
    Producer,
    Server,
    Consumer,
}

/// One request of a search, which precedes its response in the stored result.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Slice {
    pub window: Window,
    /// Whether the source returned as many traces as it was asked for, and so may have more.
    pub is_full: bool,
    /// Whether the response was left out, to keep the result within its size limit.
    pub is_skipped: bool,
}

/// The spans of a file or of a response.
#[derive(Debug, Default)]
pub struct Traces {
    /// All names, keys and values.
    text: String,
    attributes: Vec<Attribute>,
    /// Ordered by trace, then by ID.
    records: Vec<Record>,
    /// Empty for a file.
    pub slices: Vec<Slice>,
    /// Empty for a file.
    pub report: SearchReport,
    /// Describes each part of the input that was not read.
    pub missing: Vec<String>,
    /// What else to know about the spans that were read.
    pub warnings: Vec<String>,
}

/// A range of [`Traces::text`] or of [`Traces::attributes`].
#[derive(Clone, Copy, Debug, Default)]
struct Extent {
    start: u32,
    end: u32,
}

/// An extent of the string [`Traces::text`], which [`Traces::read`] returns. The alias only tells a
/// reader which of the two is meant.
type Text = Extent;

#[derive(Clone, Copy, Debug)]
struct Attribute {
    key: Text,
    value: Text,
    owner: Owner,
}

/// What an attribute describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Owner {
    /// The span or process whose list it is in, and not one of the span's events.
    Itself,
    /// An event of the span, such as a log message.
    Event,
    /// An event that reports an error, which the span may have overcome.
    ErrorEvent,
}

#[derive(Clone, Copy, Debug, Default)]
struct Record {
    /// Its place among the spans of the input, from 1, by which it is cited.
    position: u32,
    trace: u128,
    id: u64,
    /// Zero for a root.
    parent: u64,
    start: i64,
    /// Equal to `start` unless `has_end`.
    end: i64,
    has_end: bool,
    name: Text,
    attributes: Extent,
    /// The attributes of its process.
    resource: Extent,
    service: Option<Text>,
    kind: SpanKind,
    is_failed: bool,
    /// Whether it follows from its parent, which does not wait for it.
    follows: bool,
}

impl Extent {
    /// The reader's limits keep every offset within 32 bits.
    fn new(start: usize, end: usize) -> Self {
        let narrow = |offset| u32::try_from(offset).unwrap_or(u32::MAX);
        Self { start: narrow(start), end: narrow(end) }
    }

    fn range(self) -> Range<usize> {
        self.start as usize..self.end as usize
    }
}

impl SpanKind {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Internal => "internal",
            Self::Client => "client",
            Self::Producer => "producer",
            Self::Server => "server",
            Self::Consumer => "consumer",
        }
    }

    /// Reads OTLP's number, or a name such as `server` or `SPAN_KIND_SERVER`.
    fn parse(text: &str) -> Self {
        let name = text.strip_prefix("SPAN_KIND_").unwrap_or(text);
        let kinds = [
            ("2", Self::Server),
            ("3", Self::Client),
            ("4", Self::Producer),
            ("5", Self::Consumer),
        ];
        let is_named = |(number, kind): &(&str, Self)| {
            name == *number || name.eq_ignore_ascii_case(kind.as_str())
        };
        kinds.into_iter().find(is_named).map_or(Self::Internal, |(_, kind)| kind)
    }
}

impl Traces {
    /// Reads a whole response or file.
    pub fn parse(text: &str) -> Self {
        TraceReader::default().finish_with(text)
    }

    pub fn count_spans(&self) -> usize {
        self.records.len()
    }

    pub fn count_traces(&self) -> usize {
        self.group().count()
    }

    /// From the first start of a span to the last end.
    pub fn find_window(&self) -> Option<Window> {
        let start = self.records.iter().map(|record| record.start).min()?;
        let end = self.records.iter().map(|record| record.end).max()?;
        Some(Window { start: Micros(start), end: Micros(end.saturating_add(1)) })
    }

    /// `None` unless a request reached its limit of traces. Skipped responses are not considered
    /// here, because the reader already reports them.
    pub fn describe_sample(&self) -> Option<String> {
        if !self.slices.iter().any(|slice| slice.is_full) {
            return None;
        }
        let text =
            "This is a sample of the matching traces. Do not derive totals or rates from it.";
        Some(text.to_owned())
    }

    /// The traces in the order of their IDs.
    pub fn iter(&self) -> impl Iterator<Item = Trace<'_>> {
        self.group().map(|records| Trace::build(self, records))
    }

    pub fn find(&self, id: u128) -> Option<Trace<'_>> {
        let first = self.records.partition_point(|record| record.trace < id);
        let end = self.records.partition_point(|record| record.trace <= id);
        let records = self.records.get(first..end).filter(|records| !records.is_empty())?;
        Some(Trace::build(self, records))
    }

    /// The trace that has the span at a [position](Span::position).
    pub fn find_by_position(&self, position: u32) -> Option<Trace<'_>> {
        self.find(self.records.iter().find(|record| record.position == position)?.trace)
    }

    /// Keeps the traces that match, and returns how many it removed.
    pub fn retain(&mut self, search: &Search) -> usize {
        if *search == Search::default() {
            return 0;
        }
        self.retain_where(|trace| search.matches(trace))
    }

    /// Like [`retain`](Self::retain), for any condition.
    pub fn retain_where(&mut self, keep: impl Fn(&Trace<'_>) -> bool) -> usize {
        let others = self.iter().filter(|trace| !keep(trace));
        let others: Vec<u128> = others.map(|trace| trace.id).collect();
        self.records.retain(|record| others.binary_search(&record.trace).is_err());
        others.len()
    }

    fn group(&self) -> impl Iterator<Item = &[Record]> {
        self.records.chunk_by(|one, next| one.trace == next.trace)
    }

    #[inline]
    fn read(&self, text: Text) -> &str {
        self.text.get(text.range()).unwrap_or_default()
    }

    /// Faster than comparing what [`Self::read`] returns, because most texts differ in length.
    #[inline]
    fn is_equal(&self, text: Text, other: &str) -> bool {
        text.range().len() == other.len()
            && self.text.as_bytes().get(text.range()) == Some(other.as_bytes())
    }

    fn get_attributes(&self, extent: Extent) -> &[Attribute] {
        self.attributes.get(extent.range()).unwrap_or_default()
    }

    #[inline]
    fn read_pair(&self, attribute: &Attribute) -> (&str, &str) {
        (self.read(attribute.key), self.read(attribute.value))
    }
}

/// The name of a service, an operation or an attribute, as it is kept.
fn shorten_name(name: &str) -> Cow<'_, str> {
    limit_length(name, MAX_NAME_CHARS)
}

/// The value of an attribute, as it is kept.
fn shorten_value<'a>(key: &str, value: &'a str) -> Cow<'a, str> {
    // A text has no more characters than bytes, so its length in bytes rules out most cheaply.
    if value.len() > MAX_NAME_CHARS && is_name_key(key) {
        shorten_name(value)
    } else {
        limit_length(value, MAX_VALUE_CHARS)
    }
}

#[inline]
fn limit_length(text: &str, max_chars: usize) -> Cow<'_, str> {
    if text.len() > max_chars && text.chars().nth(max_chars).is_some() {
        shorten(text, max_chars).into()
    } else {
        text.into()
    }
}
