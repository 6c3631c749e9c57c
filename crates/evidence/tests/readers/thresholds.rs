//! Alerting rules in the shapes that common rule sets use, with the measurements worked out by hand.

use evidence::import::paste::{Context, KnownSource, read_alert};
use evidence::query::SourceKind;
use evidence::query::promql::{find_threshold, infer_firing_side, parse, remove_threshold};
use evidence::time::Micros;
use serde_json::json;

#[track_caller]
fn check(cases: &[(&str, &str)], labels: &[(String, String)]) {
    for (rule, expected) in cases {
        let expected = parse(expected).expect(expected).to_string();
        assert_eq!(remove_threshold(rule, labels), Some(expected), "{rule}");
    }
}

#[test]
fn the_threshold_is_removed() {
    let cases = [
        ("rate(errors[5m]) / rate(all[5m]) > 0.1", "rate(errors[5m]) / rate(all[5m])"),
        ("(((up == 0)))", "up"),
        ("2 * 60 < (time() - seen)", "time() - seen"),
        ("(load > bool 4) == 1", "load"),
        ("days > 0 < 14", "days"),
        ("errors > 14.4 * scalar(budget)", "errors"),
        ("free < size * 0.1", "free"),
        ("wanted != on (app) ready + starting", "wanted - on (app) (ready + starting)"),
        ("wanted > ready and changes(ready[10m]) == 0", "wanted - ready"),
        (
            "(a / b < 0.15 and predict_linear(a[6h], 86400) < 0 and ro == 0) unless on (x) m",
            "a / b",
        ),
        ("pod_info and on (pod) restarts > 3", "restarts"),
        ("heat < 5 or heat > 80", "heat"),
        (
            "(1 - idle > 0.9) * on (i) group_left (n) uname",
            "(1 - idle) * on (i) group_left (n) uname",
        ),
        ("max by (pod) (waiting >= 1)", "max by (pod) (waiting)"),
        (
            r#"rate(x{path=~"/a\\.b|\""}[1m] offset 5m) > 1"#,
            r#"rate(x{path=~"/a\\.b|\""}[1m] offset 5m)"#,
        ),
    ];
    check(&cases, &[]);
}

#[test]
fn a_threshold_may_be_computed() {
    for (rule, expected) in [
        ("errors > (10 * 0.01)", Some("above 0.1")),
        ("fast > 14.4 * (1 - 0.999) and slow > 1", Some("above 0.0144")),
        ("errors > 6 * (1 - 0.99999)", Some("above 0.00006")),
        ("max without (window) (errors > (6 * 0.001))", Some("above 0.006")),
        ("2 * 60 + 30 < time() - seen", Some("above 150")),
        ("free_bytes < 2 * 1024 ^ 4", Some("below 2199023255552")),
        ("errors > 14.4 * scalar(budget)", None),
        ("errors > 1 / 0", None),
        ("count(errors > 2 * 3)", None),
    ] {
        let found = find_threshold(&parse(rule).expect(rule)).map(|threshold| {
            let side = if threshold.fires_below { "below" } else { "above" };
            format!("{side} {}", threshold.value)
        });
        assert_eq!(found.as_deref(), expected, "{rule}");
    }
}

#[test]
fn a_rule_without_a_threshold_may_still_have_a_side() {
    for (rule, fires_above) in [
        ("absent(up)", Some(true)),
        ("drivers == 0 and parcels > 0", Some(false)),
        ("free < size * 0.1", Some(false)),
        ("wanted != ready", None),
    ] {
        assert_eq!(infer_firing_side(&parse(rule).expect(rule)), fires_above, "{rule}");
    }
}

