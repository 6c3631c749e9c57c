//! Runs a scan of metrics as one query, and shares the progress of scans between servers.

use super::Queries;
use super::runs::find_initiator;
use crate::tasks::spawn_blocking;
use evidence::reading::Reason;
use ledger::id::EvidenceId;
use scan::changes::{
    self, CustomEntries, EarlierSearch, Interruption, Limits, Reply, Report, Request, ScanRequest,
    Transport,
};
use sources::connectors::Response;
use sources::{Answer, QueryOutcome, QueryRejection, QueryRequest, ScanStep};
use std::time::Instant;
use tokio::runtime::Handle;
use tokio_util::sync::CancellationToken;

impl Queries {
    /// Extends the catalog of instrumentation for later scans. Only the first call has an effect.
    pub fn set_custom_entries(&self, entries: CustomEntries) {
        self.custom_entries.get_or_init(|| entries);
    }

    /// A scan that is stopped keeps what it has found.
    pub(super) async fn run_scan(
        &self,
        evidence: EvidenceId,
        scan: ScanRequest,
        request: QueryRequest,
        cancel: CancellationToken,
    ) -> QueryOutcome {
        let (ledger, source) = (request.ledger.clone(), request.source.clone());
        let permit = cancel.run_until_cancelled(self.sources.wait_to_scan(&source)).await.flatten();
        let Some((_permit, target)) = permit.zip(self.sources.find(&source)) else {
            return QueryOutcome::Cancelled;
        };
        let policy = &target.config().policy;
        let limits =
            Limits { max_window_hours: policy.max_window_hours, max_points: policy.max_points };
        let (executed_at, started) = (self.clock.now(), Instant::now());
        let search = EarlierSearch::from_query(&request.query);
        let mut transport = SourceTransport::new(self.clone(), request, cancel.clone());
        transport.evidence = Some(evidence);
        let roles = self.sources.roles(&source);
        let custom = self.custom_entries.get().cloned().unwrap_or_default();
        let run = spawn_blocking(move || match search {
            Some(search) => search.run(roles, &custom, limits, &mut transport),
            None => changes::scan(&scan, roles, &custom, limits, &mut transport),
        });
        let finished = run.await;
        let took_us = i64::try_from(started.elapsed().as_micros()).unwrap_or(i64::MAX);
        let (report, body) = match finished {
            Ok(finished) => finished,
            Err(error) => return fail("the scan failed", &error, "Please report this bug"),
        };
        // Deleting an incident also cancels its queries.
        if cancel.is_cancelled()
            && (report.is_empty() || self.incidents.state(&ledger).await.is_err())
        {
            return QueryOutcome::Cancelled;
        }
        match self.incidents.store_bytes(&ledger, "text/plain; charset=utf-8", &body).await {
            Ok(raw) => QueryOutcome::Answered(Box::new(Answer {
                summary: report.to_reading().summary(),
                raw: Some(raw),
                executed_at,
                took_us,
                status: None,
                source_build: self.sources.health(&source).build,
                replayed: target.describe_replayed_scan(),
            })),
            Err(error) => fail("the scan could not be stored", &error, error.hint()),
        }
    }
}

fn fail(what: &str, error: &dyn std::error::Error, hint: &str) -> QueryOutcome {
    tracing::error!(%error, "{what}");
    QueryOutcome::Refused(QueryRejection::new("scan_failed", what, error.to_string(), hint).reason)
}

/// Used on a blocking thread.
pub(super) struct SourceTransport {
    service: Queries,
    runtime: Handle,
    /// The scan whose progress is shared.
    evidence: Option<EvidenceId>,
    request: QueryRequest,
    cancel: CancellationToken,
}

impl SourceTransport {
    pub fn new(service: Queries, request: QueryRequest, cancel: CancellationToken) -> Self {
        Self { service, runtime: Handle::current(), evidence: None, request, cancel }
    }

    fn read_reply(&self, response: Response) -> Result<Reply, Reason> {
        let explain =
            |failure| evidence::responses::transport::reading(&self.request.source, failure).reason;
        match response.failure.as_ref().and_then(explain) {
            Some(reason) => Err(reason),
            None => Ok(Reply { status: response.as_parts().status, body: response.body }),
        }
    }
}

fn to_step(request: &Request) -> ScanStep<'_> {
    match request {
        Request::Query(query) => ScanStep::Query(query),
        Request::List { path, params } => ScanStep::List(path, params),
    }
}

impl Transport for SourceTransport {
    fn send(&mut self, request: &Request) -> Result<Reply, Interruption> {
        self.send_with(request, &[], &mut |_| {})
    }

    fn send_with(
        &mut self,
        request: &Request,
        later: &[Request],
        receive: &mut dyn FnMut(Result<Reply, Reason>),
    ) -> Result<Reply, Interruption> {
        let later: Vec<ScanStep<'_>> = later.iter().map(to_step).collect();
        let send = self.service.sources.send_scan_steps(&self.request, to_step(request), &later);
        let send = find_initiator(&self.request).scope(send);
        let sent = self.runtime.block_on(self.cancel.run_until_cancelled(send));
        let (response, others) =
            sent.unwrap_or_else(|| Err(explain_cancellation())).map_err(Interruption::Stopped)?;
        for other in others {
            receive(self.read_reply(other));
        }
        self.read_reply(response).map_err(Interruption::Failed)
    }

    fn publish(&mut self, report: &Report) {
        let Some(evidence) = self.evidence else { return };
        let progress = serde_json::to_string(report).ok();
        self.runtime.block_on(self.service.analyzer.set_progress(
            &self.request.ledger,
            evidence,
            progress,
        ));
    }
}

fn explain_cancellation() -> Reason {
    QueryRejection::new("cancelled", "it was cancelled", "", "").reason
}
