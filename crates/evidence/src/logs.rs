//! Reads the entries of logs and chat exports, their stack traces, and what they say went wrong.

#[cfg(feature = "readers")]
pub mod entries;
pub mod headline;
pub mod stack_trace;
