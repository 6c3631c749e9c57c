//! Integration tests of the server, in one binary so that it is linked once.

#![expect(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing, reason = "test helpers fail by panicking")]

mod auth;
mod bodies;
mod bundle;
mod cli;
mod demo;
mod engine;
mod kill;
mod request_path;
mod sources;
mod store;
mod support;
