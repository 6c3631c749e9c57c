//! Lets people see and choose the scope of an incident.
//!
//! A new incident starts with the scope that its team has `declared`, if there is one. People learn what
//! lies `elsewhere`, and `change` the scope. Without a first look, it is measured `on_demand`.

pub(crate) mod change;
mod elsewhere;

pub(super) use elsewhere::Listings;

use super::Alerts;
use core_services::access::source_access::authorize_contributor;
use core_services::queries::scope::ScopeLookup;
use ledger::id::LedgerId;
use ledger::model::actor::Actor;
use ledger::model::state::State;
use scan::changes::choose_scope_windows;
use service_types::error::ApiError;

impl Alerts {
    /// Fails unless the actor may change the scope. That includes access to the source that measures it,
    /// whose lookup is returned.
    pub(crate) async fn authorize_scope(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Option<ScopeLookup>, ApiError> {
        authorize_contributor(state, actor)?;
        crate::analyses::declared_scope::require_open(state)?;
        let windows = choose_scope_windows(state, self.times.query_now(state));
        let lookup = self.queries.prepare_scope_lookup(ledger, state, windows);
        if let Some(lookup) = &lookup {
            self.access.authorize_source(&actor.id, &lookup.search.source).await?;
        }
        Ok(lookup)
    }

    pub(crate) async fn may_list_neighbours(&self, lookup: &ScopeLookup) -> bool {
        self.sources.refresh_modes().await;
        !self.sources.is_stressed(&lookup.search.source)
    }
}
