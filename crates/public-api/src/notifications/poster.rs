//! Posts the changes of one incident, in order.

use super::POLL_INTERVAL;
use super::correction::{self, Correction};
use super::flapping::SUMMARY_SECS;
use super::recovery::{self, LastChange};
use super::webhook::Webhook;
use backon::{ConstantBuilder, Retryable};
use core_services::reading::event_feed::{Change, ChangeFeed};
use engine::Engine;
use evidence::time::Micros;
use ledger::id::{LedgerId, Slug};
use service_types::error::ApiError;
use std::time::Duration;
use tokio::sync::RwLock;
use tokio::time::Instant;

/// Outlasts a database failover, but not a damaged incident.
const STORE_RETRIES: ConstantBuilder =
    ConstantBuilder::new().with_delay(POLL_INTERVAL).with_max_times(300);
/// How long a message is retried. After a restart, the feed repeats the unacknowledged changes of as
/// long a time.
const RETRY_SECS: i64 = 3_600;

/// What the tasks of all incidents share.
pub(super) struct Poster {
    pub engine: Engine,
    pub feed: RwLock<ChangeFeed>,
    pub webhook: Webhook,
}

/// What is left to post about one incident.
#[derive(Default)]
pub(super) struct Outbox {
    pub changes: Vec<Received>,
    pub memory: Memory,
}

pub(super) struct Received {
    pub change: Change,
    /// Its retries count from here, and so include the wait for earlier messages.
    pub at: Micros,
}

/// What the chat has last heard of an incident's alerts, and what it is still to hear. Without this, as
/// after a restart, the next change is posted.
#[derive(Default)]
pub(super) struct Memory {
    withheld: Option<Withheld>,
    /// The time of the flap in the last message, if that was about flapping.
    told_flap: Option<Micros>,
    told_correction: Option<Correction>,
    /// Whether the last message about the rules left their recovery in doubt.
    has_told_doubt: bool,
    review: Option<Review>,
}

/// A check whether the readings up to `change` call for a message.
struct Review {
    change: Change,
    due: Instant,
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
    pub(crate) fn is_due(&self) -> bool {
        let Memory { withheld, review, .. } = &self.memory;
        !self.changes.is_empty()
            || withheld.as_ref().is_some_and(Withheld::is_due)
            || review.as_ref().is_some_and(|review| review.due <= Instant::now())
    }
}

impl Memory {
    pub fn is_empty(&self) -> bool {
        self.withheld.is_none()
            && self.told_flap.is_none()
            && self.told_correction.is_none()
            && !self.has_told_doubt
            && self.review.is_none()
    }
}

impl Withheld {
    fn is_due(&self) -> bool {
        self.due <= Instant::now()
    }
}

impl Poster {
    pub(crate) async fn post_all(&self, ledger: &LedgerId, outbox: Outbox) -> Memory {
        let Outbox { changes, mut memory } = outbox;
        let last = self.find_firing_change(&changes).await;
        for received in changes {
            let change = &received.change;
            if correction::concerns_reading(&change.event) {
                let planned = memory.review.take().map(|review| review.due);
                let due = planned.unwrap_or_else(|| Instant::now() + correction::DELAY);
                memory.review = Some(Review { change: received.change, due });
            } else if !recovery::concerns_alert(&change.event) {
                if self.deliver(&received).await && recovery::find_verdict(&change.event).is_some()
                {
                    self.note_state_told(ledger, &mut memory).await;
                }
            } else if let Some(last) = &last
                && last.change.known.seq == change.seq
            {
                self.post_alert_change(received, last, &mut memory).await;
            }
        }
        if let Some(steady) = memory.withheld.take_if(|withheld| withheld.is_due()) {
            // Even if this message is lost, the next flap is news again.
            memory.told_flap = None;
            let compose = || self.format_message(&steady.change, Timing::OnceSteady);
            if self.post(compose, self.engine.clock.now()).await {
                self.note_state_told(ledger, &mut memory).await;
            }
            wait_for_store(|| self.acknowledge(&steady.change)).await;
        }
        if let Some(review) = memory.review.take_if(|review| review.due <= Instant::now()) {
            self.post_correction(ledger, &mut memory).await;
            // An acknowledgement would also cover the change that is withheld.
            if memory.withheld.is_none() {
                wait_for_store(|| self.acknowledge(&review.change)).await;
            }
        }
        memory
    }

