use super::super::tests::{compare, metrics, rate, series, timer};
use super::super::{EpisodeSearch, QueueMap, RequestMetrics, Stage, StageChange, queue_map};
use super::*;
use evidence::query::{Query, QuerySpec};
use evidence::reading::Series;
use evidence::time::Micros;

/// The p75 of Produce purgatory time on the four brokers of the recording kafka-placement, as
/// Prometheus has it at 17:51:32 and 17:59:02.
const BEFORE: [f64; 4] = [44.0, 45.0, 45.0, 48.0];
const DURING: [f64; 4] = [139.0, 142.0, 140.0, 146.0];
const ALIKE: &str = "Produce purgatory time rose alike on all 4 brokers.";

/// One timer of the brokers `kafka-0`, `kafka-1` and so on.
fn timers(request: &str, stage: &str, p75_ms: &[f64]) -> Vec<Series> {
    let brokers = p75_ms.iter().enumerate();
    brokers.flat_map(|(id, ms)| timer(&format!("kafka-{id}"), request, stage, *ms)).collect()
}

fn waits(p75_ms: &[f64]) -> Vec<Series> {
    timers("Produce", "remote", p75_ms)
}

fn draft(map: &QueueMap) -> String {
    format!("{} {}", map.headline(), map.advice)
}

#[test]
fn no_broker_is_named_when_all_rose_alike() {
    let map = compare(&waits(&DURING), &waits(&BEFORE));
    let figures = "On the median broker, its p75 went from 45 ms to 141 ms. \
                   The brokers lie between 139 ms and 146 ms.";
    assert_eq!(draft(&map), format!("{ALIKE} {figures}"));
    assert_eq!((map.first, map.named), (None, false));
    assert!(map.peers.iter().all(|peer| peer.cell.qualifier == Some(Qualifier::Shared)));
    assert!(map.separating.unwrap().checks.iter().all(|check| !check.ask.contains("kafka-")));
}

#[test]
fn a_broker_that_rose_far_more_is_named() {
    let map = compare(&waits(&[139.0, 900.0, 140.0, 146.0]), &waits(&BEFORE));
    assert_eq!((map.broker.as_str(), map.first), ("kafka-1", Some(Stage::Remote)));
}

#[test]
fn a_slow_stage_of_one_broker_is_not_hidden_by_a_shared_one() {
    let with = |wait_ms: &[f64], local_ms| {
        [waits(wait_ms), timers("Produce", "local", &[2.0, local_ms, 2.0, 2.0])].concat()
    };
    let map = compare(&with(&DURING, 400.0), &with(&BEFORE, 2.0));
    assert_eq!((map.broker.as_str(), map.first), ("kafka-1", Some(Stage::Local)));
    assert_eq!(compare(&with(&DURING, 9.0), &with(&BEFORE, 2.0)).headline(), ALIKE);
}

#[test]
fn a_shorter_rise_of_most_brokers_sets_none_of_them_apart() {
    let with = |wait_ms: &[f64], queue_ms: &[f64]| {
        [waits(wait_ms), timers("FetchConsumer", "responsequeue", queue_ms)].concat()
    };
    let map = compare(&with(&DURING, &[28.0, 30.0, 9.0, 29.0]), &with(&BEFORE, &[8.0; 4]));
    assert_eq!(map.headline(), ALIKE);
    assert!(map.peers.iter().all(|peer| peer.cell.qualifier == Some(Qualifier::Shared)));
}

#[test]
fn the_broker_that_throttles_consumers_is_named_while_all_are_slower() {
    let with = |wait_ms: &[f64], delay_ms| {
        let delays = timers("FetchConsumer", "throttle", &[0.0, 0.0, delay_ms, 0.0]);
        metrics(&[waits(wait_ms), delays].concat())
    };
    let (incident, healthy) = (with(&DURING, 800.0), with(&BEFORE, 0.0));
    let map = queue_map(None, &incident, Some(&healthy), None).unwrap();
    // The p99 of the samples is three times their p75, and peaks 3% higher.
    assert_eq!(map.headline(), "A quota delays FetchConsumer requests by up to 2.5 s on kafka-2.");
    assert!(map.advice.ends_with(ALIKE), "{}", map.advice);
    assert_eq!(map.peers_by, "FetchConsumer, quota delay");
    assert_eq!(map.peers[0].broker, "kafka-2");

    let other = queue_map(Some("kafka-3"), &incident, Some(&healthy), None).unwrap();
    assert_eq!(other.headline(), ALIKE);
    assert!(other.advice.contains("kafka-2 throttles FetchConsumer"), "{}", other.advice);
}

#[test]
fn consumers_that_wait_longer_for_data_are_no_slow_stage() {
    let with = |ms| ["remote", "total"].map(|stage| timers("FetchConsumer", stage, &[ms, 5.0]));
    let map = compare(&with(500.0).concat(), &with(5.0).concat());
    assert_eq!(map.conclusion, Conclusion::NoSlowStage);
    assert_eq!(map.rows[0].cells[2].verdict, StageChange::ByDesign);
}

#[test]
fn a_broker_without_consumers_has_not_stopped() {
    let idle = [rate("kafka-0", "FetchConsumer", 0.0)];
    let all = [waits(&[45.0]), timers("FetchConsumer", "local", &[1.0]), idle.to_vec()].concat();
    assert!(compare(&all, &all).said.starts_with("No stage is clearly slower"));
}

#[test]
fn a_broker_without_writes_is_counted_but_not_compared() {
    let with = |p75_ms: &[f64]| [waits(p75_ms), vec![rate("kafka-2", "Produce", 0.0)]].concat();
    let map = compare(&with(&[90.0, 95.0, 0.0]), &with(&[45.0, 45.0, 0.0]));
    assert_eq!(map.headline(), "Produce purgatory time rose alike on 2 of 3 brokers.");
}

#[test]
fn a_silent_broker_may_be_the_cause_of_the_rise() {
    let map = compare(&waits(&DURING[..3]), &waits(&BEFORE));
    assert_eq!((map.broker.as_str(), map.said.as_str()), ("kafka-3", "Not enough data."));
}

#[test]
fn a_large_cluster_may_have_a_few_exceptions() {
    let during = [vec![140.0; 97], vec![45.0; 3]].concat();
    let map = compare(&waits(&during), &waits(&[45.0; 100]));
    assert_eq!(map.headline(), "Produce purgatory time rose alike on 97 of 100 brokers.");
}

#[test]
fn a_brief_rise_of_all_brokers_is_no_episode_of_each() {
    let read = |values: &[f64]| {
        let name = ("__name__", "kafka_network_requestmetrics_localtimems");
        let labels = |pod| [name, ("pod", pod), ("request", "Produce"), ("quantile", "0.75")];
        ["kafka-0", "kafka-1", "kafka-2"].map(|pod| series(&labels(pod), values))
    };
    let all = read(&[[2.0; 5], [400.0; 5], [2.0; 5]].concat());
    let window = Window { start: Micros(0), end: Micros::from_secs(840) };
    let query = Query { ask: QuerySpec::promql_range("timers".to_owned(), 60), window };
    let (incident, healthy) =
        (RequestMetrics::read_response(&query, &all), metrics(&read(&[2.0; 15])));
    let search = EpisodeSearch::new(&query, &all, &incident, &healthy);
    let whole = queue_map(None, &incident, Some(&healthy), None).unwrap();
    let map = search.focus(whole, &search.find(), None, None, None);
    assert_eq!(map.headline(), "Produce handler time rose alike on all 3 brokers.");
    assert!(!map.advice.contains("kafka-"), "{}", map.advice);
}
