//! Onsets of generated series, one sample a minute, whose alert starts at minute 50.

use evidence::query::promql::{find_threshold, parse};
use evidence::reading::{Outcome, Point, Series};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;
use scan::changes::Onset;

fn at(minute: i32) -> Micros {
    Micros::from_secs(60 * i64::from(minute))
}

/// NaN stands for a missing sample.
fn build_series(value: impl Fn(i32) -> f64) -> Series {
    let to_point = |minute| Point {
        at: at(minute),
        value: Number::parse(&value(minute).to_string()).expect("a number"),
    };
    let points = (0..=60).map(to_point).collect();
    Series { labels: Vec::new(), outcome: Outcome::Value, points, histograms: 0 }
}

fn estimate(value: impl Fn(i32) -> f64) -> Option<Onset> {
    Onset::estimate_for_rule(
        &build_series(value),
        Window { start: at(0), end: at(50) },
        0,
        None,
        None,
    )
}

#[test]
fn the_onset_is_the_last_normal_sample() {
    let ramp = estimate(|minute| f64::from(10 + minute % 3 + 20 * (minute - 40).max(0)));
    assert_eq!(ramp.map(|it| (it.at, it.has_risen)), Some((at(40), Some(true))));
    let drop = estimate(|minute| f64::from(minute <= 35));
    assert_eq!(drop.map(|it| (it.at, it.has_risen)), Some((at(35), Some(false))));
}

#[test]
fn a_change_long_before_the_alert_is_found() {
    for last_normal in 4..=26 {
        let step = |minute| f64::from(100 + minute * 7 % 5 + 900 * i32::from(minute > last_normal));
        assert_eq!(estimate(step).map(|onset| onset.at), Some(at(last_normal)));
    }
    let ramp = estimate(|minute| f64::from(10 + 20 * (minute - 15).max(0)));
    assert_eq!(ramp.map(|onset| onset.at), Some(at(15)));
}

#[test]
fn a_ripple_on_the_alerting_level_is_not_the_onset() {
    let found = estimate(|minute| match minute {
        ..=8 => 5.0,
        9..=47 => 90.0,
        _ => 91.0,
    });
    assert_eq!(found.map(|onset| onset.at), Some(at(8)));
}

#[test]
fn the_onset_is_the_main_rise_unless_the_rule_holds_on_the_shelf_before_it() {
    let date = |shelf: f64, rule: &str| {
        let series = build_series(|minute| match minute {
            ..=38 => 100.0,
            39..=44 => shelf + f64::from(minute % 2 * 20),
            _ => 10_100.0,
        });
        let threshold = find_threshold(&parse(rule).expect("a rule"));
        let window = Window { start: at(0), end: at(50) };
        Onset::estimate_for_rule(&series, window, 0, None, threshold).expect("an onset")
    };
    for shelf in [400.0, 590.0, 900.0, 2_000.0] {
        let onset = date(shelf, "write_ms > 3000");
        assert_eq!(onset.at, at(44), "{shelf}");
        assert_eq!(onset.healthy, Some(Window { start: at(26), end: at(36) }), "{shelf}");
    }
    assert_eq!(date(2_000.0, "write_ms > 1000").at, at(38));
}

#[test]
fn a_dip_is_not_a_recovery() {
    let with_dips = estimate(|minute| f64::from(minute > 40 && minute != 52 && minute != 60));
    assert_eq!(with_dips.map(|onset| onset.ended), Some(None));
    let recovered = estimate(|minute| f64::from((41..57).contains(&minute) && minute != 52));
    assert_eq!(recovered.and_then(|onset| onset.ended), Some(at(57)));
}

#[test]
fn a_series_that_appears_begins_with_its_first_sample() {
    let found = estimate(|minute| if minute < 44 { f64::NAN } else { 1.0 });
    assert_eq!(found.map(|it| it.at), Some(at(44)));
}

#[test]
fn without_a_clear_change_there_is_no_estimate() {
    assert_eq!(estimate(|_| 1.0), None);
    assert_eq!(estimate(f64::from), None);
    assert_eq!(estimate(|minute| f64::from(minute).sqrt()), None);
    assert_eq!(estimate(|minute| f64::from(minute.min(15))), None);
    assert_eq!(estimate(|minute| f64::from(minute * 7 % 11)), None);
    assert_eq!(
        estimate(|minute| if minute < 30 { f64::from(minute / 28) } else { f64::NAN }),
        None
    );
}

#[test]
fn other_incidents_are_kept_apart() {
    let found =
        estimate(|minute| f64::from((36..=42).contains(&minute) || (47..55).contains(&minute)));
    let healthy = Window { start: at(23), end: at(33) };
    assert_eq!(found.map(|it| (it.at, it.healthy)), Some((at(46), Some(healthy))));
    assert_eq!(found.and_then(|it| it.ended), Some(at(55)));
}

#[test]
fn an_earlier_episode_is_not_the_normal_level() {
    let threshold = find_threshold(&parse("commit_ms > 4000").expect("a rule"));
    for earlier in [4_500.0, 5_000.0, 5_100.0, 9_000.0] {
        let series = build_series(|minute| match minute {
            ..=20 => earlier,
            21..=47 => 300.0,
            _ => 5_000.0,
        });
        let window = Window { start: at(0), end: at(50) };
        let onset =
            Onset::estimate_for_rule(&series, window, 0, None, threshold).expect("an onset");
        assert_eq!((onset.at, onset.has_risen), (at(47), Some(true)), "{earlier}");
        assert_eq!(onset.healthy, Some(Window { start: at(35), end: at(45) }));
    }
}

#[test]
fn a_gap_with_the_same_level_on_both_sides_is_bridged() {
    let date = |normal: f64, before_gap: f64| {
        let found = estimate(|minute| match minute {
            ..=25 => normal,
            26..=41 => before_gap,
            42..=48 => f64::NAN,
            _ => 0.4,
        });
        found.map(|onset| onset.at)
    };
    assert_eq!(date(0.01, 0.38), Some(at(25)));
    assert_eq!(date(0.38, 0.38), None, "it began before the chart");
    assert_eq!(date(0.01, 0.01), Some(at(49)), "it began in the gap");
    assert_eq!(date(f64::NAN, 0.4), Some(at(49)), "the series exists only during a fault");
}
