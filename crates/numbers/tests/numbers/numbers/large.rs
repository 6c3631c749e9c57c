//! Evidence with more than 100,000 values. Each sentence quotes a value that was drawn from the
//! raw response or log with a fixed seed.

use super::rates::{QUOTED, Rates, WRONG, find_outcome};
use super::{cite, index_file, index_response};
use crate::load_text;
use evidence::query::{Query, QuerySpec};
use evidence::time::{Micros, Window, parse_timestamp};
use lab::prometheus::Prometheus;
use ledger::id::EvidenceId;
use numbers::checked_numbers::Cited;
use serde_json::Value;
use std::path::Path;

const SENTENCES: usize = 100;

struct Scorer {
    cited: Cited,
    rates: Rates,
    seed: usize,
}

impl Scorer {
    fn new(cited: Cited) -> Self {
        Self { cited, rates: Rates::default(), seed: 1 }
    }

    /// The "minimal standard" generator of Park and Miller.
    fn draw<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        self.seed = self.seed * 48_271 % 2_147_483_647;
        &items[self.seed % items.len()]
    }

    /// `sentence` has `{}` for the number. Any of `others` would make it true as well.
    fn score(&mut self, kind: &str, sentence: &str, value: f64, others: &[f64]) {
        let number = round(value);
        let (text, start) =
            (sentence.replace("{}", &number), sentence.find("{}").expect("a place"));
        let place = start..start + number.len();
        let outcome = find_outcome(&text, &place, &self.cited);
        // Among thousands of series, a sentence that names none must stay ambiguous.
        if kind != "no name" {
            self.rates.count(QUOTED, outcome);
        }
        self.rates.count(&format!("{QUOTED}, {kind}"), outcome);
        let is_true = |changed: &str| others.iter().any(|other| round(*other) == changed);
        self.rates.count_changes(&text, &place, &self.cited, is_true);
    }
}

/// Three significant digits, or all those of a whole number.
fn round(value: f64) -> String {
    let decimals = (0..9).find(|it| value.fract() == 0.0 || value * 10_f64.powi(*it) >= 99.95);
    format!("{value:.*}", decimals.unwrap_or(9).unsigned_abs() as usize)
}

/// Scores sentences about the series of `query`. `describe` gives a series' name in prose.
fn score_series(
    archive: &str,
    (query, step_secs): (&str, u32),
    window: [&str; 2],
    describe: fn(&Value) -> (String, &'static str),
) -> Rates {
    let folder = tempfile::tempdir().expect("a folder");
    let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/samples").join(archive);
    let server = Prometheus::unpack(folder.path(), &archive).expect("Prometheus starts");
    let [start, end] = window.map(|text| parse_timestamp(text, crate::NOW).expect("a time"));
    let spec = QuerySpec::PromqlRange { text: query.to_owned(), step_secs, piece_secs: None };
    let query = Query { ask: spec, window: Window { start, end } };
    let (path, params) =
        evidence::query::promql::request(&query.ask, query.window).expect("PromQL");
    let agent: ureq::Agent = ureq::Agent::config_builder().proxy(None).build().into();
    let mut response =
        agent.post(format!("{}{path}", server.url)).send_form(params).expect("a reply");
    let body = response.body_mut().with_config().limit(1 << 26).read_to_vec().expect("a body");

    let json: Value = serde_json::from_slice(&body).expect("JSON");
    let read_points = |series: &Value| -> Vec<(i64, f64)> {
        let read = |point: &Value| Some((point[0].as_i64()?, point[1].as_str()?.parse().ok()?));
        series["values"].as_array().expect("points").iter().filter_map(read).collect()
    };
    let all = json["data"]["result"].as_array().expect("series");
    let mut all: Vec<_> = all.iter().map(|it| (&it["metric"], read_points(it))).collect();
    let count: usize = all.iter().map(|(_, points)| points.len()).sum();
    println!("{count} values in {} series", all.len());
    assert!(count >= 100_000);
    // Nobody quotes the others.
    all.retain(|(_, points)| points.iter().filter(|(_, value)| *value >= 10.0).count() > 10);

    let mut scorer = Scorer::new(cite([index_response(EvidenceId(1), &query, &body)]));
    for round in 0..SENTENCES {
        let (labels, points) = scorer.draw(&all);
        let quotable: Vec<_> = points.iter().filter(|(_, value)| *value >= 10.0).collect();
        let (&&(secs, value), (name, unit)) = (scorer.draw(&quotable), describe(labels));
        let values: Vec<f64> = points.iter().map(|(_, value)| *value).collect();
        let (time, peak) =
            (Micros::from_secs(secs).clock(), values.iter().copied().fold(0.0, f64::max));
        match round % 5 {
            0 => {
                scorer.score("at a time", &format!("{name} was {{}}{unit} at {time}."), value, &[])
            }
            1 => scorer.score(
                "at a time",
                &format!("At {time}, {name} stood at {{}}{unit}."),
                value,
                &[],
            ),
            2 => scorer.score("a peak", &format!("{name} peaked at {{}}{unit}."), peak, &[]),
            3 => scorer.score("no time", &format!("{name} reached {{}}{unit}."), value, &values),
            _ => scorer.score("no name", &format!("It was {{}}{unit} at {time}."), value, &[]),
        }
    }
    scorer.rates
}

fn label<'a>(labels: &'a Value, name: &str) -> &'a str {
    labels[name].as_str().unwrap_or_default()
}

