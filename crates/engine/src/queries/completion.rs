//! Looks up metric, label and field names for query completion.

use crate::Engine;
use crate::backend::signed_in;
use api::backend::Session;
use api::error::ApiError;
use evidence::reading::Reason;
use ledger::id::{Slug, StreamKey};
use sources::{CompletionItem, CompletionRequest};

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

    /// Returns the name of the stream's source.
    async fn authorize_completion(
        &self,
        session: &Session,
        slug: &Slug,
        stream: &StreamKey,
    ) -> Result<String, ApiError> {
        let (_, state, _) = self.authorize_read(session, slug).await?;
        self.authorize_lookup(&state, &signed_in(session)?.actor, stream).await?;
        state.stream(stream).and_then(|stream| stream.source.clone()).ok_or(ApiError::Missing)
    }
}
