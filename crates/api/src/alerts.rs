//! Starting an incident from an alert.

use serde::{Deserialize, Serialize};
#[cfg(feature = "backend")]
use {
    crate::{backend::Session, error::ApiError},
    ledger::{id::Slug, state::State},
};

#[cfg(feature = "backend")]
#[async_trait::async_trait]
pub trait Alerts: Send + Sync {
    /// A name and Alertmanager's JSON for each rule that fires on a source that the caller may use.
    async fn list_firing(&self, session: &Session) -> Result<Vec<(String, String)>, ApiError>;
    /// Records the alerts in `json` as the start of the caller's incident, unless it has one. The
    /// first pass runs in the background.
    async fn start_from_alert(
        &self,
        session: &Session,
        slug: &Slug,
        json: String,
        runs_first_pass: bool,
    ) -> Result<(), ApiError>;
    /// `None` for an incident without an alert.
    async fn describe_alert(
        &self,
        session: &Session,
        slug: &Slug,
        state: &State,
    ) -> Result<Option<AlertView>, ApiError>;
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct AlertView {
    /// An HTTP or HTTPS URL.
    pub runbook: Option<String>,
    /// When the impact began and how that is known, until a person corrects it.
    pub onset: Option<String>,
    pub is_running: bool,
    /// The sentence of "What changed", and its first services. Empty once there is a hypothesis.
    pub headline: String,
    pub leads: Vec<String>,
    pub skipped: Vec<String>,
}
