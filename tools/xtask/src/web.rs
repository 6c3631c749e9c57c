//! Bundles and compresses the scripts and the style sheet.

use std::process::Command;

use crate::step::{self, Failure};
use crate::workspace::Workspace;

/// Whether the web assets are built for a short build time or for a small download.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    Development,
    /// In between: optimized enough for pages to load quickly.
    Test,
    Release,
}

/// Whether the script with which the server draws charts has been built.
pub fn has_chart_script(workspace: &Workspace) -> bool {
    workspace.web().join("dist/drawing.js.br").is_file()
}

/// Runs `app/web/build.mjs`, which fills `app/web/dist`.
pub fn build(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    let mut node = Command::new("node");
    node.arg("build.mjs").current_dir(workspace.web());
    if profile != Profile::Release {
        node.arg("--quick");
    }
    step::run(&mut node, "fix the bundler errors above, then try again")
}
