//! `cargo xtask matrix`: tests Inquest against each supported source.

use std::process::Command;

use crate::step::{self, Failure, Steps};
use crate::web::Profile;
use crate::workspace::Workspace;
use crate::{groups, programs, setup};

/// Runs the suite against the named servers, or against all of them.
pub fn run(steps: &mut Steps, servers: &[String]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    setup::toolchain(steps, &workspace)?;
    programs::ensure(steps, &programs::SOURCES)?;
    crate::site(steps, &workspace, Profile::Development)?;
    steps.run("matrix", || {
        let mut node = groups::with_server(&workspace, Command::new("node"))?;
        node.arg("tests/matrix/run.mjs").args(servers).current_dir(&workspace.root);
        step::run(&mut node, "fix the failures above; docs/sources.md lists the required programs")
    })
}
