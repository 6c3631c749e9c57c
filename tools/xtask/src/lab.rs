//! `cargo xtask lab`: real sources to investigate, on loopback.

use crate::groups::with_server;
use crate::programs;
use crate::step::{self, Failure, Steps};
use crate::workspace::Workspace;

/// Runs the lab until interrupted and writes an Inquest configuration for its servers. They hold
/// the demo's data, or the named recording.
pub fn run(steps: &mut Steps, recording: Option<&str>) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::ensure(steps, &programs::SOURCES)?;
    let folder = workspace.root.join("inquest-data").join(recording.unwrap_or("lab"));
    let next = format!("remove {} to rebuild its data, then try again", folder.display());
    steps.run("lab", || {
        step::run(
            workspace.cargo().args(["run", "--package", "lab", "--"]).arg(&folder).args(recording),
            &next,
        )
    })
}

/// Records the demo's responses from a separate lab.
pub fn record(steps: &mut Steps) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::ensure(steps, &programs::SOURCES)?;
    steps.run("record", || {
        let mut cargo = with_server(&workspace, workspace.cargo())?;
        step::run(
            cargo.args(["run", "--package", "server", "--example", "record_demo"]),
            "the output above names the query; correct it in server/demo or tests/lab/tickets/record.mjs, then try again",
        )
    })
}
