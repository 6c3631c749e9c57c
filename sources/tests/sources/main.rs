//! Tests of the source clients against local stub servers.

#![expect(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, reason = "test helpers fail by panicking")]

mod answers;
mod config;
mod failures;
mod help;
mod lane;
mod pieces;
mod policy;
mod recording;
mod room;
mod stub;
