//! Checked numbers.

mod claims;
mod contradictions;
mod large;
mod meaning;
mod misquotes;
mod rates;
mod records;
mod shown;

use crate::NOW;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window};
use file_readers::{Options, analyze};
use ledger::id::EvidenceId;
use numbers::checked_numbers::{Check, Cited, Index};
use proptest::prelude::*;
use serde_json::json;
use service_types::numbers::{CheckedNumber, NumberStatus, Origin, Reason};
use std::sync::Arc;

fn index_file(id: EvidenceId, bytes: &[u8]) -> Arc<Index> {
    let options = Options { recorded_at: NOW, ..Options::default() };
    let analysis = analyze(bytes, &options).expect("an analysis");
    Arc::new(Index::of_file(id, &analysis, &mut &*bytes, &options).expect("an index"))
}

fn index_response(id: EvidenceId, query: &Query, body: &[u8]) -> Arc<Index> {
    let reading = sources::parse_response(query, 200, "application/json", body, usize::MAX);
    Arc::new(Index::of_result(id, query, &reading, None))
}

fn cite(indexes: impl IntoIterator<Item = Arc<Index>>) -> Cited {
    Cited { indexes: indexes.into_iter().collect(), ..Cited::default() }
}

fn check(text: &str, cited: &Cited) -> Vec<CheckedNumber> {
    Check::new(text, cited).into_numbers()
}

fn list_measurements(text: &str) -> Vec<String> {
    check(text, &Cited::default()).into_iter().map(|number| number.text).collect()
}

#[test]
fn times_versions_names_and_status_codes_are_not_measurements() {
    for text in [
        "At 14:02:07,123 on 2026-12-25T14:02:07.5Z, 25 Dec 2026, Dec 3, 2026, 12/25/2026 or 3 pm UTC+2",
        "Kafka 3.9 on JDK 17, upgraded from 3.8 to 3.9.1, v2, version 7 and 10.0.3.17:9092",
        "brokers 1, 2 and 3, partition 12, web-3, lines 45-47, index.js:45, PR 77, #412, order 48213377",
        "HTTP 503, 5xx, the 504s, returned 429, 500 errors, p99.9, the 95th percentile, E-28:4, 3e100a0",
        "550e8400-e29b-41d4-a716-446655440000, `max: 8`, ~~12 ms~~, https://example.com/a?b=12",
        "From 3 to 7 September, and on 8-9 Oct.",
        "rate(x{le=\"0.5\"}[5m])\n1. First\n2) Second",
    ] {
        assert_eq!(list_measurements(text), [""; 0], "{text}");
    }
}

#[test]
fn measurements_keep_their_units() {
    let text = "Lag 1,204,331 (+12.5%), 33k req/s, 4 per minute, 5 MB/s, 1h30m, 2.5e-3 s, 7× — 500 of **619**, \
        200 requests, 20ms-24ms, per broker 45.";
    let expected = [
        "1,204,331",
        "+12.5%",
        "33k req/s",
        "4 per minute",
        "5 MB/s",
        "1h30m",
        "2.5e-3 s",
        "7×",
        "500",
        "619",
        "200",
        "20ms",
        "24ms",
        "45",
    ];
    assert_eq!(list_measurements(text), expected);
}

/// Two series with a sample each minute from 12:00 UTC.
fn index_series(metric: &str, a: &[f64], b: &[f64]) -> Arc<Index> {
    const NOON: i64 = 1_798_200_000;
    let series = |pod: &str, values: &[f64]| {
        let points =
            (0..).zip(values).map(|(minute, value)| json!([NOON + 60 * minute, value.to_string()]));
        json!({"metric": {"pod": pod}, "values": points.collect::<Vec<_>>()})
    };
    let data = json!({"resultType": "matrix", "result": [series("web-a", a), series("web-b", b)]});
    let query = Query {
        ask: QuerySpec::PromqlRange { text: metric.to_owned(), step_secs: 60, piece_secs: None },
        window: Window { start: Micros::from_secs(NOON), end: Micros::from_secs(NOON + 600) },
    };
    index_response(
        EvidenceId(1),
        &query,
        json!({"status": "success", "data": data}).to_string().as_bytes(),
    )
}

fn origin_of(text: &str, cited: &Cited) -> Option<Origin> {
    match check(text, cited).remove(0).status {
        NumberStatus::Found { origin } => Some(origin),
        _ => None,
    }
}

#[test]
fn a_value_matches_at_the_written_precision_in_any_unit() {
    for (metric, value, right, wrong) in [
        ("wait_seconds", 2.2973, ["2.3 s", "2,297 ms", "2,300 ms"], ["2.31 s", "230 ms", "2.3 ms"]),
        (
            "heap_bytes",
            536_870_912.0,
            ["512 MiB", "512 MB", "0.54 GB"],
            ["537 MiB", "5.4 GB", "537 ms"],
        ),
        ("busy", 0.2727, ["27%", "27.3 %", "0.27"], ["2.7%", "27.2%", "0"]),
        ("lag", 718.0, ["718", "about 700", "0.7k"], ["720", "7,180", "about 800"]),
    ] {
        let cited = cite([index_series(metric, &[value], &[])]);
        for text in right {
            assert_eq!(origin_of(text, &cited).map(|origin| origin.value), Some(value), "{text}");
        }
        for text in wrong {
            meaning::assert_outcomes(&cited, &[(text, "absent")]);
        }
    }
}

