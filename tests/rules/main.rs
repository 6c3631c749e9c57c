//! Enforces the project's conventions.
//!
//! Each test checks one rule and lists the violations.

mod crates;
mod docs;
mod features;
mod files;
mod guarantees;
mod markup;
mod stages;
mod words;

use std::path::{Path, PathBuf};
use std::process::Command;

/// The repository root, relative to the package folder in which Cargo runs tests. No absolute path
/// is compiled in, because checkouts may share build artifacts.
fn root() -> PathBuf {
    PathBuf::from("..")
}

/// Every file that is or would be committed, relative to the root.
fn tracked_files() -> Vec<PathBuf> {
    let mut git = Command::new("git");
    let empty_repository = tempfile::tempdir().expect("a temporary folder can be made");
    // The source archive is no checkout, but git can still apply its ignore files.
    if !root().join(".git").exists() {
        let mut init = Command::new("git");
        init.args(["init", "--quiet", "--bare"]).arg(empty_repository.path());
        assert!(init.status().expect("git is installed").success(), "git init failed");
        git.arg("--git-dir").arg(empty_repository.path()).arg("--work-tree=.");
    }
    let listed = git
        .args(["ls-files", "--cached", "--others", "--exclude-standard"])
        .current_dir(root())
        .output()
        .expect("git is installed");
    assert!(listed.status.success(), "git ls-files failed");
    let names = String::from_utf8(listed.stdout).expect("file names are UTF-8");
    names.lines().map(PathBuf::from).filter(|path| root().join(path).is_file()).collect()
}

/// Returns an empty string for a binary file.
fn read_text(path: &Path) -> String {
    std::fs::read(root().join(path))
        .ok()
        .and_then(|bytes| String::from_utf8(bytes).ok())
        .unwrap_or_default()
}

/// Fails with one violation per line.
fn assert_no_violations(rule: &str, violations: Vec<String>) {
    assert!(violations.is_empty(), "{rule}:\n{}", violations.join("\n"));
}
