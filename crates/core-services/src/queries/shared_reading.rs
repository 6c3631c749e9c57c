//! Shares the newest live reading of something among all viewers and servers.
//!
//! An alert's rules, its metric, a Kafka cluster and the chart of a watch are all shared in this way. Each
//! decides for itself when its reading is too old. No reading is evidence, and any may be lost.

use crate::failed;
use service_types::error::ApiError;
use std::marker::PhantomData;
use std::time::Duration;
use store::coordination::{Coordination, Lease, Retention, SharedValue};

/// The place of one reading. Until a reading is published, it holds the default of `T`.
pub struct SharedReading<'a, T> {
    coordination: &'a Coordination,
    key: String,
    reading: PhantomData<T>,
}

/// The right to take the next reading, until it is dropped.
pub struct ReadingLock {
    /// Whether somebody else had the lock when it was requested.
    pub has_waited: bool,
    _lease: Lease,
}

impl<'a, T: SharedValue + Clone> SharedReading<'a, T> {
    /// `key` must not contain text of the incident, because a redaction could not remove that.
    pub fn new(coordination: &'a Coordination, key: String) -> Self {
        Self { coordination, key, reading: PhantomData }
    }

    pub async fn load(&self) -> Result<T, ApiError> {
        self.coordination.get(&self.key).await.map_err(failed)
    }

    /// Load the reading again afterwards, because the previous holder may have renewed it.
    pub async fn lock(&self) -> Result<ReadingLock, ApiError> {
        let name = self.name_lease();
        if let Some(lease) = self.coordination.try_lock(&name).await.map_err(failed)? {
            return Ok(ReadingLock { has_waited: false, _lease: lease });
        }
        let lease = self.coordination.lock(&name).await.map_err(failed)?;
        Ok(ReadingLock { has_waited: true, _lease: lease })
    }

    pub async fn is_being_read(&self) -> Result<bool, ApiError> {
        self.coordination.is_held(&self.name_lease()).await.map_err(failed)
    }

    pub async fn publish(&self, reading: &T, lifetime: Duration) -> Result<(), ApiError> {
        let replace = |shared: &mut T, _: &[_]| shared.clone_from(reading);
        let retention = Retention::Expiring(lifetime);
        self.coordination.update(&self.key, retention, replace).await.map_err(failed)
    }

    pub async fn clear(&self) -> Result<(), ApiError> {
        self.publish(&T::default(), Duration::ZERO).await
    }

    fn name_lease(&self) -> String {
        format!("{}/reader", self.key)
    }
}
