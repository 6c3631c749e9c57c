//! Leader counts per broker, as a source reports them.

use super::brokers::{called, compare_names, is_same_broker};
use super::{KnownBrokers, Partition};
use std::collections::{BTreeMap, BTreeSet};

/// Unchecked leader counts. [`Distribution`](super::Distribution) adds their coverage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Leadership {
    /// Every broker that could lead, in the order of names.
    pub brokers: Vec<Broker>,
    /// Leaderless partitions, which are in no broker's count; `None` if unknown.
    pub no_leader: Option<u64>,
    /// Whether the source names only brokers that lead something, so that others may be missing
    /// here.
    pub only_leaders: bool,
}

/// One broker's partition counts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Broker {
    /// Its ID, pod or instance in the source.
    pub id: String,
    pub host: Option<String>,
    /// Partitions that it leads; `None` if unknown.
    pub led: Option<u64>,
    /// Why it is unavailable, if it is.
    pub out: Option<Unavailability>,
    /// Replicas held as leader or follower; `None` if unknown.
    pub replicas: Option<u64>,
    /// How many of its replicas are in sync.
    pub in_sync: Option<u64>,
    /// Its rack or node, where that is known.
    pub group: Option<String>,
}

/// Why a broker is unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unavailability {
    /// It holds replicas but is in the ISR of no online partition, so it is down or unreachable.
    InSyncNowhere,
    /// A reassignment is still adding all of its replicas.
    BeingAdded,
    /// It has samples at other times only.
    DidNotReport,
}

impl Unavailability {
    pub fn label(self) -> &'static str {
        match self {
            Self::InSyncNowhere => "not in any ISR",
            Self::BeingAdded => "replicas still being added",
            Self::DidNotReport => "did not report",
        }
    }
}

impl Broker {
    /// Its host and id, or what the source calls it.
    pub fn short_name(&self) -> String {
        self.host.as_ref().map_or_else(|| self.id.clone(), |host| format!("{host}, id {}", self.id))
    }

    /// Partitions that it follows; `None` while it is unavailable.
    pub fn following(&self) -> Option<u64> {
        self.out.is_none().then_some(self.replicas?.saturating_sub(self.led?))
    }

    /// Whether another source's id, pod or instance refers to this broker.
    pub fn has_name(&self, name: &str, known: &KnownBrokers) -> bool {
        is_same_broker(&self.id, name, known)
    }

    /// Its name on every screen: its host without the domain and port, unless that is an IP address
    /// or also the host of another of `all`.
    pub fn label(&self, all: &[Self]) -> String {
        let name = self.short_host();
        let is_unique = all.iter().filter(|other| other.short_host() == name).count() == 1;
        if is_unique && name.starts_with(char::is_alphabetic) {
            name.to_owned()
        } else {
            self.called()
        }
    }

    /// Whether [`Self::label`] gives this text.
    pub fn has_label(&self, label: &str, all: &[Self]) -> bool {
        // Either form of a label contains the host, which spares most brokers a search of `all`.
        label.contains(self.short_host()) && self.label(all) == label
    }

    fn short_host(&self) -> &str {
        self.host.as_ref().unwrap_or(&self.id).split(['.', ':']).next().unwrap_or_default()
    }

    /// Its full name in a sentence.
    pub fn called(&self) -> String {
        called(&self.short_name())
    }

    /// Its name, with its state if it is unavailable.
    pub fn name(&self) -> String {
        self.out.map_or_else(
            || self.short_name(),
            |out| format!("{} ({})", self.short_name(), out.label()),
        )
    }
}

impl Leadership {
    /// Adds racks and hosts. A host that several brokers share identifies none of them and is
    /// omitted.
    pub fn named(mut self, known: &KnownBrokers) -> Self {
        for broker in &mut self.brokers {
            broker.host =
                known.host(&broker.id).filter(|host| known.id(host).is_some()).map(str::to_owned);
            broker.group =
                broker.group.take().or_else(|| known.rack(&broker.id).map(str::to_owned));
        }
        self
    }
}

