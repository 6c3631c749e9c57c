//! The metrics of kafka_exporter: brokers, leaders and replicas of partitions, offsets and groups.

use std::ops::Range;

use crate::data::cluster::{BROKERS, REPLICAS};
use crate::data::metrics::catalog::{Catalog, gauge};
use crate::data::metrics::model::{Assignment, DrillModel, Group, Model, Placed, Role, Target};
use crate::data::noise::mix;
use crate::store::Metadata;

pub(crate) const BROKER_INFO: Metadata =
    gauge("kafka_broker_info", "Maps a broker id to its address.");
pub(crate) const LEADER: Metadata =
    gauge("kafka_topic_partition_leader", "Broker id of the leader of a partition.");
pub const MEMBERS: Metadata = gauge("kafka_consumergroup_members", "Members of a consumer group.");
pub const LAG: Metadata =
    gauge("kafka_consumergroup_lag", "Messages that a group has not read yet.");
const BROKER_COUNT: Metadata = gauge("kafka_brokers", "Brokers in the cluster.");
const REPLICA_COUNT: Metadata = gauge("kafka_topic_partition_replicas", "Replicas of a partition.");
const IN_SYNC: Metadata =
    gauge("kafka_topic_partition_in_sync_replica", "Replicas of a partition that are in sync.");
const END_OFFSET: Metadata =
    gauge("kafka_topic_partition_current_offset", "The offset of a partition's next message.");
const COMMITTED_OFFSET: Metadata =
    gauge("kafka_consumergroup_current_offset", "The offset that a group has committed.");

const EXPORTER: Target = Target::KafkaExporter(None);

pub fn add<M: Model>(catalog: &mut Catalog<M>) {
    for broker in &BROKERS {
        let (address, id) = (format!("{}:9093", broker.pod), broker.id.to_string());
        let labels = [("address", address.as_str()), ("id", &id)];
        catalog.add(&BROKER_INFO, Target::KafkaExporter(Some(broker)), &labels, |_, _| 1.0);
    }
    for group in M::list_groups() {
        let (life, labels) = (find_life(&catalog.model, group), [("consumergroup", group.name)]);
        catalog.add_during(life, &MEMBERS, EXPORTER, &labels, |model, at| match group.role {
            Role::Replicator(index) => model.count_replicator_members(index, at),
            Role::Downstream { members, .. } => members,
        });
    }
    let partitions = catalog.model.list_partitions();
    add_per_partition(catalog, &partitions, &LEADER, |model, placement, at| {
        f64::from(model.find_leader(placement, at))
    });
    add_per_assignment(catalog, &partitions, &LAG, M::count_lag);
}

/// The report of September gives neither replicas nor offsets, so only a drill has them.
pub(crate) fn add_replicas_and_offsets(catalog: &mut Catalog<DrillModel>) {
    catalog.add(&BROKER_COUNT, EXPORTER, &[], |model, at| {
        BROKERS.len() as f64 - model.count_missing_brokers(at)
    });
    let partitions = catalog.model.list_partitions();
    add_per_partition(catalog, &partitions, &REPLICA_COUNT, |_, _, _| f64::from(REPLICAS));
    add_per_partition(catalog, &partitions, &IN_SYNC, DrillModel::count_in_sync);
    add_per_partition(catalog, &partitions, &END_OFFSET, DrillModel::find_end_offset);
    add_per_assignment(catalog, &partitions, &COMMITTED_OFFSET, DrillModel::find_committed_offset);
}

fn add_per_partition<M: Model>(
    catalog: &mut Catalog<M>,
    partitions: &[Placed<M::Placement>],
    metric: &Metadata,
    curve: impl Fn(&M, M::Placement, i64) -> f64 + Copy + Send + Sync + 'static,
) {
    for &Placed { ref partition, placement, .. } in partitions {
        let number = partition.number.to_string();
        let labels = [("partition", number.as_str()), ("topic", &partition.topic)];
        catalog.add_during(
            partition.since..i64::MAX,
            metric,
            EXPORTER,
            &labels,
            move |model, at| curve(model, placement, at),
        );
    }
}

fn add_per_assignment<M: Model>(
    catalog: &mut Catalog<M>,
    partitions: &[Placed<M::Placement>],
    metric: &Metadata,
    curve: impl Fn(&M, Assignment<M::Placement>, i64) -> f64 + Copy + Send + Sync + 'static,
) {
    for group in M::list_groups() {
        let Range { start, end } = find_life(&catalog.model, group);
        for placed in partitions.iter().filter(|placed| placed.is_read_by(group)) {
            let partition = &placed.partition;
            let names = group.name.bytes().chain(partition.topic.bytes());
            let noise_key =
                names.fold(partition.number.into(), |key, byte| mix(key) ^ u64::from(byte));
            let assignment = Assignment { group, placement: placed.placement, noise_key };
            let number = partition.number.to_string();
            let labels = [
                ("consumergroup", group.name),
                ("partition", &number),
                ("topic", &partition.topic),
            ];
            let life = start.max(partition.since)..end;
            catalog.add_during(life, metric, EXPORTER, &labels, move |model, at| {
                curve(model, assignment, at)
            });
        }
    }
}

/// A group that has lost its members keeps its offsets, and so its series.
fn find_life(model: &impl Model, group: &Group) -> Range<i64> {
    match group.role {
        Role::Replicator(_) => model.job_started_at()..i64::MAX,
        Role::Downstream { .. } => i64::MIN..i64::MAX,
    }
}
