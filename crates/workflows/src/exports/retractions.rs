//! Names the claims that were retracted after a version that rests on them was published.

use super::Reports;
use core_services::caches::{Cache, Caches, Cost};
use ledger::id::{AnyId, LedgerId};
use ledger::model::publication::restore_edition;
use ledger::model::state::{Published, State};
use report::published::{LaterRetractions, list_support};
use service_types::error::ApiError;
use std::collections::BTreeSet;
use std::sync::Arc;

/// More versions than a team has open at once. Each takes a few kilobytes.
const MAX_CACHED_VERSIONS: u64 = 256;

#[derive(PartialEq, Eq, Hash)]
struct VersionKey {
    ledger: LedgerId,
    version: u32,
    /// Only a redaction changes a version.
    redactions: usize,
}

/// What each version rests on. Finding that out takes a replay of the ledger.
pub(crate) struct SupportCache(Cache<VersionKey, Arc<BTreeSet<AnyId>>>);

impl SupportCache {
    pub fn new(caches: &Caches) -> Self {
        Self(Cache::new(caches, MAX_CACHED_VERSIONS, |_, _| Cost::ONE))
    }
}

impl Reports {
    pub(super) async fn find_later_retractions(
        &self,
        ledger: &LedgerId,
        state: &State,
    ) -> Result<Vec<LaterRetractions>, ApiError> {
        let mut found = Vec::new();
        for version in &state.published {
            let mut later = LaterRetractions::find(state, version);
            if !later.claims.is_empty() {
                let support = self.load_support(ledger, state, version).await?;
                later.claims.retain(|claim| support.contains(claim));
                found.push(later);
            }
        }
        found.retain(|later| !later.claims.is_empty());
        Ok(found)
    }

    async fn load_support(
        &self,
        ledger: &LedgerId,
        current: &State,
        version: &Published,
    ) -> Result<Arc<BTreeSet<AnyId>>, ApiError> {
        let redactions = current.redactions.len();
        let key = VersionKey { ledger: ledger.clone(), version: version.version, redactions };
        let find = Box::pin(async {
            let mut state = self.incidents.state_after(ledger, version.upto).await?;
            restore_edition(&mut state);
            let names = self.access.load_incident_names(ledger, &state).await?;
            Ok::<_, ApiError>(Arc::new(list_support(&state, &names, version.profile)))
        });
        let SupportCache(cache) = &self.memory.version_support;
        cache.slot(key).get_or_build(find).await
    }
}
