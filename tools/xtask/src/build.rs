//! `cargo xtask build` and `cargo xtask site`: the release binary and its web assets.

use std::fs;
use std::path::PathBuf;

use crate::step::{self, Failure, Steps};
use crate::web::{self, Profile};
use crate::workspace::Workspace;
use crate::{toolchain, wasm};

/// How a release binary is linked.
#[derive(Clone, Copy)]
pub enum Linking {
    /// As by `cargo install`.
    Plain,
    /// With link-time optimization, as in the packages and the container image.
    Optimized,
}

/// Builds the release binary with all web assets embedded, and returns its path.
pub fn build_binary(steps: &mut Steps, linking: Linking) -> Result<PathBuf, Failure> {
    let cargo_profile = match linking {
        Linking::Plain => "release",
        Linking::Optimized => "release-lto",
    };
    let workspace = Workspace::find()?;
    toolchain::prepare(steps, &workspace)?;
    steps.run("web assets", || build_site(&workspace, Profile::Release))?;
    steps.run("server", || {
        let mut cargo = workspace.cargo();
        cargo.args(["build", "--profile", cargo_profile, "--package", "server"]);
        step::run(cargo.env("INQUEST_ASSETS_BUILT", "1"), step::FIX_BUILD)
    })?;
    steps.report();

    let binary = workspace.target.join(cargo_profile).join("inquest");
    let metadata = fs::metadata(&binary).map_err(|reason| {
        Failure::new(format!("read the size of {}", binary.display()), reason, "build it again")
    })?;
    println!(
        "\n{0} ({1:.1} MB), nothing else is needed to run it: {0} serve --help",
        binary.display(),
        to_megabytes(metadata.len()),
    );
    Ok(binary)
}

/// Rebuilds only the web assets.
pub fn rebuild_site(steps: &mut Steps, profile: Profile) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    toolchain::prepare(steps, &workspace)?;
    steps.run("web assets", || build_site(&workspace, profile))?;
    steps.report();
    Ok(())
}

/// Builds and compresses what the browser loads: the wasm, the bundles and the style sheet.
pub fn build_site(workspace: &Workspace, profile: Profile) -> Result<(), Failure> {
    wasm::build(workspace, profile)?;
    web::build(workspace, profile)
}

#[expect(clippy::cast_precision_loss, reason = "a size shown with one decimal")]
fn to_megabytes(size_bytes: u64) -> f64 {
    size_bytes as f64 / 1_000_000.0
}
