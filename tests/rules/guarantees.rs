//! Every guarantee in `GUARANTEES.md` must name a test that `.ci/run` runs.

use crate::{assert_no_violations, read_text, tracked_files};
use std::path::Path;

const GUARANTEES: &str = "GUARANTEES.md";
const SWEEPS: &str = "tools/xtask/src/test/sweeps.rs";
/// The folders of the Node tests in the basic and system tiers.
const CI_FOLDERS: [&str; 4] = ["tests/api", "tests/browser", "tests/lab", "tests/servers"];

#[test]
fn every_guarantee_has_a_test_in_ci() {
    let sweeps = read_text(Path::new(SWEEPS));
    let swept = list_swept_files(&sweeps);
    assert!(!swept.is_empty(), "found no files in {SWEEPS}");
    let mut ci_files = tracked_files();
    ci_files.retain(|file| runs_in_ci(file, &swept));

    let manual = read_text(Path::new(GUARANTEES));
    let rows: Vec<&str> = manual.lines().filter(|line| is_guarantee(line)).collect();
    assert!(!rows.is_empty(), "found no guarantees in {GUARANTEES}");
    // A row may name a whole folder.
    let is_in_ci = |named: &str| ci_files.iter().any(|file| file.starts_with(named));
    let untested = rows.into_iter().filter(|row| !list_tests(row).any(is_in_ci));
    assert_no_violations(
        "guarantees that need a quick test in the basic or system tier",
        untested.map(str::to_owned).collect(),
    );
}

fn is_guarantee(line: &str) -> bool {
    line.starts_with("| ") && !line.starts_with("| Guarantee |")
}

/// The paths in the last cell of a row.
fn list_tests(row: &str) -> impl Iterator<Item = &str> {
    row.rsplit('|').nth(1).unwrap_or_default().split('`').skip(1).step_by(2)
}

/// The files that run only before a release. Those that the group `postgres` leaves out are not
/// among them, because they still run on SQLite.
fn list_swept_files(source: &str) -> Vec<&Path> {
    let groups = source.split("group: Group::").skip(1);
    groups
        .filter(|group| !group.starts_with("Postgres"))
        .flat_map(|group| group.split('"').skip(1).step_by(2))
        .map(Path::new)
        .collect()
}

fn runs_in_ci(file: &Path, swept: &[&Path]) -> bool {
    if file.extension().is_some_and(|extension| extension == "rs") {
        // An ignored test may be a sweep, so only the others count.
        let source = read_text(file);
        let count = |attribute: &str| source.matches(attribute).count();
        return count("#[test]") + count("#[tokio::test") > count("#[ignore");
    }
    file.to_string_lossy().ends_with(".test.mjs")
        && CI_FOLDERS.iter().any(|folder| file.starts_with(folder))
        && !swept.contains(&file)
}

#[test]
fn sweeps_release_tests_and_files_without_tests_do_not_count() {
    let swept = list_swept_files(
        r#"group: Group::Api, files: &["tests/api/slow.test.mjs"],
           group: Group::Postgres, files: &["tests/api/quick.test.mjs"],"#,
    );
    assert!(runs_in_ci(Path::new("tests/api/quick.test.mjs"), &swept));
    for file in ["tests/api/slow.test.mjs", "tests/stress/load.test.mjs", "tests/rules/main.rs"] {
        assert!(!runs_in_ci(Path::new(file), &swept), "{file}");
    }
}
