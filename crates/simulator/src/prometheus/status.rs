//! The endpoints that describe the server: its rules, alerts, targets and build.
//!
//! Alerts and targets are read from the series `ALERTS` and `up`, so they agree with every query.

use promql_parser::label::METRIC_NAME;
use serde_json::{Value, json};

use super::budget::Budget;
use super::error::{Error, Result};
use super::format::{format_rfc3339, format_scientific, to_json};
use super::params::Params;
use super::promql::time::{EVALUATION_INTERVAL_MS, LOOKBACK_MS};
use super::promql::{self, Answer};
use super::storage::Storage;
use crate::store::{AlertRule, Label, read_label};

const STATE_LABEL: &str = "alertstate";
/// How often the cluster writes `ALERTS`.
const RULE_INTERVAL_SECS: i64 = 15;

pub(crate) fn describe_build(_: &Params, _: Storage<'_>, _: &Budget) -> Result<String> {
    let build = json!({
        // Mimir names itself in the same field.
        "application": "Simulated Prometheus",
        "version": "2.42.0",
        "revision": "",
        "branch": "",
        "buildUser": "",
        "buildDate": "",
        // Clients take a server without this field for VictoriaMetrics.
        "goVersion": "",
    });
    Ok(build.to_string())
}

pub fn list_targets(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    let wants_active = ["", "any", "active"].contains(&params.get("state").to_lowercase().as_str());
    let mut targets = Vec::new();
    for series in storage.list_metric("up").filter(|_| wants_active) {
        let mut scrapes = Vec::new();
        let recently = storage.now_ms - LOOKBACK_MS..=storage.now_ms;
        storage.read(series.position, recently, &mut scrapes, budget)?;
        let Some(last) = scrapes.pop() else { continue };
        let interval_ms = scrapes.pop().map_or(LOOKBACK_MS, |former| last.at_ms - former.at_ms);
        let (job, instance) =
            (read_label(series.labels, "job"), read_label(series.labels, "instance"));
        let url = format!("http://{instance}/metrics");
        let is_up = last.value == 1.0;
        targets.push(json!({
            "discoveredLabels": {"__address__": instance, "job": job},
            "labels": to_json(series.labels.iter().filter(|(name, _)| **name != *METRIC_NAME)),
            "scrapePool": job,
            "scrapeUrl": url,
            "globalUrl": url,
            "lastError": if is_up { "" } else { "the simulated target is down" },
            "lastScrape": format_rfc3339(last.at_ms),
            "lastScrapeDuration": 0,
            "health": if is_up { "up" } else { "down" },
            "scrapeInterval": format!("{}s", interval_ms / 1_000),
            "scrapeTimeout": "10s",
        }));
    }
    Ok(json!({"activeTargets": targets, "droppedTargets": []}).to_string())
}

pub fn list_alerts(_: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    let mut alerts = Vec::new();
    for rule in storage.rules() {
        alerts.extend(find_alerts(rule, storage, budget)?.iter().map(|alert| alert.describe(rule)));
    }
    Ok(json!({"alerts": alerts}).to_string())
}

pub fn list_rules(params: &Params, storage: Storage<'_>, budget: &Budget) -> Result<String> {
    let rules = match params.get("type").to_lowercase().as_str() {
        "" | "alert" => storage.rules(),
        "record" => &[],
        other => {
            let cause = format!("not supported value {other:?}");
            return Err(Error::BadData(cause).name_parameter("type"));
        }
    };
    if rules.is_empty() {
        return Ok(json!({"groups": []}).to_string());
    }
    let rules: Vec<Value> =
        rules.iter().map(|rule| describe_rule(rule, storage, budget)).collect::<Result<_>>()?;
    let group = json!({
        "name": "kafka",
        "file": "simulated",
        "rules": rules,
        "interval": RULE_INTERVAL_SECS,
        "limit": 0,
        "evaluationTime": 0,
        "lastEvaluation": format_rfc3339(storage.now_ms),
    });
    Ok(json!({"groups": [group]}).to_string())
}

