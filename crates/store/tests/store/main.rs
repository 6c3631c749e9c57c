//! Tests of the event store and the blob store.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod blob_contract;
mod blobs;
mod contract;
mod coordination;
mod fixture;
mod kill;
mod location;
mod people;
mod postgres;
mod records;
mod support;