#[test]
fn the_start_of_a_range_shares_its_multiple_and_unit() {
    let cited = cite([index_series("wait_seconds", &[1_612_000.0, 1_850_000.0], &[0.02, 0.024])]);
    let numbers = Check::new("From 1.6 to 1.85 million, or 20-24 ms.", &cited).into_traced();
    assert!(numbers.iter().all(|number| number.reason != Some(Reason::Absent)), "{numbers:?}");
}

#[test]
fn the_series_and_time_that_the_sentence_names_are_preferred() {
    let cited = cite([index_series("queue", &[41.0, 41.0, 41.0], &[41.0, 41.0, 41.0])]);
    let origin = origin_of("The queue of web-b was 41 at 12:01.", &cited).unwrap();
    assert_eq!(origin.series, r#"{pod="web-b"}"#);
    assert_eq!(origin.at.unwrap().rfc3339(), "2026-12-25T12:01:00Z");
}

#[test]
fn a_sample_far_from_the_stated_time_is_not_a_match() {
    let cited = cite([index_series("queue", &[41.0, 12.0, 13.0, 14.0, 15.0], &[])]);
    let status = check("The queue held 41 at 12:04.", &cited).remove(0).status;
    assert!(matches!(status, NumberStatus::NotFound { nearest: Some(it), .. } if it.value == 15.0));
    assert_eq!(origin_of("It held 41 at 12:01.", &cited), None);
    // A time beyond the evidence may be in another zone, so it contradicts nothing.
    meaning::assert_outcomes(&cited, &[("It held 41 at 14:04.", "ambiguous")]);
    for text in ["It held 41 at 12:00.", "It fell from 41 to 15 at 12:04."] {
        assert!(origin_of(text, &cited).is_some(), "{text}");
    }
}

#[test]
fn an_untraced_number_has_no_nearest_value() {
    let cited = cite([index_series("wait_seconds", &[0.181, 1.5, 2.4], &[])]);
    let status = check("The wait was 1.81 s.", &cited).remove(0).status;
    assert_eq!(status, NumberStatus::NotFound { nearest: None, unsearched: Vec::new() });
}

#[test]
fn arithmetic_is_shown_and_a_wrong_sum_is_not_accepted() {
    let mut cited = cite([index_file(EvidenceId(1), b"failed,passed,all\n137,208,619\n")]);
    let arithmetic = |text: &str, cited: &Cited| match check(text, cited).pop().unwrap().status {
        NumberStatus::Computed { arithmetic, .. } => Some(arithmetic),
        _ => None,
    };
    assert_eq!(arithmetic("137 and 208 make 345.", &cited).unwrap(), "137 + 208 = 345");
    assert_eq!(arithmetic("137 and 208 make 355.", &cited), None);
    assert_eq!(
        arithmetic("It lasted from 23:58:10 to 00:03:00, 4 min 50 s.", &cited).unwrap(),
        "00:03:00 − 23:58:10 = 290 s"
    );
    assert_eq!(arithmetic("22% failed.", &cited), None);
    cited.findings = vec![Check::new("137 of 619 failed (22.1%).", &cited)];
    assert_eq!(arithmetic("22% failed.", &cited).unwrap(), "137 ÷ 619 = 22.13%");
}

#[test]
fn a_file_is_searched_by_line_and_a_cited_line_wins() {
    let log = b"2026-12-25 12:00:01,250 INFO done total_ms=1840\n2026-12-25 12:00:09,000 INFO done total_ms=1840\n";
    let mut cited = cite([index_file(EvidenceId(1), log)]);
    cited.lines = vec![(EvidenceId(1), 2)];
    let origin = origin_of("It took 1.84 s.", &cited).unwrap();
    assert_eq!(
        (origin.line, origin.series.as_str(), origin.unit.as_str()),
        (Some(2), "total_ms", "ms")
    );
    assert_eq!(origin_of("It took 250 ms.", &cited), None);
}

#[test]
fn a_file_past_the_limit_is_reported_as_not_fully_searched() {
    let cited =
        cite([index_file(EvidenceId(1), "7 8 7 8 7 8 7 8 7 8\n".repeat(50_001).as_bytes())]);
    let status = check("It was 123.", &cited).remove(0).status;
    assert!(
        matches!(status, NumberStatus::NotFound { unsearched, .. } if unsearched == [EvidenceId(1)])
    );
}

proptest! {
    #[test]
    fn every_number_is_at_its_offset(text in "([0-9]{1,4}|[-−+.,:/%~`×µé e\n]|ms|min| per s| at |k){0,40}") {
        let cited = cite([index_file(EvidenceId(1), text.as_bytes())]);
        for number in check(&text, &cited) {
            prop_assert!(text[number.offset..].starts_with(&number.text));
        }
    }
}
