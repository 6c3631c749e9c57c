//! Traces: where the time went, and the waterfall of one trace.

use crate::changes::Windows;
use crate::records::Choice;
use evidence::display::format_latency;
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

/// The name of the comparison, of the query language, of the file kind and of the result view.
pub const NAME: &str = "traces";
/// The name of the analysis of one trace.
pub const TRACE_NAME: &str = "trace";
/// The width and height of [`Scatter`]'s paths.
pub const SCATTER_SIZE: f64 = 1000.0;

/// The details of both analyses. At most one of `overview` and `trace` is set.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TracesPage {
    /// The evidence that is shown, and its stream.
    pub origin: Option<(EvidenceId, StreamKey)>,
    pub choices: Vec<Choice>,
    pub overview: Option<Overview>,
    pub trace: Option<Waterfall>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Overview {
    pub windows: Windows,
    /// The number of traces in the baseline and in the window.
    pub counts: [usize; 2],
    /// Of those in the window.
    pub failed: usize,
    /// The operations of each service, for the filter.
    pub names: Vec<(String, Vec<String>)>,
    pub scatter: Scatter,
    /// The leads first, and those without a clear change last.
    pub operations: Vec<Operation>,
    /// The slowest traces of the window.
    pub traces: Vec<TraceRow>,
}

/// The duration of traces over time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Scatter {
    pub window: Window,
    /// The labels of the logarithmic axis, evenly spaced from the top to the bottom.
    pub ticks: Vec<String>,
    /// SVG paths with a dot for each trace that succeeded, and for each that failed.
    pub points: [String; 2],
    /// One trace in this many is drawn.
    pub stride: usize,
}

/// An operation of a service, or the calls to something that records no spans.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Operation {
    pub service: String,
    pub name: String,
    pub callers: Vec<String>,
    pub change: Option<Change>,
    /// By how much the geometric mean of the changed time grew, with 1 ms added to both sides.
    pub ratio: f64,
    /// The caller, if it waits longer for most of the services that it talks to.
    pub slow_caller: Option<String>,
    pub baseline: Timing,
    pub window: Timing,
    /// The attributes that set its slow or failed calls apart.
    pub differences: Vec<String>,
    pub examples: Vec<Example>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    OwnTime,
    Waiting,
    /// The calls to a database or a third party take longer.
    CallTime,
    Failures,
    /// It is slower only because its own calls are.
    OnwardCalls,
    CallsPerRequest,
    Appeared,
    Vanished,
    /// The service takes longer to get a connection from its own pool.
    ConnectionWait,
    /// It is much slower, but in too few traces to rule out chance.
    Unconfirmed,
}

