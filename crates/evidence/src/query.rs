//! A source query: its text, absolute time window and step.
//!
//! Build a [`QuerySpec`] with a constructor, such as [`QuerySpec::promql_range`], or from a
//! [`Statement`].

pub mod calculation;
pub mod code;
pub mod connector;
mod constructors;
#[cfg(feature = "readers")]
pub mod dsl;
pub mod explore;
pub mod hints;
pub mod kql;
pub mod mcp;
pub mod pattern;
#[cfg(feature = "readers")]
pub mod promql;
#[cfg(feature = "readers")]
pub mod request;
pub mod scanner;
pub(crate) mod shape;
mod statement;
mod stored;
pub(crate) mod title;
pub mod variables;
pub mod zero_fill;

pub use crate::query::title::{
    MetricDescription, MetricUse, PLACEMENT_LABEL, Statistic, THROTTLING_LABEL, query_title,
    title_described_query, title_line, title_line_with,
};
pub use statement::{SCAN, SettingError, Statement};

use crate::time::Window;
use serde::{Deserialize, Serialize};

/// A kind of source with built-in languages. Any source has a [`Descriptor`](connector::Descriptor).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SourceKind {
    /// Prometheus or a compatible server: Thanos, Mimir, VictoriaMetrics.
    Prometheus,
    /// Elasticsearch 7 to 9 and OpenSearch.
    Search,
}

/// A fully specified, repeatable query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// The query text and its language-specific parameters.
    pub ask: QuerySpec,
    pub window: Window,
}

/// The query text and its parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuerySpec {
    /// PromQL over the window, one point every `step_secs` (`/api/v1/query_range`).
    PromqlRange {
        text: String,
        /// Seconds between points, at least 1.
        step_secs: u32,
        /// Splits the window into consecutive requests of at most this many seconds. `None` sends a
        /// single request.
        piece_secs: Option<u32>,
    },
    /// PromQL at the end of the window (`/api/v1/query`).
    PromqlInstant { text: String },
    /// A Query DSL body for `_search`. The window is added as a filter on `time_field`, unless that
    /// is empty.
    QueryDsl {
        /// Index, alias, list or pattern.
        index: String,
        /// The JSON body. It also has the keys that record its origin in [KQL](kql) or in the
        /// [log explorer](explore), which are removed before it is sent.
        text: String,
        /// The date field to filter by the window. If empty, the body is sent unchanged.
        time_field: String,
    },
    /// A query string search that returns matching documents.
    QueryString {
        /// Index, alias, list or pattern.
        index: String,
        /// Lucene query string syntax.
        text: String,
        /// The date field the window is applied to.
        time_field: String,
        /// The number of documents to return, oldest first. Zero returns only the count.
        size: u32,
    },
    /// An ES|QL query.
    Esql {
        text: String,
        /// The date field to filter by the window. If empty, no filter is added.
        time_field: String,
    },
    /// Any other language, such as git, a search of traces, a scan or a calculation.
    Statement(Box<Statement>),
}

/// The longest query text that can be recorded, in characters.
pub const MAX_QUERY_CHARS: usize = 16_000;

/// The maximum number of requests that a query can be split into.
pub const MAX_PIECES: usize = 12;

impl Query {
    /// Returns the requests to send, in order: a single one unless `piece_secs` is set.
    ///
    /// Each piece starts one step after the previous one ends, so every point is evaluated exactly
    /// once. At most [`MAX_PIECES`] + 1 pieces are returned, which lets callers detect an exceeded
    /// limit.
    pub fn pieces(&self) -> Vec<Self> {
        let QuerySpec::PromqlRange { ref text, step_secs, piece_secs: Some(piece_secs) } = self.ask
        else {
            return vec![self.clone()];
        };
        let step = i64::from(step_secs.max(1));
        let length = i64::from(piece_secs) / step * step;
        let mut pieces = Vec::new();
        let mut start = self.window.start;
        while start <= self.window.end && pieces.len() <= MAX_PIECES {
            let end = start.plus_secs(length).min(self.window.end);
            let spec = QuerySpec::promql_range(text, step_secs);
            pieces.push(Self { ask: spec, window: Window { start, end } });
            start = start.plus_secs(length + step);
        }
        pieces
    }
}

impl QuerySpec {
    /// The query text as it is recorded.
    pub fn text(&self) -> &str {
        match self {
            Self::PromqlRange { text, .. }
            | Self::PromqlInstant { text }
            | Self::QueryDsl { text, .. }
            | Self::QueryString { text, .. }
            | Self::Esql { text, .. } => text,
            Self::Statement(statement) => &statement.text,
        }
    }

    pub fn is_promql(&self) -> bool {
        matches!(self, Self::PromqlRange { .. } | Self::PromqlInstant { .. })
    }

    /// Whether the query is PromQL over the window, with one point per step.
    pub fn is_range(&self) -> bool {
        self.step_secs().is_some()
    }

    /// Whether the query is PromQL at the end of the window.
    pub fn is_instant(&self) -> bool {
        matches!(self, Self::PromqlInstant { .. })
    }

    /// The step of a PromQL range query.
    pub fn step_secs(&self) -> Option<u32> {
        let Self::PromqlRange { step_secs, .. } = self else { return None };
        Some(*step_secs)
    }

    /// The index or pattern of a search, where it is not part of the text.
    pub fn index(&self) -> Option<&str> {
        match self {
            Self::QueryDsl { index, .. } | Self::QueryString { index, .. } => Some(index),
            _ => None,
        }
    }

    /// The display name of the query language.
    pub fn language(&self) -> &'static str {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => "PromQL",
            Self::QueryDsl { .. } if self.kql().is_some() => "KQL",
            Self::QueryDsl { .. } => "Query DSL",
            Self::QueryString { .. } => "query string",
            Self::Esql { .. } => "ES|QL",
            Self::Statement(_) => "a custom language",
        }
    }

    /// The kind of source whose built-in language this is. `None` for a [`Statement`].
    pub fn source_kind(&self) -> Option<SourceKind> {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => Some(SourceKind::Prometheus),
            Self::QueryDsl { .. } | Self::QueryString { .. } | Self::Esql { .. } => {
                Some(SourceKind::Search)
            }
            Self::Statement(_) => None,
        }
    }
}
