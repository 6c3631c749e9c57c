//! Tests of playbooks on uploaded files.
#![expect(clippy::expect_used, reason = "helpers fail by panicking")]

#[path = "../../../../tests/support/samples.rs"]
pub mod samples;
mod versions;

use samples::load;
