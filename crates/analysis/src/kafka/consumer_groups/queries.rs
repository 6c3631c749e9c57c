//! Queries kafka_exporter's consumer group metrics.

use super::exporter::{LAG, MEMBERS, OFFSET};
use super::stalls;
use crate::kafka::clusters::check_one_cluster;
use crate::kafka::list_metric_names;
use crate::metric_lookup::{QUERY_METRICS, parse_matchers};
use crate::registry::{Lookup, Source, refuse};
use api::consumer_groups::ConsumerGroupsQuery;
use api::error::ApiError;
use api::plan::INSTANT;
use api::records::RunStarted;

/// Queues the lag and the offsets over a window and a snapshot at its end, and returns the snapshot.
pub async fn run_queries(
    source: &dyn Source,
    ConsumerGroupsQuery { from, to, only, .. }: &ConsumerGroupsQuery,
) -> Result<RunStarted, ApiError> {
    let matchers = parse_matchers(only)?;
    let window = source.resolve_promql(LAG, from, to, "")?.window;
    let lookup = Lookup { matchers, window };
    let names = list_metric_names(source, lookup).await?;
    let prefix = names.iter().find_map(|name| name.strip_suffix(LAG)).ok_or_else(|| {
        let reason = format!("{} has no {LAG} around {} UTC", source.name(), window.end.day_time());
        refuse(QUERY_METRICS, reason, "Import the output of kafka-consumer-groups --describe.")
    })?;
    check_one_cluster(source, lookup, &[format!("{prefix}{LAG}")]).await?;
    let filter = if matchers.is_empty() { String::new() } else { format!("{{{matchers}}}") };
    let [lag, offset, members] =
        [LAG, OFFSET, MEMBERS].map(|name| format!("{prefix}{name}{filter}"));
    // The maximum merges redundant exporters.
    let history = format!(
        "sum by (consumergroup) (clamp_min(max by (consumergroup, topic, partition) ({lag}), 0))"
    );
    // `or` ignores metric names, so the offsets need a label of their own.
    let snapshot =
        format!(r#"{lag} or {members} or label_replace({offset}, "kind", "offset", "", "")"#);
    source.submit("history", source.resolve_promql(&history, from, to, "")?).await?;
    let offsets = stalls::write_query(&offset, &lag);
    source.submit("offsets", source.resolve_promql(&offsets, from, to, "")?).await?;
    source.submit("", source.resolve_promql(&snapshot, from, to, INSTANT)?).await
}
