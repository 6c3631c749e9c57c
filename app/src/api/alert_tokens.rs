//! The tokens with which Alertmanager delivers alerts. The `revoke-token` endpoint revokes them.

use super::codec::Text;
#[cfg(feature = "ssr")]
use super::request::request_context;
#[cfg(feature = "ssr")]
use crate::markup::alert_tokens::{describe_token, draw_steps};
use crate::markup::fragments::ListedAlertToken;
use crate::markup::html::Html;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[derive(Clone, Serialize, Deserialize)]
pub struct ReceiverSetup {
    pub(crate) token_id: String,
    /// What to paste and run, with the secret.
    pub(crate) steps: Html,
}

#[server(prefix = "/rpc", endpoint = "create-alert-token")]
pub async fn create_alert_token(
    name: String,
    #[server(default)] first_pass: bool,
) -> Result<ReceiverSetup, ApiError> {
    let (backend, session) = request_context().await?;
    let issued = backend.members.create_alert_token(&session, &name, first_pass).await?;
    Ok(ReceiverSetup { steps: draw_steps(&issued), token_id: issued.info.id })
}

#[server(prefix = "/rpc", endpoint = "alert-tokens", input = GetUrl, output = Text)]
pub async fn list_alert_tokens() -> Result<Vec<ListedAlertToken>, ApiError> {
    let (backend, session) = request_context().await?;
    let tokens = backend.members.list_alert_tokens(&session).await?;
    Ok(tokens.into_iter().map(describe_token).collect())
}
