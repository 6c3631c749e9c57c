//! Posts status changes, leads, the state of alerts, verdicts, conclusions and retractions to a
//! Slack-compatible webhook.
//!
//! Each incident with news gets a task of its own, so that its messages stay in order and no other
//! incident waits for them.

mod correction;
mod flapping;
mod message;
mod poster;
mod recovery;
mod text;
mod webhook;

use engine::Engine;
use ledger::id::LedgerId;
use poster::{Memory, Outbox, Poster, Received};
use reqwest::Proxy;
use service_types::error::ApiError;
use sources::config::Secret;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{RwLock, watch};
use tokio::task::{self, JoinError, JoinSet};
use webhook::Webhook;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Follows the ledgers in the background, so a slow receiver never delays a write.
pub struct Notifier {
    poster: Arc<Poster>,
    /// What no task has taken yet.
    outboxes: HashMap<LedgerId, Outbox>,
    tasks: JoinSet<Memory>,
    /// The incidents whose task is running.
    busy: HashMap<LedgerId, task::Id>,
}

impl Notifier {
    /// Of several servers, one posts at a time.
    pub async fn new(engine: Engine, url: Secret) -> Result<Self, ApiError> {
        Self::with_proxy(engine, url, None).await
    }

    /// Like [`new`](Self::new), but posts through `proxy` if there is one.
    pub async fn with_proxy(
        engine: Engine,
        url: Secret,
        proxy: Option<Proxy>,
    ) -> Result<Self, ApiError> {
        let webhook = Webhook::new(url, proxy)?;
        let feed = RwLock::new(engine.reader.follow_changes().await?);
        Ok(Self {
            poster: Arc::new(Poster { engine, feed, webhook }),
            outboxes: HashMap::new(),
            tasks: JoinSet::new(),
            busy: HashMap::new(),
        })
    }

    /// Returns once `stopped` has changed and the remaining changes are posted. That can take as long as
    /// their retries, and the next server posts whatever this one has not.
    pub async fn run(mut self, mut stopped: watch::Receiver<bool>) {
        let mut is_running = true;
        while is_running {
            is_running = tokio::time::timeout(POLL_INTERVAL, stopped.changed()).await.is_err();
            // The engine logs a failure, and the next poll reads the same events.
            let changes = self.poster.feed.write().await.poll().await.unwrap_or_default();
            for change in changes.into_iter().filter(|change| message::may_be_news(&change.event)) {
                let outbox = self.outboxes.entry(change.ledger.clone()).or_default();
                outbox.changes.push(Received { change, at: self.poster.engine.clock.now() });
            }
            while let Some(ended) = self.tasks.try_join_next_with_id() {
                self.finish_task(ended);
            }
            self.start_tasks();
        }
        while let Some(ended) = self.tasks.join_next_with_id().await {
            self.finish_task(ended);
            self.start_tasks();
        }
    }

    fn start_tasks(&mut self) {
        let is_ready = |ledger: &LedgerId, outbox: &mut Outbox| {
            outbox.is_due() && !self.busy.contains_key(ledger)
        };
        let ready: Vec<_> = self.outboxes.extract_if(is_ready).collect();
        for (ledger, outbox) in ready {
            let (poster, own) = (Arc::clone(&self.poster), ledger.clone());
            let task = self.tasks.spawn(async move { poster.post_all(&own, outbox).await });
            self.busy.insert(ledger, task.id());
        }
    }

    fn finish_task(&mut self, ended: Result<(task::Id, Memory), JoinError>) {
        let (id, memory) = ended.unwrap_or_else(|error| {
            tracing::error!(%error, "could not post to the webhook");
            (error.id(), Memory::default())
        });
        if let Some((ledger, _)) = self.busy.extract_if(|_, task| *task == id).next()
            && !memory.is_empty()
        {
            self.outboxes.entry(ledger).or_default().memory = memory;
        }
    }
}
