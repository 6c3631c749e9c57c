//! Authorizes and executes commands, queries and analyses, independently of any transport.
//!
//! A command loads the current state, passes `may` and `decide`, is appended at the expected
//! sequence number, and notifies subscribers. A query starts as the command `AskQuery`, which
//! allocates its evidence ID. It is then queued, fetched, parsed and recorded as `QueryAnswered`.
//!
//! Methods that take a session or an actor authorize it. Methods that take only a ledger or a state
//! expect them to come from [`Engine::authorize_read`].
//!
//! Each module imports only those above it. The methods that they add to [`Engine`] can be called
//! from any of them.
//!
//! | Module | Contents |
//! |---|---|
//! | `tasks` | Background tasks, their timers and their shutdown |
//! | `requests` | A request's actor, IDs, time zone and errors |
//! | `audit` | The audit log and the system ledger |
//! | `access` | Signing in, tokens, members, and who may see an incident |
//! | `result_views` | The list of result views |
//! | `parsing` | Reading stored evidence within limits on memory |
//! | `incidents` | Cached states, lists, search and subscriptions |
//! | `files` | The analysis and previews of uploaded files |
//! | `traps` | Warnings about misleading queries |
//! | `commands` | The write path, uploads, timeline imports and deletion |
//! | `queries` | Running, watching and comparing queries, and their results |
//! | `following` | Reading an incident's rules and metrics live, and measuring its actions |
//! | `analyses` | Registered analyses, the log explorer, calculations, playbooks and checked numbers |
//! | `exports` | Charts, tables, proofs and documents |
//! | `alerts` | Routing an alert, its first look, and its scope |
//! | `redaction` | Removing content from everything above |
//! | `loops` | The list of the loops that every server runs |

pub mod access;
mod alerts;
mod analyses;
pub mod audit;
mod commands;
pub mod exports;
mod files;
mod following;
mod incidents;
mod loops;
mod parsing;
mod queries;
mod redaction;
pub mod requests;
pub mod result_views;
mod tasks;
mod traps;

pub use access::alert_tokens::AlertSender;
pub use access::command_line_session;
pub use access::seats::{Bearer, CredentialHolder, Seat};
pub use access::stream_moves::StreamMove;
pub use access::tokens::children::{ConnectedAgent, NewAgent, StreamOffer};
pub use access::tokens::{TokenHolder, is_budget_exhausted};
pub use alerts::related::{AlertRoute, RoutedIncident};
pub use analyses::registry::Registry;
pub use commands::execute::Executed;
pub use commands::upload::{DEFAULT_MAX_FILE_MIB, NewUpload, UploadError, UploadReceipt};
pub use files::images::detect_image_type;
pub use incidents::alert_facts::SENDER_LABEL;
pub use incidents::event_feed::{Change, ChangeFeed};
pub use incidents::incident_cache::{CachedIncident, Tail};
pub use incidents::subscription::{LiveStatus, Subscription, SubscriptionEnd};
pub use parsing::{hold_memory, is_redacted, raw_of};
pub use queries::admission::is_queue_busy;
pub use queries::comparison::Comparison;
pub use queries::effects::{compare_windows, series_of};
pub use queries::results::align_series;
pub use requests::zones::zone as find_zone;
pub use tasks::{Loops, ManualTime, TaskCount};

use crate::access::auth::Auth;
use crate::exports::drawing::ChartRenderer;
use crate::tasks::Tasks;
use api::credentials::CredentialInfo;
use api::error::ApiError;
use api::records::{DemoPerson, ResultView, TokenInfo};
use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
use sources::Sources;
use sources::clock::Clock;
use std::sync::{Arc, OnceLock, RwLock};
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::{Coordination, Lease};

/// The entry point for all requests. Cheap to clone.
#[derive(Clone)]
pub struct Engine(Arc<Inner>);

