//! Lists and searches incidents, and gives a caller their states and their live events.

mod presence;
mod service;
pub mod subscription;

pub mod event_feed;
pub(crate) mod search;

use crate::access::Access;
use crate::access::source_descriptions::SourceCatalog;
use crate::auth::Auth;
use crate::handle::Handle;
use crate::incidents::IncidentStore;
use crate::incidents::incident_cache::IncidentCache;
use crate::incidents::purge::Purger;
use crate::requests::actors::signed_in;
use ledger::id::{ActorId, Slug};
use service_types::error::ApiError;
use services::caller::Session;
use sources::clock::Clock;
use std::sync::Arc;
use store::Ledgers;
use store::coordination::Coordination;
use views::incident_row::IncidentRow;

/// Gives callers the incidents that they may see.
#[derive(Clone)]
pub struct IncidentReader {
    pub store: Arc<dyn Ledgers>,
    pub auth: Handle<Auth>,
    pub clock: Clock,
    pub coordination: Coordination,
    pub cache: Handle<IncidentCache>,
    pub build: String,
    pub demo: bool,
    pub purger: Handle<Purger>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub memory: Handle<IncidentReaderMemory>,
}

#[derive(Default)]
pub struct IncidentReaderMemory {
    directory: subscription::directory::SharedDirectory,
}

impl IncidentReader {
    /// Lists the incidents within the session's scope that have a label, newest first.
    pub async fn list_by_label(
        &self,
        session: &Session,
        name: &str,
        value: &str,
    ) -> Result<Vec<IncidentRow>, ApiError> {
        signed_in(session)?;
        let mut summaries = self.access.list_summaries(session).await?;
        summaries.retain(|summary| summary.labels.get(name).is_some_and(|own| own == value));
        Ok(summaries.iter().map(|summary| summary.row.clone()).collect())
    }

    /// Whether a credential's agent has joined this incident and never another, including those
    /// that it can no longer see.
    pub async fn has_joined_only(&self, agent: &ActorId, slug: &Slug) -> Result<bool, ApiError> {
        let mut joined = self.incidents.list_all_summaries().await?;
        joined.retain(|summary| summary.joined_agents.contains(agent));
        Ok(matches!(joined.as_slice(), [only] if only.row.slug == *slug))
    }
}
