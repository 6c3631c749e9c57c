use super::*;
use evidence::reading::{Outcome, Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;

/// Samples of one percentile, scattered around `ms`.
fn around(ms: f64) -> Vec<f64> {
    [0.97, 1.0, 1.03, 0.99, 1.01].map(|part| ms * part).to_vec()
}

pub(super) fn series(labels: &[(&str, &str)], values: &[f64]) -> Series {
    let labels =
        labels.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    let point = |(place, value): (i64, &f64)| Point {
        at: Micros::from_secs(60 * place),
        value: Number::parse(&value.to_string()).unwrap(),
    };
    Series {
        labels,
        outcome: Outcome::Value,
        points: (0..).zip(values).map(point).collect(),
        histograms: 0,
    }
}

pub(super) fn timer(broker: &str, request: &str, name: &str, p75_ms: f64) -> Vec<Series> {
    let name = format!("kafka_network_requestmetrics_{name}timems");
    let one = |quantile: &str, ms: f64| {
        series(
            &[("__name__", &name), ("pod", broker), ("request", request), ("quantile", quantile)],
            &around(ms),
        )
    };
    vec![one("0.75", p75_ms), one("0.99", 3.0 * p75_ms)]
}

/// Request queue, local, remote, response queue, send and total of both kinds of request, p75 in ms.
fn broker(name: &str, produce: [f64; 6], follower: [f64; 6]) -> Vec<Series> {
    let names = ["requestqueue", "local", "remote", "responsequeue", "responsesend", "total"];
    let of = |request: &'static str, times: [f64; 6]| {
        names.into_iter().zip(times).flat_map(move |(stage, ms)| timer(name, request, stage, ms))
    };
    of("Produce", produce).chain(of("FetchFollower", follower)).collect()
}

fn gauge(name: &str, labels: &[(&str, &str)], value: f64) -> Series {
    let labels: Vec<(&str, &str)> =
        std::iter::once(("__name__", name)).chain(labels.iter().copied()).collect();
    series(&labels, &around(value))
}

pub(super) fn metrics(series: &[Series]) -> RequestMetrics {
    RequestMetrics::read(series).unwrap()
}

const PRODUCE: [f64; 6] = [0.4, 1.5, 12.0, 0.1, 0.3, 15.0];
const FOLLOWER: [f64; 6] = [0.4, 1.6, 480.0, 0.1, 0.2, 490.0];

fn healthy() -> Vec<Series> {
    broker("a", PRODUCE, FOLLOWER)
}

fn map(incident: &[Series]) -> QueueMap {
    queue_map(None, &metrics(incident), Some(&metrics(&healthy())), None).unwrap()
}

fn verdicts(map: &QueueMap, request: &str) -> Vec<StageChange> {
    map.rows
        .iter()
        .find(|row| row.request == request)
        .unwrap()
        .cells
        .iter()
        .map(|cell| cell.verdict)
        .collect()
}

#[test]
fn a_healthy_pair_of_windows_marks_nothing() {
    let map = map(&healthy());
    assert_eq!((map.first, map.named), (None, false));
    assert_eq!(verdicts(&map, "Produce"), [StageChange::Still; 5]);
    assert_eq!(verdicts(&map, "FetchFollower")[2], StageChange::ByDesign);
    assert!(map.said.starts_with("No stage is clearly slower"), "{}", map.said);
    // The remaining checks concern the clients.
    let checks = map.separating.unwrap().checks;
    assert!(
        checks.len() == 1 && checks[0].by_hand && checks[0].ask.contains("request-latency-max"),
        "{checks:?}"
    );
}

#[test]
fn a_convoy_moves_the_queue_first_and_the_handlers_agree() {
    let map = map(&broker(
        "a",
        [1_500.0, 180.0, 700.0, 0.1, 0.3, 2_500.0],
        [1_400.0, 61.0, 480.0, 0.1, 0.2, 1_900.0],
    ));
    assert_eq!((map.first, map.named), (Some(Stage::RequestQueue), true));
    assert_eq!(
        verdicts(&map, "Produce"),
        [
            StageChange::First,
            StageChange::Agrees,
            StageChange::Further,
            StageChange::Still,
            StageChange::Still
        ]
    );
    assert_eq!(
        verdicts(&map, "FetchFollower"),
        [
            StageChange::First,
            StageChange::Agrees,
            StageChange::ByDesign,
            StageChange::Still,
            StageChange::Still
        ]
    );
    assert_eq!(map.said, "Requests get stuck before the handlers, and the handlers are slow too.");
    // The total is Kafka's own timer, not the sum of the stages.
    let (total, throttle) = (&map.rows[0].total, &map.rows[0].throttle);
    assert_eq!(
        (total.verdict.moved(), total.figures[1].as_str()),
        (true, "15 ms \u{2192} 2.5 s p75")
    );
    assert_eq!(throttle.verdict, StageChange::NotExported);
}

