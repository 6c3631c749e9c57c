//! The endpoint of the dialog that shows how a scan read its source.

use super::codec::Text;
use ledger::id::{EvidenceId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::changes::Interpretation;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use service_types::analyses::Params;
#[cfg(feature = "ssr")]
use service_types::changes::NAME;

/// `None` unless the evidence is a finished scan of metrics that recorded it.
#[server(prefix = "/rpc", endpoint = "interpretation", input = GetUrl, output = Text)]
pub async fn read_interpretation(
    slug: Slug,
    evidence: EvidenceId,
) -> Result<Option<Interpretation>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, None).await?;
    let params = Params([("review".to_owned(), evidence.to_string())].into());
    let analyses = &backend.analyses;
    let result = match analyses.analyze(&session, &slug, &snapshot.state, NAME, &params).await {
        Err(ApiError::Missing) => return Ok(None),
        result => result?,
    };
    super::codec::from_json(&result.details).map_err(|detail| ApiError::Unreached { detail })
}
