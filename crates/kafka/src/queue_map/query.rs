//! Builds the queries of a reading from the metric names a source has, and recognises them in stored evidence.

use super::RequestMetrics;
use super::coverage::MAX_POINTS;
use evidence::query::{Query, QuerySpec, promql};
use evidence::reading::Series;
use evidence::telemetry::LabelRole;
use evidence::time::{Window, default_step};

const QUEUES: [&str; 3] = [
    "requestchannel_requestqueuesize",
    "requestchannel_responsequeuesize",
    "purgatory_purgatorysize",
];
/// Idle times and queues in the JMX exporter's default format, which puts the bean in the `name` label.
const DEFAULT_FORMAT: [&str; 6] = [
    "network_processor_value",
    "network_socketserver_value",
    "requesthandlerpool_oneminuterate",
    "requesthandlerpool_count",
    "requestchannel_value",
    "delayedoperationpurgatory_value",
];
/// Request counts, and the metrics that identify a controller.
const CONTEXT: [&str; 7] = [
    "requestmetrics_count",
    "requestmetrics_requests_total",
    "requestmetrics_requestspersec",
    "kafkacontroller_value",
    "kafkacontroller_activecontrollercount",
    "kafkacontroller_preferredreplicaimbalancecount",
    "kafkacontroller_topicstodeletecount",
];
/// The beans read in the default format. The empty alternative matches series without the label.
const BEANS: &str = "RequestQueueTimeMs|LocalTimeMs|RemoteTimeMs|ThrottleTimeMs|ResponseQueueTimeMs|ResponseSendTimeMs|TotalTimeMs|RequestsPerSec|\
                     RequestQueueSize|ResponseQueueSize|PurgatorySize|IdlePercent|NetworkProcessorAvgIdlePercent|RequestHandlerAvgIdlePercent|\
                     BrokerRequestHandlerAvgIdlePercent|ActiveControllerCount|TopicsToDeleteCount|";
/// How far on each side of the incident window scrapes are listed.
const NEARBY_SECS: i64 = 600;
const MAX_SCRAPE_POINTS: u32 = 1_500;

/// The metrics and series that make up a reading.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestSelection {
    pub(crate) names: Vec<String>,
    pub(crate) matchers: String,
    main_metric: String,
}

impl RequestSelection {
    /// Selects from a source's metric names. `matchers` narrows every series and may be empty. `None` if there is nothing to analyse.
    pub fn new(available: &[String], requests: &[&str], matchers: &str) -> Option<Self> {
        let lowercase: Vec<String> =
            available.iter().map(|name| name.to_ascii_lowercase()).collect();
        let is_timed = |name: &str| match name.strip_suffix("_bucket") {
            Some(timer) => is_timer(timer) && !lowercase.iter().any(|other| other == timer),
            None => is_timer(name),
        };
        let select = |wanted: &dyn Fn(&str) -> bool| -> Vec<String> {
            available
                .iter()
                .zip(&lowercase)
                .filter(|(_, lowercase)| wanted(lowercase))
                .map(|(name, _)| name.clone())
                .collect()
        };
        let main_metric = select(&is_timed).pop().or_else(|| select(&is_state).pop())?;
        let names =
            select(&|name| is_timed(name) || is_state(name) || contains_any(name, &CONTEXT));
        let has_beans = lowercase
            .iter()
            .any(|name| name.ends_with("thpercentile") || contains_any(name, &DEFAULT_FORMAT));
        let beans = if has_beans { format!("name=~\"{BEANS}\",") } else { String::new() };
        // A JSON string is also a valid PromQL string.
        let requests = serde_json::Value::from(format!("{}|", requests.join("|")));
        let separator = if matchers.is_empty() { "" } else { "," };
        Some(Self {
            names,
            matchers: format!("{beans}request=~{requests}{separator}{matchers}"),
            main_metric,
        })
    }

    /// A metric that every broker exports.
    pub fn main_metric(&self) -> &str {
        &self.main_metric
    }

