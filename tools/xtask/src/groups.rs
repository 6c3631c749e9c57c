//! The groups of `cargo xtask test`, in the order in which they run.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::thread::{self, ScopedJoinHandle};

use crate::programs;
use crate::setup;
use crate::step::{self, Failure, Steps};
use crate::wasm;
use crate::web::{self, Profile};
use crate::workspace::Workspace;

/// The files in `tests/browser` that also run on PostgreSQL.
const POSTGRES_SUITES: &[&str] = &[
    "access",
    "api",
    "api-roles",
    "deletion",
    "doors",
    "export-import",
    "mcp",
    "redaction",
    "redaction-copies",
    "search",
    "summaries",
];

/// One for each release.
const COMPATIBILITY_CHECKS: [&str; 3] =
    ["tests/compat/check.py", "tests/compat/b425576/check.py", "tests/compat/74d5f83/check.py"];

/// Checks for the browser use the profile of its build, and so share its compiled macros.
const AS_SHIPPED: [&str; 4] = ["--target", "wasm32-unknown-unknown", "--profile", "wasm"];

/// One group of checks, which can be run alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Group {
    /// Formatting.
    Fmt,
    /// ESLint and the TypeScript checker.
    Js,
    /// Lints for the native build, the wasm build and all tests.
    Clippy,
    /// The documentation builds without a warning.
    Doc,
    /// `evidence` and `ledger` build for the browser.
    Pure,
    /// The wasm and the web assets build as they ship.
    Site,
    /// The tests inside the crates; those of the server draw charts with the code that `site`
    /// builds.
    Unit,
    /// Store, API, pages, stories and project rules.
    Integration,
    /// The real server in a real browser.
    Browser,
    /// The API suites again, on PostgreSQL.
    Postgres,
    /// The real server against real sources.
    Lab,
}

