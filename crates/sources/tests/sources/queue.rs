//! Queue order, cancellation, shutdown and release of permits.

use super::fixture::{Fixture, ONE_SERIES, ledger, request, until};
use super::stub::{Gate, Stub};
use async_trait::async_trait;
use evidence::reading::Outcome;
use ledger::id::{BlobId, LedgerId};
use ledger::model::event::BlobRef;
use sources::{QueryOutcome, QueryRequest};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use store::blobs::{BlobError, BlobIdentity, BlobMetadata, BlobStore, BlobWriter};
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// Spawns a query and waits until it is queued.
async fn enqueue(
    fixture: &Fixture,
    request: QueryRequest,
) -> (JoinHandle<QueryOutcome>, CancellationToken) {
    let (sources, blobs, cancel) =
        (fixture.sources.clone(), fixture.blobs.clone(), CancellationToken::new());
    let before = fixture.sources.list_queue("metrics").len();
    let token = cancel.clone();
    let task = tokio::spawn(async move { sources.run_query(request, blobs.as_ref(), token).await });
    until(|| fixture.sources.list_queue("metrics").len() > before).await;
    (task, cancel)
}

fn places(fixture: &Fixture) -> Vec<(String, u32)> {
    fixture
        .sources
        .list_queue("metrics")
        .into_iter()
        .map(|waiting| (waiting.evidence, waiting.place))
        .collect()
}

#[tokio::test]
async fn the_queue_is_round_robin_across_streams_and_fifo_within_one() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    let mut task = Vec::new();
    for (evidence, stream) in [("E-1", "a"), ("E-2", "a"), ("E-3", "a"), ("E-4", "b"), ("E-5", "b")]
    {
        task.push(enqueue(&fixture, request(evidence, stream, &evidence.replace('-', ""))).await.0);
    }
    let mut order = Vec::new();
    for _ in &task {
        order.push(gate.next_query().await);
        gate.release_one();
    }
    assert_eq!(order, ["E1", "E4", "E2", "E5", "E3"]);
}

#[tokio::test]
async fn the_queue_lists_running_queries_and_positions() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    for (evidence, stream) in [("E-1", "a"), ("E-2", "a"), ("E-3", "b")] {
        enqueue(&fixture, request(evidence, stream, "up")).await;
    }
    gate.next_query().await;
    assert_eq!(places(&fixture), [("E-1".into(), 0), ("E-3".into(), 1), ("E-2".into(), 2)]);
}

#[tokio::test]
async fn permits_limit_concurrency() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 2");
    for evidence in ["E-1", "E-2", "E-3"] {
        enqueue(&fixture, request(evidence, "a", "up")).await;
    }
    gate.next_query().await;
    gate.next_query().await;
    assert_eq!(places(&fixture), [("E-1".into(), 0), ("E-2".into(), 0), ("E-3".into(), 1)]);
}

#[tokio::test]
async fn a_query_that_waits_can_be_cancelled_and_is_never_sent() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    let (first, _) = enqueue(&fixture, request("E-1", "a", "first")).await;
    let (second, cancel) = enqueue(&fixture, request("E-2", "a", "second")).await;
    cancel.cancel();
    assert_eq!(second.await.unwrap(), QueryOutcome::Cancelled);
    assert_eq!(gate.next_query().await, "first");
    gate.release_one();
    first.await.unwrap();
    assert!(gate.arrivals.try_recv().is_err());
}

#[tokio::test]
async fn a_query_that_runs_can_be_cancelled_and_the_next_one_starts() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    let (first, cancel) = enqueue(&fixture, request("E-1", "a", "first")).await;
    enqueue(&fixture, request("E-2", "a", "second")).await;
    assert_eq!(gate.next_query().await, "first");
    cancel.cancel();
    assert_eq!(first.await.unwrap(), QueryOutcome::Cancelled);
    assert_eq!(gate.next_query().await, "second");
}

#[tokio::test]
async fn the_queue_is_full_at_64() {
    let gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "permits = 1");
    for number in 0..65 {
        enqueue(&fixture, request(&format!("E-{number}"), "a", "up")).await;
    }
    let QueryOutcome::Refused(reason) = fixture.run_query(request("E-65", "b", "up")).await else {
        panic!("the query was accepted")
    };
    assert_eq!(reason.what, "64 queries are already queued for metrics");
}

