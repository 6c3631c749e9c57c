//! Delays sign-in after wrong passwords, on all servers. Accounts are never locked.

use super::Auth;
use evidence::time::Micros;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::time::Duration;
use store::StoreError;
use store::coordination::{Coordination, Retention, ServerId};

/// Attempts without a delay, to allow for typos.
const FREE_ATTEMPTS: u32 = 3;
const FIRST_DELAY: Duration = Duration::from_millis(250);
const MAX_DELAY: Duration = Duration::from_secs(5);
/// The count resets this long after the last attempt.
const RESET_AFTER_SECS: i64 = 15 * 60;
const RETENTION: Retention =
    Retention::Expiring(Duration::from_secs(RESET_AFTER_SECS.unsigned_abs()));

#[derive(Clone, Debug)]
pub(super) struct Backoff(Coordination);

#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Attempts {
    count: u32,
    reset_at: Micros,
}

impl Default for Backoff {
    fn default() -> Self {
        Self(Coordination::local())
    }
}

impl Auth {
    pub fn share_backoff(&mut self, coordination: &Coordination) {
        self.backoff = Backoff(coordination.clone());
    }
}

impl Backoff {
    /// Counts an attempt and returns its delay. Counting before verification also slows concurrent
    /// attempts.
    pub(super) async fn attempt(&self, name: &str, now: Micros) -> Result<Duration, StoreError> {
        let count = |attempts: &mut Attempts, _: &[ServerId]| {
            let before = if now < attempts.reset_at { attempts.count } else { 0 };
            let reset_at = now.plus_secs(RESET_AFTER_SECS);
            *attempts = Attempts { count: before.saturating_add(1), reset_at };
            delay_after(before)
        };
        self.0.update(&to_key(name), RETENTION, count).await
    }

    /// Resets the count after a successful sign-in.
    pub(super) async fn reset(&self, name: &str) -> Result<(), StoreError> {
        let reset = |attempts: &mut Attempts, _: &[ServerId]| *attempts = Attempts::default();
        self.0.update(&to_key(name), RETENTION, reset).await
    }
}

/// Names share 65,536 counters. That bounds the storage, and reveals no password typed as a name.
fn to_key(name: &str) -> String {
    format!("sign-in/{:.4}", hex::encode(Sha256::digest(name.to_lowercase())))
}

fn delay_after(attempts: u32) -> Duration {
    match attempts.checked_sub(FREE_ATTEMPTS) {
        None => Duration::ZERO,
        Some(excess) => FIRST_DELAY.saturating_mul(2_u32.saturating_pow(excess)).min(MAX_DELAY),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn delays(backoff: &Backoff, name: &str, attempts: usize, now: Micros) -> Vec<u128> {
        let mut delays = Vec::new();
        for _ in 0..attempts {
            delays.push(backoff.attempt(name, now).await.unwrap().as_millis());
        }
        delays
    }

    #[tokio::test]
    async fn three_attempts_are_free_and_then_each_takes_twice_as_long_up_to_five_seconds() {
        assert_eq!(
            delays(&Backoff::default(), "ada", 10, Micros(0)).await,
            [0, 0, 0, 250, 500, 1000, 2000, 4000, 5000, 5000]
        );
    }

    #[tokio::test]
    async fn changing_case_does_not_reset_the_delay() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 3, Micros(0)).await;
        assert_eq!(delays(&backoff, "ADA", 1, Micros(0)).await, [250]);
    }

    #[tokio::test]
    async fn one_name_does_not_slow_another() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0)).await;
        assert_eq!(delays(&backoff, "grace", 1, Micros(0)).await, [0]);
    }

    #[tokio::test]
    async fn a_successful_sign_in_resets_the_delay() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0)).await;
        backoff.reset("Ada").await.unwrap();
        assert_eq!(delays(&backoff, "ada", 1, Micros(0)).await, [0]);
    }

    #[tokio::test]
    async fn the_delay_resets_after_fifteen_minutes() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0)).await;
        assert_eq!(delays(&backoff, "ada", 1, Micros(900_000_000)).await, [0]);
    }

    #[tokio::test]
    async fn flooding_does_not_evict_a_name() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0)).await;
        for number in 0..10_000 {
            backoff.attempt(&number.to_string(), Micros(0)).await.unwrap();
        }
        assert_eq!(delays(&backoff, "ada", 1, Micros(0)).await, [1000]);
    }
}
