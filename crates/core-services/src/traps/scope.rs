//! Adds to stored warnings the series that they apply to. Their names are read from the result
//! each time, so that a redaction leaves no copy of them.

use super::Traps;
use super::known::KnownTrap;
use crate::parsing::{parse_evidence, parse_response};
use ledger::id::{EvidenceId, LedgerId};
use ledger::model::state::{Evidence, EvidenceKind, Progress, State};
use service_types::traps::TrapWarning;
use traps::Tree;

impl Traps {
    pub(super) async fn name_affected_series(
        &self,
        (ledger, state): (&LedgerId, &State),
        evidence: EvidenceId,
        traps: Vec<KnownTrap>,
        mut warnings: Vec<TrapWarning>,
    ) -> Vec<TrapWarning> {
        if !state.evidence.get(&evidence).is_some_and(|record| has_several_series(record)) {
            return warnings;
        }
        let ids: Vec<String> = warnings.iter().map(|warning| warning.trap.clone()).collect();
        let describe_all = move |record: &Evidence, bytes: &[u8]| {
            let (query, reading) = parse_response(record, bytes)?;
            let tree = Tree::from_query(&query.ask)?;
            let describe = |id: &String| {
                let known = traps.iter().find(|known| known.trap.id == *id)?;
                known.trap.describe_scope(&tree, &reading.data)
            };
            Some(ids.iter().map(describe).collect::<Vec<_>>())
        };
        // A warning is still useful if its result cannot be read.
        let scopes = parse_evidence(self.bodies.as_ref(), ledger, state, evidence, describe_all);
        for (warning, scope) in warnings.iter_mut().zip(scopes.await.unwrap_or_default()) {
            warning.warning.extend(scope.map(|scope| format!(" {scope}")));
        }
        warnings
    }
}

fn has_several_series(record: &Evidence) -> bool {
    matches!(&record.what, EvidenceKind::Run(run)
        if matches!(&run.progress, Progress::Answered(answer) if answer.summary.series > 1))
}
