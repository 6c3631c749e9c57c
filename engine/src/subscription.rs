//! Live access to an incident. The session is verified again before every delivery.

use crate::{CachedIncident, Engine, failed};
use api::backend::Session;
use api::error::ApiError;
use api::records::SourceCard;
use ledger::actor::Names;
use ledger::id::Slug;
use std::sync::Arc;
use tokio::sync::watch;

/// Events per read for a subscriber that is behind the in-memory buffer.
const CATCH_UP_EVENTS: u32 = 500;

/// Events as JSON, each with its sequence number.
type EventBatch = Vec<(u64, Arc<str>)>;

pub struct Subscription {
    engine: Engine,
    session_token: Option<String>,
    slug: Slug,
    incident: Arc<CachedIncident>,
}

/// Live information that is not part of the ledger.
pub struct LiveStatus {
    pub names: Names,
    pub sources: Vec<SourceCard>,
    /// Set while redacted text may remain on disk.
    pub warning: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum SubscriptionEnd {
    /// A redaction changed the slug.
    #[error("the incident has moved to {0}")]
    Moved(Slug),
    #[error(transparent)]
    Failed(#[from] ApiError),
}

impl Engine {
    /// Subscribes to an incident that the session may read.
    pub async fn subscribe(
        &self,
        session_token: Option<&str>,
        slug: &Slug,
    ) -> Result<Subscription, ApiError> {
        let session = self.authenticate(session_token).await?;
        let (ledger, ..) = self.authorize_read(&session, slug).await?;
        let incident = self.load_incident(&ledger).await?;
        Ok(Subscription {
            engine: self.clone(),
            session_token: session_token.map(str::to_owned),
            slug: slug.clone(),
            incident,
        })
    }
}

impl Subscription {
    /// Watches the latest sequence number.
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.incident.tail().watch()
    }

    /// Reads the next events after `seq`, with ratings withheld. Empty once the caller has caught
    /// up.
    pub async fn read_after(&self, seq: u64) -> Result<EventBatch, SubscriptionEnd> {
        let events = match self.incident.tail().after(seq) {
            Some(events) => events,
            None => self.read_from_store(seq).await?,
        };
        // Checked after reading, so that nothing written after a revocation is delivered.
        if !events.is_empty() {
            self.check_access().await?;
        }
        Ok(events)
    }

    pub async fn load_status(&self) -> Result<LiveStatus, SubscriptionEnd> {
        let session = self.check_access().await?;
        let (_, state, names) = self.engine.authorize_read(&session, &self.slug).await?;
        let sources = self.engine.list_incident_sources(&self.incident.ledger, &self.slug, &state);
        Ok(LiveStatus { names, sources, warning: self.engine.purge_warning(&session, &state) })
    }

    async fn read_from_store(&self, seq: u64) -> Result<EventBatch, ApiError> {
        let mut events = EventBatch::new();
        for entry in
            self.engine.read_without_ratings(&self.incident.ledger, seq, CATCH_UP_EVENTS).await?
        {
            events.push((entry.seq, serde_json::to_string(&entry).map_err(failed)?.into()));
        }
        Ok(events)
    }

    async fn check_access(&self) -> Result<Session, SubscriptionEnd> {
        let session = self.engine.reauthenticate(self.session_token.as_deref()).await?;
        if self.engine.ledger_at(&self.slug).await == Err(ApiError::Missing) {
            return Err(SubscriptionEnd::Moved(
                self.engine.find_slug(&self.incident.ledger).await?,
            ));
        }
        Ok(session)
    }
}
