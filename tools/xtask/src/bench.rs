//! `cargo xtask bench`: benchmarks the release binary against the performance goals.

use std::process::Command;

use crate::build::{self, Linking};
use crate::programs::{
    self, FAKETIME, FULL_CHROMIUM, JDK, MAVEN, POSTGRES, PROMETHEUS, PYTHON_VENV,
};
use crate::step::{self, Failure, Steps};
use crate::workspace::Workspace;

/// Builds the binary of the packages and measures it. A missed goal is printed, not a failure: a machine
/// may be busy.
pub fn run(steps: &mut Steps) -> Result<(), Failure> {
    programs::require(&[PROMETHEUS, FULL_CHROMIUM, PYTHON_VENV, POSTGRES, JDK, MAVEN, FAKETIME])?;
    let binary = build::build_binary(steps, Linking::Optimized)?;
    let workspace = Workspace::find()?;
    let mut node = Command::new("node");
    node.arg("tools/bench/bench.mjs").env("INQUEST_BIN", binary).current_dir(&workspace.root);
    steps.run("bench", || {
        step::run(&mut node, "check the output above, then run `cargo xtask bench` again")
    })
}
