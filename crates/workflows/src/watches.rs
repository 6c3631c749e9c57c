//! Periodically reruns an incident's watched query.
//!
//! Watches obey the source's policy and queue, and skip stressed sources. Only the summary is
//! stored; citing a value requires a regular run. Every server schedules every watch, and the first
//! to take its lease runs it.

use crate::exports::charts::Charts;
use core_services::access::Access;
use core_services::commands::Writer;
use core_services::failed;
use core_services::handle::Handle;
use core_services::incidents::IncidentStore;
use core_services::incidents::incident_cache::Scheduler;
use core_services::queries::Queries;
use core_services::tasks::{Rounds, Tasks};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Reading, Reason, Summary};
use evidence::time::{Micros, Window};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::command::SystemCommand;
use ledger::model::state::{EvidenceKind, State};
use recovery::assessment::fill_absent_errors;
use service_types::error::ApiError;
use sources::clock::{Clock, is_recent};
use sources::{QueryOutcome, QueryRequest, Sources};
use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex, PoisonError};
use store::Ledgers;
use store::coordination::Coordination;

pub const WATCH_TASK: &str = "watch";
/// Delay before retrying a watch whose result could not be recorded.
const RETRY_DELAY_SECS: i64 = 60;

/// The watched evidence of each incident, and when it is next due.
#[derive(Default)]
pub struct Watches(Mutex<HashMap<LedgerId, (EvidenceId, Due)>>);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Due {
    /// The start of the wait is kept, because it shows whether the clock has been set back.
    After {
        since: Micros,
        secs: i64,
    },
    Running,
}

impl Due {
    fn has_come(self, now: Micros) -> bool {
        matches!(self, Self::After { since, secs } if !is_recent(since, secs, now))
    }
}

impl Watches {
    pub fn count_due(&self, now: Micros) -> usize {
        let due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        due.values().filter(|(_, at)| at.has_come(now)).count()
    }

    fn take_due(&self, now: Micros) -> Vec<(LedgerId, EvidenceId)> {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let ready = due.iter_mut().filter(|(_, (_, at))| at.has_come(now));
        ready
            .map(|(ledger, (evidence, at))| {
                *at = Due::Running;
                (ledger.clone(), *evidence)
            })
            .collect()
    }

    fn reschedule(&self, ledger: &LedgerId, evidence: EvidenceId, at: Due) {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(entry) = due.get_mut(ledger).filter(|entry| entry.0 == evidence) {
            entry.1 = at;
        }
    }
}

/// Repeats the queries that people watch.
#[derive(Clone)]
pub struct Watcher {
    pub store: Arc<dyn Ledgers>,
    pub sources: Sources,
    pub clock: Clock,
    pub tasks: Tasks,
    pub coordination: Coordination,
    pub watches: Handle<Watches>,
    pub incidents: Handle<IncidentStore>,
    pub access: Handle<Access>,
    pub writer: Handle<Writer>,
    pub queries: Handle<Queries>,
    pub charts: Handle<Charts>,
}

impl Watcher {
    pub async fn discover_watches(self, rounds: Rounds) {
        let mut seen = HashSet::new();
        loop {
            // A failure is logged, and the next round tries again.
            let _ = self.load_watched_incidents(&mut seen).await;
            rounds.wait().await;
        }
    }

    async fn load_watched_incidents(&self, seen: &mut HashSet<[u8; 32]>) -> Result<(), ApiError> {
        for kind in ["watch.pinned", "incident.reopened"] {
            for record in self.store.read_kind(kind).await.map_err(failed)? {
                // Loading an incident schedules its watch.
                if !seen.contains(&record.hash)
                    && self.incidents.state(&record.ledger).await.is_ok()
                {
                    seen.insert(record.hash);
                }
            }
        }
        Ok(())
    }

    pub async fn run_due_watches(self, rounds: Rounds) {
        loop {
            for (ledger, evidence) in self.watches.take_due(self.clock.now()) {
                let service = self.clone();
                self.tasks.spawn(WATCH_TASK, async move {
                    if let Err(error) = service.read_watch_if_due(&ledger, evidence).await {
                        tracing::warn!(%ledger, %evidence, %error, "the watch could not be read");
                        // Otherwise the watch would stop without anyone noticing.
                        service.watches.reschedule(
                            &ledger,
                            evidence,
                            Due::After { since: service.clock.now(), secs: RETRY_DELAY_SECS },
                        );
                    }
                });
            }
            rounds.wait().await;
        }
    }

