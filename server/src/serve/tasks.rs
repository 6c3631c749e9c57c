//! Starts and stops the engine's loops and the chat's notifier.

use super::ServeError;
use core_services::tasks::rounds::Loops;
use engine::Engine;
use public_api::Notifier;
use sources::config::AutomationConfig;
use std::io;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinHandle;

/// How long running queries may continue after SIGTERM.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long pending webhook notifications may delay shutdown.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) struct Tasks {
    engine: Engine,
    loops: Loops,
    notifier: Option<JoinHandle<()>>,
}

impl Tasks {
    pub async fn start(
        engine: &Engine,
        config: &AutomationConfig,
        stopped: watch::Receiver<bool>,
    ) -> Result<Self, ServeError> {
        let notifier = start_notifier(engine, config, stopped).await?;
        let loops = engine.start_loops(config);
        Ok(Self { engine: engine.clone(), loops, notifier })
    }

    /// Lets queries and notifications finish, then leaves the rest to the other servers.
    pub async fn stop(mut self) {
        self.engine.sources.drain(DRAIN_TIMEOUT).await;
        self.engine.queries.wait_for_runs(DRAIN_TIMEOUT).await;
        if let Some(notifier) = &mut self.notifier
            && tokio::time::timeout(NOTIFY_TIMEOUT, &mut *notifier).await.is_err()
        {
            notifier.abort();
            tracing::warn!("some webhook notifications were not delivered by this server");
        }
        self.loops.stop().await;
        if let Err(error) = self.engine.coordination.leave().await {
            tracing::warn!(%error, "the other servers will take over after a delay");
        }
    }
}

async fn start_notifier(
    engine: &Engine,
    config: &AutomationConfig,
    stopped: watch::Receiver<bool>,
) -> Result<Option<JoinHandle<()>>, ServeError> {
    let Some(url) = config.webhook_url.clone() else { return Ok(None) };
    let proxy = config.build_webhook_proxy();
    let proxy = proxy.map_err(|error| ServeError::Ended(io::Error::other(error)))?;
    let notifier = Notifier::with_proxy(engine.clone(), url, proxy).await;
    let notifier = notifier.map_err(|error| ServeError::Ended(io::Error::other(error)))?;
    Ok(Some(tokio::spawn(notifier.run(stopped))))
}
