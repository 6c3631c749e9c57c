//! A source query: its text, absolute time window and step.

mod statement;

pub use statement::{SCAN, Statement};

use crate::time::Window;
use serde::{Deserialize, Serialize};

/// The stored kind of a source. Ask its [`Descriptor`](crate::connector::Descriptor) what it can do.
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
    pub ask: Ask,
    pub window: Window,
}

/// The query text and its parameters, by language. Any other language is a [`Statement`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ask {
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
        /// The JSON body as written.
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
    /// ES|QL, if the source supports it. Also carries a [`Statement`], so ask [`Ask::is_esql`].
    Esql {
        text: String,
        /// The date field to filter by the window. If empty, no filter is added.
        time_field: String,
    },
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
        let Ask::PromqlRange { text, step_secs, piece_secs: Some(piece_secs) } = &self.ask else {
            return vec![self.clone()];
        };
        let step = i64::from((*step_secs).max(1));
        let length = i64::from(*piece_secs) / step * step;
        let mut pieces = Vec::new();
        let mut start = self.window.start;
        while start <= self.window.end && pieces.len() <= MAX_PIECES {
            let end = start.plus_secs(length).min(self.window.end);
            let ask =
                Ask::PromqlRange { text: text.clone(), step_secs: *step_secs, piece_secs: None };
            pieces.push(Self { ask, window: Window { start, end } });
            start = start.plus_secs(length + step);
        }
        pieces
    }
}

impl Ask {
    /// The query text as the user entered it.
    pub fn text(&self) -> &str {
        match self {
            Self::PromqlRange { text, .. }
            | Self::PromqlInstant { text }
            | Self::QueryDsl { text, .. }
            | Self::QueryString { text, .. }
            | Self::Esql { text, .. } => text,
        }
    }

    /// The index or pattern of a search, where it is not part of the text.
    pub fn index(&self) -> Option<&str> {
        match self {
            Self::QueryDsl { index, .. } | Self::QueryString { index, .. } => Some(index),
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } | Self::Esql { .. } => None,
        }
    }

    /// The display name of the query language.
    pub fn language(&self) -> &'static str {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => "PromQL",
            Self::QueryDsl { .. } if self.kql().is_some() => "KQL",
            Self::QueryDsl { .. } => "Query DSL",
            Self::QueryString { .. } => "query string",
            Self::Esql { .. } if !self.is_esql() => "a custom language",
            Self::Esql { .. } => "ES|QL",
        }
    }

    /// The kind of source that accepts this query.
    pub fn source_kind(&self) -> SourceKind {
        match self {
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } => SourceKind::Prometheus,
            Self::QueryDsl { .. } | Self::QueryString { .. } | Self::Esql { .. } => {
                SourceKind::Search
            }
        }
    }
}
