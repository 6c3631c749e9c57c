//! Constructs the services of one server. A service can only be given those that are built before it.

use core_services::access::Access;
use core_services::access::source_descriptions::SourceCatalog;
use core_services::accounts::Accounts;
use core_services::analyzer::{Analyzer, AnalyzerMemory};
use core_services::audit::AuditLog;
use core_services::auth::Auth;
use core_services::caches::Caches;
use core_services::commands::Writer;
use core_services::files::{Files, FilesMemory};
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::incident_cache::{IncidentCache, Scheduler};
use core_services::incidents::listing::Summaries;
use core_services::incidents::open_runs::Runs;
use core_services::incidents::purge::Purger;
use core_services::members::Members;
use core_services::queries::{Queries, QueriesMemory};
use core_services::reading::IncidentReader;
use core_services::renderer::ChartRenderer;
use core_services::requests::zones::Times;
use core_services::results::{Results, ResultsMemory};
use core_services::tasks::{ManualTime, Tasks};
use core_services::traps::{Traps, TrapsMemory};
use services::Services;
use sources::Sources;
use sources::clock::Clock;
use std::sync::{Arc, OnceLock};
use store::Ledgers;
use store::blobs::BlobStore;
use store::coordination::Coordination;
use workflows::alerts::{Alerts, AlertsMemory};
use workflows::analyses::Analyses;
use workflows::analyses::calculations::{Calculations, CalculationsMemory};
use workflows::analyses::kafka::Kafka;
use workflows::exports::charts::{Charts, ChartsMemory};
use workflows::exports::{Reports, ReportsMemory};
use workflows::following::{AlertFollower, AlertFollowerMemory, Schedule};
use workflows::redaction::Redactor;
use workflows::watches::{Watcher, Watches};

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

/// The services of one server, and what they were built from. Cheap to clone.
#[derive(Clone)]
pub struct Engine {
    pub store: Arc<dyn Ledgers>,
    pub bodies: Arc<dyn BlobStore>,
    pub auth: Handle<Auth>,
    pub sources: Sources,
    pub clock: Clock,
    pub coordination: Coordination,
    pub build: String,
    pub public_url: String,
    pub demo: bool,
    pub(crate) tasks: Tasks,

    pub times: Handle<Times>,
    pub audit: Handle<AuditLog>,
    pub(crate) purger: Handle<Purger>,
    pub incidents: Handle<IncidentStore>,
    pub catalog: Handle<SourceCatalog>,
    pub access: Handle<Access>,
    pub reader: Handle<IncidentReader>,
    pub traps: Handle<Traps>,
    pub writer: Handle<Writer>,
    pub files: Handle<Files>,
    pub results: Handle<Results>,
    pub members: Handle<Members>,
    pub accounts: Handle<Accounts>,
    pub analyzer: Handle<Analyzer>,
    pub queries: Handle<Queries>,
    pub follower: Handle<AlertFollower>,
    pub calculations: Handle<Calculations>,
    pub analyses: Handle<Analyses>,
    pub kafka: Handle<Kafka>,
    pub charts: Handle<Charts>,
    pub reports: Handle<Reports>,
    pub(crate) watcher: Handle<Watcher>,
    pub alerts: Handle<Alerts>,
    pub redactor: Handle<Redactor>,

    /// The same services behind their traits, for pages and server functions.
    pub services: Arc<Services>,
}

impl Engine {
    /// Performs no I/O: incidents are loaded on first use.
    pub fn new(parts: Parts) -> Self {
        Self::from_parts(parts, Coordination::local(), Tasks::default(), true)
    }

    /// Creates the engine of a server that shares its store with others.
    pub fn with_coordination(mut parts: Parts, coordination: Coordination) -> Self {
        parts.sources.share_limits(&coordination);
        parts.auth.share_backoff(&coordination);
        Self::from_parts(parts, coordination, Tasks::default(), true)
    }

    /// Creates an engine that can work beside a running server. It leaves pending queries alone, because
    /// it cannot tell whether that server is running them.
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
        let Parts { store, bodies, auth, sources, clock, build, public_url, demo } = parts;
        sources::connectors::register_kubernetes_reader(
            file_readers::files::readers::read_kubernetes_reply,
        );
        sources.follow_restrictions(&store);

