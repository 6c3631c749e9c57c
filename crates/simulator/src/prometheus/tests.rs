//! What no comparison with a real Prometheus can show: the clock, the alerts and the limits.
//! `tests/lab/twins` checks the results of queries.

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::{Value, json};

use super::*;
use crate::store::{AlertRule, Labels, Metadata, Sample, Snapshot};

const SCRAPE_MS: i64 = 15_000;
const DAY: i64 = 86_400;
/// The rule's expression holds after this second, and its alert fires a minute later.
const ONSET: i64 = 1_000 * DAY;

const RULE: AlertRule = AlertRule {
    name: "Late",
    expression: r#"clock{pod="a"} >= 86400000"#,
    pending_secs: 60,
    labels: &[("severity", "page")],
    annotations: &[("summary", "It is late")],
};

/// Each sample's value is its time in seconds. The store counts the samples that it computes.
struct Clocks {
    series: Vec<Labels>,
    /// The seconds in which each series has samples.
    lives: Vec<RangeInclusive<i64>>,
    computed: AtomicUsize,
}

impl Clocks {
    fn new() -> Arc<Self> {
        let alert = |state| {
            let name = [("__name__", "ALERTS"), ("alertname", "Late"), ("alertstate", state)];
            [name.as_slice(), &[("pod", "a"), ("severity", "page")]].concat()
        };
        let forever = 1_000_000 * DAY;
        let (series, lives) = [
            (alert("firing"), ONSET + 60..=forever),
            (alert("pending"), ONSET..=ONSET + 59),
            (vec![("__name__", "clock"), ("pod", "a")], 0..=forever),
            (vec![("__name__", "clock"), ("pod", "b"), ("zone", "new")], ONSET..=forever),
        ]
        .into_iter()
        .map(|(labels, life)| {
            (labels.into_iter().map(|(name, value)| (name.into(), value.into())).collect(), life)
        })
        .unzip();
        Arc::new(Self { series, lives, computed: AtomicUsize::new(0) })
    }

    fn list(
        &self,
        series: usize,
        window_ms: RangeInclusive<i64>,
    ) -> impl DoubleEndedIterator<Item = Sample> {
        let start_ms = *window_ms.start().max(&(self.lives[series].start() * 1_000));
        let end_ms = *window_ms.end().min(&(self.lives[series].end() * 1_000));
        ((start_ms + SCRAPE_MS - 1) / SCRAPE_MS..=end_ms / SCRAPE_MS).map(|scrape| {
            self.computed.fetch_add(1, Ordering::Relaxed);
            Sample { at_ms: scrape * SCRAPE_MS, value: (scrape * SCRAPE_MS / 1_000) as f64 }
        })
    }

    /// Calls an endpoint when the clock reads `now` seconds.
    fn ask(
        self: &Arc<Self>,
        now: i64,
        endpoint: Endpoint,
        params: &[(&str, &str)],
    ) -> Result<Value> {
        let snapshot = Snapshot::<dyn MetricStore> { store: self.clone(), now_ms: now * 1_000 };
        let pairs = params.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let (budget, _running) = Budget::new();
        let data = endpoint(&Params(pairs.collect()), Storage::new(&snapshot), &budget)?;
        Ok(serde_json::from_str(&data).unwrap())
    }
}

impl MetricStore for Clocks {
    fn series(&self) -> &[Labels] {
        &self.series
    }

    fn read(&self, series: usize, window_ms: RangeInclusive<i64>, samples: &mut Vec<Sample>) {
        samples.extend(self.list(series, window_ms));
    }

    fn read_latest(&self, series: usize, window_ms: RangeInclusive<i64>) -> Option<Sample> {
        self.list(series, window_ms).next_back()
    }

    fn find_next_scrape(&self, after_ms: i64) -> i64 {
        (after_ms.div_euclid(SCRAPE_MS) + 1) * SCRAPE_MS
    }

