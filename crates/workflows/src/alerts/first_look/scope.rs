//! Settles where a first look scans.

use super::{FirstLook, Skip};
use crate::alerts::lanes::Lane;
use core_services::requests::ids;
use ledger::model::state::State;
use ledger::rules::scope::Scope;
use service_types::changes::Windows;

impl FirstLook {
    /// Measures and records the incident's scope, or notes why it could not. Only the first call does so.
    pub(in crate::alerts) async fn settle_scope(&self, windows: Windows) {
        let settle = || async {
            if let Err(skip) = self.measure_scope(windows).await {
                self.omissions().scope = Some(skip);
            }
        };
        Box::pin(self.scope_settled.get_or_init(settle)).await;
    }

    /// Selects everything if the incident cannot be read, in which case no scan can be recorded either.
    pub(in crate::alerts) async fn read_scope(&self) -> Scope {
        self.service
            .incidents
            .state(&self.ledger)
            .await
            .map(|state| state.scope())
            .unwrap_or_default()
    }

    async fn measure_scope(&self, windows: Windows) -> Result<(), Skip> {
        let state = self.service.incidents.state(&self.ledger).await?;
        let Some(mut lookup) =
            self.service.queries.prepare_scope_lookup(&self.ledger, &state, windows)
        else {
            return Ok(());
        };
        // The incident has only the labels that all alerts of its first notification share.
        for (label, value) in &self.firing.labels {
            lookup.search.labels.entry(label.clone()).or_insert_with(|| value.clone());
        }
        lookup.search.add_configured_places();
        let permit = self.acquire_lane(&lookup.search.source, Lane::Scopes).await?;
        permit.check_source().await?;
        let (earlier, measured) = (state.scope(), lookup.measure(&ids::SYSTEM.into()).await?);
        let derive = |latest: &State| {
            // What a person has chosen in the meantime stays.
            let is_news = latest.scope() == earlier && measured != earlier;
            is_news.then(|| measured.to_event()).into_iter().collect::<Vec<_>>()
        };
        Ok(self.record(derive).await?)
    }
}
