//! Tests of the diagnosis of empty results, and of the log explorer.
#![expect(clippy::expect_used, clippy::indexing_slicing, reason = "helpers fail by panicking")]

mod diagnosis;
mod explore;
#[path = "../../../../tests/support/samples.rs"]
pub mod samples;

use samples::NOW;
