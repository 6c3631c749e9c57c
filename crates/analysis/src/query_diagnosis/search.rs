//! Diagnoses a search: first its index and time range, then each of its conditions.

mod alternatives;
mod checks;
mod condition;
mod faults;
mod fields;
mod filter;
mod index;
mod partial;
mod spans;
mod time;

use super::prober::{Prober, give_up};
use super::{FoundCause, Planned};
use checks::{Checks, Counts};
use evidence::query::{Query, QuerySpec};
use filter::Filter;
use serde_json::json;

/// Parts of a search that decide what it matches, and that are too expensive to repeat in probes.
const UNSUPPORTED_KEYS: [&str; 3] = ["knn", "retriever", "runtime_mappings"];

struct Search<'a> {
    prober: Prober<'a>,
    index: &'a str,
    /// Empty if the window is not applied.
    time_field: &'a str,
    filter: Filter<'a>,
}

pub(super) fn diagnose(prober: Prober<'_>) -> Planned<FoundCause> {
    let query = prober.case.query;
    let (QuerySpec::QueryDsl { index, time_field, .. }
    | QuerySpec::QueryString { index, time_field, .. }) = &query.ask
    else {
        return Err(give_up("ES|QL cannot be diagnosed."));
    };
    let filter =
        Filter::parse(query, time_field).ok_or_else(|| give_up("The query is invalid."))?;
    let search = Search { prober, index, time_field, filter };
    if prober.case.summary.reason.as_ref().is_some_and(|reason| reason.code == "no_such_index") {
        return index::explain(&search);
    }
    let is_used = |key: &&str| search.filter.body.get(*key).is_some_and(|part| *part != json!({}));
    if let Some(key) = UNSUPPORTED_KEYS.into_iter().find(is_used) {
        return Err(give_up(&format!("A search with `{key}` cannot be diagnosed.")));
    }
    faults::explain(&search)
}

impl Search<'_> {
    /// Leaves out the sample documents if the source's policy refuses them.
    fn build_probe(&self, index: &str, time_field: &str, checks: &Checks) -> Query {
        let build = |with_samples| {
            let spec = QuerySpec::dsl(index, checks.to_body(with_samples), time_field);
            Query { ask: spec, window: self.prober.case.query.window }
        };
        Some(build(true)).filter(|query| self.prober.permits(query)).unwrap_or_else(|| build(false))
    }

    /// Counts within the query's window.
    fn count(&self, checks: &Checks) -> Planned<Counts> {
        let response = self.prober.run(self.build_probe(self.index, self.time_field, checks))?;
        Counts::read(checks, response).ok_or_else(|| give_up("A check returned no counts."))
    }

    /// Applies the window to `time_field`, or covers all times if that is empty.
    fn try_count(&self, time_field: &str, checks: &Checks) -> Planned<Option<Counts>> {
        let response = self.prober.try_run(self.build_probe(self.index, time_field, checks))?;
        Ok(response.and_then(|response| Counts::read(checks, response)))
    }

    /// Whether the source accepts searches over all times.
    fn is_unrestricted(&self) -> bool {
        self.prober.permits(&self.build_probe(self.index, "", &Checks::default()))
    }
}
