//! Says which rows are parts of one system: the services of a cluster, and the volumes of a
//! service's pods.
//!
//! A StatefulSet names each claim after its pod. For example, `volume data-mq-server-1` belongs to
//! `mq-server`, and so to the same cluster as `mq-controller`.

use crate::changes::fetch::labels::Labels;
use crate::changes::interpret::clusters::names_cluster;
use api::changes::Instance;
use evidence::telemetry::is_stateful_pod;

/// The row of a volume is named like `volume data-db-1`.
const VOLUME: &str = "volume ";

#[derive(Clone, Copy)]
pub(super) struct Clusters<'a> {
    pub instances: &'a [Instance],
}

impl<'a> Clusters<'a> {
    pub fn are_together(self, one: &str, other: &str) -> bool {
        self.find_owner(one) == self.find_owner(other)
            || self.find_cluster(one).is_some_and(|own| self.find_cluster(other) == Some(own))
    }

    /// Whether the labels of an alert name the row's cluster, or one of its volumes.
    pub fn is_alerted(self, row: &str, alert: &Labels) -> bool {
        let is_named = |cluster: &Labels| {
            let mut shared = cluster.clone();
            shared.retain(|name, _| alert.contains_key(name));
            names_cluster(&shared)
                && shared.iter().all(|(name, value)| alert.get(name) == Some(value))
        };
        let claim = alert.get("persistentvolumeclaim");
        self.find_cluster(row).is_some_and(is_named)
            || claim.is_some_and(|claim| self.are_together(row, &format!("{VOLUME}{claim}")))
    }

    /// The service whose pod has the volume. Any other row stands for itself.
    fn find_owner(self, row: &'a str) -> &'a str {
        let Some(claim) = row.strip_prefix(VOLUME) else { return row };
        let pods = self.instances.iter().filter(|pod| {
            is_stateful_pod(&pod.name)
                && claim.strip_suffix(&pod.name).is_some_and(|rest| rest.ends_with('-'))
        });
        // The claim `data-old-db-1` also ends like the pod `db-1`.
        pods.max_by_key(|pod| pod.name.len()).map_or(row, |pod| &pod.service)
    }

    /// `None` unless the row has members of exactly one cluster.
    fn find_cluster(self, row: &str) -> Option<&'a Labels> {
        let service = self.find_owner(row);
        let own = self.instances.iter().filter(|instance| instance.service == service);
        let mut clusters = own.filter_map(|instance| instance.cluster.as_ref());
        let first = clusters.next()?;
        clusters.all(|other| other == first).then_some(first)
    }
}
