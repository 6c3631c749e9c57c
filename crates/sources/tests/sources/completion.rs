//! Autocompletion and health checks.

use super::fixture::{Fixture, ONE_SERIES, START, request};
use super::stub::{Gate, ReceivedRequest, Stub, json};
use axum::http::header;
use axum::response::Response;
use sources::{CompletionItem, CompletionRequest, HealthState};
use tokio_util::sync::CancellationToken;

const NAMES: &str = r#"{"status":"success","data":["kafka_up","up"]}"#;

fn item(name: &str, detail: &str) -> CompletionItem {
    CompletionItem { name: name.into(), detail: detail.into() }
}

#[tokio::test]
async fn metric_names_are_cached_for_a_minute() {
    let stub = Stub::with_json(NAMES).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    assert_eq!(
        fixture.sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap(),
        [item("kafka_up", ""), item("up", "")]
    );
    fixture.clock.set(START.plus_secs(59));
    fixture.sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap();
    assert_eq!(stub.arrived().len(), 1);
}

#[tokio::test]
async fn metric_names_are_refetched_after_a_minute() {
    let stub = Stub::with_json(NAMES).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    fixture.sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap();
    fixture.clock.set(START.plus_secs(60));
    fixture.sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap();
    assert_eq!(stub.arrived().len(), 2);
}

/// Old servers ignore the matcher and return all metrics.
#[tokio::test]
async fn kafka_metrics_are_filtered_before_truncation() {
    let mut names: Vec<String> = (0..10_001).map(|number| format!("another_{number}")).collect();
    names.push("kafka_up".to_owned());
    let stub = Stub::with_json(
        serde_json::json!({ "status": "success", "data": names }).to_string().leak(),
    )
    .await;
    let items = Fixture::prometheus(&stub.url, "")
        .sources
        .complete("metrics", CompletionRequest::KafkaNames)
        .await
        .unwrap();
    assert_eq!(items, [item("kafka_up", "")]);
    let target = &stub.arrived()[0].target;
    assert!(
        target.starts_with("/api/v1/label/__name__/values?match%5B%5D=")
            && target.contains("kafka"),
        "{target}"
    );
}

#[tokio::test]
async fn label_values_are_those_of_the_metric() {
    let stub = Stub::with_json(NAMES).await;
    let ask = |series: &str| CompletionRequest::LabelValues {
        label: "pod".into(),
        metric: "up".into(),
        series: series.into(),
    };
    let fixture = Fixture::prometheus(&stub.url, "");
    for series in ["", "job=\"a\""] {
        fixture.sources.complete("metrics", ask(series)).await.unwrap();
    }
    let asked: Vec<String> = stub.arrived().into_iter().map(|arrived| arrived.target).collect();
    assert_eq!(
        asked,
        [
            "/api/v1/label/pod/values?match%5B%5D=up",
            "/api/v1/label/pod/values?match%5B%5D=up%7Bjob%3D%22a%22%7D"
        ]
    );
}

#[tokio::test]
async fn a_label_containing_a_path_is_refused() {
    let stub = Stub::with_json(NAMES).await;
    let request = CompletionRequest::LabelValues {
        label: "../../admin".into(),
        metric: String::new(),
        series: String::new(),
    };
    assert_eq!(
        Fixture::prometheus(&stub.url, "")
            .sources
            .complete("metrics", request)
            .await
            .unwrap_err()
            .code,
        "bad_name"
    );
    assert_eq!(stub.arrived().len(), 0);
}

#[tokio::test]
async fn metadata_gives_type_and_description() {
    let stub = Stub::with_json(
        r#"{"status":"success","data":{"up":[{"type":"gauge","help":"Is it up.","unit":""}]}}"#,
    )
    .await;
    let items = Fixture::prometheus(&stub.url, "")
        .sources
        .complete("metrics", CompletionRequest::Metadata)
        .await
        .unwrap();
    assert_eq!(items, [item("up", "gauge: Is it up.")]);
}

