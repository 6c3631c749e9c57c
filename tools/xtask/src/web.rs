//! Bundles and compresses the scripts and the style sheet.

use std::process::Command;

use crate::step::{self, Failure};
use crate::workspace::Workspace;

/// Whether the web assets are built for a short build time or for a small download.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Profile {
    Development,
    Release,
}

/// Runs `app/web/build.mjs`, which fills `app/web/dist`.
pub fn build(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    let mut node = Command::new("node");
    node.arg("build.mjs").current_dir(workspace.web());
    if profile == Profile::Development {
        node.arg("--quick");
    }
    step::run(&mut node, "fix the bundler errors above, then try again")
}
