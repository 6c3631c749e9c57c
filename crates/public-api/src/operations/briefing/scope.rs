//! The part of a shared source that the incident is about.

use crate::context::non_empty;
use ledger::model::state::State;
use ledger::rules::scope::Extent;
use scan::changes::measure_coverage;
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct IncidentScope {
    summary: String,
    /// Add these to your own PromQL, which Inquest never rewrites.
    matchers: Option<String>,
    /// The KQL that the team has declared for its log lines.
    logs: Option<String>,
    warnings: Option<Vec<String>>,
}

/// `None` if the scope leaves nothing out.
pub(super) fn describe_scope(state: &State) -> Option<IncidentScope> {
    let scope = state.scope();
    let matchers = non_empty(&scope.write_matchers());
    if matchers.is_none() && scope.is_everything() && scope.places.is_empty() {
        return None;
    }
    let mut warnings = Vec::new();
    if scope.extent == Extent::Undecided {
        warnings.push("The source is large. Until a person chooses a scope, scan with `matchers` instead of `scope`.".to_owned());
    }
    let is_usable = !state.is_scope_redacted();
    if !is_usable {
        warnings.push("A part of the scope was redacted. Until a person changes it, scan with `matchers` instead of `scope`.".to_owned());
    }
    if scope.contents.as_ref().is_some_and(|contents| contents.is_incomplete) {
        warnings.push("Some services that belong in the scope may be missing.".to_owned());
    }
    let mut coverage = measure_coverage(state);
    warnings.append(&mut coverage.place_warnings);
    for source in coverage.differing_sources {
        warnings.push(format!("The last scan of {source} had another scope."));
    }
    Some(IncidentScope {
        summary: scope.describe(&str::to_owned),
        matchers: matchers.filter(|_| is_usable),
        logs: non_empty(&scope.log_filter).filter(|_| is_usable),
        warnings: (!warnings.is_empty()).then_some(warnings),
    })
}
