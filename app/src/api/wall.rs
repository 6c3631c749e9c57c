//! Loads the wall display.

use super::codec::Text;
use crate::markup::html::Html;
#[cfg(feature = "ssr")]
use crate::markup::overview::first_screen::Scene;
#[cfg(feature = "ssr")]
use crate::markup::wall::Screen;
use evidence::time::Micros;
use ledger::id::Slug;
#[cfg(feature = "ssr")]
use ledger::model::state::State;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
#[cfg(feature = "ssr")]
use service_types::alerts::AlertReport;
use service_types::error::ApiError;
use service_types::records::Page;
#[cfg(feature = "ssr")]
use services::caller::Session;

#[derive(Clone, Serialize, Deserialize)]
pub struct WallScreen {
    pub(crate) html: Html,
    /// The sequence number of the state shown.
    pub(crate) seq: u64,
}

#[server(prefix = "/rpc", endpoint = "wall-screen", input = GetUrl, output = Text)]
pub async fn load_wall_screen(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<WallScreen>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let state = &*snapshot.state;
    let alert = load_scene(backend.alerts.as_ref(), &session, &slug, state, at).await;
    let leaders = backend.kafka.read_leaders(&session, &slug, state, at).await;
    let charts = backend.reports.draw_chart_cards(&session, &slug, state).await;
    // The status must stay readable, so a part that fails only says so.
    let errors = [
        ("the alert", alert.as_ref().err()),
        ("leadership", leaders.as_ref().err()),
        ("the charts", charts.as_ref().err()),
    ];
    let failures = errors.map(|(part, error)| Some(format!("Cannot load {part}: {}", error?)));
    let screen = Screen {
        state,
        names: &snapshot.names,
        viewer: &snapshot.frame.me.actor.id,
        now: at.map_or(snapshot.frame.now, |at| at.min(snapshot.frame.now)),
        alert: alert.unwrap_or_default(),
        leaders: leaders.unwrap_or_default(),
        charts: charts.unwrap_or_default(),
        failures: failures.into_iter().flatten().collect(),
    };
    let view = WallScreen { html: screen.draw(backend.as_ref()).await, seq: state.seq };
    Ok(Page { frame: snapshot.frame, view })
}

#[cfg(feature = "ssr")]
async fn load_scene<'a>(
    alerts: &dyn services::AlertService,
    session: &Session,
    slug: &'a Slug,
    state: &'a State,
    at: Option<Micros>,
) -> Result<Option<Scene<'a>>, ApiError> {
    let Some(report) = alerts.report_alert(session, slug, state).await? else { return Ok(None) };
    let present = super::alerts::read_present(alerts, session, slug, state, at).await;
    // If the chart fails to load, its card takes its place and gives the reason.
    let chart = alerts.load_alert_chart(session, slug, state).await.unwrap_or_default();
    let AlertReport { view, leads, skipped, fix, drift, .. } = report;
    Ok(Some(Scene { slug, state, view, chart, drift, leads, skipped, fix, present }))
}
