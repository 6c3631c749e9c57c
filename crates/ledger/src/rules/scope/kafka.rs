//! The Kafka cluster of a scope, which may lie outside its members.

use super::matchers::{join, write_pattern};
use super::{Extent, Member, Scope, match_values};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// What tells the incident's cluster from the others in its source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct KafkaCluster {
    /// The values that its series may have for each label. The empty value stands for its absence.
    pub selected: BTreeMap<String, BTreeSet<String>>,
    /// The values of each label that belong to other clusters.
    pub excluded: BTreeMap<String, BTreeSet<String>>,
    /// The scope's label filter if that selects any broker, or else empty.
    pub label_filter: String,
    /// Its brokers, controllers and exporters. The list is empty if several clusters are left.
    pub parts: Vec<Member>,
}

impl KafkaCluster {
    /// PromQL matchers without braces. They may be empty.
    pub fn write_matchers(&self) -> String {
        let mut matchers = Vec::new();
        for (label, values) in &self.selected {
            matchers.push(match_values(label, values.iter().map(String::as_str)));
        }
        for (label, values) in &self.excluded {
            let pattern = write_pattern(&values.iter().map(String::as_str).collect());
            matchers.push(format!("{label}!~{pattern}"));
        }
        matchers.push(self.label_filter.clone());
        join(matchers)
    }

    /// Leaves out the series with another value, unless the label's values are already known.
    pub(crate) fn select_if_present<'a>(
        &mut self,
        label: &str,
        values: impl IntoIterator<Item = &'a str>,
    ) {
        let values = values.into_iter().chain([""]).map(str::to_owned).collect();
        self.selected.entry(label.to_owned()).or_insert(values);
    }
}

impl Scope {
    /// The measured cluster within the scope's places, or else all clusters of those places and its stage.
    pub(crate) fn locate_kafka(&self) -> KafkaCluster {
        let contents = self.contents.clone().unwrap_or_default();
        let mut cluster = contents.kafka.unwrap_or_else(|| {
            let mut unmeasured = KafkaCluster::default();
            if !contents.other_stages.is_empty() {
                unmeasured.excluded.insert(contents.namespace_label, contents.other_stages);
            }
            for place in self.places.iter().filter(|place| place.is_required) {
                let values = place.list_values().map(str::to_owned).collect();
                unmeasured.selected.insert(place.label.clone(), values);
            }
            unmeasured
        });
        for place in self.places.iter().filter(|place| !place.is_external) {
            cluster.select_if_present(&place.label, place.list_values());
        }
        cluster
    }

    /// Matchers for the scope's members together with the cluster. They keep the whole environment if it
    /// is unknown where the brokers run.
    pub(crate) fn write_matchers_with(mut self, cluster: &KafkaCluster) -> String {
        if self.extent == Extent::Members && !cluster.parts.is_empty() {
            for part in &cluster.parts {
                self.add_member(part.clone());
            }
        } else {
            self.extent = Extent::Whole;
        }
        // The cluster's matchers have as much of these as its brokers allow.
        self.places.clear();
        self.label_filter.clear();
        join(vec![cluster.write_matchers(), self.write_matchers()])
    }
}
