//! Recorded responses that replace a live source in the demo and in tests.
//!
//! A recording is a JSON Lines file: the format version, then the sources and their coverage, then
//! one line per response. Only requests that match a recorded one are answered.

mod fingerprint;
mod nearest;
mod record;
mod replay;

pub use record::{RecordError, RecordingStats, record};

pub(crate) use replay::ReplayClient;

use crate::config::SourceConfig;
use crate::{CompletionItem, CompletionRequest};
use evidence::query::{Query, SourceKind};
use evidence::reading::Reading;
use evidence::time::{Micros, Window};
use fingerprint::fingerprint;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::error::Error;
use std::io;
use std::sync::{Arc, LazyLock};

const FORMAT: u32 = 1;

#[derive(Debug)]
pub struct Recording {
    head: Arc<Head>,
    responses: LazyLock<Responses, Box<dyn FnOnce() -> Responses + Send>>,
}

/// What is known about a recording without reading its responses.
#[derive(Clone, Debug, Default)]
struct Head {
    sources: Vec<RecordedSource>,
    coverage: Vec<Coverage>,
}

#[derive(Debug, Default)]
struct Responses {
    answers: Vec<RecordedAnswer>,
    /// Maps source name and query fingerprint to an index in `answers`.
    by_query: HashMap<(String, String), usize>,
    lists: Vec<RecordedList>,
    names: Vec<RecordedNames>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedSource {
    pub name: String,
    /// `Search` is also stored for any other connector, which `time_field` then names.
    kind: SourceKind,
    /// Product and version at recording time; empty if unknown.
    pub build: String,
    /// The default index for searches; may be empty.
    pub index: String,
    /// The date field that time windows filter on, or a line break and the kind of a connector.
    pub(crate) time_field: String,
}

impl RecordedSource {
    pub(crate) fn new(config: &SourceConfig, build: String) -> Self {
        let (kind, time_field) = match config.descriptor.source_kind() {
            Some(kind) => (kind, config.time_field.clone()),
            None => (SourceKind::Search, format!("\n{}", config.descriptor.kind)),
        };
        Self { name: config.name.clone(), kind, build, index: config.index.clone(), time_field }
    }

    /// The `kind` of its connector's descriptor.
    pub(crate) fn connector_kind(&self) -> &str {
        match (self.time_field.strip_prefix('\n'), self.kind) {
            // A stored recording may list the connector's languages on further lines.
            (Some(lines), _) => lines.lines().next().unwrap_or_default(),
            (None, SourceKind::Prometheus) => "prometheus",
            (None, SourceKind::Search) => "search",
        }
    }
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

/// Describes a source that was recorded as of one moment.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Coverage {
    source: String,
    /// What `now` means in the source's queries.
    ends_at: Micros,
    recorded_at: Micros,
    /// The queries to suggest.
    examples: Vec<Query>,
    /// The baseline and the incident window of each recorded scan.
    scans: Vec<[Window; 2]>,
    fix: Option<RecordedFix>,
}

/// The change that ended a recorded incident. It was made after the moment that the recording shows,
/// and only the alert's metric is recorded beyond that moment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RecordedFix {
    pub text: String,
    pub done_at: Micros,
    /// The window of the recorded queries that measure the fix.
    pub window: Window,
}

/// The response to a scan's `GET` request.
#[derive(Debug, Serialize, Deserialize)]
struct RecordedList {
    source: String,
    path: String,
    params: Vec<(String, String)>,
    status: u16,
    body: String,
}

/// The result of a request for autocompletion.
#[derive(Debug, Serialize, Deserialize)]
struct RecordedNames {
    source: String,
    request: CompletionRequest,
    index: String,
    items: Vec<CompletionItem>,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "snake_case")]
enum Line {
    Recording { format: u32 },
    Source(RecordedSource),
    Coverage(Coverage),
    Answer(RecordedAnswer),
    List(RecordedList),
    Names(RecordedNames),
}

