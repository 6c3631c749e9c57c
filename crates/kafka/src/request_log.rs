//! Parses Kafka's request log: `kafka.request.logger` at DEBUG.
//!
//! Up to 2.x a line ends in `totalTime:503.1,...`; later versions log JSON with `totalTimeMs`. A
//! missing field is unknown, not zero. The default level is WARN, so an empty request log proves
//! nothing.

use evidence::reading::{Cell, Column, ColumnRole, Table};
use evidence::values::statistics::{percentile, to_number};
use serde::Deserialize;
use std::collections::BTreeMap;

/// Precedes the request in every line, after any collector prefix.
pub const REQUEST_MARKER: &str = "Completed request:";

/// A request as the broker logged it. Times in ms.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LoggedRequest {
    /// The timestamp as logged, without a zone.
    pub at: Option<String>,
    /// Its kind: `PRODUCE`, `FETCH`.
    pub kind: String,
    /// From receipt to the last byte sent.
    pub total: Option<f64>,
    /// Until a handler took it.
    pub request_queue: Option<f64>,
    /// The handler's own work.
    pub local: Option<f64>,
    /// Waiting for other brokers, or for data.
    pub remote: Option<f64>,
    /// The quota delay; absent in old versions.
    pub throttle: Option<f64>,
    /// Until a network thread took the response.
    pub response_queue: Option<f64>,
    /// Sending the response.
    pub send: Option<f64>,
}

impl LoggedRequest {
    /// Parses the text after [`REQUEST_MARKER`], which has no timestamp.
    pub fn parse(text: &str) -> Option<Self> {
        // Kafka 0.10 also opens its text form with a brace.
        from_json(text).or_else(|| from_text(text))
    }
}

/// Parses a log. Empty if the text has no request lines.
pub fn logged_requests(text: &str) -> Vec<LoggedRequest> {
    text.lines().filter_map(parse_request).collect()
}

fn parse_request(line: &str) -> Option<LoggedRequest> {
    let (before, rest) = line.split_once(REQUEST_MARKER)?;
    let found = LoggedRequest::parse(rest)?;
    Some(LoggedRequest { at: find_timestamp(before), ..found })
}

/// Finds a timestamp such as `[2026-11-30 20:50:17,089]` anywhere before the request.
fn find_timestamp(before: &str) -> Option<String> {
    let inside =
        before.rsplit_once('[').map(|(_, inside)| inside).into_iter().chain(before.split('['));
    inside
        .filter_map(|part| part.split(']').next())
        .map(str::trim)
        .find(|part| is_time(part))
        .map(str::to_owned)
}