#[test]
fn a_slow_disk_moves_the_handlers_first_though_the_queue_grows_a_little() {
    let map = map(&broker(
        "a",
        [4.0, 180.0, 12.0, 0.1, 0.3, 190.0],
        [4.0, 120.0, 480.0, 0.1, 0.2, 600.0],
    ));
    assert_eq!((map.first, map.named), (Some(Stage::Local), true));
    assert_eq!(verdicts(&map, "Produce")[..2], [StageChange::Small, StageChange::First]);
}

#[test]
fn a_slow_follower_moves_the_purgatory_of_produce_only() {
    let waiting = |mut all: Vec<Series>, length| {
        let labels = [("pod", "a"), ("delayedOperation", "Produce")];
        all.push(gauge("kafka_server_delayedoperationpurgatory_purgatorysize", &labels, length));
        metrics(&all)
    };
    let incident = broker("a", [0.4, 1.5, 900.0, 0.1, 0.3, 900.0], FOLLOWER);
    let map =
        queue_map(None, &waiting(incident, 420.0), Some(&waiting(healthy(), 35.0)), None).unwrap();
    assert_eq!((map.first, map.named), (Some(Stage::Remote), true));
    assert!(
        map.advice.contains("Produce purgatory time p75: 12 ms \u{2192} 900 ms."),
        "{}",
        map.advice
    );
}

#[test]
fn a_disagreeing_signal_prevents_confirmation() {
    let with = |mut all: Vec<Series>| {
        all.push(gauge("kafka_network_requestchannel_requestqueuesize", &[("pod", "a")], 2.0));
        metrics(&all)
    };
    let convoy = broker(
        "a",
        [1_500.0, 180.0, 12.0, 0.1, 0.3, 2_500.0],
        [1_400.0, 61.0, 480.0, 0.1, 0.2, 1_900.0],
    );
    let map = queue_map(None, &with(convoy), Some(&with(healthy())), None).unwrap();
    assert_eq!((map.first, map.named), (Some(Stage::RequestQueue), false));
    assert!(map.said.starts_with("Metrics disagree"), "{}", map.said);
    assert!(
        map.advice.starts_with("Contradicted by: Length of the request queue."),
        "{}",
        map.advice
    );
}

#[test]
fn starved_processors_move_the_response_queue() {
    let mut incident = broker("a", [0.4, 1.5, 12.0, 340.0, 0.3, 350.0], FOLLOWER);
    let idle = |share| {
        gauge(
            "kafka_network_processor_idle_percent",
            &[("pod", "a"), ("listener", "client")],
            share,
        )
    };
    incident.push(idle(0.02));
    let mut before = healthy();
    before.push(idle(0.9));
    let map = queue_map(None, &metrics(&incident), Some(&metrics(&before)), None).unwrap();
    assert_eq!((map.first, map.named), (Some(Stage::ResponseQueue), true));
    let network =
        map.neighbours.iter().find(|neighbour| neighbour.signal == "Network processors").unwrap();
    assert_eq!(
        (network.verdict, network.figures.as_str()),
        (Agreement::Agrees, "0.90 \u{2192} 0.02 idle, client")
    );
}

#[test]
fn one_signal_alone_confirms_no_bottleneck() {
    let only = |ms| timer("a", "Produce", "remote", ms);
    let map = queue_map(None, &metrics(&only(900.0)), Some(&metrics(&only(12.0))), None).unwrap();
    assert_eq!((map.first, map.named), (Some(Stage::Remote), false));
    assert!(map.said.starts_with("Unconfirmed"), "{}", map.said);
}

#[test]
fn a_missing_timer_is_not_reported_as_unchanged() {
    let without: Vec<Series> = healthy()
        .into_iter()
        .filter(|one| {
            one.label("__name__") != Some("kafka_network_requestmetrics_responsequeuetimems")
        })
        .collect();
    assert_eq!(verdicts(&map(&without), "Produce")[3], StageChange::NotExported);
    let map = queue_map(None, &metrics(&healthy()), Some(&metrics(&without)), None).unwrap();
    assert_eq!(verdicts(&map, "Produce")[3], StageChange::OneWindow);
}

#[test]
fn percentiles_are_stale_while_no_request_completes() {
    let count = |gain: f64| {
        let labels = [
            ("__name__", "kafka_network_requestmetrics_requests_total"),
            ("pod", "a"),
            ("request", "Produce"),
        ];
        series(&labels, &[100.0, 100.0 + gain])
    };
    let with = |gain| healthy().into_iter().chain([count(gain)]).collect::<Vec<_>>();
    let map = queue_map(None, &metrics(&with(0.0)), Some(&metrics(&with(600.0))), None).unwrap();
    assert_eq!(verdicts(&map, "Produce"), [StageChange::Stale; 5]);
    assert_eq!(map.rows[0].work, "10 \u{2192} 0 a second");
    // The other kind has no count, so nothing is known of it.
    assert_eq!(verdicts(&map, "FetchFollower")[0], StageChange::Still);
    assert_eq!(map.said, "In one of the windows no Produce request was answered.");
    // Percentiles that repeat say nothing of clients either.
    let client = ClientLatency::new(&clients(&[&[20.0]]), &clients(&[&[240_000.0]]), "ms");
    let map =
        queue_map(None, &metrics(&with(0.0)), Some(&metrics(&with(600.0))), Some(&client)).unwrap();
    assert!(!map.said.contains("outside the broker"), "{}", map.said);
}

