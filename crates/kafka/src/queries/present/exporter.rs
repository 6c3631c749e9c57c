//! Follows the present with kafka_exporter's counts, which can be limited to some partitions.
//!
//! The snapshot is the query that the Leadership page stores. The history leaves out its context, which
//! would look back a day at every step.

use super::PresentCounts;
use crate::brokers::has_address;
use crate::placement::{Census, PlacementQueries};
use crate::queries::{LEADER, QueryFilter, Source};
use crate::{KnownBrokers, LeadershipSeries};
use evidence::reading::{Point, Series};
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::Micros;
use evidence::values::number::Number;
use std::collections::{BTreeMap, BTreeSet};

/// The label in which the queries put a leader's ID.
const BROKER: &str = "broker";

/// What one step of a history says.
#[derive(Default)]
struct Step<'a> {
    counts: BTreeMap<&'a str, &'a Number>,
    /// The IDs of the brokers in the cluster's metadata. Older exporters do not list them.
    members: BTreeSet<&'a str>,
}

impl Step<'_> {
    /// One scrape describes every partition, so a member without a count leads none of them.
    fn find_count(&self, id: &str) -> Option<Number> {
        let is_member = self.members.is_empty() || self.members.contains(id);
        let count = self.counts.get(id).map(|count| (*count).clone());
        count.or_else(|| is_member.then(|| Number::count(0)))
    }
}

impl PresentCounts {
    /// Reads the response to [`PlacementQueries::write_counts`]. `None` if it has no count.
    pub fn read_exporter(query: &str, series: &[Series]) -> Option<Self> {
        let counts = LeadershipSeries::read(query, series)?;
        let distribution = counts.distribution(*counts.times().last()?, &KnownBrokers::default());
        Some(Self { distribution, label: BROKER, conditions: Vec::new(), throttling: Vec::new() })
    }

    /// Turns the response to [`PlacementQueries::write_history`] into a history like that of the brokers'
    /// own counts. A broker has no count while it is out of the cluster, or while the exporter is silent.
    pub fn complete_exporter_history(&self, series: &[Series], step_secs: u32) -> Vec<Series> {
        let mut steps: BTreeMap<Micros, Step<'_>> = BTreeMap::new();
        for one in series {
            for point in &one.points {
                let step = steps.entry(point.at).or_default();
                if has_address(one) {
                    step.members.extend(one.label("id"));
                } else {
                    step.counts.extend(one.label(BROKER).map(|id| (id, &point.value)));
                }
            }
        }
        steps.retain(|_, step| !step.counts.is_empty());
        let end_at = |at: Micros| Number::parse("-1").map(|value| Point { at, value });
        let complete = |id: &str| {
            let mut points = Vec::new();
            for (&at, step) in &steps {
                points.extend(
                    step.find_count(id).map(|value| Point { at, value }).or_else(|| end_at(at)),
                );
                let next = at.plus_secs(step_secs.into());
                if !steps.contains_key(&next) {
                    points.extend(end_at(next));
                }
            }
            Series::new(vec![(BROKER.to_owned(), id.to_owned())], points, 0)
        };
        self.distribution.counts().brokers.iter().map(|broker| complete(&broker.id)).collect()
    }
}

impl PlacementQueries {
    /// A range query of each broker's count, and of the brokers that are in the cluster.
    pub fn write_history(&self, census: &Census, names: &[String], matchers: &str) -> String {
        let counts = format!("count_values(\"{BROKER}\", {})", self.write_leaders(census));
        match select_members(names, matchers) {
            Some(members) => format!("{counts} or group by (id, address) ({members})"),
            None => counts,
        }
    }

    /// An instant query of the values that the exporter's series have in these labels. The counts merge
    /// redundant exporters, and so cannot show that there are several clusters.
    pub fn write_clusters(names: &[String], matchers: &str, labels: &[String]) -> Option<String> {
        let source =
            Source { names, only: QueryFilter { series: matchers, ..QueryFilter::default() } };
        let series = select_members(names, matchers).or_else(|| source.select_partitions())?;
        Some(format!("group by ({}) ({series})", labels.join(", ")))
    }

    /// An instant query with a series for each topic that the census counts.
    pub fn write_topics(&self, census: &Census) -> String {
        format!("group by (topic) ({})", self.write_leaders(census))
    }

    /// Whether a metric of kafka_exporter names the topics whose leaders can be counted.
    pub fn names_topics(metric: &str) -> bool {
        metric.ends_with(LEADER)
    }

    /// Likewise for the consumer groups.
    pub fn names_groups(metric: &str) -> bool {
        metric.ends_with(GroupExporter::STANDARD.lag)
    }
}

fn select_members(names: &[String], matchers: &str) -> Option<String> {
    let only = QueryFilter { series: matchers, ..QueryFilter::default() };
    Source { names, only }.select_first("", |name| name.ends_with("kafka_broker_info"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn series(labels: &[(&str, &str)], samples: &[(i64, u64)]) -> Series {
        let labels = labels.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        let to_point = |&(secs, value): &(i64, u64)| Point {
            at: Micros::from_secs(secs),
            value: Number::count(value),
        };
        Series::new(labels.collect(), samples.iter().map(to_point).collect(), 0)
    }

    #[test]
    fn only_a_member_of_the_cluster_leads_zero_partitions() {
        let query = r#"count_values("broker", kafka_topic_partition_leader)"#;
        let snapshot =
            [series(&[("broker", "1")], &[(75, 2)]), series(&[("broker", "2")], &[(75, 2)])];
        let counts = PresentCounts::read_exporter(query, &snapshot).unwrap();
        // Broker 2 is down at 15 and idle at 30. The exporter is silent at 45.
        let response = [
            series(&[("broker", "1")], &[(0, 2), (15, 4), (30, 4), (60, 2)]),
            series(&[("broker", "2")], &[(0, 2), (60, 2)]),
            series(&[("id", "1"), ("address", "a:9092")], &[(0, 1), (15, 1), (30, 1), (60, 1)]),
            series(&[("id", "2"), ("address", "b:9092")], &[(0, 1), (30, 1), (60, 1)]),
        ];
        let history = counts.complete_exporter_history(&response, 15);
        let changes = counts.list_changes(&counts.distribution.counts().brokers[1], &history);
        let led: Vec<_> = changes.iter().map(|change| change.led).collect();
        assert_eq!(led, [Some(2), None, Some(0), None, Some(2), None]);
    }
}
