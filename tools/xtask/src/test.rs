//! `cargo xtask test`: runs tiers and groups of checks.
//!
//! What runs depends only on the names given. A missing program is an error before anything is
//! compiled, never a reason to skip a test.

mod deadline;
mod groups;
mod job;
mod labs;
mod plan;
mod runner;
mod rust;
mod summary;
mod sweeps;

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use crate::programs::{self, Program};
use crate::step::{self, Failure, Steps, Task};
use crate::web::{self, Profile};
use crate::workspace::Workspace;
use crate::{build, toolchain};
pub use groups::describe_tiers;
use groups::{Group, Tier};
use labs::Lab;
use plan::Plan;
use runner::Runner;
use rust::TestBinary;

/// What the builds have produced for the tests.
#[derive(Default)]
struct Prepared {
    binaries: Vec<TestBinary>,
    labs: Vec<Lab>,
}

/// Runs the tiers and groups named in `options`, or the basic tier.
pub fn run(steps: &mut Steps, options: &[&str]) -> Result<(), Failure> {
    let (flags, names): (Vec<&str>, Vec<&str>) =
        options.iter().partition(|option| option.starts_with("--"));
    if let Some(unknown) = flags.iter().find(|flag| **flag != "--keep-going") {
        return Err(Failure::new(
            "read the options of `cargo xtask test`",
            format!("{unknown} is not one of them"),
            "use --keep-going, or no option",
        ));
    }
    let keep_going = !flags.is_empty();
    let groups = if names.is_empty() { Tier::Basic.list_groups() } else { groups::select(&names)? };
    let mut workspace = Workspace::find()?;
    workspace.compiler_wrapper = install_lint_wrapper(&workspace)?;
    let plan = Plan { workspace: &workspace, groups: &groups };
    steps.run("tools", || check_tools(&plan))?;

    let scratch = workspace.target.join("test");
    recreate_folder(&scratch)?;
    let runner = Runner::new(&workspace, &scratch, keep_going);
    let completed = run_checks(steps, &plan, &runner, &scratch);
    let outcomes = runner.into_outcomes();
    steps.report();
    print!("{}", summary::describe(&groups, &outcomes, completed.is_ok()));
    summary::require_success(&outcomes).and(completed)
}

/// Every program that some group needs, and the one that compresses the manual's pictures.
pub fn list_all_programs() -> Vec<Program> {
    let of_groups = Group::ALL.iter().flat_map(|group| group.list_programs());
    of_groups.copied().chain([programs::PNGQUANT]).collect()
}

/// With `INQUEST_LINT_BUILDS=1`, every build also runs Clippy, which leaves the group `clippy` little
/// to do. Under another release of Rust than that of the lints, the group does it all as usual.
fn install_lint_wrapper(workspace: &Workspace) -> Result<Option<PathBuf>, Failure> {
    let is_wanted =
        programs::read_variable("INQUEST_LINT_BUILDS").is_some_and(|value| value == "1");
    if !is_wanted || !toolchain::is_lint_release_active(workspace) {
        return Ok(None);
    }
    toolchain::check_linters(workspace)?;
    // Cargo keeps separate output for each path of a wrapper, and checkouts may share this folder.
    let wrapper = workspace.target.join("rustc-with-clippy.sh");
    fs::copy(workspace.root.join("tools/xtask/rustc-with-clippy.sh"), &wrapper).map_err(
        |reason| {
            Failure::new(
                format!("write {}", wrapper.display()),
                reason,
                "check who owns the folder",
            )
        },
    )?;
    Ok(Some(wrapper))
}

