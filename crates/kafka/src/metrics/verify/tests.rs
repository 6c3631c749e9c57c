use super::*;
use evidence::query::promql::context::LABEL;
use evidence::reading::{Point, Series};
use evidence::values::number::Number;

const EXPORTER: &str = r#"count_values("broker", kafka_topic_partition_leader)"#;
const AT: Micros = Micros(1_000_000_000);

fn sample(labels: &[[&str; 2]], value: u64) -> Series {
    let labels = labels.iter().map(|[name, value]| ((*name).to_owned(), (*value).to_owned()));
    Series::new(labels.collect(), vec![Point { at: AT, value: Number::count(value) }], 0)
}

fn list_addresses(brokers: u32) -> Vec<Series> {
    let address = |id: u32| format!("kafka-{id}.brokers.example:9092");
    (0..brokers)
        .map(|id| sample(&[["id", &id.to_string()], ["address", &address(id)]], 1))
        .collect()
}

fn list_led(distribution: &Distribution) -> Vec<Option<u64>> {
    distribution.counts().brokers.iter().map(|broker| broker.led).collect()
}

#[test]
fn a_broker_without_a_count_leads_nothing_unless_the_response_is_partial() {
    let mut series = list_addresses(3);
    series.extend(["1", "2"].map(|id| sample(&[["broker", id]], 2)));
    let whole = LeadershipSeries::read(EXPORTER, &series).unwrap();
    let known = KnownBrokers::default();
    assert_eq!(list_led(&whole.distribution(AT, &known)), [Some(0), Some(2), Some(2)]);
    let partial = whole.with_partial(true).distribution(AT, &known);
    assert_eq!(list_led(&partial), [None, Some(2), Some(2)]);
    assert!(partial.circumstances().is_partial && partial.departed.is_empty());
}

#[test]
fn pods_take_the_ids_of_their_addresses_and_a_silent_broker_is_listed() {
    let count = |id: u64| sample(&[["pod", &format!("kafka-{id}")]], id);
    let mut series: Vec<Series> = (0..11).map(count).collect();
    series.push(sample(&[[LABEL, "partitions"]], 55));
    let read = LeadershipSeries::read("kafka_server_replicamanager_leadercount", &series).unwrap();
    let found = read.distribution(AT, &KnownBrokers::read(&list_addresses(12)));
    let brokers = &found.counts().brokers;
    assert_eq!((brokers.len(), brokers[10].id.as_str(), brokers[10].led), (12, "10", Some(10)));
    assert_eq!(found.label(&brokers[10]), "kafka-10");
    assert_eq!(found.list_missing(), [&brokers[11]]);
    assert_eq!(found.totals().unwrap().ratio(10), Some(2.0));
}

#[test]
fn leaders_that_describe_another_measurement_are_no_counts() {
    let leaders = "max by (topic, partition) (kafka_topic_partition_leader)";
    assert!(crate::origin_of(leaders).is_some());
    assert_eq!(crate::origin_of(&format!("kafka_consumergroup_lag or {leaders}")), None);
    let placement = crate::queries::add_label(leaders, evidence::query::PLACEMENT_LABEL, "leader");
    assert_eq!(crate::origin_of(&placement), None);
}