fn is_time(text: &str) -> bool {
    text.len() >= 19
        && text.bytes().zip(b"dddd-dd-dd dd:dd:dd".iter()).all(|(byte, form)| match form {
            b'd' => byte.is_ascii_digit(),
            b' ' => matches!(byte, b' ' | b'T'),
            other => byte == *other,
        })
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Json {
    request_header: Header,
    total_time_ms: Option<f64>,
    request_queue_time_ms: Option<f64>,
    local_time_ms: Option<f64>,
    remote_time_ms: Option<f64>,
    throttle_time_ms: Option<f64>,
    response_queue_time_ms: Option<f64>,
    send_time_ms: Option<f64>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Header {
    request_api_key_name: Option<String>,
    request_api_key: Option<u16>,
}

/// One JSON value; what follows it, such as the logger's name, is not part of it.
fn from_json(text: &str) -> Option<LoggedRequest> {
    let json = serde_json::Deserializer::from_str(text).into_iter::<Json>().next()?.ok()?;
    let number = json.request_header.request_api_key.map(|key| format!("request {key}"));
    Some(LoggedRequest {
        at: None,
        kind: json.request_header.request_api_key_name.or(number)?,
        total: json.total_time_ms,
        request_queue: json.request_queue_time_ms,
        local: json.local_time_ms,
        remote: json.remote_time_ms,
        throttle: json.throttle_time_ms,
        response_queue: json.response_queue_time_ms,
        send: json.send_time_ms,
    })
}

/// The older form: the kind at the front, times as `name:value` after a semicolon.
fn from_text(text: &str) -> Option<LoggedRequest> {
    let kind = word_after(text, "apiKey=")
        .or_else(|| word_after(text, "api_key="))
        .or_else(|| word_after(text, "Name:"))?;
    let times = text.get(text.rfind("totalTime:")?..)?;
    let value = |name: &str| {
        let pairs = times.split([',', ';', ' ']).filter_map(|pair| pair.split_once(':'));
        pairs.filter(|(key, _)| *key == name).find_map(|(_, value)| value.parse().ok())
    };
    Some(LoggedRequest {
        at: None,
        kind,
        total: value("totalTime"),
        request_queue: value("requestQueueTime"),
        local: value("localTime"),
        remote: value("remoteTime"),
        throttle: value("throttleTime"),
        response_queue: value("responseQueueTime"),
        send: value("sendTime"),
    })
}

fn word_after(text: &str, name: &str) -> Option<String> {
    let rest = text.split_once(name)?.1.trim_start();
    let word: String =
        rest.chars().take_while(|char| char.is_ascii_alphanumeric() || *char == '_').collect();
    (!word.is_empty()).then_some(word)
}

/// A stage: its name and its time in a request.
type Stage = (&'static str, fn(&LoggedRequest) -> Option<f64>);

/// The stages in path order. Throttle time is not part of the total.
const STAGES: [Stage; 6] = [
    ("request queue", |request| request.request_queue),
    ("local", |request| request.local),
    ("remote", |request| request.remote),
    ("throttle", |request| request.throttle),
    ("response queue", |request| request.response_queue),
    ("send", |request| request.send),
];

/// One row per request type: count, total p50 and p99, and each stage's p99, in ms. Percentiles use
/// the nearest rank and cannot be summed, because they describe different requests.
pub fn stages_table(requests: &[LoggedRequest]) -> Table {
    let mut times = StageTimes::default();
    requests.iter().for_each(|request| times.add(request));
    times.into_table()
}

/// Builds a [`stages_table`] one request at a time.
#[derive(Debug, Default)]
pub struct StageTimes(BTreeMap<String, Samples>);

#[derive(Debug, Default)]
struct Samples {
    count: u64,
    total: Vec<f64>,
    stages: [Vec<f64>; STAGES.len()],
}

impl StageTimes {
    pub fn add(&mut self, request: &LoggedRequest) {
        let samples = self.0.entry(request.kind.clone()).or_default();
        samples.count += 1;
        samples.total.extend(request.total);
        for (times, (_, time)) in samples.stages.iter_mut().zip(STAGES) {
            times.extend(time(request));
        }
    }

    pub fn into_table(self) -> Table {
        let mut columns = vec![
            Column::new("request", ColumnRole::Key),
            Column::new("lines", ColumnRole::Count),
            Column::new("total p50, ms", ColumnRole::Value),
            Column::new("total p99, ms", ColumnRole::Value),
        ];
        columns.extend(
            STAGES
                .iter()
                .map(|(name, _)| Column::new(format!("{name} p99, ms"), ColumnRole::Value)),
        );
        let row = |(kind, mut samples): (String, Samples)| {
            let mut row = vec![Cell::Text(kind), Cell::count(Some(samples.count))];
            row.extend([50.0, 99.0].map(|percent| to_percentile_cell(&mut samples.total, percent)));
            row.extend(samples.stages.iter_mut().map(|times| to_percentile_cell(times, 99.0)));
            row
        };
        Table { columns, rows: self.0.into_iter().map(row).collect(), total: None }
    }
}

/// States the request count, the time span, and where the slowest request spent its time.
pub fn describe_requests(requests: &[LoggedRequest]) -> String {
    if requests.is_empty() {
        let reason = "at its default level, WARN, Kafka logs no requests";
        return format!(
            "The request log is empty, which proves nothing: {reason}. Set kafka.request.logger to DEBUG and look again."
        );
    }
    let times = || requests.iter().filter_map(|request| request.at.as_deref());
    let span = match (times().min(), times().max()) {
        (Some(first), Some(last)) => {
            format!(", {first} to {last} in the log's own zone, which it does not name")
        }
        _ => String::new(),
    };
    let slowest = requests
        .iter()
        .filter_map(|request| Some((request, request.total?)))
        .max_by(|one, other| one.1.total_cmp(&other.1));
    let slowest_text = slowest.and_then(|(request, total)| {
        let stages = STAGES.iter().filter_map(|(name, time)| Some((*name, time(request)?)));
        let (stage, time) = stages.max_by(|one, other| one.1.total_cmp(&other.1))?;
        Some(format!(
            "; the slowest is {} with {total} ms, {time} ms of it in {stage}",
            request.kind
        ))
    });
    format!(
        "{} logged requests{span}{}. Requests that were not logged are not in it.",
        requests.len(),
        slowest_text.unwrap_or_default()
    )
}

/// An empty cell for empty input.
fn to_percentile_cell(numbers: &mut [f64], percent: f64) -> Cell {
    percentile(numbers, percent).and_then(to_number).map_or(Cell::None, Cell::Number)
}
