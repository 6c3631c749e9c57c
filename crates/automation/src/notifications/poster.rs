//! Posts the changes of one incident, in order.

use super::webhook::Webhook;
use super::{POLL_INTERVAL, course};
use api::error::ApiError;
use engine::{Change, ChangeFeed, Engine};
use ledger::id::{LedgerId, Slug};
use ledger::rules::alert::{FiringChange, STEADY_SECS};
use std::time::Duration;
use tokio::sync::RwLock;
use tokio::time::Instant;

/// Outlasts a database failover, but not a damaged incident.
const STORE_ATTEMPTS: u32 = 300;

/// What the tasks of all incidents share.
pub(super) struct Poster {
    pub engine: Engine,
    pub feed: RwLock<ChangeFeed>,
    pub webhook: Webhook,
}

/// What is left to post about one incident.
#[derive(Default)]
pub(super) struct Outbox {
    pub changes: Vec<Change>,
    pub withheld: Option<Withheld>,
}

/// The last change of alerts that are flapping.
pub(super) struct Withheld {
    change: Change,
    /// When they will have been steady for long enough to post it.
    due: Instant,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Timing {
    AtOnce,
    OnceSteady,
}

impl Outbox {
    pub fn is_due(&self) -> bool {
        !self.changes.is_empty() || self.withheld.as_ref().is_some_and(Withheld::is_due)
    }
}

impl Withheld {
    fn is_due(&self) -> bool {
        self.due <= Instant::now()
    }
}

impl Poster {
    /// Returns the change that is still withheld.
    pub async fn post_all(&self, Outbox { changes, mut withheld }: Outbox) -> Option<Withheld> {
        let firing = self.find_firing_change(&changes).await;
        for change in changes {
            if !course::concerns_alert(&change.event) {
                self.deliver(&change).await;
            } else if let Some(firing) = &firing
                && firing.known.seq == change.seq
            {
                // The first flap is announced as such, and the later ones are not.
                if firing.flaps <= 1 {
                    self.deliver(&change).await;
                }
                let due = Instant::now() + Duration::from_secs(STEADY_SECS.unsigned_abs());
                withheld = (firing.flaps > 0).then_some(Withheld { change, due });
            }
        }
        if let Some(steady) = withheld.take_if(|withheld| withheld.is_due()) {
            self.post(&steady.change, Timing::OnceSteady).await;
        }
        withheld
    }

    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.feed.read().await.find_slug(ledger).await
    }

    /// This reads all alerts of the incident, so it must not be repeated for each alert's event.
    async fn find_firing_change(&self, changes: &[Change]) -> Option<FiringChange> {
        let change = changes.iter().find(|change| course::concerns_alert(&change.event))?;
        let state = wait_for_store(|| self.engine.state(&change.ledger)).await?;
        course::find_last_change(&state)
    }

    /// A crash between the two steps makes another server post the change again.
    async fn deliver(&self, change: &Change) {
        self.post(change, Timing::AtOnce).await;
        wait_for_store(|| self.acknowledge(change)).await;
    }

    /// Fails for a deleted incident, whose position would silence the next incident with its ID.
    async fn acknowledge(&self, change: &Change) -> Result<(), ApiError> {
        self.find_slug(&change.ledger).await?;
        self.feed.read().await.acknowledge(change).await
    }

    async fn post(&self, change: &Change, timing: Timing) {
        let Some(result) = self.webhook.post(|| self.format_message(change, timing)).await else {
            return;
        };
        self.engine.count_delivery(result.is_ok());
        if let Err(failure) = result {
            tracing::warn!(error = %failure.cause, "could not post to the webhook");
        }
    }
}

/// `None` if the incident has been deleted, or the store keeps failing.
pub(super) async fn wait_for_store<T, F>(attempt: impl Fn() -> F) -> Option<T>
where
    F: Future<Output = Result<T, ApiError>>,
{
    for _ in 0..STORE_ATTEMPTS {
        match attempt().await {
            Ok(value) => return Some(value),
            Err(ApiError::Missing) => return None,
            Err(_) => tokio::time::sleep(POLL_INTERVAL).await,
        }
    }
    tracing::warn!("gave up on a webhook notification, because the store keeps failing");
    None
}