#[tokio::test]
async fn fields_are_those_of_the_configured_index() {
    let stub =
        Stub::with_json(r#"{"indices":["kafka-1"],"fields":{"api":{"keyword":{"type":"keyword","searchable":true,"aggregatable":true}}}}"#)
            .await;
    let items = Fixture::search(&stub.url)
        .sources
        .complete("logs", CompletionRequest::Fields)
        .await
        .unwrap();
    assert_eq!(items, [item("api", "keyword")]);
    assert_eq!(stub.arrived()[0].target, "/kafka-*/_field_caps?fields=*");
}

#[tokio::test]
async fn a_stressed_source_gets_no_completion_requests() {
    let stub = Stub::with_json(NAMES).await;
    let reason = Fixture::prometheus(&stub.url, "stressed = true")
        .sources
        .complete("metrics", CompletionRequest::MetricNames)
        .await
        .unwrap_err();
    assert_eq!((reason.code.as_str(), stub.arrived().len()), ("stressed", 0));
}

#[tokio::test]
async fn completion_fails_at_once_on_a_busy_source() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    let (sources, blobs) = (fixture.sources.clone(), fixture.blobs.clone());
    tokio::spawn(async move {
        sources.run_query(request("E-1", "a", "up"), blobs.as_ref(), CancellationToken::new()).await
    });
    gate.next_query().await;
    assert_eq!(
        fixture.sources.complete("metrics", CompletionRequest::MetricNames).await.unwrap_err().code,
        "busy"
    );
}

fn build_info(_: &ReceivedRequest) -> Response {
    let mut response =
        json(r#"{"status":"success","data":{"version":"3.5.0","goVersion":"go1.24"}}"#);
    // Seven seconds ahead of the fixture's clock.
    response.headers_mut().insert(header::DATE, "Thu, 10 Sep 2026 13:00:07 GMT".parse().unwrap());
    response
}

#[tokio::test]
async fn health_is_unknown_before_the_first_probe() {
    assert_eq!(
        Fixture::prometheus("http://127.0.0.1:9", "").sources.health("metrics").state,
        HealthState::Unknown
    );
}

#[tokio::test]
async fn a_probe_reports_the_version() {
    let stub = Stub::start(build_info).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    assert_eq!(fixture.sources.probe("metrics").await.build.unwrap(), "Prometheus 3.5.0");
}

#[tokio::test]
async fn a_probe_reports_clock_skew() {
    let stub = Stub::start(build_info).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    assert_eq!(fixture.sources.probe("metrics").await.clock_skew_ms, Some(7_000));
}

#[tokio::test]
async fn results_include_the_source_version() {
    let stub = Stub::start(|arrived| {
        if arrived.target.contains("buildinfo") { build_info(arrived) } else { json(ONE_SERIES) }
    })
    .await;
    let fixture = Fixture::prometheus(&stub.url, "");
    fixture.sources.probe("metrics").await;
    assert_eq!(fixture.answer().await.source_build.unwrap(), "Prometheus 3.5.0");
}

#[tokio::test]
async fn repeated_failures_keep_the_first_timestamp() {
    let fixture = Fixture::prometheus("http://127.0.0.1:9", "");
    fixture.sources.probe("metrics").await;
    fixture.clock.set(START.plus_secs(30));
    let HealthState::Fails { reason, since } = fixture.sources.probe("metrics").await.state else {
        panic!("the probe succeeded")
    };
    assert_eq!((reason.code.as_str(), since), ("refused", START));
}

#[tokio::test]
async fn a_source_without_build_info_can_be_healthy() {
    let stub = Stub::start(|arrived| {
        if arrived.target.contains("buildinfo") {
            super::stub::answer(
                axum::http::StatusCode::NOT_FOUND,
                "text/plain",
                "404 page not found",
            )
        } else {
            json(r#"{"status":"success","data":{"resultType":"scalar","result":[1789045200,"1"]}}"#)
        }
    })
    .await;
    let health = Fixture::prometheus(&stub.url, "").sources.probe("metrics").await;
    assert!(matches!(health.state, HealthState::Answers { .. }), "{health:?}");
}

#[tokio::test]
async fn a_stressed_source_is_not_probed() {
    let stub = Stub::start(build_info).await;
    Fixture::prometheus(&stub.url, "stressed = true").sources.probe("metrics").await;
    assert_eq!(stub.arrived().len(), 0);
}
