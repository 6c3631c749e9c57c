//! The scan of logs for "What changed". It compares the patterns of the lines with a baseline. As
//! probes of that result, and at the same time, it searches for lines that change a setting, and
//! compares the fields of the windows and of the slowest lines.

use super::job::{Job, MAX_WAIT, StartedTask, TaskRequest};
use crate::failed;
use crate::queries::Queries;
use crate::queries::runs::source_of;
use crate::requests::ids;
use crate::requests::refusal::refuse;
use evidence::time::Window;
use ledger::id::{CommandId, EvidenceId, LedgerId, StreamKey};
use ledger::model::event::QueryEnd;
use ledger::model::state::{Progress, State};
use ledger::rules::scope::Scope;
use log_explorer::{Schema, list_supporting};
use service_types::changes::Windows;
use service_types::error::ApiError;
use service_types::explore::{Baseline, LogSearch, Selection, Task};
use service_types::records::RunStarted;
use services::caller::Caller;
use std::time::Duration;
use tokio::sync::oneshot;

/// How long the caller waits for the whole scan. A quick one is then shown complete at once, and a
/// slow one goes on in the background.
const SCAN_WAIT: Duration = Duration::from_secs(3);

impl Queries {
    /// Starts the scan, and returns its request for patterns. `caller` must be authorized already.
    pub(crate) async fn compare_logs(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        command_id: &CommandId,
        stream: &StreamKey,
        Windows { baseline, incident }: Windows,
        scope: &Scope,
    ) -> Result<RunStarted, ApiError> {
        let state = self.incidents.state(ledger).await?;
        let source = source_of(&state, stream)?;
        let card = self.catalog.find_source(&source)?;
        if !card.descriptor().has_documents() {
            let why = format!("{source} has neither metrics nor logs");
            return Err(refuse("scan for changes", why, "Choose another stream."));
        }
        self.sources.refresh_modes().await;
        if let Err(refused) = self.sources.check_scan(&source, [baseline, incident]) {
            return Ok(RunStarted::NotSent { reason: refused.reason, offers: Vec::new() });
        }
        let search =
            LogSearch { index: card.index, time_field: card.time_field, ..LogSearch::default() };
        let task = Task::Patterns { baseline: Baseline::Window(baseline) };
        let mut request = TaskRequest { task, search, window: incident, parent: None, scope: None };
        let job = Job {
            service: self.clone(),
            caller: caller.clone(),
            ledger: ledger.clone(),
            state,
            command_id: command_id.clone(),
            stream: stream.clone(),
            source,
            is_scan: true,
            question: None,
        };
        request.scope = job.translate_scope(scope, &request).await;
        let (sender, queued) = oneshot::channel();
        let scan = self.tasks.spawn("log_scan", job.scan(request, baseline, sender));
        let started = queued.await.map_err(failed)?;
        let _ = self.tasks.timeout(SCAN_WAIT, scan).await;
        started
    }
}

impl Job {
    /// Reports to `on_queued` once the first request is queued or refused, and goes on even if nobody
    /// listens. The result shows as in progress until the last request has ended.
    async fn scan(
        self,
        request: TaskRequest,
        baseline: Window,
        on_queued: oneshot::Sender<Result<RunStarted, ApiError>>,
    ) {
        let patterns = match self.start(request).await {
            Ok(patterns) => patterns,
            Err(error) => {
                let _ = on_queued.send(Err(error));
                return;
            }
        };
        let RunStarted::InLine { evidence, .. } = patterns.main else {
            let _ = on_queued.send(Ok(patterns.main));
            return;
        };
        self.service.analyzer.set_progress(&self.ledger, evidence, Some(String::new())).await;
        let _ = on_queued.send(Ok(patterns.main.clone()));
        self.finish_scan(patterns, evidence, baseline).await;
        self.service.analyzer.set_progress(&self.ledger, evidence, None).await;
    }

    /// Errors are dropped, because the view reports whatever is missing.
    async fn finish_scan(&self, patterns: StartedTask, result: EvidenceId, baseline: Window) {
        let request = patterns.request.clone();
        let schema = patterns.schema.clone();
        let (finished, ..) = tokio::join!(
            Box::pin(self.finish(patterns)),
            Box::pin(self.add_probes(&request, &schema, result, baseline)),
        );
        // If a smaller sample replaced the result, the replacement needs its own probes.
        if let Ok(RunStarted::InLine { evidence, .. }) = finished
            && evidence != result
        {
            let command_id = ids::derive_command(&self.command_id, "replaced");
            let job = Self { command_id, ..self.clone() };
            Box::pin(job.add_probes(&request, &schema, evidence, baseline)).await;
        }
    }

    async fn add_probes(
        &self,
        request: &TaskRequest,
        schema: &Schema,
        result: EvidenceId,
        baseline: Window,
    ) {
        let changed = Selection::Window(Baseline::Window(baseline));
        let slowest = Selection::Slowest(String::new());
        let _ = tokio::join!(
            self.search_settings(request, schema, result),
            Box::pin(self.search_cluster(request, schema, result)),
            self.compare_fields(request, result, changed, "fields"),
            self.compare_fields(request, result, slowest, "slowest"),
        );
    }

    /// Waits for the first sample, so that a failing source gets no further requests. `step` goes
    /// into the command IDs.
    async fn compare_fields(
        &self,
        request: &TaskRequest,
        result: EvidenceId,
        selection: Selection,
        step: &str,
    ) -> Result<(), ApiError> {
        if let Selection::Window(Baseline::Window(baseline)) = selection {
            // The search for patterns fetches the same two samples. Wait for them, so that a first
            // look can copy them.
            let has_baseline = |state: &State| {
                list_supporting(state, result)
                    .all(|(id, run)| run.query.window != baseline || !state.is_pending(id))
            };
            let has_samples = |state: &State| !state.is_pending(result) && has_baseline(state);
            self.service
                .incidents
                .wait_until(&self.ledger, &has_samples, self.service.tasks.deadline(MAX_WAIT))
                .await?;
        }
        let state = self.send_round(result, Vec::new(), step).await?;
        if self.should_stop(&state, result) {
            return Ok(());
        }
        let command_id = ids::derive_command(&self.command_id, step);
        let job = Self { state, command_id, ..self.clone() };
        let task = Task::Fields { selection };
        job.run(TaskRequest { task, parent: Some(result), ..request.clone() }).await?;
        Ok(())
    }

    /// Whether the patterns failed, someone has since cancelled a request of the stream, or the source
    /// is stressed.
    pub(super) fn should_stop(&self, state: &State, result: EvidenceId) -> bool {
        let summary = state.evidence.get(&result).and_then(|record| record.summary());
        let has_failed = summary.is_none_or(|summary| summary.reason.is_some());
        let is_cancelled = state.evidence.range(result..).any(|(_, record)| {
            let progress = record.run().map(|run| &run.progress);
            record.stream == self.stream
                && matches!(progress, Some(Progress::Ended { how: QueryEnd::Cancelled, .. }))
        });
        has_failed || is_cancelled || self.service.sources.is_stressed(&self.source)
    }
}
