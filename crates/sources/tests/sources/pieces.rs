//! Range queries split into several requests.

use super::fixture::{Fixture, range};
use super::stub::{ReceivedRequest, Stub, answer, json};
use axum::http::StatusCode;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;

/// Three hours at a 60 s step, in 90-minute pieces.
fn split_query() -> Query {
    Query {
        ask: QuerySpec::PromqlRange { text: "up".into(), step_secs: 60, piece_secs: Some(5_400) },
        ..range("up")
    }
}

fn start_of(arrived: &ReceivedRequest) -> i64 {
    let start =
        url::form_urlencoded::parse(arrived.body.as_bytes()).find(|(key, _)| key == "start");
    start.and_then(|(_, value)| value.parse().ok()).unwrap()
}

/// A response with one point at the start of the requested window.
fn one_point(arrived: &ReceivedRequest) -> String {
    let start = start_of(arrived);
    format!(
        r#"{{"status":"success","data":{{"resultType":"matrix","result":[{{"metric":{{}},"values":[[{start},"1"]]}}]}}}}"#
    )
}

#[tokio::test]
async fn pieces_are_fetched_in_order_and_stored_together() {
    let stub = Stub::start(|arrived| json(one_point(arrived))).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    let answer = fixture.answer_to("metrics", split_query()).await;
    let starts: Vec<i64> = stub.arrived().iter().map(start_of).collect();
    // The second piece starts one step after the first ends: 13:00:00 and 14:31:00 UTC.
    assert_eq!(starts, [1_789_045_200, 1_789_050_660]);
    assert_eq!(
        (answer.summary.outcome, answer.summary.series, answer.summary.items),
        (Outcome::Value, 1, 2)
    );
    let body = String::from_utf8(fixture.read_blob(&answer.raw.unwrap()).await).unwrap();
    assert_eq!(body.lines().count(), 2);
}

#[tokio::test]
async fn a_failed_piece_keeps_earlier_pieces_and_adds_a_warning() {
    let stub = Stub::start(|arrived| match start_of(arrived) {
        1_789_045_200 => json(one_point(arrived)),
        _ => answer(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "down for maintenance"),
    })
    .await;
    let answer = Fixture::prometheus(&stub.url, "").answer_to("metrics", split_query()).await;
    assert_eq!(answer.summary.outcome, Outcome::Value);
    assert_eq!(
        answer.summary.missing,
        ["no response for 10 Sep 2026 14:31:00 to 16:00:00 UTC, 1 of 2 pieces"]
    );
    assert!(
        answer.summary.remarks[0].text.starts_with("piece 2 of 2 failed: "),
        "{:?}",
        answer.summary.remarks
    );
}

#[tokio::test]
async fn a_failed_first_piece_fails_the_query() {
    let stub = Stub::start(|_| {
        answer(StatusCode::SERVICE_UNAVAILABLE, "text/plain", "down for maintenance")
    })
    .await;
    let answer = Fixture::prometheus(&stub.url, "").answer_to("metrics", split_query()).await;
    assert_eq!((answer.summary.outcome, stub.arrived().len()), (Outcome::CouldNotAsk, 1));
}

#[tokio::test]
async fn the_size_limit_applies_to_all_pieces_combined() {
    let padding = " ".repeat(700_000);
    let stub = Stub::start(move |arrived| json(one_point(arrived) + &padding)).await;
    let answer = Fixture::prometheus(&stub.url, "max_body_mib = 1")
        .answer_to("metrics", split_query())
        .await;
    assert_eq!(
        answer.summary.remarks[0].text,
        "piece 2 of 2 failed: the response is larger than 1 MiB"
    );
}

#[test]
fn the_requests_of_all_pieces_are_shown() {
    let shown = Fixture::prometheus("http://127.0.0.1:9", "")
        .sources
        .preview_request("metrics", &split_query())
        .unwrap();
    assert_eq!(shown.curl.lines().count(), 2);
}
