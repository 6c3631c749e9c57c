//! Starting an incident from an alert.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::{people::create_incident, request::request_context};
use api::alerts::AlertView;
use api::error::ApiError;
use evidence::time::Micros;
use ledger::id::{ActorId, CommandId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[server(prefix = "/rpc", endpoint = "firing-alerts", input = GetUrl, output = Text)]
pub async fn list_firing_alerts() -> Result<Vec<(String, String)>, ApiError> {
    let (backend, session) = request_context().await?;
    backend.alerts()?.list_firing(&session).await
}

/// Like `create-incident`. With Alertmanager's JSON in `alert`, it also starts a first pass.
#[server(prefix = "/rpc", endpoint = "start-incident")]
pub async fn start_incident(
    command_id: CommandId,
    title: String,
    severity: u8,
    onset: String,
    description: String,
    labels: String,
    #[server(default)] sources: Vec<String>,
    #[server(default)] usual: Vec<String>,
    #[server(default)] streams: String,
    #[server(default)] solo: Option<String>,
    #[server(default)] members: Vec<ActorId>,
    #[server(default)] private: bool,
    #[server(default)] alert: String,
) -> Result<Slug, ApiError> {
    let (id, about) = (command_id, description);
    let slug = create_incident(
        id, title, severity, onset, about, labels, sources, usual, streams, solo, members, private,
    )
    .await?;
    if !alert.is_empty() {
        let (backend, session) = request_context().await?;
        backend.alerts()?.start_from_alert(&session, &slug, alert, true).await?;
    }
    Ok(slug)
}

#[server(prefix = "/rpc", endpoint = "overview-alert", input = GetUrl, output = Text)]
pub async fn load_alert(
    slug: Slug,
    #[server(default)] at: Option<Micros>,
) -> Result<Option<AlertView>, ApiError> {
    let (backend, session) = request_context().await?;
    let snapshot = backend.load_snapshot(&session, &slug, at).await?;
    backend.alerts()?.describe_alert(&session, &slug, &snapshot.state).await
}
