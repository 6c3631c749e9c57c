//! All requests to sources and recordings. What differs between kinds is in [`connectors`].
//!
//! Only configured sources are contacted; users never supply a URL. Queries wait in a per-source
//! queue. Autocompletion and health checks run only when a permit is free, and never on a stressed
//! source. Failures become results with an explanation and are not retried.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `config`, `description` | The configuration, and its public part |
//! | `connectors`, `fetch`, `recording` | Kinds of source, the HTTP client and replays |
//! | `policy`, `restriction`, `stressed` | Which queries may be sent |
//! | `queue`, `admission`, `initiator` | When they are sent |
//! | `execute`, `pieces`, `scan`, `lookup` | Running queries |
//! | `reading`, `offload`, `memory` | Parsing responses within limits |
//! | `completion`, `metadata`, `browse`, `tools`, `alert_history` | A source's names, tools and past alerts |
//! | `health`, `progress`, `outcomes` | A source's health and activity |
//! | `request` | A query as a curl command or a link |
//! | `caches` | The type of cache, which the services use too |
//! | `clock` | The system time |

mod admission;
pub mod alert_history;
mod browse;
pub mod caches;
pub mod clock;
mod completion;
pub mod config;
pub mod connectors;
mod description;
mod execute;
mod fetch;
mod health;
mod initiator;
mod lookup;
pub mod memory;
mod metadata;
mod offload;
mod outcomes;
mod pieces;
mod policy;
mod progress;
mod queue;
mod reading;
pub mod recording;
mod request;
mod restriction;
mod scan;
mod stressed;
mod tools;

pub use admission::Admission;
pub use completion::{CompletionItem, CompletionRequest};
pub use connectors::LookupScope;
pub use execute::{Answer, QueryOutcome, QueryRequest};
pub use fetch::{parse_retry_after, wait_out_rate_limits};
pub use health::{Health, HealthState};
pub use initiator::Initiator;
pub use offload::offload_if_large;
pub use policy::{Offer, QueryRejection};
pub use reading::parse_response;
pub use request::RequestPreview;
pub use restriction::{Restriction, Restrictions};
pub use scan::ScanStep;
pub use tools::ToolList;

use crate::clock::Clock;
use crate::config::options::SourceOptions;
use crate::config::{ConfigError, Connection, SourceConfig, SourceOptionsMap};
use admission::AdmissionControl;
use connectors::{Client, Connector, Progress, SourceKeys, find_by_kind};
use evidence::import::paste::KnownSource;
use evidence::query::Query;
use evidence::reading::Reason;
use evidence::telemetry::Roles;
use evidence::time::Micros;
use fetch::Fetcher;
use futures::future::join_all;
use ledger::id::{LedgerId, StreamKey};
use ledger::model::actor::ActorKind;
use ledger::model::event::SourceMode;
use queue::QueryQueue;
use recording::ReplayClient;
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;
use store::blobs::BlobStore;
use store::coordination::Coordination;
use tokio_util::sync::CancellationToken;

const PROBE_INTERVAL: Duration = Duration::from_secs(30);

/// The grace period for cancelled queries during shutdown.
const CANCEL_TIMEOUT: Duration = Duration::from_secs(2);

/// All configured sources. Cheap to clone.
#[derive(Clone)]
pub struct Sources(Arc<Inner>);

struct Inner {
    targets: Vec<Source>,
    clock: Clock,
    /// Cancelled when the shutdown deadline passes.
    stopping: CancellationToken,
}

/// A source's configuration and runtime state, as its [`Client`] sees it.
pub struct Source {
    config: SourceConfig,
    connector: &'static dyn Connector,
    client: Arc<dyn Client>,
    options: Arc<SourceOptions>,
    /// `None` unless the source is reached by HTTP.
    fetcher: Option<Fetcher>,
    queue: Arc<QueryQueue>,
    admission: Arc<AdmissionControl>,
    health: Mutex<Health>,
    /// The keys of the languages that the server has turned out not to accept.
    unsupported_languages: OnceLock<Vec<String>>,
    mode: restriction::ModeCache,
    failures: stressed::RecentFailures,
    outcomes: outcomes::OutcomeCounts,
    /// Held by the scan that is running.
    scanning: tokio::sync::Mutex<()>,
    completions: completion::ListCache,
    rule_fetch: connectors::RuleFetch,
    alert_history: alert_history::HistoryCache,
    folder: OnceLock<PathBuf>,
    progress: Progress,
}

impl Source {
    pub fn config(&self) -> &SourceConfig {
        &self.config
    }

