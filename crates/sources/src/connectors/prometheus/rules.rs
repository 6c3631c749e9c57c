//! The alerting and recording rules of a source, from `/api/v1/rules`.
//!
//! The response lists every active alert, so it is largest in a storm, when most callers want it.

use crate::completion::{into_reason, reason};
use crate::fetch::{Request, Response};
use crate::offload::offload_response;
use crate::{Source, Sources};
use evidence::import::paste::FiringAlert;
use evidence::reading::Reason;
use evidence::responses::{prometheus, transport};
use evidence::time::{Micros, parse_timestamp};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;
use tokio::sync::OnceCell;

/// Spans a burst of notifications. Prometheus seldom evaluates its rules more often.
const REUSE_TIME: Duration = Duration::from_secs(10);

/// Labels or annotations. A map would take several times the memory.
#[derive(Clone, Default, Deserialize)]
#[serde(from = "Option<BTreeMap<Box<str>, Box<str>>>")]
struct Pairs(Box<[(Box<str>, Box<str>)]>);

#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub struct ListedRule {
    #[serde(rename = "type")]
    kind: Box<str>,
    pub name: String,
    pub query: String,
    /// For how many seconds the condition must hold.
    duration: f32,
    labels: Pairs,
    #[serde(rename = "alerts", deserialize_with = "keep_firing")]
    firing: Arc<[ActiveAlert]>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ActiveAlert {
    state: Box<str>,
    #[serde(default)]
    labels: Pairs,
    #[serde(default)]
    annotations: Pairs,
    #[serde(default)]
    active_at: Box<str>,
}

impl From<Option<BTreeMap<Box<str>, Box<str>>>> for Pairs {
    fn from(map: Option<BTreeMap<Box<str>, Box<str>>>) -> Self {
        Self(map.unwrap_or_default().into_iter().collect())
    }
}

impl Pairs {
    fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(name, value)| (&**name, &**value))
    }
}

fn keep_firing<'de, D: Deserializer<'de>>(alerts: D) -> Result<Arc<[ActiveAlert]>, D::Error> {
    let active = Option::<Vec<ActiveAlert>>::deserialize(alerts)?.unwrap_or_default();
    Ok(active.into_iter().filter(|alert| &*alert.state == "firing").collect())
}

impl ListedRule {
    /// The rule's `for`: how long its condition must hold before an alert fires.
    pub fn hold_secs(&self) -> i64 {
        let held = Duration::try_from_secs_f32(self.duration).unwrap_or_default();
        held.as_secs().try_into().unwrap_or(0)
    }

    /// The names of the labels that the rule adds to its alerts.
    pub fn list_label_names(&self) -> Vec<String> {
        self.labels.iter().map(|(name, _)| name.to_owned()).collect()
    }

    /// The labels that the rule sets on its alerts or series.
    pub fn list_labels(&self) -> Vec<(String, String)> {
        self.labels.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    /// Its firing alerts, as Alertmanager writes them.
    pub fn list_firing(&self) -> impl Iterator<Item = Value> {
        self.firing.iter().map(|alert| {
            let active = parse_timestamp(&alert.active_at, Micros(0)).ok();
            json!({
                "labels": Value::from_iter(alert.labels.iter()),
                "annotations": Value::from_iter(alert.annotations.iter()),
                "startsAt": active.map(|at| at.plus_secs(self.hold_secs()).rfc3339()),
            })
        })
    }

    /// Whether the rule is firing for `alert`, or `None` if it cannot be that alert's rule.
    pub fn match_alert(&self, alert: &FiringAlert) -> Option<bool> {
        let fits = |labels: &Pairs| {
            labels.iter().all(|(name, value)| value.contains("{{") || alert.allows(name, value))
        };
        (self.name == alert.name && fits(&self.labels))
            .then(|| self.firing.iter().any(|active| fits(&active.labels)))
    }
}

type Fetched = Result<Vec<ListedRule>, Reason>;

/// The latest fetch of each kind of a source's rules, for as long as it is in use.
#[derive(Default)]
pub(crate) struct RuleFetch(Mutex<BTreeMap<Kind, Weak<OnceCell<Fetched>>>>);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Alerting,
    Recording,
}

/// Which fetch a caller may share.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reuse {
    Running,
    /// Also one that succeeded within [`REUSE_TIME`].
    Recent,
}

impl RuleFetch {
    fn join(&self, kind: Kind, reuse: Reuse) -> Arc<OnceCell<Fetched>> {
        let mut fetches = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let latest = fetches.entry(kind).or_default();
        if let Some(fetch) = latest.upgrade()
            && fetch.get().is_none_or(|fetched| reuse == Reuse::Recent && fetched.is_ok())
        {
            return fetch;
        }
        let fetch = Arc::new(OnceCell::new());
        *latest = Arc::downgrade(&fetch);
        fetch
    }
}

