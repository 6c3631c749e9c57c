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
fn the_pure_crates_have_no_io_dependencies() {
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
        ("kafka", "--all-features"),
        ("report", "--all-features"),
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
const LAYERS: [(&str, &[&str]); 30] = [
    ("chart-script", &[]),
    ("simulator", &[]),
    ("assets", &["chart-script"]),
    ("evidence", &[]),
    ("traps", &["evidence"]),
    ("claims", &["evidence"]),
    ("kafka", &["evidence"]),
    ("safe-html", &[]),
    ("ledger", &["evidence", "safe-html"]),
    ("ledger-format", &["ledger"]),
    ("views", &["ledger"]),
    ("report", &["views"]),
    ("service-types", &["kafka", "views"]),
    ("services", &["report", "service-types"]),
    ("charts", &["claims", "kafka", "views"]),
    ("store", &["ledger-format", "views"]),
    ("sources", &["kafka", "store"]),
    ("file-readers", &["service-types"]),
    ("analysis", &["charts", "file-readers"]),
    ("log-explorer", &["analysis"]),
    ("recovery", &["analysis"]),
    ("numbers", &["recovery"]),
    ("scan", &["log-explorer"]),
    ("kafka-analysis", &["scan"]),
    ("playbooks", &["kafka-analysis"]),
    ("core-services", &["chart-script", "playbooks", "recovery", "services", "sources", "traps"]),
    ("workflows", &["core-services", "numbers"]),
    ("engine", &["workflows"]),
    ("public-api", &["engine"]),
    ("app", &["charts", "services"]),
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
fn the_lints_of_the_services_include_those_of_the_workspace() {
    let [workspace, core, workflows] =
        ["clippy.toml", "crates/core-services/clippy.toml", "crates/workflows/clippy.toml"]
            .map(|path| crate::read_text(std::path::Path::new(path)));
    let missing =
        workspace.lines().filter(|line| !line.contains("app/src") && !core.contains(line));
    crate::assert_no_violations(
        "add these to crates/core-services/clippy.toml",
        missing.map(str::to_owned).collect(),
    );
    assert_eq!(core, workflows);
}

/// A larger crate is slow to check after each edit, and its name no longer says what it holds.
#[test]
fn no_crate_but_app_has_over_35_000_lines() {
    let files = crate::tracked_files();
    let is_too_large = |name: &&str| {
        let folder = std::path::Path::new("crates").join(name).join("src");
        let sources = files.iter().filter(|path| {
            path.starts_with(&folder) && path.extension().is_some_and(|end| end == "rs")
        });
        sources.map(|path| crate::read_text(path).lines().count()).sum::<usize>() > 35_000
    };
    let large = LAYERS.iter().map(|layer| layer.0).filter(is_too_large);
    assert_no_violations("split these crates", large.map(str::to_owned).collect());
}
