//! A small summary of every incident, so that listing them does not load their states.

use super::{Engine, failed};
use crate::roster::display_name;
use api::backend::Session;
use api::error::ApiError;
use api::records::IncidentSummary;
use evidence::time::Micros;
use ledger::actor::Names;
use ledger::event::IncidentState;
use ledger::id::{ActorId, AnyId, LedgerId};
use ledger::may::Audience;
use ledger::rules::state_since;
use ledger::state::State;
use ledger::text::citations;
use ledger::view::chip::{Chips, chip};
use ledger::view::row::{IncidentRow, incident_row};
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::mem::discriminant;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use store::{LedgerKind, LedgerRow};

/// An incident as of one event. Any later event, including a redaction, outdates it.
pub(super) struct Summary {
    pub ledger: LedgerId,
    pub row: IncidentRow,
    pub audience: Audience,
    coordinator: Option<ActorId>,
    resolved: Option<Micros>,
    chips: Chips,
    seq: u64,
    labels: BTreeMap<String, String>,
    /// The highest ID of each kind.
    last_ids: Vec<AnyId>,
}

impl Summary {
    pub fn to_record(&self, names: &Names) -> IncidentSummary {
        IncidentSummary {
            private: self.audience != Audience::Everyone,
            row: self.row.clone(),
            coordinator: self.coordinator.as_ref().map(|id| display_name(names, id)),
            ended: self.resolved.or(self.row.closed),
            chips: self.chips.clone(),
        }
    }

    /// Whether the incident's numbering has reached `id`.
    pub fn may_contain(&self, id: AnyId) -> bool {
        self.last_ids.iter().any(|last| discriminant(last) == discriminant(&id) && id <= *last)
    }
}

#[derive(Default)]
pub(super) struct Summaries(Mutex<HashMap<LedgerId, Arc<Summary>>>);

impl Summaries {
    pub fn invalidate(&self, ledger: &LedgerId) {
        self.lock().remove(ledger);
    }

    fn get_current(&self, stored: &LedgerRow) -> Option<Arc<Summary>> {
        self.lock()
            .get(&stored.ledger)
            .filter(|summary| summary.seq >= stored.last_seq && summary.row.slug == stored.slug)
            .cloned()
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<LedgerId, Arc<Summary>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Engine {
    /// Lists the incidents within the session's scope, newest first.
    pub(super) async fn list_summaries(
        &self,
        session: &Session,
    ) -> Result<Vec<Arc<Summary>>, ApiError> {
        let mut summaries = Vec::new();
        for stored in self.store.list_ledgers().await.map_err(failed)? {
            if stored.kind == LedgerKind::Incident
                && session.only.as_ref().is_none_or(|only| *only == stored.slug)
            {
                match self.0.summaries.get_current(&stored) {
                    Some(summary) => summaries.push(summary),
                    None => summaries.extend(self.summarize(stored).await?),
                }
            }
        }
        summaries.retain(|summary| self.is_visible(session, &summary.row.slug, &summary.audience));
        summaries.sort_by_key(|summary| Reverse(summary.row.opened));
        Ok(summaries)
    }

    /// Finds the newest incident within the session's scope that has a label.
    pub async fn find_by_label(
        &self,
        session: &Session,
        name: &str,
        value: &str,
    ) -> Result<Option<IncidentRow>, ApiError> {
        super::backend::signed_in(session)?;
        let mut summaries = self.list_summaries(session).await?.into_iter();
        let found =
            summaries.find(|summary| summary.labels.get(name).is_some_and(|own| own == value));
        Ok(found.map(|summary| summary.row.clone()))
    }

    async fn summarize(&self, stored: LedgerRow) -> Result<Option<Arc<Summary>>, ApiError> {
        let state = self.state(&stored.ledger).await?;
        let Some(row) = incident_row(&stored.slug, &state) else { return Ok(None) };
        let cited = row.stand.iter().flat_map(|text| citations(&text.0));
        let summary = Arc::new(Summary {
            ledger: stored.ledger.clone(),
            coordinator: state.incident.as_ref().map(|incident| incident.coordinator.clone()),
            resolved: state_since(&state).filter(|_| row.state == IncidentState::Resolved),
            chips: cited.filter_map(|(id, _)| Some((id, chip(&state, id)?))).collect(),
            row,
            audience: Audience::of(&state),
            seq: state.seq,
            labels: state.incident.iter().flat_map(|incident| incident.labels.clone()).collect(),
            last_ids: find_last_ids(&state),
        });
        self.0.summaries.lock().insert(stored.ledger, summary.clone());
        Ok(Some(summary))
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