fn check_tools(plan: &Plan<'_>) -> Result<(), Failure> {
    let Plan { workspace, groups } = *plan;
    if !cfg!(target_os = "linux")
        && plan.has_any(&[
            Group::Servers,
            Group::Browser,
            Group::Sweeps,
            Group::Stress,
            Group::Counts,
            Group::Package,
        ])
    {
        let reason = "the groups servers, browser, sweeps, stress, counts and package measure and limit processes in ways that only Linux has";
        return Err(Failure::new("run these tests here", reason, "name other groups"));
    }
    let needed: Vec<Program> =
        groups.iter().flat_map(|group| group.list_programs()).copied().collect();
    programs::require(&needed)?;
    if plan.has(Group::Package) && !programs::is_root() {
        return Err(Failure::new(
            "run the group package",
            "it boots a container, which only root may do",
            "run it as root, or name the other groups, which `cargo xtask help` lists",
        ));
    }
    toolchain::check_compilers(workspace)?;
    if plan.has_any(&[Group::Fmt, Group::Clippy, Group::Doc, Group::Pure, Group::Counts]) {
        toolchain::check_linters(workspace)?;
    }
    if plan.choose_wasm().is_some() || plan.has_any(&[Group::Clippy, Group::Pure]) {
        toolchain::ensure_wasm_target(workspace)?;
    }
    toolchain::install_npm_packages(workspace)
}

/// Runs what fails soonest first: checks of the source, then downloads and builds, then tests.
fn run_checks(
    steps: &mut Steps,
    plan: &Plan<'_>,
    runner: &Runner<'_>,
    scratch: &Path,
) -> Result<(), Failure> {
    if plan.has_any(&[Group::Fmt, Group::Js]) {
        steps.run("source checks", || runner.run(plan.list_source_checks()))?;
    }
    let prepared = steps.run("build", || prepare(plan, runner, scratch))?;
    let (alone, together) = plan.list_tests(&prepared)?.into_iter().partition(plan::must_run_alone);
    steps.run("tests", || runner.run(alone).and_then(|()| runner.run(together)))
}

/// Builds side by side, because each build ends in a chain of crates that uses only one core.
fn prepare(plan: &Plan<'_>, runner: &Runner<'_>, scratch: &Path) -> Result<Prepared, Failure> {
    let workspace = plan.workspace;
    let (binaries, labs) = (OnceLock::new(), OnceLock::new());
    let mut tasks = Vec::new();
    if plan.has_any(&[Group::Lab, Group::Sweeps]) {
        // Before the server, whose build would lock the folder. The lab's first start downloads.
        step::run(workspace.cargo().args(["build", "--bin", "lab"]), step::FIX_BUILD)?;
        tasks.push(Task::new("the lab's servers", || {
            let started = labs::start_all(workspace, scratch)?;
            labs.get_or_init(|| started);
            Ok(())
        }));
    }
    if plan.has(Group::Clients) {
        tasks.push(Task::new("the Python packages", || {
            let mut node = workspace.command("node");
            node.arg("tests/clients/packages.mjs").env("INQUEST_BIN", workspace.server_path());
            step::run(&mut node, "check the connection to PyPI, then try again")
        }));
    }
    if let Some(profile) = plan.choose_wasm() {
        tasks.push(Task::new("the web assets", move || build::build_site(workspace, profile)));
    } else if plan.needs_server() {
        tasks.push(Task::new("the scripts", || web::build(workspace, Profile::Development)));
    }
    tasks.push(Task::new("the native code", || {
        if plan.needs_test_binaries() {
            let built = rust::build_tests(workspace)?;
            binaries.get_or_init(|| built);
        }
        if plan.needs_server() {
            workspace.build_server()?;
        }
        runner.run(plan.list_native_lints())?;
        // This comes last, because the lints may build the same program with other settings.
        if plan.has(Group::Counts) {
            rust::build_hot_paths(workspace)?;
        }
        Ok(())
    }));
    step::run_together(tasks)?;
    Ok(Prepared {
        binaries: binaries.into_inner().unwrap_or_default(),
        labs: labs.into_inner().unwrap_or_default(),
    })
}

fn recreate_folder(folder: &Path) -> Result<(), Failure> {
    let removed = if folder.exists() { fs::remove_dir_all(folder) } else { Ok(()) };
    removed.and_then(|()| fs::create_dir_all(folder)).map_err(|reason| {
        Failure::new(format!("empty {}", folder.display()), reason, "check who owns the folder")
    })
}
