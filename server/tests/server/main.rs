//! Integration tests of the server, in one binary so that it is linked once.

#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod analyses;
mod bundle;
mod cli;
mod connector;
mod demo;
mod following;
mod pages;
mod simulation;
#[path = "../../../crates/store/tests/store/support.rs"]
mod support;
mod traps;
