//! Scans of a real Prometheus. Expected values come from the shop's `truth.json`, the Kafka
//! recording's `events.txt`, and the generator below.

mod conventions;
mod measurements;

use evidence::telemetry::Roles;
use evidence::time::{Micros, Window, parse_timestamp};
use lab::prometheus::Prometheus;
use regex::Regex;
use scan::changes::{
    CustomEntries, Interruption, Limits, Reply, Report, Request, ScanRequest, Transport, scan,
};
use serde_json::Value;
use service_types::changes::{ChangeKind, EventKind, MetricShift, Windows};
use std::fmt::Write;
use std::path::Path;

const LIMITS: Limits = Limits { max_window_hours: None, max_points: 11_000 };

struct Http<'a> {
    url: &'a str,
    requests: Vec<Request>,
    published: Vec<Report>,
}

impl Transport for Http<'_> {
    fn send(&mut self, request: &Request) -> Result<Reply, Interruption> {
        self.requests.push(request.clone());
        let config = ureq::Agent::config_builder().http_status_as_error(false).proxy(None);
        let agent: ureq::Agent = config.build().into();
        let sent = match request {
            Request::Query(query) => {
                let (path, params) =
                    evidence::query::promql::request(&query.ask, query.window).expect("PromQL");
                evidence::query::promql::check_structure(query.ask.text())
                    .expect("within the limits");
                agent.post(format!("{}{path}", self.url)).send_form(params)
            }
            Request::List { path, params } => {
                agent.get(format!("{}{path}", self.url)).query_pairs(params.clone()).call()
            }
        };
        let mut response = sent.expect("Prometheus answers");
        let body = response.body_mut().read_to_vec().expect("a body");
        Ok(Reply { status: response.status().as_u16(), body })
    }

    fn publish(&mut self, report: &Report) {
        self.published.push(report.clone());
    }
}

fn scan_with<'a>(
    server: &'a Prometheus,
    windows: Windows,
    matchers: &str,
    limits: Limits,
) -> (Report, Http<'a>) {
    let mut http = Http { url: &server.url, requests: Vec::new(), published: Vec::new() };
    let request = ScanRequest { windows, matchers: matchers.to_owned() };
    let (report, _) =
        scan(&request, Roles::default(), &CustomEntries::default(), limits, &mut http);
    // Shown if a test fails.
    println!("{} {}", windows.incident.text(), report.coverage);
    for (lead, similar) in &report.leads {
        let MetricShift { score, title, scope, before_text, after_text, began, name, .. } = lead;
        let similar: Vec<&str> = similar.iter().map(|other| other.name.as_str()).collect();
        println!(
            "  {score} {name}: {title} ({scope}) {before_text} to {after_text} at {:?} {similar:?}",
            began.map(Micros::clock)
        );
    }
    for signal in report.signals.iter().filter(|it| it.stands_out()) {
        println!("  * {} {}: {}", signal.shift.score, signal.service, signal.text);
    }
    for change in &report.changes {
        println!(
            "  {} {} ({}) {} {}",
            change.at.clock(),
            change.title,
            change.detail,
            change.before,
            change.after
        );
    }
    assert_eq!(report.checked, report.total, "{:?}", report.skipped);
    (report, http)
}

fn compare(server: &Prometheus, baseline: Window, incident: Window) -> Report {
    let (report, _) = scan_with(server, Windows { baseline, incident }, "", LIMITS);
    assert_eq!((report.skipped.len(), &report.stopped), (0, &None), "{:?}", report.skipped);
    report
}

fn serve(folder: &Path, archive: &str) -> Prometheus {
    let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/samples").join(archive);
    Prometheus::unpack(folder, &archive).expect("Prometheus starts")
}

fn parse(text: &str) -> Micros {
    parse_timestamp(text, crate::NOW).expect("a time")
}

fn between(day: &str, [start, end]: [&str; 2]) -> Window {
    Window { start: parse(&format!("{day}T{start}Z")), end: parse(&format!("{day}T{end}Z")) }
}