    /// A flap is withheld only while the last message says that the alerts flap. After any other
    /// message, silence would leave the chat with a state that no longer holds.
    async fn post_alert_change(&self, received: Received, last: &LastChange, memory: &mut Memory) {
        let Some(flapping) = last.flapping else {
            (memory.withheld, memory.told_flap) = (None, None);
            if self.deliver(&received).await {
                self.note_state_told(&received.change.ledger, memory).await;
            }
            return;
        };
        let at = last.change.at;
        let is_news = memory.told_flap.is_none_or(|told| told.plus_secs(SUMMARY_SECS) <= at);
        if is_news && self.deliver(&received).await {
            memory.told_flap = Some(at);
        }
        let due = Instant::now() + Duration::from_secs(flapping.steady_secs.unsigned_abs());
        memory.withheld = Some(Withheld { change: received.change, due });
    }

    async fn post_correction(&self, ledger: &LedgerId, memory: &mut Memory) {
        // A message about flapping names no state, so it needs no correction.
        if memory.told_flap.is_some() {
            return;
        }
        let (state, now) =
            (wait_for_store(|| self.engine.incidents.state(ledger)).await, self.engine.clock.now());
        if let Some(correction) = state.and_then(|state| Correction::find(&state)) {
            if Some(correction) > memory.told_correction
                && self.post(|| self.format_correction(ledger, correction), now).await
            {
                (memory.told_correction, memory.has_told_doubt) = (Some(correction), true);
            }
        } else if memory.has_told_doubt && self.post(|| self.format_clearing(ledger), now).await {
            (memory.told_correction, memory.has_told_doubt) = (None, false);
        }
    }

    /// A message about the alerts or a verdict has told the chat what the rules show now.
    async fn note_state_told(&self, ledger: &LedgerId, memory: &mut Memory) {
        let state = wait_for_store(|| self.engine.incidents.state(ledger)).await;
        memory.told_flap = None;
        memory.told_correction = state.as_deref().and_then(Correction::find);
        memory.has_told_doubt = memory.told_correction.is_some()
            || state.as_deref().is_some_and(correction::has_unknown_rule);
    }

    pub async fn find_slug(&self, ledger: &LedgerId) -> Result<Slug, ApiError> {
        self.feed.read().await.find_slug(ledger).await
    }

    /// This reads all alerts of the incident, so it must not be repeated for each alert's event.
    async fn find_firing_change(&self, received: &[Received]) -> Option<LastChange> {
        let mut changes = received.iter().map(|received| &received.change);
        let change = changes.find(|change| recovery::concerns_alert(&change.event))?;
        let state = wait_for_store(|| self.engine.incidents.state(&change.ledger)).await?;
        recovery::find_last_change(&state)
    }

    /// If the server stops before the second step, the next one posts the change.
    async fn deliver(&self, Received { change, at }: &Received) -> bool {
        let is_posted = self.post(|| self.format_message(change, Timing::AtOnce), *at).await;
        wait_for_store(|| self.acknowledge(change)).await;
        is_posted
    }

    /// Fails for a deleted incident, whose position would silence the next incident with its ID.
    async fn acknowledge(&self, change: &Change) -> Result<(), ApiError> {
        self.find_slug(&change.ledger).await?;
        self.feed.read().await.acknowledge(change).await
    }

    /// Returns whether the chat has accepted a message that has been due `since`.
    async fn post<F>(&self, compose: impl Fn() -> F + Sync, since: Micros) -> bool
    where
        F: Future<Output = Option<String>>,
    {
        let is_overdue = || since.plus_secs(RETRY_SECS) <= self.engine.clock.now();
        let Some(result) = self.webhook.post(compose, is_overdue).await else { return false };
        self.engine.alerts.count_delivery(result.is_ok());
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
    let may_pass = |error: &ApiError| !matches!(error, ApiError::Missing);
    let result = attempt.retry(STORE_RETRIES).when(may_pass).await;
    if result.as_ref().is_err_and(may_pass) {
        tracing::warn!("gave up on a webhook notification, because the store keeps failing");
    }
    result.ok()
}
