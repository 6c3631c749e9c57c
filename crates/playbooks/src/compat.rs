//! The released functions that name a check in a comment at the end of its PromQL. Inquest itself
//! records a [`PlaybookCheck`](ledger::model::linked_runs::PlaybookCheck) instead, and does not use them.

use super::{CheckQuery, Playbook, plan_check_queries};
use analysis_base::framework::registry::Source;
use api::error::ApiError;
use api::playbooks::{QUERY_MARKER, RunChecksRequest};
use evidence::query::Query;
use std::fmt;

/// A title and a query for each check.
pub async fn plan_checks(
    source: &dyn Source,
    playbooks: &[&Playbook],
    request: &RunChecksRequest,
) -> Result<Vec<(String, Query)>, ApiError> {
    let mut queries = Vec::new();
    for mut planned in plan_check_queries(source, playbooks, request).await? {
        let commented = CheckQuery::new(&planned.check, planned.query.ask.text()).to_string();
        planned.query.ask = planned.query.ask.with_text(commented);
        queries.push((planned.title, planned.query));
    }
    Ok(queries)
}

#[doc(hidden)]
impl<'a> CheckQuery<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let (expression, comment) = text.rsplit_once(QUERY_MARKER)?;
        let (playbook, rest) = comment.split_once('/')?;
        let (check, matchers) = rest.split_once(' ').unwrap_or((rest, ""));
        Some(Self { expression, playbook, check, matchers })
    }
}

impl fmt::Display for CheckQuery<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { expression, playbook, check, matchers } = self;
        let comment = format!("{playbook}/{check} {matchers}").replace(['\n', '\r'], " ");
        write!(formatter, "{expression}{QUERY_MARKER}{}", comment.trim_end())
    }
}
