//! The brokers of a response. They are the same at all its times, so their names are resolved once.

use super::{LeadershipSeries, NO_LEADER, Origin};
use crate::brokers::compare_names;
use crate::{Broker, Distribution, KnownBrokers, Leadership, Unavailability};
use evidence::time::Micros;
use std::collections::BTreeSet;

pub(super) struct Roster<'a> {
    pub response: &'a LeadershipSeries,
    pub known: &'a KnownBrokers,
    /// Without counts, under the names that the response uses and in their order.
    brokers: Vec<Broker>,
    /// The ID that takes the place of each of those names, if one does.
    ids: Vec<Option<&'a str>>,
}

impl<'a> Roster<'a> {
    pub fn new(response: &'a LeadershipSeries, known: &'a KnownBrokers) -> Self {
        // Prefer addresses from this response, because they cover the same times.
        let known = if response.known.is_empty() { known } else { &response.known };
        let mut names: Vec<&str> = response.brokers.iter().map(String::as_str).collect();
        let matched: BTreeSet<&str> = names.iter().filter_map(|name| known.resolve(name)).collect();
        // If no name joins the two, the known brokers are the same ones under other names.
        if names.is_empty() || !matched.is_empty() {
            names.extend(known.ids().filter(|id| !matched.contains(id)));
        }
        names.sort_by(|one, other| compare_names(one, other));
        let mut taken: BTreeSet<&str> = names.iter().copied().collect();
        let ids = names.iter().map(|name| known.resolve(name).filter(|id| taken.insert(*id)));
        let to_broker = |name: &&str| Broker {
            id: (*name).to_owned(),
            group: response.groups.get(*name).cloned(),
            ..Broker::default()
        };
        let listed =
            Leadership { brokers: names.iter().map(to_broker).collect(), ..Leadership::default() };
        Self { response, known, brokers: listed.named(known).brokers, ids: ids.collect() }
    }

    /// The unchecked counts at one of the response's times.
    pub fn count_at(&self, at: Micros) -> Leadership {
        let counts = self.response.counts.at(at);
        let is_exporter = self.response.origin == Origin::Exporter;
        let fill = |broker: &Broker| {
            let count = counts.get(&broker.id).copied().unwrap_or_default();
            let led = match count.led {
                led if !is_exporter => led,
                // Its partitions may be the ones that were left out.
                led if self.response.is_partial => led.filter(|led| *led > 0),
                // The exporter leaves out brokers that lead nothing, and those that are down.
                led => led.or_else(|| self.known.was_there(&broker.id, at).then_some(0)),
            };
            let out = led.is_none().then_some(Unavailability::DidNotReport);
            Broker { led, out, replicas: count.replicas, ..broker.clone() }
        };
        let leaderless = counts.get(NO_LEADER).and_then(|count| count.led).unwrap_or(0);
        Leadership {
            brokers: self.brokers.iter().map(fill).collect(),
            no_leader: self.response.reports_leaderless.then_some(leaderless),
            only_leaders: is_exporter && self.known.is_empty(),
        }
    }

    /// Replaces pod and instance names with broker IDs where they are known, so that a broker has one
    /// name on every chart. The brokers must still be in the order of [`Self::count_at`].
    pub fn use_ids(&self, mut distribution: Distribution) -> Distribution {
        if self.ids.iter().all(Option::is_none) {
            return distribution;
        }
        let samples = &mut distribution.coverage.samples;
        for (broker, id) in distribution.counts.brokers.iter_mut().zip(&self.ids) {
            let Some(id) = *id else { continue };
            let own = samples.remove(&broker.id).unwrap_or_default();
            samples.insert(id.to_owned(), own);
            let mut damaged = distribution.faults.offline_directories.iter_mut();
            if let Some(name) = damaged.find(|name| **name == broker.id) {
                id.clone_into(name);
            }
            id.clone_into(&mut broker.id);
        }
        distribution.counts.brokers.sort_by(|one, other| compare_names(&one.id, &other.id));
        Distribution { counts: distribution.counts.named(self.known), ..distribution }
    }
}
