//! Tests of "What changed". Those that start a real Prometheus are ignored by default.
#![expect(clippy::expect_used, reason = "helpers fail by panicking")]

mod changes;
mod onset;
#[path = "../../../../tests/support/samples.rs"]
pub mod samples;
#[path = "../../../../tests/support/shop.rs"]
pub mod shop;

use samples::{NOW, load, load_text};
