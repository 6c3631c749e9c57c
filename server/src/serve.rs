//! Server startup, background tasks and graceful shutdown.

use crate::http::{build_id, build_router};
use crate::oidc::Provider;
use analysis::playbooks::{Playbook, load_folder};
use automation::Notifier;
use axum::serve::ListenerExt;
use engine::auth::Auth;
use engine::{Engine, Parts};
use sources::Sources;
use sources::clock::Clock;
use sources::config::{AutomationConfig, Config, ConfigError, SignInConfig};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::{BlobStore, FileBlobStore};
use store::{DataFolder, Ledgers, SqliteStore, StoreError};
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

/// How long running queries may continue after SIGTERM.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long pending webhook notifications may delay shutdown.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(3);
/// How often to check the store for writes by other processes.
const STORE_POLL_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Clone, Debug)]
pub struct Options {
    /// Port 0 selects a free port.
    pub listen: SocketAddr,
    /// The data folder.
    pub data: PathBuf,
    /// The configuration file that defines the sources.
    pub config: Option<PathBuf>,
    /// Loads the demo incident and lets visitors sign in as any demo user. Loopback only.
    pub demo: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("could not listen on {address}: {source}; choose another address with --listen")]
    Listen { address: SocketAddr, source: io::Error },
    /// The demo was started on a non-loopback address.
    #[error(
        "the demo has no authentication, so it listens on loopback only, not on {0}; use 127.0.0.1, or `inquest serve`"
    )]
    DemoInPublic(SocketAddr),
    /// A configured source has the name of one of the demo's recordings.
    #[error(
        "the demo has a source named \"{0}\" already; give yours another name in the configuration"
    )]
    NameOfDemo(String),
    #[error("the demo incident could not be created: {0}")]
    Demo(String),
    /// The server failed after it had started.
    #[error("the server failed: {0}")]
    Ended(io::Error),
}

/// Serves until SIGTERM or Ctrl-C, then waits for running queries and closes the store.
///
/// # Errors
/// Fails if the configuration, data folder or listen address is unusable.
pub async fn run(options: Options) -> Result<(), ServeError> {
    run_with_flags(options, Flags::default()).await
}

fn load_playbooks(path: PathBuf) -> Result<Vec<Playbook>, StoreError> {
    load_folder(&path).map_err(|error| StoreError::Folder {
        attempted: "load the playbooks in",
        path,
        source: io::Error::other(error),
    })
}

/// Settings that only the command line provides.
#[derive(Default)]
pub(crate) struct Flags {
    /// The TOML text to use when the options name no configuration file.
    pub default_config: String,
    pub max_file_mib: Option<u32>,
    pub location: Option<store::Location>,
}

