//! Kafka tool output: recordings of Kafka 4.3.1, and older formats known from its tests and bug
//! reports.

use crate::support::load;
use evidence::reading::Cell;
use kafka::{
    Distribution, Leadership, LoggedRequest, Partition, describe_requests, leadership,
    logged_requests, partitions, rpk_leadership, stages_table,
};

fn read(name: &str) -> Leadership {
    leadership(&partitions(
        &String::from_utf8(load(&format!("kafka/cli/{name}.txt"))).expect("text"),
    ))
}

fn led(of: &Leadership) -> Vec<(&str, Option<u64>)> {
    of.brokers.iter().map(|broker| (broker.id.as_str(), broker.led)).collect()
}

fn all(counts: &[(&'static str, u64)]) -> Vec<(&'static str, Option<u64>)> {
    counts.iter().map(|(id, led)| (*id, Some(*led))).collect()
}

/// Expected counts were made from the files by awk, field by field.
#[test]
fn partitions_led_are_those_that_awk_counts() {
    assert_eq!(led(&read("topics-describe-0-baseline")), all(&[("1", 63), ("2", 145), ("3", 87)]));
    assert_eq!(
        led(&read("topics-describe-1-broker2-down")),
        [("1", Some(154)), ("2", None), ("3", Some(141))]
    );
    assert_eq!(
        led(&read("topics-describe-6-after-second-election")),
        [("1", Some(63)), ("2", Some(232)), ("3", None)]
    );
}

#[test]
fn a_broker_that_is_down_is_named_and_leads_zero() {
    let table = Distribution::from_counts(read("topics-describe-1-broker2-down")).table();
    let row = table
        .rows
        .iter()
        .find(|row| matches!(&row[0], Cell::Text(name) if name.starts_with('2')))
        .expect("broker 2");
    assert_eq!(row[..2], [Cell::Text("2 (not in any ISR)".into()), Cell::count(Some(0))]);
}

#[test]
fn a_broker_that_is_up_and_leads_nothing_has_a_zero() {
    let found = read("topics-describe-7-d5");
    assert_eq!(led(&found), all(&[("1", 0), ("2", 295), ("3", 0)]));
}

#[test]
fn only_the_restored_share_counts_a_broker_that_is_down() {
    let distribution = Distribution::from_counts(read("topics-describe-1-broker2-down"));
    let totals = distribution.totals().expect("a total");
    assert!((totals.even_share() - 295.0 / 2.0).abs() < 1e-9);
    let balanced = totals.restored_share();
    assert!((balanced - 295.0 / 3.0).abs() < 1e-9, "{balanced}");
}

#[test]
fn case_32_every_spelling_of_no_leader_is_recognised() {
    let text = "Topic:t\tPartitionCount:4\tReplicationFactor:3\tConfigs:\n\
        \tTopic: t\tPartition: 0\tLeader: -1\tReplicas: 4,5,0\tIsr: 5\n\
        \tTopic: t\tPartition: 1\tLeader: none\tReplicas: 4,5,0\tIsr: \n\
        \tTopic: t\tPartition: 2\tLeader: \tReplicas: 4,5,0\tIsr:\n\
        \tTopic: t\tPartition: 3\tLeader: 4\tReplicas: 4,5,0\tIsr: 4,5";
    let found = leadership(&partitions(text));
    let distribution = Distribution::from_counts(found.clone());
    assert_eq!(
        (found.no_leader, distribution.totals().expect("a total").led(), led(&found)),
        (Some(3), 1, vec![("0", None), ("4", Some(1)), ("5", Some(0))])
    );
    assert_eq!(
        distribution.table().rows.last().expect("rows")[..2],
        [Cell::Text("no leader".into()), Cell::Number(evidence::values::number::Number::count(3))]
    );
}

/// Kafka keeps the last replica that was in sync in the list of a partition without a leader.
#[test]
fn brokers_of_offline_partitions_are_down_and_do_not_lead_zero() {
    let text = "\tTopic: t\tPartition: 0\tLeader: none\tReplicas: 9,10\tIsr: 9\n\
        \tTopic: t\tPartition: 1\tLeader: 1\tReplicas: 1,10\tIsr: 1";
    let found = leadership(&partitions(text));
    assert_eq!(led(&found), [("1", Some(1)), ("9", None), ("10", None)]);
}

#[test]
fn a_broker_being_added_is_not_reported_as_down() {
    let text = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,4\tIsr: 1,2\tAdding Replicas: 4\tRemoving Replicas: 2";
    let found = leadership(&partitions(text));
    let names: Vec<String> = found.brokers.iter().map(|broker| broker.name()).collect();
    assert_eq!(names, ["1", "2", "4 (replicas still being added)"]);
}

#[test]
fn case_33_columns_that_come_and_go_are_read_by_name() {
    let line = "\tTopic: t\tPartition: 0\tLeader: 2\tReplicas: 1,2,3\tIsr: 2\tAdding Replicas: 3\tRemoving Replicas: 1\tElr: 3\tLastKnownElr: N/A";
    let [found] = &partitions(line)[..] else { panic!("one partition") };
    let list = |list: &str| -> Vec<String> { list.split(',').map(str::to_owned).collect() };
    let expected = Partition {
        topic: "t".into(),
        partition: 0,
        leader: Some("2".into()),
        replicas: list("1,2,3"),
        in_sync: list("2"),
        adding: list("3"),
        removing: list("1"),
        further: [
            ("Elr".to_owned(), "3".to_owned()),
            ("LastKnownElr".to_owned(), "N/A".to_owned()),
        ]
        .into(),
    };
    assert_eq!(*found, expected);
}

/// Confluent's tool has an extra column, which is usually empty.
#[test]
fn case_33_an_unknown_column_takes_nothing_from_the_one_before_it() {
    let line =
        "Topic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tOffline: \tAdding Replicas: 3";
    for line in [line.to_owned(), line.replace('\t', "  ")] {
        let [found] = &partitions(&line)[..] else { panic!("one partition") };
        assert_eq!(
            (&found.in_sync, &found.further),
            (
                &vec!["1".to_owned(), "2".to_owned()],
                &[("Offline".to_owned(), String::new())].into()
            )
        );
    }
}

#[test]
fn a_copy_with_blanks_instead_of_tabs_reads_the_same() {
    let tabs =
        String::from_utf8(load("kafka/cli/topics-describe-1-broker2-down.txt")).expect("text");
    assert_eq!(partitions(&tabs.replace('\t', "  ")), partitions(&tabs));
}

#[test]
fn another_text_has_no_partitions() {
    assert_eq!(partitions("Leader: me\nTopic: what we talk about\nPartition: none"), []);
}

#[test]
fn the_summary_has_total_even_share_extremes_and_unavailable_brokers() {
    let expected = "Not in any ISR: broker 2. 295 of 295 partitions have a leader; the 2 brokers that report lead 148 on average. \
        Most: broker 1 (154). Fewest: broker 3 (141).";
    assert_eq!(
        Distribution::from_counts(read("topics-describe-1-broker2-down")).describe(),
        expected
    );
}

/// Case 31: the older text format. Missing fields are unknown.
#[test]
fn case_31_an_old_line_of_the_request_log_is_read_by_its_names() {
    let line = "[2021-05-01 10:00:00,123] DEBUG Completed request:RequestHeader(apiKey=FETCH, apiVersion=11, clientId=c, correlationId=1) -- \
        {replica_id=-1,max_wait_time=500} from connection 192.0.2.1:9092-192.0.2.1:4242-0;totalTime:503.1,requestQueueTime:0.04,localTime:0.3,\
        remoteTime:502.6,responseQueueTime:0.1,sendTime:0.06,securityProtocol:SSL,principal:User:a,listener:EXT (kafka.request.logger)";
    let expected = LoggedRequest {
        at: Some("2021-05-01 10:00:00,123".into()),
        kind: "FETCH".into(),
        total: Some(503.1),
        request_queue: Some(0.04),
        local: Some(0.3),
        remote: Some(502.6),
        throttle: None,
        response_queue: Some(0.1),
        send: Some(0.06),
    };
    assert_eq!(logged_requests(line), std::slice::from_ref(&expected));
    // Case 38: a collector's prefix is ignored.
    let found = logged_requests(&format!("kafka-1_1      | {line}"));
    assert_eq!(found, [expected]);
}

/// Case 31: the newer form, JSON with the logger's name after it, and keys that may be missing.
#[test]
fn case_31_a_json_line_ends_before_the_name_of_the_logger() {
    let line = "[2026-09-10 10:00:00,123] DEBUG Completed request:{\"requestHeader\":{\"requestApiKeyName\":\"PRODUCE\",\"correlationId\":7},\
        \"connection\":\"..\",\"totalTimeMs\":12.3,\"requestQueueTimeMs\":9.8,\"localTimeMs\":2.1,\"remoteTimeMs\":0.3,\"throttleTimeMs\":0,\
        \"responseQueueTimeMs\":0.0,\"temporaryMemoryBytes\":512} (kafka.request.logger)";
    let [found] = &logged_requests(line)[..] else { panic!("one request") };
    assert_eq!(
        (found.kind.as_str(), found.total, found.throttle, found.send),
        ("PRODUCE", Some(12.3), Some(0.0), None)
    );
}

/// Expected values were computed from the recorded log by an independent script.
#[test]
fn case_31_percentiles_match_the_recorded_log() {
    let requests =
        logged_requests(&String::from_utf8(load("kafka/logs/request-log.txt")).expect("text"));
    let table = stages_table(&requests);
    let row = |kind: &str| {
        let row = table.rows.iter().find(|row| row[0] == Cell::Text(kind.into())).expect("a row");
        let text = |cell: &Cell| {
            if let Cell::Number(number) = cell {
                number.text().to_owned()
            } else {
                format!("{cell:?}")
            }
        };
        row[1..7].iter().map(text).collect::<Vec<_>>()
    };
    // Lines, total p50 and p99, then p99 of request queue, local, remote, from Python's
    // `statistics.quantiles` with the inclusive method.
    assert_eq!(row("FETCH"), ["26", "112.638", "1467.53925", "39.629", "42.8985", "1431.44075"]);
    assert_eq!(row("PRODUCE"), ["5", "66.021", "188.95096", "11.90692", "10.82568", "161.96528"]);
    assert_eq!(requests.len(), 38);
    let sentence = describe_requests(&requests);
    assert!(sentence.starts_with("38 logged requests, 2026-11-30 20:50:17,089 to "), "{sentence}");
    assert!(
        sentence.contains("the slowest is FETCH with 1780.426 ms, 1733.41 ms of it in remote"),
        "{sentence}"
    );
}

#[test]
fn case_31_an_empty_request_log_proves_nothing() {
    let sentence = describe_requests(&[]);
    assert!(sentence.contains("proves nothing") && sentence.contains("WARN"), "{sentence}");
}

#[test]
fn another_text_has_no_logged_requests() {
    assert_eq!(logged_requests("Completed request: none\nCompleted requests: 12"), []);
}

/// Case 35: a remark precedes the underlined sections; a dash means unknown.
#[test]
fn case_35_a_dash_in_rpk_output_is_not_zero() {
    let text = "(ListOffsets failure: 1 partition has no leader from a metadata lookup)\nLEADER DISTRIBUTION\n===================\nBROKER  LEADER-COUNT\n0       15\n1       -\n\n\
        REPLICA DISTRIBUTION\n====================\nBROKER  PARTITION-COUNT\n0       40\n1       40\n2       40\n\n\
        LIST OF PARTITIONS\n==================\nNAMESPACE  TOPIC  PARTITION  LEADER-ID\nkafka      t      0          0";
    let found = rpk_leadership(text).expect("a distribution");
    assert_eq!(led(&found), [("0", Some(15)), ("1", None), ("2", Some(0))]);
    assert_eq!(
        found.brokers.iter().map(|broker| broker.replicas).collect::<Vec<_>>(),
        [Some(40); 3]
    );
    assert_eq!(found.no_leader, Some(1));
    assert_eq!(rpk_leadership("LEADER DISTRIBUTION was uneven\n1 15"), None);
}
