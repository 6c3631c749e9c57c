//! The context series of a response, indexed by time and broker.

use super::roles::Role;
use evidence::reading::Series;
use evidence::time::Micros;
use std::collections::BTreeMap;

/// The broker name under which cluster-wide values are stored.
pub(super) const CLUSTER: &str = "";

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Context(BTreeMap<String, BTreeMap<Role, BTreeMap<Micros, f64>>>);

impl Context {
    /// Keeps the largest value where a broker has several series, as a pod has after a restart.
    pub fn read(series: &[Series], broker_label: Option<&str>) -> Self {
        let mut context = Self::default();
        for (role, one) in series.iter().filter_map(|one| Some((Role::of(one)?, one))) {
            let broker = broker_label.and_then(|label| one.label(label)).unwrap_or(CLUSTER);
            let values = context.0.entry(broker.to_owned()).or_default().entry(role).or_default();
            let samples = one.points.iter().map(|point| (point.at, point.value.value()));
            let samples = samples.filter(|(_, value)| value.is_finite());
            if values.is_empty() {
                // Building a map from ordered samples is several times faster than inserting them.
                *values = samples.collect();
                continue;
            }
            for (at, value) in samples {
                values.entry(at).and_modify(|other| *other = other.max(value)).or_insert(value);
            }
        }
        context
    }

    pub fn brokers(&self) -> impl Iterator<Item = &String> {
        self.0.keys().filter(|broker| *broker != CLUSTER)
    }

    pub fn get(&self, role: Role, broker: &str, at: Micros) -> Option<f64> {
        self.0.get(broker)?.get(&role)?.get(&at).copied()
    }

    pub(crate) fn sample_time(&self, broker: &str, at: Micros) -> Option<Micros> {
        Micros::from_secs_f64(self.get(Role::SampledAt, broker, at)?)
    }
}
