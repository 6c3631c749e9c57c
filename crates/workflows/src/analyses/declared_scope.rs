//! Finds the scope that a team has remembered or configured for an alert.

use super::Analyses;
use core_services::access::command_line_session;
use core_services::incidents::alert_facts::SENDER_LABEL;
use core_services::queries::targets::SourceFacts;
use core_services::requests::refusal::refuse;
use ledger::access::authorization::{Act, may};
use ledger::id::LedgerId;
use ledger::model::state::State;
use ledger::rules::alert::Alert;
use ledger::rules::scope::{RuleKey, Scope};
use scan::changes::DeclaredScopes;
use service_types::error::ApiError;
use services::caller::Session;
use std::collections::BTreeMap;

const OPERATION: &str = "could not change the scope of the alert rule";

impl Analyses {
    /// Sets the scopes of the configuration for later incidents. Only the first call has an effect.
    pub fn set_declared_scopes(&self, scopes: DeclaredScopes) {
        self.memory.declared_scopes.get_or_init(|| scopes);
    }

    /// A remembered scope precedes a configured one.
    pub(crate) async fn find_declared_scope(
        &self,
        ledger: &LedgerId,
        alert: &Alert,
    ) -> Result<Option<Scope>, ApiError> {
        let state = self.incidents.state(ledger).await?;
        if state.is_drill() || !self.has_live_scan_target(&state) {
            return Ok(None);
        }
        let mut labels = state.list_firing_labels(alert);
        labels.insert("alertname".to_owned(), alert.name.clone());
        // The failure is logged. Another incident's damage must not keep this alert off the record.
        let remembered =
            self.recall_scope(&RuleKey::new(&alert.name, &labels)).await.unwrap_or_default();
        let Some(mut scope) = remembered else { return Ok(self.find_configured_scope(&labels)) };
        scope.places.retain(|place| labels.get(&place.label) == Some(&place.value));
        for place in Scope::of_labels(&labels).places {
            if scope.places.iter().all(|known| known.label != place.label) {
                scope.places.push(place);
            }
        }
        Ok(Some(scope))
    }

    pub(super) fn find_configured_scope(&self, labels: &BTreeMap<String, String>) -> Option<Scope> {
        self.memory.declared_scopes.get()?.find(labels)
    }

    /// Reads all incidents, whoever asks, because the choice of a private one holds no scope.
    pub(crate) async fn recall_scope(&self, key: &RuleKey) -> Result<Option<Scope>, ApiError> {
        let summaries = self.access.list_summaries(&command_line_session()).await?;
        let choices = summaries.iter().filter_map(|summary| summary.rule_choice.as_deref());
        // A pasted or past alert has no sender.
        let matching = choices.filter(|choice| choice.key.matches(key, SENDER_LABEL));
        Ok(matching.max_by_key(|choice| choice.at).and_then(|newest| newest.scope.clone()))
    }

    /// Returns the key under which the caller may remember or forget a scope.
    pub(crate) fn authorize_remembering(
        &self,
        session: &Session,
        state: &State,
    ) -> Result<RuleKey, ApiError> {
        // Like an invitation, the choice reaches beyond the incident, and is the coordinator's.
        may(state, &self.access.require_account(session, OPERATION)?.actor, Act::MakeLink)?;
        require_open(state)?;
        let hint = "Declare the scope in the configuration instead.";
        if state.is_private() {
            return Err(refuse(OPERATION, "the incident is private", hint));
        }
        state.find_rule_key().ok_or_else(|| refuse(OPERATION, "no alert opened the incident", hint))
    }

    /// A recording has only the responses for its own scope.
    pub(crate) fn has_live_scan_target(&self, state: &State) -> bool {
        self.sources
            .list_scan_targets(state)
            .iter()
            .any(|target| self.sources.is_live_source(&target.source))
    }
}

pub(crate) fn require_open(state: &State) -> Result<(), ApiError> {
    if state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
        return Err(refuse(OPERATION, "the incident is closed", "Reopen the incident first."));
    }
    Ok(())
}