impl Sources {
    /// The rules as they are now. Empty if the source has no rules API, or is busy, stressed or
    /// failing.
    pub async fn list_alert_rules(&self, source: &str) -> Vec<ListedRule> {
        self.share_rules(source, Kind::Alerting, Reuse::Running).await.unwrap_or_default()
    }

    /// The rules as they were up to ten seconds ago. Empty if the source has no rules API.
    ///
    /// # Errors
    /// If the source fails, or with the code `stressed` or `busy` if no request was sent.
    pub async fn fetch_alert_rules(&self, source: &str) -> Result<Vec<ListedRule>, Reason> {
        self.share_rules(source, Kind::Alerting, Reuse::Recent).await
    }

    /// Like [`Self::fetch_alert_rules`], for the recording rules.
    ///
    /// # Errors
    /// As that function does.
    pub async fn fetch_recording_rules(&self, source: &str) -> Result<Vec<ListedRule>, Reason> {
        let mut rules = self.share_rules(source, Kind::Recording, Reuse::Recent).await?;
        // A source may ignore which kind was asked for.
        rules.retain(|rule| &*rule.kind == "recording");
        Ok(rules)
    }

    async fn share_rules(&self, source: &str, kind: Kind, reuse: Reuse) -> Fetched {
        let Some(target) = self.find(source) else { return Ok(Vec::new()) };
        if !target.descriptor().has_metrics() || target.is_recording() {
            return Ok(Vec::new());
        }
        if !target.allows_background_requests().await {
            let what = format!("{source} is stressed or paused, so its rules were not fetched");
            return Err(reason("stressed", what, "Write the query by hand."));
        }
        let shared = target.rule_fetch.join(kind, reuse);
        let fetch = || async {
            let fetched = fetch_rules(target, kind).await;
            if reuse == Reuse::Recent && fetched.is_ok() {
                tokio::spawn(keep_for_reuse(Arc::clone(&shared)));
            }
            fetched
        };
        shared.get_or_init(fetch).await.clone()
    }
}

async fn keep_for_reuse(_fetch: Arc<OnceCell<Fetched>>) {
    tokio::time::sleep(REUSE_TIME).await;
}

async fn fetch_rules(target: &Source, kind: Kind) -> Fetched {
    let source = &target.config.name;
    let Some(_ticket) = target.queue.try_enter().await else {
        return Err(reason("busy", format!("{source} is busy with queries"), "Try again shortly."));
    };
    let wanted = match kind {
        Kind::Alerting => "alert",
        Kind::Recording => "record",
    };
    let params = vec![("type".to_owned(), wanted.to_owned())];
    let request = Request::Get { path: target.append_params("/api/v1/rules"), params };
    let response = target.send(&request).await;
    if let Some(refusal) = response.refusal {
        return Err(refusal);
    }
    if let Some(failure) = &response.failure {
        return Err(into_reason(transport::reading(source, failure)));
    }
    let parsing = offload_response(response.body.len() as u64, move || read_response(&response));
    let parsed = parsing.await.map_err(|_| {
        let what = format!("the rules of {source} could not be read");
        reason("reader_failed", what, "Write the query by hand.")
    })?;
    parsed.map_err(|reason| *reason)
}

fn read_response(response: &Response) -> Result<Vec<ListedRule>, Box<Reason>> {
    let parts = response.as_parts();
    let rules = match parts.status {
        200 => parse_rules(parts.body),
        404 => Some(Vec::new()),
        _ => None,
    };
    rules.ok_or_else(|| {
        // Every endpoint reports its errors alike.
        let endpoint = prometheus::Endpoint::Labels;
        let reading = prometheus::read(endpoint, parts.status, parts.media_type, parts.body);
        Box::new(into_reason(reading))
    })
}

/// A rule that cannot be read costs only itself.
fn parse_rules(body: &[u8]) -> Option<Vec<ListedRule>> {
    #[derive(Deserialize)]
    struct Envelope<'a> {
        #[serde(borrow)]
        data: Groups<'a>,
    }
    #[derive(Deserialize)]
    struct Groups<'a> {
        #[serde(borrow)]
        groups: Option<Vec<Group<'a>>>,
    }
    #[derive(Deserialize)]
    struct Group<'a> {
        #[serde(borrow)]
        rules: Option<Vec<&'a RawValue>>,
    }
    let Envelope { data } = serde_json::from_slice(body).ok()?;
    let texts = data.groups.into_iter().flatten().filter_map(|group| group.rules).flatten();
    let rules = texts.filter_map(|text| serde_json::from_str::<ListedRule>(text.get()).ok());
    Some(rules.filter(|rule| !rule.name.is_empty()).collect())
}
