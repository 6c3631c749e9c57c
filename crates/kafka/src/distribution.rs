//! Leader counts with their coverage. Anything relative to the whole cluster is reachable only
//! through [`Totals`].

use super::brokers::is_same_broker;
use super::isr_gaps::IsrGap;
use super::ranking::rank;
use super::{
    Broker, ClusterFaults, Coverage, KnownBrokers, Leadership, Ranking, Shortfall, Signal,
    Unavailability,
};
use evidence::values::number::Number;
use std::cmp::Reverse;

/// The multiple of an even share from which leadership counts as skewed.
const SKEWED_RATIO: f64 = 1.3;

/// How partition leadership is spread over the brokers at one time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Distribution {
    pub(super) counts: Leadership,
    pub(super) coverage: Coverage,
    pub(super) replicas: ReplicaHealth,
    /// Ids of brokers that have left the cluster's metadata.
    pub(super) departed: Vec<String>,
    pub(super) faults: ClusterFaults,
    /// Empty unless the counts come from a partial listing.
    pub(super) isr_gaps: Vec<IsrGap>,
}

/// The state of the replicas. A field is `None` if the evidence does not tell.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReplicaHealth {
    /// Partitions with fewer in-sync replicas than replicas.
    pub under_replicated: Option<u64>,
    /// Partitions not led by their first replica.
    pub non_preferred: Option<u64>,
    /// The largest leader count if every partition were on its preferred leader.
    pub most_preferred: Option<u64>,
}

/// What would even out skewed leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// The assignment is even, so a preferred leader election suffices.
    Election,
    /// Enough partitions are off their preferred leader to explain the skew, but the assignment is
    /// unknown.
    PossiblyElection,
    /// The skew would survive an election.
    Reassignment,
}

/// A broker for which two sources give different counts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// Its display name.
    pub broker: String,
    /// The count of the first source.
    pub ours: u64,
    /// The count of the second source.
    pub theirs: u64,
}

impl Distribution {
    /// Without a shortfall every partition is accounted for, so a broker without a count leads
    /// none.
    pub(crate) fn new(mut counts: Leadership, coverage: Coverage, replicas: ReplicaHealth) -> Self {
        if coverage.shortfall.is_none() {
            for broker in &mut counts.brokers {
                broker.led.get_or_insert(0);
            }
        }
        let coverage = Coverage { expected: counts.brokers.len(), ..coverage };
        let (departed, faults, isr_gaps) = Default::default();
        Self { counts, coverage, replicas, departed, faults, isr_gaps }
    }

    /// Wraps counts that list every broker. The total is known if each has a count or is known to
    /// lead nothing.
    pub fn from_counts(counts: Leadership) -> Self {
        let is_missing = |broker: &Broker| broker.led.is_none() && broker.in_sync.is_none();
        let shortfall = counts.brokers.iter().any(is_missing).then_some(Shortfall::MissingBrokers);
        Self::new(counts, Coverage { shortfall, ..Coverage::default() }, ReplicaHealth::default())
    }

    /// The count of each broker, valid whether or not the total is known.
    pub fn counts(&self) -> &Leadership {
        &self.counts
    }

    /// The brokers and samples behind the counts.
    pub fn coverage(&self) -> &Coverage {
        &self.coverage
    }

    /// Under-replicated and non-preferred partitions.
    pub fn replicas(&self) -> ReplicaHealth {
        self.replicas
    }

    /// The brokers that seem to be down. One that still leads partitions has only missed a scrape.
    pub fn list_missing(&self) -> Vec<&Broker> {
        self.counts.brokers.iter().filter(|broker| self.is_missing(broker)).collect()
    }

    pub(super) fn is_missing(&self, broker: &Broker) -> bool {
        let is_out = broker.out.is_some_and(|out| out != Unavailability::BeingAdded);
        broker.led.is_none_or(|led| led == 0) && (is_out || self.departed.contains(&broker.id))
    }

    /// The name of one of its brokers on every screen.
    pub fn label(&self, broker: &Broker) -> String {
        broker.label(&self.counts.brokers)
    }

