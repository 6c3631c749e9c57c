//! Version conditions of playbooks, from uploaded files.

use file_readers::{Options, analyze};
use playbooks::{Measurement, assess, built_in};

const SLOW_COMMIT: &str = "[2026-12-24 23:45:00,000] DEBUG Completed request:RequestHeader(apiKey=OFFSET_COMMIT, apiVersion=3, clientId=a, correlationId=7) -- {},response:{} from connection a-b;totalTime:5001.9,remoteTime:5001.1 (kafka.request.logger)\n";

fn suggests_missed_completion(other_file: &[u8]) -> bool {
    let analyses = [SLOW_COMMIT.as_bytes(), other_file]
        .map(|bytes| analyze(bytes, &Options::default()).expect("no I/O"));
    let files: Vec<_> = analyses.iter().enumerate().map(|(id, it)| (id, it, None)).collect();
    let playbook =
        built_in().into_iter().find(|it| it.id == "missed-completion").expect("built in");
    assess(&playbook, |_| (Measurement::without_data("Not queried"), None), &files, None)
        .is_suggested
}

fn log_start(day: u8, version: &str) -> String {
    format!(
        "[2026-12-{day} 08:00:00,000] INFO Kafka version: {version} (org.apache.kafka.common.utils.AppInfoParser)\n"
    )
}

#[test]
fn a_fixed_bug_is_suggested_only_for_versions_that_have_it() {
    for (log, expected) in [
        (String::new(), true),
        (log_start(20, "2.6.3"), true),
        (log_start(20, "6.0.1-ccs"), true),
        (log_start(20, "2.7.0"), false),
        (log_start(20, "7.5.0-ccs"), false),
        (log_start(20, "2.6.3") + &log_start(25, "3.9.1"), true),
    ] {
        assert_eq!(suggests_missed_completion(log.as_bytes()), expected, "{log}");
    }
}

#[test]
fn a_thread_dump_reveals_a_later_version() {
    let dump = crate::load("kafka-recording/dumps/baseline-broker24.txt.gz");
    assert!(!suggests_missed_completion(&dump));
}