    /// Fetches the last real sample in each step; a step without one stays empty. Names are exact, because some services reject a regular
    /// expression on `__name__`.
    pub fn build_query(&self, window: Window, max_points: u32) -> Query {
        let step_secs = default_step(window, max_points.min(MAX_POINTS));
        // `or` ignores metric names, and VictoriaMetrics does so even with `on (__name__)`, so a label keeps the operands apart.
        let select = |(index, name): (usize, &String)| {
            format!(
                r#"label_replace(last_over_time({name}{{{}}}[{step_secs}s]), "part", "{index}", "", "")"#,
                self.matchers
            )
        };
        let parts: Vec<String> = self.names.iter().enumerate().map(select).collect();
        Query { ask: QuerySpec::promql_range(parts.join(" or "), step_secs), window }
    }

    /// Lists the successful scrapes in and around `window`, as one series per broker.
    pub fn build_scrapes_query(&self, window: Window, max_points: u32) -> Query {
        let window = Window {
            start: window.start.plus_secs(-NEARBY_SECS),
            end: window.end.plus_secs(NEARBY_SECS),
        };
        let step_secs = default_step(window, max_points.min(MAX_SCRAPE_POINTS));
        // Prometheus 2 includes both ends of a range, and would list a scrape on a step boundary twice.
        let range_ms = u64::from(step_secs) * 1000 - 1;
        let text = format!(
            "{}{}{{{}}}[{range_ms}ms]))",
            scrapes_prefix(),
            self.main_metric,
            self.matchers
        );
        Query { ask: QuerySpec::promql_range(text, step_secs), window }
    }
}

/// What a stored query contributes to the queue map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestQueryKind {
    /// Every metric of the request path that the source had.
    Complete,
    /// Some request metrics, selected by hand or for another page.
    Subset,
    /// The result of [`RequestSelection::build_scrapes_query`].
    Scrapes,
}

impl RequestQueryKind {
    /// `None` for a query that is unrelated to the request path.
    pub fn classify(query: &Query) -> Option<Self> {
        let QuerySpec::PromqlRange { text, .. } = &query.ask else { return None };
        let text = text.to_ascii_lowercase();
        let requests = text.split_once("request=~\"").and_then(|(_, rest)| rest.split('"').next());
        if text.starts_with(&scrapes_prefix()) {
            Some(Self::Scrapes)
        } else if text.contains("kafka_")
            && requests.is_some_and(|requests| requests.ends_with('|'))
        {
            Some(Self::Complete)
        } else {
            text.contains("requestmetrics_").then_some(Self::Subset)
        }
    }
}

impl RequestMetrics {
    /// Reads the response to a query, which supplies the window, the step and the selected request types.
    pub fn read_response(query: &Query, series: &[Series]) -> Self {
        let step_secs = query.ask.step_secs().unwrap_or(0);
        let mut metrics = Self::read_window(series, query.window, step_secs)
            .with_queried_requests(promql::listed(query.ask.text(), "request"));
        metrics.is_subset = RequestQueryKind::classify(query) != Some(RequestQueryKind::Complete);
        metrics
    }
}

fn scrapes_prefix() -> String {
    format!("group by ({}) (count_over_time(", LabelRole::Broker.names().join(", "))
}

fn contains_any(name: &str, parts: &[&str]) -> bool {
    parts.iter().any(|part| name.contains(part))
}

fn is_timer(name: &str) -> bool {
    let aggregates = [
        "_bucket",
        "_sum",
        "_created",
        "_count",
        "_count_total",
        "_max",
        "_min",
        "_mean",
        "_stddev",
    ];
    let is_time = contains_any(name, &["timems", "time_seconds"])
        && !aggregates.iter().any(|suffix| name.ends_with(suffix));
    name.contains("requestmetrics_") && (is_time || name.ends_with("thpercentile"))
}

fn is_state(name: &str) -> bool {
    let has = |part: &str| name.contains(part);
    let is_thread_pool = has("network") && has("processor")
        || has("requesthandler") && !has("controllerrequesthandler");
    is_thread_pool && has("idle")
        || contains_any(name, &QUEUES)
        || contains_any(name, &DEFAULT_FORMAT)
}
