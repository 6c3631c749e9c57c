//! Bundles and compresses the scripts and the style sheet.

use std::path::Path;
use std::process::Command;

use crate::step::{self, Failure};
use crate::workspace::Workspace;

const FIX_BUNDLE: &str = "fix the bundler errors above, then try again";

/// Whether the web assets are built for a short build time or for a small download.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    Development,
    /// In between: optimized enough for pages to load quickly.
    Test,
    Release,
}

/// Writes the script with which the server draws charts to `output`.
pub fn bundle_chart_script(workspace: &Workspace, output: &Path) -> Result<(), Failure> {
    let bundler = workspace.web().join("bundle-drawing.mjs");
    step::run(Command::new("node").arg(bundler).arg(output), FIX_BUNDLE)
}

/// Runs `app/web/build.mjs`, which fills `app/web/dist`.
pub fn build(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    let mut node = Command::new("node");
    node.arg("build.mjs").current_dir(workspace.web());
    if profile != Profile::Release {
        node.arg("--quick");
    }
    step::run(&mut node, FIX_BUNDLE)
}
