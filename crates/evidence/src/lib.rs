//! Parses data source responses and diagnostic files into evidence.
//!
//! The crate is pure: bytes in, a [`Reading`](reading::Reading) out. It uses no I/O, clock or
//! randomness, and builds for wasm32.
//!
//! Sources return status 200 for failures, lower bounds for totals and empty results for unknown
//! names. Every reader therefore distinguishes four outcomes: value, zero, no data and query
//! failed. The last two must never be reported as zero.
//!
//! Each module imports only those above it.
//!
//! | Module | Contents |
//! |---|---|
//! | `values` | Exact numbers, units and statistics |
//! | `time` | Timestamps, windows and zones, and their parsers |
//! | `display` | Numbers, durations and axes, formatted for people |
//! | `telemetry` | The conventional names of labels, fields and metrics |
//! | `formats` | JSON, text tables, and the limits of all parsers |
//! | `reading` | The parsed form of a response, its summary, and the changes in its series |
//! | `secrets` | The masking of likely passwords and tokens |
//! | `logs` | Timestamped entries of logs and chats, and stack traces |
//! | `query` | Queries, their languages, their titles and their requests |
//! | `responses` | The readers for Prometheus, Elasticsearch and MCP tools |
//! | `traces` | Distributed traces |
//! | `import` | Pasted URLs, commands, alerts and timelines |
//!
//! Without the `readers` feature, only the parts that the browser needs remain: record types, time,
//! numbers, summaries, [`reading::reduce`] and [`import::timeline`].

pub mod display;
pub mod formats;
pub mod import;
pub mod logs;
pub mod query;
pub mod reading;
pub mod responses;
pub mod secrets;
pub mod telemetry;
pub mod time;
#[cfg(feature = "readers")]
pub mod traces;
pub mod values;

pub use query::shape::collapse_whitespace;
