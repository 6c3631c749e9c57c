//! Asks a source of metrics about the scope of an incident, within the source's policy for scans.

use super::Queries;
use super::scan::SourceTransport;
use crate::failed;
use crate::incidents::alert_facts::SENDER_LABEL;
use crate::queries::targets::SourceFacts;
use crate::requests::refusal::refuse;
use crate::tasks::spawn_blocking;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Reason;
use ledger::id::{ActorId, LedgerId, StreamKey};
use ledger::model::state::State;
use ledger::model::webhook::WEBHOOK_LABEL;
use ledger::rules::scope::Scope;
use scan::changes::{Neighbour, ScopeSearch, Transport};
use service_types::changes::Windows;
use service_types::error::ApiError;
use sources::QueryRequest;
use tokio_util::sync::CancellationToken;

/// A search that is ready to be sent. Whoever sends it must have authorized the reader for its source.
pub struct ScopeLookup {
    pub search: ScopeSearch,
    service: Queries,
    ledger: LedgerId,
    stream: StreamKey,
}

impl Queries {
    /// Prepares a search that starts from the incident's scope. It uses the source on which the scope was
    /// measured, or else that of the alert's chart, or else the first. `None` without a live source of
    /// metrics.
    pub fn prepare_scope_lookup(
        &self,
        ledger: &LedgerId,
        state: &State,
        windows: Windows,
    ) -> Option<ScopeLookup> {
        let scope = state.scope();
        let chart = state.find_alert_chart().and_then(|id| state.find_run(id));
        let measured = scope.contents.as_ref().map(|contents| &contents.source);
        let preferred = measured.or(chart.map(|run| &run.source));
        let target = (self.sources.list_scan_targets(state).into_iter())
            .filter(|target| target.has_metrics && self.sources.is_live_source(&target.source))
            .min_by_key(|target| Some(&target.source) != preferred)?;

        let mut search = ScopeSearch::new(target.source, scope, windows);
        search.labels = state.incident.as_ref()?.labels.clone();
        search.labels.extend(state.alert().and_then(|alert| alert.labels).unwrap_or_default());
        // An Alertmanager may be named after a stage, and still send the alerts of every stage.
        for label in [SENDER_LABEL, WEBHOOK_LABEL] {
            search.labels.remove(label);
            search.scope.places.retain(|place| place.label != label);
        }
        search.roles = self.sources.roles(&search.source);
        search.add_configured_places();
        if let Some(chart) = chart {
            search.add_rule(chart.query.ask.text());
        }
        search.custom = self.custom_entries.get().cloned().unwrap_or_default();
        Some(ScopeLookup {
            search,
            service: self.clone(),
            ledger: ledger.clone(),
            stream: target.stream,
        })
    }
}

impl ScopeLookup {
    /// Returns the scope with its members and contents, without recording it.
    pub async fn measure(self, reader: &ActorId) -> Result<Scope, ApiError> {
        self.run(reader, |search, transport| search.measure(transport)).await
    }

    pub async fn list_neighbours(self, reader: &ActorId) -> Result<Vec<Neighbour>, ApiError> {
        self.run(reader, |search, transport| search.list_neighbours(transport)).await
    }

    /// The search sends nothing more once this future is dropped.
    async fn run<T: Send + 'static>(
        self,
        reader: &ActorId,
        ask: fn(&ScopeSearch, &mut dyn Transport) -> Result<T, Reason>,
    ) -> Result<T, ApiError> {
        let Self { search, service, ledger, stream } = self;
        service.sources.refresh_modes().await;
        let request = QueryRequest {
            source: search.source.clone(),
            query: Query { ask: QuerySpec::promql_instant("up"), window: search.windows.incident },
            ledger,
            evidence: String::new(),
            stream,
            who: reader.clone(),
        };
        let cancel = CancellationToken::new();
        let mut transport = SourceTransport::new(service, request, cancel.clone());
        let _cancel_on_drop = cancel.drop_guard();
        let answer = spawn_blocking(move || ask(&search, &mut transport)).await;
        answer.map_err(failed)?.map_err(|reason| {
            refuse(
                "could not list the source's targets",
                reason.what,
                "Check the source, and try again.",
            )
        })
    }
}