/// The titles and scopes of the signals that stand out.
fn list_signals(report: &Report) -> Vec<String> {
    let signals = report.signals.iter().filter(|it| it.stands_out());
    signals.map(|it| format!("{}: {}", it.shift.scope, it.shift.title)).collect()
}

fn list_changes(report: &Report, kind: ChangeKind) -> Vec<String> {
    let mut changes: Vec<_> = report.changes.iter().filter(|change| change.kind == kind).collect();
    changes.sort_by_key(|change| change.at);
    let words =
        changes.iter().map(|it| [&it.subject, &it.before, &it.after].map(String::as_str).join(" "));
    words.map(|text| text.trim().to_owned()).collect()
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn the_shop_incidents_lead_to_their_causes() {
    let folder = tempfile::tempdir().unwrap();
    let server = serve(folder.path(), "shop/tsdb.tar.gz");
    let truth: Value = serde_json::from_slice(&crate::load("shop/truth.json")).unwrap();
    let deploys = [
        "checkout 1.2.0 1.3.0",
        "payments 1.2.0 1.2.1",
        "checkout 1.3.0 1.2.0",
        "gateway 1.2.0 1.3.0",
        "gateway 1.3.0 1.2.0",
    ];
    for (incident, deploys) in
        truth["incidents"].as_array().unwrap().iter().zip([&deploys[..2], &deploys[..]])
    {
        let time = |value: &Value| parse(value.as_str().unwrap());
        let service = incident["cause_service"].as_str().unwrap();
        for error_secs in [0, -60, 60] {
            let start = time(&incident["onset"]).plus_secs(error_secs);
            let window = Window { start, end: time(&incident["blind_cutoff"]) };
            let healthy = Window {
                start: time(&incident["baseline"]["start"]),
                end: time(&incident["baseline"]["end"]).min(start),
            };
            let default = Window { start: start.plus_secs(-420), end: start.plus_secs(-120) };
            for baseline in [healthy, default] {
                let report = compare(&server, baseline, window);
                assert!(report.signals.iter().any(|it| it.stands_out() && it.service == service));
                assert_eq!(list_changes(&report, ChangeKind::Deploy), deploys);
                assert_eq!(list_changes(&report, ChangeKind::Restart), ["gateway"]);
            }
        }
    }
    let day = |times| between("2026-12-25", times);
    for [baseline, window] in
        [crate::shop::BASELINE_HALVES, [crate::shop::BASELINE, ["21:57:50", "21:59:10"]]]
    {
        let report = compare(&server, day(baseline), day(window));
        assert!(report.leads.len() <= 3);
    }
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn the_kafka_faults_lead_to_their_brokers_and_a_failed_scrape_is_no_restart() {
    let folder = tempfile::tempdir().unwrap();
    let server = serve(folder.path(), "kafka-recording/prometheus-tsdb.tar.gz");
    let day = |times| between("2026-12-24", times);
    for (window, broker) in [
        (["23:40:38", "23:41:50"], "broker-23"),
        (["23:42:16", "23:43:46"], "broker-22"),
        (["23:44:17", "23:45:52"], "broker-24"),
        (["23:47:42", "23:48:37"], "broker-21"),
    ] {
        let report = compare(&server, day(["23:37:38", "23:40:38"]), day(window));
        let signals = list_signals(&report);
        assert!(signals.iter().any(|signal| signal.contains(broker)), "{signals:?}");
        let restarts = report.changes.iter().filter(|change| change.kind == ChangeKind::Restart);
        let restarts: Vec<_> = restarts.map(|it| (it.detail.as_str(), it.at.short())).collect();
        assert_eq!(restarts, [("broker-23", "24 Dec 23:41".to_owned())]);
    }
}

/// What happened is in the recording's `TRUTH.md`.
#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn the_parcel_incidents_show_the_stopped_calls_and_the_instance_that_differs() {
    let folder = tempfile::tempdir().unwrap();
    let server = serve(folder.path(), "parcels/tsdb.tar.gz");
    let day = |times| between("2026-12-29", times);
    let assert_says = |report: &Report, service: &str, start: &str| {
        let mut signals = report.signals.iter().filter(|signal| signal.stands_out());
        let is_found =
            signals.any(|signal| signal.service == service && signal.text.starts_with(start));
        assert!(is_found, "{service}: {start}");
    };
    for baseline in [["03:11:10", "03:14:10"], ["03:08:00", "03:13:00"]] {
        let report = compare(&server, day(baseline), day(["03:15:00", "03:17:50"]));
        assert_says(&report, "notification-service", "Calls to api.msgrelay.example fell to 0");
    }
    let report = compare(&server, day(["03:19:00", "03:22:50"]), day(["03:27:00", "03:30:10"]));
    assert_says(&report, "rating-service", "Garbage collection takes");
    assert_says(&report, "rating-service", "The heap is");
    assert_says(&report, "shipment-service", "Calls to rating-02 take");
    let collecting =
        report.signals.iter().find(|signal| signal.shift.title == "Garbage collection");
    assert_eq!(collecting.and_then(|signal| signal.instance.as_deref()), Some("rating-02"));
    let versions = report.instances.iter().filter(|instance| instance.service == "rating-service");
    let versions: Vec<String> =
        versions.map(|instance| format!("{} {}", instance.name, instance.version)).collect();
    assert_eq!(versions, ["rating-01 2.7.0", "rating-02 2.8.0"]);
    for signal in &report.signals {
        let mut names = [&signal.service].into_iter().chain(&signal.callee);
        assert!(names.all(|name| !name.contains("larkpost")), "{}", signal.text);
    }
}

const START: i64 = 1_790_000_000;
/// The minute at which the faults of [`generate_cluster`] begin.
const FAULT: i64 = 14;

fn minutes(start: i64, end: i64) -> Window {
    Window {
        start: Micros::from_secs(START + 60 * start),
        end: Micros::from_secs(START + 60 * end),
    }
}

/// Twenty minutes of a cluster, with two metrics that are too large to read whole.
fn generate_cluster() -> String {
    let mut text = String::new();
    let mut add = |series: &str, span: std::ops::Range<i64>, value: &dyn Fn(i64) -> i64| {
        for minute in span {
            writeln!(text, "{series} {} {}", value(minute), START + 60 * minute).expect("a string");
        }
    };
    let step =
        |before: i64, after: i64| move |minute: i64| if minute < FAULT { before } else { after };
    // A release three hours earlier, and one that replaces the pod at the fault.
    add(r#"app_build_info{job="mail",version="1",revision="a"}"#, -200..-180, &|_| 1);
    add(r#"app_build_info{job="mail",version="2",revision="b"}"#, -180..21, &|_| 1);
    add(
        r#"kube_pod_container_info{job="kube",container="server",pod="api-7d9c6b5f4d-x2x9q",image="api:1"}"#,
        0..FAULT,
        &|_| 1,
    );
    add(
        r#"kube_pod_container_info{job="kube",container="server",pod="api-6f7b9c8d4-tnwlm",image="api:2"}"#,
        FAULT..21,
        &|_| 1,
    );
    add(
        r#"kube_deployment_status_observed_generation{job="kube",deployment="api"}"#,
        0..21,
        &step(700, 701),
    );
    add(
        r#"kube_deployment_status_observed_generation{job="kube",deployment="scaled"}"#,
        0..21,
        &step(700, 701),
    );
    add(r#"kube_deployment_spec_replicas{job="kube",deployment="api"}"#, 0..21, &|_| 1);
    add(r#"kube_deployment_spec_replicas{job="kube",deployment="scaled"}"#, 0..21, &step(200, 201));
    add(
        r#"kube_pod_container_status_restarts_total{job="kube",container="cache",pod="cache-0"}"#,
        0..21,
        &step(0, 1),
    );
    add(
        r#"kube_pod_container_status_last_terminated_reason{job="kube",container="cache",pod="cache-0",reason="OOMKilled"}"#,
        FAULT..21,
        &|_| 1,
    );
    // Neither a new pod nor a reset changes a rate.
    add(r#"served_total{job="api",pod="api-7d9c6b5f4d-x2x9q"}"#, 0..FAULT, &|minute| {
        9_000 + 600 * minute
    });
    add(r#"served_total{job="api",pod="api-6f7b9c8d4-tnwlm"}"#, FAULT..21, &|minute| {
        600 * (minute - FAULT)
    });
    add(r#"hits_total{job="cache",instance="c"}"#, 0..21, &|minute| 600 * (minute % FAULT + 1));
    add(r#"errors_total{job="cache",instance="c"}"#, FAULT..21, &|minute| 300 * (minute - FAULT));
    add(r#"replicas_in_sync{job="cache",instance="c"}"#, -6..FAULT, &|_| 3);
    add(r#"kube_job_status_start_time{job="kube",job_name="backup"}"#, FAULT..21, &|_| {
        START + 60 * FAULT - 20
    });
    add(r#"kube_job_status_active{job="kube",job_name="backup"}"#, FAULT..21, &|_| 1);
    // A ramp, which never falls, is no counter.
    add(r#"backlog{job="mail"}"#, 0..21, &|minute| 50 * (minute - FAULT).max(0));
    // Too many routes to read, of which each fails now and then.
    for route in 0..2_500 {
        let series = |status: u16| {
            format!(r#"web_requests_total{{job="web",route="{route}",status="{status}"}}"#)
        };
        add(&series(200), 0..21, &|minute| 90 * minute);
        add(&series(503), 0..21, &|minute| 10 * (minute - FAULT).max(0));
    }
    for shard in 0..9_000 {
        let noise = move |minute: i64| (shard * 7 + minute * 13) % 5;
        let series =
            |pod: &str| format!(r#"queue_depth{{job="queue",shard="{shard}",pod="{pod}"}}"#);
        if shard < 10 {
            let level = if shard == 3 { 900 } else { 100 };
            add(&series("queue-0"), 0..FAULT, &|minute| 100 + noise(minute));
            add(&series("queue-1"), FAULT..21, &|minute| level + noise(minute));
        } else {
            let level = step(100, if shard == 4_321 { 2_000 } else { 100 });
            add(&series("queue-2"), 0..21, &|minute| level(minute) + noise(minute));
        }
    }
    text + "# EOF\n"
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn a_large_cluster_is_scored_at_the_source_and_within_its_policy() {
    let folder = tempfile::tempdir().unwrap();
    let server = Prometheus::load(folder.path(), &generate_cluster()).unwrap();
    let windows = Windows { baseline: minutes(0, 8), incident: minutes(FAULT, 20) };
    let (report, http) = scan_with(&server, windows, "", LIMITS);
    assert_eq!(report.skipped, [""; 0]);
    let find = |name: &str| {
        let (lead, similar) = report.leads.iter().find(|(it, _)| it.name == name).expect(name);
        (lead.before.map(f64::round), lead.after.map(f64::round), similar.len())
    };
    assert_eq!(find("errors_total"), (Some(0.0), Some(5.0), 0));
    assert_eq!(find("backlog"), (Some(0.0), Some(300.0), 0));
    assert_eq!(find("replicas_in_sync"), (Some(3.0), None, 0));
    assert_eq!(find("queue_depth").2, 1);
    let signals = list_signals(&report);
    assert!(signals.iter().all(|it| !it.starts_with("api")), "{signals:?}");
    let errors =
        report.signals.iter().find(|it| it.service == "web" && it.is_total && it.stands_out());
    assert_eq!(errors.unwrap().shift.after_text, "10%");
    assert!(report.coverage.contains("The source scored 2 large metrics"), "{}", report.coverage);
    assert!(
        http.published.iter().any(|early| early.checked < early.total && !early.leads.is_empty())
    );
    assert_eq!(list_changes(&report, ChangeKind::Deploy), ["mail 1 2", "api 1 2"]);
    assert_eq!(list_changes(&report, ChangeKind::Rollout), [""; 0]);
    let others = report.events.iter().filter(|it| it.to_change().is_none());
    let mut others: Vec<_> = others.map(|it| (it.kind, it.subject.as_str())).collect();
    others.sort_unstable();
    assert_eq!(others, [(EventKind::JobUnfinished, "backup"), (EventKind::Scaling, "scaled")]);
    assert_eq!(list_changes(&report, ChangeKind::OomKill), ["cache"]);
    assert_eq!(list_changes(&report, ChangeKind::Restart), [""; 0]);

    let limits = Limits { max_window_hours: Some(1), max_points: 30 };
    let (report, http) = scan_with(&server, windows, r#"job=~"cache|mail""#, limits);
    assert_eq!((report.total, report.changes.len()), (4, 0));
    assert!(report.coverage.contains("The label filter left out"), "{}", report.coverage);
    for request in http.requests {
        let Request::Query(query) = request else { continue };
        assert!(
            query.window.secs() <= 3_600
                && ["cache|mail", "scanned_first"].iter().any(|it| query.ask.text().contains(it)),
            "{query:?}"
        );
        if let evidence::query::QuerySpec::PromqlRange { step_secs, .. } = query.ask {
            assert!(query.window.secs() / i64::from(step_secs) < 30, "{query:?}");
        }
    }

    let empty = Windows { baseline: minutes(-900, -890), ..windows };
    let (report, _) = scan_with(&server, empty, r#"job="cache""#, LIMITS);
    assert_eq!(report.stopped.unwrap().what, "the baseline has no samples");
    assert!(report.leads.is_empty());
}

#[test]
fn a_unit_is_given_only_where_the_query_keeps_it() {
    use evidence::query::MetricUse;
    use scan::changes::{CustomEntries, describe_metric};

    let name = "http_server_duration";
    for (query, expected) in [
        (r#"max(nodejs_eventloop_delay_max{job="web"})"#.to_owned(), "s"),
        ("avg(nodejs_eventloop_utilization)".to_owned(), "ratio"),
        (format!("histogram_quantile(0.5, sum by (le) (rate({name}_bucket[1m])))"), "ms"),
        ("sum(nodejs_eventloop_utilization)".to_owned(), ""),
        ("nodejs_eventloop_delay_max * 1000".to_owned(), ""),
        ("count(nodejs_eventloop_delay_max)".to_owned(), ""),
        ("rate(nodejs_eventloop_delay_max[1m])".to_owned(), ""),
        (format!("rate({name}_count[1m])"), ""),
        (format!("rate({name}_sum[1m])"), ""),
        (format!("{name}_bucket"), ""),
    ] {
        let describe = |used| describe_metric(&used, &CustomEntries::default()).unit;
        let unit = MetricUse::find(&query).map(describe).unwrap_or_default();
        assert_eq!(unit, expected, "{query}");
    }
}

/// The catalog describes public software, and the code leaves even that to the catalog.
#[test]
fn the_code_names_nothing_from_the_recordings() {
    let applications =
        "shop|checkout|inventory|payments|tenant|wms|db_pool|parcels|storefront|seating";
    let software = "gateway|pg_|redis|nginx|nodejs|http_(client|request)|kafka|broker";
    let in_code = format!("{applications}|{software}");
    for (folder, names) in [("src/changes", in_code.as_str()), ("catalog", applications)] {
        let names = Regex::new(&format!("(?i){names}")).unwrap();
        let mut paths = vec![Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)];
        while let Some(path) = paths.pop() {
            if path.is_dir() {
                paths.extend(std::fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
                continue;
            }
            let text = std::fs::read_to_string(&path).unwrap();
            let mut lines = text.lines().filter(|line| !line.trim().starts_with("embed!("));
            assert_eq!(lines.find(|line| names.is_match(line)), None, "{}", path.display());
        }
    }
}