impl Line {
    /// The source that an earlier line must declare.
    fn source(&self) -> Option<&str> {
        match self {
            Self::Recording { .. } | Self::Source(_) => None,
            Self::Coverage(Coverage { source, .. })
            | Self::Answer(RecordedAnswer { source, .. })
            | Self::List(RecordedList { source, .. })
            | Self::Names(RecordedNames { source, .. }) => Some(source),
        }
    }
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
        let (head, responses) = parse(bytes, None)?;
        Ok(Self { head: Arc::new(head), responses: LazyLock::new(Box::new(move || responses)) })
    }

    /// Parses the lines before the first response. `read_rest` supplies the others when a response
    /// is first needed. If that fails, the error is logged and the recording answers nothing.
    ///
    /// # Errors
    /// [`RecordingError`] for the first invalid line of `head`.
    pub fn from_head(
        head: &[u8],
        read_rest: fn() -> io::Result<Vec<u8>>,
    ) -> Result<Self, RecordingError> {
        let head = Arc::new(parse(head, None)?.0);
        let known = Head::clone(&head);
        let load = move || {
            let read = || Ok(parse(&read_rest()?, Some(known))?.1);
            read().unwrap_or_else(|error: Box<dyn Error>| {
                tracing::error!(%error, "could not read the responses of a recording");
                Responses::default()
            })
        };
        Ok(Self { head, responses: LazyLock::new(Box::new(load)) })
    }

    pub fn sources(&self) -> &[RecordedSource] {
        &self.head.sources
    }

    /// The fix that a source's responses can measure, if they reach that far.
    pub fn find_fix(&self, source: &str) -> Option<&RecordedFix> {
        self.head.coverage.iter().find(|coverage| coverage.source == source)?.fix.as_ref()
    }

    /// In recording order.
    pub fn answers(&self) -> &[RecordedAnswer] {
        &self.responses.answers
    }

    /// Finds the response to a query, ignoring differences that do not affect it.
    pub fn find(&self, source: &str, query: &Query) -> Option<&RecordedAnswer> {
        let index = self.responses.by_query.get(&(source.to_owned(), fingerprint(query)))?;
        self.answers().get(*index)
    }

    /// Builds the failure for an unrecorded query, listing the most similar recorded ones.
    pub fn not_recorded(&self, source: &str, query: &Query) -> Reading {
        let candidates: Vec<&Query> = self
            .answers()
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

    /// Reads the responses on a blocking thread, so that later lookups are quick.
    async fn load(self: &Arc<Self>) {
        let recording = self.clone();
        // After a panic, the lookup that follows reports it.
        let _ = tokio::task::spawn_blocking(move || recording.answers().len()).await;
    }
}

/// Without a `head`, the lines must start with the format.
fn parse(bytes: &[u8], mut head: Option<Head>) -> Result<(Head, Responses), RecordingError> {
    let mut responses = Responses::default();
    let ends = memchr::memchr_iter(b'\n', bytes).chain([bytes.len()]);
    let mut start = 0;
    for (line, end) in (1..).zip(ends) {
        let text = bytes.get(start..end).unwrap_or_default();
        start = end + 1;
        if text.is_empty() {
            continue;
        }
        let parsed = serde_json::from_slice::<Line>(text);
        if let Ok(Line::Recording { format: FORMAT }) = parsed {
            head.get_or_insert_default();
            continue;
        }
        let head = head.as_mut().ok_or(RecordingError::Format)?;
        let parsed = parsed.map_err(|source| RecordingError::Line { line, source })?;
        if let Some(name) = parsed.source()
            && !head.sources.iter().any(|source| source.name == name)
        {
            return Err(RecordingError::UnknownSource { line, name: name.to_owned() });
        }
        match parsed {
            Line::Recording { .. } => return Err(RecordingError::Format),
            Line::Source(source) => head.sources.push(source),
            Line::Coverage(coverage) => head.coverage.push(coverage),
            Line::Answer(answer) => {
                // If a query was recorded twice, the later response wins.
                let key = (answer.source.clone(), fingerprint(&answer.query));
                responses.by_query.insert(key, responses.answers.len());
                responses.answers.push(answer);
            }
            Line::List(list) => responses.lists.push(list),
            Line::Names(names) => responses.names.push(names),
        }
    }
    Ok((head.ok_or(RecordingError::Format)?, responses))
}
