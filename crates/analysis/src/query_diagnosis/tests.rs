//! Failures and limits. `tests/lab/diagnosis.test.mjs` checks each cause on real servers.

use super::similar::find_similar;
use super::*;
use evidence::query::QuerySpec;
use evidence::reading::{Data, Headline, Outcome};

const WINDOW: Window =
    Window { start: Micros(1_789_000_000_000_000), end: Micros(1_789_010_800_000_000) };

fn list_specs() -> [QuerySpec; 2] {
    let (index, time_field) = ("logs".to_owned(), "@timestamp".to_owned());
    [
        QuerySpec::PromqlRange {
            text: r#"sum(a{b="c"}) > 1"#.to_owned(),
            step_secs: 7,
            piece_secs: None,
        },
        QuerySpec::QueryString { index, text: "level:error".to_owned(), time_field, size: 20 },
    ]
}

fn build_empty_reading() -> Reading {
    Reading::succeeded(Outcome::NoData, Headline::default(), Data::Nothing)
}

/// Gives the same response to every probe.
fn diagnose(
    spec: QuerySpec,
    max_secs: i64,
    reading: &Result<Reading, String>,
) -> (FoundCause, Vec<Query>) {
    let case = Case {
        query: &Query { ask: spec, window: WINDOW },
        summary: &build_empty_reading().summary(),
        now: WINDOW.end,
        default_index: "",
        default_time_field: "",
        is_permitted: &|query| query.window.secs() <= max_secs,
    };
    let response = reading.clone().map(|reading| Response { reading, body: b"{}".to_vec() });
    let mut results = Vec::new();
    loop {
        match plan(case, &results) {
            Step::Probe(query) => results.push(ProbeResult { query, response: response.clone() }),
            Step::Verdict(verdict) => {
                return (verdict, results.into_iter().map(|result| result.query).collect());
            }
        }
        assert!(results.len() <= MAX_PROBES);
    }
}

#[test]
fn a_failed_or_partial_probe_proves_nothing_and_is_not_repeated() {
    let partial = Reading { missing: vec!["overloaded".to_owned()], ..build_empty_reading() };
    let failed = Reading::failed("busy", "overloaded", "", "");
    for reading in [Err("overloaded".to_owned()), Ok(partial), Ok(failed)] {
        for spec in list_specs() {
            let (verdict, probes) = diagnose(spec, i64::MAX, &reading);
            assert_eq!(verdict, FoundCause::new(Cause::Unknown, "A check failed: overloaded."));
            assert_eq!(probes.len(), 1);
        }
    }
}

#[test]
fn a_missing_count_is_not_zero() {
    let [_, search] = list_specs();
    assert_eq!(diagnose(search, i64::MAX, &Ok(build_empty_reading())).0.cause, Cause::Unknown);
}

#[test]
fn an_empty_or_limited_source_does_not_prove_a_metric_unknown() {
    let ([metric, _], empty) = (list_specs(), Ok(build_empty_reading()));
    assert_eq!(diagnose(metric.clone(), i64::MAX, &empty).0.cause, Cause::NoSamples);
    let (verdict, probes) = diagnose(metric, 3_600, &empty);
    assert_eq!(verdict.cause, Cause::NoSamples);
    assert!(verdict.explanation.contains("narrowed"), "{verdict:?}");
    assert!(probes.iter().all(|probe| probe.window.secs() <= 3_600));
    // The first multiple of the step in the last hour.
    assert_eq!(probes[0].window.start, WINDOW.start.plus_secs(7_203));
}

#[test]
fn no_probe_selects_every_series() {
    let [metric, _] = list_specs();
    let (_, probes) = diagnose(metric, i64::MAX, &Ok(build_empty_reading()));
    assert_eq!(probes.len(), MAX_PROBES);
    assert!(probes.iter().all(|probe| !probe.ask.text().contains(r#"=~".+""#)));
}

#[test]
fn nothing_is_sent_to_a_source_that_permits_nothing() {
    for spec in list_specs() {
        let (verdict, probes) = diagnose(spec, -1, &Ok(build_empty_reading()));
        assert_eq!((verdict.cause, probes), (Cause::Unknown, Vec::new()));
    }
}

#[test]
fn only_typos_and_missing_affixes_are_similar() {
    let names =
        ["200", "kafka-10", "kafka-1:9404", "log.level", "Produce", "service", "pod-a", "pod-b"];
    for (wanted, expected) in [
        ("500", None),
        ("kafka-11", None),
        ("kafka-1", Some("kafka-1:9404")),
        ("level", Some("log.level")),
        ("produce", Some("Produce")),
        ("sevrice", Some("service")),
        ("server", None),
        ("pod-z", None),
    ] {
        assert_eq!(find_similar(wanted, names), expected, "{wanted}");
    }
}
