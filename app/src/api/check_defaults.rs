//! What the form of the playbook checks starts with.

use super::codec::Text;
use evidence::time::Window;
use ledger::id::Slug;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct CheckDefaults {
    /// `None` without a first look.
    pub window: Option<Window>,
    pub matchers: String,
}

#[server(prefix = "/rpc", endpoint = "check-defaults", input = GetUrl, output = Text)]
pub async fn read_check_defaults(slug: Slug) -> Result<CheckDefaults, ApiError> {
    use ledger::rules::kafka_defaults::{KafkaPage, choose_filter, find_first_look_windows};
    let state = super::load_snapshot(&slug, None).await?.state;
    Ok(CheckDefaults {
        window: find_first_look_windows(&state).map(|windows| windows.incident),
        matchers: choose_filter(&state, KafkaPage::Playbooks),
    })
}