/// The dependencies and settings of an [`Engine`].
pub struct Parts {
    /// Ledgers and events.
    pub store: Arc<dyn Ledgers>,
    /// The blob store for raw responses and files.
    pub bodies: Arc<dyn BlobStore>,
    pub auth: Auth,
    pub sources: Sources,
    pub clock: Clock,
    /// The build ID of the web assets.
    pub build: String,
    /// The base URL for links, without a trailing slash.
    pub public_url: String,
    /// Lets visitors act as any demo user. Safe only on loopback.
    pub demo: bool,
}

struct Inner {
    parts: Parts,
    coordination: Coordination,
    tasks: Tasks,
    /// The command line cannot tell whether a server is running a pending query.
    is_server: bool,
    cache: incidents::incident_cache::IncidentCache,
    directory: incidents::subscription::SharedDirectory,
    purge: redaction::PurgeStatus,
    redactions: redaction::AppliedRedactions,
    deletions: commands::deletion::AppliedDeletions,
    runs: queries::runs::Runs,
    watches: queries::watch::Watches,
    schedule: Arc<following::Schedule>,
    reading_rate_limits: Arc<following::ReadingRateLimits>,
    kept_steps: Arc<following::KeptSteps>,
    first_looks: alerts::FirstLooks,
    deliveries: incidents::webhook_counts::DeliveryCounts,
    /// Keeps this server's setup link valid.
    setup_link: tokio::sync::Mutex<Option<Lease>>,
    renderer: ChartRenderer,
    demo_users: OnceLock<Vec<DemoPerson>>,
    max_file_mib: OnceLock<u32>,
    files: parsing::ParseCache<files::Corrections, Arc<file_readers::FileAnalysis>>,
    file_layouts: parsing::ParseCache<files::Corrections, file_readers::files::viewer::FileLayout>,
    file_tests: parsing::ParseCache<String, bool>,
    file_spans: parsing::ParseCache<files::Corrections, evidence::time::Window>,
    explorations: parsing::ParseCache<(files::Corrections, String), api::explore::Exploration>,
    results: parsing::ParseCache<(Slug, files::Corrections), ResultView>,
    charts: parsing::ParseCache<exports::charts::ChartKey, charts::Chart>,
    alert_figures: parsing::ParseCache<alerts::FigureKey, api::alerts::AlertChart>,
    series_names: parsing::ParseCache<(), Vec<String>>,
    safe_names: parsing::ParseCache<(), std::collections::BTreeSet<String>>,
    cards: exports::charts::CardCache,
    playbooks: OnceLock<Vec<playbooks::Playbook>>,
    traps: traps::Library,
    custom_entries: OnceLock<scan::changes::CustomEntries>,
    declared_scopes: OnceLock<scan::changes::DeclaredScopes>,
    checks: parsing::ParseCache<(), playbooks::Measurement>,
    indexes: analyses::numbers::IndexCache,
    version_support: exports::retractions::SupportCache,
    summaries: incidents::listing::Summaries,
    analyses: RwLock<Registry>,
    analysis_results: analyses::ResultCache,
    parsed_blobs: analyses::ParsedBlobs,
}

impl std::ops::Deref for Engine {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.0.parts
    }
}

impl Engine {
    /// Performs no I/O: incidents are loaded on first use.
    pub fn new(parts: Parts) -> Self {
        Self::from_parts(parts, Coordination::local(), Tasks::default(), true)
    }

    /// Creates an engine that can work beside a running server: it leaves pending queries alone.
    pub fn for_command_line(parts: Parts) -> Self {
        Self::from_parts(parts, Coordination::local(), Tasks::default(), false)
    }

    /// Creates an engine for a test, whose clock and timers move only with `time`. Build the sources
    /// with [`ManualTime::clock`] too.
    pub fn with_manual_time(parts: Parts, time: &ManualTime) -> Self {
        let parts = Parts { clock: time.clock(), ..parts };
        Self::from_parts(parts, Coordination::local(), time.tasks.clone(), true)
    }