fn describe_rule(rule: &AlertRule, storage: Storage<'_>, budget: &Budget) -> Result<Value> {
    let alerts = find_alerts(rule, storage, budget)?;
    let worst = alerts.iter().map(|alert| alert.state).max();
    Ok(json!({
        "state": worst.map_or("inactive", State::name),
        "name": rule.name,
        "query": rule.expression,
        "duration": rule.pending_secs,
        "keepFiringFor": 0,
        "labels": Value::from_iter(rule.labels.iter().copied()),
        "annotations": Value::from_iter(rule.annotations.iter().copied()),
        "alerts": Value::from_iter(alerts.iter().map(|alert| alert.describe(rule))),
        "health": "ok",
        "evaluationTime": 0,
        "lastEvaluation": format_rfc3339(storage.now_ms),
        "type": "alerting",
    }))
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum State {
    Pending,
    Firing,
}

impl State {
    fn name(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Firing => "firing",
        }
    }
}

struct Alert {
    labels: Value,
    state: State,
    active_at_ms: i64,
    value: f64,
}

impl Alert {
    fn describe(&self, rule: &AlertRule) -> Value {
        json!({
            "labels": self.labels,
            "annotations": Value::from_iter(rule.annotations.iter().copied()),
            "state": self.state.name(),
            "activeAt": format_rfc3339(self.active_at_ms),
            "value": format_scientific(self.value),
        })
    }
}

/// One sample of `ALERTS`.
struct Evaluation<'store> {
    at_ms: i64,
    state: State,
    labels: &'store [Label],
}

/// The rule's expression says which alerts are active, and `ALERTS` says since when.
fn find_alerts(rule: &AlertRule, storage: Storage<'_>, budget: &Budget) -> Result<Vec<Alert>> {
    let query = promql::parse(rule.expression)?;
    let Answer::Vector(active) = promql::evaluate_instant(&query, storage.now_ms, storage, budget)?
    else {
        return Err(Error::Internal);
    };
    let mut alerts = Vec::new();
    for series in active {
        let history = read_history(rule, &series.labels, storage, budget)?;
        let is_one_spell = |earlier: &Evaluation<'_>, later: &Evaluation<'_>| {
            later.at_ms - earlier.at_ms <= EVALUATION_INTERVAL_MS && earlier.state <= later.state
        };
        let spell = history.chunk_by(is_one_spell).next_back().unwrap_or_default();
        if let (Some(first), Some(last)) = (spell.first(), spell.last())
            && storage.now_ms - last.at_ms <= EVALUATION_INTERVAL_MS
            && let Some(sample) = series.samples.first()
        {
            let is_own = |(name, _): &&Label| ![METRIC_NAME, STATE_LABEL].contains(&&**name);
            alerts.push(Alert {
                labels: to_json(last.labels.iter().filter(is_own)),
                state: last.state,
                active_at_ms: first.at_ms,
                value: sample.value,
            });
        }
    }
    Ok(alerts)
}

/// The evaluations at which one result of the rule's expression was an alert, oldest first.
fn read_history<'store>(
    rule: &AlertRule,
    result: &[Label],
    storage: Storage<'store>,
    budget: &Budget,
) -> Result<Vec<Evaluation<'store>>> {
    let is_replaced =
        |name: &str| name == METRIC_NAME || rule.labels.iter().any(|(own, _)| *own == name);
    let is_of_result = |labels: &[Label]| {
        read_label(labels, "alertname") == rule.name
            && result
                .iter()
                .all(|(name, value)| is_replaced(name) || *read_label(labels, name) == **value)
    };
    let mut history = Vec::new();
    for series in storage.list_metric("ALERTS").filter(|series| is_of_result(series.labels)) {
        let labels = series.labels;
        let is_firing = read_label(labels, STATE_LABEL) == State::Firing.name();
        let state = if is_firing { State::Firing } else { State::Pending };
        let mut samples = Vec::new();
        storage.read(series.position, 0..=storage.now_ms, &mut samples, budget)?;
        history.extend(samples.iter().map(|sample| Evaluation {
            at_ms: sample.at_ms,
            state,
            labels,
        }));
    }
    history.sort_by_key(|evaluation| evaluation.at_ms);
    Ok(history)
}
