//! Source options, and responses of services that cannot run in tests.

use super::fixture::{Fixture, ONE_SERIES, START, parse, range};
use super::stub::{Stub, answer, json};
use axum::http::{StatusCode, header};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Outcome};
use sources::{HealthState, parse_response};

#[test]
fn invalid_options_are_refused_with_the_cause() {
    for (kind, keys, cause) in [
        ("search", "changes = 'service:(deploy'", "changes is not valid KQL"),
        ("search", "allowed_indices = []", "allowed_indices is empty"),
        ("search", "allowed_indices = ['*', '-hr']", "without exclusions"),
        ("search", "allowed_indices = ['a']\nindex = 'b'", "index is not covered"),
        ("search", "scrape_interval_secs = 60", "not allowed for this kind"),
        ("search", "cert_file = 'Cargo.toml'", "must be set together"),
        ("search", "ca_file = 'Cargo.toml'", "ca_file contains no PEM certificate"),
        ("search", "auth.bearer_file = 'absent'", "could not read absent"),
        ("search", "headers_env.Host = 'TOKEN'", "set by Inquest"),
        ("search", "headers_env.X-Key = 'UNSET'", "headers_env names $UNSET"),
        ("search", "proxy.url = 'http://a:hunter2@127.0.0.1'", "use proxy.basic"),
        ("search", "auth.sigv4.region = 'eu-west-1'", "missing field `access_key_env`"),
        ("search", "roles.servise = 'a'", "unknown field `servise`"),
        ("search", "roles.level = ''", "roles has a name that is empty"),
        ("search", "roles.duration_unit = 'ms'", "duration_unit without duration"),
        ("prometheus", "params.step = '1'", "part of each query"),
        ("prometheus", "params.authKey = 'hunter2'", "credentials belong under auth"),
        ("prometheus", "scrape_interval_secs = 0", "must be 1 to 86400"),
    ] {
        let error =
            Fixture::with_options(kind, "https://127.0.0.1:9", keys).err().unwrap().to_string();
        assert!(error.contains(cause) && !error.contains("hunter2"), "{keys}: {error}");
    }
}

#[test]
fn parsing_without_options_never_drops_them() {
    let text = "[[source]]\nname = 'a'\nkind = 'search'\nurl = 'http://a'\nallowed_indices = ['a']";
    assert!(parse(text).unwrap_err().to_string().contains("allowed_indices requires"));
}

#[tokio::test]
async fn extra_parameters_and_the_time_limit_are_sent() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let keys = "params.max_source_resolution = 'auto'\npolicy.timeout_secs = 45";
    Fixture::with_options("prometheus", &stub.url, keys)
        .unwrap()
        .answer_to("prometheus", range("up"))
        .await;
    let arrived = &stub.arrived()[0];
    assert_eq!(arrived.target, "/api/v1/query_range?max_source_resolution=auto");
    assert_eq!(arrived.body, "query=up&start=1789045200&end=1789056000&step=60&timeout=45s");
}

#[tokio::test]
async fn an_unaligned_range_bypasses_the_cache_and_stray_points_are_flagged() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let mut query = range("up");
    query.window.start = START.plus_secs(50);
    let summary = Fixture::prometheus(&stub.url, "").answer_to("metrics", query).await.summary;
    assert!(stub.arrived()[0].body.ends_with("&nocache=1"));
    assert!(summary.remarks[0].text.contains("outside the window"), "{summary:?}");
}

#[tokio::test]
async fn retry_after_sets_the_time_to_wait() {
    for delay in ["300", "Thu, 10 Sep 2026 13:05:00 GMT"] {
        let stub = Stub::start(move |_| {
            let mut response = answer(StatusCode::TOO_MANY_REQUESTS, "text/plain", "slow down");
            response.headers_mut().insert(header::RETRY_AFTER, delay.parse().unwrap());
            response
                .headers_mut()
                .insert(header::DATE, "Thu, 10 Sep 2026 13:00:00 GMT".parse().unwrap());
            response
        })
        .await;
        let reason = Fixture::prometheus(&stub.url, "").answer().await.summary.reason.unwrap();
        assert_eq!(reason.todo, "The source asks you to wait 5m before retrying.");
    }
}

#[tokio::test]
async fn zstd_is_decoded() {
    let stub = Stub::start(|_| {
        let mut response = json(zstd::encode_all(ONE_SERIES.as_bytes(), 0).unwrap());
        response.headers_mut().insert(header::CONTENT_ENCODING, "zstd".parse().unwrap());
        response
    })
    .await;
    let fixture = Fixture::prometheus(&stub.url, "");
    assert_eq!(
        fixture.read_blob(&fixture.answer().await.raw.unwrap()).await,
        ONE_SERIES.as_bytes()
    );
}

#[tokio::test]
async fn mimir_without_a_tenant_fails_the_health_check() {
    const BUILD: &str = r#"{"status":"success","data":{"application":"Grafana Mimir","version":"2.14.0","goVersion":"go1.22"}}"#;
    let stub = Stub::start(|arrived| {
        if arrived.target.ends_with("buildinfo") {
            json(BUILD)
        } else {
            answer(StatusCode::UNAUTHORIZED, "text/plain", "no org id\n")
        }
    })
    .await;
    let health = Fixture::prometheus(&stub.url, "").sources.probe("metrics").await;
    assert_eq!(health.build.as_deref(), Some("Grafana Mimir 2.14.0"));
    assert!(
        matches!(health.state, HealthState::Fails { reason, .. } if reason.todo.contains("X-Scope-OrgID"))
    );
}

#[test]
fn hits_of_opensearch_serverless_are_read_despite_zero_shards() {
    let body = br#"{"_shards":{"total":0,"successful":0},"hits":{"total":{"value":1,"relation":"eq"},"hits":[
        {"_source":{"body":{"text":"boom"},"@timestamp":"2026-09-10T20:30:00Z","event":{"at":"2026-09-10T13:00:00Z"}}}]}}"#;
    let spec = QuerySpec::QueryDsl {
        index: "app".into(),
        text: "{}".into(),
        time_field: "event.at".into(),
    };
    let reading =
        parse_response(&Query { ask: spec, ..range("") }, 200, "application/json", body, 1);
    assert_eq!((reading.outcome, reading.partial()), (Outcome::Value, false));
    let Data::Lines { lines, .. } = reading.data else { panic!("no lines") };
    assert_eq!((lines[0].message.as_str(), lines[0].at), ("boom", Some(START)));
}
