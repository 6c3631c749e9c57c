//! Query validation. A query is never modified silently: it passes or is rejected with
//! alternatives.

use crate::config::SourceConfig;
use crate::connectors::find_for_query;
use evidence::query::{MAX_PIECES, Query};
use evidence::reading::Reason;
use evidence::time::{Window, duration_text};
use serde::{Deserialize, Serialize};

const MAX_TEXT_BYTES: usize = 65_536;

/// A query rejected before sending. It does not become evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueryRejection {
    pub reason: Reason,
    /// Acceptable alternatives, best first.
    pub offers: Vec<Offer>,
}

/// An alternative to a rejected query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Offer {
    /// Describes how it differs from the rejected query.
    pub words: String,
    pub query: Query,
}

impl QueryRejection {
    /// See [`Reason`] for the meaning of the arguments.
    pub fn new(
        code: &str,
        what: impl Into<String>,
        detail: impl Into<String>,
        hint: impl Into<String>,
    ) -> Self {
        Self {
            reason: Reason {
                code: code.into(),
                what: what.into(),
                detail: detail.into(),
                todo: hint.into(),
            },
            offers: Vec::new(),
        }
    }
}

/// Checks language, size, syntax and limits, in that order.
pub(super) fn check(source: &SourceConfig, query: &Query) -> Result<(), QueryRejection> {
    let (spec, window) = (&query.ask, query.window);
    if !source.descriptor.accepts(spec) {
        return Err(QueryRejection::new(
            "wrong_language",
            format!("{} does not support {}", source.name, spec.language_name()),
            "",
            "Choose a source of the other kind, or write the query in this one's language.",
        ));
    }
    if spec.text().len() > MAX_TEXT_BYTES {
        let what =
            format!("the query has {} bytes; the limit is {MAX_TEXT_BYTES}", spec.text().len());
        return Err(QueryRejection::new("text_too_long", what, "", "Shorten the query."));
    }
    if window.start > window.end {
        let what = "the window ends before it starts";
        let detail = format!("{} to {}", window.start.rfc3339(), window.end.rfc3339());
        return Err(QueryRejection::new("window", what, detail, "Swap the start and the end."));
    }
    let connector = find_for_query(spec);
    connector.validate(source, query)?;
    let pieces = query.pieces();
    if pieces.len() > MAX_PIECES {
        let what = format!("the query would be split into more than {MAX_PIECES} pieces");
        return Err(QueryRejection::new(
            "too_many_pieces",
            what,
            "",
            "Choose longer pieces, a coarser step or a shorter window.",
        ));
    }
    // Limits apply per request, and the first piece is the longest.
    let sent = pieces.first().map_or(window, |piece| piece.window);
    if let Some(hours) = source.policy.max_window_hours
        && !spec.is_timeless()
        && sent.secs() > i64::from(hours) * 3_600
    {
        let what = format!(
            "the window is {} long; {} allows at most {hours} h",
            format_length(sent),
            source.name
        );
        let mut refusal = QueryRejection::new(
            "window_too_long",
            what,
            "",
            "Choose a shorter window, or split the query.",
        );
        refusal.offers = connector.suggest_split(source, query);
        return Err(refusal);
    }
    connector.check_result_size(source, query, sent)
}

pub(super) fn max_window_secs(source: &SourceConfig) -> i64 {
    source.policy.max_window_hours.map_or(i64::MAX, |hours| i64::from(hours) * 3_600)
}

/// Suggests one query per consecutive window. Empty if there would be more than [`MAX_PIECES`].
pub(super) fn split_window(query: &Query, piece_secs: i64) -> Vec<Offer> {
    let mut windows = Vec::new();
    let mut start = query.window.start;
    while start < query.window.end && windows.len() <= MAX_PIECES {
        let end = start.plus_secs(piece_secs).min(query.window.end);
        windows.push(Window { start, end });
        start = end;
    }
    if windows.len() > MAX_PIECES {
        return Vec::new();
    }
    let count = windows.len();
    let offer = |(index, window): (usize, Window)| Offer {
        words: format!(
            "part {} of {count}: {} to {} UTC",
            index + 1,
            window.start.day_time(),
            window.end.day_time()
        ),
        query: Query { ask: query.ask.clone(), window },
    };
    windows.into_iter().enumerate().map(offer).collect()
}

fn format_length(window: Window) -> String {
    duration_text(u32::try_from(window.secs()).unwrap_or(u32::MAX))
}
