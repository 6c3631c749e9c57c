//! Tests of calculations and checked numbers, on recorded and written evidence.
#![expect(clippy::expect_used, clippy::indexing_slicing, reason = "helpers fail by panicking")]

mod calculations;
mod numbers;
mod quantities;
#[path = "../../../../tests/support/samples.rs"]
pub mod samples;

use samples::{NOW, load, load_text};
