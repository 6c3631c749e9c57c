//! The watch: one query of an incident that is asked again and again.
//!
//! It passes the governor like every other query and waits in line behind people; a stressed source is not watched. A reading keeps the
//! headline and no bytes: what has to be cited is run, and is evidence of its own.

use super::{Engine, failed};
use api::error::ApiError;
use evidence::query::Query;
use evidence::time::{Micros, Window};
use ledger::command::SystemCommand;
use ledger::id::{EvidenceId, LedgerId};
use ledger::refusal::{Refusal, RefusalKind};
use ledger::state::{State, What};
use sources::{AskRequest, Asked};
use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How often the watches are looked at.
const LOOK: Duration = Duration::from_secs(1);
/// When a watch is read again that could not be recorded, in seconds.
const AFTER_FAILURE_SECS: i64 = 60;

/// The watches of this process: when each is due. One that is being asked is due at the end of time.
#[derive(Default)]
pub(super) struct Watches(Mutex<HashMap<LedgerId, (EvidenceId, Micros)>>);

/// Never: while it is being asked.
const NEVER: Micros = Micros(i64::MAX);

impl Watches {
    /// Takes over what the state of a ledger says.
    pub(super) fn follow(&self, ledger: &LedgerId, state: &State) {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let open = state.incident.as_ref().is_some_and(|incident| incident.closed.is_none());
        match state.watch.as_ref().filter(|_| open) {
            None => drop(due.remove(ledger)),
            Some(watch) => {
                let last = watch.readings.last().map_or(watch.pinned.at, |reading| reading.executed_at);
                let next = last.plus_secs(i64::from(watch.every_secs));
                let first = watch.readings.is_empty();
                let entry = due.entry(ledger.clone()).or_insert((watch.evidence, if first { watch.pinned.at } else { next }));
                if entry.0 != watch.evidence {
                    *entry = (watch.evidence, watch.pinned.at);
                } else if entry.1 != NEVER {
                    entry.1 = if first { watch.pinned.at } else { next };
                }
            }
        }
    }

    fn take_due(&self, now: Micros) -> Vec<(LedgerId, EvidenceId)> {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let ready = due.iter_mut().filter(|(_, (_, at))| *at <= now);
        ready
            .map(|(ledger, (evidence, at))| {
                *at = NEVER;
                (ledger.clone(), *evidence)
            })
            .collect()
    }

    fn again(&self, ledger: &LedgerId, evidence: EvidenceId, at: Micros) {
        let mut due = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(entry) = due.get_mut(ledger).filter(|entry| entry.0 == evidence) {
            entry.1 = at;
        }
    }
}

impl Engine {
    /// Refuses to watch a source that is protected.
    pub(super) fn check_watchable(&self, state: &State, evidence: EvidenceId) -> Result<(), ApiError> {
        let Some(What::Run(run)) = state.evidence.get(&evidence).map(|found| &found.what) else { return Ok(()) };
        if !self.sources.is_stressed(&run.source) {
            return Ok(());
        }
        let why = format!("{} is under stress: it is asked as seldom as possible", run.source);
        let todo = "Run the query by hand when you need it.";
        Err(Refusal::new(RefusalKind::Conflict, format!("watching {evidence}"), why, todo).into())
    }

    /// Asks what is due, until the server stops. To be spawned once.
    pub async fn keep_watching(self) {
        match self.store.list_ledgers().await {
            // A room that is loaded says by itself what it watches.
            Ok(rows) => {
                for row in rows.into_iter().filter(|row| row.kind == store::LedgerKind::Incident) {
                    if let Err(error) = self.state(&row.ledger).await {
                        tracing::warn!(ledger = %row.ledger, %error, "the watch of an incident could not be looked at");
                    }
                }
            }
            Err(error) => tracing::warn!(%error, "the watches of the incidents could not be looked at"),
        }
        let mut look = tokio::time::interval(LOOK);
        look.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            look.tick().await;
            for (ledger, evidence) in self.0.watches.take_due(self.clock.now()) {
                let engine = self.clone();
                tokio::spawn(async move {
                    if let Err(error) = engine.read_watch(&ledger, evidence).await {
                        tracing::warn!(%ledger, %evidence, %error, "the watch could not be read");
                        // A watch that fell silent would look like one that has nothing to say.
                        engine.0.watches.again(&ledger, evidence, engine.clock.now().plus_secs(AFTER_FAILURE_SECS));
                    }
                });
            }
        }
    }

    async fn read_watch(&self, ledger: &LedgerId, evidence: EvidenceId) -> Result<(), ApiError> {
        let state = self.state(ledger).await?;
        let every = state.watch.as_ref().map_or(60, |watch| watch.every_secs);
        let next = self.clock.now().plus_secs(i64::from(every));
        if let (Some(found), Some(watch)) = (state.evidence.get(&evidence), &state.watch)
            && let What::Run(run) = &found.what
            && !self.sources.is_stressed(&run.source)
        {
            let request = AskRequest {
                source: run.source.clone(),
                query: moved_to(&run.query, self.clock.now()),
                ledger: ledger.clone(),
                evidence: evidence.to_string(),
                stream: found.stream.clone(),
                who: watch.pinned.by.clone(),
            };
            if let Asked::Answered(answer) = self.sources.ask(request, self.bodies.as_ref(), CancellationToken::new()).await {
                if let Some(raw) = &answer.raw {
                    self.bodies.remove(ledger, &raw.body).await.map_err(failed)?;
                }
                let (executed_at, summary) = (answer.executed_at, Box::new(answer.summary));
                self.record(ledger, &SystemCommand::ReadWatch { evidence, executed_at, summary }).await?;
            }
        }
        self.0.watches.again(ledger, evidence, next);
        Ok(())
    }
}

/// The same query over a window of the same length that ends now.
fn moved_to(query: &Query, now: Micros) -> Query {
    let length = query.window.end.0.saturating_sub(query.window.start.0);
    let window = Window { start: Micros(now.0.saturating_sub(length)), end: now };
    Query { ask: query.ask.clone(), window }
}
