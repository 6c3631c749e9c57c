//! Alertmanager JSON: a webhook payload, the response of `/api/v2/alerts`, or a single alert.
//!
//! One alert leads a group: the most severe of those that fire, and of these the first to begin. The
//! title, the onset and the first look all come from it.

mod severity;
mod title;
mod wording;

pub use severity::{parse_severity, rank_severity};
pub use title::title_alerts;
pub use wording::remove_raw_values;

use super::{Context, DEFAULT_POINTS, Pasted, Translation, translate_url};
use crate::query::{Query, QuerySpec, SourceKind};
use crate::time::{Micros, Window, default_step, parse_timestamp};
use serde_json::Value;
use url::Url;

/// How long before its onset the query of an alert begins, in seconds.
const LEAD_SECS: i64 = 3_600;
/// Completes the relative URL that a ruler without an external URL sends. It matches no source.
const UNKNOWN_BASE: &str = "http://generator.invalid/";

/// The alert that leads a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FiringAlert {
    pub name: String,
    pub started: Micros,
    /// When it resolved, if the group has no alert that still fires.
    pub ended: Option<Micros>,
    /// The labels that it shares with the other alerts of its name and severity.
    pub labels: Vec<(String, String)>,
    pub runbook: String,
    /// The expression in its generator URL or its annotations, and the configured source for it.
    pub expression: Option<String>,
    pub source: Option<String>,
}

impl FiringAlert {
    /// An alert of which only the name and the start are known.
    pub fn new(name: String, started: Micros) -> Self {
        let (labels, runbook) = (Vec::new(), String::new());
        Self { name, started, ended: None, labels, runbook, expression: None, source: None }
    }

    /// Whether the alert has no other value for this label.
    pub fn allows(&self, name: &str, value: &str) -> bool {
        self.labels.iter().all(|label| label.0 != name || label.1 == value)
    }
}

/// The alert that leads a group, and how the others relate to it.
struct Leading<'a> {
    first: &'a Value,
    /// The alerts with its name, severity and state, including itself.
    alike: Vec<&'a Value>,
    /// How many other alerts have its state.
    others: usize,
}

impl<'a> Leading<'a> {
    /// `None` without alerts, or if an item has no labels and so is not an alert.
    fn find(json: &'a Value) -> Option<Self> {
        let all = list_alerts(json);
        if !all.iter().all(|alert| alert.get("labels").is_some_and(Value::is_object)) {
            return None;
        }
        let rank = |alert: &Value| rank_severity(find_text(alert, "/labels/severity"));
        let first = all.iter().min_by_key(|alert| {
            let start = find_time(alert, "/startsAt");
            (!is_firing(alert), rank(alert), start.is_none(), start)
        })?;
        let name = find_text(first, "/labels/alertname");
        let peers = all.iter().filter(|alert| is_firing(alert) == is_firing(first));
        let (alike, others): (Vec<&Value>, Vec<&Value>) = peers.partition(|alert| {
            find_text(alert, "/labels/alertname") == name && rank(alert) == rank(first)
        });
        Some(Self { first, alike, others: others.len() })
    }
}

/// `None` unless the text is Alertmanager JSON.
pub fn read_alert(text: &str, context: &Context<'_>) -> Option<FiringAlert> {
    let json: Value = serde_json::from_str(text).ok()?;
    let Leading { first, alike, .. } = Leading::find(&json)?;
    let name = find_text(first, "/labels/alertname");
    let started = find_time(first, "/startsAt").unwrap_or(context.now).min(context.now);
    // The end of a firing alert is only the time at which Alertmanager would give up on it.
    let resolved = alike.iter().filter(|alert| !is_firing(alert));
    let ended = resolved.filter_map(|alert| find_time(alert, "/endsAt")).max();
    let (source, expression) = match read_query(first, None, context) {
        Some((source, query)) => (source, Some(query.ask.text().to_owned())),
        None => {
            let expression = Some(find_text(first, "/annotations/expression").trim());
            let expression = expression.filter(|text| !text.is_empty()).map(str::to_owned);
            (expression.as_ref().and_then(|_| choose_source(first, context)), expression)
        }
    };
    Some(FiringAlert {
        name: if name.trim().is_empty() { "Alert" } else { name }.to_owned(),
        started,
        ended: ended.map(|ended| ended.clamp(started, context.now)),
        labels: find_common_labels(first, &alike),
        runbook: find_text(first, "/annotations/runbook_url").to_owned(),
        expression,
        source,
    })
}

/// The source for an expression in an annotation: the one that the alert names, or else the only one.
fn choose_source(alert: &Value, context: &Context<'_>) -> Option<String> {
    let named = find_text(alert, "/annotations/expression_source").trim();
    let mut candidates = context.sources.iter().filter(|source| {
        source.kind == SourceKind::Prometheus && (named.is_empty() || source.name == named)
    });
    let only = candidates.next()?;
    candidates.next().is_none().then(|| only.name.clone())
}

/// Reads alerts; `None` if the text is other JSON.
pub(super) fn read(text: &str, context: &Context<'_>) -> Option<Pasted> {
    let json: Value = serde_json::from_str(text).ok()?;
    let leading = Leading::find(&json)?;
    let onset = find_time(leading.first, "/startsAt");
    let (source, query) = read_query(leading.first, onset, context).unzip();
    Some(Pasted::Alert {
        title: title::write_title(&json, &leading),
        onset,
        labels: find_common_labels(leading.first, &list_alerts(&json).iter().collect::<Vec<_>>()),
        query,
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

/// Empty if there is no such text.
fn find_text<'a>(json: &'a Value, pointer: &str) -> &'a str {
    json.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
}

fn find_time(alert: &Value, pointer: &str) -> Option<Micros> {
    // Alertmanager writes an unset time as the year 1.
    parse_timestamp(alert.pointer(pointer)?.as_str()?, Micros(0)).ok().filter(|at| at.0 > 0)
}

fn list_labels(alert: &Value) -> Vec<(String, String)> {
    let labels = alert.get("labels").and_then(Value::as_object).into_iter().flatten();
    labels.filter_map(|(name, value)| Some((name.clone(), value.as_str()?.to_owned()))).collect()
}

/// The labels of `first` that all `alerts` have too.
fn find_common_labels(first: &Value, alerts: &[&Value]) -> Vec<(String, String)> {
    let mut labels = list_labels(first);
    labels.retain(|(name, value)| {
        let find = |alert: &Value| Some(alert.get("labels")?.get(name)?.as_str()? == value);
        alerts.iter().all(|alert| find(alert) == Some(true))
    });
    labels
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
        query = Query { ask: QuerySpec::promql_range(query.ask.text(), step_secs), window };
    }
    Some((source, query))
}
