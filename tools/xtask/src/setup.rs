//! `cargo xtask setup`: installs what the system and release tiers need. No other task installs
//! system packages.

use std::io::{self, IsTerminal as _};
use std::process::Command;

use crate::programs::{self, Program};
use crate::step::{self, Failure, Steps};
use crate::test;
use crate::toolchain::{self, LINT_RELEASE, WASM_TARGET};
use crate::workspace::Workspace;

/// Without these fonts, a minimal system renders missing glyphs and screenshots differ.
/// The tests of charts also need DejaVu Sans.
const FONTS: [&str; 3] = ["fonts-dejavu-core", "fonts-liberation", "fonts-noto-core"];

/// Whether the user has already agreed to the installation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Consent {
    Ask,
    Given,
}

/// One change to the machine.
struct Action {
    description: String,
    command: Command,
}

/// Lists what is missing, and installs it once the user agrees.
pub fn run(steps: &mut Steps, consent: Consent) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    let needed = test::list_all_programs();
    let missing = programs::list_missing(&needed);
    let mut actions = plan_rust_components(&workspace);
    if !missing.is_empty() && programs::find("apt-get").is_some() {
        actions.push(plan_packages(&workspace, &missing));
    }
    if !actions.is_empty() {
        println!("This will:");
        for action in &actions {
            println!("- {}", action.description);
        }
        if consent == Consent::Ask && !(io::stdin().is_terminal() && step::confirm("Continue?")) {
            let next = "agree in a terminal, or run `cargo xtask setup --yes`";
            return Err(Failure::new("install anything", "nobody agreed to it", next));
        }
        steps.run("install", || {
            let next = "fix the problem above, or install these by hand";
            actions.iter_mut().try_for_each(|action| step::run(&mut action.command, next))
        })?;
    }
    toolchain::check_compilers(&workspace)?;
    programs::require(&needed)?;
    println!("Everything that the tests need is installed.");
    Ok(())
}

fn plan_rust_components(workspace: &Workspace) -> Vec<Action> {
    let rustup = |description: String, arguments: &[&str]| {
        let mut command = workspace.command("rustup");
        command.args(arguments);
        Action { description, command }
    };
    let mut actions = Vec::new();
    if !toolchain::has_wasm_target(workspace) {
        let description = format!("add Rust's target {WASM_TARGET}");
        actions.push(rustup(description, &["target", "add", WASM_TARGET]));
    }
    if toolchain::check_linters(workspace).is_ok() {
        return actions;
    }
    actions.push(if toolchain::is_lint_release_active(workspace) {
        rustup("add rustfmt and Clippy".to_owned(), &["component", "add", "rustfmt", "clippy"])
    } else {
        let target = format!("--target={WASM_TARGET}");
        let contents = ["--profile=minimal", "--component=rustfmt,clippy", &target];
        rustup(
            format!("install Rust {LINT_RELEASE} for the lints, beside your default toolchain"),
            &[["toolchain", "install", LINT_RELEASE, "--no-self-update"].as_slice(), &contents]
                .concat(),
        )
    });
    actions
}

fn plan_packages(workspace: &Workspace, missing: &[Program]) -> Action {
    let mut packages: Vec<String> =
        missing.iter().map(|program| program.packages.join("|")).collect();
    packages.dedup();
    if missing.contains(&programs::CHROMIUM) {
        packages.extend(FONTS.map(str::to_owned));
    }
    let is_root = programs::is_root();
    let mut command = workspace.command(if is_root { "sh" } else { "sudo" });
    if !is_root {
        command.arg("sh");
    }
    command.arg("tools/xtask/install-packages.sh").args(&packages);
    let description = format!(
        "install with apt-get, as root, and leave no new service running or enabled: {}",
        packages.join(", ").replace('|', " or ")
    );
    Action { description, command }
}
