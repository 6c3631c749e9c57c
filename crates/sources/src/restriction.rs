//! The restrictions that incidents put on sources.
//!
//! The incidents' events are the only record. They are checked before each request, so every
//! server obeys a restriction from the moment it is acknowledged. An imported event restricts nothing,
//! because it is about the source of another installation.

use crate::config::Policy;
use crate::queue::{EnqueueError, Entry, Ticket};
use crate::{QueryRejection, Source, Sources, stressed};
use evidence::query::Query;
use evidence::reading::Reason;
use ledger::id::LedgerId;
use ledger::model::event::{Event, IncidentEvent, SourceMode};
use ledger::replay::apply::Content;
use ledger_format::decode;
use std::collections::BTreeMap;
use std::future::poll_fn;
use std::mem;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;
use store::bundle::is_imported;
use store::{Ledgers, StoreError};

/// How long pages may show an outdated mode after another server has changed it.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
const EVENT_KIND: &str = "source.mode_set";

tokio::task_local! {
    /// The mode whose limits the running query was checked against.
    static ADMITTED_MODE: SourceMode;
    /// Whether the running query has waited for nothing since its source's mode was read.
    static IS_MODE_FRESH: bool;
}

/// Runs work that meets the limits of `mode`, so that it may send requests until the mode gets
/// stricter. Other work may send them only in the normal mode.
pub(crate) fn admit_in<F: Future>(mode: SourceMode, work: F) -> impl Future<Output = F::Output> {
    ADMITTED_MODE.scope(mode, work)
}

/// Runs work directly after its source's mode was read. That reading also serves for the requests
/// that the work sends before it first waits.
pub(crate) fn run_with_fresh_mode<F: Future>(work: F) -> impl Future<Output = F::Output> {
    let (mut work, mut is_fresh) = (Box::pin(work), true);
    poll_fn(move |context| {
        IS_MODE_FRESH.sync_scope(mem::take(&mut is_fresh), || work.as_mut().poll(context))
    })
}

/// One incident's restriction of one source.
pub struct Restriction {
    pub ledger: LedgerId,
    pub mode: SourceMode,
    /// Only for those who can see the incident.
    pub reason: String,
    pub source: String,
}

/// The restrictions in force.
pub struct Restrictions {
    active: Vec<Restriction>,
    version: Version,
}

/// The number of deleted incidents, then of events read. The pair only grows.
type Version = (u64, u64);

impl Restrictions {
    pub async fn load(store: &dyn Ledgers) -> Result<Self, StoreError> {
        // First, so that the events are at least as recent.
        let deletions = store.count_deletions().await?;
        let records = store.read_kind(EVENT_KIND).await?;
        let mut latest = BTreeMap::new();
        for record in &records {
            if let Content::Event(Event::Incident(IncidentEvent::SourceModeSet {
                source,
                mode,
                why,
            })) = decode(record).event
            {
                let key = (&record.ledger, source.clone());
                let ledger = record.ledger.clone();
                latest.insert(key, (record, Restriction { ledger, mode, reason: why, source }));
            }
        }
        let mut active = Vec::new();
        for (record, restriction) in latest.into_values() {
            if restriction.mode != SourceMode::Normal && !is_imported(store, record).await? {
                active.push(restriction);
            }
        }
        Ok(Self { active, version: (deletions, records.len() as u64) })
    }

    pub fn list(&self, source: &str) -> Vec<&Restriction> {
        self.active.iter().filter(|one| one.source == source).collect()
    }

    /// The strictest mode that any incident has set.
    pub fn mode(&self, source: &str) -> SourceMode {
        self.list(source).iter().map(|one| one.mode).max().unwrap_or_default()
    }
}

/// A source's last known mode.
#[derive(Default)]
pub(crate) struct ModeCache {
    store: OnceLock<Arc<dyn Ledgers>>,
    /// The version keeps a slow read from overwriting a newer one.
    latest: Mutex<(Version, SourceMode)>,
}

impl ModeCache {
    /// Returns `None` if the restrictions are still those of version `known`, or cannot be read.
    async fn load_changed(&self, known: Version) -> Option<Restrictions> {
        let store = self.store.get()?.as_ref();
        let loaded = match store.count_deletions_and_kind(EVENT_KIND).await {
            Ok(version) if version == known => return None,
            Ok(_) => Restrictions::load(store).await,
            Err(error) => Err(error),
        };
        loaded.inspect_err(|error| tracing::warn!(%error, "could not read source modes")).ok()
    }

    fn version(&self) -> Version {
        self.lock().0
    }

    fn lock(&self) -> MutexGuard<'_, (Version, SourceMode)> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Sources {
    /// Obeys the restrictions recorded in `store`. Only the first call has an effect.
    pub fn follow_restrictions(&self, store: &Arc<dyn Ledgers>) {
        for target in &self.0.targets {
            target.mode.store.get_or_init(|| store.clone());
        }
    }

