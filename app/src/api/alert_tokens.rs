//! The tokens with which Alertmanager delivers alerts. The `revoke-token` endpoint revokes them.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use crate::features::accounts::receiver::{describe_token, draw_steps};
use api::error::ApiError;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;

/// A token in a list. The server formats its texts, which keeps that code out of the browser's
/// download.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListedAlertToken {
    pub(crate) id: String,
    pub(crate) name: String,
    /// How long it lasts, and whether it starts a first look.
    pub(crate) terms: String,
    /// What became of the last notification.
    pub(crate) last_use: String,
    /// Whether the last notification was accepted.
    pub(crate) is_delivering: bool,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct ReceiverSetup {
    pub(crate) token_id: String,
    /// What to paste and run, with the secret. It is markup in which all user text is escaped.
    pub(crate) steps: String,
}

#[server(prefix = "/rpc", endpoint = "create-alert-token")]
pub async fn create_alert_token(
    name: String,
    #[server(default)] first_pass: bool,
) -> Result<ReceiverSetup, ApiError> {
    let (backend, session) = request_context().await?;
    let issued = backend.administration()?.create_alert_token(&session, &name, first_pass).await?;
    Ok(ReceiverSetup { steps: draw_steps(&issued), token_id: issued.info.id })
}

#[server(prefix = "/rpc", endpoint = "alert-tokens", input = GetUrl, output = Text)]
pub async fn list_alert_tokens() -> Result<Vec<ListedAlertToken>, ApiError> {
    let (backend, session) = request_context().await?;
    let tokens = backend.administration()?.list_alert_tokens(&session).await?;
    Ok(tokens.into_iter().map(|token| describe_token(token, backend.now())).collect())
}