    fn metadata(&self) -> &[Metadata] {
        &[Metadata { name: "clock", kind: "gauge", help: "The time." }]
    }

    fn rules(&self) -> &[AlertRule] {
        &[RULE]
    }
}

fn query(text: &str) -> Result<Value> {
    Clocks::new().ask(ONSET - 1, queries::query_instant, &[("query", text)])
}

#[test]
fn no_query_sees_a_sample_after_the_clock() {
    for text in [
        "clock offset -1m",
        "clock @ 86400100",
        "max_over_time(clock[2d] offset -1d)",
        "max_over_time(clock[2h:1s] offset -1h)",
    ] {
        let result = &query(text).unwrap()["result"];
        assert_eq!(result.as_array().unwrap().len(), 1, "{text}");
        assert_eq!(result[0]["value"], json!([ONSET - 1, (ONSET - 15).to_string()]), "{text}");
    }
}

#[test]
fn a_series_is_listed_only_once_it_has_a_sample_in_the_window() {
    let list =
        |now, params: &[_]| Clocks::new().ask(now, catalog::list_label_names, params).unwrap();
    let clocks = ("match[]", "clock");
    assert_eq!(list(ONSET - 1, &[("end", "99999999")]), json!(["__name__", "pod"]));
    assert_eq!(list(ONSET, &[clocks]), json!(["__name__", "pod", "zone"]));
    assert_eq!(list(ONSET, &[clocks, ("end", "86399999")]), json!(["__name__", "pod"]));
    let series = Clocks::new().ask(ONSET - 1, catalog::list_series, &[clocks]).unwrap();
    assert_eq!(series, json!([{"__name__": "clock", "pod": "a"}]));
}

#[test]
fn a_rule_is_inactive_then_pending_then_firing() {
    let read_rule = |now| {
        Clocks::new().ask(now, status::list_rules, &[]).unwrap()["groups"][0]["rules"][0].take()
    };
    let states = [-1, 0, 59, 60].map(|secs| read_rule(ONSET + secs)["state"].take());
    assert_eq!(states, ["inactive", "pending", "pending", "firing"]);
    let expected = json!([{
        "labels": {"alertname": "Late", "pod": "a", "severity": "page"},
        "annotations": {"summary": "It is late"},
        "state": "firing",
        "activeAt": "1972-09-27T00:00:00Z",
        "value": "8.64006e+07",
    }]);
    assert_eq!(read_rule(ONSET + 600)["alerts"], expected);
    let listed = Clocks::new().ask(ONSET + 600, status::list_alerts, &[]).unwrap();
    assert_eq!(listed["alerts"], expected);
}

#[test]
fn metadata_can_be_filtered() {
    let list = |params: &[_]| Clocks::new().ask(0, catalog::list_metadata, params).unwrap();
    assert_eq!(list(&[]), json!({"clock": [{"type": "gauge", "help": "The time.", "unit": ""}]}));
    assert_eq!(list(&[("metric", "other")]), json!({}));
    assert_eq!(list(&[("limit", "0")]), json!({}));
}

#[test]
fn a_range_query_computes_only_the_samples_that_it_needs_and_each_once() {
    let count_computed = |text, step| {
        let store = Clocks::new();
        let params = [("query", text), ("start", "3600"), ("end", "39600"), ("step", step)];
        store.ask(DAY, queries::query_range, &params).unwrap();
        store.computed.load(Ordering::Relaxed)
    };
    // The ten hours have eleven hourly steps, and a closed range of a minute has five samples.
    assert_eq!(count_computed("clock", "1h"), 11);
    assert_eq!(count_computed("rate(clock[1m])", "1h"), 11 * 5);
    assert_eq!(count_computed("rate(clock[1h])", "1m"), 11 * 240 + 1);
    assert_eq!(count_computed("rate(clock[1h:1m])", "1m"), 11 * 60 + 1);
    assert_eq!(count_computed("clock - clock @ end()", "1h"), 11 + 1);
    assert_eq!(count_computed("sum(clock)", "5s"), 10 * 240 + 1);
}

