//! Parses logs, whether they come from a file or from a source, and groups their records.
//!
//! | Module | Finds |
//! |---|---|
//! | `level`, `header` | The level of one line, and where its message starts |
//! | `record` | The entries of a log, each with its time, level, message and fields |
//! | [`exceptions`] | The root cause in a record's stack trace |
//! | [`patterns`] | The records that have the same message apart from its values |
//! | [`field_differences`] | The field values that set some records apart from others |
//!
//! Timestamps and the keys of JSON records are parsed in the crate `evidence`, whose import of
//! timeline entries needs them too. [`evidence::logs`] also reads stack traces, while grouping and
//! comparing records belongs here.

pub mod bytes;
pub mod exceptions;
pub mod field_differences;
pub mod header;
pub mod http;
pub mod level;
pub mod patterns;
pub mod record;
pub mod significance;