/// Prometheus returns NaN for a histogram without new observations.
#[test]
fn an_empty_histogram_counts_as_exported() {
    let empty = |one: Series| {
        let points = one
            .points
            .iter()
            .map(|point| Point { at: point.at, value: Number::parse("NaN").unwrap() })
            .collect();
        Series { points, ..one }
    };
    let map = map(&healthy().into_iter().map(empty).collect::<Vec<_>>());
    assert_eq!(verdicts(&map, "Produce"), [StageChange::Stale; 5]);
}

#[test]
fn a_short_wait_does_not_mask_a_long_one_of_another_request_type() {
    let map =
        map(&broker("a", [0.4, 1.5, 900.0, 0.1, 0.3, 900.0], [3.0, 1.6, 480.0, 0.1, 0.2, 490.0]));
    assert_eq!(map.first, Some(Stage::Remote));
    assert_eq!(verdicts(&map, "FetchFollower")[0], StageChange::Small);
}

#[test]
fn a_rebalance_is_not_a_slow_follower() {
    let with = |remote_ms| {
        healthy()
            .into_iter()
            .chain(timer("a", "JoinGroup", "remote", remote_ms))
            .collect::<Vec<_>>()
    };
    let map = queue_map(None, &metrics(&with(45_000.0)), Some(&metrics(&with(3.0))), None).unwrap();
    assert_eq!((map.first, verdicts(&map, "JoinGroup")[2]), (None, StageChange::ByDesign));
}

#[test]
fn a_broker_that_did_not_report_is_first_among_its_peers_though_it_has_no_map() {
    let before: Vec<Series> = healthy().into_iter().chain(broker("z", PRODUCE, FOLLOWER)).collect();
    let map = queue_map(Some("a"), &metrics(&healthy()), Some(&metrics(&before)), None).unwrap();
    assert_eq!((map.broker.as_str(), map.silent.as_slice()), ("a", &["z".to_owned()][..]));
    let peers: Vec<(&str, StageChange)> =
        map.peers.iter().map(|peer| (peer.broker.as_str(), peer.cell.verdict)).collect();
    assert_eq!(peers, [("z", StageChange::NoReport), ("a", StageChange::Still)]);
    assert!(map.remarks[0].contains('z'), "{:?}", map.remarks);
    let gone = queue_map(None, &metrics(&healthy()), Some(&metrics(&before)), None).unwrap();
    assert_eq!((gone.broker.as_str(), shortfall(&gone)), ("z", Some(SampleShortfall::NoSamples)));
}

/// Requests per second of a kind, over five readings a minute apart.
pub(super) fn rate(broker: &str, request: &str, per_sec: f64) -> Series {
    let name = "kafka_network_requestmetrics_requestspersec_count";
    let counted: Vec<f64> =
        [0.0, 1.0, 2.0, 3.0, 4.0].map(|minute| 1_000.0 + 60.0 * minute * per_sec).to_vec();
    series(&[("__name__", name), ("pod", broker), ("request", request)], &counted)
}

#[test]
fn a_stopped_broker_is_reported_despite_frozen_timers() {
    let with = |c: f64| {
        let both = healthy().into_iter().chain(broker("c", PRODUCE, FOLLOWER));
        metrics(
            &both.chain([rate("a", "Produce", 120.0), rate("c", "Produce", c)]).collect::<Vec<_>>(),
        )
    };
    let (before, now) = (with(120.0), with(0.0));
    let map = queue_map(Some("a"), &now, Some(&before), None).unwrap();
    assert_eq!(map.said, "No stage is slower here, but c completed no Produce requests.");
    assert_eq!(queue_map(None, &now, Some(&before), None).unwrap().broker, "c");
}

#[test]
fn a_broker_whose_leadership_moved_to_others_has_not_stopped() {
    let with = |[a, c]: [f64; 2]| {
        let both = healthy().into_iter().chain(broker("c", PRODUCE, FOLLOWER));
        metrics(&both.chain([rate("a", "Produce", a), rate("c", "Produce", c)]).collect::<Vec<_>>())
    };
    let map = queue_map(Some("a"), &with([240.0, 0.0]), Some(&with([120.0, 120.0])), None).unwrap();
    assert!(map.said.starts_with("No stage is clearly slower"), "{}", map.said);
}

#[test]
fn a_stopped_request_type_is_reported_if_nothing_else_is_comparable() {
    let with = |commits: f64| {
        let commit = timer("a", "OffsetCommit", "local", 1.0).into_iter().chain([rate(
            "a",
            "OffsetCommit",
            commits,
        )]);
        metrics(&commit.collect::<Vec<_>>())
    };
    let map = queue_map(None, &with(0.0), Some(&with(50.0)), None).unwrap();
    assert_eq!(map.said, "In one of the windows no OffsetCommit request was answered.");
}

