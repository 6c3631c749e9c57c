//! Leader counts per broker, as a source reports them.

use super::brokers::{by_name, called, is_host, same};
use super::{KnownBrokers, Partition};
use std::collections::{BTreeMap, BTreeSet};

/// Unchecked leader counts. [`Distribution`](super::Distribution) adds their coverage.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Leadership {
    /// Every broker that could lead, in the order of names.
    pub brokers: Vec<Broker>,
    /// Partitions that nobody leads, in no broker's count; none where the source can't tell.
    pub no_leader: Option<u64>,
    /// Whether the source names only brokers that lead something, so that others may be missing here.
    pub only_leaders: bool,
}

/// A broker's share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Broker {
    /// What the source calls it: an id, a pod, an instance.
    pub id: String,
    /// Its host, where that is known besides.
    pub host: Option<String>,
    /// Partitions that it leads; `None` if unknown.
    pub led: Option<u64>,
    /// Why it is unavailable, if it is.
    pub out: Option<Out>,
    /// Partitions of which it holds a replica, leading or following; none where the source does not say.
    pub replicas: Option<u64>,
    /// Those of them in which it is in sync.
    pub in_sync: Option<u64>,
    /// Its rack or node, where that is known.
    pub group: Option<String>,
}

/// Why a broker is unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Out {
    /// It holds replicas and is in sync in none that has a leader: it is down or cut off.
    InSyncNowhere,
    /// A reassignment is still adding all of its replicas.
    BeingAdded,
    /// The source has it at other times, and not at this one.
    DidNotReport,
}

impl Out {
    /// The phrase for it.
    pub fn words(self) -> &'static str {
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

    /// Partitions that it holds and does not lead; none while it is out: it follows nobody.
    pub fn following(&self) -> Option<u64> {
        self.out.is_none().then_some(self.replicas?.saturating_sub(self.led?))
    }

    /// Whether another source's id, pod or instance refers to this broker.
    pub fn has_name(&self, name: &str, known: &KnownBrokers) -> bool {
        same(&self.id, name, known)
    }

    /// Its name in a sentence.
    pub fn called(&self) -> String {
        called(&self.short_name())
    }

    /// Its name, with its state if it is unavailable.
    pub fn name(&self) -> String {
        self.out.map_or_else(|| self.short_name(), |out| format!("{} ({})", self.short_name(), out.words()))
    }
}

impl Leadership {
    /// Adds racks and hosts. A host that several brokers share identifies none of them and is omitted.
    pub fn named(mut self, known: &KnownBrokers) -> Self {
        for broker in &mut self.brokers {
            broker.host = known.host(&broker.id).filter(|host| known.id(host).is_some()).map(str::to_owned);
            broker.group = broker.group.take().or_else(|| known.rack(&broker.id).map(str::to_owned));
        }
        self
    }

    /// Gives brokers their hosts, and adds those that the cluster is known to have had: one without a number leads nothing if `is_idle`
    /// says so, any other did not report.
    pub fn among(mut self, known: &KnownBrokers, is_idle: impl Fn(&str) -> bool) -> Self {
        let has = |brokers: &[Broker], id: &str| brokers.iter().any(|broker| same(&broker.id, id, known));
        // If no name joins the two, these are the same brokers under other names.
        if self.brokers.is_empty() || known.ids().any(|id| has(&self.brokers, id)) {
            for id in known.ids() {
                if !has(&self.brokers, id) {
                    self.brokers.push(Broker { id: id.to_owned(), led: is_idle(id).then_some(0), ..Broker::default() });
                }
            }
        }
        for broker in self.brokers.iter_mut().filter(|broker| broker.led.is_none() && broker.out.is_none()) {
            broker.out = Some(Out::DidNotReport);
        }
        self.brokers.sort_by(|left, right| by_name(&left.id, &right.id));
        self.named(known)
    }

    /// Puts brokers into groups that a person names: `rack 1: a, b; rack 2: c`. A broker is named by its id, its host, or the host's first
    /// label. A name that fits no broker is given back.
    pub fn grouped(mut self, text: &str) -> (Self, Vec<String>) {
        let mut unmatched = Vec::new();
        for group in text.split(';').filter(|group| !group.trim().is_empty()) {
            let Some((group, names)) = group.split_once(':') else {
                unmatched.push(group.trim().to_owned());
                continue;
            };
            for name in names.split([',', ' ']).map(str::trim).filter(|name| !name.is_empty()) {
                let is = |broker: &&mut Broker| broker.id == name || broker.host.as_deref().is_some_and(|host| is_host(host, name));
                match self.brokers.iter_mut().find(is) {
                    Some(broker) => broker.group = Some(group.trim().to_owned()),
                    None => unmatched.push(name.to_owned()),
                }
            }
        }
        (self, unmatched)
    }
}

