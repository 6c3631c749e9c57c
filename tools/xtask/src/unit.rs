//! `cargo xtask unit`: runs some of the Rust tests, reusing the build of the whole suite.

use crate::step::{self, Failure};
use crate::workspace::Workspace;

/// Passes `options` on to `cargo test`.
pub fn run(options: &[&str]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    step::run(workspace.cargo_test().arg("--tests").args(options), "fix the tests named above")
}