#[test]
fn a_rare_request_type_does_not_indicate_a_stall() {
    let with = |joins: f64| {
        let join = timer("a", "JoinGroup", "local", 1.0).into_iter().chain([rate(
            "a",
            "JoinGroup",
            joins,
        )]);
        metrics(&healthy().into_iter().chain(join).collect::<Vec<_>>())
    };
    let map = queue_map(None, &with(0.0), Some(&with(1.0)), None).unwrap();
    assert!(map.said.starts_with("No stage is clearly slower"), "{}", map.said);
}

#[test]
fn a_long_tail_in_the_queue_is_not_small_beside_a_short_stage_behind_it() {
    let tail = |name: &str, p75: f64, p99: f64| {
        let name = format!("kafka_network_requestmetrics_{name}timems");
        [("0.75", p75), ("0.99", p99)].map(|(quantile, ms)| {
            series(
                &[
                    ("__name__", &name),
                    ("pod", "a"),
                    ("request", "Produce"),
                    ("quantile", quantile),
                ],
                &around(ms),
            )
        })
    };
    let of = |queue: [f64; 2], local: [f64; 2]| {
        metrics(
            &[tail("requestqueue", queue[0], queue[1]), tail("local", local[0], local[1])].concat(),
        )
    };
    let map =
        queue_map(None, &of([0.0, 3_000.0], [4.0, 9.0]), Some(&of([0.0, 5.0], [1.0, 2.0])), None)
            .unwrap();
    assert_eq!(map.first, Some(Stage::RequestQueue));
    // A tail that was already long does not locate the new delay.
    let map = queue_map(
        None,
        &of([100.0, 150.0], [6.0, 2_000.0]),
        Some(&of([0.0, 5.0], [2.0, 2_000.0])),
        None,
    )
    .unwrap();
    assert_eq!(map.first, Some(Stage::RequestQueue));
}

#[test]
fn one_starved_processor_does_not_hide_among_those_of_its_listener() {
    let with = |share: f64| {
        let idle = |number: &str, share| {
            gauge(
                "kafka_network_processor_idlepercent",
                &[("pod", "a"), ("listener", "CLIENTS"), ("networkprocessor", number)],
                share,
            )
        };
        metrics(
            &healthy()
                .into_iter()
                .chain([idle("0", 0.95), idle("1", 0.95), idle("2", share)])
                .collect::<Vec<_>>(),
        )
    };
    let map = queue_map(None, &with(0.0), Some(&with(0.95)), None).unwrap();
    assert_eq!(map.states[0].tag, Some(Tag::Moved));
}

#[test]
fn one_starved_processor_does_not_hide_among_the_others() {
    let with = |share: f64| {
        let idle = |number: &str, share| {
            gauge(
                "kafka_network_processor_idlepercent",
                &[("pod", "a"), ("networkprocessor", number)],
                share,
            )
        };
        let others = (0..8).map(|number| idle(&number.to_string(), 0.95));
        metrics(&healthy().into_iter().chain(others).chain([idle("8", share)]).collect::<Vec<_>>())
    };
    let map = queue_map(None, &with(0.0), Some(&with(0.95)), None).unwrap();
    assert_eq!(map.states[0].tag, Some(Tag::Moved));
    assert_eq!(map.states[0].figures[0].1, "idle, processor 8");
}

#[test]
fn average_processor_idle_time_is_inconclusive() {
    let with = |share: f64, controller: bool| {
        let mut all = healthy();
        all.push(gauge(
            "kafka_network_socketserver_networkprocessoravgidle_percent",
            &[("pod", "a")],
            share,
        ));
        if controller {
            all.push(gauge(
                "kafka_controller_kafkacontroller_activecontrollercount",
                &[("pod", "a")],
                0.0,
            ));
        }
        metrics(&all)
    };
    let tag = |share, controller| {
        queue_map(None, &with(share, controller), Some(&with(0.9, controller)), None)
            .unwrap()
            .states[0]
            .tag
    };
    assert_eq!([tag(0.9, false), tag(0.02, false)], [Some(Tag::Unproven), Some(Tag::Moved)]);
    assert_eq!([tag(0.9, true), tag(0.02, true)], [Some(Tag::Unproven); 2]);
}

#[test]
fn without_any_timer_the_map_shows_the_queue_and_the_idle_threads() {
    let with = |idle: f64, length: f64| {
        let idle = gauge(
            "kafka_network_processor_idle_percent",
            &[("pod", "a"), ("listener", "client")],
            idle,
        );
        let all =
            [idle, gauge("kafka_network_requestchannel_requestqueuesize", &[("pod", "a")], length)];
        metrics(&all).with_queried_requests(["Produce".to_owned()])
    };
    let map = queue_map(None, &with(0.0, 500.0), Some(&with(0.95, 2.0)), None).unwrap();
    assert_eq!((map.first, verdicts(&map, "Produce")), (None, vec![StageChange::NotExported; 5]));
    let moved = "Network threads (idle, client): 0.95 \u{2192} 0.00. Request queue (length): 2 \u{2192} 500.";
    assert!(map.advice.starts_with(moved), "{}", map.advice);
    // Exported metrics need no rule.
    let missing: Vec<usize> = (0..)
        .zip(EXPORTER_RULES)
        .filter(|(_, rule)| map.export.iter().any(|one| one == rule))
        .map(|(place, _)| place)
        .collect();
    assert_eq!(missing, [0, 1, 3, 4, 5]);
}

