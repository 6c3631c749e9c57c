//! Looks up the source's metric names, then queues the leadership queries.

use crate::clusters::check_one_cluster;
use crate::list_metric_names;
use analysis::framework::metric_lookup::{QUERY_METRICS, parse_matchers};
use analysis::framework::registry::{Lookup, Source, refuse};
use evidence::query::promql;
use evidence::time::Window;
use kafka::{LeadershipMetric, QueryFilter, add_earlier_brokers, build_queries, has_leader_counts};
use ledger::model::state::State;
use service_types::error::ApiError;
use service_types::plan::{INSTANT, Step, plan_query};
use service_types::records::{LeadershipQueryForm, RunStarted};

/// Queues the queries for a reading and returns the preferred one.
pub async fn run_queries(
    source: &dyn Source,
    form: &LeadershipQueryForm,
) -> Result<RunStarted, ApiError> {
    let wanted = parse_wanted(&form.what)?;
    let only = QueryFilter {
        topics: form.topics.trim(),
        group: form.group.trim(),
        series: parse_matchers(&form.only)?,
    };
    let (window, step_secs) = resolve_window(source, form, wanted)?;
    let lookup = Lookup { matchers: only.series, window };
    let names = list_metric_names(source, lookup).await?;
    let mut queries = build_queries(wanted, &names, only, step_secs);
    // A recording answers only the queries that it has.
    if let Some(onset) = ledger::rules::onset(source.state()).filter(|_| !source.is_replayed()) {
        for query in &mut queries {
            add_earlier_brokers(query, &names, only.series, window.start.secs() - onset.secs());
        }
    }
    if form.what == "overview" && !queries.is_empty() {
        // The page ranks by the earlier signal, and only idle time can be its second one.
        let signals = [LeadershipMetric::FollowerLocalTime, LeadershipMetric::ProcessorIdle]
            .map(|signal| build_queries(signal, &names, only, step_secs));
        queries = [signals.concat(), queries].concat();
    }
    let (preferred, others) =
        queries.split_last().ok_or_else(|| refuse_missing_metric(source, window, wanted, only))?;
    for query in &queries {
        check_one_cluster(source, lookup, &list_measured_metrics(query, &names)).await?;
    }
    let step = step_secs.map_or_else(|| INSTANT.to_owned(), |secs| secs.to_string());
    let (from, to) = (window.start.rfc3339(), window.end.rfc3339());
    for (index, text) in others.iter().enumerate() {
        source.submit(&index.to_string(), source.resolve_promql(text, &from, &to, &step)?).await?;
    }
    source.submit("", source.resolve_promql(preferred, &from, &to, &step)?).await
}

/// Whether the source has leader counts in the incident's first hour. `false` if it does not answer.
pub async fn is_available(source: &dyn Source, state: &State) -> bool {
    let now = source.now();
    let start = state.incident.as_ref().and_then(|incident| incident.onset).unwrap_or(now).min(now);
    let window = Window { start, end: start.plus_secs(3_600).min(now) };
    let names =
        list_metric_names(source, Lookup { matchers: "", window }).await.unwrap_or_default();
    !build_queries(LeadershipMetric::Leaders, &names, QueryFilter::default(), None).is_empty()
}

/// Makes the form's times absolute once, so that all queries of a reading share them. The step
/// is `None` for an instant.
fn resolve_window(
    source: &dyn Source,
    form: &LeadershipQueryForm,
    wanted: LeadershipMetric,
) -> Result<(Window, Option<u32>), ApiError> {
    let step = match wanted {
        _ if form.from.trim().is_empty() => INSTANT,
        // Shorter than the query looks back, so that no change falls between two steps.
        LeadershipMetric::Moves => "5m",
        _ => "",
    };
    let plan =
        plan_query("promql", &form.from, &form.to, step, source.times(), source.max_points()?)
            .map_err(|error| refuse(QUERY_METRICS, error.to_string(), "Correct the time."))?;
    Ok(match plan.step {
        Step::Every { secs, .. } => (plan.window, Some(secs)),
        Step::Instant | Step::None => {
            (Window { start: plan.window.end, end: plan.window.end }, None)
        }
    })
}

fn parse_wanted(name: &str) -> Result<LeadershipMetric, ApiError> {
    Ok(match name {
        "leaders" | "overview" => LeadershipMetric::Leaders,
        "counts" => LeadershipMetric::BrokerCounts,
        "partitions" => LeadershipMetric::Partitions,
        "queue" => LeadershipMetric::RequestQueue,
        "names" => LeadershipMetric::Names,
        "follower" => LeadershipMetric::FollowerLocalTime,
        "idle" => LeadershipMetric::ProcessorIdle,
        "scrapes" => LeadershipMetric::Scrapes,
        "noleader" => LeadershipMetric::NoLeader,
        "followers" => LeadershipMetric::Followers,
        "moves" => LeadershipMetric::Moves,
        other => {
            return Err(refuse(
                QUERY_METRICS,
                format!("\"{other}\" is not a known reading"),
                "Choose one from the list.",
            ));
        }
    })
}

/// The query's main Kafka metric. Leader counts are listed under every naming scheme, since a
/// second scheme may be a second cluster.
fn list_measured_metrics(query: &str, names: &[String]) -> Vec<String> {
    match promql::metric_names(query).into_iter().find(|metric| names.contains(metric)) {
        Some(metric) if has_leader_counts(&metric) => {
            names.iter().filter(|name| has_leader_counts(name)).cloned().collect()
        }
        metric => metric.into_iter().collect(),
    }
}

fn refuse_missing_metric(
    source: &dyn Source,
    window: Window,
    wanted: LeadershipMetric,
    only: QueryFilter<'_>,
) -> ApiError {
    let selection = if only == QueryFilter::default() { "" } else { " for this selection" };
    refuse(
        QUERY_METRICS,
        format!(
            "{} has no {}{selection} around {} UTC",
            source.name(),
            wanted.label(),
            window.end.day_time()
        ),
        "Choose another time, or paste the output of kafka-topics --describe into a stream.",
    )
}
