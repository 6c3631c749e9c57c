//! Loads the dashboard of an incident.

use super::charts::ChartStatus;
use super::codec::Text;
use crate::markup::fragments::{RelatedScreen, Room};
use evidence::time::Micros;
use ledger::id::{HypothesisId, Slug};
use ledger::model::event::Pin;
use ledger::rules::drafts::Drafts;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::charts::ChartCards;
use service_types::error::ApiError;
use service_types::records::Page;
use views::overview::{HypothesisDetails, Overview};
use views::work::Work;

/// Stands for the origin of links, which only the browser knows. It is a Unicode noncharacter.
pub(crate) const ORIGIN_PLACEHOLDER: &str = "\u{fdd0}";

#[derive(Clone, Serialize, Deserialize)]
pub struct Dashboard {
    pub overview: Overview,
    pub charts: ChartCards,
}

/// Everything that the overview page shows.
#[derive(Clone, Serialize, Deserialize)]
pub struct OverviewData {
    pub(crate) dashboard: Dashboard,
    #[serde(default)]
    pub(crate) hypothesis_details: Vec<(HypothesisId, HypothesisDetails)>,
    pub(crate) chart_statuses: Vec<(Pin, ChartStatus)>,
    pub(crate) chat_text: String,
    pub(crate) room: Room,
    pub(crate) drafts: Drafts,
    #[serde(default)]
    pub(crate) work: Vec<Work>,
    #[serde(default)]
    pub(crate) related: RelatedScreen,
}

/// `notes` limits the entries of the running note. With `only_shown`, the answer lacks the charts if the
/// page would hide them all. The wall is on show to anybody in the room, so `for_wall` leaves out the
/// related incidents, which may be private.
#[server(prefix = "/rpc", endpoint = "overview-screen", input = GetUrl, output = Text)]
pub(crate) async fn load_overview_screen(
    slug: Slug,
    #[server(default)] notes: usize,
    #[server(default)] at: Option<Micros>,
    #[server(default)] only_shown: bool,
    #[server(default)] for_wall: bool,
) -> Result<Page<OverviewData>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (backend, session, slug) = (backend.as_ref(), &session, &slug);
    let (state, viewer) = (&snapshot.state, &snapshot.frame.me.actor.id);
    let overview = views::overview::build_overview(state, &snapshot.names, viewer, notes);
    let draw_related = async {
        if for_wall {
            return None;
        }
        super::related::draw_related(backend, session, slug, at).await.ok()
    };
    // The sources and the related incidents may each take a second.
    let (room, related) = futures::future::join(
        Box::pin(super::room::share_room(backend, session, slug, state, at)),
        Box::pin(draw_related),
    )
    .await;
    let room = room?;
    // The axis replaces every chart that nobody has pinned or watches, and those are slow to draw.
    let has_series = room.has_leaders || room.chart.is_some();
    let charts =
        if only_shown && has_series && state.overview_pins.is_empty() && state.watch.is_none() {
            ChartCards { seq: state.seq, ..ChartCards::default() }
        } else {
            // The status and the note must stay readable when the charts cannot be drawn.
            backend.reports.draw_chart_cards(session, slug, state).await.unwrap_or_default()
        };
    let pins = charts.cards.iter().map(|card| &card.links.pin);
    let view = OverviewData {
        room,
        related: related.unwrap_or_default(),
        chart_statuses: pins.map(|pin| (pin.clone(), ChartStatus::of(state, pin))).collect(),
        chat_text: views::chat::chat_copy(state, slug, ORIGIN_PLACEHOLDER),
        drafts: views::overview::offer_drafts(state),
        work: views::work::list_work(state, &snapshot.names),
        dashboard: Dashboard { overview, charts },
        hypothesis_details: views::overview::describe_hypotheses(state, &snapshot.names),
    };
    Ok(Page { frame: snapshot.frame, view })
}
