//! The background tasks, which every server runs.

use super::ServeError;
use automation::Notifier;
use engine::Engine;
use sources::config::AutomationConfig;
use std::io;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::{JoinHandle, JoinSet};

/// How long running queries may continue after SIGTERM.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long pending webhook notifications may delay shutdown.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) struct Tasks {
    engine: Engine,
    loops: JoinSet<()>,
    notifier: Option<JoinHandle<()>>,
}

impl Tasks {
    pub async fn start(
        engine: &Engine,
        config: &AutomationConfig,
        mut stopped: watch::Receiver<bool>,
    ) -> Result<Self, ServeError> {
        let notifier = start_notifier(engine, config, stopped.clone()).await?;
        let mut loops = JoinSet::new();
        loops.spawn(engine.sources.clone().keep_probing());
        loops.spawn(engine.clone().keep_following_store());
        loops.spawn(engine.clone().keep_watching());
        loops.spawn(engine.clone().keep_purging());
        loops.spawn(engine.clone().keep_sweeping());
        loops.spawn(engine.clone().keep_summarizing());
        loops.spawn(engine.clone().keep_tidying_alerts(config.close_untouched_after));
        loops.spawn(engine.clone().supervise_first_looks(async move {
            // An error means that the server has dropped its sender, and so has stopped too.
            let _ = stopped.changed().await;
        }));
        Ok(Self { engine: engine.clone(), loops, notifier })
    }

    /// Lets queries and notifications finish, then leaves the rest to the other servers.
    pub async fn stop(mut self) {
        self.engine.sources.drain(DRAIN_TIMEOUT).await;
        self.engine.wait_for_runs(DRAIN_TIMEOUT).await;
        if let Some(notifier) = &mut self.notifier
            && tokio::time::timeout(NOTIFY_TIMEOUT, &mut *notifier).await.is_err()
        {
            notifier.abort();
            tracing::warn!("some webhook notifications were not delivered by this server");
        }
        self.loops.shutdown().await;
        if let Err(error) = self.engine.coordination().leave().await {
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
