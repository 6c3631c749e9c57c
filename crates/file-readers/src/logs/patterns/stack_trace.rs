//! Reduces an entry's stack trace to what sets its pattern apart.

use crate::input::text::truncate;
use crate::logs::bytes;
use evidence::logs::stack_trace::RootCause;

/// Longer than any real class or function. It bounds the memory of a shape.
const MAX_NAME_BYTES: usize = 200;

/// The root cause of a trace, and its frame in the application. Either may be empty.
#[derive(Clone, Debug, Default)]
pub(super) struct Signature {
    pub exception: String,
    pub frame: String,
}

impl Signature {
    pub fn new(cause: &RootCause<'_>) -> Self {
        Self {
            exception: truncate(cause.exception, MAX_NAME_BYTES).to_owned(),
            frame: truncate(cause.frame, MAX_NAME_BYTES).to_owned(),
        }
    }
}

/// 0 without a trace. The outermost exception counts too, so that a new failure while an expected
/// exception is handled makes a new pattern.
pub(super) fn hash(cause: &RootCause<'_>) -> u64 {
    if cause.exception.is_empty() && cause.frame.is_empty() {
        return 0;
    }
    let own =
        bytes::mix(bytes::hash(cause.exception.as_bytes())) ^ bytes::hash(cause.frame.as_bytes());
    if cause.wrapper.is_empty() {
        own
    } else {
        bytes::mix(own) ^ bytes::hash(cause.wrapper.as_bytes())
    }
}