    /// Updates every source's mode. While the store is unreachable, the last known ones apply.
    pub async fn refresh_modes(&self) {
        let oldest = self.0.targets.iter().map(|target| target.mode.version()).min();
        if let Some((first, oldest)) = self.0.targets.first().zip(oldest)
            && let Some(restrictions) = first.mode.load_changed(oldest).await
        {
            self.0.targets.iter().for_each(|target| target.apply(&restrictions));
        }
    }

    pub(crate) async fn keep_refreshing_modes(&self) {
        loop {
            self.refresh_modes().await;
            tokio::time::sleep(REFRESH_INTERVAL).await;
        }
    }
}

impl Source {
    pub(crate) fn mode(&self) -> SourceMode {
        self.mode.lock().1
    }

    pub(crate) async fn refresh_mode(&self) -> SourceMode {
        if let Some(restrictions) = self.mode.load_changed(self.mode.version()).await {
            self.apply(&restrictions);
        }
        self.mode()
    }

    fn apply(&self, restrictions: &Restrictions) {
        let mode = restrictions.mode(&self.config.name);
        let mut latest = self.mode.lock();
        if restrictions.version >= latest.0 {
            *latest = (restrictions.version, mode);
            self.queue.set_permits(self.permits_in(mode));
        }
    }

    fn permits_in(&self, mode: SourceMode) -> usize {
        if mode == SourceMode::Normal { self.config.policy.permits } else { 1 }
    }

    /// Waits for a permit that is valid in the current mode.
    pub(crate) async fn acquire_permit(&self, entry: Entry) -> Result<Ticket, EnqueueError> {
        loop {
            let permits = self.permits_in(self.mode());
            let ticket = self.queue.enter(entry.clone())?;
            ticket.wait().await;
            // Otherwise the permit may have been granted before this server knew the lower limit.
            if self.permits_in(self.refresh_mode().await) >= permits {
                return Ok(ticket);
            }
        }
    }

    /// Whether the running work may send another request. See [`admit_in`].
    pub(crate) async fn check_mode(&self) -> Result<(), Reason> {
        let admitted = ADMITTED_MODE.try_with(|mode| *mode).unwrap_or_default();
        if !IS_MODE_FRESH.try_with(|is_fresh| *is_fresh).unwrap_or_default() {
            self.refresh_mode().await;
        }
        match self.mode() {
            SourceMode::Paused => Err(self.reject_paused().reason),
            mode if mode > admitted => {
                let what = format!("{} was marked as stressed", self.config.name);
                let hint = "Run a query within the limits of a stressed source.";
                Err(QueryRejection::new("stressed", what, "", hint).reason)
            }
            _ => Ok(()),
        }
    }

    /// Whether to send requests that nobody asked for, such as health checks.
    pub(crate) async fn allows_background_requests(&self) -> bool {
        !self.config.policy.stressed && self.refresh_mode().await == SourceMode::Normal
    }

    /// Checks the configured limits and those of the last known mode.
    pub(crate) fn check_limits(
        &self,
        query: &Query,
        failed: &[Query],
    ) -> Result<(), QueryRejection> {
        match self.mode() {
            SourceMode::Normal => self.check_configured(query),
            SourceMode::Stressed => {
                self.client.check_access(query)?;
                stressed::check(&self.config, query, failed)
            }
            SourceMode::Paused => Err(self.reject_paused()),
        }
    }

    /// Omits the coordinator's reason, because other incidents record the rejection.
    pub(crate) fn reject_paused(&self) -> QueryRejection {
        let hint = "Use the existing evidence until a coordinator or administrator resumes it.";
        QueryRejection::new("paused", format!("{} is paused", self.config.name), "", hint)
    }

    pub(crate) fn effective_policy(&self) -> Policy {
        let configured = self.config.policy.clone();
        match self.mode() {
            SourceMode::Normal => configured,
            _ => Policy { permits: 1, max_window_hours: Some(stressed::MAX_HOURS), ..configured },
        }
    }

    /// The limits in force, as label and value.
    pub(crate) fn describe_limits(&self) -> Vec<(String, String)> {
        let mode = Some(self.mode()).filter(|mode| *mode != SourceMode::Normal);
        let mode = mode.map(|mode| ("mode".to_owned(), mode.as_str().to_owned()));
        mode.into_iter().chain(self.effective_policy().describe_limits()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_mode_is_fresh_only_until_the_work_waits() {
        let work = async {
            assert!(IS_MODE_FRESH.get());
            tokio::task::yield_now().await;
            assert!(!IS_MODE_FRESH.get());
        };
        run_with_fresh_mode(work).await;
    }
}
