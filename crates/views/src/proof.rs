//! The part of the evidence that is shown beneath a claim, in the post-mortem and on the Hypotheses
//! page.
//!
//! Responses are stored outside the ledger. So a page or report holds a [`ProofRequest`], the engine
//! answers it with a [`Proof`], and this module renders that as HTML or Markdown.

mod cited_changes;
mod figure;
mod html;
mod markdown;
mod masking;
mod shortening;
pub mod text;

pub use html::Frame;

pub use text::CELL_SEPARATOR;

pub use shortening::MAX_STEP_HEIGHT;

pub use figure::FigureRequest;

use evidence::time::Micros;
use ledger::claim::Claim;
use ledger::id::{ActionId, EvidenceId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The answered requests of a report. One that has nothing to show is missing.
pub type Proofs = BTreeMap<ProofRequest, Proof>;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProofRequest {
    /// The result that a claim was recorded on, and the lines that it cites.
    Claim(Claim),
    /// A chart of the incident's course, with the trigger, the alert, the fix and the impact marked.
    KeyChart(EvidenceId),
    /// The metric of a measured action, before and after it.
    Effect(ActionId),
    /// A figure that an author placed. It is always answered, if only with a reason.
    Figure(Box<FigureRequest>),
}

/// All its text is plain, and is escaped when it is rendered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Proof {
    pub evidence: EvidenceId,
    /// In words: no query, ID or hash.
    pub title: String,
    /// Says which part this is, such as "First of 35 like it, until 03:29:31". May be empty.
    pub detail: String,
    /// What the author of a report says in place of a chart's description or headline. May be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub sentence: String,
    pub content: ProofContent,
    /// The cited lines that need a figure of their own, such as those of other evidence. These have no
    /// further proofs themselves.
    #[serde(default)]
    pub further: Vec<Proof>,
    /// The source and the time, as a report prints them. May be empty.
    #[serde(default)]
    pub origin: String,
    /// The names of all series that it could show. They are not stored, because some may be hidden.
    #[serde(skip)]
    pub series: Vec<String>,
}

impl Proof {
    pub fn new(evidence: EvidenceId, title: String, detail: String, content: ProofContent) -> Self {
        Self {
            evidence,
            title,
            detail,
            sentence: String::new(),
            content,
            further: Vec::new(),
            origin: String::new(),
            series: Vec::new(),
        }
    }

    /// Returns the first proof, with the others as its further ones.
    pub fn join(proofs: impl IntoIterator<Item = Self>) -> Option<Self> {
        let mut parts = proofs.into_iter().flat_map(Self::split);
        let first = parts.next()?;
        Some(Self { further: parts.collect(), ..first })
    }

    /// Undoes [`Self::join`].
    pub fn split(mut self) -> Vec<Self> {
        let mut parts = std::mem::take(&mut self.further);
        parts.insert(0, self);
        parts
    }

