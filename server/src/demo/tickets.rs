//! The ticket shop's incident, which visitors find unsolved. Its sources show the third minute after the page.

use super::{DemoError, ReplayedIncident, Script, replay_scripts};
use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::Response;
use core_services::failed;
use engine::Engine;
use ledger::id::{LedgerId, Slug};
use service_types::error::ApiError;
use service_types::records::UNSOLVED_DEMO_SLUG;
use services::AlertService;
use sources::recording::Recording;
use std::sync::Arc;

pub(super) const SCRIPT: Script =
    Script { file: "tickets.story", text: include_str!("../../demo/stories/tickets.story") };

const ALERT: &str = include_str!("../../demo/stories/tickets-alert.json");
/// The lines of the recording before its first response.
const HEAD: &[u8] = include_bytes!("../../demo/recording/tickets-head.jsonl");
/// The other lines, which are unpacked when a visitor first needs one.
pub(super) const RESPONSES: &[u8] = include_bytes!("../../demo/recording/tickets.jsonl.zst");

pub(super) fn slug() -> Slug {
    Slug::from(UNSOLVED_DEMO_SLUG)
}

pub(super) fn ledger() -> LedgerId {
    LedgerId("01a2b01e-5a28-7000-8000-7469636b6574".to_owned())
}

pub(super) fn recording() -> Result<Arc<Recording>, DemoError> {
    Ok(Arc::new(Recording::from_head(HEAD, || zstd::decode_all(RESPONSES))?))
}

pub(super) fn build_incident() -> Result<ReplayedIncident, DemoError> {
    replay_scripts(&ledger(), &[SCRIPT], &recording()?)
}

/// Delivers the alert when a URL first names the incident. Its first look unpacks and scans the
/// recording, which would otherwise slow down every start of the demo.
pub(crate) async fn deliver_alert_on_visit(
    State(engine): State<Engine>,
    request: Request,
    next: Next,
) -> Response {
    let target = request.uri().path_and_query().map_or("", |target| target.as_str());
    if target.contains(UNSOLVED_DEMO_SLUG)
        && let Err(error) = deliver_alert(&engine).await
    {
        tracing::warn!(%error, "could not deliver the demo's alert");
    }
    next.run(request).await
}

async fn deliver_alert(engine: &Engine) -> Result<(), ApiError> {
    // A visitor may have deleted the incident, and given its slug to another.
    if engine.store.find_ledger(&slug()).await.map_err(failed)? != Some(ledger()) {
        return Ok(());
    }
    let state = engine.incidents.state(&ledger()).await?;
    let Some(incident) = state.incident.as_ref().filter(|_| state.alert().is_none()) else {
        return Ok(());
    };
    let token = engine.auth.session_for(&incident.coordinator, engine.clock.now()).await;
    let session = engine.access.authenticate(Some(&token.map_err(failed)?)).await?;
    engine.alerts.start_from_alert(&session, &slug(), ALERT.to_owned(), true).await
}
