//! The overview's charts, and the unit of a chart.

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use ledger::model::command::CommandResult;
use ledger::model::event::Pin;
use ledger::model::state::State;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::charts::ChartCards;
use service_types::error::ApiError;

/// What a chart's menu needs to know about the incident.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ChartStatus {
    pub(crate) is_pinned: bool,
    pub(crate) is_in_post_mortem: bool,
    /// The stream of a query's chart, and whether the query is watched.
    pub(crate) query: Option<(StreamKey, bool)>,
}

impl ChartStatus {
    pub(crate) fn of(state: &State, pin: &Pin) -> Self {
        let run = state.evidence.get(&pin.evidence).filter(|record| record.run().is_some());
        let is_watched = state.watch.as_ref().is_some_and(|watch| watch.evidence == pin.evidence);
        Self {
            is_pinned: state.overview_pins.contains(pin),
            is_in_post_mortem: state.pinned.contains(&pin.evidence.into()),
            query: run.map(|record| (record.stream.clone(), is_watched)),
        }
    }
}

/// Draws the pinned charts, or the default ones, as of `at`.
#[server(name = ReadChartCards, prefix = "/rpc", endpoint = "chart-cards", input = GetUrl, output = Text)]
pub async fn chart_cards(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<ChartCards, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    backend.reports.draw_chart_cards(&session, &slug, &snapshot.state).await
}

/// Finds a stream in which the user can query Kafka leadership.
#[server(prefix = "/rpc", endpoint = "kafka-stream", input = GetUrl, output = Text)]
pub async fn find_kafka_stream(slug: Slug) -> Result<Option<StreamKey>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.kafka.find_kafka_stream(&session, &slug).await
}

/// Sets the unit of a result's chart. An empty `unit` restores the inferred one.
#[server(prefix = "/rpc", endpoint = "set-unit")]
pub async fn set_unit(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    #[server(default)] unit: String,
) -> Result<CommandResult, ApiError> {
    use ledger::model::command::{Command, EvidenceCommand};
    super::request::execute(
        slug,
        command_id,
        Command::Evidence(EvidenceCommand::SetUnit { evidence, unit }),
    )
    .await
}