/// The series of some clients.
fn clients(readings: &[&[f64]]) -> Vec<Series> {
    (0..)
        .zip(readings)
        .map(|(number, values): (i32, _)| series(&[("client", &number.to_string())], values))
        .collect()
}

fn with_client(client: Option<&ClientLatency>) -> QueueMap {
    queue_map(None, &metrics(&healthy()), Some(&metrics(&healthy())), client).unwrap()
}

#[test]
fn client_latency_with_unchanged_timers_is_outside_the_broker() {
    let map = with_client(Some(&ClientLatency::new(
        &clients(&[&[20.0, 21.0, 22.0]]),
        &clients(&[&[60.0, 240_000.0, 240_000.0]]),
        "ms",
    )));
    assert!(map.said.contains("Clients wait longer, outside the broker"), "{}", map.said);
    // 15 ms at the 75th percentile, three times that at the 99th.
    let figures =
        "Client latency: 21 ms \u{2192} 240 s. TotalTimeMs: Produce 45 ms \u{2192} 45 ms p99.";
    assert!(map.advice.starts_with(figures), "{}", map.advice);
    assert!(
        map.separating
            .unwrap()
            .checks
            .iter()
            .any(|check| check.by_hand && check.ask.contains("Recv-Q"))
    );
}

#[test]
fn clients_that_hang_do_not_hide_among_those_that_do_not() {
    let (usual, hangs): (&[f64], &[f64]) = (&[20.0, 21.0, 22.0], &[240_000.0; 3]);
    let healthy = vec![usual; 30];
    let incident = [vec![hangs; 10], vec![usual; 20]].concat();
    let map = with_client(Some(&ClientLatency::new(&clients(&healthy), &clients(&incident), "ms")));
    assert!(map.said.contains("Clients wait longer, outside the broker"), "{}", map.said);
    let figures =
        "Client latency: 21 ms \u{2192} 240 s in the slowest of 30 series, 10 of which moved.";
    assert!(map.advice.starts_with(figures), "{}", map.advice);
}

#[test]
fn one_slow_client_is_not_generalized() {
    let (usual, hangs): (&[f64], &[f64]) = (&[20.0, 21.0, 22.0], &[240_000.0; 3]);
    let incident = [vec![hangs], vec![usual; 29]].concat();
    let map = with_client(Some(&ClientLatency::new(
        &clients(&vec![usual; 30]),
        &clients(&incident),
        "ms",
    )));
    assert_eq!(map.said, "A few clients wait longer, outside the broker's timers.");
}

#[test]
fn a_client_with_a_new_name_is_compared_with_all_that_were_there() {
    let before = clients(&[&[20.0, 21.0, 22.0], &[30.0, 31.0, 32.0]]);
    let new = |ms| [series(&[("client", "new")], &[ms; 3])];
    assert_eq!(ClientLatency::new(&before, &new(35.0), "ms").moved(), Some(false));
    assert_eq!(ClientLatency::new(&before, &new(900.0), "ms").moved(), Some(true));
    assert_eq!(ClientLatency::new(&[], &new(900.0), "ms").moved(), None);
}

#[test]
fn no_external_cause_is_suggested_while_another_broker_stalls() {
    let stalled = broker("b", [1_500.0, 180.0, 12.0, 0.1, 0.3, 2_500.0], FOLLOWER);
    let incident: Vec<Series> = healthy().into_iter().chain(stalled).collect();
    let before: Vec<Series> = healthy().into_iter().chain(broker("b", PRODUCE, FOLLOWER)).collect();
    let client = ClientLatency::new(&clients(&[&[20.0]]), &clients(&[&[240_000.0]]), "ms");
    let map =
        queue_map(Some("a"), &metrics(&incident), Some(&metrics(&before)), Some(&client)).unwrap();
    assert_eq!(
        (map.said.as_str(), map.separating),
        ("No stage is slower here, but requests take longer on b.", None)
    );
}

#[test]
fn without_client_latency_the_map_says_how_to_get_it() {
    assert!(with_client(None).separating.unwrap().checks[0].ask.contains("request-latency-max"));
    // Client latency that is present and unchanged is not requested again.
    let still =
        with_client(Some(&ClientLatency::new(&clients(&[&[0.02]]), &clients(&[&[0.02]]), "s")));
    assert!(still.advice.starts_with("Client latency: 20 ms \u{2192} 20 ms."), "{}", still.advice);
    assert_eq!(still.separating, None);
}