    async fn read_watch_if_due(
        &self,
        ledger: &LedgerId,
        evidence: EvidenceId,
    ) -> Result<(), ApiError> {
        let _lock = self.coordination.lock(&format!("watch/{ledger}")).await.map_err(failed)?;
        let state = self.incidents.state(ledger).await?;
        match find_next_reading(&state).filter(|(watched, _)| *watched == evidence) {
            Some((_, at)) if at.has_come(self.clock.now()) => {
                self.read_watch(ledger, evidence).await?
            }
            Some((_, at)) => self.watches.reschedule(ledger, evidence, at),
            None => {}
        }
        Ok(())
    }

    async fn read_watch(&self, ledger: &LedgerId, evidence: EvidenceId) -> Result<(), ApiError> {
        let state = self.incidents.state(ledger).await?;
        self.sources.refresh_modes().await;
        let every = state.watch.as_ref().map_or(60, |watch| watch.every_secs);
        let next = Due::After { since: self.clock.now(), secs: every.into() };
        if let (Some(found), Some(watch)) = (state.evidence.get(&evidence), &state.watch)
            && let EvidenceKind::Run(run) = &found.what
            && self.writer.find_watch_obstacle(run).is_none()
            && self.access.check_reach(&state, &run.source).is_ok()
        {
            let request = QueryRequest {
                source: run.source.clone(),
                query: shift_to(&run.query, self.clock.now()),
                ledger: ledger.clone(),
                evidence: evidence.to_string(),
                stream: found.stream.clone(),
                who: watch.pinned.by.clone(),
            };
            if let Some((executed_at, summary)) = self.take_reading(&state, request).await? {
                let summary = Box::new(summary);
                self.writer
                    .record(ledger, &SystemCommand::ReadWatch { evidence, executed_at, summary })
                    .await?;
            }
        }
        self.watches.reschedule(ledger, evidence, next);
        Ok(())
    }

    /// A refusal is a failed reading, so that the previous number does not look current. Returns
    /// `None` during shutdown.
    async fn take_reading(
        &self,
        state: &State,
        request: QueryRequest,
    ) -> Result<Option<(Micros, Summary)>, ApiError> {
        let now = self.clock.now();
        match self.access.authorize_source(&request.who, &request.source).await {
            Err(ApiError::Refused { refusal }) => {
                let hint = "Ask a member of these groups to restart the watch.";
                let reading =
                    Reading::failed("forbidden", "no access to the source", refusal.why, hint);
                return Ok(Some((now, reading.summary())));
            }
            other => other?,
        }
        let (ledger, query) = (request.ledger.clone(), request.query.clone());
        let peeked = self.queries.peek(state, request).await;
        if let QueryOutcome::Answered(answer) = &peeked.outcome
            && let Err(error) =
                self.charts.share_live_chart(&peeked.blobs, &ledger, state, query, answer).await
        {
            tracing::warn!(%ledger, %error, "the chart of the watch was not drawn");
        }
        peeked.discard(&ledger).await;
        match peeked.outcome {
            QueryOutcome::Answered(answer) => Ok(Some((answer.executed_at, answer.summary))),
            QueryOutcome::Refused(Reason { code, what, detail, todo: advice }) => {
                Ok(Some((now, Reading::failed(&code, what, detail, advice).summary())))
            }
            QueryOutcome::Cancelled | QueryOutcome::ServerStopped => Ok(None),
        }
    }
}

/// The watched evidence of an open incident, and when it is due.
fn find_next_reading(state: &State) -> Option<(EvidenceId, Due)> {
    let is_open = state.incident.as_ref()?.closed.is_none();
    let watch = state.watch.as_ref().filter(|_| is_open)?;
    let next = match watch.readings.last() {
        Some(last) => Due::After { since: last.executed_at, secs: watch.every_secs.into() },
        None => Due::After { since: watch.pinned.at, secs: 0 },
    };
    Some((watch.evidence, next))
}

/// The same query over a window of the same length that ends now. Errors that are absent while their
/// traffic goes on are zero.
fn shift_to(query: &Query, now: Micros) -> Query {
    let length = query.window.end.0.saturating_sub(query.window.start.0);
    let window = Window { start: Micros(now.0.saturating_sub(length)), end: now };
    let spec = match &query.ask {
        QuerySpec::PromqlRange { text, step_secs, .. } if fill_absent_errors(text) != *text => {
            QuerySpec::promql_range(fill_absent_errors(text), *step_secs)
        }
        QuerySpec::PromqlInstant { text, .. } => {
            QuerySpec::promql_instant(fill_absent_errors(text))
        }
        _ => query.ask.clone(),
    };
    Query { ask: spec, window }
}

impl Scheduler for Watches {
    /// Updates the schedule to match a ledger's state.
    fn note(&self, ledger: &LedgerId, state: &State) {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let Some((evidence, at)) = find_next_reading(state) else {
            due.remove(ledger);
            return;
        };
        if due.get(ledger) != Some(&(evidence, Due::Running)) {
            due.insert(ledger.clone(), (evidence, at));
        }
    }
}
