//! The time and memory that SQL may use, as measured on the process that runs it.

use super::CalculationError;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

/// Measuring memory is a system call, so it is not repeated more often than this.
const MEMORY_CHECK_MILLIS: u32 = 2;

pub(super) struct Budget {
    started: Instant,
    time_limit: Duration,
    max_resident_bytes: usize,
    /// In milliseconds since the start.
    next_memory_check: AtomicU32,
    exceeded: OnceLock<CalculationError>,
}

impl Budget {
    pub fn start(time_limit: Duration, max_resident_bytes: usize) -> Self {
        Self {
            started: Instant::now(),
            time_limit,
            max_resident_bytes,
            next_memory_check: AtomicU32::new(MEMORY_CHECK_MILLIS),
            exceeded: OnceLock::new(),
        }
    }

    /// Measures again. A limit that was exceeded stays so.
    pub fn check(&self) -> Option<&CalculationError> {
        let elapsed = self.started.elapsed();
        let millis = u32::try_from(elapsed.as_millis()).unwrap_or(u32::MAX);
        if elapsed > self.time_limit {
            self.exceeded.get_or_init(|| CalculationError::Time);
        } else if millis >= self.next_memory_check.load(Ordering::Relaxed) {
            let next = millis.saturating_add(MEMORY_CHECK_MILLIS);
            self.next_memory_check.store(next, Ordering::Relaxed);
            if measure_resident_bytes() > self.max_resident_bytes {
                self.exceeded.get_or_init(|| CalculationError::Memory);
            }
        }
        self.exceeded()
    }

    pub fn exceeded(&self) -> Option<&CalculationError> {
        self.exceeded.get()
    }

    pub fn elapsed(&self) -> Duration {
        self.started.elapsed()
    }
}

pub(super) fn measure_resident_bytes() -> usize {
    memory_stats::memory_stats().map_or(0, |stats| stats.physical_mem)
}
