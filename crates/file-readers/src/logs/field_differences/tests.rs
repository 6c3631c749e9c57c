//! Expected G statistics are those of the 2 × 2 table, 2 Σ observed × ln(observed / expected),
//! computed in Python.

use super::candidates::{round_down, score};
use super::*;

#[track_caller]
fn assert_close(actual: f64, expected: f64) {
    assert!((actual - expected).abs() < 1e-4, "{actual} is not {expected}");
}

/// `total` documents, of which the first `in_eu` have the region `eu`, and the others `us`.
fn make_documents(in_eu: usize, total: usize) -> Vec<Document> {
    let make = |number| {
        let region = if number < in_eu { "eu" } else { "us" };
        Document::new(vec![("region".to_owned(), region.to_owned())])
    };
    (0..total).map(make).collect()
}

#[test]
fn a_value_that_is_three_times_as_common_is_the_only_difference() {
    let selection = make_documents(60, 100);
    let baseline = make_documents(20, 100);
    let [Difference { value, .. }] = &find_differences(&selection, &baseline, &[])[..] else {
        panic!("expected one difference");
    };
    assert_eq!(value.condition, Condition::Equals("eu".to_owned()));
    assert_close(value.selection_share, 0.6);
    assert_close(value.baseline_share, 0.2);
    assert_close(compute_g(value, &Population::new(&selection, &baseline)), 34.5218);
}

#[test]
fn the_test_is_stricter_for_more_candidates() {
    assert_close(find_required_g(2), 12.2163);
    assert_close(find_required_g(100), 20.0403);
    // Against 20 of 100, G is 11.50 for 42 of 100, which would do for a single candidate, and 12.47 for 43.
    let count =
        |in_eu| find_differences(&make_documents(in_eu, 100), &make_documents(20, 100), &[]).len();
    assert_eq!([count(42), count(43)], [0, 1]);
}

#[test]
fn a_small_difference_is_not_listed_however_significant() {
    // G is 220, but the ratio is 1.45.
    let selection = make_documents(2_900, 10_000);
    assert!(find_differences(&selection, &make_documents(2_000, 10_000), &[]).is_empty());
}

#[test]
fn a_frequent_value_outscores_a_rare_one_that_the_baseline_lacks() {
    assert_close(score(Sides { selection: 0.6, baseline: 0.2 }, 100.0), 0.64435);
    assert_close(score(Sides { selection: 0.1, baseline: 0.0 }, 100.0), 0.29957);
    assert_close(score(Sides { selection: 0.4, baseline: 0.8 }, 100.0), 0.0);
}

#[test]
fn unequal_weights_lower_the_effective_size() {
    let weighted = [1.0, 1.0, 2.0].map(|weight| Document::new(Vec::new()).with_weight(weight));
    let sizes = Population::new(&weighted, &make_documents(0, 3)).effective_sizes;
    assert_close(sizes.selection, 16.0 / 6.0);
    assert_close(sizes.baseline, 3.0);
}

#[test]
fn bounds_are_rounded_towards_zero() {
    let rounded = [840.0, 499.0, 19.9, 0.03, -7.0, 0.0].map(round_down);
    assert_eq!(rounded, [500.0, 200.0, 10.0, 0.02, -5.0, 0.0]);
}
