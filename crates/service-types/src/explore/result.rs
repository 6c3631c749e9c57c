//! What the explorer shows.

use super::{Filter, LineRef, LogSearch, Task};
use evidence::display::format_duration;
use evidence::reading::{Table, Total};
use evidence::time::{Micros, Window};
use ledger::id::EvidenceId;
use serde::{Deserialize, Serialize};

/// A pattern is new if this long a time before the baseline lacks it. A week includes the weekly jobs.
pub const NEW_AFTER_SECS: i64 = 7 * 86_400;

/// The result of a task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Exploration {
    /// What to cite.
    pub evidence: EvidenceId,
    /// With the source's defaults filled in.
    pub search: LogSearch,
    pub window: Window,
    /// With an automatic baseline resolved.
    pub task: Task,
    pub status: Status,
    /// Sentences about what is unavailable or incomplete.
    pub notices: Vec<String>,
    /// The tasks that have been started on this result, oldest first, without failed ones.
    pub supporting: Vec<(Task, EvidenceId)>,
    pub content: Content,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// A request is queued or running, so the content will change.
    Pending,
    Complete,
    /// Why there is no content.
    Failed(String),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Content {
    /// The task is pending or has failed.
    Nothing,
    Lines(LinesView),
    /// Values of a field, or names of indices.
    Values(ValuesView),
    /// Counts or percentiles, with one row for each combination of time and values.
    Table(Table),
    Patterns(PatternsView),
    Fields(FieldsView),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LinesView {
    pub total: Total,
    /// Surrounding lines and those of a trace are oldest first.
    pub lines: Vec<LogLine>,
    /// The offset for [`Task::More`], if more lines can be loaded.
    pub next_offset: Option<u32>,
    pub histogram: Option<LevelHistogram>,
    /// The fields of `lines`, by name, without shipper metadata.
    pub fields: Vec<FieldSummary>,
    /// The field behind each standard column; empty if no line has one.
    pub level_field: String,
    pub service_field: String,
    pub message_field: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogLine {
    pub id: LineRef,
    pub at: Option<Micros>,
    pub severity: Severity,
    /// As written; may be empty.
    pub level: String,
    /// May be empty.
    pub service: String,
    pub message: String,
    /// Flattened with dots. Includes level and service, but not the message.
    pub fields: Vec<(String, String)>,
    /// Whether [`Task::Trace`] applies.
    pub has_trace: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    Error,
    Warn,
    Info,
    /// A lower level, or none.
    #[default]
    Other,
}

impl Severity {
    pub const ALL: [Self; 4] = [Self::Error, Self::Warn, Self::Info, Self::Other];
}

/// Counts all matching lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LevelHistogram {
    pub interval_secs: u32,
    /// Oldest first. An incomplete response omits empty bars, because their count is unknown.
    pub bars: Vec<Bar>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bar {
    pub start: Micros,
    /// In the order of [`Severity::ALL`].
    pub counts: [u64; 4],
}

/// A field among the loaded lines. [`Task::TopValues`] counts all lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldSummary {
    pub name: String,
    pub is_numeric: bool,
    /// How many lines have it.
    pub lines: u64,
    pub distinct: u64,
    /// Up to five, most frequent first.
    pub top: Vec<ValueCount>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValueCount {
    pub value: String,
    pub count: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ValuesView {
    /// Most frequent first.
    pub values: Vec<ValueCount>,
    /// The matching lines, with or without the field.
    pub total: u64,
    /// The count of the values that are not listed.
    pub other: u64,
}

/// How many lines were examined. Numbers are estimates if that is less than all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampleSize {
    pub sampled: u64,
    pub total: u64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PatternsView {
    /// Significant changes first, led by new errors; without a baseline, the most frequent first.
    pub patterns: Vec<PatternRow>,
    pub sample: SampleSize,
    pub baseline: Option<(Window, SampleSize)>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PatternRow {
    pub id: String,
    /// The message, with `<*>` for values.
    pub template: String,
    pub severity: Severity,
    pub services: Vec<String>,
    /// The exception and top application frame of a stack trace; may be empty.
    pub exception: String,
    pub frame: String,
    pub current: Tally,
    /// If the count is zero and the days before were searched, `first` is the start of that search, and
    /// `last` is the time of the latest line that it found.
    pub baseline: Tally,
    /// `None` without a baseline.
    pub change: Option<Change>,
    /// The current rate divided by the baseline's, unless that is zero.
    pub ratio: Option<f64>,
    /// Counts in equal parts of the window.
    pub trend: Vec<u64>,
    pub example: String,
    /// Add these to the search to list the pattern's lines. Empty if no search finds just those.
    pub filters: Vec<Filter>,
}

impl PatternRow {
    /// Whether no earlier line is known, but there are too few to call the change significant.
    pub fn is_rare_and_new(&self) -> bool {
        self.change == Some(Change::Rare) && self.is_absent_from_baseline() && !self.has_returned()
    }

    /// Whether it is certain that the baseline has no such line.
    pub fn is_absent_from_baseline(&self) -> bool {
        self.change.is_some() && self.baseline.count == 0 && !self.baseline.is_estimate
    }

    /// Whether the baseline lacks it, but the days before have it.
    pub fn has_returned(&self) -> bool {
        self.is_absent_from_baseline() && self.baseline.last.is_some()
    }

    /// Qualifies a pattern that the baseline lacks, unless the [week](NEW_AFTER_SECS) before lacks it too.
    pub fn describe_history(&self) -> Option<String> {
        let began = self.current.first.filter(|_| self.is_absent_from_baseline())?;
        let format_since = |at: Micros| format_duration(began.0.saturating_sub(at.0));
        if let Some(last) = self.baseline.last {
            return Some(format!("also logged {} earlier", format_since(last)));
        }
        let Some(since) = self.baseline.first else {
            return Some("earlier days not searched".to_owned());
        };
        (since.plus_secs(NEW_AFTER_SECS) > began)
            .then(|| format!("compared with only the {} before", format_since(since)))
    }
}

/// A pattern's lines in one window. If the count is an estimate, so are the times. The first line of
/// a new pattern may be before the window.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    pub count: u64,
    pub is_estimate: bool,
    pub first: Option<Micros>,
    pub last: Option<Micros>,
}

impl Tally {
    /// Such as `1,204`, or `~1,200` for an estimate.
    pub fn format_count(self) -> String {
        let mark = if self.is_estimate { "~" } else { "" };
        format!("{mark}{}", evidence::display::format_grouped(self.count))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    /// No line of the baseline has it.
    New,
    /// The baseline's sample lacks it, but the source has not confirmed that.
    PossiblyNew,
    Grown,
    Gone,
    /// The window's sample lacks it, but the source has not confirmed that.
    PossiblyGone,
    Shrunk,
    Unchanged,
    /// There are too few lines to tell.
    Rare,
}

impl Change {
    pub fn is_significant(self) -> bool {
        !matches!(self, Self::Unchanged | Self::Rare)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FieldsView {
    /// The largest difference first.
    pub differences: Vec<FieldDifference>,
    /// Names the two sides, such as `duration_ms ≥ 840` and `Other lines`.
    pub selection_label: String,
    pub others_label: String,
    pub selection: SampleSize,
    pub others: SampleSize,
    /// Set if the others are the lines of another window.
    pub baseline: Option<Window>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FieldDifference {
    pub value: FieldValue,
    /// Values that occur in nearly the same lines.
    pub equivalent: Vec<FieldValue>,
    /// Values that nearly all selected lines with this value have, but most other lines lack.
    pub shared: Vec<FieldValue>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FieldValue {
    pub filter: Filter,
    /// From 0 to 1.
    pub selection_share: f64,
    pub others_share: f64,
}
