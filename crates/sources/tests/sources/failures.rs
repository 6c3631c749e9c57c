//! Each kind of source failure has its own reason and is never reported as zero.

use super::fixture::{Fixture, ONE_SERIES};
use super::stub::{Gate, Stub, answer, dead_address, json, pieces, serve_bytes};
use axum::body::Bytes;
use axum::http::{StatusCode, header};
use evidence::reading::{Outcome, Reason};
use sources::Answer;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

fn reason(answer: &Answer) -> &Reason {
    assert_eq!(answer.summary.outcome, Outcome::CouldNotAsk, "{:?}", answer.summary);
    answer.summary.reason.as_ref().unwrap()
}

#[tokio::test]
async fn a_closed_port_is_reported_as_refused() {
    let answer =
        Fixture::prometheus(&format!("http://{}", dead_address().await), "").answer().await;
    assert_eq!(reason(&answer).what, "metrics refused the connection");
    assert_eq!((answer.raw, answer.status), (None, None));
}

#[tokio::test]
async fn an_unresolvable_host_is_a_dns_failure() {
    // DNS labels are limited to 63 characters, so this fails without contacting a name server.
    let answer =
        Fixture::prometheus(&format!("http://{}.example:9090", "a".repeat(64)), "").answer().await;
    assert_eq!(reason(&answer).what, "the host name of metrics could not be resolved");
}

#[tokio::test]
async fn https_to_a_plain_http_server_is_a_tls_failure() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let answer = Fixture::prometheus(&stub.url.replace("http://", "https://"), "").answer().await;
    assert_eq!(reason(&answer).code, "tls");
}

#[tokio::test]
async fn a_hanging_source_times_out() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let answer = Fixture::prometheus(&gate.url, "timeout_secs = 1").answer().await;
    assert_eq!(gate.next_query().await, "up");
    assert_eq!(reason(&answer).what, "metrics did not respond within 1 s");
}

#[tokio::test]
async fn a_stalled_response_is_stored_partially() {
    let stub = Stub::start(|_| {
        let first =
            futures::stream::iter([Ok::<_, std::io::Error>(Bytes::from_static(b"{\"status\":"))]);
        json(axum::body::Body::from_stream(futures::StreamExt::chain(
            first,
            futures::stream::pending(),
        )))
    })
    .await;
    let fixture = Fixture::prometheus(&stub.url, "timeout_secs = 1");
    let answer = fixture.answer().await;
    assert_eq!(reason(&answer).code, "timed_out");
    let raw = answer.raw.unwrap();
    assert!(raw.cut);
    assert_eq!(fixture.read_blob(&raw).await, b"{\"status\":");
}

#[tokio::test]
async fn html_with_status_200_is_a_failure() {
    let stub = Stub::start(|_| {
        answer(StatusCode::OK, "text/html", "<html><title>Grafana</title><p>hello</html>")
    })
    .await;
    let fixture = Fixture::prometheus(&stub.url, "");
    let answer = fixture.answer().await;
    assert_eq!(reason(&answer).what, "the response is a web page, not the Prometheus API");
    assert_eq!(
        fixture.read_blob(&answer.raw.unwrap()).await,
        b"<html><title>Grafana</title><p>hello</html>"
    );
}

#[tokio::test]
async fn a_redirect_is_reported_and_not_followed() {
    let elsewhere = Stub::with_json(ONE_SERIES).await;
    let target = format!("{}/login?token=abc", elsewhere.url.replace("127.0.0.1", "localhost"));
    let stub = Stub::start(move |_| {
        let mut response = answer(StatusCode::FOUND, "text/plain", "");
        response.headers_mut().insert(header::LOCATION, target.parse().unwrap());
        response
    })
    .await;
    let answer = Fixture::prometheus(&stub.url, "").answer().await;
    assert_eq!(
        reason(&answer).what,
        "metrics redirects to localhost/login; the redirect was not followed"
    );
    assert_eq!(elsewhere.arrived().len(), 0);
}

#[tokio::test]
async fn an_oversized_response_is_aborted_and_its_start_stored() {
    const PIECES: usize = 50;
    let taken = Arc::new(AtomicUsize::new(0));
    let counter = taken.clone();
    let stub = Stub::start(move |_| {
        let counter = counter.clone();
        json(pieces(move |index| {
            counter.fetch_add(1, Ordering::SeqCst);
            (index < PIECES).then(|| Bytes::from(vec![b'1'; 1 << 20]))
        }))
    })
    .await;
    let fixture = Fixture::prometheus(&stub.url, "");
    let answer = fixture.answer().await;
    assert_eq!(reason(&answer).what, "the response is larger than 32 MiB");
    let raw = answer.raw.unwrap();
    assert_eq!((raw.cut, raw.size_bytes), (true, 65_536));
    assert!(taken.load(Ordering::SeqCst) < PIECES, "the whole response was downloaded");
}

#[tokio::test]
async fn a_truncated_response_is_reported_as_closed() {
    let url = serve_bytes(b"HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: 900\r\n\r\n{\"status\":\"succ").await;
    let fixture = Fixture::prometheus(&url, "");
    let answer = fixture.answer().await;
    assert_eq!(
        reason(&answer).what,
        "metrics closed the connection before the response was complete"
    );
    assert_eq!(fixture.read_blob(&answer.raw.unwrap()).await, b"{\"status\":\"succ");
}

#[tokio::test]
async fn a_missing_response_is_reported_as_closed() {
    let answer = Fixture::prometheus(&serve_bytes(b"").await, "").answer().await;
    assert_eq!(reason(&answer).code, "closed");
}

async fn code_of_status(status: u16) -> String {
    let stub =
        Stub::start(move |_| answer(StatusCode::from_u16(status).unwrap(), "text/plain", "no"))
            .await;
    let answer = Fixture::prometheus(&stub.url, "").answer().await;
    assert_eq!(answer.status, Some(status));
    assert_eq!(stub.arrived().len(), 1, "the request was retried");
    reason(&answer).code.clone()
}

#[tokio::test]
async fn status_401_is_unauthorized() {
    assert_eq!(code_of_status(401).await, "unauthorized");
}

#[tokio::test]
async fn status_403_is_forbidden() {
    assert_eq!(code_of_status(403).await, "forbidden");
}

#[tokio::test]
async fn status_429_is_rate_limited() {
    assert_eq!(code_of_status(429).await, "rate_limited");
}

#[tokio::test]
async fn status_503_is_not_available() {
    assert_eq!(code_of_status(503).await, "unavailable");
}
