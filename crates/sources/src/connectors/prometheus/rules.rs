//! The alerting rules of a source, from `/api/v1/rules`.

use crate::Sources;
use crate::fetch::Request;
use evidence::paste::FiringAlert;
use evidence::time::{Micros, parse_timestamp};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

type Labels = BTreeMap<String, String>;

#[derive(Default, Deserialize)]
#[serde(default)]
pub struct AlertRule {
    pub name: String,
    pub query: String,
    /// For how many seconds the condition must hold.
    duration: f32,
    labels: Option<Labels>,
    alerts: Option<Vec<ActiveAlert>>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ActiveAlert {
    state: String,
    labels: Labels,
    annotations: Value,
    active_at: String,
}

impl AlertRule {
    fn find_firing(&self) -> impl Iterator<Item = &ActiveAlert> {
        self.alerts.iter().flatten().filter(|alert| alert.state == "firing")
    }

    /// Its firing alerts, as Alertmanager writes them.
    pub fn list_firing(&self) -> impl Iterator<Item = Value> {
        let held = Duration::try_from_secs_f32(self.duration).unwrap_or_default().as_secs();
        self.find_firing().map(move |ActiveAlert { labels, annotations, active_at, .. }| {
            let active = parse_timestamp(active_at, Micros(0)).ok();
            let start = active.map(|at| at.plus_secs(held.try_into().unwrap_or(0)).rfc3339());
            json!({ "labels": labels, "annotations": annotations, "startsAt": start })
        })
    }

    /// Whether the rule is firing for `alert`, or `None` if it cannot be that alert's rule.
    pub fn match_alert(&self, alert: &FiringAlert) -> Option<bool> {
        let fits = |labels: &Labels| {
            labels.iter().all(|(name, value)| value.contains("{{") || alert.allows(name, value))
        };
        (self.name == alert.name && self.labels.iter().all(fits))
            .then(|| self.find_firing().any(|active| fits(&active.labels)))
    }
}

impl Sources {
    /// Empty if the source has no rules API, or is busy, stressed or failing.
    pub async fn list_alert_rules(&self, source: &str) -> Vec<AlertRule> {
        let target = self.find(source).filter(|it| it.config.descriptor().has_metrics());
        let Some(target) = target else { return Vec::new() };
        if !target.allows_background_requests().await {
            return Vec::new();
        }
        let Some(_ticket) = target.queue.try_enter().await else { return Vec::new() };
        let params = vec![("type".to_owned(), "alert".to_owned())];
        let request = Request::Get { path: target.append_params("/api/v1/rules"), params };
        let body = target.send(&request).await.body;
        let parse = move || {
            let json: Value = serde_json::from_slice(&body).ok()?;
            let groups = json.pointer("/data/groups")?.as_array()?.iter();
            let rules = groups.filter_map(|group| group.get("rules")?.as_array()).flatten();
            Some(rules.filter_map(|rule| AlertRule::deserialize(rule).ok()).collect())
        };
        tokio::task::spawn_blocking(parse).await.ok().flatten().unwrap_or_default()
    }
}
