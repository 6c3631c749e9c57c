//! Loads the wall display.

use super::alerts::AlertScreen;
use super::codec::Text;
use api::charts::ChartCards;
use api::error::ApiError;
use api::records::Page;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::view::wall::Wall;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;

#[derive(Clone, Serialize, Deserialize)]
pub struct WallData {
    pub(crate) wall: Wall,
    pub(crate) charts: ChartCards,
    pub(crate) alert: Option<AlertScreen>,
    /// Why `alert` is missing, if it could not be read.
    pub(crate) alert_failure: Option<String>,
}

#[server(prefix = "/rpc", endpoint = "wall", input = GetUrl, output = Text)]
pub async fn load_wall(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<WallData>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let state = &snapshot.state;
    // The status must stay readable, so the chart and the leads report failures in their panels.
    let charts = backend.draw_chart_cards(&session, &slug, state).await.unwrap_or_else(|error| {
        ChartCards { notice: format!("Cannot load the chart: {error}"), ..ChartCards::default() }
    });
    let mut alert = None;
    let mut alert_failure = None;
    if let Ok(alerts) = backend.alerts() {
        match alerts.report_alert(&session, &slug, state).await {
            Ok(Some(report)) => {
                let screen =
                    super::alerts::draw_alert_screen(alerts, &session, &slug, state, at, report);
                alert = Some(screen.await);
            }
            Ok(None) => {}
            Err(error) => alert_failure = Some(format!("Cannot load the leads: {error}")),
        }
    }
    let wall = ledger::view::wall::build_wall(state, &snapshot.names);
    Ok(Page { frame: snapshot.frame, view: WallData { wall, charts, alert, alert_failure } })
}
