//! Parses data source responses and diagnostic files into evidence.
//!
//! The crate is pure: bytes in, a [`Reading`](reading::Reading) out. It uses no I/O, clock or
//! randomness, and builds for wasm32.
//!
//! Sources return status 200 for failures, lower bounds for totals and empty results for unknown
//! names. Every reader therefore distinguishes four outcomes: value, zero, no data and query
//! failed. The last two must never be reported as zero.
//!
//! Without the `readers` feature, only the parts that the browser needs remain: record types, time,
//! numbers, summaries, [`reduce`], [`timeline`] and the queue map.

#[cfg(feature = "readers")]
mod body;
pub mod calculation;
pub mod capture_time;
pub mod code;
mod compat;
pub mod connector;
#[cfg(feature = "readers")]
pub mod data_end;
pub mod display;
#[cfg(feature = "readers")]
pub mod dsl;
#[cfg(feature = "readers")]
pub mod entries;
pub mod explore;
pub mod headline;
#[cfg(feature = "readers")]
mod json;
pub mod kafka;
#[cfg(feature = "readers")]
pub mod kind;
pub mod kql;
pub mod limits;
pub mod mcp;
pub mod number;
pub mod onset;
#[cfg(feature = "readers")]
pub mod paste;
#[cfg(feature = "readers")]
pub mod prometheus;
#[cfg(feature = "readers")]
pub mod promql;
pub mod query;
pub mod reading;
pub mod reduce;
#[cfg(feature = "readers")]
pub mod reply;
#[cfg(feature = "readers")]
pub mod request;
pub mod scanner;
#[cfg(feature = "readers")]
pub mod search;
pub mod secrets;
mod shape;
pub mod skipped;
pub mod stack_trace;
pub mod statistics;
pub mod telemetry;
#[cfg(feature = "readers")]
pub mod text_table;
pub mod time;
pub mod timeline;
#[cfg(feature = "readers")]
pub mod traces;
pub mod transport;
pub mod units;
pub mod zero_fill;

#[doc(hidden)]
pub use crate::compat::moments;

pub use shape::collapse_whitespace;
