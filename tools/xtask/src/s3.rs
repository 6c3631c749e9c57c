//! `cargo xtask s3`: tests evidence storage against SeaweedFS, an S3-compatible server.

use std::path::PathBuf;
use std::process::Command;

use crate::programs::{self, CHROMIUM, POSTGRES};
use crate::step::{self, Failure, Steps};
use crate::web::Profile;
use crate::workspace::Workspace;
use crate::{build, toolchain};

const PACKAGE: &str = "seaweedfs=4.18";

pub fn run(steps: &mut Steps) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::require(&[POSTGRES, CHROMIUM])?;
    toolchain::prepare(steps, &workspace)?;
    steps.run("web assets", || build::build_site(&workspace, Profile::Development))?;
    steps.run("s3", || {
        let weed = find_seaweedfs(&workspace)?;
        let mut node = workspace.test_command("node")?;
        node.args(["--test", "--test-reporter=spec"])
            .arg("tests/s3/s3.test.mjs")
            .env("INQUEST_WEED", weed);
        step::run(&mut node, "fix the tests named above")
    })
}

/// Debian has no package, so it is installed from conda-forge unless it is in the search path.
fn find_seaweedfs(workspace: &Workspace) -> Result<PathBuf, Failure> {
    if programs::find("weed").is_some() {
        return Ok("weed".into());
    }
    let prefix = workspace.target.join("seaweedfs");
    let weed = prefix.join("bin").join("weed");
    if !weed.is_file() {
        let mut install = Command::new("micromamba");
        install.args(["create", "--yes", "--channel", "conda-forge", PACKAGE, "--prefix"]);
        let next = "install micromamba, or put SeaweedFS's `weed` in the search path";
        step::run(install.arg(&prefix), next)?;
    }
    Ok(weed)
}
