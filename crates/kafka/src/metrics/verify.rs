//! Decides whether the leader counts in a Prometheus response add up to the whole cluster.

use super::{LeadershipSeries, Origin, Roster, to_count};
use crate::context::CLUSTER;
use crate::roles::Role;
use crate::{
    Broker, ClusterFaults, Coverage, Distribution, KnownBrokers, Leadership, ReplicaHealth,
    Samples, Shortfall, Unavailability,
};
use evidence::time::Micros;
use std::collections::BTreeSet;

impl LeadershipSeries {
    /// The counts at one of [`Self::times`], checked for completeness.
    pub fn distribution(&self, at: Micros, known: &KnownBrokers) -> Distribution {
        check(&Roster::new(self, known), at)
    }

    /// The same for each of several times. All list the same brokers in the same order.
    pub fn distributions(&self, times: &[Micros], known: &KnownBrokers) -> Vec<Distribution> {
        let roster = Roster::new(self, known);
        times.iter().map(|at| check(&roster, *at)).collect()
    }

    /// The time closest to `at` at which the total is known.
    pub fn nearest_complete(&self, at: Micros, known: &KnownBrokers) -> Option<Micros> {
        let (roster, mut times) = (Roster::new(self, known), self.times());
        times.sort_by_key(|time| time.0.abs_diff(at.0));
        times.into_iter().find(|time| check(&roster, *time).totals().is_some())
    }
}

fn check(roster: &Roster<'_>, at: Micros) -> Distribution {
    let mut counts = roster.count_at(at);
    let check = Check { response: roster.response, roster, at };
    counts.no_leader = counts.no_leader.or(check.cluster_count(Role::Offline));
    match roster.response.origin {
        Origin::Exporter => check.verify_exporter(counts),
        Origin::ReplicaManager => roster.use_ids(check.verify_brokers(counts)),
    }
}

/// One response at one time.
struct Check<'a> {
    response: &'a LeadershipSeries,
    roster: &'a Roster<'a>,
    at: Micros,
}

