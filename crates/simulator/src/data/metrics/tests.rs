//! Asks the simulated Prometheus what an engineer would, and checks that its series agree.

mod convoy;
mod drill;
mod export;

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::TcpStream;

use serde_json::Value;
use tokio::runtime::Runtime;

use crate::drill::Drill;
use crate::{Scene, Simulator};

/// The detection queries of the incident's report.
const FOLLOWER_TIME: &str = r#"histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))) > 10"#;
const BLOCKED_LISTENER: &str =
    "min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2";
const FULL_QUEUE: &str = "kafka_network_requestchannel_requestqueuesize >= 0.9 * 500";
const PARKED_WRITES: &str =
    r#"kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation="Produce"} > 400"#;
const IMBALANCE: &str = "kafka_controller_kafkacontroller_preferredreplicaimbalancecount > 100";
const CONCENTRATION: &str = "max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3";
const WIDE_MEMBERS: &str = "count by (consumergroup) (kafka_consumergroup_lag) / on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 300";

/// The Prometheus of one scene, with a clock that hides nothing.
struct Prometheus {
    url: String,
    _simulator: Simulator,
    _runtime: Runtime,
}

impl Prometheus {
    fn start(drill: Option<&Drill>) -> Self {
        const YEAR_2100_MS: i64 = 4_102_444_800_000;
        let runtime = Runtime::new().unwrap();
        let simulator = runtime.block_on(Simulator::start(|| YEAR_2100_MS)).unwrap();
        if let Some(drill) = drill {
            simulator.play(drill);
        }
        let url = simulator.prometheus_url(drill.map_or(Scene::Convoy, |_| Scene::Drill));
        Self { url, _simulator: simulator, _runtime: runtime }
    }

    /// The values of an instant query, by the value of `label`.
    fn query_by(&self, label: &str, query: &str, at: i64) -> BTreeMap<String, f64> {
        let (address, path) = self.url.trim_start_matches("http://").split_once('/').unwrap();
        let encoded: String = query.bytes().map(|byte| format!("%{byte:02X}")).collect();
        let mut stream = TcpStream::connect(address).unwrap();
        let request =
            format!("GET /{path}/api/v1/query?time={at}&query={encoded} HTTP/1.0\r\n\r\n");
        stream.write_all(request.as_bytes()).unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        let body: Value = serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap();
        let result = body["data"]["result"].as_array().unwrap_or_else(|| panic!("{query}: {body}"));
        let read = |series: &Value| {
            let key = series["metric"][label].as_str().unwrap_or_default().to_owned();
            (key, series["value"][1].as_str().unwrap().parse().unwrap())
        };
        result.iter().map(read).collect()
    }

    fn list_pods(&self, query: &str, at: i64) -> Vec<String> {
        self.query_by("pod", query, at).into_keys().collect()
    }

    fn find_value(&self, query: &str, at: i64) -> Option<f64> {
        self.query_by("", query, at).into_values().next()
    }

    fn read_value(&self, query: &str, at: i64) -> f64 {
        self.find_value(query, at).unwrap_or_else(|| panic!("{query} is empty at {at}"))
    }

    /// Fails unless the two queries differ by at most the fraction `tolerance`.
    fn assert_agree(&self, left: &str, right: &str, tolerance: f64, at: i64) {
        let (found, expected) = (self.read_value(left, at), self.read_value(right, at));
        let agrees = (found - expected).abs() <= tolerance * expected.abs();
        assert!(agrees, "at {at}, {left} is {found}, but {right} is {expected}");
    }
}