#[test]
fn an_empty_queue_on_a_controller_is_inconclusive() {
    let with = |mut all: Vec<Series>| {
        all.push(series(
            &[("__name__", "kafka_network_requestchannel_requestqueuesize"), ("pod", "a")],
            &[0.0, 0.0],
        ));
        all.push(series(
            &[("__name__", "kafka_controller_kafkacontroller_activecontrollercount"), ("pod", "a")],
            &[0.0, 0.0],
        ));
        metrics(&all)
    };
    let convoy = broker("a", [1_500.0, 180.0, 12.0, 0.1, 0.3, 2_500.0], FOLLOWER);
    let map = queue_map(None, &with(convoy.clone()), Some(&with(healthy())), None).unwrap();
    assert_eq!(map.states[1].tag, Some(Tag::Unproven));
    // Under ZooKeeper every broker has the controller's metrics, and its own numbers are its own.
    let under_zookeeper = |mut all: Vec<Series>| {
        all.push(series(
            &[("__name__", "kafka_controller_kafkacontroller_topicstodeletecount"), ("pod", "a")],
            &[0.0, 0.0],
        ));
        with(all)
    };
    let own =
        queue_map(None, &under_zookeeper(convoy), Some(&under_zookeeper(healthy())), None).unwrap();
    assert_ne!(own.states[1].tag, Some(Tag::Unproven));
    let queue = map
        .neighbours
        .iter()
        .find(|neighbour| neighbour.signal == "Length of the request queue")
        .unwrap();
    assert_eq!(queue.verdict, Agreement::NotCounted);
}

/// Formats network and handler idle times, each given for the healthy and the incident window.
fn idle(network: [f64; 2], handlers: (&str, [&[f64]; 2])) -> [String; 2] {
    let with = |network: f64, handlers: &[f64], name: &str| {
        let mut all = healthy();
        all.push(gauge(
            "kafka_network_processor_idle_percent",
            &[("pod", "a"), ("listener", "client")],
            network,
        ));
        all.push(series(&[("__name__", name), ("pod", "a")], handlers));
        metrics(&all)
    };
    let (name, [before, after]) = handlers;
    let map = queue_map(
        None,
        &with(network[1], after, name),
        Some(&with(network[0], before, name)),
        None,
    )
    .unwrap();
    [0, 2].map(|place| {
        map.states[place]
            .figures
            .first()
            .map_or_else(|| map.states[place].why.clone(), |(figure, _)| figure.clone())
    })
}

const MINUTE_RATE: &str =
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_oneminuterate";

#[test]
fn idle_is_a_share_whether_it_comes_as_a_share_or_in_percent() {
    assert_eq!(
        idle([0.9, 0.02], (MINUTE_RATE, [&[0.7], &[0.1]])),
        ["0.90 \u{2192} 0.02", "0.70 \u{2192} 0.10"]
    );
    assert_eq!(
        idle([90.0, 2.0], (MINUTE_RATE, [&[70.0], &[10.0]])),
        ["0.90 \u{2192} 0.02", "0.70 \u{2192} 0.10"]
    );
}

#[test]
fn two_pools_on_one_meter_leave_the_processors_as_they_are() {
    let [network, handlers] = idle([0.97, 0.0], (MINUTE_RATE, [&[1.97], &[1.0]]));
    assert_eq!(network, "0.97 \u{2192} 0.00");
    assert_eq!(handlers, "1.97 \u{2192} 1.00");
}

#[test]
fn idle_nanoseconds_are_a_share_although_processors_come_in_percent() {
    // 48 and 6 of 60 seconds.
    let nanoseconds = "kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent_count";
    let figures = idle([90.0, 2.0], (nanoseconds, [&[0.0, 48e9], &[0.0, 6e9]]));
    assert_eq!(figures, ["0.90 \u{2192} 0.02", "0.80 \u{2192} 0.10"]);
}

#[test]
fn idle_handlers_as_a_mean_since_the_start_are_refused() {
    let with = |mut all: Vec<Series>| {
        all.push(gauge(
            "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
            &[("pod", "a")],
            0.93,
        ));
        metrics(&all)
    };
    let map = queue_map(None, &with(healthy()), Some(&with(healthy())), None).unwrap();
    assert_eq!(map.states[2].tag, Some(Tag::Unproven));
    assert!(map.states[2].why.contains("since the process started"), "{}", map.states[2].why);
}

#[test]
fn no_change_is_reported_without_a_healthy_window() {
    let map = queue_map(None, &metrics(&healthy()), None, None).unwrap();
    assert_eq!(map.said, "There is no healthy window to compare with.");
    assert_eq!(verdicts(&map, "Produce"), [StageChange::OneWindow; 5]);
}

#[test]
fn the_worst_broker_is_shown_first_and_its_peers_beside_it() {
    let stalled = broker(
        "b",
        [1_500.0, 180.0, 12.0, 0.1, 0.3, 2_500.0],
        [1_400.0, 61.0, 480.0, 0.1, 0.2, 1_900.0],
    );
    let incident: Vec<Series> = healthy().into_iter().chain(stalled).collect();
    let before: Vec<Series> = healthy().into_iter().chain(broker("b", PRODUCE, FOLLOWER)).collect();
    let map = queue_map(None, &metrics(&incident), Some(&metrics(&before)), None).unwrap();
    assert_eq!(map.broker, "b");
    let peers: Vec<(&str, StageChange)> =
        map.peers.iter().map(|peer| (peer.broker.as_str(), peer.cell.verdict)).collect();
    assert_eq!(peers, [("b", StageChange::First), ("a", StageChange::Still)]);
    assert_eq!(map.peers_by, "Produce, request queue time");
    assert!(queue_map(Some("c"), &metrics(&incident), Some(&metrics(&before)), None).is_none());
}

