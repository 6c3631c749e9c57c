//! Looks up metric, label and field names for query completion and the metric browser.

use crate::Engine;
use crate::requests::actors::signed_in;
use api::caller::Session;
use api::error::ApiError;
use api::metrics::{MetricEntry, MetricListing, MetricSearch};
use evidence::query::mcp::ToolDescription;
use evidence::reading::Reason;
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use ledger::model::refusal::{Refusal, RefusalKind};
use sources::{CompletionItem, CompletionRequest};

const MAX_LISTED_METRICS: usize = 100;
/// Each label takes a request.
const MAX_LISTED_LABELS: usize = 20;
const MAX_LISTED_VALUES: usize = 12;

impl Engine {
    /// Requires permission to query the stream's source. Returns `None` if the lookup fails.
    pub async fn list_completions(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        request: CompletionRequest,
    ) -> Result<Option<Vec<CompletionItem>>, ApiError> {
        Ok(self.look_up_names(session, slug, stream, request).await?.ok())
    }

    /// Like [`list_completions`](Self::list_completions), with the reason for a failed lookup.
    pub async fn look_up_names(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        request: CompletionRequest,
    ) -> Result<Result<Vec<CompletionItem>, Reason>, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        Ok(self.sources.complete(&source, request).await)
    }

    /// Like [`list_completions`](Self::list_completions), for the fields of any index.
    pub async fn list_fields(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        index: &str,
    ) -> Result<Option<Vec<CompletionItem>>, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        Ok(self.sources.complete_fields(&source, index).await.ok())
    }

    /// Like [`look_up_names`](Self::look_up_names), limited to a search and a time range.
    pub async fn search_names(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        request: CompletionRequest,
        search: &str,
        window: Option<Window>,
    ) -> Result<Result<Vec<CompletionItem>, Reason>, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        Ok(self.sources.browse(&source, request, search, window).await)
    }

    /// Like [`look_up_names`](Self::look_up_names), for the allowed tools of an MCP source.
    pub async fn list_tools(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<Result<Vec<ToolDescription>, Reason>, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        Ok(self.sources.describe_tools(&source).await)
    }

    pub(crate) async fn list_metrics(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
        MetricSearch { text, metric, from, to }: MetricSearch,
    ) -> Result<MetricListing, ApiError> {
        let source = self.authorize_completion(session, slug, stream).await?;
        let (_, state, _) = self.authorize_read(session, slug).await?;
        let to = if to.trim().is_empty() { "now" } else { to.as_str() };
        let times = self.query_times(session, &state);
        let window =
            (!from.trim().is_empty()).then(|| times.parse_window(&from, to)).transpose()?;
        let refuse = |reason: Reason| {
            let what = "could not list the metrics";
            ApiError::from(Refusal::new(RefusalKind::Invalid, what, reason.what, reason.todo))
        };
        if metric.is_empty() {
            let lookup =
                self.sources.browse(&source, CompletionRequest::MetricNames, &text, window);
            let metrics = lookup.await.map_err(refuse)?;
            let total = metrics.len();
            let entries = metrics.into_iter().take(MAX_LISTED_METRICS).map(|item| MetricEntry {
                name: item.name,
                help: item.detail,
                ..MetricEntry::default()
            });
            return Ok(MetricListing { entries: entries.collect(), total });
        }
        let request = CompletionRequest::LabelNames { metric: metric.clone() };
        let mut labels = self.sources.browse(&source, request, "", window).await.map_err(refuse)?;
        labels.retain(|label| label.name != "__name__");
        let mut listing = MetricListing { entries: Vec::new(), total: labels.len() };
        for CompletionItem { name, .. } in labels.into_iter().take(MAX_LISTED_LABELS) {
            let (label, metric) = (name.clone(), metric.clone());
            let request = CompletionRequest::LabelValues { label, metric, series: String::new() };
            let found = self.sources.browse(&source, request, "", window).await.map_err(refuse)?;
            let total_values = found.len();
            let values = found.into_iter().take(MAX_LISTED_VALUES).map(|item| item.name).collect();
            listing.entries.push(MetricEntry { name, help: String::new(), values, total_values });
        }
        Ok(listing)
    }

    /// Returns the name of the stream's source.
    pub(super) async fn authorize_completion(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.authorize_read(session, slug).await?;
        self.authorize_lookup(&state, &session.caller()?, stream).await?;
        state.stream(stream).and_then(|stream| stream.source.clone()).ok_or(ApiError::Missing)
    }
}