pub(crate) async fn run_with_flags(options: Options, flags: Flags) -> Result<(), ServeError> {
    if options.demo && !options.listen.ip().is_loopback() {
        return Err(ServeError::DemoInPublic(options.listen));
    }
    let (config, source_options) = match &options.config {
        Some(file) => Config::load_with_options(file)?,
        None => {
            Config::parse_with_options(&flags.default_config, "the command line".as_ref(), &|_| {
                None
            })?
        }
    };
    let sign_in =
        options.config.as_deref().map(SignInConfig::load).transpose()?.unwrap_or_default();
    let automation =
        options.config.as_deref().map(AutomationConfig::load).transpose()?.unwrap_or_default();
    let folder = DataFolder::create(&options.data)?;
    let store = Arc::new(SqliteStore::open(&folder).await?);
    // Held until shutdown: two servers on one folder would each trust their own cached state.
    let _lock = store.lock_writer().await?;
    let listener = TcpListener::bind(options.listen)
        .await
        .map_err(|source| ServeError::Listen { address: options.listen, source })?;
    let address = listener
        .local_addr()
        .map_err(|source| ServeError::Listen { address: options.listen, source })?;

    // Real sources need the real time.
    let clock = if options.demo && config.sources.is_empty() {
        crate::demo::clock(store.as_ref())
            .await
            .map_err(|error| ServeError::Demo(error.to_string()))?
    } else {
        Clock::system()
    };
    let bodies: Arc<dyn BlobStore> = Arc::new(FileBlobStore::new(folder.bodies()));
    let mut sources = config.sources.clone();
    if options.demo {
        let recorded = crate::demo::sources();
        // With a shared name, the demo's queries would be sent to a real source.
        if let Some(duplicate) =
            sources.iter().find(|own| recorded.iter().any(|other| other.name == own.name))
        {
            return Err(ServeError::NameOfDemo(duplicate.name.clone()));
        }
        sources.extend(recorded);
    }
    let engine = Engine::new(Parts {
        auth: Auth::new(store.people()).with_config(sign_in),
        store: store.clone(),
        bodies,
        sources: Sources::with_options(&sources, &source_options, clock.clone())?,
        clock,
        build: build_id(),
        public_url: config.public_url.as_ref().map_or_else(
            || format!("http://{address}"),
            |url| url.as_str().trim_end_matches('/').to_owned(),
        ),
        demo: options.demo,
    });
    let provider = Provider::from_engine(&engine)?;
    if let Some(limit) = flags.max_file_mib {
        engine.set_max_file_mib(limit);
    }
    engine.set_playbooks(load_playbooks(options.data.join("playbooks"))?);
    engine.record_start(&config.digest).await.map_err(|error| StoreError::Folder {
        attempted: "record the server start in",
        path: options.data.clone(),
        source: io::Error::other(error),
    })?;
    if options.demo {
        crate::demo::prepare(&engine).await.map_err(ServeError::Demo)?;
    }
    // Scripts parse this line to find the port.
    println!("listening on http://{address}, data in {}", options.data.display());
    match engine.create_setup_link().await {
        // A script may close the pipe after the first line, which would make `println!` panic.
        Ok(Some(link)) => drop(writeln!(
            io::stdout(),
            "Create the administrator account (the link works once): {link}"
        )),
        Ok(None) => {}
        Err(error) => {
            tracing::error!(%error, "could not create the setup link; use `inquest user add --admin`")
        }
    }
    if assets::chart_script().is_none() {
        tracing::warn!(
            "this build has no web assets, so pages have no styles or charts; run `cargo xtask site`"
        );
    }
    tracing::info!(%address, data = %options.data.display(), "listening");

    let prober = tokio::spawn(engine.sources.clone().keep_probing());
    let store_poller = tokio::spawn(watch_store(engine.clone()));
    let watch_runner = tokio::spawn(engine.clone().keep_watching());
    let purger = tokio::spawn(engine.clone().keep_purging());
    let sweeper = tokio::spawn(remove_orphaned_blobs(engine.clone()));
    // Live events are small writes, which Nagle's algorithm would hold back.
    let listener = listener.tap_io(|connection| drop(connection.set_nodelay(true)));
    let (stop, stopped) = tokio::sync::watch::channel(false);
    let notifier = start_notifier(&engine, &automation, stopped.clone()).await?;
    let router = build_router(engine.clone(), &automation, provider, stopped);
    let server = axum::serve(listener, router).with_graceful_shutdown(async move {
        wait_for_shutdown().await;
        tracing::info!("stopping: no new requests are accepted");
        stop.send_replace(true);
    });
    let result = server.await;
    engine.sources.drain(DRAIN_TIMEOUT).await;
    engine.wait_for_runs(DRAIN_TIMEOUT).await;
    if let Some(notifier) = notifier
        && tokio::time::timeout(NOTIFY_TIMEOUT, notifier).await.is_err()
    {
        tracing::warn!("some webhook notifications were not delivered");
    }
    watch_runner.abort();
    prober.abort();
    store_poller.abort();
    purger.abort();
    sweeper.abort();
    store.close().await;
    tracing::info!("stopped");
    result.map_err(ServeError::Ended)
}

async fn start_notifier(
    engine: &Engine,
    config: &AutomationConfig,
    stopped: tokio::sync::watch::Receiver<bool>,
) -> Result<Option<JoinHandle<()>>, ServeError> {
    let Some(url) = config.webhook_url.clone() else { return Ok(None) };
    let notifier = Notifier::new(engine.clone(), url).await;
    let notifier = notifier.map_err(|error| ServeError::Ended(io::Error::other(error)))?;
    Ok(Some(tokio::spawn(notifier.run(stopped))))
}

/// Resolves on Ctrl-C or SIGTERM.
async fn wait_for_shutdown() {
    let interrupted = tokio::signal::ctrl_c();
    match tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate()) {
        Ok(mut terminated) => {
            tokio::select! { _ = interrupted => {}, _ = terminated.recv() => {} }
        }
        // Without a handler SIGTERM ends the process at once. Acknowledged writes are already on
        // disk.
        Err(error) => {
            tracing::warn!(%error, "could not install the SIGTERM handler");
            let _ = interrupted.await;
        }
    }
}

/// Pushes writes by other processes, such as the CLI, to connected browsers.
async fn watch_store(engine: Engine) {
    let mut seen = None;
    let mut interval = tokio::time::interval(STORE_POLL_INTERVAL);
    loop {
        interval.tick().await;
        match engine.store.data_version().await {
            Ok(version) if seen == Some(version) => {}
            Ok(version) => {
                seen = Some(version);
                engine.refresh_live_incidents().await;
            }
            Err(error) => tracing::warn!(%error, "could not poll the store"),
        }
    }
}

/// Removes blobs left by a crash between storing a blob and recording its event.
async fn remove_orphaned_blobs(engine: Engine) {
    match engine.sweep_bodies().await {
        Ok(0) => {}
        Ok(count) => tracing::info!(count, "removed orphaned blobs"),
        Err(error) => tracing::warn!(%error, "could not remove orphaned blobs"),
    }
}
