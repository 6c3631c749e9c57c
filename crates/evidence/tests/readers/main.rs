//! Tests of the public API: recorded responses, known pitfalls, pasted text, requests and
//! properties.
//!
//! Expected values come from the recordings or were computed independently of this crate.
#![expect(
    clippy::panic,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "a test fails by panicking, outside of test functions too"
)]

mod cases;
mod changes;
mod chats;
mod code;
mod conditions;
mod entries;
mod kafka;
mod leadership;
mod listings;
mod paste;
mod pieces;
mod prometheus_samples;
mod promql_limits;
mod properties;
mod query_kinds;
mod readings;
mod reduce;
mod replicas;
mod requests;
mod scanners;
mod search_responses;
mod search_samples;
mod stalls;
mod statements;
mod support;
mod tables;
mod text_tables;
mod thresholds;
mod timeline;
mod times;
mod typed_times;
mod vocabulary;