    /// `None` if the total is unknown; [`Coverage::shortfall`] says why.
    pub fn totals(&self) -> Option<Totals<'_>> {
        (self.coverage.shortfall.is_none() && !self.counts.brokers.is_empty())
            .then_some(Totals(self))
    }

    /// Compares two sources; `None` if they agree. The list is empty if they disagree but their
    /// brokers cannot be matched by name.
    pub fn find_differences(&self, other: &Self, known: &KnownBrokers) -> Option<Vec<Difference>> {
        let pair = |broker: &Broker| {
            let theirs = other
                .counts
                .brokers
                .iter()
                .find(|other| is_same_broker(&broker.id, &other.id, known))?;
            Some(Difference { broker: broker.short_name(), ours: broker.led?, theirs: theirs.led? })
        };
        let mut pairs: Vec<Difference> = self.counts.brokers.iter().filter_map(pair).collect();
        if pairs.is_empty() {
            let sorted = |totals: Totals<'_>| {
                totals
                    .by_load()
                    .iter()
                    .map(|(_, led)| *led)
                    .filter(|led| *led > 0)
                    .collect::<Vec<_>>()
            };
            return (sorted(self.totals()?) != sorted(other.totals()?)).then_some(pairs);
        }
        pairs.retain(|pair| pair.ours != pair.theirs);
        (!pairs.is_empty()).then_some(pairs)
    }
}

/// A [`Distribution`] whose total is known.
#[derive(Clone, Copy, Debug)]
pub struct Totals<'a>(pub(super) &'a Distribution);

impl<'a> Totals<'a> {
    /// Partitions that have a leader.
    pub fn led(self) -> u64 {
        self.0.counts.brokers.iter().filter_map(|broker| broker.led).fold(0, u64::saturating_add)
    }

    /// The mean of the brokers that report.
    pub fn even_share(self) -> f64 {
        self.led() as f64 / self.count_reporting().max(1) as f64
    }

    /// The brokers that are left to lead the partitions.
    pub(super) fn count_reporting(self) -> usize {
        self.0.counts.brokers.len() - self.0.list_missing().len()
    }

    /// Partitions per broker if all expected brokers, including missing ones, led the same number.
    pub fn restored_share(self) -> f64 {
        self.led() as f64 / self.0.counts.brokers.len() as f64
    }

    /// `led` as a multiple of [`Self::even_share`]; `None` if no partition has a leader.
    pub fn ratio(self, led: u64) -> Option<f64> {
        (self.led() > 0).then(|| led as f64 / self.even_share())
    }

    /// The brokers with their counts, largest first.
    pub fn by_load(self) -> Vec<(&'a Broker, u64)> {
        let mut brokers: Vec<_> =
            self.0.counts.brokers.iter().filter_map(|broker| Some((broker, broker.led?))).collect();
        brokers.sort_by_key(|(_, led)| Reverse(*led));
        brokers
    }

    /// Compares the order by partitions led with the order by a signal.
    pub fn rank(
        self,
        signal: &Signal,
        values: &[(String, Number)],
        known: &KnownBrokers,
    ) -> Ranking {
        rank(&self.0.counts, signal, values, known)
    }

    /// `None` if leadership is not skewed, or nothing is known of preferred leaders.
    pub fn remedy(self) -> Option<Remedy> {
        let most =
            self.by_load().first().map(|(_, led)| *led).filter(|led| self.is_skewed(*led))?;
        let (after_election, remedy) = match self.0.replicas.most_preferred {
            Some(exact) => (exact, Remedy::Election),
            None => (most.saturating_sub(self.0.replicas.non_preferred?), Remedy::PossiblyElection),
        };
        Some(if self.is_skewed(after_election) { Remedy::Reassignment } else { remedy })
    }

    /// Whether leading `led` partitions is clearly more than an even share. Four partitions on
    /// three brokers are as even as they can be, whatever the ratio. Offline partitions count
    /// towards the share, since losing them gives the other brokers no more to lead.
    pub fn is_skewed(self, led: u64) -> bool {
        let partitions = self.led().saturating_add(self.0.counts.no_leader.unwrap_or(0));
        let share = partitions as f64 / self.0.counts.brokers.len() as f64;
        partitions > 0 && led as f64 > share.ceil() && led as f64 / share >= SKEWED_RATIO
    }
}
