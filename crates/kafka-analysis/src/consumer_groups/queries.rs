//! Queries an exporter's consumer group metrics.

use super::leaders;
use super::offsets::{self, Vectors};
use crate::clusters::check_one_cluster;
use crate::list_metric_names;
use analysis::framework::metric_lookup::{QUERY_METRICS, parse_matchers};
use analysis::framework::registry::{Lookup, Source, refuse};
use evidence::telemetry::spellings::{GroupExporter, RenamedLabel};
use service_types::consumer_groups::ConsumerGroupsQuery;
use service_types::error::ApiError;
use service_types::plan::INSTANT;
use service_types::records::RunStarted;

/// Queues the lag and the offsets over a window and a snapshot at its end, and returns the snapshot.
pub async fn run_queries(
    source: &dyn Source,
    ConsumerGroupsQuery { from, to, only, .. }: &ConsumerGroupsQuery,
) -> Result<RunStarted, ApiError> {
    let matchers = parse_matchers(only)?;
    let standard = GroupExporter::STANDARD.lag;
    let window = source.resolve_promql(standard, from, to, "")?.window;
    let lookup = Lookup { matchers, window };
    let names = list_metric_names(source, lookup).await?;
    let queries = write_queries(&names, matchers).ok_or_else(|| {
        let reason = format!(
            "{} has no {standard} around {} UTC, nor the lag of KMinion, OpenTelemetry or Amazon MSK",
            source.name(),
            window.end.day_time()
        );
        refuse(QUERY_METRICS, reason, "Import the output of kafka-consumer-groups --describe.")
    })?;
    check_one_cluster(source, lookup, &[queries.lag_metric]).await?;
    source.submit("history", source.resolve_promql(&queries.history, from, to, "")?).await?;
    if let Some(offsets) = &queries.offsets {
        source.submit("offsets", source.resolve_promql(offsets, from, to, "")?).await?;
    }
    source.submit("", source.resolve_promql(&queries.snapshot, from, to, INSTANT)?).await
}

pub(super) struct Queries {
    pub exporter: &'static GroupExporter,
    lag_metric: String,
    pub history: String,
    /// `None` if the exporter has no offsets.
    pub offsets: Option<String>,
    pub snapshot: String,
}

/// `None` if no exporter's lag is among these metric names.
pub(super) fn write_queries(names: &[String], matchers: &str) -> Option<Queries> {
    let (exporter, prefix) = GroupExporter::ALL.iter().find_map(|exporter| {
        Some((exporter, names.iter().find_map(|name| name.strip_suffix(exporter.lag))?))
    })?;
    let select = |name: &str| match (exporter.write_matcher(name), matchers) {
        (None, "") => format!("{prefix}{name}"),
        (None, _) => format!("{prefix}{name}{{{matchers}}}"),
        (Some(own), "") => format!("{prefix}{name}{{{own}}}"),
        (Some(own), _) => format!("{prefix}{name}{{{own},{matchers}}}"),
    };
    let lag = add_standard_labels(select(exporter.lag), exporter);
    // The maximum merges redundant exporters.
    let history = format!(
        "sum by (consumergroup) (clamp_min(max by (consumergroup, topic, partition) ({lag}), 0))"
    );
    let mut offsets = None;
    let mut snapshot = vec![select(exporter.lag), select(exporter.members)];
    if let Some(offset) = exporter.offset.map(select) {
        // `or` ignores metric names, so the offsets need a label of their own.
        snapshot.push(format!(r#"label_replace({offset}, "kind", "offset", "", "")"#));
        let committed = add_standard_labels(offset, exporter);
        let last_lag = add_standard_labels(format!("{} @ end()", select(exporter.lag)), exporter);
        let vectors = Vectors { committed: &committed, lag: &lag, last_lag: &last_lag };
        offsets = Some(offsets::write_query(&vectors));
    }
    if *exporter == GroupExporter::STANDARD {
        let exists = |name: &str| names.contains(&format!("{prefix}{name}"));
        snapshot.extend(leaders::write_operands(|name| exists(name).then(|| select(name))));
    }
    let lag_metric = format!("{prefix}{}", exporter.lag);
    Some(Queries { exporter, lag_metric, history, offsets, snapshot: snapshot.join(" or ") })
}

/// Gives the series the labels of kafka_exporter, by which they are aggregated.
fn add_standard_labels(mut vector: String, exporter: &GroupExporter) -> String {
    for RenamedLabel { standard, own } in exporter.list_renamed_labels() {
        vector = format!(r#"label_replace({vector}, "{standard}", "$1", "{own}", "(.*)")"#);
    }
    vector
}
