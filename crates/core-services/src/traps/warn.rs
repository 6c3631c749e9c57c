//! Finds the warnings for a query that is being edited, has just been answered, or is stored.

use super::Traps;
use super::known::KnownTrap;
use crate::failed;
use crate::parsing::parse_blob;
use crate::tasks::spawn_blocking;
use evidence::query::Query;
use evidence::reading::Data;
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::command::SystemCommand;
use ledger::model::event::{Event, EvidenceEvent};
use ledger::model::state::State;
use ledger::model::trap::RaisedTrap;
use service_types::error::ApiError;
use service_types::traps::{TrapOrigin, TrapWarning};
use std::sync::Arc;
use traps::{QueryResult, Trap, Tree};

const WITHDRAWN: &str = "This raised a trap of another incident, which is no longer shared.";

/// The traps that a query raises if its result confirms them.
pub(crate) struct Candidates {
    evidence: EvidenceId,
    /// The incident's last event when they were found. A later one may mute or redact a trap.
    seq: u64,
    query: Query,
    tree: Tree,
    traps: Vec<KnownTrap>,
}

impl Candidates {
    fn find(
        evidence: EvidenceId,
        seq: u64,
        query: Query,
        mut traps: Vec<KnownTrap>,
    ) -> Option<Self> {
        let tree = Tree::from_query(&query.ask)?;
        traps.retain(|known| known.trap.is_raised(&tree, QueryResult::Assumed));
        Some(Self { evidence, seq, query, tree, traps })
    }

    fn needs_data(&self) -> bool {
        self.traps.iter().any(|known| known.trap.needs_data(&self.tree))
    }

    fn confirm(&self, result: QueryResult<'_>) -> Vec<Event> {
        let raised = self.traps.iter().filter(|known| known.trap.is_raised(&self.tree, result));
        let to_event = |KnownTrap { trap, origin }: &KnownTrap| {
            let is_foreign = matches!(origin, TrapOrigin::OtherIncident { .. });
            let warning = if is_foreign { String::new() } else { trap.warning.clone() };
            Event::Evidence(EvidenceEvent::TrapRaised(RaisedTrap {
                evidence: self.evidence,
                trap: trap.id.clone(),
                warning,
            }))
        };
        raised.map(to_event).collect()
    }
}

impl Traps {
    /// Returns the stored warnings. Corrections are derived from the query, so that a redaction
    /// leaves no rewritten copy of it.
    pub async fn list_trap_warnings(
        &self,
        ledger: &LedgerId,
        state: &State,
        evidence: EvidenceId,
    ) -> Result<Vec<TrapWarning>, ApiError> {
        let raised: Vec<RaisedTrap> = state.traps.raised_by(evidence).cloned().collect();
        let Some(run) = state.find_run(evidence).filter(|_| !raised.is_empty()) else {
            return Ok(Vec::new());
        };
        let (query, traps) = (run.query.ask.clone(), self.load_traps(ledger, state).await?);
        let explain_all = move || {
            let tree = Tree::from_query(&query);
            let warnings = raised.into_iter().map(|raised| explain(raised, &traps, tree.as_ref()));
            (warnings.collect(), traps)
        };
        let (warnings, traps) = spawn_blocking(explain_all).await.map_err(failed)?;
        Ok(self.name_affected_series((ledger, state), evidence, traps, warnings).await)
    }

    /// Returns the events to append together with a query's result. `prepared` are the candidates
    /// that were found while the query ran.
    pub(crate) async fn raise_traps(
        &self,
        ledger: &LedgerId,
        command: &SystemCommand,
        prepared: Option<Candidates>,
    ) -> Result<Vec<Event>, ApiError> {
        let SystemCommand::RecordAnswer { evidence, summary, raw, status, .. } = command else {
            return Ok(Vec::new());
        };
        let last_seq = self.cache.find(ledger).map(|incident| incident.tail().last_seq());
        let candidates = match prepared.filter(|prepared| Some(prepared.seq) == last_seq) {
            None => {
                self.find_trap_candidates(ledger, self.incidents.state(ledger).await?, *evidence)
                    .await?
            }
            current => current,
        };
        let Some(candidates) = candidates else { return Ok(Vec::new()) };
        let (outcome, status) = (summary.outcome, status.unwrap_or(200));
        let by_outcome = candidates.confirm(QueryResult::Known(outcome, &Data::Nothing));
        let Some(raw) = raw.as_ref().filter(|_| candidates.needs_data()) else {
            return Ok(by_outcome);
        };
        let media_type = raw.media_type.clone();
        let by_data = parse_blob(self.bodies.as_ref(), ledger, raw.into(), move |bytes| {
            let query = &candidates.query;
            let reading = sources::parse_response(query, status, &media_type, bytes, usize::MAX);
            candidates.confirm(QueryResult::Known(outcome, &reading.data))
        });
        // An unreadable body is logged, and must not keep the result from being recorded.
        Ok(by_data.await.unwrap_or(by_outcome))
    }

    /// Finds the candidates of a query that this server has just recorded. After a failure here,
    /// [`raise_traps`](Self::raise_traps) tries again.
    pub(crate) async fn prepare_traps(
        &self,
        ledger: &LedgerId,
        evidence: EvidenceId,
    ) -> Option<Candidates> {
        let incident = self.cache.find(ledger)?;
        let state = incident.lock().await.state.clone();
        self.find_trap_candidates(ledger, state, evidence).await.ok()?
    }

    async fn find_trap_candidates(
        &self,
        ledger: &LedgerId,
        state: Arc<State>,
        evidence: EvidenceId,
    ) -> Result<Option<Candidates>, ApiError> {
        let Some(run) = state.find_run(evidence).filter(|_| !state.is_probe(evidence)) else {
            return Ok(None);
        };
        let (query, traps) = (run.query.clone(), self.load_active_traps(ledger, &state).await?);
        let size_bytes = query.ask.text().len() as u64;
        let find = move || Candidates::find(evidence, state.seq, query, traps);
        // Retrying would not help if the parser panicked.
        Ok(sources::offload_if_large(size_bytes, find).await.map_err(failed).unwrap_or_default())
    }

    pub(crate) async fn load_active_traps(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Vec<KnownTrap>, ApiError> {
        let mut traps = self.load_traps(ledger, state).await?;
        traps.retain(|known| !state.traps.muted.contains(&known.trap.id));
        Ok(traps)
    }
}

pub(crate) fn describe_warning(trap: &Trap, tree: Option<&Tree>) -> TrapWarning {
    TrapWarning {
        trap: trap.id.clone(),
        warning: trap.warning.clone(),
        explanation: trap.explanation.clone(),
        corrected: tree.and_then(|tree| trap.correct(tree)),
    }
}

/// Keeps the recorded wording, even if the trap has changed since.
fn explain(raised: RaisedTrap, traps: &[KnownTrap], tree: Option<&Tree>) -> TrapWarning {
    let current = match traps.iter().find(|known| known.trap.id == raised.trap) {
        Some(known) => describe_warning(&known.trap, tree),
        None => TrapWarning { trap: raised.trap, warning: WITHDRAWN.into(), ..Default::default() },
    };
    if raised.warning.is_empty() {
        current
    } else {
        TrapWarning { warning: raised.warning, ..current }
    }
}
