//! Tells which part of Kafka an incident's alert is about, if any.

use evidence::query::promql::metric_names;
use evidence::telemetry::normalize_service;
use ledger::model::state::State;

/// The labels in which the exporters of lag name a consumer group.
const GROUP_LABELS: [&str; 6] =
    ["consumergroup", "consumer_group", "consumer_group_id", "group_id", "groupId", "group"];
/// The labels that name what a general metric, such as `up`, was measured on.
const TARGET_LABELS: [&str; 4] = ["job", "service", "app", "container"];
/// A name such as `kafka-ui` is that of a client.
const SERVER_SUFFIXES: [&str; 5] =
    ["kafka", "kafka-broker", "kafka-brokers", "kafka-controller", "kafka-jmx"];

#[derive(Debug, Default)]
pub struct AlertScope {
    pub is_about_kafka: bool,
    /// The lag of a consumer, whose own metric need not say which broker it uses.
    pub is_about_lag: bool,
    pub(crate) is_about_leaders: bool,
    pub(crate) group: Option<String>,
    pub(crate) topic: Option<String>,
}

impl AlertScope {
    /// Goes by the alert's name, its labels and the metrics of its chart.
    pub fn read(state: &State) -> Self {
        let Some(alert) = state.alert() else { return Self::default() };
        let chart = state.find_alert_chart().and_then(|id| state.find_run(id));
        let mut names = chart.map(|run| metric_names(run.query.ask.text())).unwrap_or_default();
        names.push(alert.name);
        let mut labels = alert.labels.unwrap_or_default();
        labels.extend(state.incident.iter().flat_map(|incident| incident.labels.clone()));
        Self::new(&names, &labels)
    }

    fn new(names: &[String], labels: &[(String, String)]) -> Self {
        let text = names.join(" ").to_ascii_lowercase();
        let find = |label: &&str| labels.iter().find(|(name, _)| name == label);
        let is_server = TARGET_LABELS.iter().filter_map(find).any(|(_, value)| {
            let service = normalize_service(value).replace('_', "-");
            SERVER_SUFFIXES.iter().any(|suffix| service.ends_with(suffix))
        });
        let names_lag = |name: &String| {
            name.contains("Lag") || name.split(['_', ':', '.']).any(|word| word == "lag")
        };
        Self {
            is_about_kafka: text.contains("kafka") || is_server,
            is_about_lag: text.contains("consumer") && names.iter().any(names_lag),
            is_about_leaders: text.contains("leader") || text.contains("imbalance"),
            group: GROUP_LABELS.iter().find_map(find).map(|(_, group)| group.clone()),
            topic: find(&"topic").map(|(_, topic)| topic.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::AlertScope;

    fn read(metric: &str, job: &str) -> AlertScope {
        AlertScope::new(&[metric.to_owned()], &[("job".to_owned(), job.to_owned())])
    }

    #[test]
    fn a_general_metric_is_about_kafka_only_on_its_servers() {
        let jobs = ["mq/main-kafka-brokers", "kafka", "kafka-ui", "rabbitmq"];
        assert_eq!(jobs.map(|job| read("up", job).is_about_kafka), [true, true, false, false]);
    }

    #[test]
    fn the_lag_of_a_follower_is_not_that_of_a_consumer() {
        assert!(read("kminion_kafka_consumer_group_topic_lag", "").is_about_lag);
        assert!(!read("kafka_server_fetcherlagmetrics_consumerlag", "").is_about_lag);
    }
}