impl Check<'_> {
    /// One scrape of the exporter describes every partition, so a broker that a whole response omits
    /// leads none.
    fn verify_exporter(&self, mut counts: Leadership) -> Distribution {
        let known = self.roster.known;
        let lists_members = known.ids().any(|id| known.was_there(id, self.at));
        let brokers = counts.brokers.iter_mut().filter(|_| !self.response.is_partial);
        let omitted = brokers.filter_map(|broker| broker.out.take().map(|_| broker.id.clone()));
        let departed = omitted.filter(|_| lists_members).collect();
        let differs = self.controller_total().is_some_and(|total| total != sum(&counts.brokers));
        let samples =
            Samples { age_secs: self.age_secs(CLUSTER), count: self.count(Role::Samples, CLUSTER) };
        let coverage = Coverage {
            samples: counts.brokers.iter().map(|broker| (broker.id.clone(), samples)).collect(),
            shortfall: self.find_defect().or(differs.then(|| self.explain_mismatch())),
            ..Coverage::default()
        };
        let replicas = self.replica_health(self.cluster_count(Role::UnderReplicated));
        Distribution { departed, ..Distribution::new(counts, coverage, replicas) }
    }

    fn verify_brokers(&self, mut counts: Leadership) -> Distribution {
        let brokers = &mut counts.brokers;
        for broker in brokers.iter_mut() {
            // The broker's last value bridges a failed scrape.
            broker.led = broker.led.or_else(|| self.count(Role::LastValue, &broker.id));
        }
        let total = self.controller_total();
        let shortfall = self.find_defect().or_else(|| match total {
            Some(total) => self.reconcile(brokers, total),
            None => self.check_without_controller(brokers),
        });
        if shortfall.is_some() {
            // Nothing confirms that the last values of failed scrapes still hold.
            brokers.iter_mut().filter(|broker| broker.out.is_some()).for_each(discard_sample);
        }
        let samples = |broker: &Broker| Samples {
            age_secs: broker.led.and(self.age_secs(&broker.id)),
            count: self
                .count(Role::Samples, &broker.id)
                .or_else(|| self.count(Role::Expected, &broker.id).map(|_| 0)),
        };
        let coverage = Coverage {
            reporting: Some(brokers.iter().filter(|broker| broker.out.is_none()).count()),
            samples: brokers.iter().map(|broker| (broker.id.clone(), samples(broker))).collect(),
            shortfall,
            ..Coverage::default()
        };
        let counted = brokers.iter().filter(|broker| broker.led.is_some());
        let under_replicated: Option<u64> =
            counted.map(|broker| self.count(Role::UnderReplicated, &broker.id)).sum();
        let faults = self.find_faults(brokers, under_replicated);
        let replicas = self.replica_health(under_replicated.filter(|_| shortfall.is_none()));
        Distribution { faults, ..Distribution::new(counts, coverage, replicas) }
    }

    fn find_faults(&self, brokers: &[Broker], under_replicated: Option<u64>) -> ClusterFaults {
        // A broker that is silent or filtered out may be the active controller, or the fenced one.
        let do_all_report =
            self.response.lists_all_brokers && brokers.iter().all(|broker| broker.out.is_none());
        let ids = brokers.iter().map(|broker| &broker.id);
        let damaged = ids.filter(|id| self.count(Role::OfflineDirectories, id).is_some());
        // A broker that was just retired is fenced too, but no partition misses it.
        let fenced = self.count(Role::Fenced, CLUSTER).filter(|_| under_replicated > Some(0));
        ClusterFaults {
            lacks_controller: do_all_report && self.count(Role::NoController, CLUSTER).is_some(),
            offline_directories: damaged.cloned().collect(),
            fenced: fenced.filter(|_| do_all_report).unwrap_or(0),
        }
    }

    /// Checks the sum against the controller. If the newest samples alone account for every
    /// partition, the older ones are obsolete.
    fn reconcile(&self, brokers: &mut [Broker], total: u64) -> Option<Shortfall> {
        if sum(brokers) == total {
            return None;
        }
        let times: Vec<Option<Micros>> =
            brokers.iter().map(|broker| self.sample_time(broker)).collect();
        let sum_since = |cutoff: Micros| {
            let recent = brokers.iter().zip(&times).filter(|(_, time)| **time >= Some(cutoff));
            recent.filter_map(|(broker, _)| broker.led).sum::<u64>()
        };
        let cutoffs = times.iter().flatten().copied();
        if let Some(cutoff) = cutoffs.filter(|cutoff| sum_since(*cutoff) == total).min() {
            let obsolete = brokers.iter_mut().zip(&times).filter(|(_, time)| **time < Some(cutoff));
            obsolete.for_each(|(broker, _)| discard_sample(broker));
            return None;
        }
        Some(if brokers.iter().any(|broker| broker.led.is_none()) {
            Shortfall::MissingBrokers
        } else if self.straddles_change(brokers) {
            Shortfall::LeadershipMoving
        } else {
            self.explain_mismatch()
        })
    }

    fn explain_mismatch(&self) -> Shortfall {
        if self.cluster_count(Role::Offline) > Some(0) {
            Shortfall::OfflinePartitions
        } else {
            Shortfall::ControllerMismatch
        }
    }

    fn check_without_controller(&self, brokers: &[Broker]) -> Option<Shortfall> {
        let has_members = self.response.lists_all_brokers
            || brokers.iter().any(|broker| self.roster.known.id(&broker.id).is_some());
        if brokers.iter().any(|broker| broker.led.is_none()) {
            Some(Shortfall::MissingBrokers)
        } else if !has_members {
            Some(Shortfall::UnknownBrokers)
        } else {
            self.straddles_change(brokers).then_some(Shortfall::LeadershipMoving)
        }
    }

    /// Whether some samples may be from before a change of leadership and others from after it.
    fn straddles_change(&self, brokers: &[Broker]) -> bool {
        let times = self.sample_times(brokers);
        let Some(oldest) = times.first() else { return self.is_outlier(sum(brokers)) };
        let role =
            if oldest.plus_secs(60) > self.at { Role::NetChange1m } else { Role::NetChange5m };
        times.len() > 1
            && self.response.context.get(role, CLUSTER, self.at).is_some_and(|change| change != 0.0)
    }

    /// For responses without sample times: whether both neighbouring points agree on another sum.
    fn is_outlier(&self, total: u64) -> bool {
        let sum_at = |at: &Micros| {
            self.roster.count_at(*at).brokers.iter().map(|broker| broker.led).sum::<Option<u64>>()
        };
        let before = self.response.times.range(..self.at).next_back().and_then(sum_at);
        let after = self.response.times.range(self.at..).nth(1).and_then(sum_at);
        before == after && before.is_some_and(|other| other != total)
    }

    fn find_defect(&self) -> Option<Shortfall> {
        let has_conflicts = self.response.duplicate_times.contains(&self.at)
            || self.count(Role::Conflicts, CLUSTER) > Some(0);
        has_conflicts
            .then_some(Shortfall::ConflictingSeries)
            .or(self.response.is_partial.then_some(Shortfall::PartialResponse))
    }

    /// Partitions that have a leader, according to the controller. With ZooKeeper, standby
    /// controllers report zero partitions.
    fn controller_total(&self) -> Option<u64> {
        let partitions = self.cluster_count(Role::Partitions).filter(|count| *count > 0)?;
        Some(partitions.saturating_sub(self.cluster_count(Role::Offline).unwrap_or(0)))
    }

    fn replica_health(&self, under_replicated: Option<u64>) -> ReplicaHealth {
        ReplicaHealth {
            under_replicated,
            non_preferred: self.cluster_count(Role::NonPreferred),
            most_preferred: None,
        }
    }

    /// A cluster-wide count. It does not apply to a selection of topics, nor when only standby
    /// controllers answered.
    fn cluster_count(&self, role: Role) -> Option<u64> {
        self.count(role, CLUSTER).filter(|_| {
            !self.response.omits_topics && self.count(Role::Partitions, CLUSTER) != Some(0)
        })
    }

    fn count(&self, role: Role, broker: &str) -> Option<u64> {
        to_count(self.response.context.get(role, broker, self.at)?)
    }

    fn sample_time(&self, broker: &Broker) -> Option<Micros> {
        self.response.context.sample_time(&broker.id, self.at)
    }

    fn sample_times(&self, brokers: &[Broker]) -> BTreeSet<Micros> {
        brokers.iter().filter_map(|broker| self.sample_time(broker)).collect()
    }

    fn age_secs(&self, broker: &str) -> Option<u64> {
        Some(
            self.response
                .context
                .sample_time(broker, self.at)?
                .0
                .abs_diff(self.at.0)
                .div_ceil(1_000_000),
        )
    }
}

fn sum(brokers: &[Broker]) -> u64 {
    brokers.iter().filter_map(|broker| broker.led).sum()
}

fn discard_sample(broker: &mut Broker) {
    (broker.led, broker.out) = (None, Some(Unavailability::DidNotReport));
}

#[cfg(test)]
mod tests;
