//! Delays sign-in after wrong passwords. Accounts are never locked.

use evidence::time::Micros;
use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

/// Attempts without a delay, to allow for typos.
const FREE_ATTEMPTS: u32 = 3;
const FIRST_DELAY: Duration = Duration::from_millis(250);
const MAX_DELAY: Duration = Duration::from_secs(5);
/// The count resets this long after the last attempt.
const RESET_AFTER_US: i64 = 15 * 60_000_000;
/// Names beyond this limit get the maximum delay, so flooding the table gains nothing.
const MAX_NAMES: usize = 10_000;

/// Attempts per name, in memory only.
#[derive(Debug, Default)]
pub(super) struct Backoff {
    /// Never held across an await.
    attempts: Mutex<HashMap<String, Attempts>>,
}

#[derive(Clone, Copy, Debug)]
struct Attempts {
    count: u32,
    last: Micros,
}

impl Backoff {
    /// Counts an attempt and returns its delay. Counting before verification also slows concurrent
    /// attempts.
    pub(super) fn attempt(&self, name: &str, now: Micros) -> Duration {
        let mut attempts = self.attempts.lock().unwrap_or_else(PoisonError::into_inner);
        if attempts.len() >= MAX_NAMES {
            attempts.retain(|_, attempt| is_recent(attempt, now));
        }
        let key = normalize(name);
        let before = attempts
            .get(&key)
            .filter(|attempt| is_recent(attempt, now))
            .map_or(0, |attempt| attempt.count);
        if before == 0 && attempts.len() >= MAX_NAMES {
            return MAX_DELAY;
        }
        attempts.insert(key, Attempts { count: before.saturating_add(1), last: now });
        delay_after(before)
    }

    /// Resets the count after a successful sign-in.
    pub(super) fn reset(&self, name: &str) {
        self.attempts.lock().unwrap_or_else(PoisonError::into_inner).remove(&normalize(name));
    }
}

fn is_recent(attempt: &Attempts, now: Micros) -> bool {
    now.0.saturating_sub(attempt.last.0) < RESET_AFTER_US
}

/// Names are case-insensitive. Truncating bounds memory use.
fn normalize(name: &str) -> String {
    name.to_lowercase().chars().take(80).collect()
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

    fn delays(backoff: &Backoff, name: &str, attempts: usize, now: Micros) -> Vec<u128> {
        (0..attempts).map(|_| backoff.attempt(name, now).as_millis()).collect()
    }

    #[test]
    fn three_attempts_are_free_and_then_each_takes_twice_as_long_up_to_five_seconds() {
        assert_eq!(
            delays(&Backoff::default(), "ada", 10, Micros(0)),
            [0, 0, 0, 250, 500, 1000, 2000, 4000, 5000, 5000]
        );
    }

    #[test]
    fn changing_case_does_not_reset_the_delay() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 3, Micros(0));
        assert_eq!(delays(&backoff, "ADA", 1, Micros(0)), [250]);
    }

    #[test]
    fn one_name_does_not_slow_another() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0));
        assert_eq!(delays(&backoff, "grace", 1, Micros(0)), [0]);
    }

    #[test]
    fn a_successful_sign_in_resets_the_delay() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0));
        backoff.reset("Ada");
        assert_eq!(delays(&backoff, "ada", 1, Micros(0)), [0]);
    }

    #[test]
    fn the_delay_resets_after_fifteen_minutes() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0));
        assert_eq!(delays(&backoff, "ada", 1, Micros(RESET_AFTER_US)), [0]);
    }

    #[test]
    fn flooding_does_not_evict_a_name() {
        let backoff = Backoff::default();
        delays(&backoff, "ada", 5, Micros(0));
        for number in 0..MAX_NAMES {
            backoff.attempt(&number.to_string(), Micros(0));
        }
        assert_eq!(delays(&backoff, "ada", 1, Micros(0)), [1000]);
    }
}
