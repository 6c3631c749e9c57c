//! Partition leadership analysis.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
#[cfg(feature = "ssr")]
use crate::ui::analysis_links::write_query;
use evidence::time::Micros;
use ledger::id::{CommandId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::analyses::Params;
use service_types::error::ApiError;
use service_types::kafka_readings::PartitionNames;
#[cfg(feature = "ssr")]
use service_types::records::LeadershipQueryForm;
use service_types::records::{LeadershipPage, LeadershipParams, Page, RunStarted};

/// The leadership analysis as of `at`, before the page restates its tables for the chart.
#[server(name = ReadLeadership, prefix = "/rpc", endpoint = "leadership", input = GetUrl, output = Text)]
pub async fn leadership(
    slug: Slug,
    #[server(default)] ask: LeadershipParams,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<LeadershipPage>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let view = backend.kafka.leadership(&session, &slug, &snapshot.state, ask).await?;
    Ok(Page { frame: snapshot.frame, view })
}

/// Queries a stream's source for leadership data, using the metric names that it exposes.
#[server(prefix = "/rpc", endpoint = "take-leadership")]
pub async fn take_leadership(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    #[server(default)] topics: String,
    #[server(default)] only: String,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] with_placement: bool,
) -> Result<RunStarted, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let form = LeadershipQueryForm {
        topics,
        with_placement,
        ..LeadershipQueryForm::new(stream, only, from, to)
    };
    backend.kafka.take_leadership(&session, &slug, command_id, form).await
}

/// Stores the counts and the partitions that the page with `params` needs, and redirects to that page.
/// With `reuses_stored`, nothing is queried if stored evidence counts those partitions.
#[server(prefix = "/rpc", endpoint = "fetch-partitions")]
pub async fn fetch_partitions(
    slug: Slug,
    command_id: CommandId,
    stream: StreamKey,
    #[server(default)] from: String,
    #[server(default)] to: String,
    #[server(default)] params: Params,
    #[server(default)] reuses_stored: bool,
) -> Result<(), ApiError> {
    use ledger::rules::kafka_defaults::{KafkaPage, choose_filter};
    use service_types::charts::LeadershipDisplay;

    let (backend, session) = super::request::request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, None).await?.state;
    let is_stored = reuses_stored && {
        let result =
            backend.analyses.analyze(&session, &slug, &state, "leadership", &params).await?;
        super::codec::from_json(&result.details)
            .is_ok_and(|display: LeadershipDisplay| !display.dashboard.snapshot.is_empty())
    };
    let mut shown = params;
    if !is_stored {
        let form = LeadershipQueryForm {
            stream,
            topics: shown.get("topics"),
            only: choose_filter(&state, KafkaPage::Leadership),
            from,
            to,
            with_placement: true,
            leader: shown.get("leader"),
            minute: shown.get("minute"),
        };
        let counts = backend.kafka.fetch_partitions(&session, &slug, command_id, form).await?;
        shown.0.insert("of".to_owned(), counts.to_string());
    }
    super::request::redirect_locally(&format!("/i/{slug}/leadership{}", write_query(&shown)));
    Ok(())
}

/// The topics and consumer groups with which a choice of partitions is completed.
#[server(prefix = "/rpc", endpoint = "partition-choices", input = GetUrl, output = Text)]
pub async fn list_partition_choices(slug: Slug) -> Result<PartitionNames, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    backend.kafka.list_partition_choices(&session, &slug).await
}
