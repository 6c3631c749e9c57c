//! From options to a running server, and to its orderly end.

use crate::http::{build_id, router};
use engine::auth::Auth;
use engine::{Engine, Parts};
use sources::Sources;
use sources::clock::Clock;
use sources::config::{Config, ConfigError};
use std::io::{self, Write};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::{BlobStore, FileBlobStore};
use store::{DataFolder, Ledgers, SqliteStore, StoreError};
use tokio::net::TcpListener;

/// How long running queries may go on after SIGTERM.
const DRAIN: Duration = Duration::from_secs(20);
/// How often the store is asked whether another process wrote.
const LOOK: Duration = Duration::from_secs(1);

/// What to serve.
#[derive(Clone, Debug)]
pub struct Options {
    /// The address to listen on; port 0 takes a free one.
    pub listen: SocketAddr,
    /// The folder that holds everything.
    pub data: PathBuf,
    /// The configuration file with the sources; none: no sources.
    pub config: Option<PathBuf>,
    /// Visitors may be whoever they pick, and the demo incident is there. Loopback only.
    pub demo: bool,
}

/// Why the server did not start, or ended badly.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The configuration can't be used.
    #[error(transparent)]
    Config(#[from] ConfigError),
    /// The data folder can't be used.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The address can't be listened on.
    #[error("could not listen on {address}: {source}; choose another address with --listen")]
    Listen {
        /// Which.
        address: SocketAddr,
        /// Why.
        source: io::Error,
    },
    /// The demo is for this machine alone.
    #[error("the demo lets every visitor be anybody, so it listens on loopback only, not on {0}; use 127.0.0.1, or `inquest serve`")]
    DemoInPublic(SocketAddr),
    /// A configured source has the name of one of the demo's recordings.
    #[error("the demo has a source named \"{0}\" already; give yours another name in the configuration")]
    NameOfDemo(String),
    /// The demo incident could not be told.
    #[error("the demo incident could not be made: {0}")]
    Demo(String),
    /// The server ended with an error.
    #[error("the server ended: {0}")]
    Ended(io::Error),
}

/// Serves until SIGTERM or Ctrl-C, then drains and closes.
///
/// # Errors
/// If it can't start, with what to do about it.
pub async fn run(options: Options) -> Result<(), ServeError> {
    run_with_default_config(options, "").await
}

/// Like [`run`], with the TOML text to use when `options` names no configuration file.
pub(crate) async fn run_with_default_config(options: Options, default_config: &str) -> Result<(), ServeError> {
    if options.demo && !options.listen.ip().is_loopback() {
        return Err(ServeError::DemoInPublic(options.listen));
    }
    let config = match &options.config {
        Some(file) => Config::load(file)?,
        None => Config::parse(default_config, "the command line".as_ref(), &|_| None)?,
    };
    let folder = DataFolder::create(&options.data)?;
    let store = Arc::new(SqliteStore::open(&folder).await?);
    // Held until the end: two servers on one folder would each believe its own memory.
    let _lock = store.lock_writer().await?;
    let listener = TcpListener::bind(options.listen).await.map_err(|source| ServeError::Listen { address: options.listen, source })?;
    let address = listener.local_addr().map_err(|source| ServeError::Listen { address: options.listen, source })?;

    let clock = Clock::system();
    let bodies: Arc<dyn BlobStore> = Arc::new(FileBlobStore::new(folder.bodies()));
    let mut sources = config.sources.clone();
    if options.demo {
        let recorded = crate::demo::sources();
        // The demo's queries would go to somebody's real source, and answer with today's numbers.
        if let Some(taken) = sources.iter().find(|own| recorded.iter().any(|other| other.name == own.name)) {
            return Err(ServeError::NameOfDemo(taken.name.clone()));
        }
        sources.extend(recorded);
    }
    let engine = Engine::new(Parts {
        auth: Auth::new(store.people()),
        store: store.clone(),
        bodies,
        sources: Sources::new(&sources, clock.clone())?,
        clock,
        build: build_id(),
        public_url: config
            .public_url
            .as_ref()
            .map_or_else(|| format!("http://{address}"), |url| url.as_str().trim_end_matches('/').to_owned()),
        demo: options.demo,
    });
    engine.note_start(&config.digest).await.map_err(|error| StoreError::Folder {
        attempted: "record the server start in",
        path: options.data.clone(),
        source: io::Error::other(error),
    })?;
    if options.demo {
        crate::demo::prepare(&engine).await.map_err(ServeError::Demo)?;
    }
    // People and tests read this line: the address with the port that was really taken.
    println!("listening on http://{address}, data in {}", options.data.display());
    match engine.create_setup_link().await {
        // A script may close the pipe after the first line, which would make `println!` panic.
        Ok(Some(link)) => drop(writeln!(io::stdout(), "Create the administrator account (the link works once): {link}")),
        Ok(None) => {}
        Err(error) => tracing::error!(%error, "could not create the setup link; use `inquest user add --admin`"),
    }
    if assets::chart_script().is_none() {
        tracing::warn!("this build has no web assets, so pages have no styles or charts; run `cargo xtask site`");
    }
    tracing::info!(%address, data = %options.data.display(), "listening");

    let prober = tokio::spawn(engine.sources.clone().keep_probing());
    let watcher = tokio::spawn(watch_store(engine.clone()));
    let watched = tokio::spawn(engine.clone().keep_watching());
    let purger = tokio::spawn(engine.clone().keep_purging());
    let swept = tokio::spawn(sweep(engine.clone()));
    let (stop, stopped) = tokio::sync::watch::channel(false);
    let served = axum::serve(listener, router(engine.clone(), stopped)).with_graceful_shutdown(async move {
        asked_to_stop().await;
        tracing::info!("stopping: nothing new is taken");
        stop.send_replace(true);
    });
    let ended = served.await;
    engine.sources.drain(DRAIN).await;
    engine.wait_for_runs(DRAIN).await;
    watched.abort();
    prober.abort();
    watcher.abort();
    purger.abort();
    swept.abort();
    store.close().await;
    tracing::info!("stopped");
    ended.map_err(ServeError::Ended)
}

/// Ctrl-C, or SIGTERM from whoever runs services.
async fn asked_to_stop() {
    let interrupted = tokio::signal::ctrl_c();
    match tokio::signal::unix::signal(tokio::signal::unix::SignalKind::terminate()) {
        Ok(mut terminated) => {
            tokio::select! { _ = interrupted => {}, _ = terminated.recv() => {} }
        }
        // Without a handler for SIGTERM the process ends at once on it; what was acknowledged is on disk either way.
        Err(error) => {
            tracing::warn!(%error, "SIGTERM cannot be waited for");
            let _ = interrupted.await;
        }
    }
}

/// Shows live readers what the command line or another process wrote.
async fn watch_store(engine: Engine) {
    let mut seen = None;
    let mut look = tokio::time::interval(LOOK);
    loop {
        look.tick().await;
        match engine.store.data_version().await {
            Ok(version) if seen == Some(version) => {}
            Ok(version) => {
                seen = Some(version);
                engine.refresh_live_rooms().await;
            }
            Err(error) => tracing::warn!(%error, "the store could not be looked at"),
        }
    }
}

/// Removes bodies that no event names: their server died between storing and recording.
async fn sweep(engine: Engine) {
    match engine.sweep_bodies().await {
        Ok(0) => {}
        Ok(count) => tracing::info!(count, "bodies without an event were removed"),
        Err(error) => tracing::warn!(%error, "bodies could not be swept"),
    }
}
