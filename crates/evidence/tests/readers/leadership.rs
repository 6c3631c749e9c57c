//! Leadership metrics and their ranking against a signal. Expected values come from the incident
//! report.

use evidence::query::{Query, QuerySpec, promql};
use evidence::reading::{Cell, Data, Headline, Outcome, Point, Reading, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use kafka::{
    Distribution, Judgement, KnownBrokers, Leadership, LeadershipMetric, LeadershipSeries, Move,
    Origin, QueryFilter, Signal, Unavailability, describe_scrapes, moved, origin_of, partitions,
    query_for, reduce_to_measurement, scrapes, spearman, steps, worst_per_broker,
};

const AT: Micros = Micros(1_789_047_000_000_000);
/// Partitions led among the 4,742, brokers A to H.
const LED: [u64; 8] = [864, 771, 756, 739, 674, 603, 258, 77];
/// FetchFollower local p75 in ms: blocked, elevated 17 to 47, clean at most 2.
const STALL: [&str; 8] = ["84", "47", "41", "36", "26", "17", "2", "1.4"];

fn series(labels: &[(&str, &str)], points: &[(Micros, &str)]) -> Series {
    let labels =
        labels.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let point = |(at, value): &(Micros, &str)| Point {
        at: *at,
        value: Number::parse(value).expect("a number"),
    };
    Series::new(labels, points.iter().map(point).collect(), 0)
}

fn pod(index: usize) -> String {
    format!("broker-{}", char::from(b'a' + u8::try_from(index).expect("few")))
}

fn counted() -> Vec<Series> {
    let one = |(index, led): (usize, &u64)| {
        series(&[("broker", &(index + 1).to_string())], &[(AT, &led.to_string())])
    };
    LED.iter().enumerate().map(one).collect()
}

fn stalls() -> Vec<Series> {
    STALL
        .iter()
        .enumerate()
        .map(|(index, value)| series(&[("pod", &pod(index))], &[(AT, value)]))
        .collect()
}

/// Ten brokers; I and J were last seen an hour before.
fn known() -> KnownBrokers {
    let one = |index: usize| {
        let at = if index < 8 { AT } else { AT.plus_secs(-3_600) };
        series(
            &[("id", &(index + 1).to_string()), ("address", &format!("{}:9093", pod(index)))],
            &[(at, "1")],
        )
    };
    KnownBrokers::read(&(0..10).map(one).collect::<Vec<_>>())
}

/// Takes a broker without a count to lead nothing, so that the total is known.
fn complete(counts: &Leadership) -> Distribution {
    let mut counts = counts.clone();
    for broker in &mut counts.brokers {
        broker.led.get_or_insert(0);
    }
    Distribution::from_counts(counts)
}

const COUNTED: &str = r#"sort_desc(count_values("broker", kafka_topic_partition_leader))"#;

#[test]
fn the_even_share_is_the_mean_of_the_eight_brokers_that_report() {
    let led = LeadershipSeries::read(COUNTED, &counted()).expect("counts");
    let found = led.at(AT, &known());
    let distribution = complete(&found);
    let totals = distribution.totals().expect("a total");
    assert_eq!((totals.led(), found.brokers.len()), (4_742, 10));
    assert_eq!([totals.even_share().round(), totals.restored_share().round()], [593.0, 474.0]);
    assert_eq!(totals.ratio(864).map(|ratio| format!("{ratio:.2}")).as_deref(), Some("1.46"));
    let rows = distribution.table().rows;
    let ratio = Cell::Number(Number::parse("1.46").expect("a number"));
    assert_eq!([&rows[0][2], &rows[9][2]], [&ratio, &Cell::None]);
    let out: Vec<_> = found
        .brokers
        .iter()
        .filter(|broker| broker.out == Some(Unavailability::DidNotReport))
        .map(|broker| broker.name())
        .collect();
    assert_eq!(out, ["broker-i, id 9 (did not report)", "broker-j, id 10 (did not report)"]);
}

#[test]
fn the_order_of_leadership_is_the_order_of_the_stall_eight_of_eight() {
    let mut found = LeadershipSeries::read(COUNTED, &counted()).expect("counts").at(AT, &known());
    // The report ranks the eight brokers that were running.
    found.brokers.retain(|broker| broker.led.is_some());
    let signal = Signal::of(
        r#"histogram_quantile(0.75, rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))"#,
    );
    let (_, values) = worst_per_broker(&signal, &stalls(), AT).expect("brokers");
    let ranking = complete(&found).totals().expect("a total").rank(&signal, &values, &known());
    assert_eq!((ranking.rows.len(), ranking.same_order, ranking.apart.len()), (8, true, 0));
    assert!((ranking.spearman.expect("eight") - 1.0).abs() < 1e-12);
    let sentence = ranking.sentence(&signal);
    assert!(
        sentence.starts_with("The order by FetchFollower local time (ms) is the order of partitions led, 8 of 8 brokers"),
        "{sentence}"
    );
    assert!(sentence.contains("of 40320 possible orders"), "{sentence}");
}

#[test]
fn broker_states_follow_from_the_limits() {
    let state = |signal: Signal, value: f64| Judgement::of(&signal, value).map(Judgement::word);
    assert_eq!(state(Signal::ProcessorIdle, 0.0), Some("blocked"));
    assert_eq!(state(Signal::ProcessorIdle, 0.9), Some("clean"));
    assert_eq!(state(Signal::ProcessorIdlePercent, 12.0), Some("blocked"));
    assert_eq!(state(Signal::ProcessorIdlePercent, 90.0), Some("clean"));
    assert_eq!(state(Signal::FollowerLocalTime, 17.0), Some("elevated"));
    assert_eq!(state(Signal::FollowerLocalTime, 2.0), Some("clean"));
    assert_eq!(state(Signal::Other("x".into()), 2.0), None);
}

/// 0.5 % idle is blocked, a share of 0.5 is not.
#[test]
fn one_unit_applies_to_the_whole_response() {
    let idle =
        |values: [&str; 2]| values.map(|value| series(&[("pod", "broker-a")], &[(AT, value)]));
    let signal = |values| Signal::of_answer("kafka_network_processor_idle_percent", &idle(values));
    assert_eq!(Judgement::of(&signal(["0.5", "93"]), 0.5), Some(Judgement::Blocked));
    assert_eq!(Judgement::of(&signal(["0.5", "0.93"]), 0.5), Some(Judgement::Clean));
}

/// Where all brokers are blocked, no value is large enough to look like percent at first sight.
#[test]
fn network_processors_that_are_idle_2_percent_at_most_are_blocked() {
    let idle = ["1.8", "1.2", "2.1"].map(|value| series(&[("pod", "broker-a")], &[(AT, value)]));
    let signal = Signal::of_answer("kafka_network_processor_idle_percent", &idle);
    assert_eq!(Judgement::of(&signal, 1.8), Some(Judgement::Blocked));
}

/// Counts the brokers that can be joined, given their addresses and the signal's broker label.
fn joined(address: fn(u64) -> String, label: &str, name: fn(u64) -> String) -> usize {
    let info =
        |id: u64| series(&[("id", &id.to_string()), ("address", &address(id))], &[(AT, "1")]);
    let known = KnownBrokers::read(&(1..=10).map(info).collect::<Vec<_>>());
    let signal: Vec<Series> =
        (1..=8).map(|id| series(&[(label, &name(id))], &[(AT, "1")])).collect();
    let (_, values) = worst_per_broker(&Signal::RequestQueue, &signal, AT).expect("brokers");
    let led = LeadershipSeries::read(COUNTED, &counted()).expect("counts").at(AT, &known);
    complete(&led)
        .totals()
        .expect("a total")
        .rank(&Signal::RequestQueue, &values, &known)
        .rows
        .len()
}

#[test]
fn outside_kubernetes_brokers_are_joined_by_host_whatever_the_port() {
    assert_eq!(
        joined(
            |id| format!("broker-{id}.example:9092"),
            "instance",
            |id| format!("broker-{id}.example:7071")
        ),
        8
    );
}

#[test]
fn pods_are_joined_by_their_number_where_addresses_are_ips() {
    assert_eq!(joined(|id| format!("10.0.0.{id}:9092"), "pod", |id| format!("kafka-{id}")), 8);
}

#[test]
fn brokers_that_share_a_host_are_neither_joined_by_it_nor_counted_twice() {
    let info = |id: u64| {
        series(
            &[("id", &id.to_string()), ("address", &format!("one.example:909{id}"))],
            &[(AT, "1")],
        )
    };
    let known = KnownBrokers::read(&[info(1), info(2)]);
    assert_eq!(known.id("one.example:7071"), None);
    let count = |port: &str| series(&[("instance", &format!("one.example:{port}"))], &[(AT, "5")]);
    let led = LeadershipSeries::read(
        "kafka_server_replicamanager_leadercount",
        &[count("7071"), count("7072")],
    )
    .expect("counts");
    assert_eq!(led.at(AT, &known).brokers.len(), 2);
}

#[test]
fn names_that_nothing_joins_are_not_guessed() {
    let found = LeadershipSeries::read(COUNTED, &counted())
        .expect("counts")
        .at(AT, &KnownBrokers::default());
    let (_, values) = worst_per_broker(&Signal::FollowerLocalTime, &stalls(), AT).expect("brokers");
    let ranking = complete(&found).totals().expect("a total").rank(
        &Signal::FollowerLocalTime,
        &values,
        &KnownBrokers::default(),
    );
    assert_eq!((ranking.rows.len(), ranking.apart.len(), ranking.spearman), (0, 16, None));
    assert!(ranking.sentence(&Signal::FollowerLocalTime).contains("kafka_broker_info"));
}

#[test]
fn pods_that_end_with_the_id_are_joined_without_help() {
    let found = LeadershipSeries::read(COUNTED, &counted())
        .expect("counts")
        .at(AT, &KnownBrokers::default());
    let values: Vec<_> =
        (1..=8).map(|id| (format!("prod-kafka-{id}"), Number::count(100 - id))).collect();
    assert_eq!(
        complete(&found)
            .totals()
            .expect("a total")
            .rank(&Signal::Other("m".into()), &values, &KnownBrokers::default())
            .rows
            .len(),
        8
    );
}

/// Expected values were computed independently, with Pearson's formula over the ranks.
#[test]
fn the_rank_correlation_is_that_of_an_independent_computation() {
    let close = |pairs: &[(f64, f64)], expected: f64| {
        assert!((spearman(pairs).expect("pairs") - expected).abs() < 1e-12)
    };
    close(&[(1.0, 5.0), (2.0, 6.0), (3.0, 7.0), (4.0, 8.0), (5.0, 7.0)], 0.820_782_681_668_123_3);
    close(&[(1.0, 3.0), (2.0, 2.0), (3.0, 1.0)], -1.0);
    assert_eq!(spearman(&[(1.0, 1.0), (2.0, 2.0)]), None);
    assert_eq!(spearman(&[(1.0, 1.0), (2.0, 1.0), (3.0, 1.0)]), None);
    assert_eq!(spearman(&[(1.0, 1.0), (2.0, f64::NAN), (3.0, 1.0)]), None);
}

#[test]
fn every_usual_name_is_known_and_nothing_else_is_read_as_counts() {
    let origin = |query: &str| origin_of(query).map(|(origin, _)| origin);
    for query in [
        "kafka_server_replicamanager_leadercount{namespace=\"a\"}",
        "sum by (pod) (kafka_server_replicamanager_leadercount)",
        "sum by (instance) (kafka_server_ReplicaManager_Value{name=\"LeaderCount\"})",
    ] {
        assert_eq!(origin(query), Some(Origin::ReplicaManager), "{query}");
    }
    for query in [
        "count_values(\"leader\", max by (topic, partition) (kafka_topic_partition_leader))",
        "count by (topic, leader) (count_values by (topic, partition) (\"leader\", kafka_topic_partition_leader))",
        "sum by (leader) (count_values(\"leader\", kafka_topic_partition_leader) or on (leader) label_replace(0 * group by (id) (kafka_broker_info), \"leader\", \"$1\", \"id\", \"(.*)\"))",
        "kafka_topic_partition_leader{topic=\"core.events\"}",
    ] {
        assert_eq!(origin(query), Some(Origin::Exporter), "{query}");
    }
    for query in [
        "max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3",
        "count(kafka_topic_partition_leader == 1)",
        "sum(changes(kafka_topic_partition_leader[10m]))",
        "topk(3, kafka_server_replicamanager_leadercount)",
        "kafka_server_ReplicaManager_Value{name=\"PartitionCount\"}",
        "up",
    ] {
        assert_eq!(origin(query), None, "{query}");
    }
    let total = [series(&[], &[(AT, "4742")])];
    assert_eq!(LeadershipSeries::read("count(kafka_topic_partition_leader)", &total), None);
}

#[test]
fn a_missing_sample_is_a_gap_not_zero() {
    let later = AT.plus_secs(300);
    let pods = [
        series(&[("pod", "broker-a")], &[(AT, "981"), (later, "1649")]),
        series(&[("pod", "broker-i")], &[(AT, "980")]),
    ];
    let led =
        LeadershipSeries::read("kafka_server_replicamanager_leadercount", &pods).expect("counts");
    let found = led.at(later, &KnownBrokers::default());
    let pairs: Vec<_> = found.brokers.iter().map(|broker| (broker.led, broker.out)).collect();
    assert_eq!(pairs, [(Some(1_649), None), (None, Some(Unavailability::DidNotReport))]);
    assert_eq!(
        (led.nearest(AT.plus_secs(100)), led.nearest(AT.plus_secs(-1))),
        (Some(AT), Some(AT))
    );
}

#[test]
fn a_live_broker_omitted_by_the_exporter_leads_zero() {
    let found = LeadershipSeries::read(COUNTED, &counted()[..7]).expect("counts").at(AT, &known());
    let h = found.brokers.iter().find(|broker| broker.id == "8").expect("broker 8");
    assert_eq!((h.led, h.out), (Some(0), None));
}

/// Prometheus 2.42's response to the page's query: counts, and the addresses of all ten brokers.
#[test]
fn one_reading_names_the_brokers_that_are_down_and_those_that_lead_nothing() {
    let info = |id: usize| {
        let value = if id > 8 { "NaN" } else { "1" };
        series(
            &[("id", &id.to_string()), ("address", &format!("{}:9093", pod(id - 1)))],
            &[(AT, value)],
        )
    };
    let answer: Vec<Series> = counted().into_iter().take(7).chain((1..=10).map(info)).collect();
    let names = ["kafka_topic_partition_leader", "kafka_broker_info"].map(str::to_owned);
    let query =
        query_for(LeadershipMetric::Leaders, &names, QueryFilter::default()).expect("a query");
    let found =
        LeadershipSeries::read(&query, &answer).expect("counts").at(AT, &KnownBrokers::default());
    let led: Vec<Option<u64>> = found.brokers.iter().map(|broker| broker.led).collect();
    assert_eq!(
        led,
        [
            Some(864),
            Some(771),
            Some(756),
            Some(739),
            Some(674),
            Some(603),
            Some(258),
            Some(0),
            None,
            None
        ]
    );
    assert_eq!(found.brokers[9].short_name(), "broker-j, id 10");
}

fn reading(query: &str, series: Vec<Series>) -> Reading {
    let mut reading = Reading::succeeded(
        Outcome::of_series(&series),
        Headline::of_series(&series),
        Data::Series { series },
    );
    reduce_to_measurement(&mut reading, query);
    reading
}

#[test]
fn headline_and_chart_of_a_reading_have_partitions_led_and_neither_addresses_nor_ids() {
    let info = |id: usize| {
        let value = if id > 8 { "NaN" } else { "1" };
        series(
            &[("id", &id.to_string()), ("address", &format!("{}:9093", pod(id - 1)))],
            &[(AT, value)],
        )
    };
    let names = ["kafka_topic_partition_leader", "kafka_broker_info"].map(str::to_owned);
    let query =
        query_for(LeadershipMetric::Leaders, &names, QueryFilter::default()).expect("a query");
    let led = reading(&query, counted().into_iter().take(7).chain((1..=10).map(info)).collect());
    assert_eq!(led.headline.phrase(), "10 series, 0 to 864 partitions led");
    let Data::Series { series: brokers } = led.data else { panic!("no series") };
    let drawn: Vec<usize> = brokers.iter().map(|one| one.points.len()).collect();
    assert_eq!(drawn, [1; 10], "the last two are gone, and so lead zero");
    let leader = |partition: &str, id: &str| {
        series(&[("topic", "core.events"), ("partition", partition)], &[(AT, id)])
    };
    let leaders = reading(
        "kafka_topic_partition_leader",
        vec![leader("0", "7"), leader("1", "7"), leader("2", "9")],
    );
    assert_eq!(leaders.headline.phrase(), "2 series, 1 to 2 partitions led");
}

#[test]
fn counts_alone_stay_as_the_source_has_them() {
    assert_eq!(reading(COUNTED, counted()).data, Data::Series { series: counted() });
}

#[test]
fn a_response_with_only_leaders_is_flagged() {
    let led = LeadershipSeries::read(COUNTED, &counted()).expect("counts");
    let says = |known: &KnownBrokers| {
        Distribution::from_counts(led.at(AT, known))
            .describe()
            .contains("brokers that lead nothing are not in this metric")
    };
    assert!(says(&KnownBrokers::default()) && !says(&known()));
}

#[test]
fn broker_metrics_give_follower_counts() {
    let one = |labels: &[(&str, &str)], value| {
        series(&[&[("pod", "kafka-1")], labels].concat(), &[(AT, value)])
    };
    let lost = series(&[("pod", "kafka-2")], &[(AT, "NaN")]);
    let names =
        ["kafka_server_replicamanager_leadercount", "kafka_server_replicamanager_partitioncount"]
            .map(str::to_owned);
    let query =
        query_for(LeadershipMetric::Leaders, &names, QueryFilter::default()).expect("a query");
    let led = LeadershipSeries::read(
        &query,
        &[one(&[], "980"), lost, one(&[("counts", "replicas")], "2940")],
    )
    .expect("counts");
    let found = led.at(AT, &KnownBrokers::default());
    let numbers: Vec<_> =
        found.brokers.iter().map(|broker| (broker.led, broker.following(), broker.out)).collect();
    assert_eq!(
        numbers,
        [(Some(980), Some(1_960), None), (None, None, Some(Unavailability::DidNotReport))]
    );
}

#[test]
fn a_broker_that_leads_only_other_topics_leads_none_of_the_chosen() {
    let leader =
        |topic: &str, id: &str| series(&[("topic", topic), ("partition", "0")], &[(AT, id)]);
    let mut led = LeadershipSeries::read(
        "kafka_topic_partition_leader",
        &[leader("core.events", "1"), leader("audit", "2")],
    )
    .expect("leaders");
    led.keep_topics(|topic| topic == "core.events");
    let counts: Vec<_> =
        led.at(AT, &KnownBrokers::default()).brokers.iter().map(|broker| broker.led).collect();
    assert_eq!(counts, [Some(1), Some(0)]);
}

#[test]
fn leaders_of_partitions_are_counted_and_what_moved_is_found() {
    let leader = |partition: &str, before: &str, after: &str| {
        series(
            &[("topic", "core.events"), ("partition", partition)],
            &[(AT, before), (AT.plus_secs(60), after)],
        )
    };
    let raw = [leader("0", "1", "1"), leader("1", "1", "2"), leader("2", "2", "2")];
    let led = LeadershipSeries::read("kafka_topic_partition_leader{topic=\"core.events\"}", &raw)
        .expect("leaders");
    let (before, after) =
        (led.at(AT, &KnownBrokers::default()), led.at(AT.plus_secs(60), &KnownBrokers::default()));
    let changes: Vec<_> = steps(&before, &after)
        .into_iter()
        .map(|step| (step.broker, step.before, step.after))
        .collect();
    assert_eq!(changes, [("1".to_owned(), Some(2), Some(1)), ("2".to_owned(), Some(1), Some(2))]);
    let (first, second) = (
        led.partitions_at(AT).expect("first"),
        led.partitions_at(AT.plus_secs(60)).expect("second"),
    );
    assert_eq!(
        moved(&first, &second),
        [Move { topic: "core.events", partition: 1, from: Some("1"), to: Some("2") }]
    );
}

/// The exporter has no sample of a partition without a leader, and goes on with the rest.
#[test]
fn case_36_a_partition_that_leaves_the_metric_while_its_topic_stays_has_lost_its_leader() {
    let (before, after) = (AT, AT.plus_secs(60));
    let leader = |topic: &str, partition: &str, times: &[Micros]| {
        let points: Vec<(Micros, &str)> = times.iter().map(|at| (*at, "9")).collect();
        series(&[("topic", topic), ("partition", partition)], &points)
    };
    let answer = [
        leader("t", "0", &[before, after]),
        leader("t", "1", &[before]),
        leader("deleted", "0", &[before]),
    ];
    let led = LeadershipSeries::read("kafka_topic_partition_leader", &answer).expect("leaders");
    let (first, second) =
        (led.partitions_at(before).expect("first"), led.partitions_at(after).expect("second"));
    let lost = Move { topic: "t", partition: 1, from: Some("9"), to: None };
    assert_eq!(moved(&first, &second), [lost]);
    assert_eq!(moved(&second, &first), [Move { from: None, to: Some("9"), ..lost }]);
}

#[test]
fn a_partition_that_only_one_output_of_kafka_topics_has_did_not_move() {
    let line = |partition: u32, leader: &str| {
        format!("\tTopic: t\tPartition: {partition}\tLeader: {leader}\tReplicas: 1,3\tIsr: 1\n")
    };
    let (before, after) = (
        partitions(&(line(0, "1") + &line(1, "1"))),
        partitions(&(line(0, "none") + &line(2, "3"))),
    );
    assert_eq!(
        moved(&before, &after),
        [Move { topic: "t", partition: 0, from: Some("1"), to: None }]
    );
}

#[test]
fn queries_use_the_metric_names_of_the_source() {
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    let ask = |wanted, has: &[&str], topics, group| {
        query_for(wanted, &names(has), QueryFilter { topics, group, series: "" })
    };
    let measurement = |query: Option<String>| Some(query?.split(" or ").next()?.to_owned());
    let exporter = [
        "kafka_topic_partition_leader",
        "kafka_consumergroup_lag",
        "kafka_server_replicamanager_leadercount",
    ];
    assert_eq!(
        measurement(ask(LeadershipMetric::Leaders, &exporter, "core.*", "replicator-1")).as_deref(),
        Some(
            "count_values(\"broker\", max by (topic, partition) (kafka_topic_partition_leader{topic=~\"core.*\"} and on (topic, partition) \
             kafka_consumergroup_lag{consumergroup=\"replicator-1\"}))"
        )
    );
    assert_eq!(
        measurement(ask(LeadershipMetric::Leaders, &["kafka_server_ReplicaManager_Value"], "", ""))
            .as_deref(),
        Some("kafka_server_ReplicaManager_Value{name=\"LeaderCount\"}")
    );
    assert_eq!(
        ask(LeadershipMetric::Leaders, &["kafka_server_replicamanager_leadercount"], "core.*", ""),
        None
    );
    assert_eq!(ask(LeadershipMetric::Leaders, &["up"], "", ""), None);
    assert_eq!(
        ask(
            LeadershipMetric::FollowerLocalTime,
            &["kafka_network_requestmetrics_75thpercentile"],
            "",
            ""
        )
        .as_deref(),
        Some(
            "kafka_network_requestmetrics_75thpercentile{name=\"LocalTimeMs\",request=\"FetchFollower\"}"
        )
    );
    let hostile =
        ask(LeadershipMetric::Leaders, &exporter, "a\"} or up{x=\"", "").expect("a query");
    assert_eq!(promql::metric_names(&hostile), ["kafka_topic_partition_leader"]);
    let named = ["kafka_topic_partition_leader", "kafka_broker_info"];
    for query in [
        ask(LeadershipMetric::Leaders, &exporter, "", ""),
        ask(LeadershipMetric::Leaders, &exporter[1..], "", ""),
        ask(LeadershipMetric::Leaders, &named, "", ""),
    ] {
        let query = query.expect("a query");
        assert!(origin_of(&query).is_some() && promql::check(&query).is_ok(), "{query}");
    }
}

/// Metric names from kafka_exporter and the usual JMX exporter rules.
const OWN: [&str; 12] = [
    "kafka_broker_info",
    "kafka_consumergroup_lag",
    "kafka_controller_controllerstats_leaderelectionrateandtimems_count",
    "kafka_controller_controllerstats_uncleanleaderelections_total",
    "kafka_network_processor_idle_percent",
    "kafka_network_requestmetrics_localtimems",
    "kafka_network_requestmetrics_throttletimems",
    "kafka_server_replicamanager_leadercount",
    "kafka_server_replicamanager_reassigningpartitions",
    "kafka_topic_partition_leader",
    "kafka_topic_partition_under_replicated_partition",
    "kafka_topic_partitions",
];
/// Metric names from AWS MSK and the JMX exporter without rules.
const SHARED: [&str; 6] = [
    "kafka_controller_ControllerStats_Count",
    "kafka_controller_KafkaController_Value",
    "kafka_network_RequestMetrics_75thPercentile",
    "kafka_network_RequestMetrics_99thPercentile",
    "kafka_network_SocketServer_Value",
    "kafka_server_ReplicaManager_Value",
];

#[test]
fn a_reading_of_one_cluster_narrows_every_selector() {
    let wanted = [
        LeadershipMetric::Leaders,
        LeadershipMetric::FollowerLocalTime,
        LeadershipMetric::ProcessorIdle,
        LeadershipMetric::Throttling,
    ];
    let (own, shared) = (OWN.map(str::to_owned), SHARED.map(str::to_owned));
    let cases = wanted
        .iter()
        .map(|wanted| (*wanted, &own[..]))
        .chain(wanted.iter().map(|wanted| (*wanted, &shared[..])));
    for (wanted, names) in cases {
        let query = query_for(
            wanted,
            names,
            QueryFilter { series: "cluster=\"prod\"", ..QueryFilter::default() },
        )
        .expect("a query");
        let selectors = query.matches("kafka_").count();
        assert_eq!(
            (promql::check(&query), query.matches("cluster=\"prod\"").count()),
            (Ok(()), selectors),
            "{query}"
        );
    }
}

#[test]
fn only_a_list_of_matchers_narrows_a_reading() {
    for text in ["cluster=\"prod\"", "cluster=\"prod\", job=~\"kafka.*\"", "pod!=\"a}\""] {
        assert!(promql::are_matchers(text), "{text}");
    }
    for text in [
        "prod",
        "cluster=prod",
        "a=\"b\"} or up{a=\"b\"",
        "a=\"b\"} #",
        "a=\"b\" #",
        "a=\"b\"} offset 5m",
    ] {
        assert!(!promql::are_matchers(text), "{text}");
    }
}

#[test]
fn signals_that_share_a_metric_are_selected_and_recognised_by_label() {
    let names = SHARED.map(str::to_owned);
    let idle = query_for(LeadershipMetric::ProcessorIdle, &names, QueryFilter::default());
    let expected = "kafka_network_SocketServer_Value{name=\"NetworkProcessorAvgIdlePercent\"}";
    assert_eq!((idle.as_deref(), Signal::of(expected)), (Some(expected), Signal::ProcessorIdle));
    let queue = "kafka_network_RequestChannel_Value{name=\"RequestQueueSize\"}";
    assert_eq!(Signal::of(queue), Signal::RequestQueue);
}

#[test]
fn less_idle_time_is_worse_whatever_is_idle() {
    let less_is_worse = |query: &str| Signal::of(query).less_is_worse();
    assert!(less_is_worse(
        "kafka_server_KafkaRequestHandlerPool_OneMinuteRate{name=\"RequestHandlerAvgIdlePercent\"}"
    ));
    assert!(!less_is_worse("kafka_server_delayedoperationpurgatory_purgatorysize"));
}

/// Covers both queries against an exporter that reports -1 for leaderless partitions.
#[test]
fn minus_one_means_leaderless() {
    let partition = |number: &str, leader: &str| {
        series(&[("topic", "t"), ("partition", number)], &[(AT, leader)])
    };
    let partitions = [partition("0", "1"), partition("1", "-1"), partition("2", "-1")];
    let counts =
        [("1", "1"), ("-1", "2")].map(|(broker, led)| series(&[("broker", broker)], &[(AT, led)]));
    for (query, answer) in
        [("kafka_topic_partition_leader", &partitions[..]), (COUNTED, &counts[..])]
    {
        let found = LeadershipSeries::read(query, answer)
            .expect("leaders")
            .at(AT, &KnownBrokers::default());
        let led: Vec<_> =
            found.brokers.iter().map(|broker| (broker.id.as_str(), broker.led)).collect();
        assert_eq!((led, found.no_leader), (vec![("1", Some(1))], Some(2)), "{query}");
    }
    let led = LeadershipSeries::read("kafka_topic_partition_leader", &partitions).expect("leaders");
    assert_eq!(led.partitions_at(AT).expect("partitions")[1].leader, None);
}

#[test]
fn pods_of_one_name_in_two_clusters_are_noticed() {
    let count = |cluster: &str, at: Micros| {
        series(&[("pod", "kafka-0"), ("strimzi_io_cluster", cluster)], &[(at, "980")])
    };
    let doubled = |answer: &[Series]| {
        LeadershipSeries::read("kafka_server_replicamanager_leadercount", answer)
            .expect("counts")
            .doubled
    };
    assert_eq!(doubled(&[count("prod", AT), count("test", AT)]).as_deref(), Some("kafka-0"));
    assert_eq!(
        doubled(&[count("prod", AT), count("test", AT.plus_secs(60))]),
        None,
        "one came after the other"
    );
}

fn by_minute(start: Micros, end: Micros) -> Query {
    Query {
        ask: QuerySpec::PromqlRange { text: "up".into(), step_secs: 60, piece_secs: None },
        window: Window { start, end },
    }
}

#[test]
fn a_target_that_is_missing_at_either_end_of_the_window_was_not_reached_there() {
    let minute = |mins: i64| AT.plus_secs(60 * mins);
    let up = series(&[("__name__", "up"), ("job", "kafka")], &[(minute(3), "1"), (minute(4), "1")]);
    let [target] = &scrapes(&[up], &by_minute(minute(0), minute(9)))[..] else {
        panic!("one target")
    };
    let [first, last] =
        [(0, 2), (5, 9)].map(|(start, end)| Window { start: minute(start), end: minute(end) });
    assert_eq!(target.missed, [first, last]);
}

#[test]
fn case_36_an_exporter_timeout_leaves_leadership_unknown() {
    let minute = |mins: i64| AT.plus_secs(60 * mins);
    let target = [("job", "kafka-exporter"), ("instance", "x:9308")];
    let of = |name: &'static str, points: &[(Micros, &str)]| {
        series(&[&[("__name__", name)], &target[..]].concat(), points)
    };
    // A broker goes down at minute 2: the exporter takes longer than the 10 s that a scrape may, then is back.
    let up = of(
        "up",
        &[
            (minute(0), "1"),
            (minute(1), "1"),
            (minute(2), "0"),
            (minute(3), "0"),
            (minute(4), "1"),
            (minute(8), "1"),
        ],
    );
    let took = of(
        "scrape_duration_seconds",
        &[
            (minute(0), "0.4"),
            (minute(1), "0.5"),
            (minute(2), "10.0"),
            (minute(3), "10.0"),
            (minute(4), "0.4"),
        ],
    );
    let found = scrapes(&[up, took], &by_minute(minute(0), minute(8)));
    assert_eq!(found.len(), 1);
    let missed: Vec<(Micros, Micros)> =
        found[0].missed.iter().map(|window| (window.start, window.end)).collect();
    assert_eq!(
        missed,
        [(minute(2), minute(3)), (minute(5), minute(7))],
        "zero, and not recorded at all"
    );
    assert_eq!((found[0].median_secs, found[0].longest_secs), (Some(0.5), Some(10.0)));
    assert!(describe_scrapes(&found).contains("could not be asked"));
    // The scrapes query mentions the leader metric but does not count leaders.
    let query = "(up or scrape_duration_seconds) and on (job) kafka_topic_partition_leader";
    assert_eq!(origin_of(query), None);
}

