//! Loads the dashboard of an incident.

use super::codec::Text;
use api::charts::ChartCards;
use api::error::ApiError;
use api::records::Page;
use evidence::time::Micros;
use ledger::id::Slug;
use ledger::view::overview::Overview;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;

#[derive(Clone, Serialize, Deserialize)]
pub struct Dashboard {
    pub overview: Overview,
    pub charts: ChartCards,
}

/// `notes` limits the entries of the running note.
#[server(name = ReadOverview, prefix = "/rpc", endpoint = "overview", input = GetUrl, output = Text)]
pub async fn load_overview(
    slug: Slug,
    #[server(default)] notes: usize,
    #[server(default)] at: Option<Micros>,
) -> Result<Page<Dashboard>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    let viewer = &snapshot.frame.me.actor.id;
    let overview =
        ledger::view::overview::build_overview(&snapshot.state, &snapshot.names, viewer, notes);
    // The status and the note must stay readable when the charts cannot be drawn.
    let charts =
        backend.draw_chart_cards(&session, &slug, &snapshot.state).await.unwrap_or_default();
    Ok(Page { frame: snapshot.frame, view: Dashboard { overview, charts } })
}
