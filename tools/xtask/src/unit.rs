//! `cargo xtask unit`: runs some of the Rust tests, reusing the build of the whole suite.

use crate::step::{self, Failure};
use crate::toolchain;
use crate::web::{self, Profile};
use crate::workspace::Workspace;

/// Passes `options` on to `cargo test`.
pub fn run(options: &[&str]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    if !web::has_chart_script(&workspace) {
        toolchain::check_compilers(&workspace)?;
        toolchain::install_npm_packages(&workspace)?;
        web::build(&workspace, Profile::Development)?;
    }
    step::run(workspace.cargo_test().arg("--tests").args(options), "fix the tests named above")
}
