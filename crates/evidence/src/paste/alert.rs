//! Alertmanager JSON: a webhook payload, the response of `/api/v2/alerts`, or a single alert.

use super::{Context, DEFAULT_POINTS, Pasted, Translation, translate_url};
use crate::display::shorten;
use crate::query::{Ask, Query};
use crate::time::{Micros, Window, default_step, parse_timestamp};
use serde_json::Value;
use url::Url;

/// How long before its onset the query of an alert begins, in seconds.
const LEAD_SECS: i64 = 3_600;
/// An incident's title may have 200 characters. The rest is for the ellipsis and the number of alerts.
const MAX_TITLE_CHARS: usize = 180;
/// Completes the relative URL that a ruler without an external URL sends. It matches no source.
const UNKNOWN_BASE: &str = "http://generator.invalid/";

/// The alert of a group that fired first.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct FiringAlert {
    pub name: String,
    pub started: Micros,
    /// The labels that it shares with the other alerts of its name.
    pub labels: Vec<(String, String)>,
    pub runbook: String,
    /// The expression in its generator URL, and the configured source that the URL stands for.
    pub expression: Option<String>,
    pub source: Option<String>,
}

impl FiringAlert {
    /// An alert of which only the name and the start are known.
    pub fn new(name: String, started: Micros) -> Self {
        let (labels, runbook) = (Vec::new(), String::new());
        Self { name, started, labels, runbook, expression: None, source: None }
    }

    /// Whether the alert has no other value for this label.
    pub fn allows(&self, name: &str, value: &str) -> bool {
        self.labels.iter().all(|label| label.0 != name || label.1 == value)
    }
}

/// `None` unless the text is Alertmanager JSON.
pub fn read_alert(text: &str, context: &Context<'_>) -> Option<FiringAlert> {
    let json: Value = serde_json::from_str(text).ok()?;
    let find = |alert: &Value, pointer: &str| {
        alert.pointer(pointer).and_then(Value::as_str).unwrap_or_default().to_owned()
    };
    let start = |alert: &Value| find_onset(std::slice::from_ref(alert)).unwrap_or(context.now);
    let all = list_alerts(&json);
    let first = all.iter().min_by_key(|alert| (!is_firing(alert), start(alert)))?;
    let name = find(first, "/labels/alertname");
    let is_alike = |alert: &&Value| {
        is_firing(alert) == is_firing(first) && find(alert, "/labels/alertname") == name
    };
    let labels = find_common_labels(&Vec::from_iter(all.iter().filter(is_alike).cloned()))?;
    let (source, query) = read_query(first, None, context).unzip();
    Some(FiringAlert {
        name: if name.trim().is_empty() { "Alert".to_owned() } else { name },
        started: start(first).min(context.now),
        labels,
        runbook: find(first, "/annotations/runbook_url"),
        expression: query.map(|query| query.ask.text().to_owned()),
        source: source.flatten(),
    })
}

fn list_alerts(json: &Value) -> &[Value] {
    match json.get("alerts").unwrap_or(json) {
        Value::Array(alerts) => alerts,
        _ => std::slice::from_ref(json),
    }
}

fn is_firing(alert: &Value) -> bool {
    let status = alert.pointer("/status/state").or_else(|| alert.get("status"));
    status.and_then(Value::as_str) != Some("resolved")
}

/// Reads alerts; `None` if the text is other JSON.
pub(super) fn read(text: &str, context: &Context<'_>) -> Option<Pasted> {
    let json: Value = serde_json::from_str(text).ok()?;
    let alerts = list_alerts(&json);
    let first = alerts.first()?;
    let labels = find_common_labels(alerts)?;
    let onset = find_onset(alerts);
    let (source, query) = match read_query(first, onset, context) {
        Some((source, query)) => (source, Some(query)),
        None => (None, None),
    };
    Some(Pasted::Alert {
        title: build_title(&json, first, &labels, alerts.len()),
        onset,
        labels,
        query,
        source,
    })
}

/// Returns `None` if an item has no labels, and so is not an alert.
fn find_common_labels(alerts: &[Value]) -> Option<Vec<(String, String)>> {
    let mut sets = Vec::new();
    for alert in alerts {
        sets.push(alert.get("labels")?.as_object()?);
    }
    let common = sets
        .first()?
        .iter()
        .filter(|(key, value)| sets.iter().all(|set| set.get(*key) == Some(value)));
    Some(
        common.filter_map(|(key, value)| Some((key.clone(), value.as_str()?.to_owned()))).collect(),
    )
}

/// Returns the earliest start of the firing alerts, or of all alerts if none is firing.
fn find_onset(alerts: &[Value]) -> Option<Micros> {
    // Alertmanager writes an unset time as the year 1.
    let start = |alert: &Value| {
        parse_timestamp(alert.get("startsAt")?.as_str()?, Micros(0)).ok().filter(|at| at.0 > 0)
    };
    alerts
        .iter()
        .filter(|alert| is_firing(alert))
        .filter_map(start)
        .min()
        .or_else(|| alerts.iter().filter_map(start).min())
}

/// Uses the summary or else the alert name, and adds the size of a group.
fn build_title(json: &Value, first: &Value, labels: &[(String, String)], count: usize) -> String {
    let text = |value: &Value, pointer: &str| {
        value
            .pointer(pointer)
            .and_then(Value::as_str)
            .filter(|text| !text.trim().is_empty())
            .map(|text| text.trim().to_owned())
    };
    let summary = if count > 1 {
        text(json, "/commonAnnotations/summary")
    } else {
        text(first, "/annotations/summary")
    };
    let name = || {
        text(json, "/commonLabels/alertname").or_else(|| {
            labels.iter().find(|(key, _)| key == "alertname").map(|(_, name)| name.clone())
        })
    };
    let title = summary
        .or_else(name)
        .or_else(|| text(first, "/labels/alertname"))
        .unwrap_or_else(|| "Alert without a name".to_owned());
    let title = shorten(&title, MAX_TITLE_CHARS);
    if count > 1 { format!("{title} ({count} alerts)") } else { title }
}

/// Reads the query in the generator URL, from an hour before the onset until now.
fn read_query(
    alert: &Value,
    onset: Option<Micros>,
    context: &Context<'_>,
) -> Option<(Option<String>, Query)> {
    let url = Url::parse(UNKNOWN_BASE).ok()?.join(alert.get("generatorURL")?.as_str()?).ok()?;
    let Translation { source, mut query } = translate_url(&url, context, &mut Vec::new()).ok()?;
    if let Some(onset) = onset
        && query.ask.is_promql()
    {
        let window =
            Window { start: onset.min(context.now).plus_secs(-LEAD_SECS), end: context.now };
        let step_secs = default_step(window, DEFAULT_POINTS);
        query = Query { ask: Ask::promql_range(query.ask.text(), step_secs), window };
    }
    Some((source, query))
}
