//! The readings with which pages follow an ongoing Kafka incident.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::{redirect_locally, request_context};
#[cfg(feature = "ssr")]
use crate::ui::analysis_links::link_stored_reading;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::analyses::Params;
use service_types::error::ApiError;
use service_types::kafka_readings::FollowedPage;
#[cfg(feature = "ssr")]
use service_types::kafka_readings::ShownReading;

/// `None` unless the page of the analysis follows the incident.
#[server(prefix = "/rpc", endpoint = "kafka-reading", input = GetUrl, output = Text)]
pub async fn load_followed_page(
    slug: Slug,
    analysis: String,
    #[server(default)] params: Params,
) -> Result<Option<FollowedPage>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.kafka.follow_page(&session, &slug, &analysis, &params).await
}

/// Stores the reading of the time `at` as evidence, and redirects to a finding that is drafted from it.
#[server(prefix = "/rpc", endpoint = "store-kafka-reading")]
pub async fn store_reading(
    slug: Slug,
    command_id: CommandId,
    analysis: String,
    stream: StreamKey,
    at: Micros,
    #[server(default)] topics: String,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let shown = ShownReading { analysis, stream, at, topics };
    let stored = backend.kafka.store_reading(&session, &slug, &command_id, shown.clone()).await?;
    redirect_locally(&format!("/i/{slug}/{}", link_stored_reading(&shown, &stored)));
    Ok(())
}