        // Several services share these.
        let auth = Handle::new(auth);
        let caches = Caches::default();
        let renderer = ChartRenderer::new(&caches);
        let cache = Handle::new(IncidentCache::default());
        let summaries = Handle::from(caches.register(Summaries::default()));
        let runs = Handle::new(Runs::default());
        let watches = Arc::new(Watches::default());
        let schedule = Arc::new(Schedule::new(tasks.clone()));
        let schedules: Vec<Arc<dyn Scheduler>> = vec![watches.clone(), schedule.clone()];
        let custom_entries = Arc::new(OnceLock::new());

        let times = Handle::new(Times { sources: sources.clone(), clock: clock.clone() });
        let audit = Handle::new(AuditLog {
            store: store.clone(),
            auth: auth.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
        });
        let purger = Handle::new(Purger {
            store: store.clone(),
            bodies: bodies.clone(),
            memory: Handle::default(),
        });
        let incidents = Handle::new(IncidentStore {
            store: store.clone(),
            bodies: bodies.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            coordination: coordination.clone(),
            caches: caches.clone(),
            cache: cache.clone(),
            summaries: summaries.clone(),
            runs: runs.clone(),
            schedules,
            build: build.clone(),
            is_server,
            audit: audit.clone(),
            purger: purger.clone(),
            memory: Handle::default(),
        });
        let catalog = Handle::new(SourceCatalog {
            auth: auth.clone(),
            sources: sources.clone(),
            runs: runs.clone(),
        });
        let access = Handle::new(Access {
            store: store.clone(),
            auth: auth.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            demo,
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            memory: Handle::default(),
        });
        let reader = Handle::new(IncidentReader {
            store: store.clone(),
            auth: auth.clone(),
            clock: clock.clone(),
            coordination: coordination.clone(),
            cache: cache.clone(),
            build: build.clone(),
            demo,
            purger: purger.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            memory: Handle::default(),
        });
        let traps = Handle::new(Traps {
            store: store.clone(),
            bodies: bodies.clone(),
            cache: cache.clone(),
            incidents: incidents.clone(),
            memory: Handle::new(TrapsMemory::new(&caches)),
        });
        let writer = Handle::new(Writer {
            store: store.clone(),
            bodies: bodies.clone(),
            auth: auth.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            traps: traps.clone(),
        });
        let files = Handle::new(Files {
            store: store.clone(),
            bodies: bodies.clone(),
            auth: auth.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            coordination: coordination.clone(),
            public_url: public_url.clone(),
            times: times.clone(),
            audit: audit.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            writer: writer.clone(),
            memory: Handle::new(FilesMemory::new(&caches)),
        });
        let results = Handle::new(Results {
            bodies: bodies.clone(),
            sources: sources.clone(),
            files: files.clone(),
            memory: Handle::new(ResultsMemory::new(&caches)),
        });
        let members = Handle::new(Members {
            store: store.clone(),
            auth: auth.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            public_url: public_url.clone(),
            is_server,
            audit: audit.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            writer: writer.clone(),
        });
        let accounts = Handle::new(Accounts {
            store: store.clone(),
            auth: auth.clone(),
            clock: clock.clone(),
            coordination: coordination.clone(),
            public_url: public_url.clone(),
            demo,
            audit: audit.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            members: members.clone(),
            memory: Handle::default(),
        });
        let analyzer = Handle::new(Analyzer {
            bodies: bodies.clone(),
            coordination: coordination.clone(),
            renderer: renderer.clone(),
            times: times.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            files: files.clone(),
            memory: Handle::new(AnalyzerMemory::new(&caches)),
        });
        let queries = Handle::new(Queries {
            store: store.clone(),
            bodies: bodies.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            coordination: coordination.clone(),
            runs: runs.clone(),
            custom_entries: custom_entries.clone(),
            times: times.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            traps: traps.clone(),
            writer: writer.clone(),
            files: files.clone(),
            results: results.clone(),
            analyzer: analyzer.clone(),
            memory: Handle::new(QueriesMemory::new(&caches)),
        });
        let follower = Handle::new(AlertFollower {
            store: store.clone(),
            bodies: bodies.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            coordination: coordination.clone(),
            summaries: summaries.clone(),
            schedule: schedule.into(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            writer: writer.clone(),
            results: results.clone(),
            queries: queries.clone(),
            memory: Handle::new(AlertFollowerMemory::new(&caches)),
        });
        let calculations = Handle::new(Calculations {
            bodies: bodies.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            writer: writer.clone(),
            files: files.clone(),
            results: results.clone(),
            analyzer: analyzer.clone(),
            queries: queries.clone(),
            follower: follower.clone(),
            memory: Handle::new(CalculationsMemory::new(&caches)),
        });
        let analyses = Handle::new(Analyses {
            bodies: bodies.clone(),
            sources: sources.clone(),
            tasks: tasks.clone(),
            summaries: summaries.clone(),
            times: times.clone(),
            audit: audit.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            writer: writer.clone(),
            files: files.clone(),
            analyzer: analyzer.clone(),
            queries: queries.clone(),
            follower: follower.clone(),
            memory: Handle::default(),
        });
        let kafka = Handle::new(Kafka {
            bodies: bodies.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            renderer: renderer.clone(),
            times: times.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            analyzer: analyzer.clone(),
            queries: queries.clone(),
            follower: follower.clone(),
            analyses: analyses.clone(),
        });
        let charts = Handle::new(Charts {
            bodies: bodies.clone(),
            sources: sources.clone(),
            coordination: coordination.clone(),
            renderer: renderer.clone(),
            custom_entries: custom_entries.clone(),
            audit: audit.clone(),
            access: access.clone(),
            files: files.clone(),
            results: results.clone(),
            analyzer: analyzer.clone(),
            memory: Handle::new(ChartsMemory::new(&caches)),
        });
        let reports = Handle::new(Reports {
            store: store.clone(),
            bodies: bodies.clone(),
            audit: audit.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            writer: writer.clone(),
            analyzer: analyzer.clone(),
            calculations: calculations.clone(),
            charts: charts.clone(),
            memory: Handle::new(ReportsMemory::new(&caches)),
        });
        let watcher = Handle::new(Watcher {
            store: store.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            coordination: coordination.clone(),
            watches: watches.into(),
            incidents: incidents.clone(),
            access: access.clone(),
            writer: writer.clone(),
            queries: queries.clone(),
            charts: charts.clone(),
        });
        let alerts = Handle::new(Alerts {
            store: store.clone(),
            bodies: bodies.clone(),
            sources: sources.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            coordination: coordination.clone(),
            summaries: summaries.clone(),
            times: times.clone(),
            purger: purger.clone(),
            incidents: incidents.clone(),
            catalog: catalog.clone(),
            access: access.clone(),
            writer: writer.clone(),
            files: files.clone(),
            analyzer: analyzer.clone(),
            queries: queries.clone(),
            follower: follower.clone(),
            calculations: calculations.clone(),
            analyses: analyses.clone(),
            charts: charts.clone(),
            memory: Handle::new(AlertsMemory::new(&caches)),
        });
        let redactor = Handle::new(Redactor {
            store: store.clone(),
            bodies: bodies.clone(),
            clock: clock.clone(),
            tasks: tasks.clone(),
            audit: audit.clone(),
            purger: purger.clone(),
            incidents: incidents.clone(),
            access: access.clone(),
            charts: charts.clone(),
            reports: reports.clone(),
            alerts: alerts.clone(),
        });

        let services = Arc::new(Services {
            incidents: Arc::new(IncidentReader::clone(&reader)),
            writes: Arc::new(Writer::clone(&writer)),
            files: Arc::new(Files::clone(&files)),
            members: Arc::new(Members::clone(&members)),
            accounts: Arc::new(Accounts::clone(&accounts)),
            queries: Arc::new(Queries::clone(&queries)),
            analyses: Arc::new(Analyses::clone(&analyses)),
            kafka: Arc::new(Kafka::clone(&kafka)),
            calculations: Arc::new(Calculations::clone(&calculations)),
            reports: Arc::new(Reports::clone(&reports)),
            alerts: Arc::new(Alerts::clone(&alerts)),
            redactions: Arc::new(Redactor::clone(&redactor)),
        });
        Self {
            store,
            bodies,
            auth,
            sources,
            clock,
            coordination,
            build,
            public_url,
            demo,
            tasks,
            times,
            audit,
            purger,
            incidents,
            catalog,
            access,
            reader,
            traps,
            writer,
            files,
            results,
            members,
            accounts,
            analyzer,
            queries,
            follower,
            calculations,
            analyses,
            kafka,
            charts,
            reports,
            watcher,
            alerts,
            redactor,
            services,
        }
    }
}