    pub fn connector(&self) -> &'static dyn Connector {
        self.connector
    }

    /// An absolute path where clients may keep what they can fetch again. It may not exist yet.
    pub fn folder(&self) -> Option<&Path> {
        self.folder.get().map(PathBuf::as_path)
    }

    /// What its administrator wants people and agents to know; may be empty.
    pub fn notes(&self) -> &str {
        self.options.notes.trim()
    }

    pub fn progress(&self) -> &Progress {
        &self.progress
    }

    pub fn is_recording(&self) -> bool {
        matches!(self.config.reach, Connection::Recorded(_))
    }

    /// Whether its server generates the data, as the demo's cluster does. It is queried like any
    /// other live source.
    pub fn is_simulated(&self) -> bool {
        self.options.is_simulated
    }

    /// Applies the configured limits and access rules.
    fn check_configured(&self, query: &Query) -> Result<(), QueryRejection> {
        policy::check(&self.config, query)?;
        self.client.check_access(query)
    }

    /// The caller must hold a permit.
    async fn check_languages(&self) -> Vec<String> {
        let check = self.client.list_unsupported_languages(self);
        let unsupported = self.limit_time(check).await.unwrap_or_default();
        if !unsupported.is_empty() {
            self.unsupported_languages.get_or_init(|| unsupported.clone());
        }
        unsupported
    }

    pub fn health(&self) -> Health {
        self.health.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    fn set_health(&self, health: Health) -> Health {
        self.health.lock().unwrap_or_else(PoisonError::into_inner).clone_from(&health);
        health
    }
}

/// A queued or running query.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueuedQuery {
    /// Users see only the queries of their own incident.
    pub ledger: LedgerId,
    /// The ID reserved for the result.
    pub evidence: String,
    pub stream: StreamKey,
    pub since: Micros,
    pub running: bool,
    /// The 1-based queue position, or 0 if running.
    pub place: u32,
}

impl Sources {
    /// Creates a client and a queue for each source, without connecting.
    ///
    /// # Errors
    /// [`ConfigError`] if the certificates are unusable.
    pub fn new(config: &[SourceConfig], clock: Clock) -> Result<Self, ConfigError> {
        Self::with_options(config, &SourceOptionsMap::default(), clock)
    }

    /// Like [`Sources::new`], with the options from [`config::Config::load_with_options`].
    ///
    /// # Errors
    /// [`ConfigError`] if the certificates are unusable.
    pub fn with_options(
        config: &[SourceConfig],
        options: &SourceOptionsMap,
        clock: Clock,
    ) -> Result<Self, ConfigError> {
        store::tls::install_provider();
        let target = |config: &SourceConfig| {
            let options = Arc::new(options.get(&config.name));
            let connector = find_by_kind(&config.descriptor.kind);
            let client: Arc<dyn Client> = match &options.client {
                _ if matches!(config.reach, Connection::Recorded(_)) => Arc::new(ReplayClient),
                Some(client) => client.clone(),
                None => SourceKeys::with_empty(&config.name, |keys| {
                    connector.configure(keys, &mut config.clone())
                })?,
            };
            let fetcher = match &config.reach {
                Connection::Live(live) if connector.uses_http() => {
                    Some(Fetcher::new(config, live, &options)?)
                }
                _ => None,
            };
            let queue = QueryQueue::new(&config.name, config.policy.permits);
            Ok(Source {
                config: config.clone(),
                options,
                connector,
                client,
                fetcher,
                queue,
                admission: AdmissionControl::new(config.policy.permits),
                health: Mutex::new(Health::unknown()),
                mode: Default::default(),
                failures: Default::default(),
                outcomes: Default::default(),
                completions: completion::create_cache(),
                rule_fetch: connectors::RuleFetch::default(),
                alert_history: Default::default(),
                scanning: Default::default(),
                unsupported_languages: OnceLock::new(),
                folder: OnceLock::new(),
                progress: Progress::default(),
            })
        };
        let targets = config.iter().map(target).collect::<Result<_, ConfigError>>()?;
        Ok(Self(Arc::new(Inner { targets, clock, stopping: CancellationToken::new() })))
    }

