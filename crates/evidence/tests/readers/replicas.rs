//! Metrics for offline partitions, under-replicated partitions and leadership moves.

use evidence::logs::entries::of_series;
use evidence::reading::{Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;
use kafka::{Missing, is_moves_query, largest, origin_of};

const AT: Micros = Micros(1_789_047_000_000_000);

fn series(labels: &[(&str, &str)], points: &[(i64, &str)]) -> Series {
    let labels =
        labels.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let point = |(secs, value): &(i64, &str)| Point {
        at: AT.plus_secs(*secs),
        value: Number::parse(value).expect("a number"),
    };
    Series::new(labels, points.iter().map(point).collect(), 0)
}

#[test]
fn replica_queries_are_recognised() {
    let cases = [
        (
            "sum(max by (topic) (kafka_topic_partitions)) \
             - sum(clamp_max(max by (topic, partition) (kafka_topic_partition_leader) + 1, 1))",
            Missing::Offline,
        ),
        ("max(kafka_controller_kafkacontroller_offlinepartitionscount)", Missing::Offline),
        (
            "count_values(\"broker\", max by (topic, partition) (kafka_topic_partition_leader) \
             and on (topic, partition) kafka_topic_partition_under_replicated_partition == 1)",
            Missing::UnderReplicated,
        ),
        ("kafka_server_replicamanager_underreplicatedpartitions", Missing::UnderReplicated),
        (
            "kafka_server_ReplicaManager_Value{name=\"UnderReplicatedPartitions\"}",
            Missing::UnderReplicated,
        ),
        ("kafka_server_replicamanager_underminisrpartitioncount", Missing::UnderMinIsr),
    ];
    for (query, missing) in cases {
        assert_eq!(Missing::of(query), Some(missing), "{query}");
        assert_eq!(origin_of(query), None, "it names leaders and does not count them: {query}");
    }
    assert_eq!(Missing::of("kafka_server_replicamanager_leadercount"), None);
    assert_eq!(
        Missing::of("rate(kafka_server_replicamanager_underreplicatedpartitions[5m])"),
        None,
        "a rate is no count"
    );
}

#[test]
fn every_controller_counts_all_partitions_without_a_leader_and_a_standby_none() {
    let counts = [
        series(&[("pod", "a")], &[(0, "14"), (60, "14")]),
        series(&[("pod", "b")], &[(0, "0"), (60, "0")]),
    ];
    assert_eq!(
        largest(&counts, AT.plus_secs(90)).map(|(at, count)| (at, count.value())),
        Some((AT.plus_secs(60), 14.0))
    );
    assert_eq!(largest(&[], AT), None);
}

#[test]
fn moves_become_timeline_entries() {
    let query = r#"label_replace(sum(changes(kafka_topic_partition_leader[6m])) > 0, "change", "Moved", "", "")"#;
    assert!(origin_of(query).is_none() && is_moves_query(query));
    let answer =
        [series(&[("change", "Leadership moved")], &[(0, "44"), (300, "3"), (1_500, "8")])];
    let found = of_series(&answer, 300, None).entries;
    let descriptions: Vec<_> =
        found.iter().map(|entry| (entry.at, entry.until, entry.text.as_str())).collect();
    assert_eq!(
        descriptions,
        [
            (AT, Some(AT.plus_secs(300)), "Leadership moved"),
            (AT.plus_secs(1_500), None, "Leadership moved")
        ]
    );
}
