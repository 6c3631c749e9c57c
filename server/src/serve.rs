//! Runs the server from startup to graceful shutdown.

mod file_limit;
mod huge_pages;
mod startup;
mod tasks;

pub(crate) use startup::{load_custom_entries, load_declared_scopes};

use crate::demo::drill::Drills;
use crate::http::build_router;
use crate::oidc::Provider;
use axum::serve::ListenerExt;
use sources::config::ConfigError;
use startup::{Settings, Started, announce};
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;
use store::{Ledgers, Location, Storage, StoreError};
use tasks::Tasks;
use tokio::net::TcpListener;

/// How long an unreachable database may delay the exit.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(10);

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
    /// A configured source has the name of one of the demo's.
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

/// Settings that only the command line provides.
#[derive(Default)]
pub(crate) struct Flags {
    /// The TOML text to use when the options name no configuration file.
    pub default_config: String,
    pub max_file_mib: Option<u32>,
    /// Replaces the data folder.
    pub location: Option<Location>,
}

/// Serves until SIGTERM or Ctrl-C, then waits for running queries and closes the store.
pub(crate) async fn run(options: Options, flags: Flags) -> Result<(), ServeError> {
    huge_pages::disable();
    let settings = Settings::load(&options, flags)?;
    file_limit::raise();
    let storage = Storage::open(&settings.location).await?;
    // Held until shutdown, because servers cannot coordinate through SQLite.
    let _lock = match storage.sqlite() {
        Some(store) => Some(store.lock_writer().await?),
        None => None,
    };
    let unusable = |source| ServeError::Listen { address: options.listen, source };
    let listener = TcpListener::bind(options.listen).await.map_err(unusable)?;
    let address = listener.local_addr().map_err(unusable)?;
    let Started { engine, cluster } = settings.start_engine(&storage, address).await?;
    // The demo's cluster runs until shutdown, and has the drill's data before any task reads it.
    let drills = match cluster {
        Some(cluster) => {
            let drills = Drills::start(engine.clone(), cluster).await;
            Some(drills.map_err(|error| ServeError::Demo(error.to_string()))?)
        }
        None => None,
    };
    let provider = Provider::from_engine(&engine)?;
    let (stop, stopped) = tokio::sync::watch::channel(false);
    let tasks = Tasks::start(&engine, &settings.automation, stopped.clone()).await?;
    announce(&engine, address, &settings.location).await;

    let router =
        build_router(engine.clone(), &settings.automation, provider, drills.clone(), stopped);
    // Live events are small writes, which Nagle's algorithm would hold back.
    let listener = listener.tap_io(|connection| drop(connection.set_nodelay(true)));
    // Given the router itself, axum would copy every route for each connection.
    let service = router.into_make_service();
    let server = axum::serve(listener, service).with_graceful_shutdown(async move {
        wait_for_shutdown().await;
        tracing::info!("stopping: no new requests are accepted");
        engine.begin_shutdown();
        stop.send_replace(true);
    });
    let result = server.await;
    tasks.stop().await;
    let _ = tokio::time::timeout(CLOSE_TIMEOUT, storage.close()).await;
    tracing::info!("stopped");
    result.map_err(ServeError::Ended)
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