fn score_kafka_metrics() -> Rates {
    let describe = |labels: &Value| {
        let stage = label(labels, "__name__").trim_start_matches("kafka_network_requestmetrics_");
        let stage =
            stage.trim_end_matches("timems").replace("queue", " queue").replace("send", " send");
        let percent = label(labels, "quantile").parse::<f64>().expect("a quantile") * 100.0;
        let (request, broker) = (label(labels, "request"), &label(labels, "instance")[7..9]);
        (
            format!(
                "The p{} {stage} time of {request} on broker {broker}",
                (percent * 10.0).round() / 10.0
            ),
            " ms",
        )
    };
    let query = r#"{__name__=~"kafka_network_requestmetrics_.*timems",quantile!=""}"#;
    let window = ["2026-12-24T23:37:40Z", "2026-12-24T23:48:30Z"];
    score_series("kafka-recording/prometheus-tsdb.tar.gz", (query, 5), window, describe)
}

fn score_ticket_metrics() -> Rates {
    let describe = |labels: &Value| {
        let metric = label(labels, "__name__");
        let name = metric.trim_end_matches("_bytes").trim_end_matches("_total").replace('_', " ");
        let keys = ["proxy", "server", "pod", "code", "state"].map(|it| label(labels, it));
        let keys = keys.iter().filter(|key| !key.is_empty()).map(|key| format!("`{key}`"));
        let unit = if metric.ends_with("_bytes") { " bytes" } else { "" };
        (format!("The {name} of {}", keys.collect::<Vec<_>>().join(" ")), unit)
    };
    let query = r#"{__name__=~"haproxy_(backend|server)_.*|container_memory_.*"}"#;
    let window = ["2026-12-26T18:49:30Z", "2026-12-26T19:09:00Z"];
    score_series("tickets/tsdb.tar.gz", (query, 10), window, describe)
}

fn score_ticket_log() -> Rates {
    let log = load_text("tickets/logs.ndjson.gz");
    let read = |(line, text): (u32, &str)| {
        let record: Value =
            serde_json::from_str(text.contains("responseTime").then_some(text)?).ok()?;
        let path = record["req"]["url"].as_str()?.split('?').next()?.to_owned();
        let service = record["kubernetes"]["container_name"].as_str()?.to_owned();
        let time = record["@timestamp"].as_str()?[11..19].to_owned();
        Some((line, service, path, time, record["responseTime"].as_f64().filter(|it| *it >= 10.0)?))
    };
    let requests: Vec<_> = (1..).zip(log.lines()).filter_map(read).collect();
    let index = index_file(EvidenceId(1), log.as_bytes());
    // A value takes 32 bytes.
    assert!(index.size_bytes() > 100_000 * 32);
    let mut scorer = Scorer::new(cite([index]));
    for round in 0..SENTENCES {
        let (line, service, path, time, ms) = scorer.draw(&requests);
        let alike = |is_timed: bool| -> Vec<f64> {
            let same = requests.iter().filter(|it| (&it.1, &it.2) == (service, path));
            same.filter(|it| !is_timed || it.3 == *time).map(|it| it.4).collect()
        };
        scorer.cited.lines =
            (round % 5 == 2).then_some((EvidenceId(1), *line)).into_iter().collect();
        let (kind, sentence, others) = match round % 5 {
            0 => (
                "at a time",
                format!("{service} answered {path} in {{}} ms at {time}."),
                alike(true),
            ),
            1 => (
                "at a time",
                format!("At {time} a request to {service} for {path} took {{}} ms."),
                alike(true),
            ),
            2 => ("a cited line", "The request took {} ms.".to_owned(), Vec::new()),
            3 => ("no time", format!("{service} took {{}} ms for {path}."), alike(false)),
            _ => ("no name", format!("A request took {{}} ms at {time}."), alike(true)),
        };
        scorer.score(kind, &sentence, *ms, &others);
    }
    scorer.rates
}

#[test]
#[ignore = "starts Prometheus; `cargo xtask test sweeps` runs it"]
fn the_rates_on_large_evidence_meet_their_targets() {
    let mut all = Rates::default();
    for score in [score_kafka_metrics, score_ticket_metrics, score_ticket_log] {
        let rates = score();
        rates.print();
        assert!(rates.share(&[WRONG], "confirmed") <= 0.03);
        all.add(rates);
    }
    all.assert_targets();
}