/// Times are medians. Each is `None` if no call measured it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timing {
    pub calls: usize,
    pub failed: usize,
    /// The traces that have such a call.
    pub requests: usize,
    pub caller_ms: Option<f64>,
    pub waiting_ms: Option<f64>,
    pub callee_ms: Option<f64>,
    pub own_ms: Option<f64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    pub label: String,
    pub evidence: EvidenceId,
    /// The row that cites the span.
    pub row: u32,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TraceRow {
    /// The row that cites its root.
    pub row: u32,
    pub at: Micros,
    pub service: String,
    pub name: String,
    /// Until its last span ends.
    pub duration_ms: f64,
    pub is_failed: bool,
    /// The largest part of its critical path, such as "Waiting for pricing".
    pub main_part: String,
    pub spans: usize,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Waterfall {
    /// 32 hexadecimal digits.
    pub id: String,
    /// From the first start to the last end.
    pub window: Window,
    pub spans: usize,
    /// The share of the critical path between a caller and its callee, or in a queue.
    pub waiting_share: f64,
    /// Depth first. The first is the root.
    pub rows: Vec<SpanRow>,
    /// The row to show in detail.
    pub selected: u32,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SpanRow {
    /// The number that cites the span.
    pub row: u32,
    pub depth: usize,
    pub service: String,
    pub name: String,
    /// Whether it is the first span of a request to its service.
    pub is_entry: bool,
    /// Like `critical`, in microseconds from the start of the waterfall. Empty if the span has no
    /// [end](TraceNotes::has_end).
    pub extent: (i64, i64),
    /// Where the critical path runs through the span itself.
    pub critical: Vec<(i64, i64)>,
    /// Whether it runs through the span or one below it.
    pub is_critical: bool,
    pub is_failed: bool,
    /// For a call: its duration minus that of the span that answered it.
    pub waiting_ms: Option<f64>,
    /// Such as a missing parent or clock skew.
    pub flags: Vec<String>,
    /// The number of similar siblings that are folded into this row.
    pub folded: usize,
    /// `None` in a large trace, except for the selected span.
    pub attributes: Option<Vec<(String, String)>>,
}

/// The details of one trace have these fields beside those of [`TracesPage`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct TraceNotes {
    /// Until its last span ends, without clock skew. `None` if no span has an end.
    pub duration_ms: Option<f64>,
    /// Whether a span without an end may have lasted longer.
    pub may_be_longer: bool,
    /// The part of the duration that follows the end of the root, unless it is negligible.
    pub after_root_ms: Option<f64>,
    /// The time behind [`Waterfall::waiting_share`].
    pub waiting_ms: f64,
    /// Only for the rows that have no end, or an error.
    pub span_notes: Vec<SpanNote>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpanNote {
    pub row: u32,
    pub has_end: bool,
    /// Why it failed.
    pub error: Option<String>,
}

impl TraceNotes {
    pub fn has_end(&self, span: &SpanRow) -> bool {
        self.find(span).is_none_or(|note| note.has_end)
    }

    pub fn find_error(&self, span: &SpanRow) -> Option<&str> {
        self.find(span)?.error.as_deref()
    }

    /// The start of a finding that cites the span.
    pub fn draft_finding(&self, span: &SpanRow) -> String {
        let SpanRow { service, name, .. } = span;
        if self.has_end(span) {
            format!("{service} {name} took {}", format_latency(span.duration_ms()))
        } else {
            format!("{service} {name} has no recorded end")
        }
    }

    fn find(&self, span: &SpanRow) -> Option<&SpanNote> {
        self.span_notes.iter().find(|note| note.row == span.row)
    }
}

impl SpanNote {
    pub fn new(row: u32, has_end: bool, error: Option<&str>) -> Self {
        Self { row, has_end, error: error.map(str::to_owned) }
    }
}

impl Change {
    /// Whether time is spent in the operation itself, or on the way to it.
    pub fn is_lead(self) -> bool {
        matches!(self, Self::OwnTime | Self::Waiting | Self::CallTime | Self::ConnectionWait)
    }

    pub fn label(self) -> &'static str {
        match self {
            Self::OwnTime => "more own time",
            Self::Waiting => "more waiting",
            Self::CallTime => "slower calls",
            Self::Failures => "more failures",
            Self::OnwardCalls => "slower onward calls",
            Self::CallsPerRequest => "more calls per request",
            Self::Appeared => "not in the baseline",
            Self::Vanished => "only in the baseline",
            Self::ConnectionWait => "slower to get a connection",
            Self::Unconfirmed => "slower, unconfirmed",
        }
    }
}

impl Operation {
    /// The service that a lead points to.
    pub fn name_subject(&self) -> &str {
        self.slow_caller.as_deref().unwrap_or(&self.service)
    }
}

impl Timing {
    pub fn calls_per_request(&self) -> Option<f64> {
        (self.requests > 0).then(|| self.calls as f64 / self.requests as f64)
    }

    pub fn failed_share(&self) -> Option<f64> {
        (self.calls > 0).then(|| self.failed as f64 / self.calls as f64)
    }
}

impl SpanRow {
    pub fn duration_ms(&self) -> f64 {
        (self.extent.1 - self.extent.0) as f64 / 1000.0
    }
}
