//! Query validation. A query is never modified silently: it passes or is rejected with
//! alternatives.

use crate::config::SourceConfig;
use evidence::dsl::{self, DslError};
use evidence::promql;
use evidence::query::{Ask, MAX_PIECES, Query};
use evidence::reading::Reason;
use evidence::time::{Window, default_step, duration_text};
use serde::{Deserialize, Serialize};

const MAX_TEXT_BYTES: usize = 65_536;

/// A query rejected before sending. It does not become evidence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotSent {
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

impl NotSent {
    pub(super) fn new(code: &str, what: impl Into<String>, detail: impl Into<String>, todo: impl Into<String>) -> Self {
        Self { reason: Reason { code: code.into(), what: what.into(), detail: detail.into(), todo: todo.into() }, offers: Vec::new() }
    }
}

/// Checks language, size, syntax and limits, in that order.
pub(super) fn check(source: &SourceConfig, query: &Query) -> Result<(), NotSent> {
    let (ask, window) = (&query.ask, query.window);
    if ask.source_kind() != source.kind {
        return Err(NotSent::new(
            "wrong_language",
            format!("{} does not take {}", source.name, ask.language()),
            "",
            "Choose a source of the other kind, or write the query in this one's language.",
        ));
    }
    if ask.text().len() > MAX_TEXT_BYTES {
        let what = format!("the query has {} bytes; at most {MAX_TEXT_BYTES} are sent", ask.text().len());
        return Err(NotSent::new("text_too_long", what, "", "Shorten the query."));
    }
    if window.start > window.end {
        let what = "the window ends before it starts";
        let detail = format!("{} to {}", window.start.rfc3339(), window.end.rfc3339());
        return Err(NotSent::new("window", what, detail, "Exchange its two ends."));
    }
    check_syntax(source, query)?;
    check_window_applies(source, query)?;
    if let Ask::PromqlRange { step_secs: 0, .. } = ask {
        return Err(NotSent::new("step", "the step is 0 s", "", "Choose a step of at least 1 s."));
    }
    let pieces = query.pieces();
    if pieces.len() > MAX_PIECES {
        let what = format!("the query would be asked in more than {MAX_PIECES} pieces");
        return Err(NotSent::new("too_many_pieces", what, "", "Choose longer pieces, a coarser step or a shorter window."));
    }
    // Limits apply per request, and the first piece is the longest.
    let sent = pieces.first().map_or(window, |piece| piece.window);
    if let Some(hours) = source.policy.max_window_hours
        && sent.secs() > i64::from(hours) * 3_600
    {
        let what = format!("the window is {} long; {} takes at most {hours} h", length(sent), source.name);
        let mut refusal = NotSent::new("window_too_long", what, "", "Ask for a shorter window, or in pieces.");
        refusal.offers = in_pieces(query, longest_piece(source, query));
        return Err(refusal);
    }
    check_points(source, query, sent)
}

/// A search without a time field scans all data, which a source with limits does not allow.
fn check_window_applies(source: &SourceConfig, query: &Query) -> Result<(), NotSent> {
    let mut within = query.clone();
    let (Ask::QueryDsl { time_field, .. } | Ask::QueryString { time_field, .. } | Ask::Esql { time_field, .. }) = &mut within.ask else {
        return Ok(());
    };
    let is_limited = source.policy.stressed || source.policy.max_window_hours.is_some();
    if !time_field.is_empty() || source.time_field.is_empty() || !is_limited {
        return Ok(());
    }
    time_field.clone_from(&source.time_field);
    let what = format!("the window would not be applied; {} takes only searches with one", source.name);
    let mut refusal = NotSent::new("no_window", what, "", "Ask within the window, by the time field of the source.");
    refusal.offers.push(Offer { words: format!("the same within the window, by {}", source.time_field), query: within });
    Err(refusal)
}

