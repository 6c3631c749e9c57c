//! Builds and edits queries.

use super::QuerySpec;
use super::stored::MARK;

impl QuerySpec {
    /// PromQL over the window, in a single request.
    pub fn promql_range(text: impl Into<String>, step_secs: u32) -> Self {
        Self::PromqlRange { text: text.into(), step_secs, piece_secs: None }
    }

    /// PromQL at the end of the window.
    pub fn promql_instant(text: impl Into<String>) -> Self {
        Self::PromqlInstant { text: text.into() }
    }

    /// A body for `_search`. If `time_field` is empty, the window is not applied.
    pub fn dsl(
        index: impl Into<String>,
        text: impl Into<String>,
        time_field: impl Into<String>,
    ) -> Self {
        Self::QueryDsl { index: index.into(), text: text.into(), time_field: time_field.into() }
    }

    /// A Lucene query string that lists the oldest `size` matches.
    pub fn lucene(
        index: impl Into<String>,
        text: impl Into<String>,
        time_field: impl Into<String>,
        size: u32,
    ) -> Self {
        Self::QueryString {
            index: index.into(),
            text: text.into(),
            time_field: time_field.into(),
            size,
        }
    }

    /// ES|QL. If `time_field` is empty, the window is not applied.
    pub fn esql(text: impl Into<String>, time_field: &str) -> Self {
        // A leading line break would be read back as a packed statement, so it is trimmed.
        Self::Esql { text: text.into(), time_field: time_field.trim_start_matches(MARK).to_owned() }
    }

    /// The same query with another [text](Self::text).
    #[must_use]
    pub fn with_text(mut self, new_text: String) -> Self {
        let text = match &mut self {
            Self::PromqlRange { text, .. }
            | Self::PromqlInstant { text }
            | Self::QueryDsl { text, .. }
            | Self::QueryString { text, .. }
            | Self::Esql { text, .. } => text,
            Self::Statement(statement) => &mut statement.text,
        };
        *text = new_text;
        self
    }

    /// The same search with another [time field](Self::time_field). Other queries are unchanged.
    #[must_use]
    pub fn with_time_field(self, time_field: &str) -> Self {
        match self {
            Self::QueryDsl { index, text, .. } => Self::dsl(index, text, time_field),
            Self::QueryString { index, text, size, .. } => {
                Self::lucene(index, text, time_field, size)
            }
            Self::Esql { text, .. } => Self::esql(text, time_field),
            Self::PromqlRange { .. } | Self::PromqlInstant { .. } | Self::Statement(_) => self,
        }
    }

    /// The same range query with another step. Other queries are unchanged.
    #[must_use]
    pub fn with_step(mut self, secs: u32) -> Self {
        if let Self::PromqlRange { step_secs, .. } = &mut self {
            *step_secs = secs;
        }
        self
    }

    /// The same range query in requests of at most `secs` seconds, or in a single one for `None`.
    /// Other queries are unchanged.
    #[must_use]
    pub fn with_pieces(mut self, secs: Option<u32>) -> Self {
        if let Self::PromqlRange { piece_secs, .. } = &mut self {
            *piece_secs = secs;
        }
        self
    }
}
