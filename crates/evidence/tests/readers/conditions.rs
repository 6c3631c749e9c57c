//! Judging brokers by hand-written queries, which carry neither a baseline nor an uptime.

use evidence::reading::{Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;
use kafka::{Broker, Condition, Conditions, KnownBrokers, Signal};

/// The conditions of a broker that is sampled every 15 s beside a healthy peer. A dash is a failed scrape.
fn assess(signal: &Signal, values: &str) -> Vec<Condition> {
    let series = |broker: &str, values: &str| {
        let point = |(index, text): (i64, &str)| {
            Some(Point { at: Micros::from_secs(15 * index), value: Number::parse(text)? })
        };
        Series::new(
            vec![("broker".into(), broker.into())],
            (0..).zip(values.split(' ')).filter_map(point).collect(),
            0,
        )
    };
    let all = [series("1", values), series("2", &"1 ".repeat(20))];
    let (conditions, broker) =
        (Conditions::assess(signal, &all), Broker { id: "1".into(), ..Broker::default() });
    let mut found: Vec<_> = all[0]
        .points
        .iter()
        .filter_map(|point| conditions.get(&broker, point.at, &KnownBrokers::default()))
        .collect();
    found.dedup();
    found
}

#[test]
fn latency_is_compared_with_the_brokers_own_baseline() {
    assert_eq!(
        assess(&Signal::FollowerLocalTime, "40 44 38 45 41 300 320"),
        [Condition::AtBaseline, Condition::Elevated]
    );
    assert_eq!(assess(&Signal::FollowerLocalTime, "40 300"), [Condition::NoBaseline]);
}

#[test]
fn a_decaying_percentile_is_not_a_stall_unless_it_rises_again() {
    assert_eq!(
        assess(&Signal::FollowerLocalTime, "2 2 90 80 70 60 50"),
        [Condition::Clean, Condition::Elevated, Condition::Falling]
    );
    assert_eq!(
        assess(&Signal::FollowerLocalTime, "2 2 90 80 70 60 95"),
        [Condition::Clean, Condition::Elevated]
    );
}

#[test]
fn an_idle_share_that_climbs_after_a_gap_is_a_restart() {
    assert_eq!(
        assess(&Signal::ProcessorIdle, "1 - - 0 0.1 0.5"),
        [Condition::Clean, Condition::Starting, Condition::Clean]
    );
    assert_eq!(
        assess(&Signal::ProcessorIdle, "1 - - 0.1 0 0"),
        [Condition::Clean, Condition::Blocked]
    );
    assert_eq!(
        assess(&Signal::ProcessorIdle, "1 0 - 0 0.1 0.5"),
        [Condition::Clean, Condition::Blocked, Condition::Clean]
    );
}
