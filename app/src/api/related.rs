//! The incidents that may be the same outage, and moving alerts between incidents.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::request_context;
use crate::markup::fragments::RelatedScreen;
use evidence::time::Micros;
use ledger::id::{Slug, TimelineEntryId};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[server(prefix = "/rpc", endpoint = "related-incidents", input = GetUrl, output = Text)]
pub async fn load_related(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<RelatedScreen, ApiError> {
    let (backend, session) = request_context().await?;
    draw_related(backend.as_ref(), &session, &slug, at).await
}

/// The title of the incident that a merge would close.
#[server(prefix = "/rpc", endpoint = "incident-title", input = GetUrl, output = Text)]
pub async fn load_title(slug: Slug) -> Result<String, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    state.incident.as_ref().map(|incident| incident.title.clone()).ok_or(ApiError::Missing)
}

#[server(prefix = "/rpc", endpoint = "merge-incident")]
pub async fn merge_incident(slug: Slug, other: Slug) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts.merge_incident(&session, &slug, &other).await?;
    confirm(&slug, "The incident was merged.").await
}

#[server(prefix = "/rpc", endpoint = "move-alert")]
pub async fn move_alert(slug: Slug, entry: TimelineEntryId) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts.move_alert_out(&session, &slug, entry).await?;
    confirm(&slug, "The alert has its own incident, which the overview lists under Related.").await
}

#[cfg(feature = "ssr")]
async fn confirm(slug: &Slug, text: &str) -> Result<CommandResult, ApiError> {
    let seq = super::load_snapshot(slug, None).await?.state.seq;
    Ok(CommandResult { seq, hint: Some(text.to_owned()), ..CommandResult::default() })
}

#[cfg(feature = "ssr")]
pub(super) async fn draw_related(
    backend: &services::Services,
    session: &services::caller::Session,
    slug: &Slug,
    at: Option<Micros>,
) -> Result<RelatedScreen, ApiError> {
    if at.is_some() {
        // Other incidents are known only as they are now, so this only checks the caller's access.
        backend.incidents.load_snapshot(session, slug, None).await?;
        return Ok(RelatedScreen::default());
    }
    let relatives = backend.alerts.list_related(session, slug, true).await?;
    Ok(crate::markup::overview::related_list::draw(&relatives))
}
