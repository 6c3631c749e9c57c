//! Alertmanager's webhook payload, and the incident that it describes.

use crate::json_text::normalize_object;
use crate::problem::Problem;
use crate::rest::idempotency::digest;
use evidence::time::{Micros, parse_timestamp};
use ledger::text::printable;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

// An oversized alert must still open an incident. The complete payload is kept as evidence.
const MAX_LABELS: usize = 32;
const MAX_TITLE_CHARS: usize = 200;
const MAX_DESCRIPTION_CHARS: usize = 2_000;

/// Alertmanager's webhook payload, version 4.
#[derive(Deserialize, ToSchema)]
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
    runbook_url: Option<String>,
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
    pub fn write_alerts(&self) -> Result<String, Problem> {
        serde_json::to_string(&self.alerts).map_err(Problem::internal)
    }

    fn firing(&self) -> impl Iterator<Item = &Alert> {
        self.alerts.iter().filter(|alert| alert.status == AlertStatus::Firing)
    }

    pub fn is_firing(&self) -> bool {
        self.firing().next().is_some()
    }

    pub fn has_alert_since(&self, time: Micros) -> bool {
        self.firing()
            .any(|alert| parse_timestamp(&alert.starts_at, time).is_ok_and(|start| start > time))
    }

    /// The highest severity of the firing alerts whose one-based position `is_selected` accepts.
    pub fn find_severity(&self, is_selected: impl Fn(u32) -> bool) -> Option<u8> {
        (1..)
            .zip(&self.alerts)
            .filter(|(position, alert)| {
                alert.status == AlertStatus::Firing && is_selected(*position)
            })
            .filter_map(|(_, alert)| parse_severity(alert.labels.get("severity")?))
            .min()
    }

    /// The earliest start of the firing alerts.
    pub fn onset(&self, now: Micros) -> Option<Micros> {
        let starts = self.firing().filter_map(|alert| parse_timestamp(&alert.starts_at, now).ok());
        // Alertmanager writes an unset time as the year 1.
        starts.filter(|start| start.0 > 0).min().map(|start| start.min(now))
    }

    /// The summary or else the alert name, and the size of a group.
    pub fn title(&self) -> String {
        let count = self.alerts.len().saturating_add(self.truncated_alerts.unwrap_or(0));
        let first = self.alerts.first();
        let (summary, suffix) = match count {
            1 => {
                let summary = first.and_then(|alert| alert.annotations.as_ref()?.summary.as_ref());
                (summary, String::new())
            }
            _ => (self.find_annotation("summary"), format!(" ({count} alerts)")),
        };
        let name = first.and_then(|alert| alert.labels.get("alertname"));
        let title = (summary.into_iter().chain(name))
            .map(|text| clip(text.trim(), MAX_TITLE_CHARS - suffix.len()))
            .find(|text| !text.trim().is_empty());
        format!("{}{suffix}", title.as_deref().unwrap_or("Alert without a name"))
    }

    pub fn description(&self) -> String {
        let description = self.find_annotation("description");
        description.map(|text| clip(text, MAX_DESCRIPTION_CHARS)).unwrap_or_default()
    }

    /// The labels that all alerts share.
    pub fn common_labels(&self) -> BTreeMap<String, String> {
        let candidates = self.alerts.first().into_iter().flat_map(|alert| &alert.labels);
        candidates
            .filter(|(name, value)| {
                self.alerts.iter().all(|alert| alert.labels.get(*name) == Some(*value))
            })
            .take(MAX_LABELS)
            .map(|(name, value)| (clip_label(name), clip_label(value)))
            .collect()
    }

    fn find_annotation(&self, name: &str) -> Option<&String> {
        self.common_annotations.as_ref()?.get(name)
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

fn parse_severity(label: &str) -> Option<u8> {
    match label.to_lowercase().as_str() {
        "critical" | "page" => Some(1),
        "error" | "high" | "major" => Some(2),
        "warning" => Some(3),
        "info" | "low" | "minor" => Some(4),
        numbered => {
            let digits = numbered.trim_start_matches(|letter: char| !letter.is_ascii_digit());
            digits.parse::<u8>().ok().map(|number| number.clamp(1, 5))
        }
    }
}
