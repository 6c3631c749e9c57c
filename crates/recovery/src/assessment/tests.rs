//! The queries of a plan. `crates/public-api/tests/episodes/` judges a real Prometheus's answers.

use super::{Plan, fill_absent_errors};

#[test]
fn absent_errors_are_zero_only_beside_their_traffic() {
    let cases = [
        ("rate(errors[1m]) / rate(calls[1m])", " or 0 * (rate(calls[1m]) > 0)"),
        ("100 * rate(errors[1m]) / rate(calls[1m])", " or 0 * (rate(calls[1m]) > 0)"),
        ("rate(errors[1m]) / on (job) rate(calls[1m])", " or on (job) 0 * (rate(calls[1m]) > 0)"),
        (r#"sum(rate(calls{code="500"}[1m]))"#, " or 0 * (sum(rate(calls[1m])) > 0)"),
        (
            r#"rate(calls{code="500"}[1m])"#,
            " or ignoring (code) 0 * (sum without (code) (rate(calls[1m])) > 0)",
        ),
        ("count(up == 0)", " or 0 * (count(up) > 0)"),
    ];
    for (metric, ending) in cases {
        let filled = fill_absent_errors(metric);
        assert_eq!(filled, format!("{metric}{ending}"));
        assert_eq!(fill_absent_errors(&filled), filled);
    }
}

#[test]
fn an_absent_measurement_is_no_zero() {
    for metric in [
        "up",
        "free_bytes / size_bytes",
        "rate(errors_total[1m])",
        "1 - rate(successes[1m]) / rate(calls[1m])",
        "histogram_quantile(0.9, rate(latency_bucket[1m]))",
        "not PromQL",
    ] {
        assert_eq!(fill_absent_errors(metric), metric);
    }
}

#[test]
fn the_text_of_an_alert_stays_text_in_the_checks() {
    let labels = [("job".to_owned(), r#"a"} or secret{b=""#.to_owned())];
    let checks = Plan::new("up", Some((r#"Down"}"#, &labels))).checks.unwrap();
    assert_eq!(evidence::query::promql::metric_names(&checks), ["up", "ALERTS"]);
}