#[test]
fn every_branch_survives_under_a_label_of_its_own() {
    let label = |[first, second]: [&str; 2]| {
        format!(
            r#"label_replace({first}, "alert_branch", "1", "", "") or label_replace({second}, "alert_branch", "2", "", "")"#
        )
    };
    for (rule, branches) in [
        ("cx_open == 1 or rq_open == 1", ["cx_open", "rq_open"]),
        ("(hour > 14 and fast > 14) or (day > 6 and slow > 6)", ["hour", "day"]),
        ("absent(up) or up == 0", ["absent(up)", "up"]),
        ("a < 1 or b > 2 or a > 9", ["a", "b"]),
        ("(a != b or c != 0) and changes(d[5m]) == 0", ["a - b", "c"]),
        ("(a > 1 or b > 2) * on (i) uname", ["a * on (i) uname", "b * on (i) uname"]),
    ] {
        check(&[(rule, &label(branches))], &[]);
    }
    let narrowed = label([r#"a{job="web"}"#, r#"b{job="web"}"#]);
    check(&[("a > 1 or b > 2", &narrowed)], &[("job".to_owned(), "web".to_owned())]);
}

#[test]
fn a_guard_is_not_the_measurement() {
    let cases = [
        ("absent(up) and on () hour() > 8", "absent(up)"),
        ("probe_failed and on () open_hours == 1", "probe_failed"),
        (
            "(max without (revision) (current unless updated) * (wanted != ready)) and changes(ready[5m]) == 0",
            "max without (revision) (current unless updated) * (wanted != ready)",
        ),
    ];
    check(&cases, &[]);
}

#[test]
fn a_relative_generator_url_has_its_expression() {
    let alert = json!({ "labels": {}, "generatorURL": "/graph?g0.expr=up+%3D%3D+0&g0.tab=1" });
    let found = read_alert(&alert.to_string(), &Context::new(&[], Micros(0))).expect("an alert");
    assert_eq!(found.expression.as_deref(), Some("up == 0"));
}

#[test]
fn a_comparison_inside_the_measurement_stays() {
    let cases = [
        ("100 * count(up == 0) / count(up) > 10", "100 * count(up == 0) / count(up)"),
        ("used / (quota > 0) > 0.9", "used / (quota > 0)"),
        ("min(expiry > 0) < 600", "min(expiry > 0)"),
        ("absent(up == 1)", "absent(up == 1)"),
        ("nodes unless on (node) ready == 1", "nodes unless on (node) ready == 1"),
        ("vector(1)", "vector(1)"),
    ];
    check(&cases, &[]);
    assert_eq!(remove_threshold(r#"count_over_time({a="b"} |= "c" [5m]) > 1"#, &[]), None);
}

#[test]
fn labels_narrow_only_the_series_that_pass_them_on() {
    let cases = [
        (
            "sum by (job) (rate(a[1m])) / b > 1",
            r#"sum by (job) (rate(a{job="web"}[1m])) / b{job="web"}"#,
        ),
        ("a / scalar(sum(a)) > 0.5", r#"a{job="web"} / scalar(sum(a))"#),
        (
            "a / ignoring (job) group_left sum without (job) (a) > 1",
            r#"a{job="web"} / ignoring (job) group_left sum without (job) (a)"#,
        ),
        (
            r#"label_replace(a, "job", "$1", "app", "(.*)") > 1"#,
            r#"label_replace(a, "job", "$1", "app", "(.*)")"#,
        ),
        (
            r#"label_replace(a, "app", "$1", "pod", "(.*)") > 1"#,
            r#"label_replace(a{job="web"}, "app", "$1", "pod", "(.*)")"#,
        ),
        ("a * on (pod) group_left (job) b > 1", "a * on (pod) group_left (job) b"),
        (r#"up{job="web"} == 0"#, r#"up{job="web"}"#),
    ];
    check(&cases, &[("job".to_owned(), "web".to_owned())]);
}

#[test]
fn a_group_stands_for_the_alert_that_fired_first() {
    let alert = |status: &str, name: &str, pod: &str, minute: u8| {
        json!({
            "status": status,
            "labels": { "alertname": name, "pod": pod },
            "startsAt": format!("1970-01-01T00:0{minute}:00Z"),
            "generatorURL": format!("http://unknown/graph?g0.expr={name}%3E1&g0.tab=1"),
        })
    };
    let alerts = [
        alert("resolved", "old", "a", 1),
        alert("firing", "late", "a", 4),
        alert("firing", "early", "a", 3),
        alert("firing", "early", "b", 2),
    ];
    let (name, base_urls) = ("metrics".to_owned(), Vec::new());
    let sources = [KnownSource { name, kind: SourceKind::Prometheus, base_urls }];
    let context = Context::new(&sources, Micros::from_secs(86_400));
    let found = read_alert(&json!({ "alerts": alerts }).to_string(), &context).expect("an alert");
    assert_eq!(found.started, Micros::from_secs(120));
    assert_eq!(found.labels, [("alertname".to_owned(), "early".to_owned())]);
    assert_eq!(found.expression.as_deref(), Some("early>1"));
    assert_eq!(found.source.as_deref(), Some("metrics"));
}
