//! Reads consumer group subscriptions from lag metrics.

use evidence::reading::Series;
use std::collections::{BTreeMap, BTreeSet};

/// The topics of each consumer group.
pub type Subscriptions = BTreeMap<String, BTreeSet<String>>;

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

    fn topics(groups: &Subscriptions) -> Vec<(&str, Vec<&str>)> {
        groups
            .iter()
            .map(|(group, topics)| (group.as_str(), topics.iter().map(String::as_str).collect()))
            .collect()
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
