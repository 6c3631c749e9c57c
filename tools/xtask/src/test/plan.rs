//! The jobs of each group. A Node test belongs to the group of its folder.

use super::Prepared;
use super::groups::Group;
use super::job::Job;
use super::rust::{TestBinary, WITH_SERVERS};
use super::sweeps::{SWEEPS, is_sweep};
use crate::programs;
use crate::step::Failure;
use crate::toolchain::{self, WASM_TARGET};
use crate::wasm::{self, BROWSER_BUILD};
use crate::web::Profile;
use crate::workspace::Workspace;
use std::fs;

/// API tests that keep their place because `app/web/unchecked.json` lists them.
const API_TESTS_IN_BROWSER_FOLDER: [&str; 2] =
    ["tests/browser/doors.test.mjs", "tests/browser/stop.test.mjs"];

/// The files that also run on PostgreSQL.
const POSTGRES_SUITES: [&str; 17] = [
    "tests/api/agents-run.test.mjs",
    "tests/api/alert-tokens.test.mjs",
    "tests/api/api-roles.test.mjs",
    "tests/api/api.test.mjs",
    "tests/api/export-import.test.mjs",
    "tests/api/investigation.test.mjs",
    "tests/api/search.test.mjs",
    "tests/api/stored-versions.test.mjs",
    "tests/browser/access.test.mjs",
    "tests/browser/deletion.test.mjs",
    "tests/browser/doors.test.mjs",
    "tests/browser/redaction.test.mjs",
    "tests/browser/search.test.mjs",
    "tests/servers/mcp.test.mjs",
    "tests/servers/merge.test.mjs",
    "tests/servers/redaction-copies.test.mjs",
    "tests/servers/summaries.test.mjs",
];

/// By default these cause each kind of failure once. The group `stress` repeats them.
const CRASH_TESTS: [&str; 2] =
    ["tests/servers/cluster-crashes.test.mjs", "tests/servers/kill.test.mjs"];
const STRESS_ROUNDS: [(&str, &str); 2] =
    [("INQUEST_CRASH_ROUNDS", "20"), ("INQUEST_KILL_ROUNDS", "12")];

/// By default this generates a few cases. The group `stress` generates many.
const EPISODE_TESTS: [&str; 1] = ["tests/servers/episodes.test.mjs"];
const EPISODE_CASES: [(&str, &str); 1] = [("INQUEST_EPISODE_CASES", "300")];

/// Each of its subfolders with expectations holds what one release stored.
const RELEASED: &str = "tests/released";

/// These start first, so that no core is idle while one of them ends the run alone.
const SLOW_JOBS: [&str; 5] = [
    "tests/browser/pages.test.mjs",
    "tests/browser/doors.test.mjs",
    "tests/browser/live.test.mjs",
    "tests/browser/hypotheses.test.mjs",
    "crates/file-readers/tests/readers/main.rs",
];

/// Tells `tests/support/time-limits.mjs` how long one Node test or hook may take.
const TEST_TIMEOUT_VARIABLE: &str = "INQUEST_TEST_TIMEOUT_SECS";

const RULES_SOURCE: &str = "tests/rules/main.rs";
const NODE_REPORTERS: [&str; 4] = [
    "--test-reporter=spec",
    "--test-reporter-destination=stdout",
    "--test-reporter=./tests/support/report-starts.mjs",
    "--test-reporter-destination=stderr",
];
const DENY_WARNINGS: [&str; 3] = ["--", "-D", "warnings"];

/// On a busy machine, Kafka loses brokers that the test did not kill.
pub fn must_run_alone(job: &Job) -> bool {
    job.group == Group::Kafka
}

/// The chosen groups.
#[derive(Clone, Copy)]
pub struct Plan<'a> {
    pub workspace: &'a Workspace,
    pub groups: &'a [Group],
}

