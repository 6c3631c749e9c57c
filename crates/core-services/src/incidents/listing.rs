//! A small summary of every incident, so that listing them does not load their states.

mod report_texts;
pub(crate) mod stored;

pub use stored::QUIET_PERIOD;

use super::IncidentStore;
use crate::caches::Derived;
use crate::failed;
use crate::incidents::alert_facts::AlertFacts;
use evidence::time::Micros;
use ledger::access::agents::{list_removed, list_stream_owners};
use ledger::access::authorization::Audience;
use ledger::id::{ActorId, AnyId, LedgerId};
use ledger::model::actor::Names;
use ledger::model::event::IncidentState;
use ledger::model::state::State;
use ledger::rules::length::{Length, measure_impact};
use ledger::rules::scope::RuleChoice;
use ledger::rules::stale::check_live_summary;
use ledger::rules::state_since;
use ledger::text::citations;
use report::{WithdrawnPeriod, list_withdrawn_periods};
use report_texts::{ReportText, list_report_texts};
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::{IncidentRemarks, IncidentSummary};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::mem::discriminant;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use store::bundle::is_being_imported;
use store::{LedgerKind, LedgerRow};
use tokio::sync::OnceCell;
use views::chip::{Chips, chip};
use views::follow_up::is_overdue;
use views::incident_row::{IncidentRow, incident_row};

/// An incident as of one event. Any later event, including a redaction, outdates it.
#[derive(Serialize, Deserialize)]
pub struct Summary {
    pub ledger: LedgerId,
    pub row: IncidentRow,
    pub audience: Audience,
    coordinator: Option<ActorId>,
    resolved: Option<Micros>,
    chips: Chips,
    pub seq: u64,
    pub labels: BTreeMap<String, String>,
    /// The highest ID of each kind.
    last_ids: Vec<AnyId>,
    #[serde(default)]
    is_first_look_running: bool,
    /// The people whose own agents the coordinator has removed.
    #[serde(default)]
    pub(crate) barred_owners: BTreeSet<ActorId>,
    /// People's own agents that own a stream.
    #[serde(default)]
    pub agents_with_streams: BTreeSet<ActorId>,
    /// People's own agents that have ever joined.
    #[serde(default)]
    pub(crate) joined_agents: BTreeSet<ActorId>,
    #[serde(default)]
    pub alerts: AlertFacts,
    #[serde(default)]
    status_at: Option<Micros>,
    /// Why the status is out of date.
    #[serde(default)]
    status_warning: Option<String>,
    /// The due dates of the open follow-ups.
    #[serde(default)]
    due_dates: Vec<Micros>,
    /// Few incidents have one, so it is boxed.
    #[serde(default)]
    pub rule_choice: Option<Box<RuleChoice>>,
    #[serde(default)]
    pub is_drill: bool,
    #[serde(default)]
    impact_length: Option<String>,
    #[serde(default)]
    pub(crate) withdrawn_causes: Vec<WithdrawnPeriod>,
    #[serde(default)]
    pub(crate) report_texts: Vec<ReportText>,
}

impl Summary {
    fn new(stored: &LedgerRow, state: &State) -> Option<Self> {
        let row = incident_row(&stored.slug, state)?;
        let cited = row.stand.iter().flat_map(|text| citations(&text.0));
        let open_follow_ups = state.follow_ups.values().filter(|task| task.closed.is_none());
        Some(Self {
            ledger: stored.ledger.clone(),
            coordinator: state.incident.as_ref().map(|incident| incident.coordinator.clone()),
            resolved: state_since(state).filter(|_| row.state == IncidentState::Resolved),
            chips: cited.filter_map(|(id, _)| Some((id, chip(state, id)?))).collect(),
            row,
            audience: Audience::of(state),
            seq: state.seq,
            labels: state.incident.iter().flat_map(|incident| incident.labels.clone()).collect(),
            last_ids: find_last_ids(state),
            is_first_look_running: state.is_first_look_running(),
            barred_owners: list_removed(state).map(|removed| removed.owner.clone()).collect(),
            agents_with_streams: list_stream_owners(state),
            joined_agents: state.list_own_agents().map(|joined| joined.agent.clone()).collect(),
            alerts: AlertFacts::of(state),
            status_at: state.stand.last().map(|status| status.stamp.at),
            status_warning: check_live_summary(state).status,
            rule_choice: state.find_rule_choice().filter(|_| !state.is_drill()).map(Box::new),
            is_drill: state.is_drill(),
            impact_length: measure_impact(state).map(Length::format),
            withdrawn_causes: list_withdrawn_periods(state),
            report_texts: list_report_texts(state),
            due_dates: open_follow_ups.filter_map(|task| task.due).collect(),
        })
    }