#[test]
fn racks_come_from_labels() {
    let in_rack =
        |pod: &str, rack: &str, led: &str| series(&[("pod", pod), ("rack", rack)], &[(AT, led)]);
    let all = [
        in_rack("kafka-0", "r1", "300"),
        in_rack("kafka-1", "r1", "100"),
        in_rack("kafka-2", "r2", "200"),
    ];
    let led = LeadershipSeries::read("kafka_server_replicamanager_leadercount", &all)
        .expect("counts")
        .at(AT, &KnownBrokers::default());
    let rows = |leadership: &Leadership| -> Vec<Vec<String>> {
        let table = complete(leadership).totals().expect("a total").group_table().expect("racks");
        let text = |cell: &Cell| match cell {
            Cell::Text(text) => text.clone(),
            Cell::Number(number) => number.text().to_owned(),
            Cell::Time(_) | Cell::None => "none".to_owned(),
        };
        table.rows.iter().map(|row| row.iter().map(text).collect()).collect()
    };
    // Balanced is 200 each: the two of r1 lead 400 of 400, the one of r2 200 of 200.
    assert_eq!(rows(&led), [["r1", "2", "0", "400", "1.00"], ["r2", "1", "0", "200", "1.00"]]);
}

/// Brokers A and I share a node, and I is offline. The even share is 593 of 4,742, and stored
/// findings compare with the 948 of two brokers among ten.
#[test]
fn a_node_has_the_ratio_of_its_brokers_that_report() {
    let mut found = LeadershipSeries::read(COUNTED, &counted()).expect("counts").at(AT, &known());
    for position in [0, 8] {
        found.brokers[position].group = Some("n1".to_owned());
    }
    let table = complete(&found).totals().expect("a total").group_table().expect("nodes");
    assert_eq!(
        table.rows.last().expect("n1").last(),
        Some(&Cell::Number(Number::parse("1.46").expect("a number")))
    );
    assert_eq!(
        complete(&found).totals().expect("a total").heaviest_group(),
        Some(("n1".to_owned(), 864, "91%".to_owned()))
    );
}
