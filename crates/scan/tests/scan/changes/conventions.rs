//! Scans faults as common instrumentation reports them. `make-metrics.py` generates one cluster for
//! each case, and the expected figures follow from its rates: 20 failures among 50 requests are 0.4.

use super::{LIMITS, between, scan_with};
use lab::prometheus::Prometheus;
use regex::Regex;
use scan::changes::Report;
use serde_json::Value;
use service_types::changes::SignalKind::{
    Cpu, Down, Errors, Gauge, Lag, Latency, Other, Percentile, Restarts, Saturation, Stopped,
    Traffic,
};
use service_types::changes::{MetricShift, Signal, SignalKind, Windows};
use std::collections::BTreeSet;
use std::fmt::Write;
use std::process::Command;

/// The generator varies each rate by 5%, which moves a share by less than twice that.
const TOLERANCE: f64 = 0.1;
const ONSET: i64 = 1_798_506_000;
const NUMBERED_PATH: &str = "/path/";

/// The level that a signal reaches in the window.
#[derive(Clone, Copy, Debug)]
struct Figure {
    service: &'static str,
    callee: Option<&'static str>,
    kind: SignalKind,
    value: f64,
}

fn own(service: &'static str, kind: SignalKind, value: f64) -> Figure {
    Figure { service, callee: None, kind, value }
}

fn calls(service: &'static str, callee: &'static str, kind: SignalKind, value: f64) -> Figure {
    Figure { service, callee: Some(callee), kind, value }
}

struct Case {
    clusters: &'static [&'static str],
    /// Nothing else may stand out.
    standing_out: Vec<Figure>,
    others: Vec<Figure>,
    /// Each is a pattern for the whole text of some signal, or the title of some event.
    texts: &'static [&'static str],
    /// No signal's text or scope may contain this.
    forbidden: Option<&'static str>,
}

impl Case {
    fn saying(self, texts: &'static [&'static str]) -> Self {
        Self { texts, ..self }
    }

    fn never_saying(self, text: &'static str) -> Self {
        Self { forbidden: Some(text), ..self }
    }
}

fn case(clusters: &'static [&'static str], standing_out: &[Figure], others: &[Figure]) -> Case {
    Case {
        clusters,
        standing_out: standing_out.to_vec(),
        others: others.to_vec(),
        texts: &[],
        forbidden: None,
    }
}

fn list_cases() -> Vec<Case> {
    let ingress = "ingress-nginx-controller";
    vec![
        case(&["spring-404", "spring-404-control"], &[], &[own("orders", Errors, 0.0)]),
        case(&["spring-500", "spring-500-control"], &[own("orders", Errors, 0.18)], &[]),
        case(
            &["grpc-unknown", "grpc-internal", "grpc-exhausted", "otel-grpc"],
            &[own("stock", Errors, 0.4)],
            &[own("stock", Traffic, 50.0)],
        ),
        case(
            &["otel-connect", "otel-connect-control"],
            &[calls("orders", "bank", Errors, 1.0)],
            &[own("orders", Errors, 0.0), calls("orders", "bank", Traffic, 20.0)],
        ),
        case(
            &["istio", "istio-grpc"],
            &[own("pricing", Errors, 0.4), calls("web", "pricing", Errors, 0.4)],
            &[own("web", Errors, 0.0), own("web", Traffic, 100.0), own("pricing", Latency, 15.0)],
        ),
        case(
            &["linkerd"],
            &[own("pricing", Errors, 0.4), calls("web", "pricing", Errors, 0.4)],
            &[own("web", Errors, 0.0), own("web", Traffic, 50.0)],
        ),
        case(
            &["envoy"],
            &[calls("edge", "pricing", Errors, 0.4), calls("edge", "pricing", Latency, 100.0)],
            &[calls("edge", "pricing", Traffic, 50.0)],
        ),
        case(
            &["ingress"],
            &[calls(ingress, "checkout", Errors, 1.0), own(ingress, Errors, 10.0 / 310.0)],
            &[calls(ingress, "web", Errors, 0.0), own(ingress, Traffic, 310.0)],
        ),
        case(
            &["traefik"],
            &[calls("traefik", "checkout", Errors, 1.0)],
            &[calls("traefik", "search", Traffic, 100.0)],
        ),
        case(&["collector"], &[own("checkout", Errors, 1.0)], &[own("web", Traffic, 200.0)]),
        case(
            &["spanmetrics", "spanmetrics-control"],
            &[own("checkout", Latency, 600.0)],
            &[own("web", Latency, 100.0)],
        ),
        case(&["django"], &[own("site", Errors, 0.4), own("site", Latency, 0.3)], &[]),
        case(&["aspnet"], &[own("api", Errors, 0.4)], &[own("api", Traffic, 50.0)]),
        case(&["kafka"], &[own("mailer", Lag, 4_000.0)], &[]),
        case(&["own-label"], &[own("orders", Latency, 0.9)], &[]),
        // 10 of the route's 50 requests fail, and so 10 of the service's 100.
        case(
            &["spring-exception", "unknown-exception"],
            &[own("orders", Errors, 0.2), own("orders", Errors, 0.1)],
            &[],
        ),
        case(&["health-checks"], &[own("orders", Errors, 0.2)], &[own("orders", Traffic, 50.0)]),
        case(&["pool"], &[own("orders", Saturation, 50.0)], &[]),
        case(&["page-faults"], &[], &[own("orders", Other, 1_000.0)]),
        case(&["rate-limited"], &[own("orders", Errors, 40.0)], &[]),
        case(&["sql-wait"], &[own("orders", Gauge, 8.0)], &[]),
        case(&["alerts-sent"], &[], &[own("pager", Other, 40.0)]),
        case(&["percentile"], &[], &[own("orders", Percentile, 4_000.0)]),
        case(
            &["large-spring"],
            &[own("orders", Errors, 0.25)],
            &[own("orders", Traffic, 12_000.0)],
        ),
        case(
            &["large-mesh"],
            &[own("pricing", Errors, 0.25), calls("web", "pricing", Errors, 0.25)],
            &[own("pricing", Traffic, 6_000.0)],
        ),
    ]
}

