//! Posts the changes of one incident, in order.

use super::POLL_INTERVAL;
use super::correction::{self, Correction};
use super::flapping::SUMMARY_SECS;
use super::recovery::{self, LastChange};
use super::webhook::Webhook;
use api::error::ApiError;
use engine::{Change, ChangeFeed, Engine};
use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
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
    pub memory: Memory,
}

/// What the chat has last heard of an incident's alerts, and what it is still to hear. Without this, as
/// after a restart, the next change is posted.
#[derive(Default)]
pub(super) struct Memory {
    withheld: Option<Withheld>,
    /// The time of the flap in the last message, if that was about flapping.
    told_flap: Option<Micros>,
    told_correction: Option<Correction>,
    /// When to check whether a reading calls for a correction.
    review_due: Option<Instant>,
}

/// The last change of alerts that are flapping.
struct Withheld {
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
        let Memory { withheld, review_due, .. } = &self.memory;
        !self.changes.is_empty()
            || withheld.as_ref().is_some_and(Withheld::is_due)
            || review_due.is_some_and(|due| due <= Instant::now())
    }
}

impl Memory {
    pub fn is_empty(&self) -> bool {
        self.withheld.is_none()
            && self.told_flap.is_none()
            && self.told_correction.is_none()
            && self.review_due.is_none()
    }
}

impl Withheld {
    fn is_due(&self) -> bool {
        self.due <= Instant::now()
    }
}

impl Poster {
    pub async fn post_all(&self, ledger: &LedgerId, outbox: Outbox) -> Memory {
        let Outbox { changes, mut memory } = outbox;
        let last = self.find_firing_change(&changes).await;
        for change in changes {
            if correction::concerns_reading(&change.event) {
                memory.review_due.get_or_insert_with(|| Instant::now() + correction::DELAY);
            } else if !recovery::concerns_alert(&change.event) {
                if self.deliver(&change).await && recovery::find_verdict(&change.event).is_some() {
                    self.note_state_told(ledger, &mut memory).await;
                }
            } else if let Some(last) = &last
                && last.change.known.seq == change.seq
            {
                self.post_alert_change(change, last, &mut memory).await;
            }
        }
        if let Some(steady) = memory.withheld.take_if(|withheld| withheld.is_due()) {
            // Even if this message is lost, the next flap is news again.
            memory.told_flap = None;
            if self.post(|| self.format_message(&steady.change, Timing::OnceSteady)).await {
                self.note_state_told(ledger, &mut memory).await;
            }
        }
        if memory.review_due.take_if(|due| *due <= Instant::now()).is_some() {
            self.post_correction(ledger, &mut memory).await;
        }
        memory
    }

    /// A flap is withheld only while the last message says that the alerts flap. After any other
    /// message, silence would leave the chat with a state that no longer holds.
    async fn post_alert_change(&self, change: Change, last: &LastChange, memory: &mut Memory) {
        let Some(flapping) = last.flapping else {
            (memory.withheld, memory.told_flap) = (None, None);
            if self.deliver(&change).await {
                self.note_state_told(&change.ledger, memory).await;
            }
            return;
        };
        let at = last.change.at;
        let is_news = memory.told_flap.is_none_or(|told| told.plus_secs(SUMMARY_SECS) <= at);
        if is_news && self.deliver(&change).await {
            memory.told_flap = Some(at);
        }
        let due = Instant::now() + Duration::from_secs(flapping.steady_secs.unsigned_abs());
        memory.withheld = Some(Withheld { change, due });
    }

    async fn post_correction(&self, ledger: &LedgerId, memory: &mut Memory) {
        // A message about flapping names no state, so it needs no correction.
        if memory.told_flap.is_none()
            && let Some(correction) = self.find_correction(ledger).await
            && Some(correction) > memory.told_correction
            && self.post(|| self.format_correction(ledger, correction)).await
        {
            memory.told_correction = Some(correction);
        }
    }

    /// A message about the alerts or a verdict has told the chat what the rules show now.
    async fn note_state_told(&self, ledger: &LedgerId, memory: &mut Memory) {
        memory.told_flap = None;
        memory.told_correction = self.find_correction(ledger).await;
    }

    async fn find_correction(&self, ledger: &LedgerId) -> Option<Correction> {
        let state = wait_for_store(|| self.engine.state(ledger)).await?;
        Correction::find(&state)
    }

    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.feed.read().await.find_slug(ledger).await
    }

    /// This reads all alerts of the incident, so it must not be repeated for each alert's event.
    async fn find_firing_change(&self, changes: &[Change]) -> Option<LastChange> {
        let change = changes.iter().find(|change| recovery::concerns_alert(&change.event))?;
        let state = wait_for_store(|| self.engine.state(&change.ledger)).await?;
        recovery::find_last_change(&state)
    }

    /// A crash between the two steps makes another server post the change again.
    async fn deliver(&self, change: &Change) -> bool {
        let is_posted = self.post(|| self.format_message(change, Timing::AtOnce)).await;
        wait_for_store(|| self.acknowledge(change)).await;
        is_posted
    }

    /// Fails for a deleted incident, whose position would silence the next incident with its ID.
    async fn acknowledge(&self, change: &Change) -> Result<(), ApiError> {
        self.find_slug(&change.ledger).await?;
        self.feed.read().await.acknowledge(change).await
    }

    /// Returns whether the chat has accepted a message.
    async fn post<F>(&self, compose: impl Fn() -> F + Sync) -> bool
    where
        F: Future<Output = Option<String>>,
    {
        let Some(result) = self.webhook.post(compose).await else { return false };
        self.engine.count_delivery(result.is_ok());
        if let Err(failure) = &result {
            tracing::warn!(error = %failure.cause, "could not post to the webhook");
        }
        result.is_ok()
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
