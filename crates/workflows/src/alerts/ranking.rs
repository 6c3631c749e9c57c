//! Runs the analysis of "What changed" on the scans of a first look.

use super::Alerts;
use crate::analyses::leads::Leads;
use core_services::caches::Derived;
use core_services::failed;
use core_services::parsing::{has_read_all, hold_memory, require_reads};
use evidence::time::Micros;
use ledger::id::LedgerId;
use ledger::model::state::State;
use ledger::rules::alert::FirstLookStatus;
use service_types::analyses::Params;
use service_types::changes::{
    ChangesView, NAME, ScanStatus, ServiceState, ServicesView, SignalKind,
};
use service_types::error::ApiError;
use service_types::explore::{Change, Severity};
use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::Semaphore;

/// Ranking parses every scan, so a storm of alerts would otherwise starve people's pages.
const MAX_CONCURRENT_RANKINGS: usize = 2;

pub(super) struct Ranking {
    pub leads: Leads,
    /// The status of each source's latest scan.
    pub statuses: BTreeMap<String, ScanStatus>,
    /// By source, what that scan could not read.
    pub gaps: BTreeMap<String, String>,
    /// When the errors began that the leads mention.
    pub error_starts: Vec<Micros>,
    /// Whether no stored response was missing.
    has_read_all: bool,
}

pub(super) struct Ranker {
    permits: Semaphore,
    /// Some stored first looks have no leads. Theirs are ranked once, and kept by ledger and number
    /// of redactions.
    unrecorded: Mutex<HashMap<(LedgerId, usize), Leads>>,
}

impl Default for Ranker {
    fn default() -> Self {
        Self { permits: Semaphore::new(MAX_CONCURRENT_RANKINGS), unrecorded: Mutex::default() }
    }
}

impl Ranker {
    fn unrecorded(&self) -> MutexGuard<'_, HashMap<(LedgerId, usize), Leads>> {
        self.unrecorded.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Alerts {
    /// Runs the analysis of "What changed" on the scans so far.
    pub(super) async fn rank_leads(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Ranking, ApiError> {
        let _permit = self.memory.ranker.permits.acquire().await.map_err(failed)?;
        let analysis = self.analyzer.registry().find(NAME).ok_or(ApiError::Missing)?;
        let context = self.analyzer.open_context(ledger, state);
        let params = Params::default();
        let analyze = async {
            let details = analysis.analyze(&context, &params).await?.details;
            let changes: ChangesView = serde_json::from_str(&details).map_err(failed)?;
            let rows: ServicesView = serde_json::from_str(&details).map_err(failed)?;
            let scans = changes.scans.iter().map(|scan| (scan.source.clone(), scan.status.clone()));
            let comparisons =
                rows.comparisons.iter().map(|scan| (scan.source.clone(), scan.status.clone()));
            Ok(Ranking {
                leads: Leads::new(state, &changes, &rows),
                statuses: scans.chain(comparisons).collect(),
                gaps: rows.gaps.clone(),
                error_starts: list_error_starts(&changes, &rows),
                has_read_all: has_read_all(),
            })
        };
        require_reads(hold_memory(analyze)).await
    }

    /// The recorded leads, or for a stored first look without any, those that its scans give.
    pub(super) async fn find_leads(
        &self,
        ledger: &LedgerId,
        state: &State,
        status: FirstLookStatus,
    ) -> Result<Option<Leads>, ApiError> {
        if state.first_look_status().is_some() || status == FirstLookStatus::Running {
            return Ok(Leads::of(state));
        }
        let ranker = &self.memory.ranker;
        let key = (ledger.clone(), state.redactions.len());
        let known = ranker.unrecorded().get(&key).cloned();
        if let Some(leads) = known.filter(|leads| leads.is_known_at(state)) {
            return Ok(Some(leads));
        }
        let ranking = self.rank_leads(ledger, state).await?;
        if ranking.has_read_all {
            ranker.unrecorded().entry(key).or_insert_with(|| ranking.leads.clone());
        }
        Ok(Some(ranking.leads))
    }
}

/// The start times of the errors that the leads mention for services that stand out: new error
/// patterns in logs, and rises in error metrics.
fn list_error_starts(changes: &ChangesView, rows: &ServicesView) -> Vec<Micros> {
    let mut starts = Vec::new();
    for service in rows.services.iter().filter(|row| row.state == ServiceState::StandsOut) {
        let has_sentence = |key: &str| service.sentences.iter().any(|sentence| sentence.key == key);
        for signal in service.signals.iter().filter(|signal| has_sentence(&signal.shift.key)) {
            if signal.kind == SignalKind::Errors && signal.stands_out() {
                starts.extend(signal.shift.began);
            }
        }
        for lead in changes.patterns.iter().filter(|lead| has_sentence(&lead.key)) {
            let pattern = &lead.pattern;
            if pattern.severity == Severity::Error && pattern.change == Some(Change::New) {
                starts.extend(pattern.current.first);
            }
        }
    }
    starts
}

impl Derived for Ranker {
    fn forget(&self, ledger: &LedgerId) {
        self.unrecorded().retain(|(own, _), _| own != ledger);
    }
}
