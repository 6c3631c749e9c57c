//! Recording and replaying responses.

use super::fixture::{Fixture, ONE_SERIES, START, range};
use super::stub::{Stub, json};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use sources::clock::Clock;
use sources::config::SourceConfig;
use sources::recording::{Recording, RecordingError, record};
use sources::{CompletionRequest, Sources};
use std::sync::Arc;

/// A fixture whose `metrics` source replays `sum(up)` and `max(kafka_lag)`.
async fn replay_fixture() -> Fixture {
    let stub = Stub::start(|arrived| {
        let is_build = arrived.target.contains("buildinfo");
        json(if is_build {
            r#"{"status":"success","data":{"version":"3.5.0","goVersion":"go1.24"}}"#
        } else {
            ONE_SERIES
        })
    })
    .await;
    let live = Fixture::prometheus(&stub.url, "");
    let file = tempfile::NamedTempFile::new().unwrap();
    let queries = ["sum(up)", "max(kafka_lag)"].map(|text| ("metrics".to_owned(), range(text)));
    record(&live.sources, &queries, file.path()).await.unwrap();
    let recording = Arc::new(Recording::from_bytes(&std::fs::read(file.path()).unwrap()).unwrap());
    let later = Clock::fixed(START.plus_secs(86_400));
    let source = SourceConfig::recorded(&recording, "metrics").unwrap();
    Fixture { sources: Sources::new(&[source], later.clone()).unwrap(), clock: later, ..live }
}

#[tokio::test]
async fn a_replay_returns_the_recorded_bytes() {
    let fixture = replay_fixture().await;
    let answer = fixture.answer_to("metrics", range("sum(up)")).await;
    assert_eq!(answer.summary.outcome, Outcome::Value);
    assert_eq!(fixture.read_blob(&answer.raw.unwrap()).await, ONE_SERIES.as_bytes());
}

#[tokio::test]
async fn a_replay_reports_the_recording_time_and_source_version() {
    let answer = replay_fixture().await.answer_to("metrics", range("sum(up)")).await;
    let replayed = answer.replayed.unwrap();
    assert_eq!((replayed.recorded_at, replayed.source_build.as_str()), (START, "Prometheus 3.5.0"));
    assert_eq!(answer.executed_at, START.plus_secs(86_400));
}

#[tokio::test]
async fn surrounding_whitespace_is_ignored() {
    let answer = replay_fixture().await.answer_to("metrics", range("\n sum(up)  ")).await;
    assert_eq!(answer.summary.outcome, Outcome::Value);
}

#[tokio::test]
async fn an_unrecorded_query_fails_with_suggestions() {
    let answer =
        replay_fixture().await.answer_to("metrics", range("sum(rate(kafka_lag[5m]))")).await;
    let reason = answer.summary.reason.unwrap();
    assert_eq!(reason.code, "not_recorded");
    let nearest = "metrics is a recording of 2 queries. The nearest: max(kafka_lag) from 2026-09-10T13:00:00Z to 2026-09-10T16:00:00Z, step 60 s";
    assert!(reason.detail.starts_with(nearest), "{}", reason.detail);
}

#[tokio::test]
async fn a_different_window_does_not_match() {
    let mut query = range("sum(up)");
    query.window.end = query.window.end.plus_secs(60);
    let answer = replay_fixture().await.answer_to("metrics", query).await;
    assert_eq!(answer.summary.reason.unwrap().code, "not_recorded");
}

#[tokio::test]
async fn completion_knows_the_metrics_of_the_recorded_queries() {
    let items = replay_fixture()
        .await
        .sources
        .complete("metrics", CompletionRequest::MetricNames)
        .await
        .unwrap();
    assert_eq!(
        items.iter().map(|item| item.name.as_str()).collect::<Vec<_>>(),
        ["kafka_lag", "up"]
    );
}

#[tokio::test]
async fn a_failed_query_is_not_recorded() {
    let live = Fixture::prometheus("http://127.0.0.1:9", "");
    let file = tempfile::NamedTempFile::new().unwrap();
    let error = record(&live.sources, &[("metrics".to_owned(), range("up"))], file.path())
        .await
        .unwrap_err();
    assert!(
        error.to_string().starts_with("query 1 of metrics failed: metrics refused the connection"),
        "{error}"
    );
    assert_eq!(std::fs::read(file.path()).unwrap(), b"");
}

#[tokio::test]
async fn a_recording_has_no_request_to_copy() {
    assert_eq!(replay_fixture().await.sources.preview_request("metrics", &range("sum(up)")), None);
}

#[test]
fn a_file_without_the_format_line_is_refused() {
    assert!(matches!(Recording::from_bytes(b"{\"a\":1}\n"), Err(RecordingError::Format)));
}

#[test]
fn a_damaged_line_is_named() {
    let error =
        Recording::from_bytes(b"{\"is\":\"recording\",\"format\":1}\n{\"is\":\"answer\"}\n")
            .unwrap_err();
    assert!(matches!(error, RecordingError::Line { line: 2, .. }), "{error}");
}

const HEAD: &str = r#"{"is":"recording","format":1}
{"is":"source","name":"metrics","kind":"prometheus","build":"","index":"","time_field":""}
{"is":"coverage","source":"metrics","ends_at":900000000,"recorded_at":0,"examples":[],"scans":[[{"start":0,"end":300000000},{"start":600000000,"end":900000000}]]}
"#;

fn open_head(read_rest: fn() -> std::io::Result<Vec<u8>>) -> Sources {
    let recording = Arc::new(Recording::from_head(HEAD.as_bytes(), read_rest).unwrap());
    let source = SourceConfig::recorded(&recording, "metrics").unwrap();
    Sources::new(&[source], Clock::fixed(START)).unwrap()
}

#[tokio::test]
async fn describing_a_recording_does_not_read_its_responses() {
    let sources = open_head(|| panic!("the responses were read"));
    sources.probe("metrics").await;
    assert!(
        sources.list()[0].is_recording() && sources.list_recorded_queries("metrics").is_empty()
    );
    assert_eq!(sources.find("metrics").unwrap().recorded_until(), Some(Micros::from_secs(900)));
}

#[tokio::test]
async fn recorded_names_are_read_on_first_use() {
    let sources = open_head(|| {
        let line = r#"{"is":"names","source":"metrics","request":{"about":"metric_names"},"index":"","items":[{"name":"up","detail":""}]}"#;
        Ok(line.into())
    });
    let items = sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap();
    assert_eq!(items[0].name, "up");
}

#[tokio::test]
async fn only_a_recorded_scan_is_accepted() {
    let window =
        |start, end| Window { start: Micros::from_secs(start), end: Micros::from_secs(end) };
    let sources = open_head(|| Ok(Vec::new()));
    assert!(sources.check_scan("metrics", [window(0, 300), window(600, 900)]).is_ok());
    let refused = sources.check_scan("metrics", [window(0, 300), window(540, 900)]).unwrap_err();
    assert!(refused.reason.todo.contains("00:10:00 to 00:15:00 UTC"), "{}", refused.reason.todo);
}
