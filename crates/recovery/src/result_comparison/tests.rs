use super::*;
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Data, Headline, Outcome, Point, Reading, Series, Total};
use evidence::time::{Micros, Window};
use evidence::values::number::Number;

fn build_side(start: i64, data: Data) -> Side {
    let window = Window { start: Micros::from_secs(start), end: Micros::from_secs(start + 180) };
    let spec = QuerySpec::PromqlRange { text: "x".to_owned(), step_secs: 60, piece_secs: None };
    let reading = Reading::succeeded(Outcome::Value, Headline::default(), data);
    Side::new(&Query { ask: spec, window }, &reading, None)
}

/// Each series is a name followed by one value per minute, or `_` for a gap.
fn parse_side(start: i64, series: &[&str]) -> Side {
    let parse = |text: &&str| {
        let (name, values) = text.split_once(' ').unwrap();
        let points = values.split(' ').zip(0..).filter_map(|(value, minute)| {
            Some(Point { at: Micros::from_secs(start + 60 * minute), value: Number::parse(value)? })
        });
        Series::new(vec![("__name__".to_owned(), name.to_owned())], points.collect(), 0)
    };
    build_side(start, Data::Series { series: series.iter().map(parse).collect() })
}

#[test]
fn gaps_and_nan_are_neither_zero_nor_a_change() {
    let mut baseline = parse_side(7, &["a 2 _ 100 4"]);
    let result = parse_side(1_000, &["a 2 900 NaN 4"]);
    baseline.align_with(result.window);
    let row = compare(&baseline, &result).remove(0);
    assert_eq!((row.change, row.baseline, row.value), (Change::Unchanged, Some(3.0), Some(3.0)));
    assert_eq!((row.shared_points, row.added_points, row.gone_points), (2, 1, 1));
}

#[test]
fn an_incomplete_result_shows_only_the_changes_that_it_proves() {
    use Change::{Added, Changed, Gone, Unknown};
    let baseline = parse_side(0, &["a 1 2", "c 1 1"]);
    for (coverage, expected) in [
        (Coverage::Complete, [Changed, Added, Gone]),
        (Coverage::Truncated, [Changed, Added, Unknown]),
        (Coverage::Partial, [Unknown; 3]),
    ] {
        let mut result = parse_side(0, &["a 2 1", "b 1 1"]);
        result.coverage = coverage;
        let changes: Vec<_> = compare(&baseline, &result).iter().map(|row| row.change).collect();
        assert_eq!(changes, expected);
    }
}

#[test]
fn a_lower_bound_or_a_failure_has_no_difference() {
    let count = |total| build_side(0, Data::Total(total));
    let baseline = count(Total::Exact(9_000));
    assert_eq!(compare(&baseline, &count(Total::Exact(0)))[0].difference(), Some(-9_000.0));
    for result in [count(Total::AtLeast(10_000)), Side::without_result(baseline.window)] {
        let row = compare(&baseline, &result).remove(0);
        assert_eq!((row.change, row.difference()), (Change::Unknown, None));
    }
}

#[test]
fn only_a_timestamp_fixes_the_time_of_promql() {
    for text in ["sum(up @ 100)", "2 * rate(a[5m] @ 100)", "max_over_time(a[5m:] @ 100)"] {
        assert!(has_fixed_time(text), "{text}");
    }
    for text in ["up offset 1d", "up @ end()", "up{user='a @ 100'}"] {
        assert!(!has_fixed_time(text), "{text}");
    }
}
