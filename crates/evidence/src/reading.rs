//! The parsed, source-independent form of a response, and what is derived from it: its summary, the
//! changes in its series, and fewer points for a chart.

mod build;
mod changes;
mod course;
mod export;
mod headline;
pub mod onset;
mod outcome;
mod range;
pub mod reduce;
mod rounding;
mod sentence;
mod shift;
mod summary;

#[cfg(feature = "readers")]
pub(crate) use changes::is_counter_name;
pub use changes::{rank_changes, rank_changes_with};
pub use course::{Course, Step};
pub use shift::{Shift, ShiftKind};
pub use summary::MAX_SUMMARY_BYTES;

use crate::time::{Micros, Window};
use crate::values::number::Number;
use serde::{Deserialize, Serialize};

/// Recorded in every summary. Stored summaries are not recomputed when the readers change.
/// From version 2 on, a result was read within the [current limits](crate::formats::limits::SizeLimits).
pub const READER_VERSION: u16 = 2;

/// The classification of a response. Confirming a zero requires a control query, which is outside
/// this crate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// At least one number, line or row that is not zero.
    Value,
    /// The source returned numbers, and all of them are zero.
    Zero,
    /// The query succeeded and matched nothing.
    NoData,
    /// The query failed: the source was unavailable, rejected it or sent an unexpected response.
    CouldNotAsk,
}

/// Why a query failed, and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reason {
    /// A stable, machine-readable code such as `no_such_index` or `not_prometheus`.
    pub code: String,
    /// A short phrase that summarizes the failure.
    pub what: String,
    /// The source's error message or other supporting detail; may be empty.
    pub detail: String,
    /// A hint that suggests the next step.
    pub todo: String,
}

/// A result summarized as one number or phrase.
///
/// For series, see [`Headline::of_series`] and [`Reading::describe_change`]. Documents are counted (`389` `hits`, or `10000`
/// `hits or more` for a lower bound). A single-value aggregation shows its value, with its name as
/// the unit. A failed query shows the failure summary, and an empty result states what was not
/// found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Headline {
    /// A number as the source sent it, a short phrase, or the sentence of a [`Course`].
    pub text: String,
    /// For example `ms`, `requests` or `hits or more`; empty if unknown.
    pub unit: String,
}

/// A warning or informational message about a response.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    pub level: RemarkLevel,
    pub text: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RemarkLevel {
    /// The response may be partial or wrong.
    Warning,
    /// A hint, which may be a false positive.
    Info,
}

/// A parsed response: its outcome, completeness and data.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reading {
    pub outcome: Outcome,
    /// Present if and only if the query failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Reason>,
    pub headline: Headline,
    /// Describes each missing part, such as failed shards. Non-empty for a partial response.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<String>,
    /// The remainder of the window, if a split query stopped early.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unanswered: Option<Window>,
    /// Describes how the result was truncated, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub truncated: Option<String>,
    /// The source's warnings and infos.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Remark>,
    pub data: Data,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(tag = "shape", rename_all = "snake_case")]
pub enum Data {
    #[default]
    Nothing,
    /// Time series (a matrix), or one point each (a vector, a scalar).
    Series {
        /// The series in the source's order.
        series: Vec<Series>,
    },
    /// Rows and columns: aggregations of any nesting, ES|QL, `_cat`, metadata, targets.
    Table(Table),
    /// A count and nothing else.
    Total(Total),
    /// Documents, read as lines.
    Lines {
        /// The total number of matches reported by the source.
        total: Total,
        /// The returned documents, in response order.
        lines: Vec<Line>,
    },
    /// A list of names: label values, series names.
    Names {
        /// The names in the source's order.
        names: Vec<String>,
    },
    /// A PromQL string result.
    Text { text: String },
}

/// One time series.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Series {
    /// Label names and values in the source's order; `__name__` first where given.
    pub labels: Vec<(String, String)>,
    pub outcome: Outcome,
    /// The points in time order. Gaps have no placeholder.
    pub points: Vec<Point>,
    /// The number of native histogram samples, which are counted but not parsed.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub histograms: u64,
}

/// One sample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Point {
    pub at: Micros,
    /// May be NaN or infinite.
    pub value: Number,
}

/// A table whose cells keep the source's text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    /// Column names, for aggregations a path such as `by_api > p > 99.0`.
    pub columns: Vec<Column>,
    /// Rows; each has as many cells as there are columns.
    pub rows: Vec<Vec<Cell>>,
    /// The number of documents aggregated, if the source reports it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total: Option<Total>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Column {
    pub name: String,
    pub role: ColumnRole,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ColumnRole {
    /// Identifies the row, such as a bucket key or an index name.
    Key,
    /// Counts documents.
    Count,
    /// A measured value.
    Value,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", content = "of", rename_all = "snake_case")]
pub enum Cell {
    Number(Number),
    Text(String),
    Time(Micros),
    /// A missing value (JSON null), which is distinct from zero.
    None,
}

/// The number of matching documents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", content = "of", rename_all = "snake_case")]
pub enum Total {
    Exact(u64),
    /// A lower bound: the source stopped counting.
    AtLeast(u64),
    /// The source did not report a total.
    Unknown,
}

/// One document.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line {
    /// The 1-based position in the response: `E-28:4` cites the fourth line.
    pub index: u32,
    /// The timestamp, if the document has a recognized date field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<Micros>,
    /// The message field, or a listing of the fields if there is none.
    pub message: String,
    /// Further fields, flattened with dots, in the document's order.
    pub fields: Vec<(String, String)>,
    /// Index and id of the document at the source.
    pub origin: (String, String),
}

/// The part of a reading that is stored in the ledger: at most 8 KiB of JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    pub outcome: Outcome,
    /// Present if and only if the query failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Reason>,
    pub headline: Headline,
    /// Describes each missing part. Non-empty for a partial response.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<String>,
    /// Describes how the result was truncated, if it was.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub truncated: Option<String>,
    /// The first few warnings and infos.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub remarks: Vec<Remark>,
    /// A one-sentence text alternative to the chart.
    pub sentence: String,
    /// The number of series.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub series: u64,
    /// The number of points, rows or lines.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub items: u64,
    /// The [`READER_VERSION`] that produced this summary.
    pub reader: u16,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}
