//! The title of a group of alerts, and the alert that leads it. The labels are those that common
//! exporters give, and the annotations have the forms of common collections of rules.

use super::{NOW, sources};
use evidence::import::paste::{Context, FiringAlert, read_alert, remove_raw_values, title_alerts};
use evidence::query::{QuerySpec, query_title, title_line};
use evidence::telemetry::POD_SUFFIX;
use evidence::time::Micros;
use serde_json::{Value, json};

const CLUSTER_STATE: &str = "job=kube-state-metrics instance=10.9.0.4:8080 namespace=harbour";
const NODE_EXPORTER: &str = "job=node-exporter instance=quay-a pod=node-exporter-x7k2p \
                             service=node-exporter container=kube-rbac-proxy namespace=monitoring";

fn parse_labels(text: &str) -> Vec<(String, String)> {
    let pairs = text.split_whitespace().filter_map(|pair| pair.split_once('='));
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

fn alert(name: &str, summary: &str, labels: &str) -> Value {
    let labels = Value::from_iter(parse_labels(&format!("alertname={name} {labels}")));
    json!({ "status": "firing", "labels": labels, "annotations": { "summary": summary } })
}

fn since(time: &str, mut alert: Value) -> Value {
    alert["startsAt"] = json!(format!("2026-09-10T{time}:00Z"));
    alert
}

fn title(alerts: &[Value]) -> String {
    title_alerts(&json!(alerts).to_string()).expect("a title")
}

fn lead(alerts: &[Value]) -> FiringAlert {
    read_alert(&json!(alerts).to_string(), &Context::new(&sources(), NOW)).expect("an alert")
}

#[test]
fn the_title_names_the_subject_and_not_its_exporter() {
    for (exporter, own, subject) in [
        (CLUSTER_STATE, "node=quay-b condition=Ready status=true", "node quay-b"),
        (CLUSTER_STATE, "pod=desk-0 container=desk", "pod desk-0"),
        (CLUSTER_STATE, "pod=kube-state-metrics-5d8 exported_pod=desk-0", "pod desk-0"),
        (CLUSTER_STATE, "job_name=backup-291", "job backup-291, namespace harbour"),
        (CLUSTER_STATE, "deployment=desk", "deployment desk, namespace harbour"),
        (CLUSTER_STATE, "pod=desk-0 resource=memory unit=byte", "pod desk-0"),
        (NODE_EXPORTER, "", "instance quay-a"),
        (NODE_EXPORTER, "mountpoint=/data device=/dev/sdb1", "mount point /data, instance quay-a"),
        (NODE_EXPORTER, "name=cron.service state=failed", "cron.service, instance quay-a"),
        ("job=kubelet node=quay-a", "persistentvolumeclaim=db-0", "volume db-0, node quay-a"),
        ("job=kubelet", "pod=desk-0 name=4f2a9c", "pod desk-0"),
        ("job=desk", "http_route=/tickets/:id", "route /tickets/:id, job desk"),
        ("job=desk", "instance=10.0.0.7:80", "instance 10.0.0.7:80, job desk"),
        (
            "job=mq instance=a:9404",
            "consumergroup=mail topic=out",
            "consumer group mail, topic out",
        ),
        ("job=mq instance=a:9404", "consumergroup=mail", "consumer group mail, job mq"),
        ("job=kafka-exporter instance=a:9404", "topic=out", "topic out"),
        ("job=kafka instance=a:9404", "topic=out", "topic out, instance a:9404"),
        ("job=node-exporter", "", "job node-exporter"),
    ] {
        let alert = alert("Bad", "It is bad.", &format!("{exporter} {own}"));
        assert_eq!(title(&[alert]), format!("It is bad ({subject})"));
    }
}

#[test]
fn the_title_names_the_place() {
    for (summary, labels, expected) in [
        ("Down", "pod=a cluster=staging", "Down (pod a, cluster staging)"),
        ("Down", "env=prod envoy_cluster_name=desk", "Down (env prod)"),
        ("Down in prod", "pod=a env=prod", "Down in prod (pod a)"),
        ("Down", "pod=a namespace=desk-staging", "Down (pod a, namespace desk-staging)"),
        ("Down", "namespace=desk-staging", "Down (namespace desk-staging)"),
    ] {
        assert_eq!(title(&[alert("Bad", summary, labels)]), expected);
    }
    let both = ["eu", "us"].map(|name| alert("Bad", "Down", &format!("cluster={name}")));
    assert_eq!(title(&both), "Down (cluster eu and 1 more)");
}

#[test]
fn the_title_names_nothing_twice() {
    for (summary, labels, expected) in [
        ("Pod desk-0 is down.", "pod=desk-0", "Pod desk-0 is down."),
        ("Pod desk-01 is down.", "pod=desk-0", "Pod desk-01 is down (pod desk-0)"),
        ("No memory (instance a:9100)", "instance=a:9100 job=node", "No memory (instance a:9100)"),
        ("Crashes (instance 10.9.0.4:8080)", "instance=10.9.0.4:8080 pod=a", "Crashes (pod a)"),
        ("Too many errors (instance )", "team=shop", "Too many errors"),
    ] {
        assert_eq!(title(&[alert("Bad", summary, labels)]), expected);
    }
}

#[test]
fn a_summary_with_a_passing_value_gives_way_to_the_name() {
    for summary in [
        "24.9% of requests fail",
        "The desk answers 47.79% of requests with 5xx",
        "The desk returns 12% errors",
        "Latency is 1.2s.",
        "High load (current value: 7)",
        "Only 1/3 replicas are ready",
        "The certificate expires in 13 days",
        "Errors are above 24.89662712943964",
        "Free space is 1.2e+09",
        "The share is NaN",
        "Load is <no value>",
    ] {
        assert_eq!(title(&[alert("Bad", summary, "job=desk")]), "Bad (job desk)", "{summary}");
    }
    for summary in [
        "More than 5% of requests fail",
        "The p99 latency is > 1.5s",
        "The 99th percentile of 5xx responses has risen",
        "The disk will be full within 24 hours",
        "The gateway answers 504",
        "10.0.0.1 runs version 1.2.3",
        "Partition 7 has no leader",
    ] {
        assert_eq!(title(&[alert("Bad", summary, "partition=7")]), summary);
    }
}

#[test]
fn the_most_severe_firing_alert_gives_the_title_and_the_first_look() {
    let mut resolved = since("09:00", alert("Gone", "", "severity=critical"));
    resolved["status"] = json!("resolved");
    let alerts = [
        resolved,
        since("08:00", alert("Watchdog", "", "severity=none")),
        since("10:00", alert("Filling", "", "severity=warning node=quay-a")),
        since("12:00", alert("Filling", "", "severity=critical node=quay-b")),
        since("12:30", alert("Late", "", "severity=critical")),
    ];
    assert_eq!(title(&alerts), "Filling (node quay-b) and 3 other alerts");
    let FiringAlert { started, ended, labels, .. } = lead(&alerts);
    assert_eq!((started.rfc3339().as_str(), ended), ("2026-09-10T12:00:00Z", None));
    assert!(labels.contains(&("node".to_owned(), "quay-b".to_owned())));
}

#[test]
fn alerts_of_one_rule_are_counted_by_their_subjects() {
    let pods = |summary: fn(&str) -> String| {
        ["a", "b", "c"].map(|pod| alert("Down", &summary(pod), &format!("pod={pod}")))
    };
    assert_eq!(title(&pods(|_| "Pods stop.".to_owned())), "Pods stop (pod a and 2 more)");
    assert_eq!(title(&pods(|pod| format!("{pod} stops."))), "Down (pod a and 2 more)");
    let codes = ["500", "503"].map(|code| alert("Errors", "", &format!("job=desk code={code}")));
    assert_eq!(title(&codes), "Errors (job desk, 2 alerts)");
}

#[test]
fn the_annotation_title_stands_in_for_a_summary() {
    for (summary, expected) in [("", "The scales are offline"), ("Scales fail", "Scales fail")] {
        let mut titled = alert("Offline", summary, "");
        titled["annotations"]["title"] = json!("The scales are offline");
        assert_eq!(title(&[titled]), expected);
    }
}

#[test]
fn a_long_title_keeps_its_subject_and_other_json_has_none() {
    let long = title(&[alert("Bad", &"word ".repeat(100), "node=quay-b")]);
    assert!(long.chars().count() <= 200 && long.ends_with("… (node quay-b)"), "{long}");
    for text in ["", "[]", "{}", r#"[{"labels": 1}]"#] {
        assert_eq!(title_alerts(text), None, "{text}");
    }
}

#[test]
fn only_a_resolved_alert_has_an_end() {
    let mut past = since("10:00", alert("Down", "", ""));
    past["endsAt"] = json!("2026-09-10T10:20:00Z");
    assert_eq!(lead(std::slice::from_ref(&past)).ended, None);
    past["status"] = json!("resolved");
    assert_eq!(lead(&[past]).ended.map(Micros::rfc3339).as_deref(), Some("2026-09-10T10:20:00Z"));
}

#[test]
fn an_annotation_supplies_the_expression_and_no_source_is_guessed() {
    for (named, source) in [("prom-b", Some("prom-b")), ("", None), ("logs", None)] {
        let mut managed = alert("Managed", "", "");
        managed["generatorURL"] = json!("https://grafana.example/alerting/grafana/a1b2/view");
        managed["annotations"] = json!({ "expression": "load > 4", "expression_source": named });
        let found = lead(&[managed]);
        assert_eq!(found.expression.as_deref(), Some("load > 4"));
        assert_eq!(found.source.as_deref(), source, "{named}");
    }
}

#[test]
fn dumps_of_values_are_removed_from_an_annotation() {
    for (annotation, expected) in [
        ("Memory is low\n  VALUE = 24.8966\n  LABELS = map[job:desk]", "Memory is low"),
        ("Memory is low\\n VALUE = 24.8966\\n LABELS: map[job:desk]", "Memory is low"),
        ("VALUE = 24.8966 LABELS = map[job:desk]", ""),
        (
            "Load is high\n[ var='B' labels={} value=7 ]\nAsk the desk.",
            "Load is high\nAsk the desk.",
        ),
        ("One paragraph.\n\nThe value: unknown.", "One paragraph.\n\nThe value: unknown."),
    ] {
        assert_eq!(remove_raw_values(annotation), expected);
    }
}

#[test]
fn the_title_of_a_line_has_its_subject_in_place_of_its_labels() {
    for (query, labels, expected) in [
        (
            r#"node_condition{status="true",condition="Ready",instance="10.9.0.4:8080",job="kube-state-metrics",node="quay-b"}"#,
            "condition=Ready status=true instance=10.9.0.4:8080 job=kube-state-metrics node=quay-b",
            "node_condition (node quay-b)",
        ),
        (
            r#"sum by (job) (rate(calls_total{code=~"5..",job="desk"}[1m]))"#,
            "job=desk",
            r#"calls_total (job desk, code=~"5..")"#,
        ),
        (r#"sum by (zone) (calls{code="200"})"#, "", "calls (code=200)"),
    ] {
        assert_eq!(title_line(&QuerySpec::promql_instant(query), &parse_labels(labels)), expected);
    }
}

#[test]
fn a_title_names_a_workload_and_a_cluster_without_their_patterns() {
    let select = |workload: &str| {
        QuerySpec::promql_instant(format!(
            r#"depth{{pod=~"{workload}{POD_SUFFIX}",cluster=~"eu|"}}"#
        ))
    };
    assert_eq!(query_title(&select("desk")), r#"depth (pod=~"desk.*", cluster=~"eu")"#);
    for (workload, labels, expected) in [
        ("desk", "pod=desk-0", "depth (pod desk-*)"),
        ("mq-exporter", "pod=mq-exporter-0 queue=mail", "depth (queue mail)"),
    ] {
        assert_eq!(title_line(&select(workload), &parse_labels(labels)), expected);
    }
}
