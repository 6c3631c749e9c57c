//! Tests of the engine on a real store.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "test helpers fail by panicking"
)]

mod auth;
mod commands;
mod credentials;
mod feeds;
#[expect(dead_code, reason = "shared with the tests of `sources`")]
#[path = "../../../sources/tests/sources/fixture.rs"]
mod fixture;
mod request_path;
mod sso;
#[expect(dead_code, reason = "shared with the tests of `sources`")]
#[path = "../../../sources/tests/sources/stub.rs"]
mod stub;
#[path = "../../../store/tests/store/support.rs"]
mod support;
mod tokens;