    fn from_parts(parts: Parts, coordination: Coordination, tasks: Tasks, is_server: bool) -> Self {
        sources::connectors::register_kubernetes_reader(
            file_readers::files::readers::read_kubernetes_reply,
        );
        parts.sources.follow_restrictions(&parts.store);
        let inner = Arc::new(Inner {
            parts,
            coordination,
            tasks: tasks.clone(),
            is_server,
            cache: incidents::incident_cache::IncidentCache::default(),
            directory: incidents::subscription::SharedDirectory::default(),
            purge: redaction::PurgeStatus::default(),
            redactions: redaction::AppliedRedactions::default(),
            deletions: commands::deletion::AppliedDeletions::default(),
            runs: queries::runs::Runs::default(),
            watches: queries::watch::Watches::default(),
            schedule: Arc::new(following::Schedule::new(tasks)),
            reading_rate_limits: Arc::default(),
            kept_steps: Arc::default(),
            first_looks: alerts::FirstLooks::default(),
            deliveries: incidents::webhook_counts::DeliveryCounts::default(),
            setup_link: Default::default(),
            renderer: ChartRenderer::default(),
            demo_users: OnceLock::new(),
            max_file_mib: OnceLock::new(),
            files: parsing::ParseCache::new(),
            file_layouts: files::build_layout_cache(),
            // An entry weighs about this many bytes with its key.
            file_tests: parsing::ParseCache::with_weigher(1024 * 1024, |_| 256),
            file_spans: parsing::ParseCache::new(),
            explorations: parsing::ParseCache::new(),
            results: parsing::ParseCache::new(),
            charts: parsing::ParseCache::new(),
            alert_figures: parsing::ParseCache::new(),
            series_names: parsing::ParseCache::new(),
            safe_names: parsing::ParseCache::new(),
            cards: exports::charts::CardCache::new(),
            playbooks: OnceLock::new(),
            traps: traps::Library::default(),
            custom_entries: OnceLock::new(),
            declared_scopes: OnceLock::new(),
            checks: parsing::ParseCache::new(),
            indexes: analyses::numbers::IndexCache::new(),
            version_support: exports::retractions::SupportCache::new(),
            summaries: incidents::listing::Summaries::default(),
            analyses: RwLock::new(Registry::built_in()),
            analysis_results: analyses::ResultCache::default(),
            parsed_blobs: analyses::create_parsed_blobs(),
        });
        Self(inner)
    }

    fn tasks(&self) -> &Tasks {
        &self.0.tasks
    }

    /// Sets the users that visitors may act as in demo mode. Only the first call has an effect.
    pub fn set_demo_users(&self, users: Vec<DemoPerson>) {
        self.0.demo_users.get_or_init(|| users);
    }

    fn demo_users(&self) -> Vec<DemoPerson> {
        self.0.demo_users.get().cloned().unwrap_or_default()
    }

    /// Resolves a slug; `Missing` if it is unknown.
    pub async fn ledger_at(&self, slug: &Slug) -> Result<LedgerId, ApiError> {
        self.store.find_ledger(slug).await.map_err(failed)?.ok_or(ApiError::Missing)
    }

    /// A ledger's current slug, which a redaction can change.
    pub(crate) async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.store.find_slug(ledger).await.map_err(failed)?.ok_or(ApiError::Missing)
    }
}

/// Logs an internal error with its causes, and returns an error that shows the user only a
/// reference.
pub fn failed(error: impl std::error::Error) -> ApiError {
    let reference = crate::requests::ids::reference();
    let mut causes = error.to_string();
    let mut source = error.source();
    while let Some(cause) = source {
        causes = format!("{causes}: {cause}");
        source = cause.source();
    }
    tracing::error!(reference, causes, "request failed");
    if store::is_disk_full(&error) {
        ApiError::disk_full()
    } else if store::is_unavailable(&error) {
        ApiError::unavailable()
    } else {
        ApiError::Failed { reference }
    }
}
