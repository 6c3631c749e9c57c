//! The labels that name a place: a cluster, a region, an environment or the like.
//!
//! Teams choose these names. Each test here accepts more labels than the one before it, and so needs
//! more support from the data. A namespace is never a place, because one outage often spans several.

use super::LabelRole;

/// The spellings of each stage, with its usual one first.
pub const STAGES: &[&[&str]] = &[
    &[PRODUCTION, "production", "prd", "live"],
    &["staging", "stage", "stg"],
    &["dev", "development"],
    &["test", "testing"],
    &["preprod", "preproduction", "nonprod", "nonproduction"],
    &["qa"],
    &["uat"],
    &["sandbox"],
];
pub const PRODUCTION: &str = "prod";
const PLACE_WORDS: [&str; 7] =
    ["cluster", "datacenter", "dc", "env", "environment", "region", "site"];
/// An application may also use these for the steps of its pipeline and for its customers.
const AMBIGUOUS_WORDS: [&str; 2] = ["stage", "tenant"];
/// A label such as `envoy_cluster_name` or `kafka_cluster` names one end of a call. The other end has
/// another value.
const PEER_WORDS: [&str; 9] =
    ["destination", "dst", "envoy", "kafka", "peer", "remote", "strimzi", "target", "upstream"];
/// A label with one of these words divides the copies of a service that work together.
const REPLICA_WORDS: [&str; 16] = [
    "az",
    "container",
    "endpoint",
    "host",
    "hostname",
    "instance",
    "ip",
    "namespace",
    "node",
    "pod",
    "rack",
    "replica",
    "role",
    "shard",
    "version",
    "zone",
];

/// Whether the label has one of the usual names, such as `cluster`.
pub fn is_usual_place_label(label: &str) -> bool {
    label != "namespace" && LabelRole::AlertPlace.includes(label)
}

/// Whether the name alone shows a place, as `k8s_cluster` does.
pub fn is_place_label(label: &str) -> bool {
    has_word(label, &PLACE_WORDS) && can_name_place(label)
}

/// Whether the label is a place if whole targets have it, or if many teams share its source.
pub fn suggests_place(label: &str, value: &str) -> bool {
    let has_hint = has_word(label, &AMBIGUOUS_WORDS) || parse_stage(value) == Some(PRODUCTION);
    is_place_label(label) || has_hint && can_name_place(label)
}

/// Whether the label is not known to name a part of a system, such as a service or its replica.
pub fn can_name_place(label: &str) -> bool {
    !LabelRole::Workload.includes(label)
        && !has_word(label, &PEER_WORDS)
        && !has_word(label, &REPLICA_WORDS)
}

/// The usual spelling of the stage, if the whole word is one.
pub fn parse_stage(word: &str) -> Option<&'static str> {
    STAGES.iter().find(|spellings| spellings.contains(&word))?.first().copied()
}

fn has_word(label: &str, words: &[&str]) -> bool {
    label.split('_').any(|word| words.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_neither_a_peer_nor_a_replica() {
        for label in LabelRole::AlertPlace.names() {
            assert_eq!(is_place_label(label), is_usual_place_label(label), "{label}");
        }
        for label in ["k8s_cluster", "cluster_name", "site", "deployment_environment"] {
            assert!(is_place_label(label), "{label}");
        }
        for label in ["envoy_cluster_name", "strimzi_io_cluster", "cluster_ip", "job"] {
            assert!(!suggests_place(label, "prod"), "{label}");
        }
        assert!(suggests_place("tenant_id", "a") && !is_place_label("tenant_id"));
    }
}
