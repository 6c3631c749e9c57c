use super::*;
use crate::checked_numbers::testing::{index_series, measure};

fn index_queues() -> Arc<Index> {
    index_series("queue", &[("web-a", &[12.0, 41.0, 30.0]), ("web-b", &[20.0, 57.0, 88.0, 35.0])])
}

/// The relevance and the doubt of the only value that matches the first number of a text.
fn rate(text: &str, index: Arc<Index>) -> (i32, Doubt) {
    let wanted = measure(text);
    let indexes = [index];
    let mut ratings = Vec::new();
    Search::new(&wanted, &indexes, &[], &[]).contexts[0].visit(&wanted.range, &mut |candidate| {
        ratings.push((candidate.relevance, candidate.doubt));
    });
    assert_eq!(ratings.len(), 1, "{text}");
    ratings[0]
}

/// The calculations that are offered for the first number of a text.
fn list_implied(text: &str, index: Arc<Index>) -> Vec<f64> {
    let wanted = measure(text);
    let indexes = [index];
    let search = Search::new(&wanted, &indexes, &[], &[]);
    implied::list(&wanted, &search.contexts).iter().map(|origin| origin.value).collect()
}

#[test]
fn the_relevance_is_the_sum_of_the_signs() {
    for (text, expected) in [
        // The unit.
        ("We saw 57.", 3),
        // The unit, and the query's word `queue`.
        ("The queue had 57.", 3 + 3),
        // The unit, the words `web` and `b`, and the time.
        ("web-b had 57 at 12:01.", 3 + 2 * 3 + 8),
        // The unit, and the last sample.
        ("We saw 35.", 3 + 3),
        // The unit, an extreme, and the stated role.
        ("It peaked at 88.", 3 + 3 + 8),
        // The unit, and the period.
        ("From 12:00 to 12:03 we saw 57.", 3 + 2),
    ] {
        assert_eq!(rate(text, index_queues()), (expected, Doubt::None), "{text}");
    }
}

#[test]
fn the_doubt_says_what_speaks_against_a_match() {
    for (text, expected) in [
        ("web-b had 41.", Doubt::Contradicted),
        ("web-b had 57 at 12:08.", Doubt::Contradicted),
        ("web-b peaked at 57.", Doubt::Contradicted),
        ("web-b rose by 57.", Doubt::Unproven),
        // It is the peak of one pod, but another went higher.
        ("It peaked at 41.", Doubt::Uncited),
    ] {
        let (_, doubt) = rate(text, index_queues());
        assert_eq!(doubt, expected, "{text}");
    }
}

#[test]
fn the_nearest_value_is_of_the_stated_series_and_time() {
    let wanted = measure("web-b had 41 at 12:01.");
    let verdict = Search::new(&wanted, &[index_queues()], &[], &[]).judge();
    assert!(
        matches!(verdict, NumberMatch::Missing { nearest: Some(nearest), .. } if nearest.value == 57.0)
    );
}

#[test]
fn a_fall_to_zero_is_confirmed_by_the_final_level_of_the_only_series() {
    let is_confirmed = |pods: &[(&str, &[f64])]| {
        let wanted = measure("Calls fell to 0.");
        let verdict = Search::new(&wanted, &[index_series("sent", pods)], &[], &[]).judge();
        matches!(verdict, NumberMatch::Confirmed { .. })
    };
    let stopped: &[f64] = &[1.5, 1.7, 0.8, 0.0, 0.0, 0.0];
    let recovered: &[f64] = &[1.5, 0.0, 0.0, 0.0, 0.8, 1.7];
    assert!(is_confirmed(&[("web-a", stopped)]));
    assert!(!is_confirmed(&[("web-a", recovered)]));
    assert!(!is_confirmed(&[("web-a", stopped), ("web-b", recovered)]));
}

#[test]
fn a_multiple_is_plausible_within_a_tenth_of_the_ratio_of_two_levels() {
    // The usual level is 2 and the peak is 180. Other levels give 89, or less than 1.1.
    let index = || index_series("errors", &[("web-a", &[2.0, 2.0, 2.0, 70.0, 180.0, 178.0])]);
    assert_eq!(list_implied("Errors rose 90x.", index()), [90.0]);
    assert_eq!(list_implied("Errors rose 99x.", index()), [90.0]);
    assert_eq!(list_implied("Errors rose 101x.", index()), [0.0; 0]);
    assert_eq!(list_implied("Errors rose 35x.", index()), [0.0; 0]);
}

#[test]
fn the_mean_of_an_unstated_part_is_plausible_within_a_twentieth() {
    // The last two samples average 95, the last three 90 and the last four 70.
    let index = || index_series("lag", &[("web-a", &[10.0, 10.0, 10.0, 80.0, 90.0, 100.0])]);
    assert_eq!(list_implied("It averaged 73 after the deploy.", index()), [70.0]);
    assert_eq!(list_implied("It averaged 74 after the deploy.", index()), [0.0; 0]);
}
