//! Query execution: queue, send, store the raw response and summarize it.

use super::fetch::Response;
use super::offload::offload_response;
use super::queue::{EnqueueError, Entry, MAX_WAITING};
use super::reading::{parse_response, summarize, warn_of_hidden_spikes};
use super::recording::RecordedSource;
use super::restriction::{admit_in, run_with_fresh_mode};
use super::{Inner, QueryRejection, Source, health, pieces};
use evidence::query::Query;
use evidence::reading::{Outcome, Reading, Reason, Remark, Summary};
use evidence::responses::transport::{self, Failure};
use evidence::time::Micros;
use ledger::id::{ActorId, LedgerId, StreamKey};
use ledger::model::event::{BlobRef, Replayed, SourceMode};
use std::time::Instant;
use store::blobs::{BlobError, BlobStore, BlobWriter};
use tokio_util::sync::CancellationToken;

#[derive(Clone, Debug)]
pub struct QueryRequest {
    pub source: String,
    pub query: Query,
    /// The incident that stores the response.
    pub ledger: LedgerId,
    /// The ID reserved for the result, such as `E-17`.
    pub evidence: String,
    /// The queue serves streams round-robin.
    pub stream: StreamKey,
    /// The requesting user, for logging.
    pub who: ActorId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QueryOutcome {
    /// The query ran. Its summary may still report a failure.
    Answered(Box<Answer>),
    Cancelled,
    ServerStopped,
    /// The query was not sent.
    Refused(Reason),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    pub summary: Summary,
    /// The stored response, marked `cut` if incomplete. `None` if nothing was received.
    pub raw: Option<BlobRef>,
    /// When the request was sent.
    pub executed_at: Micros,
    /// The time from sending to the last byte. A replay reports the original duration.
    pub took_us: i64,
    pub status: Option<u16>,
    /// The source's product and version, if known.
    pub source_build: Option<String>,
    /// Set if the response came from a recording.
    pub replayed: Option<Replayed>,
}

/// A response captured for a recording.
pub(super) struct CapturedResponse {
    pub source: RecordedSource,
    pub executed_at: Micros,
    pub took_us: i64,
    pub status: u16,
    pub media_type: String,
    pub body: Vec<u8>,
    pub reading: Reading,
}

pub(super) async fn execute(
    target: &Source,
    inner: &Inner,
    request: &QueryRequest,
    blobs: &dyn BlobStore,
    cancel: CancellationToken,
) -> QueryOutcome {
    // Check again, so that no caller can bypass the policy.
    if let Err(refused) = target.check_configured(&request.query) {
        return QueryOutcome::Refused(refused.reason);
    }
    let entry = Entry {
        ledger: request.ledger.clone(),
        evidence: request.evidence.clone(),
        stream: request.stream.clone(),
        since: inner.clock.now(),
    };
    let queued = Instant::now();
    let run = async {
        let _ticket = match target.acquire_permit(entry).await {
            Ok(ticket) => ticket,
            Err(EnqueueError::Closed) => return QueryOutcome::ServerStopped,
            Err(EnqueueError::Full) => return QueryOutcome::Refused(reject_full(target).reason),
        };
        // While the query waited, the source may have been restricted, or a copy may have failed.
        let failed = target.failures.list_since(&request.ledger, queued);
        let mode = target.mode();
        if mode != SourceMode::Normal
            && let Err(refused) = target.check_limits(&request.query, &failed)
        {
            return QueryOutcome::Refused(refused.reason);
        }
        let answer = admit_in(mode, run_with_fresh_mode(run(target, inner, request, blobs))).await;
        if answer.summary.outcome == Outcome::CouldNotAsk {
            target.failures.add(&request.ledger, &request.query);
        }
        QueryOutcome::Answered(Box::new(answer))
    };
    tokio::select! {
        biased;
        () = cancel.cancelled() => QueryOutcome::Cancelled,
        () = inner.stopping.cancelled() => QueryOutcome::ServerStopped,
        outcome = run => outcome,
    }
}

fn reject_full(target: &Source) -> QueryRejection {
    let what = format!("{MAX_WAITING} queries are already queued for {}", target.config.name);
    let hint = "Wait for some to finish, or cancel them. Nothing was sent.";
    QueryRejection::new("line_full", what, "", hint)
}

async fn run(
    target: &Source,
    inner: &Inner,
    request: &QueryRequest,
    blobs: &dyn BlobStore,
) -> Answer {
    let executed_at = inner.clock.now();
    let started = Instant::now();
    let mut answer = Answer {
        summary: Reading::failed("unreachable", "no request was sent", "", "").summary(),
        raw: None,
        executed_at,
        took_us: 0,
        status: None,
        source_build: target.health().build,
        replayed: None,
    };
    let stored = match target.replay() {
        None if request.query.pieces().len() > 1 => {
            pieces::fetch_and_store(target, request, blobs, started).await
        }
        None => fetch_and_store(target, request, blobs, started).await,
        Some(replay) => match replay.find(&request.query).await {
            Ok(recorded) => {
                answer.source_build = replay.build();
                let source_build = replay.build().unwrap_or_default();
                answer.replayed =
                    Some(Replayed { recorded_at: recorded.recorded_at, source_build });
                store_response(recorded.into(), request, blobs, recorded.took_us).await
            }
            Err(not_recorded) => {
                answer.summary = not_recorded.summary();
                return answer;
            }
        },
    };
    let completed = async { complete_answer(&mut answer, target, request, stored?).await }.await;
    if let Err(error) = completed {
        answer.took_us = micros_since(started);
        answer.summary = storage_failure(&error).summary();
    }
    answer
}

/// Parses the response while its blob is being synced.
async fn complete_answer(
    answer: &mut Answer,
    target: &Source,
    request: &QueryRequest,
    stored: StoredResponse,
) -> Result<(), BlobError> {
    let StoredResponse { fetched, writer, took_us, remark } = stored;
    let (status, cut) = (fetched.status, fetched.failure.is_some());
    let sync = async {
        let Some(writer) = writer else { return Ok(None) };
        writer.finish(cut).await.map(|(raw, _)| Some(raw))
    };
    let parse = summarize_in_background(target, request, &request.query, fetched);
    let (raw, (summary, _)) = tokio::join!(sync, parse);
    answer.raw = raw?;
    answer.took_us = took_us;
    answer.status = status;
    answer.summary = summary;
    answer.summary.remarks.extend(remark);
    Ok(())
}

pub(super) struct StoredResponse {
    fetched: Response,
    /// Holds the whole body, which is not durable yet.
    writer: Option<BlobWriter>,
    took_us: i64,
    /// Explains why a split query is incomplete.
    pub remark: Option<Remark>,
}

async fn fetch_and_store(
    target: &Source,
    request: &QueryRequest,
    blobs: &dyn BlobStore,
    started: Instant,
) -> Result<StoredResponse, BlobError> {
    let mut fetched = fetch_query(target, &request.query).await;
    let took_us = micros_since(started);
    if fetched.as_parts().status == 200 && fetched.failure.is_none() {
        let gap = target.client.describe_gap(target, &request.query);
        fetched.annotations.missing = target.limit_time(gap).await.ok().flatten();
        let warnings = target.client.list_warnings(target, &request.query);
        fetched.annotations.warnings.extend(target.limit_time(warnings).await.unwrap_or_default());
    }
    store_response(fetched, request, blobs, took_us).await
}

pub(super) async fn fetch_query(target: &Source, query: &Query) -> Response {
    target.apply_limits(target.client.fetch(target, query)).await
}

/// Writes a buffered response, unless it failed before its first byte.
pub(super) async fn store_response(
    fetched: Response,
    request: &QueryRequest,
    blobs: &dyn BlobStore,
    took_us: i64,
) -> Result<StoredResponse, BlobError> {
    let cut = fetched.failure.is_some();
    if cut && fetched.body.is_empty() {
        return Ok(StoredResponse { fetched, writer: None, took_us, remark: None });
    }
    let size_bytes = fetched.body.len();
    let mut writer = blobs.begin_sized(&request.ledger, &fetched.media_type, size_bytes).await?;
    writer.write(&fetched.body).await?;
    Ok(StoredResponse { fetched, writer: Some(writer), took_us, remark: None })
}

/// Parses a large response on a blocking thread, because that can take seconds.
pub(super) async fn summarize_in_background(
    target: &Source,
    request: &QueryRequest,
    query: &Query,
    fetched: Response,
) -> (Summary, Response) {
    if let Some(Reason { code, what, detail, todo: advice }) = fetched.refusal.clone() {
        return (Reading::failed(&code, what, detail, advice).summary(), fetched);
    }
    if let Some(failure) = &fetched.failure {
        return (explain_failure(target, failure).summary(), fetched);
    }
    let (query, max_series) = (query.clone(), target.config.policy.max_series);
    // A recording has no other step to offer.
    let is_live = target.replay().is_none();
    let size_bytes = fetched.body.len() as u64;
    let reading = offload_response(size_bytes, move || {
        let mut summary = summarize(&query, &fetched, max_series);
        if is_live && summary.reason.is_none() {
            summary.remarks.extend(warn_of_hidden_spikes(&query.ask));
        }
        (summary, fetched)
    });
    reading.await.unwrap_or_else(|error| {
        tracing::error!(source = target.config.name, evidence = request.evidence, %error, "the reader failed");
        let what = "the response could not be parsed";
        let hint = "The raw response was stored. Please report this bug.";
        (Reading::failed("reader_failed", what, "", hint).summary(), Response::invalid_request())
    })
}

fn explain_failure(target: &Source, failure: &Failure) -> Reading {
    let mut reading = transport::reading(&target.config.name, failure);
    if let (Failure::TimedOut { .. } | Failure::TooLarge { .. }, Some(reason), Some(advice)) =
        (failure, &mut reading.reason, target.connector.suggest_narrowing())
    {
        advice.clone_into(&mut reason.todo);
    }
    reading
}

fn storage_failure(error: &BlobError) -> Reading {
    tracing::error!(%error, cause = ?std::error::Error::source(error), "could not store a response");
    Reading::failed("not_kept", "the response could not be stored", error.to_string(), error.hint())
}

pub(super) fn micros_since(started: Instant) -> i64 {
    i64::try_from(started.elapsed().as_micros()).unwrap_or(i64::MAX)
}

/// Queries a live source without storing the response.
pub(super) async fn fetch_for_recording(
    target: &Source,
    inner: &Inner,
    query: &Query,
) -> Result<CapturedResponse, QueryRejection> {
    target.check_configured(query)?;
    if query.pieces().len() > 1 {
        return Err(QueryRejection::new(
            "recording",
            "a split query cannot be recorded",
            "",
            "Record each piece as a separate query.",
        ));
    }
    if target.is_recording() {
        let what = format!("{} is a recording itself", target.config.name);
        return Err(QueryRejection::new("recording", what, "", "Record from a live source."));
    }
    let build = match target.health().build {
        Some(build) => Some(build),
        None => health::probe(target, &inner.clock).await.build,
    };
    // Recording is sequential, so it needs a permit but no queue position.
    let Some(_ticket) = target.queue.try_enter().await else {
        let what = format!("{} is busy with other queries", target.config.name);
        return Err(QueryRejection::new("busy", what, "", "Try again when the source is idle."));
    };
    let executed_at = inner.clock.now();
    let started = Instant::now();
    let fetched = fetch_query(target, query).await;
    let took_us = micros_since(started);
    let reading = match &fetched.failure {
        Some(failure) => transport::reading(&target.config.name, failure),
        None => parse_response(
            query,
            fetched.as_parts().status,
            &fetched.media_type,
            &fetched.body,
            target.config.policy.max_series,
        ),
    };
    Ok(CapturedResponse {
        source: RecordedSource::new(&target.config, build.unwrap_or_default()),
        executed_at,
        took_us,
        status: fetched.as_parts().status,
        media_type: fetched.media_type,
        body: fetched.body,
        reading,
    })
}
