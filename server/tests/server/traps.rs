//! The traps that the demo's and the samples' queries raise with their recorded responses.
//! `--nocapture` prints the false alarms.

use evidence::query::{Query, QuerySpec};
use evidence::reading::Outcome;
use evidence::time::{Micros, Window};
use server::demo;
use sources::parse_response;
use std::collections::{BTreeMap, BTreeSet};
use traps::{QueryResult, Tree, built_in};

/// The queries that do mislead, model-labelled from the stories and the samples' descriptions.
const MISLEADING: [&str; 13] = [
    r#"kafka_network_requestchannel_requestqueuesize{pod="broker-a"}"#,
    r#"max by (pod) (kafka_network_requestchannel_requestqueuesize{pod=~"broker-[abc]"})"#,
    r#"kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{pod=~"broker-[abc]"} > 1"#,
    r#"sum by (pod) (rate(container_cpu_usage_seconds_total{pod="broker-a"}[20m]))"#,
    // Two checks of the lock convoy's playbook, which also read the combined pods.
    "max by (pod, kubernetes_pod_name, broker, broker_id, instance) (kafka_network_requestchannel_requestqueuesize)",
    "min by (pod, kubernetes_pod_name, broker, broker_id, instance) (kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent)",
    "message.keyword:*queued.max.requests*",
    "host.name:kafka-node-5",
    "kafka_network_requestchannel_requestqueuesize",
    "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",
    "sum by (topic) (kafka_topic_partition_leader_is_preferred == 0)",
    "rate(kafka_server_replicamanager_leadercount[5m])",
    r#"histogram_quantile(0.75, sum by (instance, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m])))"#,
];

fn read_sample(path: &str) -> String {
    std::fs::read_to_string(format!("{}/../tests/samples/{path}", env!("CARGO_MANIFEST_DIR")))
        .unwrap()
}

/// Maps each query text to the traps that it raises in the editor or with a response.
#[derive(Default)]
struct Warnings(BTreeMap<String, BTreeSet<&'static str>>);

impl Warnings {
    fn add(&mut self, query: &Query, body: &str) {
        let reading = parse_response(query, 200, "application/json", body.as_bytes(), usize::MAX);
        if reading.outcome == Outcome::CouldNotAsk {
            return;
        }
        let tree = Tree::from_query(&query.ask).unwrap_or_else(|| panic!("{query:?}"));
        let ids = self.0.entry(query.ask.text().to_owned()).or_default();
        for result in [QueryResult::Unknown, QueryResult::Known(reading.outcome, &reading.data)] {
            let raised = built_in().iter().filter(|trap| trap.is_raised(&tree, result));
            ids.extend(raised.map(|trap| trap.id.as_str()));
        }
    }

    fn add_sample(&mut self, spec: QuerySpec, path: &str) {
        let window = Window { start: Micros(0), end: Micros(0) };
        self.add(&Query { ask: spec, window }, &read_sample(path));
    }

    fn add_metric_samples(&mut self) {
        for line in read_sample("prometheus2/requests.tsv").lines().skip(1) {
            let cells: Vec<&str> = line.split('\t').collect();
            let url = url::Url::parse(&format!("http://localhost{}", cells[2])).unwrap();
            if let Some((_, text)) = url.query_pairs().find(|(name, _)| name == "query") {
                let spec = QuerySpec::PromqlInstant { text: text.into() };
                self.add_sample(spec, &format!("prometheus2/{}", cells[0]));
            }
        }
        for line in read_sample("prometheus3/REQUESTS.md").lines() {
            if let Some((file, request)) = line.split_once(", 200, GET /api/v1/query query=") {
                let text = request.split(" time=").next().unwrap().to_owned();
                self.add_sample(
                    QuerySpec::PromqlInstant { text },
                    &file.replace("- ", "prometheus3/"),
                );
            }
        }
    }

    fn add_search_samples(&mut self) {
        for section in read_sample("search/REQUESTS.md").split("\n## ") {
            if let Some((name, _)) = section.split_once(" (200)\n")
                && let Some(text) = section.lines().find(|line| line.starts_with('{'))
                && name.starts_with("search_")
                // The list abbreviates long requests.
                && evidence::query::dsl::check(text).is_ok()
            {
                let (index, time_field) = Default::default();
                let spec = QuerySpec::QueryDsl { index, text: text.to_owned(), time_field };
                self.add_sample(spec, &format!("search/es8/{name}.json"));
            }
        }
    }
}

#[test]
fn misleading_queries_raise_a_trap_and_under_5_percent_of_the_others_do() {
    let mut warnings = Warnings::default();
    for answer in demo::recording().unwrap().answers() {
        // The engine does not check the probes of "Why is this empty?" or of the log explorer, and a
        // scan has no text to check.
        let ask = &answer.query.ask;
        let is_probe = ask.text().contains(r#""aggs":{"check_1""#) || ask.exploration().is_some();
        if !is_probe && ask.statement().is_none() {
            warnings.add(&answer.query, &answer.body);
        }
    }
    warnings.add_metric_samples();
    warnings.add_search_samples();
    let (misleading, correct): (Vec<_>, Vec<_>) =
        warnings.0.iter().partition(|(text, _)| MISLEADING.contains(&text.as_str()));
    let false_alarms: Vec<_> = correct.iter().filter(|(_, ids)| !ids.is_empty()).collect();
    println!("{} of {} correct queries: {false_alarms:#?}", false_alarms.len(), correct.len());
    let caught = misleading.iter().filter(|(_, ids)| !ids.is_empty()).count();
    assert_eq!(caught, MISLEADING.len(), "{misleading:#?}");
    assert!(false_alarms.len() * 20 < correct.len());
}
