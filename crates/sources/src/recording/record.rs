//! Creates a recording from live sources.

use super::{FORMAT, Line, RecordedAnswer, RecordedSource};
use crate::{QueryRejection, Sources};
use evidence::query::Query;
use evidence::reading::{Outcome, Reason};
use std::path::{Path, PathBuf};

/// The only failure worth recording, because the source reproduces it reliably.
const NO_SUCH_INDEX: &str = "no_such_index";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordingStats {
    pub answers: usize,
    pub size_bytes: usize,
}

/// `place` is the 1-based position of the query in the list.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    #[error("query {place} of {source_name} was not sent: {}. {}", refused.reason.what, refused.reason.todo)]
    NotSent { place: usize, source_name: String, refused: Box<QueryRejection> },
    /// A query failed.
    #[error("query {place} of {source_name} failed: {} ({}). {}", reason.what, reason.detail, reason.todo)]
    CouldNotAsk { place: usize, source_name: String, reason: Box<Reason> },
    #[error("the response to query {place} of {source_name} is not UTF-8 and cannot be recorded")]
    NotText { place: usize, source_name: String },
    #[error("could not write the recording to {}; check the folder and the space on the disk", path.display())]
    Write {
        path: PathBuf,
        #[source]
        source: std::io::Error,
    },
}

/// Runs the queries in order and writes their responses to `out`.
///
/// # Errors
/// [`RecordError`] for the first failed query, in which case nothing is written.
pub async fn record(
    sources: &Sources,
    queries: &[(String, Query)],
    out: &Path,
) -> Result<RecordingStats, RecordError> {
    let mut described: Vec<RecordedSource> = Vec::new();
    let mut answers = Vec::new();
    for (index, (name, query)) in queries.iter().enumerate() {
        let (place, source_name) = (index + 1, name.clone());
        let answer = match sources.fetch_for_recording(name, query).await {
            Ok(answer) => answer,
            Err(refused) => {
                return Err(RecordError::NotSent {
                    place,
                    source_name,
                    refused: Box::new(refused),
                });
            }
        };
        if let (Outcome::CouldNotAsk, Some(reason)) =
            (answer.reading.outcome, answer.reading.reason)
            && reason.code != NO_SUCH_INDEX
        {
            return Err(RecordError::CouldNotAsk { place, source_name, reason: Box::new(reason) });
        }
        let Ok(body) = String::from_utf8(answer.body) else {
            return Err(RecordError::NotText { place, source_name });
        };
        if !described.iter().any(|source| source.name == *name) {
            described.push(answer.source);
        }
        answers.push(RecordedAnswer {
            source: source_name,
            query: query.clone(),
            recorded_at: answer.executed_at,
            took_us: answer.took_us,
            status: answer.status,
            media_type: answer.media_type,
            body,
        });
    }
    let count = answers.len();
    let lines = std::iter::once(Line::Recording { format: FORMAT })
        .chain(described.into_iter().map(Line::Source))
        .chain(answers.into_iter().map(Line::Answer));
    let text: String = lines.map(|line| format!("{}\n", serde_json::json!(line))).collect();
    std::fs::write(out, &text)
        .map_err(|source| RecordError::Write { path: out.to_owned(), source })?;
    Ok(RecordingStats { answers: count, size_bytes: text.len() })
}
