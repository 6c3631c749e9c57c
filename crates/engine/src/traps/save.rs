//! Suggests and checks the trap of a retraction.

use super::known::compile;
use crate::Engine;
use crate::requests::refusal::refuse;
use api::caller::Session;
use api::error::ApiError;
use api::traps::TrapSuggestion;
use evidence::query::SourceKind;
use ledger::id::{AnyId, RetractionId, Slug};
use ledger::model::state::{Run, State};
use ledger::model::trap::SavedTrap;
use ledger::text::one_line;
use traps::{QueryResult, Tree, suggest_pattern};

const OPERATION: &str = "could not save the trap";
const SUGGESTED_WARNING_CHARS: usize = 190;

impl Engine {
    /// Returns the saved trap, or one derived from the retracted claim's query.
    pub async fn suggest_trap(
        &self,
        session: &Session,
        slug: &Slug,
        retraction: RetractionId,
    ) -> Result<TrapSuggestion, ApiError> {
        let (_, state) = self.authorize_incident(session, slug).await?;
        let reason = &state.retractions.get(&retraction).ok_or(ApiError::Missing)?.why;
        let run = list_cited_runs(&state, retraction).first().copied();
        let query = run.map(|run| &run.query.ask);
        let trap = state.traps.find_saved(retraction).cloned().unwrap_or_else(|| SavedTrap {
            retraction,
            // A trap has no other languages, so the form opens on searches for a query in any other.
            kind: query.map_or(SourceKind::Prometheus, |query| {
                query.source_kind().unwrap_or(SourceKind::Search)
            }),
            pattern: query
                .and_then(Tree::from_query)
                .as_ref()
                .and_then(suggest_pattern)
                .unwrap_or_default(),
            replacement: String::new(),
            only_if_empty: false,
            warning: one_line(reason, SUGGESTED_WARNING_CHARS),
            explanation: String::new(),
        });
        Ok(TrapSuggestion { trap, query: query.map(|query| query.entered_text().to_string()) })
    }
}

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

fn list_cited_runs(state: &State, retraction: RetractionId) -> Vec<&Run> {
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
