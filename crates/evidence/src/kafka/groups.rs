//! Reads consumer group subscriptions from `kafka-consumer-groups --describe` or from lag metrics.

use crate::reading::Series;
use std::collections::{BTreeMap, BTreeSet};

/// The topics of each consumer group.
pub type Subscriptions = BTreeMap<String, BTreeSet<String>>;

/// Parses tool output. Empty if the text has no such table.
pub fn subscriptions(text: &str) -> Subscriptions {
    let mut groups = Subscriptions::new();
    let mut in_table = false;
    for line in text.lines() {
        let mut words = line.split_whitespace();
        match (words.next(), words.next(), words.next()) {
            (Some("GROUP"), Some("TOPIC"), Some("PARTITION")) => in_table = true,
            // A member without partitions has dashes.
            (Some(group), Some(topic), Some(partition))
                if in_table && partition.parse::<u32>().is_ok() =>
            {
                groups.entry(group.to_owned()).or_default().insert(topic.to_owned());
            }
            (None, ..) => in_table = false,
            _ => {}
        }
    }
    groups
}

/// Reads the labels of series such as `kafka_consumergroup_lag`.
pub fn subscriptions_in(series: &[Series]) -> Subscriptions {
    let mut groups = Subscriptions::new();
    for (group, topic) in
        series.iter().filter_map(|one| one.label("consumergroup").zip(one.label("topic")))
    {
        groups.entry(group.to_owned()).or_default().insert(topic.to_owned());
    }
    groups
}

#[cfg(test)]
mod tests {
    use super::*;

    /// As Kafka 4.3.1 prints it.
    const DESCRIBED: &str = "
GROUP           TOPIC             PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID       HOST            CLIENT-ID
audit-sink      audit.log         0          248             248             0               audit-sink-0-0973 /127.0.0.1      audit-sink-0
audit-sink      audit.log         1          253             256             3               audit-sink-0-0973 /127.0.0.1      audit-sink-0
audit-sink      -                 -          -               -               -               audit-sink-1-5b21 /127.0.0.1      audit-sink-1

Consumer group 'nightly-export' has no active members.

GROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     HOST            CLIENT-ID
nightly-export  dead-letter     0          0               0               0               -               -               -
nightly-export  orders          0          109             134             25              -               -               -
";

    fn topics(groups: &Subscriptions) -> Vec<(&str, Vec<&str>)> {
        groups
            .iter()
            .map(|(group, topics)| (group.as_str(), topics.iter().map(String::as_str).collect()))
            .collect()
    }

    #[test]
    fn each_group_of_a_description_has_its_topics() {
        let groups = subscriptions(DESCRIBED);
        assert_eq!(
            topics(&groups),
            [("audit-sink", vec!["audit.log"]), ("nightly-export", vec!["dead-letter", "orders"])]
        );
    }

    #[test]
    fn a_text_without_such_a_table_has_no_groups() {
        assert!(subscriptions("audit-sink audit.log 0 248").is_empty());
    }

    #[test]
    fn the_labels_of_the_lag_name_groups_and_topics() {
        let series = |labels: &[(&str, &str)]| {
            Series::new(
                labels
                    .iter()
                    .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
                    .collect(),
                Vec::new(),
                0,
            )
        };
        let lag = [
            series(&[("consumergroup", "billing"), ("topic", "orders"), ("partition", "1")]),
            series(&[("consumergroup", "billing")]),
        ];
        assert_eq!(topics(&subscriptions_in(&lag)), [("billing", vec!["orders"])]);
    }
}
