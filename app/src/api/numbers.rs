//! Endpoints that check numbers against evidence.

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::Slug;
use leptos::prelude::*;
use report::NumberPoints;
use server_fn::codec::GetUrl;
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

#[server(prefix = "/rpc", endpoint = "number-points", input = GetUrl, output = Text)]
pub async fn read_number_points(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<NumberPoints, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    backend.calculations.list_number_points(&session, &slug, &snapshot.state).await
}
