//! Passes the stored replies of MCP tools to [`evidence::responses::tool_reply`].

use crate::connectors::ResponseRef;
use evidence::query::Query;
use evidence::reading::Reading;
use evidence::responses::tool_reply::{self, KubernetesReader};
use std::sync::OnceLock;

/// Global like the list of connectors, since a stored reply is read without its source.
static KUBERNETES_READER: OnceLock<KubernetesReader> = OnceLock::new();

/// Lets replies use the reader of uploaded files, on which this crate cannot depend. Only the first
/// call has an effect.
pub fn register_kubernetes_reader(reader: KubernetesReader) {
    KUBERNETES_READER.get_or_init(|| reader);
}

pub(super) fn parse(query: &Query, response: ResponseRef<'_>) -> Reading {
    tool_reply::read_with(query, response.status, response.body, |text, called_at| {
        KUBERNETES_READER.get()?(text, called_at)
    })
}

/// `None` if the response is the result of a JSON-RPC request.
pub(super) fn find_failure(response: ResponseRef<'_>) -> Option<Reading> {
    tool_reply::find_failure(response.status, response.body)
}
