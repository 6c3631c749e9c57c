//! Starts the lab (a real Prometheus and a real search engine) and runs `*.test.mjs` files against
//! it.

#![expect(clippy::expect_used, reason = "test helpers fail by panicking")]

use lab::{Lab, LabError};
use std::fs;
use std::path::Path;
use std::process::Command;

#[test]
fn an_investigation_runs_on_real_sources() {
    run_scripts("lab", Lab::start);
}

#[test]
fn the_shop_incident_runs_from_alert_to_post_mortem() {
    run_scripts("lab/shop", Lab::start_shop);
}

/// `scripts` is relative to the package, where Cargo runs its tests.
fn run_scripts(scripts: &str, start: fn(&Path) -> Result<Lab, LabError>) {
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    let lab = start(&folder.path().join("lab")).expect("the lab's servers start");
    let config = folder.path().join("inquest.toml");
    fs::write(&config, lab.config_toml()).expect("the configuration can be written");
    let files = fs::read_dir(scripts)
        .expect("the scripts can be listed")
        .map(|entry| entry.expect("the scripts can be listed").path());
    // The servers' addresses let the script put something between that alters an answer.
    let status = Command::new("node")
        .arg("--test")
        .args(files.filter(|path| path.to_string_lossy().ends_with(".test.mjs")))
        .env("INQUEST_CONFIG", &config)
        .env("LAB_PROMETHEUS", &lab.prometheus_url)
        .env("LAB_SEARCH", &lab.search_url)
        .status()
        .expect("node runs");
    assert!(
        status.success(),
        "the investigation did not go as it should; the lines above say where"
    );
}
