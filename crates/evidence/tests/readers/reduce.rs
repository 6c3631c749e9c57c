//! Downsampling and summary statistics.

use evidence::reading::reduce::{Spread, reduce, spread};
use evidence::reading::{Outcome, Point, Series};
use evidence::time::Micros;
use evidence::values::number::Number;
use proptest::prelude::*;

fn series(points: impl IntoIterator<Item = (i64, f64)>) -> Series {
    let point = |(secs, value): (i64, f64)| Point {
        at: Micros::from_secs(secs),
        value: Number::parse(&value.to_string()).expect("a number"),
    };
    Series::new(Vec::new(), points.into_iter().map(point).collect(), 0)
}

#[test]
fn short_series_is_unchanged() {
    let few = series([(0, 1.0), (60, 2.0), (120, 3.0)]);
    assert_eq!(reduce(&few, 100, Some(60)), std::slice::from_ref(&few.points));
}

#[test]
fn extreme_widths_are_accepted() {
    let few = series([(0, 1.0), (60, 2.0), (120, 3.0)]);
    for width in [0, 1, usize::MAX] {
        assert_eq!(reduce(&few, width, Some(60)).concat().len(), 3, "{width}");
    }
}

#[test]
fn a_gap_starts_a_new_segment() {
    let gap = series([(0, 1.0), (60, 1.0), (240, 1.0), (300, 1.0)]);
    let lengths: Vec<usize> = reduce(&gap, 100, Some(60)).iter().map(Vec::len).collect();
    assert_eq!(lengths, [2, 2]);
}

#[test]
fn step_defaults_to_the_most_common_interval() {
    let gap = series([(0, 1.0), (15, 1.0), (30, 1.0), (300, 1.0)]);
    assert_eq!(reduce(&gap, 100, None).len(), 2);
}

#[test]
fn late_scrape_is_not_a_gap() {
    let late = series([(0, 1.0), (60, 1.0), (149, 1.0)]);
    assert_eq!(reduce(&late, 100, Some(60)).len(), 1);
}

#[test]
fn gap_between_dropped_points_is_preserved() {
    // 200 points a minute apart, with an hour missing in the middle.
    let points = (0..200).map(|n| (n * 60 + if n >= 100 { 3_600 } else { 0 }, 1.0));
    assert_eq!(reduce(&series(points), 5, Some(60)).len(), 2);
}

proptest! {
    #[test]
    fn extremes_and_ends_are_kept(values in prop::collection::vec(-1e6_f64..1e6, 1..3_000), width in 1_usize..200) {
        let full = series(values.iter().enumerate().map(|(n, value)| (i64::try_from(n).expect("small") * 15, *value)));
        let kept: Vec<Point> = reduce(&full, width, Some(15)).into_iter().flatten().collect();
        let extreme = |points: &[Point], pick: fn(f64, f64) -> f64| points.iter().map(|point| point.value.value()).reduce(pick);
        prop_assert_eq!(extreme(&kept, f64::min), extreme(&full.points, f64::min));
        prop_assert_eq!(extreme(&kept, f64::max), extreme(&full.points, f64::max));
        prop_assert_eq!(kept.first(), full.points.first());
        prop_assert_eq!(kept.last(), full.points.last());
        prop_assert!(kept.len() <= (width * 2).max(4));
    }
}

fn parse_series(series: &[&[&str]]) -> Vec<Series> {
    let points = |values: &&[&str]| {
        let point = |(index, text): (usize, &&str)| Point {
            at: Micros::from_secs(i64::try_from(index).expect("few points")),
            value: Number::parse(text).expect("a number"),
        };
        values.iter().enumerate().map(point).collect()
    };
    let to_series = |values: &&[&str]| Series {
        labels: Vec::new(),
        outcome: Outcome::Value,
        points: points(values),
        histograms: 0,
    };
    series.iter().map(to_series).collect()
}

/// The highest p99 per minute during a ten-minute experiment, in ms. Sorted: 55 60 71 81 120 299
/// 344 354 366 368.
#[test]
fn spread_summarizes_a_level_shift() {
    let minutes = ["354", "366", "368", "344", "299", "120", "71", "60", "81", "55"];
    let Spread { points, low, median, high, median_range } =
        spread(&parse_series(&[&minutes])).unwrap();
    assert_eq!((points, low, median, high), (10, 55.0, 209.5, 368.0));
    // The level drops halfway through, so the confidence interval is wide.
    assert!(
        median_range.is_some_and(|(low, high)| low < 120.0 && high > 344.0),
        "{median_range:?}"
    );
}

#[test]
fn median_interval_follows_dispersion_and_scale() {
    let texts =
        |scale: i32| (0..40).map(|at| ((100 + at % 5) * scale).to_string()).collect::<Vec<_>>();
    let range = |scale| {
        let texts = texts(scale);
        spread(&parse_series(&[&texts.iter().map(String::as_str).collect::<Vec<_>>()]))
            .unwrap()
            .median_range
            .unwrap()
    };
    let (low, high) = range(1);
    assert!((100.0..=102.0).contains(&low) && (102.0..=104.0).contains(&high), "{low} {high}");
    assert_eq!(range(7), (low * 7.0, high * 7.0));
    assert_eq!(spread(&parse_series(&[&["5"; 20]])).unwrap().median_range, Some((5.0, 5.0)));
    assert_eq!(
        spread(&parse_series(&[&["5"; 20], &["5"; 20]])).unwrap().median_range,
        None,
        "concurrent series are not independent"
    );
}

#[test]
fn spread_ignores_non_finite_values() {
    let expected = Spread { points: 3, low: 1.0, median: 2.0, high: 4.0, median_range: None };
    assert_eq!(spread(&parse_series(&[&["NaN", "4", "+Inf"], &["1", "2"]])), Some(expected));
    assert_eq!(spread(&parse_series(&[&["NaN"], &[]])), None);
    assert_eq!(spread(&[]), None);
}