fn check_syntax(source: &SourceConfig, query: &Query) -> Result<(), NotSent> {
    match &query.ask {
        Ask::PromqlRange { text, .. } | Ask::PromqlInstant { text } if source.check_syntax => promql::check(text).map_err(|error| {
            let position = error.position.map_or_else(String::new, |bytes| format!("position {}", characters_before(text, bytes) + 1));
            NotSent::new("syntax", error.to_string(), position, "Correct the query. Nothing was sent.")
        }),
        Ask::PromqlRange { text, .. } | Ask::PromqlInstant { text } if text.trim().is_empty() => {
            Err(NotSent::new("syntax", "the query is empty", "", "Write a query. Nothing was sent."))
        }
        Ask::PromqlRange { .. } | Ask::PromqlInstant { .. } => Ok(()),
        search => dsl::build_search(search, query.window).map(drop).map_err(|error| {
            let detail = match &error {
                DslError::Syntax { line, column, .. } => format!("line {line}, column {column}"),
                DslError::NotAnObject | DslError::Index(_) | DslError::WrongLanguage(_) => String::new(),
            };
            let code = if matches!(error, DslError::Index(_)) { "index" } else { "syntax" };
            NotSent::new(code, error.to_string(), detail, "Correct the query. Nothing was sent.")
        }),
    }
}

/// `sent` is the longest window of a single request.
fn check_points(source: &SourceConfig, query: &Query, sent: Window) -> Result<(), NotSent> {
    let Ask::PromqlRange { text, step_secs, .. } = &query.ask else { return Ok(()) };
    let (window, max_points, step_secs) = (query.window, source.policy.max_points, *step_secs);
    let points = count_points(sent, step_secs);
    if points <= i64::from(max_points) {
        return Ok(());
    }
    let what = format!("a step of {step_secs} s makes {points} points a series; {} takes at most {max_points}", source.name);
    let mut refusal = NotSent::new("too_many_points", what, "", "Choose a coarser step, or ask in pieces.");
    let coarser = default_step(window, max_points);
    if count_points(window, coarser) <= i64::from(max_points) {
        let step = u32::try_from(count_points(window, coarser)).unwrap_or(max_points);
        refusal.offers.push(Offer {
            words: format!("the whole window with a step of {}: {step} points a series", duration_text(coarser)),
            query: Query { ask: Ask::PromqlRange { text: text.to_owned(), step_secs: coarser, piece_secs: None }, window },
        });
    }
    refusal.offers.extend(in_pieces(query, longest_piece(source, query)));
    Err(refusal)
}

/// The longest allowed window of a single request, in seconds.
fn longest_piece(source: &SourceConfig, query: &Query) -> i64 {
    let by_window = source.policy.max_window_hours.map_or(i64::MAX, |hours| i64::from(hours) * 3_600);
    let by_points = match &query.ask {
        Ask::PromqlRange { step_secs, .. } => i64::from(source.policy.max_points.saturating_sub(1)) * i64::from(*step_secs),
        _ => i64::MAX,
    };
    by_window.min(by_points)
}

/// Points per series, including both ends of the window.
fn count_points(window: Window, step_secs: u32) -> i64 {
    window.secs() / i64::from(step_secs.max(1)) + 1
}

fn in_pieces(query: &Query, piece_secs: i64) -> Vec<Offer> {
    if let Ask::PromqlRange { text, step_secs, .. } = &query.ask {
        let piece = u32::try_from(piece_secs).unwrap_or(u32::MAX);
        let ask = Ask::PromqlRange { text: text.clone(), step_secs: *step_secs, piece_secs: Some(piece) };
        let query = Query { ask, window: query.window };
        let count = query.pieces().len();
        let words = format!("the whole window in {count} pieces of {}, one after the other, as one record", duration_text(piece));
        return if count > MAX_PIECES { Vec::new() } else { vec![Offer { words, query }] };
    }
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
        words: format!("part {} of {count}: {} to {} UTC", index + 1, window.start.day_time(), window.end.day_time()),
        query: Query { ask: query.ask.clone(), window },
    };
    windows.into_iter().enumerate().map(offer).collect()
}

fn length(window: Window) -> String {
    duration_text(u32::try_from(window.secs()).unwrap_or(u32::MAX))
}

/// Converts the parser's byte offset to a character offset.
fn characters_before(text: &str, bytes: usize) -> usize {
    text.char_indices().take_while(|(at, _)| *at < bytes).count()
}
