//! Renews the shared reading of a metric or a Kafka cluster for those who look at it.
//!
//! Nothing is scheduled: a reading is taken when somebody needs one and the last is too old. Like a
//! watch, it obeys the source's policy and queue, skips a stressed source and stores no response.

use super::AlertFollower;
use async_trait::async_trait;
use core_services::failed;
use core_services::queries::shared_reading::SharedReading;
use evidence::time::Micros;
use ledger::id::ActorId;
use service_types::error::ApiError;
use sources::clock::is_recent;
use std::time::Duration;
use store::coordination::SharedValue;

pub(super) const INTERVAL_SECS: i64 = 15;
/// A reading that has outlasted three intervals no longer describes the present.
pub(super) const MAX_AGE_SECS: i64 = 3 * INTERVAL_SECS;
/// A page waits this long for a slow source, and then shows what is known.
const MAX_WAIT: Duration = Duration::from_secs(1);
const LIFETIME: Duration = Duration::from_secs(300);

/// Something that is read again and again.
#[async_trait]
pub(crate) trait Subject: Send + Sync + 'static {
    type Reading: Reading;

    fn source(&self) -> &str;
    /// The key of its [`SharedReading`].
    fn name(&self) -> String;
    /// A failure of the source is a reading too, so that it is not asked again at once.
    async fn read(
        &self,
        follower: &AlertFollower,
        who: &ActorId,
        previous: Self::Reading,
    ) -> Result<Self::Reading, ApiError>;
}

pub(crate) trait Reading: SharedValue + Clone + 'static {
    fn read_at(&self) -> Micros;
    /// How long it is used before the next one is taken.
    fn fresh_secs(&self) -> i64 {
        INTERVAL_SECS
    }
    /// What to show instead, when `problem` prevents the next reading.
    fn outdate(self, now: Micros, problem: String) -> Self;
}

impl AlertFollower {
    /// The shared reading, or why the viewer cannot have a current one.
    pub(crate) async fn read_briefly<S: Subject>(
        &self,
        subject: S,
        viewer: ActorId,
    ) -> Result<S::Reading, ApiError> {
        let (source, now) = (subject.source().to_owned(), self.clock.now());
        let shared = self.share(&subject);
        match self.access.authorize_source(&viewer, &source).await {
            Err(ApiError::Refused { .. }) => {
                return Ok(
                    S::Reading::default().outdate(now, format!("You have no access to {source}."))
                );
            }
            authorized => authorized?,
        }
        let known = shared.load().await?;
        if !self.may_query_unasked(&source).await {
            return Ok(known.outdate(now, describe_stress(&source)));
        }
        if self.is_fresh_reading(&known) {
            return Ok(known);
        }
        let is_being_read = shared.is_being_read().await?;
        let follower = self.clone();
        // Spawn a task, so that a slow reading is there for the next request.
        let mut task = self
            .tasks
            .spawn("live_reading", async move { follower.read_shared(&subject, &viewer).await });
        let reading = match self.tasks.timeout(MAX_WAIT, &mut task).await {
            Ok(read) => read.map_err(failed)??,
            Err(_) => {
                // Otherwise every poll would leave a task behind for as long as a source hangs.
                if is_being_read {
                    task.abort();
                }
                shared.load().await?
            }
        };
        if !is_recent(reading.read_at(), MAX_AGE_SECS, self.clock.now()) {
            return Ok(reading.outdate(now, format!("Still querying {source}.")));
        }
        Ok(reading)
    }

    /// The caller has authorized `who` for the source.
    pub(super) async fn read_shared<S: Subject>(
        &self,
        subject: &S,
        who: &ActorId,
    ) -> Result<S::Reading, ApiError> {
        let (shared, source) = (self.share(subject), subject.source());
        let known = shared.load().await?;
        if self.is_fresh_reading(&known) {
            return Ok(known);
        }
        let lock = shared.lock().await?;
        let known = shared.load().await?;
        // Somebody else's reading counts, however long it took.
        if lock.has_waited || self.is_fresh_reading(&known) {
            return Ok(known);
        }
        let permits = self.sources.find(source).ok_or(ApiError::Missing)?.config().policy.permits;
        let _permit = self
            .memory
            .rate_limits
            .acquire_permit(&self.tasks, source, permits)
            .await
            .map_err(failed)?;
        // The source may have been marked as stressed during the wait.
        if !self.may_query_unasked(source).await {
            return Ok(known.outdate(self.clock.now(), describe_stress(source)));
        }
        let reading = subject.read(self, who, known).await?;
        shared.publish(&reading, LIFETIME).await?;
        Ok(reading)
    }

    fn share<S: Subject>(&self, subject: &S) -> SharedReading<'_, S::Reading> {
        SharedReading::new(&self.coordination, subject.name())
    }

    fn is_fresh_reading(&self, reading: &impl Reading) -> bool {
        is_recent(reading.read_at(), reading.fresh_secs(), self.clock.now())
    }
}

fn describe_stress(source: &str) -> String {
    format!("{source} is stressed or paused.")
}
