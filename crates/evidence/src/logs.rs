//! Reads the entries of logs and chat exports, their stack traces, and what they say went wrong.

pub mod headline;
pub mod stack_trace;
#[cfg(feature = "readers")]
pub mod entries;