/// Counts partitions per broker.
pub fn leadership(partitions: &[Partition]) -> Leadership {
    #[derive(Default)]
    struct Held {
        led: u64,
        replicas: u64,
        adding: u64,
        in_sync: u64,
    }
    let mut brokers: BTreeMap<u64, Held> = BTreeMap::new();
    let mut count = |ids: &[String], add: fn(&mut Held)| {
        for number in ids.iter().filter_map(|id| id.parse().ok()) {
            add(brokers.entry(number).or_default());
        }
    };
    for partition in partitions {
        count(&partition.replicas, |held| held.replicas += 1);
        count(&partition.adding, |held| held.adding += 1);
        if let Some(leader) = &partition.leader {
            count(std::slice::from_ref(leader), |held| held.led += 1);
            // Of a partition without a leader Kafka still lists the last replica that was in sync, though its broker is down.
            count(&partition.in_sync, |held| held.in_sync += 1);
        }
    }
    let broker = |(id, held): (u64, Held)| {
        let is_out = held.replicas > 0 && held.led == 0 && held.in_sync == 0;
        let out = is_out.then_some(if held.adding == held.replicas { Out::BeingAdded } else { Out::InSyncNowhere });
        Broker {
            id: id.to_string(),
            led: out.is_none().then_some(held.led),
            out,
            replicas: Some(held.replicas),
            in_sync: Some(held.in_sync),
            ..Broker::default()
        }
    };
    let leaderless = partitions.iter().filter(|partition| partition.leader.is_none()).count();
    Leadership { brokers: brokers.into_iter().map(broker).collect(), no_leader: u64::try_from(leaderless).ok(), only_leaders: false }
}

/// A broker's share at two times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// Its name.
    pub broker: String,
    /// What it led at the first.
    pub before: Option<u64>,
    /// What it led at the second.
    pub after: Option<u64>,
}

/// What each broker led at two times.
pub fn steps(before: &Leadership, after: &Leadership) -> Vec<Step> {
    let led = |of: &Leadership, id: &str| of.brokers.iter().find(|broker| broker.id == id).and_then(|broker| broker.led);
    let mut brokers: Vec<&Broker> = before.brokers.iter().collect();
    brokers.extend(after.brokers.iter().filter(|broker| !before.brokers.iter().any(|other| other.id == broker.id)));
    brokers.sort_by(|left, right| by_name(&left.id, &right.id));
    let step = |broker: &&Broker| Step { broker: broker.short_name(), before: led(before, &broker.id), after: led(after, &broker.id) };
    brokers.iter().map(step).collect()
}

/// A partition that has another leader at the second of two times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Move<'a> {
    /// The topic.
    pub topic: &'a str,
    /// Its number within the topic.
    pub partition: u32,
    /// Who led it; none for nobody.
    pub from: Option<&'a str>,
    /// Who leads it now; none for nobody.
    pub to: Option<&'a str>,
}

/// The partitions whose leader changed between two readings, in order. A topic that only one of them has is left out: it may have been
/// created, deleted or not asked for.
pub fn moved<'a>(before: &'a [Partition], after: &'a [Partition]) -> Vec<Move<'a>> {
    let (first, second) = (leaders(before, after), leaders(after, before));
    let moved = first.iter().filter_map(|(key, from)| {
        let to = second.get(key)?;
        (from != to).then_some(Move { topic: key.0, partition: key.1, from: *from, to: *to })
    });
    moved.collect()
}

/// Who leads each partition of a reading, none for nobody.
fn leaders<'a>(reading: &'a [Partition], other: &'a [Partition]) -> BTreeMap<(&'a str, u32), Option<&'a str>> {
    let key = |partition: &'a Partition| (partition.topic.as_str(), partition.partition);
    let mut leaders: BTreeMap<_, _> = reading.iter().map(|partition| (key(partition), partition.leader.as_deref())).collect();
    // Metrics know no replicas, and leave out a partition without a leader while the rest of its topic stays.
    if reading.iter().all(|partition| partition.replicas.is_empty()) {
        let topics: BTreeSet<&str> = reading.iter().map(|partition| partition.topic.as_str()).collect();
        for partition in other.iter().filter(|partition| topics.contains(partition.topic.as_str())) {
            leaders.entry(key(partition)).or_insert(None);
        }
    }
    leaders
}
