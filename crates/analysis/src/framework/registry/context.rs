//! How an analysis reads an incident. The engine implements these traits.

use crate::framework::selection::drop_context_series;
use async_trait::async_trait;
use charts::{DrawnLeadership, LeadershipChart, LeadershipLayout};
use evidence::query::Query;
use evidence::reading::Reading;
use evidence::time::{Micros, TimeContext};
use file_readers::files::report::FileAnalysis;
use ledger::id::{EvidenceId, StreamKey};
use ledger::model::state::{Evidence, State};
use service_types::error::ApiError;
use std::any::Any;
use std::io::{self, Read};
use std::pin::Pin;
use std::sync::Arc;

pub type Erased = Box<dyn Any + Send>;
pub type Parser = Box<dyn FnOnce(BlobContent<'_>) -> Option<Erased> + Send>;
pub type Scanner = Box<dyn FnOnce(&mut dyn Read) -> io::Result<Erased> + Send>;
pub type Work = Box<dyn FnOnce() -> Erased + Send>;
/// A test of the decoded text of a file.
pub type FileTest = fn(&[u8]) -> bool;
/// A cached value.
pub type Shared = Arc<dyn Any + Send + Sync>;
/// Parses a body into a value that may be cached. It also returns that value's size in bytes.
pub type SharedParser = fn(BlobContent<'_>) -> Option<(Shared, usize)>;
/// Computes a value that is not in the cache.
pub type Builder = Box<dyn for<'a> FnOnce(&'a dyn EvidenceStore) -> Building<'a> + Send>;
type Building<'a> = Pin<Box<dyn Future<Output = Result<Shared, ApiError>> + Send + 'a>>;
type ResponseParser = for<'a> fn(&'a Evidence, &[u8]) -> Option<(&'a Query, Reading)>;

/// An incident that the caller may read, at one point in its history.
#[async_trait]
pub trait Context: Sync {
    fn evidence(&self) -> &dyn EvidenceStore;
    fn now(&self) -> Micros;
    /// Reads the times that the caller typed.
    fn times(&self) -> &TimeContext;
    /// The report on a file or pasted text; `Missing` for any other evidence.
    async fn analyze_file(&self, id: EvidenceId) -> Result<Arc<FileAnalysis>, ApiError>;
    /// The reports on all files and pasted texts that are not retracted, oldest first.
    async fn analyze_files(&self) -> Vec<(EvidenceId, Arc<FileAnalysis>)>;
    /// What a running scan last reported; `None` once it has ended.
    async fn read_progress(&self, scan: EvidenceId) -> Option<String>;
    /// The playbooks that the run of this check suggests.
    async fn list_playbook_matches(&self, _check: EvidenceId) -> Vec<PlaybookMatch> {
        Vec::new()
    }
    /// A stream with a git source, preferably one whose name contains the service's.
    fn find_code_stream(&self, _service: &str) -> Option<StreamKey> {
        None
    }
    /// Draws the chart of partition leadership. Viewers of the same chart share one drawing.
    /// `Missing` without a renderer.
    async fn draw_leadership(
        &self,
        _chart: &LeadershipChart,
        _layout: LeadershipLayout,
    ) -> Result<DrawnLeadership, ApiError> {
        Err(ApiError::Missing)
    }
    /// Caches a value derived from this state. `key` must include the name of the analysis.
    fn remember(&self, key: String, value: Shared);
    /// The value cached for the state at `seq`, which is built if necessary. `Missing` if `seq` is
    /// later than this state.
    async fn recall(&self, key: String, seq: u64, build: Builder) -> Result<Shared, ApiError>;
}

/// A playbook that its checks suggest.
#[derive(Clone, Debug, Default)]
pub struct PlaybookMatch {
    pub id: String,
    pub title: String,
    pub description: String,
    /// The evidence of a key check that matched.
    pub evidence: Option<EvidenceId>,
    /// The page of its run, within the incident.
    pub page: String,
}

/// An incident's state, and the stored bodies of its evidence.
#[async_trait]
pub trait EvidenceStore: Sync {
    fn state(&self) -> &State;
    /// Implements `parse`.
    async fn parse_erased(&self, id: EvidenceId, parse: Parser) -> Result<Erased, ApiError>;
    /// Implements `scan`.
    async fn scan_erased(&self, id: EvidenceId, scan: Scanner) -> Result<Erased, ApiError> {
        self.parse_erased(id, Box::new(|mut body| scan(&mut body.bytes).ok())).await
    }
    /// Whether a file can be read and passes `test`. The answer may be cached by name, so the
    /// test must depend only on the file's text.
    async fn test_file(&self, id: EvidenceId, _name: &'static str, test: FileTest) -> bool {
        self.parse_erased(id, Box::new(move |body| test(body.bytes).then(|| erase(()))))
            .await
            .is_ok()
    }
    /// Like `parse`, but the value may be cached by name, so it must depend only on the body.
    async fn parse_shared(
        &self,
        id: EvidenceId,
        _name: &'static str,
        parse: SharedParser,
    ) -> Result<Shared, ApiError> {
        restore(self.parse_erased(id, Box::new(move |body| Some(erase(parse(body)?.0)))).await?)
    }
    /// Implements `compute`.
    async fn compute_erased(&self, work: Work) -> Result<Erased, ApiError>;
}

impl dyn EvidenceStore + '_ {
    /// Parses a body on a blocking thread. `Missing` if the body is absent or redacted, or if
    /// `parse` returns `None`.
    pub async fn parse<T: Send + 'static>(
        &self,
        id: EvidenceId,
        parse: impl FnOnce(BlobContent<'_>) -> Option<T> + Send + 'static,
    ) -> Result<T, ApiError> {
        let parse: Parser = Box::new(move |body| parse(body).map(erase));
        restore(self.parse_erased(id, parse).await?)
    }

    /// Like `parse`, but streams the stored bytes, which may be many and are not decoded.
    pub async fn scan<T: Send + 'static>(
        &self,
        id: EvidenceId,
        scan: impl FnOnce(&mut dyn Read) -> io::Result<T> + Send + 'static,
    ) -> Result<T, ApiError> {
        restore(self.scan_erased(id, Box::new(move |body| scan(body).map(erase))).await?)
    }

    /// Runs slow work on a blocking thread.
    pub async fn compute<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        restore(self.compute_erased(Box::new(move || erase(work()))).await?)
    }
}

fn erase<T: Send + 'static>(value: T) -> Erased {
    Box::new(value)
}

fn restore<T: 'static>(value: Erased) -> Result<T, ApiError> {
    value.downcast().map(|value| *value).map_err(|_| ApiError::Missing)
}

/// A stored response, or the decoded text of a file.
#[derive(Clone, Copy)]
pub struct BlobContent<'a> {
    pub record: &'a Evidence,
    pub bytes: &'a [u8],
    parse_response: ResponseParser,
}

impl<'a> BlobContent<'a> {
    pub fn new(record: &'a Evidence, bytes: &'a [u8], parse_response: ResponseParser) -> Self {
        Self { record, bytes, parse_response }
    }

    /// `None` unless the evidence is an answered query.
    pub fn response(self) -> Option<(&'a Query, Reading)> {
        (self.parse_response)(self.record, self.bytes)
    }

    /// The response after [`drop_context_series`].
    pub fn measurement(self) -> Option<(&'a Query, Reading)> {
        self.response().map(drop_context_series)
    }
}