/// Counts partitions per broker.
pub fn leadership(partitions: &[Partition]) -> Leadership {
    #[derive(Default)]
    struct PartitionCounts {
        led: u64,
        replicas: u64,
        adding: u64,
        in_sync: u64,
    }
    let mut brokers: BTreeMap<u64, PartitionCounts> = BTreeMap::new();
    let mut count = |ids: &[String], add: fn(&mut PartitionCounts)| {
        for number in ids.iter().filter_map(|id| id.parse().ok()) {
            add(brokers.entry(number).or_default());
        }
    };
    for partition in partitions {
        count(&partition.replicas, |counts| counts.replicas += 1);
        count(&partition.adding, |counts| counts.adding += 1);
        if let Some(leader) = &partition.leader {
            count(std::slice::from_ref(leader), |counts| counts.led += 1);
            // Kafka keeps the last in-sync replica of a leaderless partition in the ISR, even if
            // its broker is down.
            count(&partition.in_sync, |counts| counts.in_sync += 1);
        }
    }
    let broker = |(id, counts): (u64, PartitionCounts)| {
        let is_out = counts.replicas > 0 && counts.led == 0 && counts.in_sync == 0;
        let out = is_out.then_some(if counts.adding == counts.replicas {
            Unavailability::BeingAdded
        } else {
            Unavailability::InSyncNowhere
        });
        Broker {
            id: id.to_string(),
            led: out.is_none().then_some(counts.led),
            out,
            replicas: Some(counts.replicas),
            in_sync: Some(counts.in_sync),
            ..Broker::default()
        }
    };
    let leaderless = partitions.iter().filter(|partition| partition.leader.is_none()).count();
    Leadership {
        brokers: brokers.into_iter().map(broker).collect(),
        no_leader: u64::try_from(leaderless).ok(),
        only_leaders: false,
    }
}

/// A broker's leader count at two times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub broker: String,
    pub before: Option<u64>,
    pub after: Option<u64>,
}

/// Pairs each broker's leader counts at two times.
pub fn steps(before: &Leadership, after: &Leadership) -> Vec<Step> {
    let led = |snapshot: &Leadership, id: &str| {
        snapshot.brokers.iter().find(|broker| broker.id == id).and_then(|broker| broker.led)
    };
    let mut brokers: Vec<&Broker> = before.brokers.iter().collect();
    brokers.extend(
        after
            .brokers
            .iter()
            .filter(|broker| !before.brokers.iter().any(|other| other.id == broker.id)),
    );
    brokers.sort_by(|left, right| compare_names(&left.id, &right.id));
    let step = |broker: &&Broker| Step {
        broker: broker.short_name(),
        before: led(before, &broker.id),
        after: led(after, &broker.id),
    };
    brokers.iter().map(step).collect()
}

/// A change of a partition's leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move<'a> {
    pub topic: &'a str,
    pub partition: u32,
    /// The previous leader; `None` if leaderless.
    pub from: Option<&'a str>,
    /// The new leader; `None` if leaderless.
    pub to: Option<&'a str>,
}

/// The partitions whose leader changed between two readings, in order. A topic that only one of
/// them has is left out: it may have been created, deleted or not asked for.
pub fn moved<'a>(before: &'a [Partition], after: &'a [Partition]) -> Vec<Move<'a>> {
    let (first, second) = (index_leaders(before, after), index_leaders(after, before));
    let moved = first.iter().filter_map(|(key, from)| {
        let to = second.get(key)?;
        (from != to).then_some(Move { topic: key.0, partition: key.1, from: *from, to: *to })
    });
    moved.collect()
}

/// Maps each partition to its leader, if any.
fn index_leaders<'a>(
    reading: &'a [Partition],
    other: &'a [Partition],
) -> BTreeMap<(&'a str, u32), Option<&'a str>> {
    let key = |partition: &'a Partition| (partition.topic.as_str(), partition.partition);
    let mut leaders: BTreeMap<_, _> =
        reading.iter().map(|partition| (key(partition), partition.leader.as_deref())).collect();
    // Metrics carry no replicas, and omit a leaderless partition while reporting the rest of its
    // topic.
    if reading.iter().all(|partition| partition.replicas.is_empty()) {
        let topics: BTreeSet<&str> =
            reading.iter().map(|partition| partition.topic.as_str()).collect();
        for partition in other.iter().filter(|partition| topics.contains(partition.topic.as_str()))
        {
            leaders.entry(key(partition)).or_insert(None);
        }
    }
    leaders
}
