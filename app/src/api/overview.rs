//! Loads the dashboard of an incident.

use super::charts::ChartStatus;
use super::codec::Text;
use crate::markup::fragments::{AlertScreen, LeadersCard, RelatedScreen};
#[cfg(feature = "ssr")]
use crate::markup::overview::leadership_card::draw_leaders_card;
use evidence::time::Micros;
use ledger::id::{FindingId, HypothesisId, Slug};
use ledger::model::event::Pin;
use ledger::rules::drafts::Drafts;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::charts::ChartCards;
use service_types::error::ApiError;
use service_types::records::Page;
use views::overview::{HypothesisDetails, Overview};
use views::reversal::Reversals;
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
    #[serde(default)]
    pub(crate) alert_screen: Option<AlertScreen>,
    pub(crate) drafts: Drafts,
    #[serde(default)]
    pub(crate) work: Vec<Work>,
    #[serde(default)]
    pub(crate) verdicts: Vec<(FindingId, String)>,
    #[serde(default)]
    pub(crate) reversals: Reversals,
    #[serde(default)]
    pub(crate) related: RelatedScreen,
    #[serde(default)]
    pub(crate) leaders: LeadersCard,
}

/// `notes` limits the entries of the running note. With `only_shown`, the answer lacks the charts if the
/// page would hide them all.
#[server(prefix = "/rpc", endpoint = "overview-screen", input = GetUrl, output = Text)]
pub(crate) async fn load_overview_screen(
    slug: Slug,
    #[server(default)] notes: usize,
    #[server(default)] at: Option<Micros>,
    #[server(default)] only_shown: bool,
) -> Result<Page<OverviewData>, ApiError> {
    let (backend, session) = super::request::request_context().await?;
    let snapshot = backend.incidents.load_snapshot(&session, &slug, at).await?;
    let (backend, session, slug) = (backend.as_ref(), &session, &slug);
    let (state, viewer) = (&snapshot.state, &snapshot.frame.me.actor.id);
    let overview = views::overview::build_overview(state, &snapshot.names, viewer, notes);
    let draw_charts = async {
        let leaders = draw_leaders_card(backend, session, slug, state, at).await;
        // The lanes replace every chart that nobody has pinned or watches, and those are slow to draw.
        let is_replaced = leaders.replaces_stored && state.watch.is_none();
        if only_shown && is_replaced {
            return (leaders, ChartCards { seq: state.seq, ..ChartCards::default() });
        }
        // The status and the note must stay readable when the charts cannot be drawn.
        (leaders, backend.reports.draw_chart_cards(session, slug, state).await.unwrap_or_default())
    };
    // The leadership and the alert may each wait a second for a slow source.
    let ((leaders, charts), alert_screen, related) = futures::future::join3(
        Box::pin(draw_charts),
        Box::pin(load_alert(backend, session, slug, state, at)),
        Box::pin(super::related::draw_related(backend, session, slug, at)),
    )
    .await;
    let pins = charts.cards.iter().map(|card| &card.links.pin);
    let view = OverviewData {
        leaders,
        related: related.unwrap_or_default(),
        alert_screen,
        chart_statuses: pins.map(|pin| (pin.clone(), ChartStatus::of(state, pin))).collect(),
        chat_text: views::chat::chat_copy(state, slug, ORIGIN_PLACEHOLDER),
        drafts: views::overview::offer_drafts(state),
        verdicts: views::note_feed::list_verdicts(state, notes),
        reversals: views::reversal::list_reversals(state, &snapshot.names, viewer, notes),
        work: views::work::list_work(state, &snapshot.names),
        dashboard: Dashboard { overview, charts },
        hypothesis_details: views::overview::describe_hypotheses(state),
    };
    Ok(Page { frame: snapshot.frame, view })
}

#[cfg(feature = "ssr")]
async fn load_alert(
    backend: &services::Services,
    session: &services::caller::Session,
    slug: &Slug,
    state: &ledger::model::state::State,
    at: Option<Micros>,
) -> Option<AlertScreen> {
    let alerts = backend.alerts.as_ref();
    if let Ok(Some(report)) = alerts.report_alert(session, slug, state).await {
        let screen =
            super::alerts::draw_alert_screen(alerts, session, slug, state, at, report).await;
        let earlier = at.map(|_| state);
        let screen = super::alerts::adapt_to_viewer(backend, session, slug, earlier, screen).await;
        return Some(screen);
    }
    crate::markup::overview::history::draw_without_alert(slug, state)
}
