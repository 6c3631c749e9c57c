//! The overview's charts.

use super::codec::Text;
use api::charts::ChartCards;
use api::error::ApiError;
use evidence::time::Micros;
use ledger::id::{Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

/// Draws the pinned charts, or the default ones, as of `at`.
#[server(name = ReadChartCards, prefix = "/rpc", endpoint = "chart-cards", input = GetUrl, output = Text)]
pub async fn chart_cards(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<ChartCards, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    backend.draw_chart_cards(&session, &slug, &snapshot.state).await
}

/// Finds a stream in which the user can query Kafka leadership.
#[server(prefix = "/rpc", endpoint = "kafka-stream", input = GetUrl, output = Text)]
pub async fn find_kafka_stream(slug: Slug) -> Result<Option<StreamKey>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.find_kafka_stream(&session, &slug).await
}
