//! Alertmanager's webhook payload, and the incident that it describes.

use crate::json_text::normalize_object;
use crate::problem::Problem;
use crate::rest::idempotency::digest;
use evidence::import::paste::{parse_severity, rank_severity, remove_raw_values, title_alerts};
use evidence::secrets::mask;
use evidence::time::{Micros, parse_timestamp};
use ledger::text::printable;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::collections::BTreeMap;
use utoipa::ToSchema;

// An oversized alert must still open an incident. The complete payload is kept as evidence.
const MAX_LABELS: usize = 32;
const MAX_TITLE_CHARS: usize = 200;
const MAX_DESCRIPTION_CHARS: usize = 2_000;

/// Alertmanager's webhook payload, version 4.
#[derive(Deserialize, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct AlertGroup {
    group_key: String,
    #[schema(min_items = 1)]
    alerts: Vec<Alert>,
    /// The number of alerts that the receiver's `max_alerts` left out.
    truncated_alerts: Option<usize>,
    common_annotations: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Alert {
    status: AlertStatus,
    labels: BTreeMap<String, String>,
    annotations: Option<AlertAnnotations>,
    #[schema(format = DateTime)]
    starts_at: String,
    #[serde(rename = "generatorURL")]
    generator_url: Option<String>,
}

#[derive(Deserialize, Serialize, ToSchema)]
struct AlertAnnotations {
    summary: Option<String>,
    /// Names the incident if `summary` cannot.
    title: Option<String>,
    runbook_url: Option<String>,
    /// The PromQL to chart, for an alert whose `generatorURL` has none.
    expression: Option<String>,
    /// The source on which to run it, if several have metrics.
    expression_source: Option<String>,
}

#[derive(PartialEq, Deserialize, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum AlertStatus {
    Firing,
    Resolved,
}

impl AlertGroup {
    /// Also returns the payload to keep as evidence.
    pub fn parse(body: &[u8]) -> Result<(Self, String), Problem> {
        let payload = normalize_object(if body.is_empty() { b"{}" } else { body })?;
        let group: Self =
            serde_path_to_error::deserialize(&mut serde_json::Deserializer::from_str(&payload))
                .map_err(Problem::invalid)?;
        if group.alerts.is_empty() {
            return Err(Problem::invalid("`alerts` is empty"));
        }
        Ok((group, payload))
    }

    /// The key holds only the route and the grouping labels, so separate senders produce equal keys.
    pub fn id(&self, sender: &str) -> String {
        match sender {
            "" => digest(&[self.group_key.as_bytes()]),
            _ => digest(&[self.group_key.as_bytes(), sender.as_bytes()]),
        }
    }

    /// The alerts with only their known fields. Others could take a hundred times their size when
    /// they are parsed.
    pub(crate) fn write_alerts(&self) -> Result<String, Problem> {
        serde_json::to_string(&self.list_describing()).map_err(Problem::internal)
    }

    /// The alerts that describe the incident. A redacted one has no labels, and counts only as a last resort.
    fn list_describing(&self) -> Vec<&Alert> {
        let has_labelled = self.firing().any(|alert| !alert.labels.is_empty());
        self.alerts.iter().filter(|alert| !has_labelled || !alert.labels.is_empty()).collect()
    }

    fn firing(&self) -> impl Iterator<Item = &Alert> {
        self.alerts.iter().filter(|alert| alert.status == AlertStatus::Firing)
    }

    pub fn is_firing(&self) -> bool {
        self.firing().next().is_some()
    }

    /// The highest severity of the firing alerts whose one-based position `is_selected` accepts.
    pub(crate) fn find_severity(&self, is_selected: impl Fn(u32) -> bool) -> Option<u8> {
        (1..)
            .zip(&self.alerts)
            .filter(|(position, alert)| {
                alert.status == AlertStatus::Firing && is_selected(*position)
            })
            .filter_map(|(_, alert)| parse_severity(alert.labels.get("severity")?))
            .min()
    }

    /// The start of the alert that leads the group: the earliest of the most severe that fire.
    pub fn onset(&self, now: Micros) -> Option<Micros> {
        let rank =
            |alert: &Alert| rank_severity(alert.labels.get("severity").map_or("", String::as_str));
        let highest = self.firing().map(rank).min()?;
        let severest = self.firing().filter(|alert| rank(alert) == highest);
        let starts = severest.filter_map(|alert| parse_timestamp(&alert.starts_at, now).ok());
        // Alertmanager writes an unset time as the year 1.
        starts.filter(|start| start.0 > 0).min().map(|start| start.min(now))
    }

    pub fn title(&self) -> String {
        let group = json!({
            "alerts": self.list_describing(),
            "truncatedAlerts": self.truncated_alerts,
            "commonAnnotations": self.common_annotations,
        });
        let title = title_alerts(&group.to_string());
        let title = title.map(|title| clip(&title, MAX_TITLE_CHARS));
        title.filter(|title| !title.trim().is_empty()).unwrap_or_else(|| "Alert".to_owned())
    }

    /// The description is shown until there is a status, so raw value dumps are removed and secrets are
    /// masked. The stored payload keeps both.
    pub fn description(&self) -> String {
        let description = self.common_annotations.as_ref().and_then(|all| all.get("description"));
        let description = description.map(|text| remove_raw_values(text)).unwrap_or_default();
        clip(&mask(&description), MAX_DESCRIPTION_CHARS)
    }

    /// The labels that all alerts share.
    pub(crate) fn common_labels(&self) -> BTreeMap<String, String> {
        let alerts = self.list_describing();
        let candidates = alerts.first().into_iter().flat_map(|alert| &alert.labels);
        candidates
            .filter(|(name, value)| {
                alerts.iter().all(|alert| alert.labels.get(*name) == Some(*value))
            })
            .take(MAX_LABELS)
            .map(|(name, value)| (clip_label(name), clip_label(value)))
            .collect()
    }
}

/// Has no ellipsis, because stored labels are compared with those of later alerts.
pub(super) fn clip_label(text: &str) -> String {
    printable(text).take(MAX_TITLE_CHARS).collect()
}

/// At most `chars` characters, of which the last is an ellipsis if the text goes on.
fn clip(text: &str, chars: usize) -> String {
    let text: String = printable(text).collect();
    if text.chars().count() <= chars {
        return text;
    }
    evidence::display::shorten(&text, chars.saturating_sub(1))
}
