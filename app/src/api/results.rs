//! Endpoints that diagnose, compare and chart query results, and that browse metrics.

use super::codec::Text;
use ledger::id::{CommandId, EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use service_types::metrics::{MetricListing, MetricSearch};
use service_types::results::{ComparisonView, HistogramView};

#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use ledger::model::refusal::{Refusal, RefusalKind};
#[cfg(feature = "ssr")]
use service_types::records::RunStarted;
#[cfg(feature = "ssr")]
use service_types::results::BaselineWindow;

/// Returns once the diagnosis is recorded.
#[server(prefix = "/rpc", endpoint = "diagnose-empty")]
pub async fn diagnose_empty(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.diagnose_empty(&session, &slug, &command_id, evidence).await
}

/// `period` is `previous`, `day`, `week` or `custom`, which starts at `from`.
#[server(prefix = "/rpc", endpoint = "run-baseline")]
pub async fn run_baseline(
    slug: Slug,
    command_id: CommandId,
    evidence: EvidenceId,
    period: String,
    #[server(default)] from: String,
) -> Result<(), ApiError> {
    let (backend, session) = request_context().await?;
    let refuse = |why: &str, hint: &str| {
        Err(Refusal::new(RefusalKind::Invalid, "could not compare", why, hint).into())
    };
    let window = match period.as_str() {
        "previous" => BaselineWindow::PreviousPeriod,
        "day" => BaselineWindow::PreviousDay,
        "week" => BaselineWindow::PreviousWeek,
        "custom" => BaselineWindow::StartingAt(from),
        _ => return refuse("the period is unknown", "Choose previous, day, week or custom."),
    };
    match backend.queries.run_baseline(&session, &slug, &command_id, evidence, &window).await? {
        RunStarted::InLine { .. } => Ok(()),
        RunStarted::NotSent { reason, .. } => refuse(&reason.what, &reason.todo),
    }
}

#[server(prefix = "/rpc", endpoint = "comparison", input = GetUrl, output = Text)]
pub async fn read_comparison(
    slug: Slug,
    evidence: EvidenceId,
    baseline: EvidenceId,
) -> Result<ComparisonView, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.read_comparison(&session, &slug, evidence, baseline).await
}

#[server(prefix = "/rpc", endpoint = "histogram", input = GetUrl, output = Text)]
pub async fn read_histogram(
    slug: Slug,
    evidence: EvidenceId,
) -> Result<Option<HistogramView>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.read_histogram(&session, &slug, evidence).await
}

#[server(prefix = "/rpc", endpoint = "metrics", input = GetUrl, output = Text)]
pub async fn browse_metrics(
    slug: Slug,
    stream: StreamKey,
    #[server(default)] search: MetricSearch,
) -> Result<MetricListing, ApiError> {
    let (backend, session) = request_context().await?;
    backend.queries.browse_metrics(&session, &slug, &stream, search).await
}
