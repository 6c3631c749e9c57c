//! Recorded responses that replace a live source in the demo and in tests.
//!
//! A recording is a JSON Lines file: the format version, then one line per source, then one per
//! response. Only queries that match a recorded one are answered.

mod nearest;
mod record;

pub use record::{RecordError, RecordingStats, record};

#[doc(hidden)]
pub use crate::compat::recording::*;

use evidence::query::{Ask, Query, SourceKind};
use evidence::reading::Reading;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

const FORMAT: u32 = 1;

#[derive(Debug)]
pub struct Recording {
    sources: Vec<RecordedSource>,
    answers: Vec<RecordedAnswer>,
    /// Maps source name and query fingerprint to an index in `answers`.
    by_query: HashMap<(String, String), usize>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedSource {
    pub name: String,
    pub kind: SourceKind,
    /// Product and version at recording time; empty if unknown.
    pub build: String,
    /// The default index for searches; may be empty.
    pub index: String,
    /// The date field that time windows filter on; may be empty.
    pub time_field: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedAnswer {
    pub source: String,
    pub query: Query,
    pub recorded_at: Micros,
    /// The original time from sending to the last byte.
    pub took_us: i64,
    pub status: u16,
    pub media_type: String,
    /// The unmodified response body.
    pub body: String,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
enum Line {
    Recording { format: u32 },
    Source(RecordedSource),
    Answer(RecordedAnswer),
}

/// An invalid recording. Line numbers are 1-based.
#[derive(Debug, thiserror::Error)]
pub enum RecordingError {
    #[error("line {line} of the recording is invalid; record it again")]
    Line {
        line: usize,
        #[source]
        source: serde_json::Error,
    },
    #[error(
        "the first line is not {{\"is\":\"recording\",\"format\":{FORMAT}}}; the file is not a recording, or needs a newer version"
    )]
    Format,
    #[error("line {line} refers to source \"{name}\", which no earlier line declares")]
    UnknownSource { line: usize, name: String },
}

impl Recording {
    /// Parses a recording.
    ///
    /// # Errors
    /// [`RecordingError`] for the first invalid line.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, RecordingError> {
        let mut recording =
            Self { sources: Vec::new(), answers: Vec::new(), by_query: HashMap::new() };
        let mut has_format = false;
        for (index, text) in
            bytes.split(|byte| *byte == b'\n').enumerate().filter(|(_, text)| !text.is_empty())
        {
            let line = index + 1;
            match serde_json::from_slice(text) {
                Ok(Line::Recording { format: FORMAT }) => has_format = true,
                _ if !has_format => return Err(RecordingError::Format),
                Ok(Line::Recording { .. }) => return Err(RecordingError::Format),
                Ok(Line::Source(source)) => recording.sources.push(source),
                Ok(Line::Answer(answer))
                    if !recording.sources.iter().any(|source| source.name == answer.source) =>
                {
                    return Err(RecordingError::UnknownSource { line, name: answer.source });
                }
                Ok(Line::Answer(answer)) => recording.push(answer),
                Err(source) => return Err(RecordingError::Line { line, source }),
            }
        }
        if has_format { Ok(recording) } else { Err(RecordingError::Format) }
    }

    pub fn sources(&self) -> &[RecordedSource] {
        &self.sources
    }

    /// In recording order.
    pub fn answers(&self) -> &[RecordedAnswer] {
        &self.answers
    }

    /// Finds the response to a query, normalizing whitespace outside quotes.
    pub fn find(&self, source: &str, query: &Query) -> Option<&RecordedAnswer> {
        self.by_query
            .get(&(source.to_owned(), fingerprint(query)))
            .and_then(|index| self.answers.get(*index))
    }

    /// Builds the failure for an unrecorded query, listing the most similar recorded ones.
    pub fn not_recorded(&self, source: &str, query: &Query) -> Reading {
        let candidates: Vec<&Query> = self
            .answers
            .iter()
            .filter(|answer| answer.source == source)
            .map(|answer| &answer.query)
            .collect();
        let nearest = nearest::describe(&candidates, query);
        Reading::failed(
            "not_recorded",
            "the recording does not contain this query",
            format!(
                "{source} is a recording of {} queries. The nearest: {nearest}.",
                candidates.len()
            ),
            "Run one of these with the same text, window and step, or configure a real source.",
        )
    }

    fn push(&mut self, answer: RecordedAnswer) {
        // If a query was recorded twice, the later response wins.
        self.by_query
            .insert((answer.source.clone(), fingerprint(&answer.query)), self.answers.len());
        self.answers.push(answer);
    }
}

/// Normalizes a query into a lookup key.
fn fingerprint(query: &Query) -> String {
    let mut query = query.clone();
    if let Ask::PromqlInstant { .. } = query.ask {
        // An instant query ignores the start of its window.
        query.window.start = query.window.end;
    }
    match &mut query.ask {
        Ask::PromqlRange { text, .. }
        | Ask::PromqlInstant { text }
        | Ask::QueryString { text, .. }
        | Ask::Esql { text, .. } => {
            *text = normalize_whitespace(text);
        }
        Ask::QueryDsl { text, .. } => {
            *text = serde_json::from_str::<serde_json::Value>(text)
                .map_or_else(|_| normalize_whitespace(text), |body| body.to_string());
        }
    }
    serde_json::json!(query).to_string()
}

/// Trims the text and collapses whitespace outside quotes.
fn normalize_whitespace(text: &str) -> String {
    let mut normalized = String::with_capacity(text.len());
    let mut quote = None;
    let mut escaped = false;
    for char in text.trim().chars() {
        match quote {
            None if char.is_whitespace() => {
                if !normalized.ends_with(' ') {
                    normalized.push(' ');
                }
                continue;
            }
            None if matches!(char, '"' | '\'' | '`') => quote = Some(char),
            Some(open) if char == open && !escaped => quote = None,
            _ => {}
        }
        escaped = char == '\\' && !escaped;
        normalized.push(char);
    }
    normalized
}