/// Instances, limits, consumers and work that stopped.
fn list_service_cases() -> Vec<Case> {
    let relay = "relay.example";
    vec![
        case(
            &["hosts", "addresses"],
            &[
                calls("web", "quote", Latency, 4.0),
                calls("web", "quote", Latency, 8.0),
                own("quote", Saturation, 0.6),
                own("quote", Saturation, 0.98),
                own("quote", Cpu, 9.0),
            ],
            &[calls("web", "quote", Traffic, 20.0)],
        )
        .saying(&[
            r"Calls to (quote-02|10\.0\.0\.2) take 8 s, up from 20 ms",
            r"Garbage collection takes \d\d% of the time, up from [\d.]+%, on (quote-02|10\.0\.0\.2)",
        ]),
        case(&["limits"], &[own("orders", Saturation, 1.0)], &[])
            .saying(&["Database connections in use rose to 100% of the limit, from 50%"]),
        case(&["memory-limit"], &[own("orders", Saturation, 0.98)], &[]),
        case(&["breaker"], &[calls("edge", "pricing", Saturation, 1.0)], &[]),
        case(
            &["stuck"],
            &[own("mailer", Lag, 2_400.0), own("mailer", Stopped, 0.0)],
            &[own("mailer", Traffic, 0.5), own("web", Traffic, 4.0)],
        )
        .saying(&[
            r"Committed offsets have stopped, down from [\d.]+/s, for mail\.out",
            r"Messages published to mail\.out stayed near [\d.]+/s",
        ]),
        case(
            &["silent"],
            &[calls("mailer", relay, Stopped, 0.0)],
            &[own("mailer", Lag, 0.0), own("mailer", Traffic, 4.0), own("mailer", Traffic, 0.5)],
        )
        .saying(&[r"Calls to relay\.example fell to 0, from [\d.]+/s"]),
        case(&["no-input"], &[own("web", Stopped, 0.0)], &[]),
        case(&["stops", "never-counts"], &[own("mailer", Stopped, 0.0)], &[])
            .saying(&["letters_sent_total fell to 0, from 5/s"]),
        case(&["periodic", "pauses", "data-ends"], &[], &[]),
        case(&["restarts"], &[own("mailer", Down, 1.0)], &[]).saying(&[
            "The series of its only instance stopped after 01:01:00, and restarted by 01:08:00",
        ]),
        case(
            &["unknown-health"],
            &[
                own("edge", Errors, 0.2),
                calls("edge", "web", Errors, 0.2),
                calls("edge", "web", Errors, 0.4),
            ],
            &[own("edge", Traffic, 50.0)],
        ),
        case(&["database"], &[calls("web", "orders database", Latency, 0.5)], &[]),
        case(&["traefik-namespace"], &[calls("traefik", "cart", Errors, 1.0)], &[]),
    ]
}

