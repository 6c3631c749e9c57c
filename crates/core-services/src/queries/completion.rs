//! Looks up metric, label and field names for query completion and the metric browser.

use super::Queries;
use evidence::query::mcp::ToolDescription;
use evidence::reading::Reason;
use evidence::time::Window;
use ledger::id::{Slug, StreamKey};
use service_types::error::ApiError;
use services::caller::Session;
use sources::{CompletionItem, CompletionRequest};

impl Queries {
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

    /// Returns the name of the stream's source.
    pub(super) async fn authorize_completion(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.access.authorize_read(session, slug).await?;
        self.access.authorize_lookup(&state, &session.caller()?, stream).await?;
        state.stream(stream).and_then(|stream| stream.source.clone()).ok_or(ApiError::Missing)
    }
}