/// The ten minutes have a series that begins, and one that ends and leaves the lookback window.
#[test]
fn each_step_between_two_scrapes_has_the_value_of_an_instant_query() {
    let (store, now, times) = (Clocks::new(), ONSET + 500, ONSET - 100..=ONSET + 500);
    for text in [
        r#"count({pod=~".+"})"#,
        "sum(clock offset 7s) + sum(clock offset -4s) + sum(clock @ 60)",
        "sum(clock) + sum(max_over_time(clock[1m:2s] @ 600))",
        "sum(clock) + time()",
        "sum(sum_over_time(clock[20s:1s]))",
    ] {
        let (start, end) = (times.start().to_string(), times.end().to_string());
        let params = [("query", text), ("start", &start), ("end", &end), ("step", "1")];
        let range = store.ask(now, queries::query_range, &params).unwrap();
        let ask_instant = |at: i64| {
            let params = [("query", text), ("time", &at.to_string())];
            store.ask(now, queries::query_instant, &params).unwrap()["result"][0]["value"].take()
        };
        let instants: Value = times.clone().map(ask_instant).collect();
        assert_eq!(range["result"][0]["values"], instants, "{text}");
    }
}

#[test]
fn a_query_that_would_fill_the_memory_is_stopped() {
    assert!(matches!(query("clock[1000d:1s]"), Err(Error::TooManySamples)));
    let multiply =
        |inner, _| format!(r#"label_replace({inner}, "pod", "$1$1$1$1", "pod", "(.*)")"#);
    let error = query(&(0..30).fold("clock".to_owned(), multiply)).unwrap_err();
    assert!(error.to_string().ends_with("label values of more than 16 KiB"), "{error}");
    let error = query(r#"clock{pod=~"((.{1000}){1000}){1000}"}"#).unwrap_err();
    assert!(error.to_string().ends_with("regular expressions of this size"), "{error}");
}

#[test]
fn a_query_that_would_read_too_many_samples_is_stopped() {
    let calls: Vec<_> =
        (1..=100).map(|secs| format!("count_over_time(clock[100d] offset {secs}s)")).collect();
    assert!(matches!(query(&calls.join(" + ")), Err(Error::TooManySamples)));
}

#[test]
fn an_instant_query_computes_a_repeated_call_once() {
    let store = Clocks::new();
    let text =
        "count_over_time(clock[1m]) * count_over_time(clock[1m]) + count_over_time(clock[2m])";
    let answer = store.ask(DAY, queries::query_instant, &[("query", text)]).unwrap();
    assert_eq!(answer["result"][0]["value"][1], (5 * 5 + 9).to_string());
    assert_eq!(store.computed.load(Ordering::Relaxed), 5 + 9);
}

#[test]
fn a_request_that_nobody_waits_for_stops() {
    let snapshot = Snapshot::<dyn MetricStore> { store: Clocks::new(), now_ms: 0 };
    let params = Params(vec![("query".to_owned(), "vector(1)".to_owned())]);
    let (budget, running) = Budget::new();
    drop(running);
    let answer = queries::query_instant(&params, Storage::new(&snapshot), &budget);
    assert!(matches!(answer, Err(Error::Timeout)));
}

/// A test's thread has a stack as large as that of a request.
#[test]
fn the_deepest_queries_fit_the_stack_and_deeper_ones_are_refused() {
    let shapes =
        [("(", ")"), ("-", ""), ("abs(", ")"), ("sum(", ")"), ("", " or clock"), ("1 ^ ", "")];
    for (before, after) in shapes {
        let nest = |depth| query(&format!("{}clock{}", before.repeat(depth), after.repeat(depth)));
        assert!(nest(256).is_ok(), "{before}{after}");
        for depth in [257, 10_000] {
            assert!(matches!(nest(depth), Err(Error::Unsupported(_))), "{before}{after}");
        }
    }
}
