//! A number is accused only by another value for the same thing.

use super::meaning::{assert_outcomes, cite_input, cite_text};
use super::{cite, index_series};
use crate::load;
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Check, Cited};
use service_types::numbers::{NumberStatus, TracedNumber};

/// Each sentence has the value that contradicts one of its numbers, or an empty text.
#[track_caller]
fn assert_nearest(cited: &Cited, cases: &[(&str, &str)]) {
    let find = |text: &str| {
        let numbers = Check::new(text, cited).into_traced();
        match numbers
            .into_iter()
            .find(TracedNumber::is_contradicted)
            .map(|traced| traced.number.status)
        {
            Some(NumberStatus::NotFound { nearest: Some(nearest), .. }) => nearest.as_written,
            _ => String::new(),
        }
    };
    let actual = cases.iter().map(|(text, expected)| (text, expected, find(text)));
    let wrong: Vec<_> = actual.filter(|(_, expected, actual)| *expected != actual).collect();
    assert!(wrong.is_empty(), "sentence, expected, actual: {wrong:#?}");
}

#[test]
fn the_nearest_value_is_that_of_the_same_series_time_and_role() {
    let series = index_series("latency_ms", &[21.0, 20.0, 64.0, 95.0], &[45.0, 47.0, 44.0, 58.0]);
    let cases = [
        ("web-a took 46 ms at 12:02.", "64 ms"),
        ("web-a peaked at 59 ms.", "95 ms"),
        ("web-a averaged 70 ms.", "50 ms"),
        ("The latency of web-a was 950 ms.", "95 ms"),
        ("web-a reached 73 ms.", "95 ms"),
        ("The latency of web-a was 33 ms.", ""),
        ("Latency was 109 ms at 12:02.", ""),
        ("web-a took 950 ms at 18:02.", ""),
        ("web-a normally takes 3 ms.", ""),
        ("web-a has a timeout of 950 ms.", ""),
        ("The latency of web-a was high for about 25 minutes.", ""),
    ];
    assert_nearest(&cite([series]), &cases);
}

#[test]
fn a_share_of_errors_contradicts_no_flag_and_no_derived_percentage() {
    let cases = [
        ("The flag of web-a was at 100% at 12:01.", ""),
        ("100% of the errors came from web-a.", ""),
        ("Errors rose 850%.", ""),
        ("Errors were 280% above the alert's level at 12:02.", ""),
        ("Errors were at 100% at 12:01.", "12%"),
    ];
    assert_nearest(&cite([index_series("error_ratio", &[0.02, 0.12, 0.19], &[])]), &cases);
}

#[test]
fn a_count_is_contradicted_only_by_a_count_of_the_same_things() {
    let text = "Redis has 7 replicas.";
    let log = cite_text("redis is listening on 6379\n");
    assert_outcomes(&log, &[(text, "absent")]);
    assert_nearest(&log, &[(text, "")]);
    assert_nearest(&cite([index_series("redis_clients", &[40.0, 40.0], &[])]), &[(text, "")]);
    let cases = [(text, "3"), ("Redis had 7 replicas, and now has 3 replicas.", "")];
    assert_nearest(&cite_text("redis is listening on 6379\nreplicas: 3\n"), &cases);
}

#[test]
fn a_shared_word_does_not_make_a_bare_number_the_same_thing() {
    let waiters = cite([index_series("pool_waiters", &[0.0, 0.0], &[])]);
    assert_nearest(&waiters, &[("Nobody waited (pool size 4).", "")]);
}

#[test]
fn a_share_is_contradicted_by_its_own_part_and_whole() {
    let cases =
        [("137 of 619 failed (32%).", "22.1%"), ("137 of 619 failed (5% are allowed).", "")];
    assert_nearest(&cite_text("failed,all\n137,619\n"), &cases);
}

#[test]
fn a_copy_of_a_finding_is_accused_like_the_finding() {
    let text = "The cache has 7 replicas.";
    let mut wider = cite_text("replicas: 3\nreplicas: 12\n");
    assert_nearest(&wider, &[(text, "")]);
    wider.findings = vec![Check::new(text, &cite_text("replicas: 3\n"))];
    assert_nearest(&wider, &[(text, "3")]);
}

#[test]
fn a_peak_is_not_accused_by_another_series() {
    let cited = cite([index_series(
        "queue",
        &[12.0, 1382.0, 900.0, 70.0, 60.0],
        &[15.0, 20.0, 25.0, 800.0, 1376.0],
    )]);
    assert_nearest(
        &cited,
        &[
            ("The queue peaked at 1,382 at 12:04.", ""),
            ("The queue of web-a rose from 12 to 1,382 ahead of web-b.", ""),
        ],
    );
    assert_outcomes(&cited, &[("The queue peaked at 1,382.", "found")]);
}

#[test]
fn a_value_that_the_summary_shows_is_found_among_many() {
    let cited = cite([index_series("queue", &[11.0, 98.0, 40.0], &[23.0, 75.0, 57.0])]);
    assert_outcomes(&cited, &[("We saw 98.", "found"), ("We saw 57.", "ambiguous")]);
}

#[test]
fn a_zero_in_a_diff_is_found() {
    let mut cited = cite_text("-  cache_ttl: 30s\n+  cache_ttl: 0s\n   cache_sweep: 5s\n");
    assert_outcomes(&cited, &[("The cache TTL is now 0s.", "found")]);
    cited.lines = vec![(EvidenceId(1), 2)];
    assert_outcomes(&cited, &[("It is now 0s.", "found")]);
}

#[test]
fn a_row_of_an_aligned_table_binds_its_values() {
    let cited = cite_text(load("inputs/top-nodes.txt"));
    let cases = [
        ("quay-b uses 5210Mi.", "absent"),
        ("quay-a uses 830Mi.", "absent"),
        ("quay-a uses 5210Mi.", "found"),
    ];
    assert_outcomes(&cited, &cases);
    assert_nearest(&cited, &[("The memory of quay-b is 5210Mi.", "830 MiB")]);
}

#[test]
fn millicores_are_no_minutes() {
    let cases = [
        ("quay-a was down for 340 minutes.", "absent"),
        ("quay-a uses 0.34 cores.", "found"),
        ("quay-a uses 340m.", "found"),
        ("quay-a uses 340 millicores.", "found"),
    ];
    assert_outcomes(&cite_text(load("inputs/top-nodes.txt")), &cases);
    assert_outcomes(&cite_text("cpu: 340m\n"), &cases);
}

#[test]
fn dots_may_part_thousands() {
    let cases = [
        ("We sold 9.410.250 tickets.", "absent"),
        ("We sold 3.410.250 tickets.", "found"),
        ("We lost about 214.000 tickets.", "found"),
        ("We lost 214.380 tickets.", "found"),
        ("They came from 10.100.200.250.", ""),
    ];
    assert_outcomes(&cite_input("dots"), &cases);
}

#[test]
fn a_part_has_the_unit_of_its_whole() {
    let cases = [("About 2% of requests failed (8 of 400 req/s).", "computed found found")];
    assert_outcomes(&cite_input("share"), &cases);
}

#[test]
fn a_plus_is_a_bound_and_a_fraction_is_no_count() {
    let cases =
        [("People waited 7+ seconds.", "found"), ("About 1/3rd of the requests were lost.", "")];
    assert_outcomes(&cite_input("forms"), &cases);
}
