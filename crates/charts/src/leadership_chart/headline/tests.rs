//! The expected ratios and sums were worked out by hand.

use crate::{LeadershipBroker, LeadershipChart, LedSpan};
use evidence::time::{Micros, Window};

/// The start of a step of ten minutes, counted from 00:00.
fn start_of(step: usize) -> Micros {
    Micros::from_secs(600 * i64::try_from(step).unwrap())
}

/// Takes one count per step for the brokers a, b and so on, with `-` for a missing one.
fn build_chart(brokers: &[&str], chosen_step: usize) -> LeadershipChart {
    let at = start_of(chosen_step);
    let build_broker = |(name, counts): (char, &&str)| {
        let spans = counts.split(' ').enumerate().filter_map(|(step, count)| {
            Some(LedSpan {
                start: start_of(step),
                end: start_of(step + 1),
                led: count.parse().ok()?,
            })
        });
        let broker = LeadershipBroker {
            name: name.to_string(),
            spans: spans.collect(),
            ..Default::default()
        };
        LeadershipBroker { led: broker.find_led(at), ..broker }
    };
    LeadershipChart {
        brokers: ('a'..).zip(brokers).map(build_broker).collect(),
        window: Some(Window { start: start_of(0), end: start_of(brokers[0].split(' ').count()) }),
        at,
        ..LeadershipChart::default()
    }
}

fn read_headline(chart: &LeadershipChart) -> String {
    let headline = chart.headline();
    format!("{} | {}", headline.lead, headline.rest)
}

#[test]
fn a_missing_broker_comes_first_with_the_rise_of_the_others() {
    let chart = build_chart(&["14 21 21", "14 - -", "14 21 21"], 2);
    assert_eq!(chart.even_share(), Some(21.0));
    assert_eq!(
        read_headline(&chart),
        "b has been missing since 00:10. The other brokers lead 42 partitions, up from 28. | "
    );
    assert!(chart.headline().is_alarming);
}

#[test]
fn the_share_leaves_out_a_missing_broker() {
    let mut chart = build_chart(&["15 30 15", "15 15 15", "15 15 15", "15 - 15"], 1);
    chart.brokers[0].is_blocked = true;
    chart.brokers[0].blocked = vec![Window { start: start_of(1), end: start_of(2) }];
    assert_eq!(
        read_headline(&chart),
        "d was missing from 00:10 to 00:20. a led 30 partitions at 00:10, 1.50 times its share, and \
         was blocked from 00:10 to 00:20. | In all, the reporting brokers led 60 partitions, up \
         from 45."
    );
}

#[test]
fn the_lingering_count_of_a_dead_broker_hides_neither_the_share_nor_the_rise() {
    assert_eq!(
        build_chart(&["14 21 21", "14 14 -", "14 21 21"], 2).headline().lead,
        "b has been missing since 00:20. The other brokers lead 42 partitions, up from 28."
    );
}

#[test]
fn a_failed_scrape_gives_no_ratio() {
    let chart = build_chart(&["20 20", "25 -", "30 30"], 1);
    assert_eq!((chart.even_share(), chart.even_share_at(start_of(1))), (None, None));
    assert_eq!(
        read_headline(&chart),
        "b has not been reporting since 00:10. | Not enough data to compare the brokers."
    );
}

#[test]
fn counts_from_before_and_after_an_election_give_no_ratio() {
    let mut chart = build_chart(&["10 20", "10 10"], 1);
    chart.circumstances.is_unreliable = true;
    assert_eq!(chart.find_ratio(20), None);
    assert_eq!(read_headline(&chart), "Not enough data to compare the brokers. | ");
}

#[test]
fn a_skew_that_has_ended_is_still_told() {
    let chart = build_chart(&["15 30 30 15", "15 15 15 15", "15 15 15 15", "15 - - 15"], 3);
    assert_eq!(
        read_headline(&chart),
        "Leadership has been even since 00:30: each broker leads 15 of 60 partitions. | \
         a led up to 30 partitions, 1.50 times an even share, from 00:10 to 00:30. \
         d was missing from 00:10 to 00:30, and the others went from 45 to 60 partitions."
    );
    assert!(!chart.headline().is_alarming);
}

#[test]
fn a_skew_that_lasts_has_its_start() {
    assert_eq!(
        build_chart(&["10 16", "10 4"], 1).headline().lead,
        "a leads 16 partitions, 1.60 times an even share, and has led more than its share \
         since 00:10."
    );
}

#[test]
fn four_partitions_on_three_brokers_are_even_unless_something_has_failed() {
    let mut chart = build_chart(&["2", "1", "1"], 0);
    assert_eq!(
        chart.headline().lead,
        "Leadership is even: each broker leads 1 to 2 of 4 partitions."
    );
    chart.circumstances.faults = vec!["2 partitions are offline.".to_owned()];
    assert_eq!(read_headline(&chart), "2 partitions are offline. | ");
}

#[test]
fn a_broker_whose_last_count_stands_in_is_neither_even_nor_missing() {
    let mut chart = build_chart(&["14", "14", "14"], 0);
    chart.circumstances.is_total_known = true;
    chart.brokers[1].has_missed_scrape = true;
    assert_eq!(chart.describe_moment(), ["b is not reporting."]);
}

#[test]
fn a_count_names_its_partitions() {
    let mut chart = build_chart(&["3 9", "3 2", "3 1", "3 0"], 1);
    chart.population = Some("the group eta".to_owned());
    chart.circumstances.is_total_known = true;
    assert_eq!(
        chart.describe_moment(),
        [
            "a leads 9 of the 12 partitions of the group eta, 3.00 times an even share.",
            "d leads no partitions of the group eta."
        ]
    );
}

#[test]
fn a_broker_that_a_partial_response_left_out_is_not_called_missing() {
    let mut chart = build_chart(&["2 -", "2 2", "2 2"], 1);
    (chart.circumstances.is_partial, chart.circumstances.is_unreliable) = (true, true);
    assert_eq!(
        read_headline(&chart),
        "The response is partial, and has no count of a. | Not enough data to compare the brokers."
    );
}
