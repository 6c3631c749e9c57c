//! Names from release 0.1.0 that have changed. Inquest itself does not use them.

pub mod root {
    pub use crate::{
        CompletionItem as HelpItem, CompletionRequest as HelpAsk, QueryOutcome as Asked,
        QueryRejection as NotSent, QueryRequest as AskRequest, QueuedQuery as Waiting,
        RequestPreview as RequestShown, parse_response as read_answer,
    };
}

pub mod config {
    pub use crate::config::Connection as Reach;
}

pub mod recording {
    pub use crate::recording::RecordingStats as Recorded;
}

impl crate::config::Policy {
    #[doc(hidden)]
    pub fn in_words(&self) -> Vec<(String, String)> {
        self.describe_limits()
    }
}

impl crate::Sources {
    #[doc(hidden)]
    pub async fn ask(
        &self,
        request: crate::QueryRequest,
        blobs: &dyn store::blobs::BlobStore,
        cancel: tokio_util::sync::CancellationToken,
    ) -> crate::QueryOutcome {
        self.run_query(request, blobs, cancel).await
    }

    #[doc(hidden)]
    pub async fn list_kafka_metrics(
        &self,
        scope: crate::LookupScope<'_>,
    ) -> Result<Vec<String>, evidence::reading::Reason> {
        let mut names = self.list_metrics(scope, "(?i:.*kafka.*)").await?;
        names.retain(|name| name.to_ascii_lowercase().contains("kafka"));
        Ok(names)
    }

    #[doc(hidden)]
    pub fn line_up(&self, source: &str) -> Vec<crate::QueuedQuery> {
        self.list_queue(source)
    }

    #[doc(hidden)]
    pub fn request_of(
        &self,
        source: &str,
        query: &evidence::query::Query,
    ) -> Option<crate::RequestPreview> {
        self.preview_request(source, query)
    }

    #[doc(hidden)]
    pub async fn help(
        &self,
        source: &str,
        kind: crate::CompletionRequest,
    ) -> Result<Vec<crate::CompletionItem>, evidence::reading::Reason> {
        self.complete(source, kind).await
    }
}
