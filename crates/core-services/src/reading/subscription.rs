//! Live access to an incident. The session is verified again before every delivery.

pub(crate) mod directory;

use super::IncidentReader;
use crate::access::participants;
use crate::auth::sha256_of;
use crate::failed;
use crate::incidents::incident_cache::CachedIncident;
use crate::incidents::shared_reads::Readers;
use crate::requests::actors::signed_in;
use directory::Directory;
use ledger::access::authorization::{Act, Audience, may};
use ledger::id::{ActorId, Slug};
use ledger::model::actor::Names;
use service_types::error::ApiError;
use service_types::records::SourceDescription;
use services::caller::Session;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// Events per read for a subscriber that is behind the in-memory buffer.
const CATCH_UP_EVENTS: u32 = 500;
/// How often the session is loaded again, which keeps it from expiring while a page is open.
const SESSION_REFRESH: Duration = Duration::from_secs(60);
/// With single sign-on a guest also depends on their sponsor's groups, which [`Readers`] omits.
const SSO_GUEST_REFRESH: Duration = Duration::from_secs(5);

/// Events as JSON, each with its sequence number.
type EventBatch = Vec<(u64, Arc<str>)>;

pub struct Subscription {
    service: IncidentReader,
    session_token: Option<String>,
    session: Session,
    session_loaded: Instant,
    /// The incident's latest event at the last status.
    status_seq: Option<u64>,
    slug: Slug,
    incident: Arc<CachedIncident>,
}

/// Live information that is not part of the ledger.
pub struct LiveStatus {
    pub names: Arc<Names>,
    pub sources: Vec<SourceDescription>,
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

impl IncidentReader {
    /// Subscribes to an incident that the session may read.
    pub async fn subscribe(
        &self,
        session_token: Option<&str>,
        slug: &Slug,
    ) -> Result<Subscription, ApiError> {
        let session = self.access.authenticate(session_token).await?;
        let (ledger, _) = self.access.authorize_incident(&session, slug).await?;
        let incident = self.incidents.load_incident(&ledger).await?;
        Ok(Subscription {
            service: self.clone(),
            session_token: session_token.map(str::to_owned),
            session,
            session_loaded: Instant::now(),
            status_seq: None,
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

    /// Reads the next events after `seq`. Empty once the caller has caught up.
    pub async fn read_after(&self, seq: u64) -> Result<EventBatch, SubscriptionEnd> {
        let events = match self.incident.tail().after(seq) {
            Some(events) => events,
            None => self.read_from_store(seq).await?,
        };
        // Checked after reading, so that nothing written after a revocation is delivered.
        if let Some((last, _)) = events.last() {
            self.check_access(*last).await?;
        }
        Ok(events)
    }

    pub async fn load_status(&mut self) -> Result<LiveStatus, SubscriptionEnd> {
        let is_sso_guest = self.session.only.is_some() && self.service.auth.oidc().is_some();
        let refresh = if is_sso_guest { SSO_GUEST_REFRESH } else { SESSION_REFRESH };
        if self.session_loaded.elapsed() >= refresh {
            self.session =
                self.service.access.reauthenticate(self.session_token.as_deref()).await?;
            self.session_loaded = Instant::now();
        }
        let seq = self.incident.tail().last_seq();
        let has_new_events = self.status_seq.replace(seq) != Some(seq);
        let Self { service, incident, session, slug, .. } = &*self;
        let directory = service.load_directory().await?;
        if !self.is_confirmed_by(&directory).await {
            self.check_access(seq).await?;
        }
        let read_names = async {
            let state = incident.lock().await.state.clone();
            // The author of a new event may be newer than the directory.
            if has_new_events {
                return service.access.load_incident_names(&incident.ledger, &state).await;
            }
            let (names, visitors) = (directory.names.clone(), &directory.private_visitors);
            service.access.select_incident_names(names, visitors, &incident.ledger, &state).await
        };
        let mut names = incident.shared_reads.names.get(incident.tail(), seq, read_names).await?;
        let state = incident.lock().await.state.clone();
        may(&state, &signed_in(session)?.actor, Act::ReadIncident)
            .map_err(|_| ApiError::Missing)?;
        if session.only.is_some() {
            let find_name = |actor: &ActorId| Some((actor.clone(), names.0.get(actor)?.clone()));
            let visible = participants(&state).into_iter().filter_map(find_name).collect();
            names = Arc::new(Names::new(visible));
        }
        let sources = service.catalog.list_incident_sources(&incident.ledger, slug, &state);
        Ok(LiveStatus { names, sources, warning: service.purger.purge_warning(session, &state) })
    }

    async fn read_from_store(&self, seq: u64) -> Result<EventBatch, ApiError> {
        let mut events = EventBatch::new();
        for entry in
            self.service.incidents.read_entries(&self.incident.ledger, seq, CATCH_UP_EVENTS).await?
        {
            events.push((entry.seq, serde_json::to_string(&entry).map_err(failed)?.into()));
        }
        Ok(events)
    }

    /// Whether the subscriber still had access a moment ago. That is too weak for delivering events.
    async fn is_confirmed_by(&self, directory: &Directory) -> bool {
        let Some(row) = directory.active_ledgers.get(&self.incident.ledger) else { return false };
        let state = self.incident.lock().await.state.clone();
        let hash = self.session_token.as_deref().and_then(sha256_of);
        hash.is_some_and(|hash| directory.session_hashes.contains(hash.as_slice()))
            && row.slug == self.slug
            && row.last_seq <= state.seq
            && self.service.access.is_visible(&self.session, &self.slug, &Audience::of(&state))
    }

    /// Fails if access ended before event `seq` was written.
    async fn check_access(&self, seq: u64) -> Result<(), SubscriptionEnd> {
        let Self { service, incident, session, slug, .. } = self;
        let shared = incident.shared_reads.access.get(incident.tail(), seq, self.load_access());
        let access = shared.await?;
        // The shared read may predate this subscription, so a mismatch is confirmed first.
        let token = self.session_token.as_deref();
        let hash = token.and_then(sha256_of).ok_or(ApiError::SignIn)?;
        if !access.session_hashes.contains(hash.as_slice()) {
            service.access.reauthenticate(token).await?;
        }
        if access.slug == *slug && service.access.is_visible(session, slug, &access.audience) {
            return Ok(());
        }
        let current = self.load_access().await?;
        if !service.access.is_in_audience(&session.caller()?, &current.audience) {
            return Err(ApiError::Missing.into());
        }
        if current.slug == *slug { Ok(()) } else { Err(SubscriptionEnd::Moved(current.slug)) }
    }

    async fn load_access(&self) -> Result<Readers, ApiError> {
        let (service, ledger) = (&self.service, &self.incident.ledger);
        let sessions = service.auth.people.list_active_session_hashes(service.clock.now());
        let (sessions, slug, state) = tokio::join!(
            sessions,
            service.incidents.find_slug(ledger),
            service.incidents.state(ledger)
        );
        let audience = Audience::of(state?.as_ref());
        Ok(Readers { session_hashes: sessions.map_err(failed)?, slug: slug?, audience })
    }
}
