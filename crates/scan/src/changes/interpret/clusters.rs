//! Finds the servers, controllers and exporters that make up each cluster.
//!
//! The members of a cluster agree in every label that tells clusters apart. A namespace or a
//! Kubernetes cluster can hold several. So unless a label names the cluster itself, the members
//! are joined only if a single service stores data there.

use super::directory::Directory;
use super::directory::address::find_instance;
use super::listing::Listing;
use crate::changes::fetch::labels::Labels;
use crate::changes::fetch::samples::Samples;
use analysis::framework::membership::{
    LOGGED_SERVICE, MEMBER_PREFIXES, NAMING_LABELS, STORAGE_PREFIX, is_cluster_label,
};
use service_types::changes::Instance;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Default)]
struct Cluster<'a> {
    /// The pods or addresses of its members.
    targets: BTreeSet<&'a str>,
    storing_services: BTreeSet<String>,
}

/// Gives each member the labels of its cluster.
pub(super) fn mark_members(directory: &mut Directory, samples: &Samples, listing: &Listing) {
    let mut clusters: BTreeMap<Labels, Cluster<'_>> = BTreeMap::new();
    for (metric, labels) in samples.0.keys() {
        let has_prefix = |prefix: &str| {
            metric.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
        };
        if MEMBER_PREFIXES.into_iter().any(has_prefix) {
            let identity = listing.identify(metric, labels);
            let cluster = clusters.entry(keep_cluster_labels(labels)).or_default();
            cluster.targets.insert(identity.instance.value);
            cluster.storing_services.extend(has_prefix(STORAGE_PREFIX).then_some(identity.service));
        }
    }
    clusters.retain(|labels, cluster| names_cluster(labels) || cluster.storing_services.len() == 1);
    for (labels, cluster) in &clusters {
        for target in &cluster.targets {
            // Pods of two namespaces can have the same name.
            let holders = clusters.values().filter(|other| other.targets.contains(target));
            if holders.count() == 1
                && let Some(instance) = directory.find_instance(target)
            {
                instance.cluster = Some(labels.clone());
            }
        }
    }
}

pub(in crate::changes) fn keep_cluster_labels(labels: &Labels) -> Labels {
    let mut kept = labels.clone();
    kept.retain(|name, _| is_cluster_label(name));
    kept
}

/// Whether a label names a cluster, and not only the place where it runs.
pub(in crate::changes) fn names_cluster(labels: &Labels) -> bool {
    NAMING_LABELS.iter().any(|name| labels.contains_key(*name))
}

/// Finds the first of the `hosts` that is a member of a cluster, for lines that name only the software as
/// their service. `None` if the hosts belong to several clusters.
pub(in crate::changes) fn find_logging_member<'a>(
    service: &str,
    hosts: &[impl AsRef<str>],
    instances: &'a [Instance],
) -> Option<&'a Instance> {
    if service != LOGGED_SERVICE {
        return None;
    }
    let known = hosts.iter().filter_map(|host| find_instance(host.as_ref(), instances));
    let mut members = known.filter(|instance| instance.cluster.is_some());
    let first = members.next()?;
    members.all(|other| other.cluster == first.cluster).then_some(first)
}

/// Finds the service with the most members in the cluster that logged a line. All members log a
/// changed setting, which must stay one change.
pub(in crate::changes) fn find_main_service<'a>(
    service: &str,
    host: &str,
    instances: &'a [Instance],
) -> Option<&'a str> {
    let cluster = &find_logging_member(service, &[host], instances)?.cluster;
    let mut sizes: BTreeMap<&str, usize> = BTreeMap::new();
    for member in instances.iter().filter(|instance| instance.cluster == *cluster) {
        *sizes.entry(&member.service).or_default() += 1;
    }
    sizes.into_iter().min_by_key(|(_, size)| Reverse(*size)).map(|(name, _)| name)
}
