//! The endpoint that checks numbers against evidence.

use super::codec::Text;
use ledger::id::Slug;
use leptos::prelude::*;
use service_types::error::ApiError;
use service_types::numbers::{Claim, TracedNumber};

#[cfg(feature = "ssr")]
use super::request::request_context;

/// Called by `app/web/src/numbers.js`. It records nothing, but the texts are too long for a URL.
#[server(prefix = "/rpc", endpoint = "check-numbers", output = Text)]
pub async fn check_numbers(
    slug: Slug,
    claims: Vec<Claim>,
) -> Result<Vec<Vec<TracedNumber>>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.calculations.trace_numbers(&session, &slug, &claims).await
}
