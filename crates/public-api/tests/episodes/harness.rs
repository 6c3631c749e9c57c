//! Runs a row of a table.
//!
//! | Modules | Purpose |
//! |---|---|
//! | `time`, `series`, `case`, `expect` | What a row is written with |
//! | `prometheus`, `recording`, `source` | Getting, storing and serving Prometheus's answers |
//! | `site`, `report` | The running product, and what it reports |

pub mod case;
pub mod expect;
mod prometheus;
mod recording;
mod report;
pub mod series;
mod site;
mod source;
pub mod time;

use case::{Case, Step};
use prometheus::{Notification, Prometheus};
use recording::Recording;
use sha2::{Digest, Sha256};
use site::Site;
use source::Source;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// A row takes a few seconds at most, so this only ends one that hangs.
const TIME_LIMIT: Duration = Duration::from_secs(120);

pub async fn run(module: &str, row: &str, mut case: Case) {
    let path = locate_recordings(module).join(name_file(row));
    let hint = format!("Run `INQUEST_RECORD=1 cargo xtask unit {row}`.");
    let input = case.write_input().to_string();
    let digest = hex::encode(Sha256::digest(&input));
    let prometheus = is_recording().then(|| Prometheus::start(&input));
    let recording = match &prometheus {
        Some(real) => Recording::new(digest, real.notifications.clone()),
        None => Recording::load(&path)
            .filter(|recording| recording.input_digest == digest)
            .unwrap_or_else(|| panic!("These series and rules have no recording. {hint}")),
    };
    let notifications = recording.notifications.clone();
    assert!(!notifications.is_empty(), "no alert fires");
    let prometheus_url = prometheus.as_ref().map(|real| real.url.clone());
    let source = Source::start(recording, case.list_recording_rules(), prometheus_url).await;

    let failures = tokio::select! {
        biased;
        request = source.wait_for_unrecorded() => panic!("No answer to {request}\n{hint}"),
        () = tokio::time::sleep(TIME_LIMIT) => panic!("the row did not end in {TIME_LIMIT:?}"),
        failures = play(&case, &notifications, &source) => failures,
    };
    // A failing row is recorded too, so that the product can be corrected without Prometheus.
    if prometheus.is_some() {
        source.save(&path);
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Returns a description of each look that did not meet its expectations.
async fn play(case: &Case, notifications: &[Notification], source: &Source) -> Vec<String> {
    let mut failures = Vec::new();
    for opening in case.list_openings(notifications) {
        source.set_reachable(true);
        let mut site = Site::start(&source.url, opening).await;
        for (at, step) in case.list_steps(notifications, opening) {
            site.advance_to(at.max(opening));
            match step {
                Step::Notify(body) => site.notify(&body).await,
                Step::Act { is_timed } => site.record_action(is_timed.then_some(at)).await,
                Step::Confirm => site.confirm_recovery(at).await,
                Step::RetractConfirmation => site.retract_confirmation().await,
                Step::Restart => site.restart().await,
                Step::Connect { is_reachable } => source.set_reachable(is_reachable),
                Step::Look { measures, mut expected } => {
                    let report = site.look(measures).await;
                    expected.retain(|expectation| !expectation.is_met_by(&report));
                    if !expected.is_empty() {
                        failures.push(format!(
                            "At {at} s, opened at {opening} s: expected {expected:?} in {report:#?}"
                        ));
                    }
                }
            }
        }
    }
    failures
}

/// Fails if the table has a recording without a row. While recording, it deletes that file instead.
pub fn check_recordings(module: &str, rows: &[&str]) {
    // A new table has no folder yet.
    for entry in locate_recordings(module).read_dir().into_iter().flatten() {
        let path = entry.unwrap().path();
        if !rows.iter().any(|row| path.ends_with(name_file(row))) {
            assert!(is_recording(), "{} belongs to no row, so delete it", path.display());
            std::fs::remove_file(path).unwrap();
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "a setting of the tests, and not of the product")]
fn is_recording() -> bool {
    std::env::var_os("INQUEST_RECORD").is_some_and(|value| value == "1")
}

fn locate_recordings(module: &str) -> PathBuf {
    let (_, table) = module.rsplit_once("::").unwrap();
    locate("tests/samples/episodes").join(table)
}

fn name_file(row: &str) -> String {
    format!("{row}.json.zst")
}

fn locate(path_in_repository: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path_in_repository)
}