/// Collectors, rollouts and jobs, which change labels and series without any fault.
fn list_cluster_cases() -> Vec<Case> {
    let failing = own("cart", Errors, 0.4);
    vec![
        case(&["honor-labels"], &[failing], &[own("web", Traffic, 200.0)]),
        case(&["pod-monitor", "two-names"], &[failing], &[]),
        case(&["relayed"], &[failing, own("cart", Errors, 0.2)], &[]).never_saying("on otel"),
        case(
            &["release-prefix"],
            &[failing, own("cart", Cpu, 9.0), own("cart", Restarts, 0.5)],
            &[],
        )
        .saying(&["cart restarted.*"]),
        case(&["cron-job", "new-address", "new-label", "scale-down", "replaced"], &[], &[]),
        case(&["one-slow-request", "new-collector"], &[], &[]),
        case(&["one-hung-request"], &[own("cart", Latency, 10.0)], &[]),
        case(&["failed-job"], &[own("backup", Saturation, 1.0)], &[]),
        case(&["image-pull"], &[own("cart", Saturation, 1.0)], &[]),
        case(&["deadlock"], &[own("orders", Saturation, 2.0)], &[]),
        case(&["evictions"], &[own("cache", Gauge, 200.0)], &[]),
        case(&["two-of-four"], &[own("cart", Latency, 1.025)], &[]),
        case(&["sidecar"], &[], &[]).saying(&[r"cart istio-proxy 1\.22\.1 deployed"]),
        case(&["runtime"], &[], &[]).saying(&[r"cart 1\.1 deployed"]),
        case(&["never-ready"], &[own("cart", Down, 1.0)], &[]),
        case(&["interface"], &[calls("web", "cart", Latency, 900.0)], &[]),
        case(&["settle"], &[], &[calls("web", "kafka", Traffic, 10.0)]),
        case(&["no-response"], &[calls("orders", "bank", Errors, 0.4)], &[]),
        case(&["client-id"], &[own("auth", Errors, 0.4)], &[]),
        case(&["client-errors"], &[own("cart", Errors, 40.0)], &[]),
        case(&["two-pools"], &[own("cart", Saturation, 1.0)], &[]),
        case(&["idle"], &[own("postgres", Saturation, 16.0)], &[])
            .saying(&["Connections idle in a transaction rose to 16, from 0"]),
    ]
}

/// So many series that the source must total them. Each path gets 4 requests a second, of which one
/// fails from the onset.
fn generate_large_clusters() -> String {
    let mut text = String::new();
    let mut add = |series: &str, before: i64, after: i64| {
        for minute in -14..11_i64 {
            let count = 60 * (before * (minute.min(0) + 14) + after * minute.max(0));
            writeln!(text, "{series} {count} {}", ONSET + 60 * minute).expect("a string");
        }
    };
    for (reporter, pod) in [("source", "web-0"), ("destination", "pricing-0")] {
        for path in 0..1_500 {
            let series = |status: u8| {
                format!(
                    "istio_requests_total{{cluster=\"large-mesh\",pod=\"{pod}\",\
                     reporter=\"{reporter}\",destination_workload=\"pricing\",\
                     path=\"{NUMBERED_PATH}{path}\",grpc_response_status=\"{status}\"}}"
                )
            };
            add(&series(0), 4, 3);
            add(&series(14), 0, 1);
        }
    }
    let series = |uri: &str, status: u16| {
        format!(
            "http_server_requests_seconds_count{{cluster=\"large-spring\",pod=\"orders-0\",\
             uri=\"{uri}\",status=\"{status}\"}}"
        )
    };
    add(&series("/actuator/health", 200), 9_000, 9_000);
    for path in 0..3_000 {
        add(&series(&format!("{NUMBERED_PATH}{path}"), 200), 4, 3);
        add(&series(&format!("{NUMBERED_PATH}{path}"), 500), 0, 1);
    }
    text
}

fn is_close(found: Option<f64>, expected: f64) -> bool {
    found.is_some_and(|found| (found - expected).abs() <= TOLERANCE * expected)
}

impl Figure {
    fn describes(&self, signal: &Signal) -> bool {
        signal.service == self.service
            && signal.callee.as_deref() == self.callee
            && signal.kind == self.kind
            && is_close(signal.shift.after, self.value)
    }
}

/// Each figure must be a point of the chart, and what Prometheus returns at that time.
fn check_figures(server: &Prometheus, shift: &MetricShift) -> Option<String> {
    if shift.query.starts_with("sum(resets(") {
        return check_resets(server, shift);
    }
    for figure in [shift.before, shift.after].into_iter().flatten() {
        let point = shift.points.iter().find(|(_, value)| *value == figure);
        let returned = point.and_then(|(at, _)| evaluate(server, &shift.query, at.secs()));
        if returned.is_none_or(|returned| (returned - figure).abs() > 1e-4 * figure.abs()) {
            return Some(format!("{} gives {returned:?}, not {figure}", shift.query));
        }
    }
    None
}

