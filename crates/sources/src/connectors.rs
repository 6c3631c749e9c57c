//! The behaviour that differs between kinds of source.
//!
//! Drivers do no I/O. Queueing, authentication, size limits and storage are shared by all kinds.

mod prometheus;
mod search;

pub(crate) use search::field_caps_path;

use crate::config::SourceConfig;
use crate::fetch::Request;
use crate::{CompletionRequest, Offer, QueryRejection};
use evidence::query::{Query, SourceKind};
use evidence::reading::{Reading, Reason};
use evidence::time::Window;

/// The driver registry.
pub(crate) fn driver_for(kind: SourceKind) -> &'static dyn SourceDriver {
    match kind {
        SourceKind::Prometheus => &prometheus::PrometheusDriver,
        SourceKind::Search => &search::SearchDriver,
    }
}

#[derive(Clone, Copy)]
pub(crate) struct HttpResponse<'a> {
    pub status: u16,
    pub media_type: Option<&'a str>,
    pub body: &'a [u8],
}

pub(crate) trait SourceDriver: Sync {
    /// Display names of the supported query languages.
    fn languages(&self) -> &'static [&'static str];

    /// Whether the base URL also serves a web UI to link to.
    fn has_web_ui(&self) -> bool;

    /// Checks syntax and parameters. Runs before the shared window limit.
    fn validate(&self, source: &SourceConfig, query: &Query) -> Result<(), QueryRejection>;

    /// Checks the expected size of the result. `sent` is the longest window of a single request.
    fn check_result_size(
        &self,
        _source: &SourceConfig,
        _query: &Query,
        _sent: Window,
    ) -> Result<(), QueryRejection> {
        Ok(())
    }

    /// Suggests how to cover the window with requests of at most `max_secs` each. Empty if that
    /// would take too many.
    fn suggest_split(&self, source: &SourceConfig, query: &Query, max_secs: i64) -> Vec<Offer>;

    /// `None` for an invalid query.
    fn build_request(&self, query: &Query) -> Option<Request>;

    /// The request without the driver's own additions, if the source rejected those.
    fn build_fallback(&self, _query: &Query, _response: HttpResponse<'_>) -> Option<Request> {
        None
    }

    fn parse_response(&self, query: &Query, response: HttpResponse<'_>) -> Reading;

    /// The cheapest request that needs the same rights as a user's query.
    fn build_probe(&self, source: &SourceConfig) -> Request;

    fn build_version_request(&self) -> Request;

    /// Whether a source with this response to the version request may move a range to its step.
    fn may_align_ranges(&self, _version: HttpResponse<'_>) -> bool {
        false
    }

    /// Returns the reason if the response to a health check indicates a failure.
    fn find_probe_failure(&self, response: HttpResponse<'_>) -> Option<Reason>;

    /// Extracts the product and version from the response to the version request.
    fn parse_version(&self, body: &[u8]) -> Option<String>;

    fn build_completion_request(
        &self,
        source: &SourceConfig,
        kind: &CompletionRequest,
    ) -> Result<Request, Reason>;

    fn parse_completions(&self, kind: &CompletionRequest, response: HttpResponse<'_>) -> Reading;
}
