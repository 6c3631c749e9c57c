//! Metrics for offline partitions, under-replicated partitions and leadership moves.

use evidence::logs::entries::of_series;
use evidence::query::promql;
use evidence::reading::{Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;
use kafka::{
    LeadershipMetric, Missing, QueryFilter, is_moves_query, largest, origin_of, query_for,
};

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

fn ask(wanted: LeadershipMetric, names: &[&str]) -> Option<String> {
    query_for(
        wanted,
        &names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>(),
        QueryFilter::default(),
    )
}

#[test]
fn replica_queries_are_valid_and_recognised() {
    let exporter = [
        "kafka_topic_partitions",
        "kafka_topic_partition_leader",
        "kafka_topic_partition_under_replicated_partition",
    ];
    let brokers = [
        "kafka_controller_kafkacontroller_offlinepartitionscount",
        "kafka_server_replicamanager_underreplicatedpartitions",
    ];
    let cases = [
        (LeadershipMetric::NoLeader, &exporter[..], Missing::Offline),
        (LeadershipMetric::NoLeader, &brokers[..], Missing::Offline),
        (LeadershipMetric::Followers, &exporter[..], Missing::UnderReplicated),
        (LeadershipMetric::Followers, &brokers[..], Missing::UnderReplicated),
        (
            LeadershipMetric::Followers,
            &["kafka_server_ReplicaManager_Value"][..],
            Missing::UnderReplicated,
        ),
        (
            LeadershipMetric::Followers,
            &["kafka_server_replicamanager_underminisrpartitioncount"][..],
            Missing::UnderMinIsr,
        ),
    ];
    for (wanted, names, missing) in cases {
        let query = ask(wanted, names).expect("a query");
        assert_eq!(
            (promql::check(&query).is_ok(), Missing::of(&query)),
            (true, Some(missing)),
            "{query}"
        );
        assert_eq!(origin_of(&query), None, "it names leaders and does not count them: {query}");
    }
    assert_eq!(ask(LeadershipMetric::NoLeader, &["up"]), None);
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
    let names = [
        "kafka_controller_controllerstats_leaderelectionrateandtimems_count",
        "kafka_controller_controllerstats_uncleanleaderelections_total",
        "kafka_server_replicamanager_reassigningpartitions",
        "kafka_topic_partition_leader",
    ];
    let query = ask(LeadershipMetric::Moves, &names).expect("a query");
    assert!(
        promql::check(&query).is_ok() && origin_of(&query).is_none() && is_moves_query(&query),
        "{query}"
    );
    assert!(
        query.contains("sum(changes(kafka_topic_partition_leader[6m])) > 0"),
        "a step of 5 minutes and a scrape: {query}"
    );
    for words in [
        "Leadership moved",
        "Partitions were reassigned",
        "Leaders were elected",
        "Unclean leader election",
    ] {
        assert!(query.contains(&format!("\"change\", \"{words} in the 6 min before\"")), "{query}");
    }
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
