//! Reads the entries of logs and chat exports, their stack traces, and what they say went wrong.
//!
//! This module reads the text, while `file_readers::logs` groups and compares records to find patterns,
//! exceptions and field differences.

#[cfg(feature = "readers")]
pub mod entries;
pub mod headline;
pub mod stack_trace;
