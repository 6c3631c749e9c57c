//! Alertmanager JSON: a webhook payload, the response of `/api/v2/alerts`, or a single alert.

use super::{Context, DEFAULT_POINTS, Pasted, Translation, translate_url};
use crate::query::{Ask, Query};
use crate::time::{Micros, Window, default_step, parse_timestamp};
use serde_json::Value;
use url::Url;

/// How long before its onset the query of an alert begins, in seconds.
const LEAD_SECS: i64 = 3_600;

/// Reads alerts; `None` if the text is other JSON.
pub(super) fn read(text: &str, context: &Context<'_>) -> Option<Pasted> {
    let json: Value = serde_json::from_str(text).ok()?;
    let alerts = match &json {
        Value::Array(alerts) => alerts.as_slice(),
        Value::Object(webhook) => match webhook.get("alerts") {
            Some(alerts) => alerts.as_array()?.as_slice(),
            None => std::slice::from_ref(&json),
        },
        _ => return None,
    };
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
    let fires = |alert: &&Value| {
        let status =
            alert.pointer("/status/state").or_else(|| alert.get("status")).and_then(Value::as_str);
        status != Some("resolved")
    };
    alerts
        .iter()
        .filter(fires)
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
    let title: String = title.chars().take(200).collect();
    if count > 1 { format!("{title} ({count} alerts)") } else { title }
}

/// Reads the query in the generator URL, from an hour before the onset until now.
fn read_query(
    alert: &Value,
    onset: Option<Micros>,
    context: &Context<'_>,
) -> Option<(Option<String>, Query)> {
    let url = Url::parse(alert.get("generatorURL")?.as_str()?).ok()?;
    let Translation { source, mut query } = translate_url(&url, context, &mut Vec::new()).ok()?;
    if let (Some(onset), Ask::PromqlInstant { text } | Ask::PromqlRange { text, .. }) =
        (onset, &query.ask)
    {
        let window =
            Window { start: onset.min(context.now).plus_secs(-LEAD_SECS), end: context.now };
        let step_secs = default_step(window, DEFAULT_POINTS);
        query = Query {
            ask: Ask::PromqlRange { text: text.clone(), step_secs, piece_secs: None },
            window,
        };
    }
    Some((source, query))
}
