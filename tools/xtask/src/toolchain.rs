//! Checks the compilers and Node.js before a build, so that a missing one fails at once.

use std::io::{self, IsTerminal as _};
use std::path::Path;
use std::process::Command;

use crate::npm;
use crate::step::{self, Failure, Steps};
use crate::workspace::Workspace;

/// The target of the browser code.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The Rust release whose rustfmt, Clippy and rustdoc judge the code. A newer one has new lints.
pub const LINT_RELEASE: &str = concat!(env!("CARGO_PKG_RUST_VERSION"), ".0");

/// The release that the scripts and tests are run on. `app/web/package.json` states it too.
const MIN_NODE_MAJOR: u32 = 26;

/// Gets everything ready that the server and the web assets are built with.
pub fn prepare(steps: &mut Steps, workspace: &Workspace) -> Result<(), Failure> {
    steps.run("tools", || {
        check_compilers(workspace)?;
        ensure_wasm_target(workspace)?;
        install_npm_packages(workspace)
    })
}

/// Checks the C compiler and Node.js. Cargo has already checked the version of Rust.
pub fn check_compilers(workspace: &Workspace) -> Result<(), Failure> {
    // `CC` may have several words, as in `ccache gcc`. The header is missing without libc-dev.
    let compile_c = "echo '#include <stdio.h>' | ${CC:-cc} -x c -fsyntax-only -";
    step::read(
        workspace.command("sh").args(["-c", compile_c]),
        "install a C compiler, for example with `apt-get install build-essential`",
    )?;
    check_node()
}

fn check_node() -> Result<(), Failure> {
    let next = format!("install Node.js {MIN_NODE_MAJOR} or newer with npm (https://nodejs.org)");
    let version = step::read(Command::new("node").arg("--version"), &next)?;
    if !is_supported_node(&version) {
        let reason = format!("version {} is too old", version.trim());
        return Err(Failure::new("use Node.js", reason, next));
    }
    step::read(Command::new("npm").arg("--version"), &next).map(drop)
}

/// Judges the output of `node --version`, such as `v26.1.0`.
fn is_supported_node(version: &str) -> bool {
    let major = version.strip_prefix('v').and_then(|numbers| numbers.split('.').next());
    major.and_then(|major| major.parse().ok()).is_some_and(|major: u32| major >= MIN_NODE_MAJOR)
}

/// Whether the active Rust can compile for the browser, however it was installed.
pub fn has_wasm_target(workspace: &Workspace) -> bool {
    let mut rustc = workspace.command("rustc");
    rustc.args(["--print", "target-libdir", "--target", WASM_TARGET]);
    step::read(&mut rustc, "").is_ok_and(|folder| Path::new(folder.trim()).is_dir())
}

/// Adds the target with rustup if it is missing. Asks first, unless nobody can answer, as under
/// `cargo install`.
pub fn ensure_wasm_target(workspace: &Workspace) -> Result<(), Failure> {
    if has_wasm_target(workspace) {
        return Ok(());
    }
    let next = format!(
        "run `rustup target add {WASM_TARGET}`, or install that target the way you installed Rust"
    );
    println!("   The browser code needs Rust's target {WASM_TARGET}, which is not installed.");
    if io::stdin().is_terminal() && !step::confirm("   Add it with rustup?") {
        return Err(Failure::new("compile for the browser", "the target is missing", next));
    }
    step::run(workspace.command("rustup").args(["target", "add", WASM_TARGET]), &next)
}

/// Whether the active Rust is [`LINT_RELEASE`] or one of its patch releases.
pub fn is_lint_release_active(workspace: &Workspace) -> bool {
    let prefix = concat!("rustc ", env!("CARGO_PKG_RUST_VERSION"), ".");
    step::read(workspace.command("rustc").arg("--version"), "")
        .is_ok_and(|version| version.starts_with(prefix))
}

/// The `cargo` of [`LINT_RELEASE`].
pub fn lint_cargo(workspace: &Workspace) -> Command {
    if is_lint_release_active(workspace) {
        return workspace.cargo();
    }
    let mut rustup = workspace.command("rustup");
    rustup.args(["run", LINT_RELEASE, "cargo"]);
    rustup
}

/// Checks that [`LINT_RELEASE`] is installed with rustfmt and Clippy.
pub fn check_linters(workspace: &Workspace) -> Result<(), Failure> {
    let next =
        format!("install Rust {LINT_RELEASE} with rustfmt and Clippy: run `cargo xtask setup`");
    for tool in ["fmt", "clippy"] {
        step::read(lint_cargo(workspace).args([tool, "--version"]), &next)?;
    }
    Ok(())
}

/// Installs the npm packages into the checkout, unless they are current.
pub fn install_npm_packages(workspace: &Workspace) -> Result<(), Failure> {
    npm::install_packages(&workspace.web()).map_err(|reason| {
        let next = "check the connection to the npm registry, then try again";
        Failure::new("install the npm packages", reason, next)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_versions_are_compared_by_number() {
        assert_eq!(
            ["v9.11.0", "v25.9.0", "v26.0.0\n", "v100.1.0", "26.0.0"].map(is_supported_node),
            [false, false, true, true, false]
        );
    }
}