/// From the incident report: commits that normally take under 10 ms occasionally spend 5,000 ms in
/// the purgatory.
#[test]
fn a_missed_completion_shows_in_the_tail_of_offset_commits() {
    let stages = [
        ("requestqueue", 0.03),
        ("local", 0.574),
        ("remote", 5001.173),
        ("responsequeue", 0.058),
        ("responsesend", 0.053),
    ];
    let commits = |tail: fn(f64) -> f64| {
        let of = |(stage, ms): (&str, f64)| {
            let name = format!("kafka_network_requestmetrics_{stage}timems");
            let at = |quantile, ms| {
                series(
                    &[
                        ("__name__", &name),
                        ("pod", "a"),
                        ("request", "OffsetCommit"),
                        ("quantile", quantile),
                    ],
                    &around(ms),
                )
            };
            [at("0.75", ms.min(4.0)), at("0.999", tail(ms))]
        };
        metrics(&stages.into_iter().flat_map(of).collect::<Vec<_>>())
    };
    let map = queue_map(None, &commits(|ms| ms), Some(&commits(|ms| ms.min(9.0))), None).unwrap();
    assert_eq!((map.first, map.named), (Some(Stage::Remote), false));
    assert_eq!(verdicts(&map, "OffsetCommit")[2], StageChange::First);
    assert!(
        map.advice.contains("OffsetCommit purgatory time p99.9: 9 ms \u{2192} 5.0 s."),
        "{}",
        map.advice
    );
}

#[test]
fn a_request_that_was_asked_for_and_has_no_timer_is_shown_as_not_exported() {
    let asked = metrics(&healthy()).with_queried_requests(["OffsetCommit".to_owned()]);
    let map = queue_map(None, &asked, Some(&metrics(&healthy())), None).unwrap();
    assert_eq!(verdicts(&map, "OffsetCommit"), [StageChange::NotExported; 5]);
}

fn shortfall(map: &QueueMap) -> Option<SampleShortfall> {
    if let Conclusion::NotEnoughData { shortfall, .. } = map.conclusion {
        Some(shortfall)
    } else {
        None
    }
}

pub(super) fn compare(incident: &[Series], healthy: &[Series]) -> QueueMap {
    queue_map(None, &metrics(incident), Some(&metrics(healthy)), None).unwrap()
}

fn convoy(name: &str) -> Vec<Series> {
    broker(name, [900.0, 180.0, 12.0, 0.1, 0.3, 1_200.0], [900.0, 61.0, 480.0, 0.1, 0.2, 1_400.0])
}

fn local_p75(values: &[f64]) -> Series {
    series(
        &[
            ("__name__", "kafka_network_requestmetrics_localtimems"),
            ("pod", "a"),
            ("request", "Produce"),
            ("quantile", "0.75"),
        ],
        values,
    )
}

#[test]
fn confluents_idle_gauge_confirms_busy_handlers_with_and_without_its_suffix() {
    for suffix in ["_total", ""] {
        let name =
            format!("kafka_server_kafkarequesthandlerpool_requesthandleravgidlepercent{suffix}");
        let with = |ms, idle| {
            [timer("a", "Produce", "requestqueue", ms), vec![gauge(&name, &[("pod", "a")], idle)]]
                .concat()
        };
        let map = compare(&with(900.0, 0.01), &with(2.0, 0.9));
        assert_eq!(
            (map.first, map.named, map.states[2].figures[0].0.as_str()),
            (Some(Stage::RequestQueue), true, "0.90 \u{2192} 0.01")
        );
    }
}

#[test]
fn busy_handlers_contradict_a_network_verdict() {
    let with = |send_ms, idle| {
        let network = gauge(
            "kafka_network_processor_idle_percent",
            &[("pod", "a"), ("listener", "client")],
            idle,
        );
        [
            timer("a", "Produce", "responsesend", send_ms),
            vec![network, gauge(MINUTE_RATE, &[("pod", "a")], idle)],
        ]
        .concat()
    };
    let map = compare(&with(90.0, 0.1), &with(1.0, 0.9));
    assert!(
        !map.named && map.advice.starts_with("Contradicted by: Handlers, idle."),
        "{}",
        map.advice
    );
}

#[test]
fn a_fall_is_not_called_unchanged() {
    let map = compare(&healthy(), &convoy("a"));
    assert_eq!(
        (map.rows[0].cells[0].qualifier, map.rows[0].cells[2].qualifier),
        (Some(Qualifier::Fell), None)
    );
}

#[test]
fn a_broker_that_is_always_slow_ranks_below_one_that_slowed_down() {
    let with =
        |ms| [timer("a", "Produce", "local", 800.0), timer("b", "Produce", "local", ms)].concat();
    let map = compare(&with(60.0), &with(2.0));
    assert_eq!((map.broker.as_str(), map.peers[0].broker.as_str()), ("b", "b"));
}

