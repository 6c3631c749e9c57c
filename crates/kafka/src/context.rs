//! The context series of a response, indexed by time and broker.

use super::roles::Role;
use evidence::reading::Series;
use evidence::time::Micros;
use std::collections::BTreeMap;

/// The broker name under which cluster-wide values are stored.
pub(super) const CLUSTER: &str = "";

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Context(BTreeMap<String, BTreeMap<Role, Vec<Sample>>>);

/// A list of these is in time order. A large cluster has over 100,000, which a map is slow to take in.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Sample {
    at: Micros,
    value: f64,
}

impl Context {
    /// Keeps the largest value where a broker has several series, as a pod has after a restart.
    pub fn read(series: &[Series], broker_label: Option<&str>) -> Self {
        let mut context = Self::default();
        for (role, one) in series.iter().filter_map(|one| Some((Role::of(one)?, one))) {
            let broker = broker_label.and_then(|label| one.label(label)).unwrap_or(CLUSTER);
            let samples = context.0.entry(broker.to_owned()).or_default().entry(role).or_default();
            let read =
                one.points.iter().map(|point| Sample { at: point.at, value: point.value.value() });
            samples.extend(read.filter(|sample| sample.value.is_finite()));
            samples.sort_by(|one, other| {
                one.at.cmp(&other.at).then(other.value.total_cmp(&one.value))
            });
            samples.dedup_by_key(|sample| sample.at);
        }
        context
    }

    pub fn brokers(&self) -> impl Iterator<Item = &String> {
        self.0.keys().filter(|broker| *broker != CLUSTER)
    }

    pub fn get(&self, role: Role, broker: &str, at: Micros) -> Option<f64> {
        self.select(broker).get(role, at)
    }

    pub fn select(&self, broker: &str) -> BrokerContext<'_> {
        BrokerContext(self.0.get(broker))
    }

    pub(crate) fn sample_time(&self, broker: &str, at: Micros) -> Option<Micros> {
        Micros::from_secs_f64(self.get(Role::SampledAt, broker, at)?)
    }
}

/// The context of one broker, which spares a search for its name at each time.
#[derive(Clone, Copy)]
pub(super) struct BrokerContext<'a>(Option<&'a BTreeMap<Role, Vec<Sample>>>);

impl BrokerContext<'_> {
    pub fn get(self, role: Role, at: Micros) -> Option<f64> {
        let samples = self.0?.get(&role)?;
        let position = samples.binary_search_by_key(&at, |sample| sample.at).ok()?;
        samples.get(position).map(|sample| sample.value)
    }
}
