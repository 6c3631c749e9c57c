//! The limits on the size of what is read, which depend on when the evidence was stored.
//!
//! Stored evidence must open whole in every later release, so a lower limit applies only to new
//! evidence. The readers' released functions have no parameter for that. Whoever reads a stored body
//! therefore wraps the work in [`SizeLimits::apply`], and the readers ask for [`SizeLimits::active`].

use std::cell::Cell;

/// A value takes up to 200 bytes once it is a field of a line. A response of 32 MiB has more only
/// if it spends under 14 bytes on each, including its name.
pub(crate) const MAX_VALUES: u64 = 2_500_000;
/// The limit on the spans of new evidence.
pub const MAX_SPANS: usize = 500_000;

thread_local! {
    static ACTIVE: Cell<SizeLimits> = const { Cell::new(SizeLimits::CURRENT) };
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SizeLimits {
    pub(crate) json_values: u64,
    pub(crate) spans: usize,
    /// The limit on the names and attributes that are kept of all spans.
    pub(crate) kept_mib: usize,
    /// The limit on one JSON document of traces.
    pub(crate) document_mib: usize,
}

impl SizeLimits {
    /// With these limits, reading and analyzing fit one job's share of the memory.
    pub const CURRENT: Self =
        Self { json_values: MAX_VALUES, spans: MAX_SPANS, kept_mib: 128, document_mib: 256 };

    /// These limits admit everything that release 0.3.0 read. Its 300 MiB of text, 2 million spans
    /// and 16 million attributes together take less than 1 GiB.
    pub const EARLIER: Self =
        Self { json_values: u64::MAX, spans: 2_000_000, kept_mib: 1_024, document_mib: 300 };

    /// Runs `read` on this thread with these limits instead of the current ones.
    pub fn apply<T>(self, read: impl FnOnce() -> T) -> T {
        /// Restores the limits even after a panic, because the thread goes on to other work.
        struct Restore(SizeLimits);
        impl Drop for Restore {
            fn drop(&mut self) {
                ACTIVE.set(self.0);
            }
        }
        let _restore = Restore(ACTIVE.replace(self));
        read()
    }

    #[cfg(feature = "readers")]
    pub(crate) fn active() -> Self {
        ACTIVE.get()
    }
}

#[cfg(all(test, feature = "readers"))]
mod tests {
    use super::*;
    use crate::json::{ParseError, parse};

    #[test]
    fn other_limits_hold_only_while_they_are_applied() {
        let small = SizeLimits { json_values: 3, ..SizeLimits::CURRENT };
        assert_eq!(small.apply(|| parse(b"[1,2,3]")), Err(ParseError::TooManyValues));
        assert!(parse(b"[1,2,3]").is_ok());
    }
}
