//! `cargo xtask lab`: real sources to investigate, on loopback.

use crate::programs;
use crate::step::{self, Failure, Steps};
use crate::workspace::Workspace;

/// Runs the lab until interrupted and writes an Inquest configuration for its servers. They hold
/// the demo's data, or the named recording.
pub fn run(steps: &mut Steps, recording: Option<&str>) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::require(&programs::SOURCES)?;
    let folder = workspace.root.join("inquest-data").join(recording.unwrap_or("lab"));
    let next = format!("remove {} to rebuild its data, then try again", folder.display());
    steps.run("lab", || {
        step::run(
            workspace.cargo().args(["run", "--bin", "lab", "--"]).arg(&folder).args(recording),
            &next,
        )
    })
}

/// Records the demo's responses from a separate lab.
pub fn record(steps: &mut Steps) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::require(&programs::SOURCES)?;
    steps.run("record", || {
        let mut cargo = workspace.test_command("cargo")?;
        step::run(
            cargo.args(["run", "--example", "record_demo"]),
            "the output above names the query; correct it in server/demo or tests/lab/tickets/record.mjs, then try again",
        )
    })
}
