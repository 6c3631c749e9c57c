//! Finds the topics whose partitions have fallen below `min.insync.replicas`.

use super::{Fault, Line, Look, cite, join_names};
use crate::clusters::check_one_cluster;
use crate::list_metric_names;
use analysis::framework::metric_lookup::{QUERY_METRICS, parse_matchers};
use analysis::framework::registry::{Lookup, Source, refuse};
use analysis::framework::selection::{series_of, step_of};
use evidence::display::format_count;
use evidence::query::promql::metric_names;
use evidence::reading::Series;
use evidence::time::{Micros, Window};
use kafka::select_under_min_isr;
use service_types::error::ApiError;
use service_types::records::RunStarted;

pub const NAME: &str = "refused_writes";

/// Queues the number of such partitions over time, by topic if the brokers export that.
pub async fn run_query(
    source: &dyn Source,
    window: Window,
    filter: &str,
) -> Result<RunStarted, ApiError> {
    let lookup = Lookup { matchers: parse_matchers(filter)?, window };
    let names = list_metric_names(source, lookup).await?;
    let selector = select_under_min_isr(&names, lookup.matchers).ok_or_else(|| {
        let why = format!("{} does not count the partitions below min ISR", source.name());
        refuse(QUERY_METRICS, why, "Export the brokers' UnderMinIsr gauges.")
    })?;
    check_one_cluster(source, lookup, &metric_names(&selector)).await?;
    let text = format!("sum by (topic) ({selector} > 0)");
    let (from, to) = (window.start.rfc3339(), window.end.rfc3339());
    source.submit("", source.resolve_promql(&text, &from, &to, "")?).await
}

struct Topic {
    name: Option<String>,
    partitions: f64,
    since: Micros,
}

pub(super) async fn find_line(look: Look<'_>) -> Option<Line> {
    let evidence = look.find_query(NAME, "")?;
    let (query, series) = look.store.parse(evidence, series_of).await.ok()?;
    let step_secs = i64::from(step_of(&query)?);
    let read = |topic: &Series| read_topic(topic, query.window.end, step_secs);
    let mut topics: Vec<Topic> = series.iter().filter_map(read).collect();
    // A topic with fewer replicas than the minimum is always below it.
    topics.retain(|topic| topic.since > query.window.start.plus_secs(step_secs));
    topics.sort_by(|one, other| other.partitions.total_cmp(&one.partitions));
    let began = topics.iter().map(|topic| topic.since).min()?;
    let total: f64 = topics.iter().map(|topic| topic.partitions).sum();
    let partitions = format_count(total, "partition");
    let subject =
        join_names(&topics.into_iter().filter_map(|topic| topic.name).collect::<Vec<_>>());
    let owner = if subject.is_empty() { String::new() } else { format!(" of {subject}") };
    let fact = "Kafka refuses acks=all writes there with NOT_ENOUGH_REPLICAS".to_owned();
    let page = evidence.to_string();
    Some(Line {
        fault: Fault::RefusedWrites,
        title: format!("{partitions}{owner} fell below min ISR"),
        subject,
        objects: Vec::new(),
        signals: Vec::new(),
        sentences: vec![cite(fact, evidence, &page)],
        began: Some(began),
        page,
    })
}

/// `None` if the topic has recovered by `end`.
fn read_topic(series: &Series, end: Micros, step_secs: i64) -> Option<Topic> {
    let mut periods = series.points.chunk_by(|one, next| next.at <= one.at.plus_secs(step_secs));
    let latest = periods.next_back()?;
    let last = latest.last().filter(|last| last.at.plus_secs(step_secs) >= end)?;
    Some(Topic {
        name: series.label("topic").map(str::to_owned),
        partitions: last.value.value(),
        since: latest.first()?.at,
    })
}
