//! Dependency rules for each crate.

use crate::{assert_no_violations, root};
use std::collections::BTreeSet;
use std::process::Command;

/// The names in a crate's dependency tree, normal dependencies only.
fn tree(arguments: &[&str]) -> BTreeSet<String> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["tree", "--edges", "normal", "--prefix", "none", "--format", "{p}"])
        .args(arguments)
        .current_dir(root());
    let output = cargo.output().expect("cargo runs");
    assert!(
        output.status.success(),
        "cargo tree {arguments:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    let text = String::from_utf8(output.stdout).expect("cargo writes UTF-8");
    text.lines().filter_map(|line| line.split_whitespace().next()).map(str::to_owned).collect()
}

#[test]
fn evidence_and_ledger_have_no_io_dependencies() {
    // Crates that do I/O, read clocks or make randomness.
    let impure = [
        "tokio",
        "mio",
        "socket2",
        "reqwest",
        "hyper",
        "sqlx-core",
        "axum",
        "rand",
        "getrandom",
        "uuid",
        "js-sys",
        "web-sys",
        "leptos",
    ];
    for (crate_name, features) in [
        ("evidence", "--all-features"),
        ("evidence", "--no-default-features"),
        ("ledger", "--all-features"),
        ("ledger-format", "--all-features"),
    ] {
        let found = tree(&["--package", crate_name, features]);
        assert_no_violations(
            &format!("{crate_name} must stay pure"),
            impure
                .iter()
                .filter(|name| found.contains(**name))
                .map(|name| (*name).to_owned())
                .collect(),
        );
    }
    // The PromQL parser enables chrono's clock, whose use clippy forbids. The browser build must
    // not include it at all.
    assert!(
        !tree(&["--package", "evidence", "--no-default-features"]).contains("iana-time-zone"),
        "chrono without its clock"
    );
}

/// Each product crate below `server`, and the arrows that leave it in the diagram of ARCHITECTURE.md.
const LAYERS: [(&str, &[&str]); 22] = [
    ("chart-script", &[]),
    ("simulator", &[]),
    ("assets", &["chart-script"]),
    ("evidence", &[]),
    ("traps", &["evidence"]),
    ("safe-html", &[]),
    ("ledger", &["evidence", "safe-html"]),
    ("api", &["ledger"]),
    ("claims", &["evidence"]),
    ("charts", &["claims", "ledger"]),
    ("ledger-format", &["ledger"]),
    ("store", &["ledger-format"]),
    ("sources", &["store"]),
    ("file-readers", &["api"]),
    ("analysis-base", &["charts", "file-readers"]),
    ("numbers", &["analysis-base"]),
    ("scan", &["analysis-base"]),
    ("kafka-analysis", &["scan"]),
    ("playbooks", &["kafka-analysis"]),
    ("engine", &["chart-script", "numbers", "playbooks", "sources", "traps"]),
    ("automation", &["engine"]),
    ("app", &["api", "charts"]),
];

/// Whether arrows lead from one crate to the other.
fn may_depend_on(name: &str, other: &str) -> bool {
    let mut arrows = LAYERS.iter().filter(|layer| layer.0 == name).flat_map(|layer| layer.1);
    name == other || arrows.any(|next| may_depend_on(next, other))
}

#[test]
fn each_crate_depends_only_on_its_permitted_layers() {
    for (name, _) in LAYERS {
        let found = tree(&["--package", name]);
        let others = LAYERS.iter().map(|layer| layer.0).chain(["server"]);
        let forbidden =
            others.filter(|other| found.contains(*other) && !may_depend_on(name, other));
        assert_no_violations(
            &format!("forbidden dependencies of {name}"),
            forbidden.map(str::to_owned).collect(),
        );
    }
}

#[test]
fn the_crates_below_the_interface_build_and_test_without_leptos() {
    for (name, _) in LAYERS.iter().filter(|layer| layer.0 != "app") {
        let found = tree(&["--package", name, "--edges", "dev"]);
        assert!(
            !found.contains("leptos") && !found.contains("server_fn"),
            "{name} depends on Leptos"
        );
    }
}

#[test]
fn the_browser_gets_no_heavy_crate() {
    let found = tree(&[
        "--package",
        "app",
        "--no-default-features",
        "--features",
        "hydrate",
        "--target",
        "wasm32-unknown-unknown",
    ]);
    // Leptos depends on `regex` and `url`, but unused code is stripped, and the browser tests limit
    // the module's size.
    let heavy =
        ["promql-parser", "charming", "ledger-format", "tokio", "reqwest", "sqlx", "axum", "zstd"];
    assert_no_violations(
        "the browser's code must stay small",
        heavy.iter().filter(|name| found.contains(**name)).map(|name| (*name).to_owned()).collect(),
    );
}

/// Clippy does not merge a crate's configuration with that of the workspace.
#[test]
fn the_lints_of_the_engine_include_those_of_the_workspace() {
    let [workspace, engine] = ["clippy.toml", "crates/engine/clippy.toml"]
        .map(|path| crate::read_text(std::path::Path::new(path)));
    let missing =
        workspace.lines().filter(|line| !line.contains("app/src") && !engine.contains(line));
    crate::assert_no_violations(
        "add these to crates/engine/clippy.toml",
        missing.map(str::to_owned).collect(),
    );
}
