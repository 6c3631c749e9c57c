//! Indexes what the registered analyses make of cited evidence, which is where numbers such as a
//! broker's share of the leaders come from.

use super::Checker;
use super::indexes::Input;
use crate::files::Corrections;
use analysis::numbers::Index;
use api::analyses::Params;
use api::error::ApiError;
use ledger::id::EvidenceId;
use ledger::linked_runs::RunLink;
use ledger::state::State;
use std::collections::BTreeSet;
use std::sync::Arc;

impl Checker<'_> {
    /// An analysis sees only `cited` and what was collected with it, so that a later run does not
    /// change the result.
    pub(super) async fn load_analyses(
        self,
        cited: &[EvidenceId],
    ) -> Result<Vec<Arc<Index>>, ApiError> {
        let Some(&first) = cited.first() else { return Ok(Vec::new()) };
        let inputs = self.list_inputs(cited);
        let analyzed = inputs.iter().map(|id| (*id, Corrections::find(self.state, *id))).collect();
        let key = Input::Analyses { cited: cited.to_vec(), analyzed };
        let build = async {
            let mut state = self.state.clone();
            state.evidence.retain(|id, _| inputs.contains(id));
            self.analyze(&state, cited).await
        };
        self.get_or_build(first, key, build).await
    }

    fn list_inputs(self, cited: &[EvidenceId]) -> BTreeSet<EvidenceId> {
        let records: Vec<_> = cited.iter().filter_map(|id| self.state.evidence.get(id)).collect();
        let batch = (self.state.evidence.values()).filter(|other| {
            records.iter().any(|record| self.state.are_from_one_run(record, other))
        });
        let mut inputs: BTreeSet<EvidenceId> = batch.map(|record| record.id).collect();
        // Links are in order, so this includes the requests that support a supporting request.
        for (id, RunLink::ProbeOf(result) | RunLink::BaselineOf(result)) in &self.state.run_links {
            if inputs.contains(result) {
                inputs.insert(*id);
            }
        }
        inputs.retain(|id| self.state.find_body(*id).is_some());
        inputs
    }

    async fn analyze(
        self,
        state: &State,
        cited: &[EvidenceId],
    ) -> Result<Vec<Arc<Index>>, ApiError> {
        let (context, params) =
            (self.engine.open_context(self.ledger, state).uncached(), Params::default());
        let (registry, mut indexes) = (self.engine.registry(), Vec::new());
        for analysis in registry.all() {
            // An analysis that cannot use this evidence has no numbers to offer.
            let Ok(result) = analysis.analyze(&context, &params).await else { continue };
            if let Some(&id) = cited.iter().find(|id| result.evidence.contains(id)) {
                let title = analysis.describe().title;
                let index =
                    tokio::task::spawn_blocking(move || Index::of_analysis(id, &title, &result));
                indexes.push(Arc::new(index.await.map_err(crate::failed)?));
            }
        }
        Ok(indexes)
    }
}
