//! Queries and reads the leaders of the partitions that consumer groups read.

use evidence::reading::Series;
use evidence::telemetry::spellings::GroupExporter;
use evidence::time::Micros;
use file_readers::files::readers::groups::PartitionOffset;
use kafka::{Broker, KnownBrokers, Leadership};
use std::collections::{BTreeMap, BTreeSet};

const LEADER_METRIC: &str = "kafka_topic_partition_leader";
const BROKER_METRIC: &str = "kafka_broker_info";
/// The value of the label `kind`, which tells the series of a snapshot apart.
const KIND: &str = "leader";

/// The further operands of a snapshot of kafka_exporter. `select` writes the selector of a metric that
/// the source has.
///
/// They are joined with the groups of the same exporter, because another cluster may have the same
/// topics and broker IDs. The maximum merges redundant exporters, and drops their labels.
pub(super) fn write_operands(select: impl Fn(&str) -> Option<String>) -> Vec<String> {
    let GroupExporter { lag, members, .. } = GroupExporter::STANDARD;
    let Some((leaders, lag)) = select(LEADER_METRIC).zip(select(lag)) else { return Vec::new() };
    let read = format!("{leaders} and on (job, instance, topic, partition) {lag}");
    let mut operands = vec![format!(
        r#"label_replace(max by (topic, partition) ({read}), "kind", "{KIND}", "", "")"#
    )];
    if let Some((brokers, members)) = select(BROKER_METRIC).zip(select(members)) {
        operands.push(format!("max by (id, address) ({brokers} and on (job, instance) {members})"));
    }
    operands
}

/// The leader of each partition at one time. Empty if the evidence does not say.
#[derive(Clone, Default)]
pub(super) struct Leaders {
    /// The broker's ID, by topic and partition.
    ids: BTreeMap<String, BTreeMap<u32, u32>>,
    /// What Leadership calls each broker.
    names: BTreeMap<u32, String>,
}

impl Leaders {
    pub fn read(series: &[Series], at: Micros) -> Self {
        let mut ids: BTreeMap<String, BTreeMap<u32, u32>> = BTreeMap::new();
        for one in series.iter().filter(|one| one.label("kind") == Some(KIND)) {
            let number = one.label("partition").and_then(|number| number.parse().ok());
            let point = one.points.iter().find(|point| point.at == at);
            // A partition without a leader has -1, which is no ID.
            let leader = point.and_then(|point| point.value.text().parse().ok());
            if let (Some(topic), Some(number), Some(leader)) = (one.label("topic"), number, leader)
            {
                ids.entry(topic.to_owned()).or_default().insert(number, leader);
            }
        }
        let leaders = ids.values().flat_map(BTreeMap::values).copied().collect();
        Self { names: name_brokers(leaders, &KnownBrokers::read(series)), ids }
    }

    pub fn find_name(&self, partition: &PartitionOffset) -> Option<&str> {
        let id = self.ids.get(&partition.topic)?.get(&partition.partition)?;
        self.names.get(id).map(String::as_str)
    }
}

/// A name depends on whether any other broker of the cluster has the same host.
fn name_brokers(mut ids: BTreeSet<u32>, known: &KnownBrokers) -> BTreeMap<u32, String> {
    ids.extend(known.ids().filter_map(|id| id.parse::<u32>().ok()));
    let brokers = ids.iter().map(|id| Broker { id: id.to_string(), ..Broker::default() }).collect();
    let brokers = Leadership { brokers, ..Leadership::default() }.named(known).brokers;
    ids.into_iter().zip(&brokers).map(|(id, broker)| (id, broker.label(&brokers))).collect()
}