impl Group {
    /// All groups in running order.
    pub const ALL: [Self; 11] = [
        Self::Fmt,
        Self::Js,
        Self::Site,
        Self::Unit,
        Self::Integration,
        Self::Browser,
        Self::Postgres,
        Self::Lab,
        Self::Clippy,
        Self::Doc,
        Self::Pure,
    ];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Fmt => "fmt",
            Self::Js => "js",
            Self::Clippy => "clippy",
            Self::Doc => "doc",
            Self::Pure => "pure",
            Self::Unit => "unit",
            Self::Site => "site",
            Self::Integration => "integration",
            Self::Browser => "browser",
            Self::Postgres => "postgres",
            Self::Lab => "lab",
        }
    }

    pub fn from_name(name: &str) -> Result<Self, Failure> {
        Self::ALL.into_iter().find(|group| group.name() == name).ok_or_else(|| {
            let names = Self::ALL.map(Self::name).join(" ");
            Failure::new(
                "read the groups of `cargo xtask test`",
                format!("{name} is not one of them"),
                format!("name one of: {names}"),
            )
        })
    }

    /// Whether the group starts programs that are not part of a Rust and Node installation.
    fn needs_programs(self) -> bool {
        matches!(self, Self::Unit | Self::Integration | Self::Browser | Self::Postgres | Self::Lab)
    }

    /// Compilation that uses the processor time which this group and the next ones leave idle, and
    /// the first group that needs it. Many steps take a single core, and tests often wait.
    fn work_ahead(
        self,
        workspace: &Workspace,
        groups: &[Self],
    ) -> Result<Option<(Self, Command)>, Failure> {
        let (later, arguments): (&[Self], &[&str]) = match self {
            Self::Fmt => (&[Self::Unit], &["test", "--no-run"]),
            Self::Unit => (
                &[Self::Clippy, Self::Doc, Self::Pure],
                &["xtask", "test", "clippy", "doc", "pure"],
            ),
            _ => return Ok(None),
        };
        let Some(&first) =
            later.first().filter(|_| later.iter().all(|group| groups.contains(group)))
        else {
            return Ok(None);
        };
        let mut work = workspace.command("nice");
        // At the lowest priority, the lints would be left to run alone at the end, on one core.
        work.args(["-n", "5", "cargo"]).args(arguments);
        Ok(Some((first, work)))
    }

    fn check(self, workspace: &Workspace) -> Result<(), Failure> {
        let cargo =
            |arguments: &[&str], next: &str| step::run(workspace.cargo().args(arguments), next);
        match self {
            Self::Fmt => cargo(&["fmt", "--all", "--check"], "run `cargo fmt --all`"),
            Self::Js => step::run(
                Command::new("node").arg(workspace.web().join("check.mjs")),
                "fix the problems above",
            ),
            Self::Clippy => {
                let next = "fix the warnings above, or suppress one with `#[expect(lint, reason = \"...\")]`";
                let deny = ["--", "-D", "warnings"];
                let native = ["clippy", "--workspace", "--all-targets", "--profile", "lint"];
                step::run(workspace.cargo().args(native).args(deny), next)?;
                let browser = [
                    "clippy",
                    "--package",
                    "app",
                    "--lib",
                    "--no-default-features",
                    "--features",
                    "hydrate",
                ];
                step::run(workspace.cargo().args(browser).args(AS_SHIPPED).args(deny), next)
            }
            Self::Doc => step::run(
                workspace
                    .cargo()
                    .args(["doc", "--workspace", "--no-deps", "--profile", "lint"])
                    .env("RUSTDOCFLAGS", "-D warnings"),
                "fix the documentation named above",
            ),
            Self::Pure => step::run(
                workspace
                    .cargo()
                    .args(["check", "--package", "evidence", "--package", "ledger"])
                    .args(AS_SHIPPED),
                "keep input, output, clocks and randomness out of these two crates",
            ),
            Self::Unit => {
                let next = "fix the tests named above; run one again with `cargo xtask unit NAME`";
                step::run(workspace.cargo().arg("test"), next)?;
                cargo(&["test", "--package", "xtask"], next)?;
                // The lab's other tests start its servers; they belong to its own group.
                cargo(&["test", "--package", "lab", "--lib"], next)
            }
            Self::Site => {
                wasm::build(workspace, Profile::Release)?;
                web::build(workspace, Profile::Release)
            }
            Self::Integration => {
                let mut tests = with_server(workspace, workspace.cargo())?;
                step::run(
                    tests.args(["test", "--package", "tests"]),
                    "fix the tests named above; run one again with `cargo test --package tests NAME`",
                )?;
                COMPATIBILITY_CHECKS.iter().try_for_each(|script| {
                    let mut check = Command::new("python3");
                    check
                        .arg(script)
                        .arg(workspace.build_server()?)
                        .current_dir(&workspace.root);
                    step::run(
                        &mut check,
                        "restore compatibility with the released version; never regenerate the fixtures",
                    )
                })
            }
            Self::Browser => run_node_tests(workspace, "sqlite", &browser_tests(workspace)?),
            Self::Postgres => {
                let files = POSTGRES_SUITES
                    .iter()
                    .map(|name| PathBuf::from(format!("tests/browser/{name}.test.mjs")));
                run_node_tests(workspace, "postgres", &files.collect::<Vec<_>>())
            }
            Self::Lab => {
                let mut tests = with_server(workspace, workspace.cargo())?;
                let next = "fix the tests named above; the servers' own output is in the folder that the test names";
                cargo(&["test", "--package", "lab", "--tests"], next)?;
                step::run(tests.args(["test", "--package", "tests", "--test", "lab"]), next)
            }
        }
    }
}