impl Plan<'_> {
    pub fn has(&self, group: Group) -> bool {
        self.groups.contains(&group)
    }

    pub fn has_any(&self, groups: &[Group]) -> bool {
        groups.iter().any(|group| self.has(*group))
    }

    /// Whether any group runs the `inquest` program.
    pub fn needs_server(&self) -> bool {
        let is_lint = |group: &Group| {
            matches!(group, Group::Fmt | Group::Js | Group::Clippy | Group::Doc | Group::Pure)
        };
        !self.groups.iter().all(|group| is_lint(group) || *group == Group::Counts)
    }

    pub fn needs_test_binaries(&self) -> bool {
        self.has_any(&[Group::Unit, Group::Rules, Group::Servers, Group::Sweeps])
            || self.lints_by_building()
    }

    /// Whether the group `clippy` consists of building every target, because builds run Clippy.
    fn lints_by_building(&self) -> bool {
        self.has(Group::Clippy) && self.workspace.compiler_wrapper.is_some()
    }

    /// The wasm that pages load, if any group opens a browser or packs the server.
    pub fn choose_wasm(&self) -> Option<Profile> {
        if self.has(Group::Site) {
            Some(Profile::Release)
        } else if self.has_any(&[
            Group::Browser,
            Group::Postgres,
            Group::Lab,
            Group::Sweeps,
            Group::Kafka,
            Group::Package,
        ]) || self.lints_by_building()
        {
            Some(Profile::Test)
        } else {
            None
        }
    }

    /// The checks that compile nothing.
    pub fn list_source_checks(&self) -> Vec<Job> {
        let mut javascript = self.workspace.command("node");
        javascript.arg("app/web/check.mjs");
        let mut python = self
            .workspace
            .command(programs::find("pyflakes3").unwrap_or_else(|| "pyflakes".into()));
        python.args(["crates", "tests"]);
        self.keep_chosen([
            self.lint(Group::Fmt, "cargo fmt", &["fmt", "--all", "--check"]),
            Job { group: Group::Js, name: "app/web/check.mjs".to_owned(), command: javascript },
            Job { group: Group::Js, name: "Pyflakes".to_owned(), command: python },
        ])
    }

    /// The lints of the native code. They run while the wasm is still compiling.
    pub fn list_native_lints(&self) -> Vec<Job> {
        // `real` is the lab's test, which is not among the default targets.
        let mut clippy = self.lint(Group::Clippy, "the native code", &[]);
        if self.lints_by_building() {
            clippy.command.args(["build", "--bins", "--examples", "--test=real"]);
        } else {
            let all_code = ["clippy", "--profile=lint", "--all-targets", "--test=real"];
            clippy.command.args(all_code).args(DENY_WARNINGS);
        }
        self.keep_chosen([clippy, self.document("the native code", &["--profile=lint"])])
    }

    /// Everything that follows the builds, the slowest first.
    pub(super) fn list_tests(&self, prepared: &Prepared) -> Result<Vec<Job>, Failure> {
        let mut jobs = self.list_wasm_lints();
        for &group in self.groups {
            let own = self.list_group(group, prepared)?.into_iter();
            jobs.extend(own.filter(|job| !is_sweep(group, &job.name)));
        }
        if programs::read_variable(TEST_TIMEOUT_VARIABLE).is_none() {
            for job in &mut jobs {
                // The other half lets the file clean up, and run its remaining tests.
                let limit = job.group.time_limit() / 2;
                job.command.env(TEST_TIMEOUT_VARIABLE, limit.as_secs().to_string());
            }
        }
        jobs.sort_by_key(|job| {
            SLOW_JOBS.iter().position(|name| *name == job.name).unwrap_or(SLOW_JOBS.len())
        });
        Ok(jobs)
    }

    /// The group's tests, including those that it leaves to `sweeps`.
    fn list_group(&self, group: Group, prepared: &Prepared) -> Result<Vec<Job>, Failure> {
        let mut jobs = self.list_rust_tests(group, &prepared.binaries)?;
        jobs.extend(self.list_scripts(group, prepared)?);
        Ok(jobs)
    }

    /// The lints that would wait for the wasm build, whose folder they use.
    fn list_wasm_lints(&self) -> Vec<Job> {
        let clippy = ["clippy", "--profile=wasm-dev"];
        let mut browser = self.lint(Group::Clippy, "the browser code", &clippy);
        browser.command.args(BROWSER_BUILD).args(DENY_WARNINGS);
        let mut linker = self.lint(Group::Clippy, "tools/xtask/wasm-link", &clippy);
        linker.command.arg("--package=wasm-link").args(DENY_WARNINGS);
        let check = ["check", "--profile=wasm-dev", "--target", WASM_TARGET];
        let mut pure = self.lint(Group::Pure, "the pure crates", &check);
        pure.command.args(["--package=evidence", "--package=kafka", "--package=report"]);
        let linker_docs =
            self.document("tools/xtask/wasm-link", &["--profile=wasm-dev", "--package=wasm-link"]);
        wasm::drop_personal_flags(&mut browser.command);
        wasm::drop_personal_flags(&mut pure.command);
        if self.lints_by_building() {
            return self.keep_chosen([linker_docs, pure]);
        }
        self.keep_chosen([browser, linker, linker_docs, pure])
    }

    fn list_rust_tests(&self, group: Group, binaries: &[TestBinary]) -> Result<Vec<Job>, Failure> {
        let mut jobs = Vec::new();
        for binary in binaries {
            let name = self.workspace.short(&binary.source).display().to_string();
            let mut command = binary.command(self.workspace)?;
            match group {
                Group::Unit if name != RULES_SOURCE => {}
                Group::Rules if name == RULES_SOURCE => {}
                Group::Servers if binary.has_server_tests(self.workspace)? => {
                    command.args(WITH_SERVERS);
                }
                _ => continue,
            }
            jobs.push(Job { group, name, command });
        }
        let (name, selection) = match group {
            Group::Unit => ("doctests", "--doc"),
            Group::Lab => ("tools/lab/tests/real.rs", "--test=real"),
            _ => return Ok(jobs),
        };
        let mut command = self.workspace.cargo();
        command.args(["test", selection]);
        jobs.push(Job { group, name: name.to_owned(), command });
        Ok(jobs)
    }

    /// The group's Node and Python files.
    fn list_scripts(&self, group: Group, prepared: &Prepared) -> Result<Vec<Job>, Failure> {
        let mut jobs = Vec::new();
        match group {
            Group::Api => {
                jobs = self.list_folder(group, "tests/api")?;
                jobs.extend(self.list_files(group, &API_TESTS_IN_BROWSER_FOLDER, &[])?);
            }
            Group::Browser => {
                jobs = self.list_folder(group, "tests/browser")?;
                jobs.retain(|job| !API_TESTS_IN_BROWSER_FOLDER.contains(&job.name.as_str()));
            }
            Group::Servers => jobs = self.list_folder(group, "tests/servers")?,
            Group::Site => jobs = self.list_folder(group, "tests/site")?,
            Group::Clients => jobs = self.list_folder(group, "tests/clients")?,
            Group::Kafka => jobs = self.list_folder(group, "tests/kafka")?,
            Group::Counts => jobs = self.list_folder(group, "tests/counts")?,
            Group::Package => {
                jobs = self.list_folder(group, "tests/package")?;
                // The tests find this program in the target folder, and cache their system there.
                for job in &mut jobs {
                    job.command.env("CARGO_TARGET_DIR", &self.workspace.target);
                }
            }
            Group::Stress => {
                jobs = self.list_folder(group, "tests/stress")?;
                jobs.extend(self.list_files(group, &CRASH_TESTS, &STRESS_ROUNDS)?);
                jobs.extend(self.list_files(group, &EPISODE_TESTS, &EPISODE_CASES)?);
            }
            Group::Postgres => {
                let database = [("INQUEST_TEST_DATABASE", "postgres")];
                jobs = self.list_files(group, &POSTGRES_SUITES, &database)?;
            }
            Group::Lab => {
                for lab in &prepared.labs {
                    for mut job in self.list_folder(group, lab.tests)? {
                        lab.configure(&mut job.command);
                        jobs.push(job);
                    }
                }
            }
            Group::Compat => jobs = self.list_releases()?,
            Group::Sweeps => jobs = self.list_sweeps(prepared)?,
            Group::Unit | Group::Rules => {}
            Group::Fmt | Group::Js | Group::Clippy | Group::Doc | Group::Pure => {}
        }
        Ok(jobs)
    }

    /// The jobs that other groups leave out. A file may run in two settings, so its name has its group.
    fn list_sweeps(&self, prepared: &Prepared) -> Result<Vec<Job>, Failure> {
        let mut jobs = Vec::new();
        for sweeps in &SWEEPS {
            let mut all = self.list_group(sweeps.group, prepared)?;
            for file in sweeps.files {
                let position = all.iter().position(|job| job.name == *file).ok_or_else(|| {
                    let reason = format!("it is not in the group {}", sweeps.group.name());
                    Failure::new(
                        format!("run {file}"),
                        reason,
                        "correct tools/xtask/src/test/sweeps.rs",
                    )
                })?;
                let Job { command, .. } = all.swap_remove(position);
                let name = format!("{file} ({})", sweeps.group.name());
                jobs.push(Job { group: Group::Sweeps, name, command });
            }
        }
        Ok(jobs)
    }

    /// A job for each release, which checks that the server opens what that release stored.
    fn list_releases(&self) -> Result<Vec<Job>, Failure> {
        let mut releases = self.list_names(RELEASED)?;
        let folder = self.workspace.root.join(RELEASED);
        releases.retain(|release| folder.join(release).join("expected.jsonl.gz").exists());
        let build_job = |release: &String| {
            let mut command = self.workspace.test_command("python3")?;
            // `-B` keeps Python from writing its caches into the repository.
            command.arg("-B").arg(folder.join("check.py"));
            command.arg(self.workspace.server_path()).arg(release);
            Ok(Job { group: Group::Compat, name: format!("{RELEASED}/{release}"), command })
        };
        releases.iter().map(build_job).collect()
    }

    /// A job for each Node test in a folder.
    fn list_folder(&self, group: Group, folder: &str) -> Result<Vec<Job>, Failure> {
        let mut names = self.list_names(folder)?;
        names.retain(|name| name.ends_with(".test.mjs"));
        let build_job = |name| self.build_node_job(group, &format!("{folder}/{name}"), &[]);
        names.iter().map(build_job).collect()
    }

    /// The names in a folder of the repository, sorted.
    fn list_names(&self, folder: &str) -> Result<Vec<String>, Failure> {
        let unreadable = |reason| {
            Failure::new(format!("list {folder}"), reason, "restore it from version control")
        };
        let mut names = Vec::new();
        for entry in fs::read_dir(self.workspace.root.join(folder)).map_err(unreadable)? {
            names.push(entry.map_err(unreadable)?.file_name().display().to_string());
        }
        names.sort();
        Ok(names)
    }

    fn list_files(
        &self,
        group: Group,
        files: &[&str],
        variables: &[(&str, &str)],
    ) -> Result<Vec<Job>, Failure> {
        files.iter().map(|file| self.build_node_job(group, file, variables)).collect()
    }

    fn build_node_job(
        &self,
        group: Group,
        file: &str,
        variables: &[(&str, &str)],
    ) -> Result<Job, Failure> {
        let mut command = if group == Group::Counts {
            let mut node = self.workspace.command("node");
            node.env("INQUEST_HOT_PATHS", self.workspace.target.join("debug/examples/hot_paths"));
            node
        } else {
            self.workspace.test_command("node")?
        };
        // Colours would hide the closing lines, from which the tests are counted.
        command.env_remove("FORCE_COLOR").env_remove("INQUEST_TEST_DATABASE");
        command.args(NODE_REPORTERS).arg(file).envs(variables.iter().copied());
        Ok(Job { group, name: file.to_owned(), command })
    }

    fn lint(&self, group: Group, name: &str, arguments: &[&str]) -> Job {
        let mut command = toolchain::lint_cargo(self.workspace);
        command.args(arguments);
        Job { group, name: name.to_owned(), command }
    }

    fn document(&self, name: &str, selection: &[&str]) -> Job {
        let mut job = self.lint(Group::Doc, name, &["doc", "--no-deps"]);
        job.command.args(selection).env("RUSTDOCFLAGS", "-D warnings");
        job
    }

    fn keep_chosen(&self, jobs: impl IntoIterator<Item = Job>) -> Vec<Job> {
        jobs.into_iter().filter(|job| self.has(job.group)).collect()
    }
}
