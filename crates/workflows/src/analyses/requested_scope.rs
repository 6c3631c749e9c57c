//! Measures the scope before a scan that a person or an agent starts, unless a first look has done so.
//!
//! An incident that was opened by hand thereby learns that its source is large. Its scope becomes
//! undecided, and the scan is refused until somebody has chosen where to look.

use super::Analyses;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use core_services::results::redacted::reject_redacted_text;
use ledger::id::LedgerId;
use ledger::model::state::State;
use scan::changes::choose_scope_windows;
use service_types::analyses::QueryRequest;
use service_types::changes::{INCIDENT_SCOPE, SCOPE_OPTION};
use service_types::error::ApiError;
use services::caller::Caller;
use std::sync::Arc;
use std::time::Duration;

/// A first look knows the onset, so its measurement is preferred unless it takes longer than this.
const MAX_WAIT_FOR_FIRST_LOOK: Duration = Duration::from_secs(10);

impl Analyses {
    /// Returns the state from which the request should take its scope.
    pub(crate) async fn settle_requested_scope(
        &self,
        caller: &Caller,
        ledger: &LedgerId,
        state: Arc<State>,
        request: &QueryRequest,
    ) -> Result<Arc<State>, ApiError> {
        if request.options.get(SCOPE_OPTION) != INCIDENT_SCOPE || !self.has_live_scan_target(&state)
        {
            return Ok(state);
        }
        self.access.authorize_lookup(&state, caller, &request.stream).await?;
        let is_settled =
            |state: &State| state.scope().is_measured() || !state.is_first_look_running();
        let state = self
            .incidents
            .wait_until(ledger, &is_settled, self.tasks.deadline(MAX_WAIT_FOR_FIRST_LOOK))
            .await?;
        if state.is_scope_redacted() {
            let hint = "Change the scope, or scan without it.";
            return Err(refuse("could not scan", "a part of the scope was redacted", hint));
        }
        let earlier = state.scope();
        if earlier.is_measured() {
            return Ok(state);
        }
        // After a redaction, any name from the configuration or the source could be the redacted text.
        let may_add_names = state.redactions.is_empty();
        let without_scope = state
            .incident
            .as_ref()
            .filter(|_| may_add_names && state.find_recorded_scope().is_none());
        let configured =
            without_scope.and_then(|incident| self.find_configured_scope(&incident.labels));
        let mut scope = configured.unwrap_or_else(|| earlier.clone());
        let windows = choose_scope_windows(&state, self.times.query_now(&state));
        let scanned = state.stream(&request.stream).and_then(|stream| stream.source.as_ref());
        if let Some(mut lookup) = self.queries.prepare_scope_lookup(ledger, &state, windows)
            && (scanned == Some(&lookup.search.source)
                || self.access.may_store_unasked(&state, &lookup.search.source))
            && self.access.authorize_source(&caller.actor.id, &lookup.search.source).await.is_ok()
        {
            lookup.search.scope = scope.clone();
            lookup.search.labels.retain(|_, value| reject_redacted_text(&state, value).is_none());
            lookup.search.add_configured_places();
            match lookup.measure(&caller.actor.id).await {
                Ok(measured) if may_add_names => scope = measured,
                Ok(measured) => scope.adopt_without_names(&measured),
                // The scan of that source reports its failure, which must not stop the scans of the others.
                Err(_) => {}
            }
        }
        let derive = |latest: &State| {
            let is_current =
                latest.scope() == earlier && latest.redactions.len() == state.redactions.len();
            let is_news = is_current
                && scope != earlier
                && super::declared_scope::require_open(latest).is_ok();
            is_news.then(|| scope.to_event()).into_iter().collect::<Vec<_>>()
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        self.incidents.state(ledger).await
    }
}
