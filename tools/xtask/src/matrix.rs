//! `cargo xtask matrix`: tests Inquest against each supported source and agent program.

use crate::step::{self, Failure, Steps};
use crate::web::Profile;
use crate::workspace::Workspace;
use crate::{build, programs, toolchain};

/// Runs the suite against the named servers, or against all of them.
pub fn run(steps: &mut Steps, servers: &[&str]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    let others = [programs::ALERTMANAGER, programs::PYTHON_VENV];
    programs::require(&[programs::SOURCES.as_slice(), &others].concat())?;
    toolchain::prepare(steps, &workspace)?;
    steps.run("web assets", || build::build_site(&workspace, Profile::Development))?;
    steps.run("matrix", || {
        let mut node = workspace.test_command("node")?;
        node.arg("tests/matrix/run.mjs").args(servers);
        step::run(&mut node, "fix the failures above; CONTRIBUTING.md lists the required programs")
    })
}