    pub fn ended(&self) -> Option<Micros> {
        self.resolved.or(self.row.closed)
    }

    pub(crate) fn count_overdue(&self, now: Micros) -> usize {
        self.due_dates.iter().filter(|due| is_overdue(**due, now)).count()
    }

    pub(crate) fn to_remarks(&self, now: Micros) -> IncidentRemarks {
        IncidentRemarks {
            status_at: self.status_at,
            overdue_follow_ups: self.count_overdue(now),
            impact_length: self.impact_length.clone(),
        }
    }

    pub(crate) fn to_record(&self, names: &Names) -> IncidentSummary {
        IncidentSummary {
            private: self.audience != Audience::Everyone,
            row: self.row.clone(),
            coordinator: self
                .coordinator
                .as_ref()
                .and_then(|id| Some(names.0.get(id)?.name.clone())),
            ended: self.ended(),
            chips: self.chips.clone(),
            status_warning: self.status_warning.clone(),
        }
    }

    /// Whether the incident's numbering has reached `id`.
    pub(crate) fn may_contain(&self, id: AnyId) -> bool {
        self.last_ids.iter().any(|last| discriminant(last) == discriminant(&id) && id <= *last)
    }
}

#[derive(Default)]
pub struct Summaries {
    cached: Mutex<HashMap<LedgerId, Arc<Summary>>>,
    loaded: OnceCell<stored::Positions>,
}

impl Summaries {
    /// The incidents whose first look had no end when they were last summarized.
    pub fn list_running_first_looks(&self) -> Vec<LedgerId> {
        self.list_matching(|summary| summary.is_first_look_running)
    }

    /// The incidents that matched when they were last summarized.
    pub fn list_matching(&self, is_match: impl Fn(&Summary) -> bool) -> Vec<LedgerId> {
        self.select(is_match).iter().map(|summary| summary.ledger.clone()).collect()
    }

    /// The matching summaries, which may be out of date.
    pub fn select(&self, is_match: impl Fn(&Summary) -> bool) -> Vec<Arc<Summary>> {
        let summaries = self.lock();
        let matching = (summaries.values())
            .filter(|summary| is_match(summary) && !is_being_imported(&summary.row.slug));
        matching.cloned().collect()
    }

    fn insert(&self, summary: Summary) -> Arc<Summary> {
        let summary = Arc::new(summary);
        self.lock().insert(summary.ledger.clone(), summary.clone());
        summary
    }

    fn get_current(&self, stored: &LedgerRow) -> Option<Arc<Summary>> {
        self.lock()
            .get(&stored.ledger)
            .filter(|summary| summary.seq >= stored.last_seq && summary.row.slug == stored.slug)
            .cloned()
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, Arc<Summary>>> {
        self.cached.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl IncidentStore {
    /// Lists every incident, whoever may see it.
    pub async fn list_all_summaries(&self) -> Result<Vec<Arc<Summary>>, ApiError> {
        self.load_saved_summaries().await.map_err(failed)?;
        let mut summaries = Vec::new();
        for stored in self.store.list_ledgers().await.map_err(failed)? {
            if stored.kind == LedgerKind::Incident {
                summaries.extend(self.summarize(&stored).await?);
            }
        }
        Ok(summaries)
    }

    pub(crate) async fn summarize(
        &self,
        stored: &LedgerRow,
    ) -> Result<Option<Arc<Summary>>, ApiError> {
        if let Some(summary) = self.summaries.get_current(stored) {
            return Ok(Some(summary));
        }
        let state = self.state(&stored.ledger).await?;
        Ok(Summary::new(stored, &state).map(|summary| self.summaries.insert(summary)))
    }
}

fn find_last_ids(state: &State) -> Vec<AnyId> {
    fn last<Id: Copy + Into<AnyId>, Item>(items: &BTreeMap<Id, Item>) -> Option<AnyId> {
        items.keys().next_back().map(|id| (*id).into())
    }
    let ids = [
        last(&state.actions),
        last(&state.contradictions),
        last(&state.evidence),
        last(&state.findings),
        last(&state.follow_ups),
        last(&state.hypotheses),
        last(&state.moments),
        last(&state.paragraphs),
        last(&state.predictions),
        last(&state.questions),
        last(&state.retractions),
    ];
    ids.into_iter().flatten().collect()
}

impl Derived for Summaries {
    fn forget(&self, ledger: &LedgerId) {
        self.lock().remove(ledger);
    }
}
