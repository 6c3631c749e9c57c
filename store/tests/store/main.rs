//! Tests of the event store and the blob store.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod blobs;
mod contract;
mod kill;
mod postgres;
mod records;
mod support;