/// Runs `groups` in order, stopping at the first failure unless `keep_going` is set.
pub fn run(steps: &mut Steps, groups: &[Group], keep_going: bool) -> Result<(), Failure> {
    let workspace = Workspace::find()?;
    setup::toolchain(steps, &workspace)?;
    if groups.iter().any(|group| group.needs_programs()) {
        programs::ensure(steps, &programs::ALL)?;
    }
    let (passed, failed) = check_all(steps, &workspace, groups, keep_going);
    steps.report();
    println!("\n{passed} passed, {} failed", failed.len());
    if failed.is_empty() {
        return Ok(());
    }
    let again = format!("see above, then run `cargo xtask test {}`", failed.join(" "));
    Err(Failure::new("pass every group", format!("failed: {}", failed.join(", ")), again))
}

/// Returns the number of groups that passed and the names of those that failed.
fn check_all(
    steps: &mut Steps,
    workspace: &Workspace,
    groups: &[Group],
    keep_going: bool,
) -> (usize, Vec<&'static str>) {
    let (mut passed, mut failed) = (0, Vec::new());
    thread::scope(|scope| {
        let mut ahead: Option<(Group, ScopedJoinHandle<'_, _>)> = None;
        for &group in groups {
            let outcome = steps.run(group.name(), || {
                // If that work failed, the group repeats it and reports the error.
                drop(
                    ahead
                        .take_if(|(needed_by, _)| *needed_by == group)
                        .map(|(_, work)| work.join()),
                );
                if let Some((needed_by, mut work)) = group.work_ahead(workspace, groups)? {
                    ahead = Some((needed_by, scope.spawn(move || work.output())));
                }
                group.check(workspace)
            });
            match outcome {
                Ok(()) => passed += 1,
                Err(failure) => {
                    eprintln!("\n{failure}\n");
                    failed.push(group.name());
                    if !keep_going {
                        break;
                    }
                }
            }
        }
    });
    (passed, failed)
}

/// Runs the product's Rust tests with extra `cargo test` arguments, reusing the build of the full
/// suite.
pub fn run_filtered(arguments: &[String]) -> Result<(), Failure> {
    step::run(
        Workspace::find()?.cargo().args(["test", "--tests"]).args(arguments),
        "fix the tests named above",
    )
}

/// The `spec` reporter repeats the failures at the end, which is the part of a log that CI keeps.
pub const NODE_TEST_ARGS: [&str; 2] = ["--test", "--test-reporter=spec"];

fn run_node_tests(workspace: &Workspace, database: &str, files: &[PathBuf]) -> Result<(), Failure> {
    let mut node = with_server(workspace, Command::new("node"))?;
    // Tests spend half their time waiting, so run more of them than there are CPUs.
    let concurrency = thread::available_parallelism().map_or(1, std::num::NonZero::get) * 3 / 2;
    node.args(NODE_TEST_ARGS)
        .arg(format!("--test-concurrency={concurrency}"))
        .args(files)
        .env("INQUEST_TEST_DATABASE", database)
        .current_dir(&workspace.root);
    step::run(&mut node, "fix the tests named above; they need what `cargo xtask test site` builds")
}

/// Builds the server and tells `command` where it is.
pub fn with_server(workspace: &Workspace, mut command: Command) -> Result<Command, Failure> {
    command.env("INQUEST_BIN", workspace.build_server()?);
    Ok(command)
}

/// Lists the test files in `tests/browser`, sorted by name.
fn browser_tests(workspace: &Workspace) -> Result<Vec<PathBuf>, Failure> {
    let folder = workspace.root.join("tests").join("browser");
    let unreadable = |reason| {
        Failure::new(
            format!("list {}", folder.display()),
            reason,
            "restore the folder from version control",
        )
    };
    let mut files = Vec::new();
    for entry in fs::read_dir(&folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        if path.to_string_lossy().ends_with(".test.mjs") {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_group_is_found_by_its_own_name() {
        for group in Group::ALL {
            assert_eq!(Group::from_name(group.name()).unwrap(), group);
        }
    }

    #[test]
    fn an_unknown_group_is_refused_with_the_names_that_exist() {
        let failure = Group::from_name("units").unwrap_err().to_string();
        assert!(
            failure.contains("units is not one of them") && failure.contains("fmt js site unit"),
            "{failure}"
        );
    }
}