    /// Dates log entries that are not from the day of `incident_start`, which a report's header
    /// gives. A day that they share goes in the detail.
    pub fn date_entries(&mut self, incident_start: Micros) {
        let ProofContent::Log(entries) = &mut self.content else { return };
        let mut days = entries.iter().filter_map(|entry| entry.at).map(Micros::day);
        let Some(day) = days.next() else { return };
        if days.any(|other| other != day) {
            for entry in entries {
                entry.shows_day = true;
            }
        } else if day != incident_start.day() {
            let separator = if self.detail.is_empty() { "" } else { " · " };
            self.detail = format!("{}{separator}On {day}", self.detail);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ProofContent {
    Chart(ChartProof),
    /// Lines of a diff, a source file or another text.
    Code(Vec<CodeLine>),
    Log(Vec<LogEntry>),
    /// The critical path of a trace.
    Trace(Vec<SpanRow>),
    Table(TableProof),
    /// Text that a person or an agent pasted.
    Reported(Vec<String>),
    /// An uploaded image.
    Picture,
    /// The result is a single value, a zero or empty, and the detail says so.
    Outcome,
    /// No line holds the claim's numbers or words. The detail gives the size of the result.
    NoMatchingLines,
    /// The stored response could not be read.
    Unreadable,
    /// A clause that says why a figure cannot be shown.
    Unavailable(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChartProof {
    /// Markup with all user text escaped. It needs the charts' style sheet, and no script.
    pub html: String,
    /// The same chart as an SVG file that stands alone. Empty unless an archive needs it.
    pub svg: String,
    /// What the chart shows, with its values, for Markdown and for screen readers.
    pub description: String,
    /// Whether it has a time axis, to which a range and marks apply.
    #[serde(default)]
    pub is_over_time: bool,
}

impl ChartProof {
    pub fn new(html: String, svg: String, description: String) -> Self {
        Self { html, svg, description, is_over_time: false }
    }

    #[must_use]
    pub fn with_time_axis(self) -> Self {
        Self { is_over_time: true, ..self }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CodeLine {
    /// Its number in the file.
    pub number: Option<u32>,
    pub kind: CodeLineKind,
    pub text: String,
    pub is_cited: bool,
}

impl CodeLine {
    pub fn new(number: Option<u32>, kind: CodeLineKind, text: String, is_cited: bool) -> Self {
        Self { number, kind, text, is_cited }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CodeLineKind {
    Unchanged,
    Added,
    Removed,
    /// Stands for lines that are left out. Its text is empty.
    Gap,
    /// The name of the file that the following lines are from, if there are several.
    FileName,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogEntry {
    pub at: Option<Micros>,
    /// Whether the time is written with its day.
    #[serde(default)]
    pub shows_day: bool,
    pub level: Option<String>,
    /// One line, followed by those fields that the claim quotes.
    pub message: String,
    pub exception: Option<RootException>,
}

impl LogEntry {
    pub fn new(
        at: Option<Micros>,
        level: Option<String>,
        message: String,
        exception: Option<RootException>,
    ) -> Self {
        Self { at, level, message, exception, shows_day: false }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RootException {
    /// Its type, without the package.
    pub name: String,
    pub message: String,
    /// The first frame that is not in a library, such as `Tariffs.baseCents(Tariffs.java:25)`.
    pub frame: Option<String>,
}

impl RootException {
    pub fn new(name: String, message: String, frame: Option<String>) -> Self {
        Self { name, message, frame }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpanRow {
    /// Zero for the first row.
    pub depth: usize,
    pub service: String,
    pub operation: String,
    pub interval: Interval,
    /// Unset if its end was not recorded. Its interval then ends with the work below it.
    pub has_end: bool,
    pub marks: Vec<SpanMark>,
}

impl SpanRow {
    pub fn new(
        depth: usize,
        service: String,
        operation: String,
        interval: Interval,
        has_end: bool,
        marks: Vec<SpanMark>,
    ) -> Self {
        Self { depth, service, operation, interval, has_end, marks }
    }
}

/// In microseconds since the start of the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Interval {
    pub start: i64,
    pub end: i64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SpanMark {
    pub interval: Interval,
    /// Such as "Waiting 5.3 s" or "Failed here".
    pub label: String,
    pub is_failure: bool,
}

impl SpanMark {
    pub fn new(interval: Interval, label: String, is_failure: bool) -> Self {
        Self { interval, label, is_failure }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableProof {
    pub columns: Vec<String>,
    pub rows: Vec<TableRow>,
}

impl TableProof {
    pub fn new(columns: Vec<String>, rows: Vec<TableRow>) -> Self {
        Self { columns, rows }
    }

    /// A cited row stands out only beside one that is shown for comparison.
    fn stresses(&self, row: &TableRow) -> bool {
        row.is_cited && self.rows.iter().any(|other| !other.is_cited)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableRow {
    pub cells: Vec<String>,
    /// Unset for a row that is shown for comparison.
    pub is_cited: bool,
}

impl TableRow {
    pub fn new(cells: Vec<String>, is_cited: bool) -> Self {
        Self { cells, is_cited }
    }
}
