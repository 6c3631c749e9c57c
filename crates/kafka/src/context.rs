//! The context series of a response, indexed by time and broker.

use super::roles::Role;
use evidence::reading::Series;
use evidence::time::Micros;
use evidence::values::number::Number;
use std::collections::BTreeMap;

/// The broker name under which cluster-wide values are stored.
pub(super) const CLUSTER: &str = "";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Context(BTreeMap<String, BTreeMap<(Role, Micros), Number>>);

impl Context {
    /// Keeps the largest value where a broker has several series, as a pod has after a restart.
    pub fn read(series: &[Series], broker_label: Option<&str>) -> Self {
        let mut context = Self::default();
        for (role, one) in series.iter().filter_map(|one| Some((Role::of(one)?, one))) {
            let broker = broker_label.and_then(|label| one.label(label)).unwrap_or(CLUSTER);
            let values = context.0.entry(broker.to_owned()).or_default();
            for point in one.points.iter().filter(|point| point.value.value().is_finite()) {
                if values
                    .get(&(role, point.at))
                    .is_none_or(|other| other.value() < point.value.value())
                {
                    values.insert((role, point.at), point.value.clone());
                }
            }
        }
        context
    }

    pub fn brokers(&self) -> impl Iterator<Item = &String> {
        self.0.keys().filter(|broker| *broker != CLUSTER)
    }

    pub fn get(&self, role: Role, broker: &str, at: Micros) -> Option<&Number> {
        self.0.get(broker)?.get(&(role, at))
    }

    pub(crate) fn sample_time(&self, broker: &str, at: Micros) -> Option<Micros> {
        Micros::from_secs_f64(self.get(Role::SampledAt, broker, at)?.value())
    }
}
