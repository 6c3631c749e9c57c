//! `cargo xtask pictures`: takes the manual's screenshots from the demo.

use crate::programs::{self, CHROMIUM, FAKETIME, PNGQUANT};
use crate::step::{self, Failure, Steps};
use crate::web::Profile;
use crate::workspace::Workspace;
use crate::{build, toolchain};

/// Replaces the named pictures in `docs/images`, or all of them.
pub fn run(steps: &mut Steps, names: &[&str]) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    programs::require(&[CHROMIUM, FAKETIME, PNGQUANT])?;
    toolchain::prepare(steps, &workspace)?;
    steps.run("web assets", || build::build_site(&workspace, Profile::Development))?;
    steps.run("pictures", || {
        let mut node = workspace.test_command("node")?;
        node.arg("tools/pictures/main.mjs").args(names);
        step::run(&mut node, "if a screen has changed, update its steps in tools/pictures")
    })
}
