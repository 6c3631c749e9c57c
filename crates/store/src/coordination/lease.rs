//! Named claims that last until they are dropped or their server dies.

use super::{Coordination, Retention, ServerId, unavailable};
use crate::StoreError;
use serde::{Deserialize, Serialize};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;
use tokio::runtime::Handle;

const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// The names of shared leases are not reused, so only expiry removes those of a crashed server.
const SHARED_LIFETIME: Duration = Duration::from_secs(30 * 24 * 3_600);

static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);

#[must_use = "dropping a lease releases it"]
pub struct Lease {
    claim: Claim,
    /// Whether the last renewal failed or was cancelled. Its write may still commit.
    is_in_doubt: AtomicBool,
}

#[derive(Clone)]
struct Claim {
    coordination: Coordination,
    key: String,
    holder: Holder,
    mode: Mode,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
struct Holder {
    server: ServerId,
    number: u64,
}

#[derive(Clone, Copy, PartialEq)]
enum Mode {
    Exclusive,
    Shared,
}

impl Coordination {
    /// Waits until nobody else holds `name`.
    pub async fn lock(&self, name: &str) -> Result<Lease, StoreError> {
        let mut signals = self.subscribe();
        loop {
            if let Some(lease) = self.try_lock(name).await? {
                return Ok(lease);
            }
            signals.wait_for_change(&to_key(name), RETRY_INTERVAL).await;
        }
    }

    /// Returns `None` if somebody else holds `name`.
    pub async fn try_lock(&self, name: &str) -> Result<Option<Lease>, StoreError> {
        let (lease, is_granted) = self.acquire(name, Mode::Exclusive).await?;
        Ok(is_granted.then_some(lease))
    }

    /// Takes a shared lease, which makes [`is_held`](Self::is_held) true on every server.
    pub async fn hold(&self, name: &str) -> Result<Lease, StoreError> {
        Ok(self.acquire(name, Mode::Shared).await?.0)
    }

    pub async fn is_held(&self, name: &str) -> Result<bool, StoreError> {
        let has_live_holder = |holders: &mut Vec<Holder>, servers: &[ServerId]| {
            holders.iter().any(|holder| servers.contains(&holder.server))
        };
        self.update(&to_key(name), Retention::Durable, has_live_holder).await
    }

    async fn acquire(&self, name: &str, mode: Mode) -> Result<(Lease, bool), StoreError> {
        let number = NEXT_NUMBER.fetch_add(1, Ordering::Relaxed);
        let holder = Holder { server: self.server(), number };
        // The lease exists before the write, because a write that fails may still be stored.
        let claim = Claim { coordination: self.clone(), key: to_key(name), holder, mode };
        let lease = Lease { claim, is_in_doubt: AtomicBool::new(false) };
        // In a task, so that the release cannot overtake the write if the caller is cancelled.
        let task = tokio::spawn(async move {
            let renewed = lease.renew().await;
            renewed.map(|is_granted| (lease, is_granted))
        });
        task.await.map_err(|_| unavailable("take a lease during shutdown"))?
    }
}

impl Lease {
    /// Returns `false` if another server took the lease while this one was considered dead.
    pub async fn renew(&self) -> Result<bool, StoreError> {
        self.is_in_doubt.store(true, Ordering::Relaxed);
        let is_granted = self.claim.request().await?;
        self.is_in_doubt.store(false, Ordering::Relaxed);
        Ok(is_granted)
    }
}

impl Drop for Lease {
    fn drop(&mut self) {
        // Without a runtime the process is ending, which releases all its leases.
        if let Ok(runtime) = Handle::try_current() {
            runtime.spawn(self.claim.clone().release(*self.is_in_doubt.get_mut()));
        }
    }
}

impl Claim {
    fn retention(&self) -> Retention {
        match self.mode {
            Mode::Exclusive => Retention::Durable,
            Mode::Shared => Retention::Expiring(SHARED_LIFETIME),
        }
    }

    async fn request(&self) -> Result<bool, StoreError> {
        let Claim { holder, mode, .. } = *self;
        let add = move |holders: &mut Vec<Holder>, servers: &[ServerId]| {
            holders.retain(|other| servers.contains(&other.server));
            if holders.is_empty() || mode == Mode::Shared && !holders.contains(&holder) {
                holders.push(holder);
            }
            holders.contains(&holder)
        };
        self.coordination.update(&self.key, self.retention(), add).await
    }

    /// Retries until the database is back.
    async fn release(self, is_in_doubt: bool) {
        // A read cannot see a stalled commit, but repeating the write waits for it.
        while is_in_doubt && self.request().await.is_err() {
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
        let holder = self.holder;
        let remove = move |holders: &mut Vec<Holder>, _: &[ServerId]| {
            holders.retain(|other| *other != holder);
        };
        while self.coordination.update(&self.key, self.retention(), remove).await.is_err() {
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
    }
}

fn to_key(name: &str) -> String {
    format!("lease/{name}")
}