    /// Sets each source's [folder](Source::folder). Call it before the first request.
    pub fn use_folder(&self, folder: &Path) {
        let folder = std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned());
        for target in &self.0.targets {
            target.folder.get_or_init(|| folder.clone());
        }
    }

    /// Applies each source's limits to all servers together. Call it before the first request.
    pub fn share_limits(&self, coordination: &Coordination) {
        for target in &self.0.targets {
            target.queue.start(|| coordination.clone());
        }
    }

    /// In configuration order.
    pub fn list(&self) -> &[Source] {
        &self.0.targets
    }

    pub fn find(&self, source: &str) -> Option<&Source> {
        self.target(source).ok()
    }

    /// The labels and fields that a source's configuration names for the service, level and so on.
    pub fn roles(&self, source: &str) -> Roles {
        self.find(source).map(|source| source.options.roles.clone()).unwrap_or_default()
    }

    /// The names of places and of the service for an alert, which need not say from which source it comes.
    pub fn merge_roles(&self) -> Roles {
        let mut merged = Roles::default();
        for source in self.list() {
            if source.descriptor().has_metrics() {
                let roles = &source.options.roles;
                merged.places.extend(roles.places.iter().cloned());
                merged.service = merged.service.or_else(|| roles.service.clone());
            }
        }
        merged
    }

    /// The base URLs that pasted links are matched against.
    pub fn known(&self) -> Vec<KnownSource> {
        let describe = |source: &Source| {
            let kind = source.descriptor().source_kind()?;
            let mut base_urls: Vec<_> =
                source.config.ui_urls.iter().map(ToString::to_string).collect();
            base_urls.extend(Some(source.address()).filter(|address| !address.is_empty()));
            Some(KnownSource { name: source.config.name.clone(), kind, base_urls })
        };
        self.list().iter().filter_map(describe).collect()
    }

    /// The declared scrape intervals in seconds, by source name.
    pub fn list_scrape_intervals(&self) -> impl Iterator<Item = (String, u32)> {
        self.0.targets.iter().filter_map(|target| {
            Some((target.config.name.clone(), target.client.scrape_interval_secs()?))
        })
    }

    /// Validates a query without sending it.
    ///
    /// # Errors
    /// [`QueryRejection`] for an unknown source, a wrong language, a syntax error or an exceeded limit.
    pub fn check(&self, source: &str, query: &Query) -> Result<(), QueryRejection> {
        self.check_with_failures(source, query, &[])
    }

    /// Like [`check`](Self::check). A stressed source also refuses to retry any of `failed`.
    pub fn check_with_failures(
        &self,
        source: &str,
        query: &Query,
        failed: &[Query],
    ) -> Result<(), QueryRejection> {
        self.target(source)?.check_limits(query, failed)
    }

    /// Accepts a query that is about to be queued. Returns `None` for an unknown source, and for an
    /// agent while the queue is nearly full.
    pub fn admit(&self, source: &str, actor: ActorKind) -> Option<Admission> {
        let target = self.target(source).ok()?;
        target.admission.admit(actor, target.queue.count_elsewhere())
    }

    /// Queues and runs a query, storing the response in `blobs`. Dropping the future frees its
    /// slot.
    pub async fn run_query(
        &self,
        request: QueryRequest,
        blobs: &dyn BlobStore,
        cancel: CancellationToken,
    ) -> QueryOutcome {
        let target = match self.target(&request.source) {
            Ok(target) => target,
            Err(refused) => return QueryOutcome::Refused(refused.reason),
        };
        let outcome = execute::execute(target, &self.0, &request, blobs, cancel).await;
        target.outcomes.add(&outcome);
        outcomes::log(&request, &outcome);
        outcome
    }

    /// The number of a source's finished queries by outcome. Empty for an unknown source.
    pub fn list_query_counts(&self, source: &str) -> impl Iterator<Item = (&'static str, u64)> {
        self.target(source).map(|target| target.outcomes.read()).unwrap_or_default().into_iter()
    }

    /// Lists the queries that a recording suggests. Empty for a live or unknown source.
    pub fn list_recorded_queries(&self, source: &str) -> Vec<Query> {
        let replay = self.find(source).and_then(Source::replay);
        replay.map_or_else(Vec::new, |replay| replay.list_examples())
    }

    /// Also true for a paused source.
    pub fn is_stressed(&self, source: &str) -> bool {
        self.target(source).is_ok_and(|target| {
            target.config.policy.stressed || target.mode() != SourceMode::Normal
        })
    }

    /// An expression for all the indices that may be searched, if the source restricts them.
    pub fn find_allowed_indices(&self, source: &str) -> Option<String> {
        self.target(source).ok()?.client.find_allowed_indices()
    }

    /// The configured KQL for the log lines that are changes.
    pub fn find_changes_query(&self, source: &str) -> Option<String> {
        self.target(source).ok()?.client.find_changes_query()
    }

    /// Lists running and queued queries in order. Empty for an unknown source.
    pub fn list_queue(&self, source: &str) -> Vec<QueuedQuery> {
        self.target(source).map_or_else(|_| Vec::new(), |target| target.queue.list_queue())
    }

    /// Lists names for autocompletion, cached for 60 s.
    ///
    /// # Errors
    /// If the request is invalid, or the source is busy, stressed or failing.
    pub async fn complete(
        &self,
        source: &str,
        kind: CompletionRequest,
    ) -> Result<Vec<CompletionItem>, Reason> {
        let target = self.target(source).map_err(|refused| refused.reason)?;
        completion::complete(target, &self.0.clock, kind, &target.config.index).await
    }

    /// Like [`complete`](Self::complete), for the fields of any allowed index.
    pub async fn complete_fields(
        &self,
        source: &str,
        index: &str,
    ) -> Result<Vec<CompletionItem>, Reason> {
        let target = self.target(source).map_err(|refused| refused.reason)?;
        completion::complete(target, &self.0.clock, CompletionRequest::Fields, index).await
    }

    /// Like [`complete_fields`](Self::complete_fields), without the indices that have no documents in
    /// the window. That works only for the source's own time field.
    ///
    /// # Errors
    /// Why the source could not be asked.
    pub async fn list_fields_within(
        &self,
        source: &str,
        index: &str,
        time_field: &str,
        window: evidence::time::Window,
    ) -> Result<Vec<CompletionItem>, Reason> {
        let target = self.target(source).map_err(|refused| refused.reason)?;
        let range =
            (target.config.time_field == time_field).then(|| completion::round_outwards(window));
        let filter = completion::NameFilter { index: index.to_owned(), range, words: Vec::new() };
        completion::complete_within(target, &self.0.clock, CompletionRequest::Fields, filter).await
    }

    /// The fields that were last listed for the index, if any. Sends no request.
    pub fn recall_fields(&self, source: &str, index: &str) -> Vec<CompletionItem> {
        self.find(source).map(|target| completion::recall_fields(target, index)).unwrap_or_default()
    }

    /// Checks a source's health. Returns the previous result if the source is busy or stressed.
    pub async fn probe(&self, source: &str) -> Health {
        match self.target(source) {
            Ok(target) => health::probe(target, &self.0.clock).await,
            Err(refused) => {
                let state =
                    HealthState::Fails { reason: refused.reason, since: self.0.clock.now() };
                Health { state, ..Health::unknown() }
            }
        }
    }

    /// The result of the latest health check.
    pub fn health(&self, source: &str) -> Health {
        self.target(source).map_or_else(|_| Health::unknown(), Source::health)
    }

    /// Keeps every source's health and mode current until [`drain`](Self::drain). Spawn this once.
    pub async fn keep_probing(self) {
        let modes = self.0.stopping.run_until_cancelled(self.keep_refreshing_modes());
        tokio::join!(Initiator::Inquest.scope(self.keep_checking_health()), modes);
    }

    async fn keep_checking_health(&self) {
        let mut ticks = tokio::time::interval(PROBE_INTERVAL);
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = self.0.stopping.cancelled() => return,
                _ = ticks.tick() => {}
            }
            join_all(self.0.targets.iter().map(|target| health::probe(target, &self.0.clock)))
                .await;
        }
    }

    /// `None` for recordings, unknown sources and invalid queries.
    pub fn preview_request(&self, source: &str, query: &Query) -> Option<RequestPreview> {
        let target = self.find(source).filter(|target| !target.is_recording())?;
        target.client.preview(target, query)
    }

    /// Rejects new queries and waits for pending ones. After `deadline`, they end with
    /// [`QueryOutcome::ServerStopped`].
    pub async fn drain(&self, deadline: Duration) {
        for target in &self.0.targets {
            target.queue.close();
        }
        let empty = || join_all(self.0.targets.iter().map(|target| target.queue.empty()));
        let in_time = tokio::time::timeout(deadline, empty()).await.is_ok();
        self.0.stopping.cancel();
        if !in_time && tokio::time::timeout(CANCEL_TIMEOUT, empty()).await.is_err() {
            tracing::warn!(
                "some queries did not stop; they will be marked as ended at the next start"
            );
        }
    }

    async fn fetch_for_recording(
        &self,
        source: &str,
        query: &Query,
    ) -> Result<execute::CapturedResponse, QueryRejection> {
        execute::fetch_for_recording(self.target(source)?, &self.0, query).await
    }

    fn target(&self, source: &str) -> Result<&Source, QueryRejection> {
        self.0.targets.iter().find(|target| target.config.name == source).ok_or_else(|| {
            let names: Vec<&str> =
                self.0.targets.iter().map(|target| target.config.name.as_str()).collect();
            let detail = if names.is_empty() {
                "no source is configured".to_owned()
            } else {
                format!("configured: {}", names.join(", "))
            };
            QueryRejection::new(
                "unknown_source",
                format!("there is no source \"{source}\""),
                detail,
                "Choose a configured source, or add one.",
            )
        })
    }
}