/// A blob store that panics on write.
struct Broken;

#[async_trait]
impl BlobStore for Broken {
    async fn begin(&self, _: &LedgerId, _: &str) -> Result<BlobWriter, BlobError> {
        panic!("the disk is on fire")
    }
    async fn begin_known(
        &self,
        _: &LedgerId,
        _: BlobIdentity,
        _: &str,
    ) -> Result<BlobWriter, BlobError> {
        panic!("the disk is on fire")
    }
    async fn read(&self, _: &LedgerId, blob: &BlobId) -> Result<Vec<u8>, BlobError> {
        Err(BlobError::Missing { body: blob.clone() })
    }
    async fn facts(&self, _: &LedgerId, blob: &BlobId) -> Result<BlobMetadata, BlobError> {
        Err(BlobError::Missing { body: blob.clone() })
    }
    async fn check(&self, _: &LedgerId, raw: &BlobRef) -> Result<(), BlobError> {
        Err(BlobError::Missing { body: raw.body.clone() })
    }
    async fn remove(&self, _: &LedgerId, _: &BlobId) -> Result<(), BlobError> {
        Ok(())
    }
    async fn sweep(&self, _: &HashSet<(LedgerId, BlobId)>) -> Result<u64, BlobError> {
        Ok(0)
    }
}

#[tokio::test]
async fn a_run_that_panics_gives_its_permit_back() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&stub.url, "permits = 1");
    let sources = fixture.sources.clone();
    let broken = tokio::spawn(async move {
        sources.run_query(request("E-1", "a", "up"), &Broken, CancellationToken::new()).await
    });
    assert!(broken.await.unwrap_err().is_panic());
    assert_eq!(fixture.answer().await.summary.outcome, Outcome::Value);
}

#[tokio::test]
async fn a_storage_error_fails_the_query() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    let nowhere = LedgerId("../elsewhere".to_owned());
    let QueryOutcome::Answered(answer) =
        fixture.run_query(QueryRequest { ledger: nowhere, ..request("E-1", "a", "up") }).await
    else {
        panic!("no answer")
    };
    assert_eq!(answer.summary.reason.unwrap().code, "not_kept");
}

#[tokio::test]
async fn shutdown_cancels_queries_after_the_deadline() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "");
    let (running, _) = enqueue(&fixture, request("E-1", "a", "up")).await;
    gate.next_query().await;
    fixture.sources.drain(Duration::ZERO).await;
    assert_eq!(running.await.unwrap(), QueryOutcome::ServerStopped);
}

#[tokio::test]
async fn shutdown_waits_for_running_queries() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Arc::new(Fixture::prometheus(&gate.url, ""));
    let (running, _) = enqueue(&fixture, request("E-1", "a", "up")).await;
    gate.next_query().await;
    let stopping = fixture.clone();
    let drained =
        tokio::spawn(async move { stopping.sources.drain(Duration::from_secs(60)).await });
    gate.release_one();
    assert!(matches!(running.await.unwrap(), QueryOutcome::Answered(_)));
    drained.await.unwrap();
}

#[tokio::test]
async fn shutdown_rejects_new_queries() {
    let stub = Stub::with_json(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&stub.url, "");
    fixture.sources.drain(Duration::ZERO).await;
    assert_eq!(fixture.run_query(request("E-1", "a", "up")).await, QueryOutcome::ServerStopped);
    assert_eq!(stub.arrived().len(), 0);
}

#[tokio::test]
async fn a_cancelled_run_leaves_no_blob() {
    let mut gate = Gate::start(ONE_SERIES).await;
    let fixture = Fixture::prometheus(&gate.url, "");
    let (running, cancel) = enqueue(&fixture, request("E-1", "a", "up")).await;
    gate.next_query().await;
    cancel.cancel();
    running.await.unwrap();
    assert_eq!(fixture.blobs.sweep(&HashSet::new()).await.unwrap(), 0, "in {}", ledger());
}