/// An outage has no chart. Its figures must be the counts at the onset and at the highest minute after it.
fn check_resets(server: &Prometheus, shift: &MetricShift) -> Option<String> {
    let count_at = |minute: i64| evaluate(server, &shift.query, ONSET + 60 * minute);
    let returned = [count_at(0), (1..=10).filter_map(count_at).reduce(f64::max)];
    let stated = [shift.before, shift.after];
    (returned != stated).then(|| format!("{} gives {returned:?}, not {stated:?}", shift.query))
}

fn evaluate(server: &Prometheus, query: &str, at: i64) -> Option<f64> {
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let time = at.to_string();
    let request = agent.post(format!("{}/api/v1/query", server.url));
    let mut response = request.send_form([("query", query), ("time", &time)]).expect(query);
    let body = response.body_mut().read_to_vec().expect("a body");
    let body: Value = serde_json::from_slice(&body).expect("JSON");
    body.pointer("/data/result/0/value/1")?.as_str()?.parse().ok()
}

fn list_faults(server: &Prometheus, case: &Case, report: &Report) -> BTreeSet<String> {
    let mut faults = BTreeSet::new();
    for figure in case.standing_out.iter().chain(&case.others) {
        if !report.signals.iter().any(|signal| figure.describes(signal)) {
            faults.insert(format!("no signal has {figure:?}"));
        }
    }
    for text in case.texts {
        let pattern = Regex::new(&format!("^{text}$")).expect("a pattern");
        let titles = report.events.iter().map(|event| &event.title);
        let mut texts = report.signals.iter().map(|signal| &signal.text).chain(titles);
        if !texts.any(|text| pattern.is_match(text)) {
            faults.insert(format!("no signal says {text}"));
        }
    }
    for signal in &report.signals {
        let shift = &signal.shift;
        if case
            .forbidden
            .is_some_and(|text| signal.text.contains(text) || shift.scope.contains(text))
        {
            faults.insert(format!("a signal says {} ({})", signal.text, shift.scope));
        }
        // Of a large metric, screening also finds single series, which the cases do not list.
        if shift.scope.contains(NUMBERED_PATH) {
            continue;
        }
        // Traffic that falls to nothing moves far enough to stand out, whatever the reason.
        let has_dried_up = signal.kind == Traffic && shift.after == Some(0.0);
        let is_expected = case.standing_out.iter().any(|figure| figure.describes(signal));
        if signal.stands_out() != is_expected && !has_dried_up {
            let verb = if is_expected { "does not stand out" } else { "stands out" };
            faults.insert(format!("{} ({}) {verb} at {:?}", shift.title, shift.scope, shift.after));
        }
        for shift in [shift].into_iter().chain(&signal.peers) {
            faults.extend(check_figures(server, shift));
        }
    }
    faults
}

fn check_instances(report: &Report) {
    let instances = report.instances.iter().filter(|instance| instance.service == "quote");
    let names: Vec<&str> = instances.map(|instance| instance.name.as_str()).collect();
    assert_eq!(names, ["quote-01", "quote-02"]);
    let slow = report.signals.iter().find(|signal| signal.callee.is_some() && !signal.is_total);
    let slow = slow.expect("calls to one instance");
    assert_eq!(slow.instance.as_deref(), Some("quote-02"));
    assert_eq!(slow.peers.as_ref().map(|peers| peers.after_text.as_str()), Some("20 ms"));
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn common_instrumentation_is_read_as_its_makers_mean_it() {
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scan/changes/make-metrics.py");
    let output = Command::new("python3").arg(script).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metrics = generate_large_clusters() + &String::from_utf8(output.stdout).unwrap();
    let folder = tempfile::tempdir().unwrap();
    let server = Prometheus::load(folder.path(), &metrics).unwrap();
    let windows = Windows {
        baseline: between("2026-12-29", ["00:48:00", "00:58:00"]),
        incident: between("2026-12-29", ["01:00:00", "01:10:00"]),
    };
    let mut faults = Vec::new();
    for case in list_cases().into_iter().chain(list_service_cases()).chain(list_cluster_cases()) {
        for cluster in case.clusters {
            let (report, _) = scan_with(&server, windows, &format!("cluster={cluster:?}"), LIMITS);
            let mut found = list_faults(&server, &case, &report);
            if *cluster == "percentile" && !report.leads.is_empty() {
                found.insert("a percentile is a lead".to_owned());
            }
            if ["two-names", "replaced"].contains(cluster) && report.instances.len() != 2 {
                found.insert(format!("it has {} instances", report.instances.len()));
            }
            if *cluster == "hosts" {
                check_instances(&report);
            }
            if cluster.starts_with("large-") && !report.coverage.contains("The source scored") {
                found.insert("it was read whole".to_owned());
            }
            faults.extend(found.iter().map(|fault| format!("{cluster}: {fault}")));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}
