//! The rules for a source that an incident has marked as stressed.

mod failures;
#[cfg(test)]
mod tests;

pub(crate) use failures::RecentFailures;

use crate::config::SourceConfig;
use crate::connectors::find_for_query;
use crate::{Offer, QueryRejection, policy};
use evidence::query::{Query, QuerySpec};
use evidence::time::{Window, default_step, duration_text};

/// Limits the window and, separately, how far a PromQL expression looks back from it.
pub(crate) const MAX_HOURS: u32 = 1;
pub(crate) const MAX_SECS: u32 = MAX_HOURS * 3_600;

/// A rewritten query, with a phrase for each change.
#[derive(Clone, Debug)]
pub struct Rewrite {
    /// The rewritten query, without its time range.
    pub ask: QuerySpec,
    pub changes: Vec<String>,
}

/// Includes the configured limits. `failed` lists the queries that must not be retried.
pub(crate) fn check(
    source: &SourceConfig,
    query: &Query,
    failed: &[Query],
) -> Result<(), QueryRejection> {
    let (configured, violation) = (policy::check(source, query), find_violation(query, failed));
    let rejection = match (configured, violation) {
        (Ok(()), None) => return Ok(()),
        (Err(rejection), _) => rejection,
        (Ok(()), Some(violation)) => {
            let what = format!("{} is stressed, and {violation}", source.name);
            let connector = find_for_query(&query.ask);
            let hint = if connector.uses_windows() {
                let rule =
                    format!("It accepts aggregations over at most {MAX_HOURS} h, and no retries.");
                [rule]
                    .into_iter()
                    .chain(connector.describe_stress_exception())
                    .collect::<Vec<_>>()
                    .join(" ")
            } else {
                "It accepts no retries. Wait, or ask for less.".to_owned()
            };
            QueryRejection::new("stressed", what, "", hint)
        }
    };
    let rewrites = find_for_query(&query.ask).rewrite_for_stress(source, &query.ask);
    let offers = rewrites
        .into_iter()
        .map(|rewrite| narrow(source, rewrite, query.window, failed))
        .filter(|offer| find_violation(&offer.query, failed).is_none())
        .filter(|offer| policy::check(source, &offer.query).is_ok());
    Err(QueryRejection { offers: offers.collect(), ..rejection })
}

fn find_violation(query: &Query, failed: &[Query]) -> Option<&'static str> {
    let secs = count_queried_secs(query);
    if secs > i64::from(find_max_secs(&query.ask)) {
        return Some("the window is too long");
    }
    if find_shortest_failure(&query.ask, failed).is_some_and(|shortest| secs >= shortest) {
        return Some("this query failed in the last few minutes");
    }
    find_for_query(&query.ask).find_stress_violation(&query.ask)
}

fn find_max_secs(spec: &QuerySpec) -> u32 {
    find_for_query(spec).find_stressed_window_secs(spec).unwrap_or(MAX_SECS)
}

fn count_queried_secs(query: &Query) -> i64 {
    let is_instant = query.ask.is_instant() || query.ask.is_timeless();
    if is_instant { 0 } else { query.window.secs() }
}

/// The shortest window, in seconds, over which the same query has failed.
fn find_shortest_failure(spec: &QuerySpec, failed: &[Query]) -> Option<i64> {
    let list_settings = |spec: &QuerySpec| {
        let mut statement = spec.statement()?.clone();
        statement.text.clear();
        Some(statement)
    };
    let is_same = |other: &&Query| {
        other.ask.index() == spec.index()
            && list_settings(&other.ask) == list_settings(spec)
            && other.ask.text().split_whitespace().eq(spec.text().split_whitespace())
    };
    failed.iter().filter(is_same).map(count_queried_secs).min()
}

/// Keeps the end of the window, and fits the step to it.
fn narrow(source: &SourceConfig, rewrite: Rewrite, mut window: Window, failed: &[Query]) -> Offer {
    let Rewrite { ask: mut spec, mut changes } = rewrite;
    let half = find_shortest_failure(&spec, failed).and_then(|secs| u32::try_from(secs / 2).ok());
    let configured = u32::try_from(policy::max_window_secs(source)).unwrap_or(u32::MAX);
    let limit = find_max_secs(&spec).min(configured);
    let max_secs = half.unwrap_or(limit).clamp(1, limit);
    if window.secs() > i64::from(max_secs) {
        window.start = window.end.plus_secs(-i64::from(max_secs));
        changes.push(format!("the last {} of the window", duration_text(max_secs)));
    }
    if let QuerySpec::PromqlRange { step_secs, piece_secs, .. } = spec {
        if piece_secs.is_some() {
            spec = spec.with_pieces(None);
            changes.push("one request".to_owned());
        }
        let finest = default_step(window, source.policy.max_points);
        if step_secs < finest {
            spec = spec.with_step(finest);
            changes.push(format!("a step of {}", duration_text(finest)));
        }
    }
    Offer { words: changes.join(", "), query: Query { ask: spec, window } }
}
