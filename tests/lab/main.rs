//! Starts the lab (a real Prometheus and a real search engine) and runs every `*.test.mjs` file of this folder against it.

use lab::Lab;
use std::fs;
use std::process::Command;

#[test]
fn an_investigation_runs_on_real_sources() {
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    let lab = Lab::start(&folder.path().join("lab")).expect("the lab's servers start");
    let config = folder.path().join("inquest.toml");
    fs::write(&config, lab.config_toml()).expect("the configuration can be written");
    // Cargo runs tests in the folder of their package.
    let files = fs::read_dir("lab")
        .expect("tests/lab can be listed")
        .map(|entry| entry.expect("tests/lab can be listed").path());
    let scripts = files.filter(|path| path.to_string_lossy().ends_with(".test.mjs"));
    // The servers' addresses let the script put something between that alters an answer.
    let status = Command::new("node")
        .arg("--test")
        .args(scripts)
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
