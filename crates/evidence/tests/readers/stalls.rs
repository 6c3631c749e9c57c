//! Stall detection. Times and states come from the incident report.

use evidence::reading::{Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;
use kafka::{Conditions, Signal, Stall, describe_stalls};

/// 10 Sep 2026 13:00:00 UTC.
const START: Micros = Micros(1_789_045_200_000_000);

/// A sample every ten minutes.
fn idle(pod: &str, processor: &str, values: &[&str]) -> Series {
    let labels = [("pod", pod), ("networkProcessor", processor)]
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let point = |(index, text): (i64, &&str)| {
        Some(Point { at: START.plus_secs(600 * index), value: Number::parse(text)? })
    };
    Series::new(labels.into(), (0..).zip(values).filter_map(point).collect(), 0)
}

fn stalls(signal: &Signal, series: &[Series], step_secs: u32) -> Vec<Stall> {
    Conditions::assess(signal, series).list_stalls(step_secs)
}

/// The broker, and the first and last time that show it.
fn find_periods(series: &[Series]) -> Vec<(String, String, String)> {
    let times = |stall: Stall| (stall.broker, stall.window.start.clock(), stall.window.end.clock());
    stalls(&Signal::ProcessorIdle, series, 600).into_iter().map(times).collect()
}

fn stall(broker: &str, start: &str, end: &str) -> (String, String, String) {
    (broker.to_owned(), start.to_owned(), end.to_owned())
}

#[test]
fn consecutive_stalls_are_listed_per_broker() {
    // A recovers after 13:20 and D stalls next. One processor of A stays idle throughout.
    let series = [
        idle("broker-d", "24", &["0.9", "0.9", "0.9", "0.1", "0.08"]),
        idle("broker-a", "24", &["0.9", "0", "0", "0.9", "0.9"]),
        idle("broker-a", "8", &["0.9", "0.9", "0.9", "0.9", "0.9"]),
    ];
    assert_eq!(
        find_periods(&series),
        [stall("broker-a", "13:10:00", "13:20:00"), stall("broker-d", "13:30:00", "13:40:00")]
    );
}

/// The consumers were stopped at 17:41. A stall last sampled at 17:40 must not appear to have ended
/// before that.
#[test]
fn the_summary_bounds_the_end_of_a_stall_or_leaves_it_open() {
    let describe =
        |series: &[Series]| describe_stalls(&stalls(&Signal::ProcessorIdle, series, 600));
    let consecutive = [
        idle("broker-a", "24", &["0.9", "0", "0", "0.9", "0.9"]),
        idle("broker-d", "24", &["0.9", "0.9", "0.9", "0.1", "0.08"]),
    ];
    assert_eq!(
        describe(&consecutive),
        "broker-a was blocked 10 Sep 13:10 to 13:20 (free at 13:30), then broker-d 13:30 to 13:40 or later."
    );
    assert_eq!(
        describe(&[idle("1", "24", &["0", "0", "0.9"])]),
        "broker 1 was blocked 10 Sep 13:00 or earlier to 13:10 (free at 13:20)."
    );
}

#[test]
fn a_missing_sample_ends_a_stall_and_an_unknown_metric_has_none() {
    let mut series = idle("broker-a", "24", &["0", "0", "0", "0", "0"]);
    series.points.remove(2);
    let both =
        [stall("broker-a", "13:00:00", "13:10:00"), stall("broker-a", "13:30:00", "13:40:00")];
    assert_eq!(find_periods(std::slice::from_ref(&series)), both);
    assert_eq!(stalls(&Signal::Other("x".into()), &[series], 600), []);
    assert_eq!(stalls(&Signal::ProcessorIdle, &[], 600), []);
}
