//! SQL over stored evidence.

use ledger::id::{EvidenceId, StreamKey};
use serde::{Deserialize, Serialize};

/// A calculation to run and record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewCalculation {
    /// Receives the result. The inputs can be in any stream.
    pub stream: StreamKey,
    pub formula: Formula,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Formula {
    Sql(String),
    /// Compares two results for each value of a label that they share. By default, that is the
    /// label with the most values in common.
    Comparison {
        inputs: [EvidenceId; 2],
        label: Option<String>,
        statistic: Statistic,
    },
    /// Repeats a calculation.
    Rerun(EvidenceId),
}

/// Reduces the values that share a label to one number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Statistic {
    #[default]
    Mean,
    Median,
    Max,
    Sum,
}

impl Statistic {
    pub const ALL: [Self; 4] = [Self::Mean, Self::Median, Self::Max, Self::Sum];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Mean => "mean",
            Self::Median => "median",
            Self::Max => "max",
            Self::Sum => "sum",
        }
    }
}

/// What some evidence offers to a calculation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Catalog {
    pub tables: Vec<TableSchema>,
    pub examples: Vec<Example>,
    /// The labels by which two tables can be compared, best first.
    pub shared_labels: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableSchema {
    pub evidence: EvidenceId,
    /// Such as `E_7`.
    pub name: String,
    pub rows: u64,
    /// Each name as SQL needs it, and its type.
    pub columns: Vec<(String, ColumnType)>,
    /// What the table lacks.
    pub gaps: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ColumnType {
    Integer,
    Real,
    Text,
    /// RFC 3339 text in UTC.
    Time,
}

impl ColumnType {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Integer => "integer",
            Self::Real => "real",
            Self::Text => "text",
            Self::Time => "time",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Example {
    pub title: String,
    pub sql: String,
}
