//! Suggests and checks the trap of a retraction.

use super::known::compile;
use crate::requests::refusal::refuse;
use ledger::id::{AnyId, RetractionId};
use ledger::model::state::{Run, State};
use ledger::model::trap::SavedTrap;
use service_types::error::ApiError;
use traps::{QueryResult, Tree};

const OPERATION: &str = "could not save the trap";

/// Requires a valid pattern that would have caught one of the retracted claim's queries.
pub(crate) fn check_trap(state: &State, saved: &SavedTrap) -> Result<(), ApiError> {
    let trap = compile(saved)
        .map_err(|error| refuse(OPERATION, error.to_string(), "Correct it and save again."))?;
    let runs = list_cited_runs(state, saved.retraction);
    let trees: Vec<Tree> = runs.iter().filter_map(|run| Tree::from_query(&run.query.ask)).collect();
    if trees.is_empty() || trees.iter().any(|tree| trap.is_raised(tree, QueryResult::Assumed)) {
        return Ok(());
    }
    Err(refuse(
        OPERATION,
        "the pattern matches none of the queries that the retracted claim cites",
        "Use a metric or field from the misleading query.",
    ))
}

pub(crate) fn list_cited_runs(state: &State, retraction: RetractionId) -> Vec<&Run> {
    let cited = match state.retractions.get(&retraction).map(|retraction| retraction.claim) {
        Some(AnyId::FindingId(id)) => {
            let finding = state.findings.get(&id).into_iter();
            finding.flat_map(|finding| &finding.cites).map(|cite| cite.id).collect()
        }
        claim => claim.into_iter().collect::<Vec<_>>(),
    };
    let to_run = |id| if let AnyId::EvidenceId(id) = id { state.find_run(id) } else { None };
    cited.into_iter().filter_map(to_run).collect()
}
