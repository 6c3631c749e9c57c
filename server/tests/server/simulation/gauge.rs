//! A stand-in for a Prometheus with one gauge and one rule on it.
//!
//! It evaluates no PromQL, and answers each part of a query by the name that Inquest gives that part. It
//! therefore tests when Inquest reads and records. What a query means needs answers from a real Prometheus.

use axum::http::Uri;
use axum::{Json, Router};
use evidence::time::{Micros, parse_timestamp};
use serde_json::{Value, json};
use std::collections::HashMap;
use std::net::SocketAddr;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::net::TcpListener;
use url::form_urlencoded;

const METRIC: &str = "queue_length";
const RULE_NAME: &str = "QueueTooLong";
const RULE: &str = "queue_length > 100";
const HEALTHY_VALUE: i64 = 10;
const FAILING_VALUE: i64 = 500;
pub const SCRAPE_SECS: i64 = 15;

#[derive(Clone)]
pub struct Gauge {
    /// When the gauge is above the rule's threshold.
    pub faults: Vec<Range<Micros>>,
}

impl Gauge {
    /// Serves until the test ends.
    pub async fn serve(self) -> SocketAddr {
        self.serve_counting(Arc::default()).await
    }

    /// Also adds each query of the gauge to `queries`.
    pub async fn serve_counting(self, queries: Arc<AtomicUsize>) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let answer = move |uri: Uri, body: String| async move {
            let is_about_gauge = body.contains(METRIC) || uri.to_string().contains(METRIC);
            queries.fetch_add(is_about_gauge.into(), Ordering::Relaxed);
            Json(json!({ "status": "success", "data": self.answer(&uri, &body) }))
        };
        tokio::spawn(axum::serve(listener, Router::new().fallback(answer)).into_future());
        address
    }

    /// The rule's alert, as Alertmanager sends it.
    pub fn describe_alert(fired: Micros) -> Value {
        let rule: String = form_urlencoded::byte_serialize(RULE.as_bytes()).collect();
        json!({
            "status": "firing",
            "labels": { "alertname": RULE_NAME, "job": "orders" },
            "startsAt": fired.rfc3339(),
            "generatorURL": format!("http://prometheus.example/graph?g0.expr={rule}"),
        })
    }

    fn answer(&self, uri: &Uri, body: &str) -> Value {
        let form: HashMap<String, String> =
            form_urlencoded::parse(uri.query().unwrap_or(body).as_bytes()).into_owned().collect();
        let read_secs = |name: &str| {
            form.get(name).map_or(0, |text| parse_timestamp(text, Micros(0)).unwrap().secs())
        };
        match uri.path() {
            "/api/v1/rules" => {
                let rule = json!({ "type": "alerting", "name": RULE_NAME, "query": RULE });
                json!({ "groups": [{ "name": "orders", "rules": [rule] }] })
            }
            "/api/v1/query" => {
                let found = self.evaluate(&form["query"], &[read_secs("time")]);
                let to_sample = |series: &Value| json!({ "metric": series["metric"], "value": series["values"][0] });
                let result: Vec<_> = found.iter().map(to_sample).collect();
                json!({ "resultType": "vector", "result": result })
            }
            "/api/v1/query_range" => {
                let steps =
                    (read_secs("start")..=read_secs("end")).step_by(form["step"].parse().unwrap());
                let result = self.evaluate(&form["query"], &steps.collect::<Vec<_>>());
                json!({ "resultType": "matrix", "result": result })
            }
            _ => json!([]),
        }
    }

    fn evaluate(&self, query: &str, steps: &[i64]) -> Vec<Value> {
        let evaluate_term = |term: &str| {
            let mut labels = json!({ "job": "orders" });
            let part = match term.strip_suffix(r#"", "", "")"#) {
                // The term is `label_replace(…, "inquest_rule", "0 held", "", "")`.
                Some(tagged) => {
                    let (rest, name) = tagged.rsplit_once(r#"", ""#)?;
                    labels[rest.rsplit('"').next()?] = json!(name);
                    name.trim_start_matches("0 ")
                }
                None if term.starts_with(METRIC) => "level",
                None => return None,
            };
            if part == "alerts" {
                labels["alertstate"] = json!("firing");
            }
            let to_point = |secs: &i64| Some(json!([secs, self.sample(part, *secs)?.to_string()]));
            let values: Vec<_> = steps.iter().filter_map(to_point).collect();
            (!values.is_empty()).then(|| json!({ "metric": labels, "values": values }))
        };
        query.split("\nor ").filter_map(evaluate_term).collect()
    }

    fn sample(&self, part: &str, secs: i64) -> Option<i64> {
        let scraped = secs - secs % SCRAPE_SECS;
        let is_failing =
            self.faults.iter().any(|fault| fault.contains(&Micros::from_secs(scraped)));
        match part {
            "level" | "latest" => Some(if is_failing { FAILING_VALUE } else { HEALTHY_VALUE }),
            "held" | "alerts" | "firing" => is_failing.then_some(1),
            "input 0" | "scraped" => Some(scraped),
            _ => None,
        }
    }
}
