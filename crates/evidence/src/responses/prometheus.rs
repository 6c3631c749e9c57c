//! Reads Prometheus HTTP API responses from Prometheus 2 and 3, Thanos, Mimir and VictoriaMetrics.
//!
//! The status code alone is unreliable (timeouts can be 400, failures 200), `errorType` is free
//! text, an empty result is not a zero, and `warnings` may mean that some stores did not respond.

pub(crate) mod data;
mod error;
mod lists;
mod pieces;

pub use pieces::read_pieces;

use crate::formats::json;
use crate::query::{Query, promql};
use crate::reading::{Data, Reading, Remark, RemarkLevel};
use crate::responses::unexpected::{self, Api};
use serde_json::value::RawValue;

const API: Api = Api { name: "Prometheus", code: "not_prometheus", default_port: 9_090 };
/// The word with which a source warns that it has applied a limit.
const TRUNCATION_WORD: &str = "truncated";
/// How the remarks of PromQL's evaluation begin after which the result is still whole. With its other
/// warnings, such as that about a mix of histograms and floats, it drops series. Thanos and Prometheus 2
/// also send the infos as warnings.
const HARMLESS_STARTS: [&str; 6] = [
    "PromQL info:",
    "PromQL warning: quantile value should be between",
    "PromQL warning: ratio value should be between",
    "PromQL warning: sort is ineffective",
    "PromQL warning: this native histogram metric is not a",
    "PromQL warning: conflicting counter resets",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Endpoint {
    /// `/api/v1/query`.
    Query,
    /// `/api/v1/query_range`.
    QueryRange,
    /// `/api/v1/series`.
    Series,
    /// `/api/v1/labels`.
    Labels,
    /// `/api/v1/label/<name>/values`.
    LabelValues,
    /// `/api/v1/metadata`.
    Metadata,
    /// `/api/v1/targets`.
    Targets,
    /// `/api/v1/status/buildinfo`.
    BuildInfo,
}

/// Reads any response. Invalid input yields a failed reading instead of an error.
pub fn read(endpoint: Endpoint, status: u16, content_type: Option<&str>, body: &[u8]) -> Reading {
    if matches!(endpoint, Endpoint::Query | Endpoint::QueryRange)
        && (200..300).contains(&status)
        && let Some(reading) = read_series_in_one_pass(body)
    {
        return reading;
    }
    let envelope = match json::entries(body) {
        Ok(entries) => Envelope(entries),
        Err(_) if json::parse(body).is_ok() => {
            return unexpected::classify_unexpected_json(&API, status, body);
        }
        Err(error) => {
            return unexpected::classify_unparsable(&API, &error, status, content_type, body);
        }
    };
    let mut reading = match envelope.text("status").as_deref() {
        Some("success") if (200..300).contains(&status) => match envelope.raw("data") {
            Some(data) => read_data(endpoint, data)
                .unwrap_or_else(|| unexpected::classify_unexpected_json(&API, status, body)),
            None => unexpected::classify_unexpected_json(&API, status, body),
        },
        Some("error") => error::read(
            status,
            &envelope.text("errorType").unwrap_or_default(),
            &envelope.text("error").unwrap_or_default(),
        ),
        _ => unexpected::classify_unexpected_json(&API, status, body),
    };
    let is_partial = envelope.raw("isPartial").is_some_and(|raw| raw.get() == "true");
    annotate(&mut reading, is_partial, envelope.texts("warnings"), envelope.texts("infos"));
    reading
}

/// Reads a successful matrix or vector, which can be large. [`Envelope`] accepts any response, but
/// scans it three times.
fn read_series_in_one_pass(body: &[u8]) -> Option<Reading> {
    #[derive(serde::Deserialize)]
    struct Response {
        status: String,
        data: data::SeriesData,
        #[serde(default, rename = "isPartial")]
        is_partial: bool,
        #[serde(default)]
        warnings: Vec<String>,
        #[serde(default)]
        infos: Vec<String>,
    }
    // Validating UTF-8 once is faster than validating each string.
    let response: Response = serde_json::from_str(str::from_utf8(body).ok()?).ok()?;
    if response.status != "success" {
        return None;
    }
    let mut reading = response.data.into_reading()?;
    annotate(&mut reading, response.is_partial, response.warnings, response.infos);
    Some(reading)
}

/// Adds details that depend on the query: the unit of series without a metric name, and a suggested
/// step if there were too many points.
pub fn apply_query_context(reading: &mut Reading, query: &Query) {
    let has_numbers = matches!(reading.data, Data::Series { .. }) && reading.data.counts().1 > 0;
    if has_numbers && reading.headline.unit.is_empty() {
        reading.headline.unit = promql::unit_of(query.ask.text());
    }
    if let Some(reason) = reading.reason.as_mut().filter(|reason| reason.code == "too_many_points")
    {
        reason.todo = error::suggest_step(query.window, error::parse_points_limit(&reason.detail));
    }
}

/// Reads the product and version, such as `Prometheus 3.16.0`, from `/api/v1/status/buildinfo`.
///
/// VictoriaMetrics reports only the Prometheus version it emulates, and is labelled
/// "Prometheus-compatible".
pub fn read_version(body: &[u8]) -> Option<String> {
    let response = json::parse(body).ok()?;
    let data = response.get("data")?;
    let version = data.get("version")?.text().filter(|version| !version.is_empty())?;
    let name = if data.get("goVersion").is_some() { "Prometheus" } else { "Prometheus-compatible" };
    let application = data.get("application").and_then(json::Json::text);
    Some(format!("{} {version}", application.unwrap_or(name)))
}

fn read_data(endpoint: Endpoint, data: &RawValue) -> Option<Reading> {
    match endpoint {
        Endpoint::Query | Endpoint::QueryRange => data::read(data),
        Endpoint::Series => lists::read_series(data),
        Endpoint::Labels => lists::read_names(data, "label names"),
        Endpoint::LabelValues => lists::read_names(data, "label values"),
        Endpoint::Metadata => lists::read_metadata(data),
        Endpoint::Targets => lists::read_targets(data),
        Endpoint::BuildInfo => lists::read_build_info(data),
    }
}

/// Copies warnings and infos to the reading, and marks it partial or truncated accordingly.
fn annotate(reading: &mut Reading, is_partial: bool, warnings: Vec<String>, infos: Vec<String>) {
    if is_partial {
        reading.missing.push(
            "the source reported a partial response: some of its storage nodes did not respond"
                .to_owned(),
        );
    }
    for text in warnings {
        let is_harmful = indicates_partial_result(&text);
        if is_harmful && text.contains(TRUNCATION_WORD) {
            let (series, items) = reading.data.counts();
            let returned = if matches!(reading.data, Data::Series { .. }) {
                format!("{series} series")
            } else {
                format!("{items} items")
            };
            reading.truncated = Some(format!("limited to {returned}"));
        } else if is_harmful {
            reading.missing.push(format!("the source warns: {text}"));
        }
        reading.remarks.push(Remark { level: RemarkLevel::Warning, text });
    }
    reading.remarks.extend(infos.into_iter().map(|text| Remark { level: RemarkLevel::Info, text }));
}

/// Whether a warning may mean that data is missing or was cut off. Each source has its own words for
/// that, so every warning does unless it is known to be harmless.
pub fn indicates_partial_result(warning: &str) -> bool {
    !HARMLESS_STARTS.iter().any(|start| warning.starts_with(start))
}

/// The outer object of every response.
struct Envelope<'a>(Vec<(std::borrow::Cow<'a, str>, &'a RawValue)>);

impl<'a> Envelope<'a> {
    fn raw(&self, key: &str) -> Option<&'a RawValue> {
        self.0.iter().find(|(name, _)| name == key).map(|(_, raw)| *raw)
    }

    fn text(&self, key: &str) -> Option<String> {
        serde_json::from_str(self.raw(key)?.get()).ok()
    }

    /// An array of strings; empty if the key is absent or has another type.
    fn texts(&self, key: &str) -> Vec<String> {
        self.raw(key).and_then(|raw| serde_json::from_str(raw.get()).ok()).unwrap_or_default()
    }
}
