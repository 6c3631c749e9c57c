//! The only module that reads the system time.

use evidence::time::Micros;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

/// Servers share the times that they remember, and even synchronized clocks differ a little.
const MAX_SKEW_SECS: i64 = 2;

/// The system clock, a shifted one for the demo, or a manual one for tests.
#[derive(Clone, Debug)]
pub struct Clock(Mode);

#[derive(Clone, Debug)]
enum Mode {
    Running { offset_us: i64 },
    Fixed(Arc<AtomicI64>),
}

impl Clock {
    pub fn system() -> Self {
        Self(Mode::Running { offset_us: 0 })
    }

    /// A clock that reads `at` now and runs at normal speed.
    pub fn starting_at(at: Micros) -> Self {
        Self(Mode::Running { offset_us: at.0.saturating_sub(system_now()) })
    }

    /// A clock that changes only through [`Clock::set`].
    pub fn fixed(at: Micros) -> Self {
        Self(Mode::Fixed(Arc::new(AtomicI64::new(at.0))))
    }

    /// Has no effect on a running clock.
    pub fn set(&self, at: Micros) {
        if let Mode::Fixed(fixed) = &self.0 {
            fixed.store(at.0, Ordering::SeqCst);
        }
    }

    /// Times before the Unix epoch are clamped to it.
    pub fn now(&self) -> Micros {
        match &self.0 {
            Mode::Fixed(fixed) => Micros(fixed.load(Ordering::SeqCst)),
            Mode::Running { offset_us } => Micros(system_now().saturating_add(*offset_us)),
        }
    }
}

/// Whether a remembered time lies in the future, which shows that the clock has been set back.
pub fn is_ahead(remembered: Micros, now: Micros) -> bool {
    remembered > now.plus_secs(MAX_SKEW_SECS)
}

/// Whether less than `secs` have passed since a remembered time. One that [is ahead](is_ahead) has an
/// unknown age, and so is not recent.
pub fn is_recent(remembered: Micros, secs: i64, now: Micros) -> bool {
    !is_ahead(remembered, now) && now < remembered.plus_secs(secs)
}

#[expect(clippy::disallowed_methods, reason = "the only place that reads the system time")]
fn system_now() -> i64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| i64::try_from(since.as_micros()).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_recent_unless_it_is_old_or_clearly_in_the_future() {
        let judge = |secs| is_recent(Micros::from_secs(secs), 15, Micros::from_secs(100));
        assert_eq!([85, 86, 102, 103].map(judge), [false, true, true, false]);
    }
}
