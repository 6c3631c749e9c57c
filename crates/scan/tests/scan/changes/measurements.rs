//! Measurements that a plain comparison of two windows gets wrong. Expected values are those that the
//! series are built with.

use super::{FAULT, START, compare, minutes};
use evidence::time::Micros;
use lab::prometheus::Prometheus;
use service_types::changes::{Signal, SignalKind};
use std::fmt::Write;

const STEP_SECS: i64 = 15;
const FAULT_SECS: i64 = 60 * FAULT;

/// Twenty minutes. A series has no sample at the times for which it gives `None`.
fn generate() -> String {
    let mut text = String::new();
    let mut add = |series: &str, value: &dyn Fn(i64) -> Option<f64>| {
        for secs in (0..=80).map(|step| step * STEP_SECS) {
            if let Some(value) = value(secs) {
                writeln!(text, "{series} {value} {}", START + secs).expect("a string");
            }
        }
    };
    let since = |start: i64, secs: i64| (secs - start).max(0) as f64;
    let step = |start: i64| move |secs: i64| Some(if secs < start { 0.0 } else { 900.0 });
    add(r#"backlog{job="earlier"}"#, &step(FAULT_SECS - 240));
    add(r#"backlog{job="now"}"#, &step(FAULT_SECS));
    for pod in 0..3 {
        let requests = |job: &str, status: u16| {
            format!(r#"http_requests_total{{job="{job}",instance="{job}-{pod}",code="{status}"}}"#)
        };
        // The first pod takes all 30 requests a second, and fails a third of them.
        let [gained, failing] = if pod == 0 { [10.0, 10.0] } else { [-10.0, 0.0] };
        add(&requests("uneven", 200), &|secs| {
            Some(10.0 * secs as f64 + gained * since(FAULT_SECS, secs))
        });
        add(&requests("uneven", 500), &|secs| Some(failing * since(FAULT_SECS, secs)));
        add(&requests("killed", 200), &|secs| match secs - FAULT_SECS {
            ..=60 => Some(10.0 * secs as f64),
            61..=150 => None,
            later => Some(10.0 * (later - 150) as f64),
        });
        // One pod takes 200 ms instead of 10 ms, for 90 s or to the end.
        for (job, slow_secs) in [("spike", 90.0), ("slow", 900.0)] {
            let series = |part: &str| {
                let labels = format!(r#"job="{job}",instance="{job}-{pod}""#);
                format!("http_request_duration_seconds_{part}{{{labels}}}")
            };
            let extra = if pod == 0 { 1.9 } else { 0.0 };
            add(&series("count"), &|secs| Some(10.0 * secs as f64));
            add(&series("sum"), &|secs| {
                Some(0.1 * secs as f64 + extra * since(FAULT_SECS, secs).min(slow_secs))
            });
        }
    }
    add(r#"redis_commands_total{job="cache",cmd="get"}"#, &|secs| Some(100.0 * secs as f64));
    add(r#"redis_commands_total{job="cache",cmd="append"}"#, &|secs| {
        (secs > FAULT_SECS - 120).then(|| 5.0 * since(FAULT_SECS - 120, secs))
    });
    text + "# EOF\n"
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn leftovers_shares_outages_spikes_and_new_commands_are_told_apart() {
    let folder = tempfile::tempdir().unwrap();
    let server = Prometheus::load(folder.path(), &generate()).unwrap();
    let report = compare(&server, minutes(1, 8), minutes(FAULT, 20));
    let find = |service: &str, is_wanted: &dyn Fn(&Signal) -> bool| {
        let mut own = report.signals.iter().filter(|signal| signal.service == service);
        own.find(|signal| is_wanted(signal)).unwrap_or_else(|| panic!("none of {service}"))
    };

    let earlier = find("earlier", &|_| true);
    assert!(earlier.is_left_over && !earlier.stands_out());
    assert!(earlier.text.ends_with("stayed near 900 (left over from before the window)"));
    assert!(find("now", &|_| true).stands_out());

    let share = find("uneven", &Signal::is_share_of_traffic);
    assert_eq!(share.text, "uneven-0 gets 100% of the requests, up from 33%");
    let errors =
        find("uneven", &|signal| signal.kind == SignalKind::Errors && signal.instance.is_some());
    assert!(errors.peers.is_none() && errors.text.ends_with("(its peers were idle)"));

    let outage = find("killed", &|signal| signal.kind == SignalKind::Down);
    assert!(
        outage.stands_out() && outage.text.starts_with("The series of all 3 instances stopped")
    );
    assert_eq!(outage.shift.after, Some(3.0));

    let [spike, slow] = ["spike", "slow"].map(|service| {
        find(service, &|signal| signal.kind == SignalKind::Latency && signal.instance.is_some())
            .shift
            .score
    });
    assert!((slow / spike - 2.0).abs() < 0.01, "{spike} and {slow}");

    let new = find("cache", &|signal| signal.new_operation.as_deref() == Some("append"));
    let began = Micros::from_secs(START + FAULT_SECS - 120);
    assert!(new.shift.began.is_some_and(|at| (began..=began.plus_secs(30)).contains(&at)));
    assert!(!new.stands_out());
}
