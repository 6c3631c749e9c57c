//! Tests of the source clients against local stub servers.

#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod completion;
mod config;
mod failures;
mod fixture;
mod pieces;
mod policy;
mod queue;
mod recording;
mod responses;
mod stub;