#[test]
fn no_broker_is_blamed_while_another_has_too_few_samples() {
    let sparse = convoy("b")
        .into_iter()
        .map(|one| Series { points: one.points[..2].to_vec(), ..one })
        .collect();
    let map = compare(
        &[convoy("a"), sparse].concat(),
        &[healthy(), broker("b", PRODUCE, FOLLOWER)].concat(),
    );
    assert_eq!(
        (map.broker.as_str(), map.first, shortfall(&map)),
        ("b", None, Some(SampleShortfall::TooFewSamples))
    );
    assert_eq!(
        map.coverage.iter().map(|samples| (samples.incident, samples.healthy)).collect::<Vec<_>>(),
        [(5, 5), (2, 5)]
    );
    assert!(verdicts(&map, "Produce").iter().all(|verdict| !verdict.moved()));
}

#[test]
fn a_stall_in_a_third_of_the_window_is_located_instead_of_missed() {
    let map =
        compare(&[local_p75(&[[2.0; 5], [400.0; 5], [2.0; 5]].concat())], &[local_p75(&[2.0; 15])]);
    let period = Window { start: Micros::from_secs(240), end: Micros::from_secs(540) };
    assert_eq!(shortfall(&map), Some(SampleShortfall::BriefEpisode(period)));
}

#[test]
fn a_decaying_or_frozen_percentile_counts_only_while_handlers_are_busy() {
    let with = |ms: &[f64], idle: &[f64]| {
        [local_p75(ms), series(&[("__name__", MINUTE_RATE), ("pod", "a")], idle)]
    };
    let is_left_over = |ms, idle| {
        matches!(
            compare(&with(ms, idle), &with(&[2.0; 4], &[0.9; 4])).conclusion,
            Conclusion::LeftOver(_)
        )
    };
    assert!(is_left_over(&[900.0; 4], &[0.9; 4]));
    // A one-minute average closes 63% of its gap each minute.
    assert!(is_left_over(&[900.0, 800.0, 500.0, 200.0], &[0.1, 0.61, 0.79, 0.86]));
    assert!(!is_left_over(&[900.0; 4], &[0.1; 4]));
    assert!(!is_left_over(&[700.0, 900.0, 800.0, 950.0], &[0.9; 4]));
}

fn build_query(names: &[&str], matchers: &str) -> Option<String> {
    let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
    let half_hour = Window { start: Micros(0), end: Micros::from_secs(1_800) };
    Some(
        RequestSelection::new(&names, &["Produce"], matchers)?
            .build_query(half_hour, 11_000)
            .ask
            .text()
            .to_owned(),
    )
}

#[test]
fn a_reading_selects_real_samples_by_exact_name() {
    let (local, idle) =
        ("kafka_network_requestmetrics_localtimems", "kafka_network_processor_idle_percent");
    let selector = r#"{request=~"Produce|",cluster="prod"}[15s]"#;
    assert_eq!(
        build_query(&[local, &format!("{local}_count"), "up", idle], "cluster=\"prod\"").unwrap(),
        [(local, 0), (idle, 1)]
            .map(|(name, part)| format!(
                r#"label_replace(last_over_time({name}{selector}), "part", "{part}", "", "")"#
            ))
            .join(" or ")
    );
}

#[test]
fn a_source_without_timers_idle_times_or_queues_is_not_queried() {
    assert_eq!(
        build_query(
            &[
                "up",
                "kafka_network_requestmetrics_requests_total",
                "kafka_controller_kafkacontroller_activecontrollercount"
            ],
            ""
        ),
        None
    );
    assert!(build_query(&["kafka_network_requestchannel_requestqueuesize"], "").is_some());
}

#[test]
fn the_default_format_is_narrowed_to_its_beans() {
    let names = [
        "kafka_network_RequestMetrics_99thPercentile",
        "kafka_network_RequestChannel_Value",
        "kafka_network_RequestMetrics_Mean",
    ];
    let query = build_query(&names, "").unwrap();
    assert_eq!(evidence::query::promql::metric_names(&query), names[..2]);
    let beans = evidence::query::promql::listed(&query, "name");
    assert!(
        ["LocalTimeMs", "RequestQueueSize"].iter().all(|bean| beans.iter().any(|one| one == bean)),
        "{beans:?}"
    );
}

#[test]
fn buckets_are_selected_only_for_timers_without_percentiles() {
    let (local, remote) = (
        "kafka_network_requestmetrics_localtimems",
        "kafka_network_requestmetrics_remotetimems_bucket",
    );
    assert_eq!(
        evidence::query::promql::metric_names(
            &build_query(&[local, &format!("{local}_bucket"), remote], "").unwrap()
        ),
        [local, remote]
    );
}

#[test]
fn every_metric_of_the_suggested_rules_is_selected() {
    let names = EXPORTER_RULES.map(|rule| {
        let name = rule.lines().find_map(|line| line.trim().strip_prefix("name: ")).unwrap();
        name.replace("$1", if name.contains("timems") { "local" } else { "request" })
    });
    assert_eq!(
        evidence::query::promql::metric_names(
            &build_query(&names.each_ref().map(String::as_str), "").unwrap()
        ),
        names
    );
}
