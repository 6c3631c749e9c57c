use super::*;
use crate::data::metrics::of_convoy;
use crate::data::time::sep;

#[test]
fn every_reported_value_of_the_labs_readme_holds() {
    let readme = include_str!("../../../../../../tools/lab/README.md");
    let table = readme.split("\n## ").find(|part| part.starts_with("Reported values as PromQL"));
    let rows = table.unwrap().lines().filter(|line| line.contains(" | `")).filter_map(|line| {
        let cells = line.trim_matches('|').split(" | ").map(|cell| cell.trim().trim_matches('`'));
        <[&str; 4]>::try_from(cells.collect::<Vec<_>>()).ok()
    });
    let rows: Vec<_> = rows.collect();
    assert!(rows.len() > 40, "{} rows", rows.len());

    let prometheus = Prometheus::start(None);
    for [figure, time, query, expected] in rows {
        let time: Vec<i64> = time.split(['T', ':']).map(|part| part.parse().unwrap()).collect();
        let found = prometheus.read_value(query, sep(time[0], time[1], time[2]));
        let decimals = expected.split_once('.').map_or(0, |(_, decimals)| decimals.len());
        assert_eq!(format!("{found:.decimals$}"), expected, "{figure}: {query}");
    }
}

#[test]
fn the_detection_queries_answer_throughout_the_incident() {
    let prometheus = Prometheus::start(None);
    for at in [sep(3, 4, 11), sep(6, 22, 37), sep(9, 20, 3), sep(10, 15, 0)] {
        let blocked = prometheus.list_pods(BLOCKED_LISTENER, at);
        assert_eq!(blocked.len(), 1, "at {at}");
        assert_eq!(prometheus.list_pods(PARKED_WRITES, at), blocked);
        assert!(prometheus.list_pods(FOLLOWER_TIME, at).contains(&blocked[0]));
        assert_eq!(prometheus.list_pods(IMBALANCE, at).len(), 3);
        assert!(prometheus.find_value(CONCENTRATION, at).is_some());
        let widths = prometheus.query_by("consumergroup", WIDE_MEMBERS, at);
        assert_eq!(widths.into_values().collect::<Vec<_>>(), [4_742.0; 8]);
    }
    assert_eq!(prometheus.list_pods(FULL_QUEUE, sep(10, 16, 27)), ["broker-d"]);
}

#[test]
fn every_series_has_a_sample_each_minute_until_the_data_ends() {
    let store = of_convoy();
    let last_minutes = [sep(11, 11, 58), sep(11, 11, 59), sep(11, 12, 0)].map(|at| at * 1_000);
    for (position, labels) in store.series().iter().enumerate() {
        let mut samples = Vec::new();
        store.read(position, last_minutes[0]..=i64::MAX, &mut samples);
        let times: Vec<i64> = samples.iter().map(|sample| sample.at_ms).collect();
        assert_eq!(times, last_minutes, "{labels:?}");
    }
}

#[test]
fn a_broker_that_has_left_leads_no_partition() {
    let leaders = r#"count_values("id", kafka_topic_partition_leader)"#;
    let led = Prometheus::start(None).query_by("id", leaders, sep(4, 12, 0));
    assert!(!led.contains_key("8"), "{led:?}");
    assert_eq!(led.values().sum::<f64>(), 4_742.0);
}
