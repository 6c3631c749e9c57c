//! The limits on the size of what is read, which depend on when the evidence was stored.
//!
//! Stored evidence must open whole in every later release, so a lower limit applies only to new
//! evidence. The readers' functions have no parameter for that. Whoever reads a stored body
//! therefore wraps the work in [`SizeLimits::apply`], and the readers ask for `SizeLimits::active`.

use std::cell::Cell;

/// The limit on the JSON values in a response. A value takes up to 200 bytes of memory as a field
/// of a line. A response of 32 MiB exceeds the limit only if its values average under 14 bytes,
/// including their names.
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
    /// The bounds of the limit on the text of all lines of a tool's reply, which grows with the reply.
    pub(crate) min_lines_bytes: usize,
    pub(crate) max_lines_bytes: usize,
    /// The limit on a key in the JSON of a reply.
    pub(crate) key_chars: usize,
    /// How many times as long as that JSON the names of all its fields may be.
    pub(crate) name_growth: usize,
}

impl SizeLimits {
    /// With these limits, reading and analyzing fit one job's share of the memory.
    pub const CURRENT: Self = Self {
        json_values: MAX_VALUES,
        spans: MAX_SPANS,
        kept_mib: 128,
        document_mib: 256,
        // The lines of any reply may have this size, which costs little memory.
        min_lines_bytes: 8 * 1024 * 1024,
        // The lines of the largest reply that a source accepts by default fit, with their dotted names.
        max_lines_bytes: 48 * 1024 * 1024,
        // A longer key is data rather than a name. The raw response has it whole.
        key_chars: 200,
        // Parsing the JSON may cost this factor anyway, and real names need far less.
        name_growth: 20,
    };

    /// These limits admit everything that release 0.3.0 read. Its 300 MiB of text, 2 million spans
    /// and 16 million attributes together take less than 1 GiB. They also admit the replies of
    /// release 0.4.0, which did not limit their lines or keys.
    pub const EARLIER: Self = Self {
        json_values: u64::MAX,
        spans: 2_000_000,
        kept_mib: 1_024,
        document_mib: 300,
        min_lines_bytes: usize::MAX,
        max_lines_bytes: usize::MAX,
        key_chars: usize::MAX,
        name_growth: usize::MAX,
    };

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
    #[inline]
    pub(crate) fn active() -> Self {
        ACTIVE.get()
    }
}

#[cfg(all(test, feature = "readers"))]
mod tests {
    use super::*;
    use crate::formats::json::{ParseError, parse};

    #[test]
    fn other_limits_hold_only_while_they_are_applied() {
        let small = SizeLimits { json_values: 3, ..SizeLimits::CURRENT };
        assert_eq!(small.apply(|| parse(b"[1,2,3]")), Err(ParseError::TooManyValues));
        assert!(parse(b"[1,2,3]").is_ok());
    }
}
