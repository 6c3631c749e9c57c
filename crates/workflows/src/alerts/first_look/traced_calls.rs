//! Widens the scope to the callees that only traces show, such as a cache whose clients count no calls.

use super::{FirstLook, Skip};
use crate::alerts::lanes::Lane;
use core_services::parsing::{hold_memory, require_reads};
use core_services::requests::ids;
use futures::FutureExt;
use futures::future::{join_all, ready};
use ledger::model::state::State;
use ledger::rules::scope::Origin;
use scan::changes::list_traced_calls;
use service_types::changes::Windows;

impl FirstLook {
    /// Runs after the scans, and repeats them once if the scope has gained members.
    pub(super) async fn follow_traced_calls(&self, windows: Windows) {
        match self.add_traced_callees(windows).await {
            Ok(true) => {
                let windows = ready(windows).boxed().shared();
                let targets = self.list_targets().await;
                join_all(targets.iter().map(|target| self.scan(target, windows.clone()))).await;
            }
            Ok(false) => {}
            Err(skip) => self.omissions().scope = Some(skip),
        }
    }

    /// Returns whether it recorded a wider scope.
    async fn add_traced_callees(&self, windows: Windows) -> Result<bool, Skip> {
        let state = self.service.incidents.state(&self.ledger).await?;
        let earlier = state.scope();
        if earlier.origin != Origin::Alert || earlier.members.is_empty() {
            return Ok(false);
        }
        let context = self.service.analyzer.open_context(&self.ledger, &state);
        let calls = require_reads(hold_memory(list_traced_calls(&context))).await?;
        let lookup = self.service.queries.prepare_scope_lookup(&self.ledger, &state, windows);
        let Some(mut lookup) = lookup.filter(|_| !calls.is_empty()) else { return Ok(false) };
        lookup.search.traced_calls = calls;
        let permit = self.acquire_lane(&lookup.search.source, Lane::Scopes).await?;
        permit.check_source().await?;
        let measured = lookup.measure(&ids::SYSTEM.into()).await?;
        if measured.members.iter().all(|member| earlier.contains(member)) {
            return Ok(false);
        }
        // What a person has chosen in the meantime stays.
        let derive = |latest: &State| {
            (latest.scope() == earlier).then(|| measured.to_event()).into_iter().collect::<Vec<_>>()
        };
        self.record(derive).await?;
        Ok(self.read_scope().await == measured)
    }
}
