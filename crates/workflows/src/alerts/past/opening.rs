//! Opens an incident for a chosen episode, or finds the one that it already has.

use super::episodes::{Firing, list_episodes, locate_alerts};
use super::explain;
use crate::alerts::Alerts;
use core_services::requests::refusal::refuse;
use evidence::import::paste::{FiringAlert, parse_severity, title_alerts};
use evidence::reading::Reason;
use evidence::telemetry::Roles;
use evidence::time::{Micros, Window};
use ledger::id::Slug;
use ledger::model::command::{NewIncident, NewStream};
use ledger::model::event::TimelineEntryKind;
use ledger::model::state::State;
use ledger::rules::alert::Alert;
use ledger::text::printable;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use service_types::error::ApiError;
use services::caller::Session;
use sha2::{Digest, Sha256};
use sources::alert_history::{AlertHistory, AlertLabels, AlertTrack, RULE_LABEL, name_rule};
use std::time::{Duration, Instant};

pub(crate) const OPERATION: &str = "could not open the alert";

const MAX_LABEL_CHARS: usize = 200;
/// The first alerts of an episode are enough to name it and to chart it.
const MAX_ALERTS: usize = 200;
/// Each summary takes six queries to refine.
const MAX_SUMMARIES: usize = 5;
/// How long a click waits for the newest samples, and for the rules. Neither is essential.
const MAX_OPTIONAL_WAIT: Duration = Duration::from_secs(3);
/// A server that has not listed the alerts itself must first read back as far as the chosen one.
const MAX_WAIT: Duration = Duration::from_secs(90);
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// An alert is not said to be firing on the strength of an older reading.
const CURRENT_SECS: i64 = 120;
/// A start that was computed from a rule's `for` may be off by one usual evaluation.
const USUAL_INTERVAL_US: i64 = 60_000_000;
/// The limit on incidents that are loaded to look for the alert. The nearest onsets come first.
const MAX_CANDIDATES: usize = 50;

/// The severity and the limits of labels are those of the webhook.
const DEFAULT_SEVERITY: u8 = 3;

const MAX_LABELS: usize = 32;

/// Identifies an episode by its first alert, on any server and after the history was read again.
#[derive(Serialize, Deserialize)]
pub(crate) struct Choice {
    pub(crate) source: String,
    /// Digests, as labels can be long.
    pub(crate) rule: String,
    labels: String,
    pub(crate) start: Micros,
}

/// One alert of the chosen episode.
pub(crate) struct ChosenAlert {
    labels: AlertLabels,
    /// From its start to its end, or to its latest evaluation while it fires.
    window: Window,
    interval_us: Option<i64>,
    is_firing: bool,
    is_summary: bool,
}

fn digest(value: &Value) -> String {
    let mut text = hex::encode(Sha256::digest(value.to_string()));
    text.truncate(16);
    text
}

impl Choice {
    pub fn new(source: &str, first: &Firing<'_>) -> Self {
        Self {
            source: source.to_owned(),
            rule: digest(&json!(first.rule())),
            labels: digest(&json!(first.labels)),
            start: first.evaluated.start,
        }
    }

    pub(crate) fn to_text(&self) -> String {
        json!(self).to_string()
    }

    /// Matches loosely if the rule's alerts are summarized in one track, either now or when they
    /// were listed.
    fn matches(&self, firing: &Firing<'_>) -> bool {
        let Window { start, end } = firing.evaluated;
        let whole_rule = || json!({ RULE_LABEL: firing.rule() });
        let is_rough = || firing.track.is_summary || self.labels == digest(&whole_rule());
        let is_near = start.plus_secs(-i64::from(AlertTrack::ROUGH_SECS)) <= self.start;
        is_near
            && self.start <= end
            && self.rule == digest(&json!(firing.rule()))
            && (is_rough() || (start <= self.start && self.labels == digest(&json!(firing.labels))))
    }

    /// `None` unless the history has the episode and its start.
    fn find_alerts(&self, history: &AlertHistory, roles: &Roles) -> Option<Vec<ChosenAlert>> {
        let locations = locate_alerts(history, roles);
        let mut episodes = list_episodes(history, &locations).into_iter();
        let episode =
            episodes.find(|episode| episode.list_firings().any(|firing| self.matches(firing)))?;
        let to_alert = |firing: &Firing<'_>| ChosenAlert {
            labels: firing.labels.clone(),
            window: Window { end: firing.end(), ..firing.evaluated },
            interval_us: firing.track.interval_us,
            is_firing: firing.is_firing,
            is_summary: firing.track.is_summary,
        };
        episode.has_known_start(history).then(|| episode.list_firings().map(to_alert).collect())
    }
}

impl ChosenAlert {
    /// Whether the incident began with this alert, or has it on its timeline.
    fn belongs_to(&self, state: &State) -> bool {
        let Some(incident) = &state.incident else { return false };
        let contradicts = |(name, value): (&String, &String)| {
            self.labels.get(name).is_some_and(|own| clip(own) != *value)
        };
        let (rule, start) = (name_rule(&self.labels), self.window.start);
        let began_with_it = state.alert().is_some_and(|alert| {
            let distance_us = (alert.started.0 - start.0).abs();
            Alert::new(rule, start, "").name == alert.name
                && distance_us <= self.interval_us.unwrap_or(USUAL_INTERVAL_US)
        });
        let has_entry = || {
            let mut entries = state.timeline_entries();
            entries.any(|entry| {
                entry.kind == TimelineEntryKind::Alert && entry.occurred.at.secs() == start.secs()
            })
        };
        !incident.labels.iter().any(contradicts) && (began_with_it || has_entry())
    }

    /// As Alertmanager writes it.
    fn to_json(&self) -> Value {
        let Window { start, end } = self.window;
        json!({
            "status": if self.is_firing { "firing" } else { "resolved" },
            "labels": self.labels,
            "startsAt": start.rfc3339(),
            // A single evaluation does not show the interval, but still lasted.
            "endsAt": (!self.is_firing).then(|| end.max(start.plus_secs(1)).rfc3339()),
        })
    }
}

impl Alerts {
    /// Refreshes the history first, because the alerts may have ended since they were listed.
    pub(crate) async fn wait_for_alerts(
        &self,
        choice: &Choice,
    ) -> Result<Vec<ChosenAlert>, ApiError> {
        let (started, clicked) = (Instant::now(), self.clock.now());
        let read = |reuse_time| self.sources.read_alert_history(&choice.source, reuse_time);
        let mut history = read(Duration::ZERO).ok_or_else(explain_absence)?;
        loop {
            let is_last_try = !history.is_reading || started.elapsed() > MAX_WAIT;
            let is_fresh = history.covered.end >= clicked || started.elapsed() > MAX_OPTIONAL_WAIT;
            let is_current = history.covered.end > clicked.plus_secs(-CURRENT_SECS);
            if (is_fresh || is_last_try)
                && let Some(alerts) =
                    choice.find_alerts(&history, &self.sources.roles(&choice.source))
                && (is_current || alerts.iter().all(|alert| !alert.is_firing))
            {
                return Ok(alerts);
            }
            if is_last_try {
                return Err(history.failure.as_ref().map_or_else(explain_absence, explain_failure));
            }
            self.tasks.pause(POLL_INTERVAL).await;
            history = read(Duration::MAX).ok_or_else(explain_absence)?;
        }
    }

    /// Gives each summary its exact times and labels. The result is in the order of the starts.
    pub(crate) async fn refine(
        &self,
        source: &str,
        alerts: Vec<ChosenAlert>,
    ) -> Result<Vec<ChosenAlert>, ApiError> {
        let (summaries, mut exact): (Vec<_>, Vec<_>) =
            alerts.into_iter().partition(|alert| alert.is_summary);
        for rough in summaries.into_iter().take(MAX_SUMMARIES) {
            let found = self.sources.refine_alert(source, name_rule(&rough.labels), rough.window);
            let found = found.await.map_err(|reason| explain_failure(&reason))?;
            exact.push(ChosenAlert { labels: found.labels, window: found.firing, ..rough });
        }
        exact.sort_by_key(|alert| alert.window.start);
        Ok(exact)
    }

    /// Marks alerts as still firing if they ended only because the source's data ended.
    pub(crate) async fn reopen_cut_alerts(
        &self,
        source: &str,
        alerts: &mut [ChosenAlert],
    ) -> Result<(), ApiError> {
        let ends = alerts.iter().filter(|alert| !alert.is_firing).map(|alert| alert.window.end);
        let Some(last) = ends.max() else { return Ok(()) };
        let has_stopped = self.sources.has_stopped_at(source, last).await;
        if has_stopped.map_err(|reason| explain_failure(&reason))? {
            for alert in alerts {
                alert.is_firing |= last.0 - alert.window.end.0 <= USUAL_INTERVAL_US;
            }
        }
        Ok(())
    }

    /// Adds the expression of each alert whose rule still exists, and the annotations while it fires.
    pub(crate) async fn write_alerts(&self, source: &str, alerts: &[ChosenAlert]) -> Vec<Value> {
        let rules =
            self.tasks.timeout(MAX_OPTIONAL_WAIT, self.sources.fetch_alert_rules(source)).await;
        let rules = rules.ok().and_then(Result::ok).unwrap_or_default();
        let known = self.sources.known().into_iter().find(|known| known.name == source);
        let base = known.and_then(|mut known| known.base_urls.pop()).unwrap_or_default();
        let write = |alert: &ChosenAlert| {
            let name = name_rule(&alert.labels).to_owned();
            let mut wanted = FiringAlert::new(name, alert.window.start);
            wanted.labels = alert.labels.clone().into_iter().collect();
            let mut own = rules.iter().filter(|rule| rule.match_alert(&wanted).is_some());
            let mut json = alert.to_json();
            if let Some(rule) = own.next()
                && own.all(|other| other.query == rule.query)
                && let Some(fields) = json.as_object_mut()
            {
                let query: String =
                    url::form_urlencoded::byte_serialize(rule.query.as_bytes()).collect();
                let url = format!("{}/graph?g0.expr={query}", base.trim_end_matches('/'));
                let is_same = |active: &Value| active.get("labels") == fields.get("labels");
                let active = rule.list_firing().take(MAX_ALERTS).find(is_same);
                if let Some(annotations) =
                    active.as_ref().and_then(|listed| listed.get("annotations"))
                    && alert.is_firing
                {
                    fields.insert("annotations".to_owned(), annotations.clone());
                }
                fields.insert("generatorURL".to_owned(), url.into());
            }
            json
        };
        alerts.iter().take(MAX_ALERTS).map(write).collect()
    }

    /// Among the incidents that the session may see. An open one is preferred.
    pub(crate) async fn find_incident_of(
        &self,
        session: &Session,
        alerts: &[ChosenAlert],
    ) -> Result<Option<Slug>, ApiError> {
        let Some(start) = alerts.first().map(|first| first.window.start) else { return Ok(None) };
        let mut candidates = self.access.list_summaries(session).await?;
        // The clocks of the source and of this server may differ.
        candidates.retain(|summary| {
            !summary.is_drill && summary.row.opened >= start.plus_secs(-CURRENT_SECS)
        });
        candidates.sort_by_key(|summary| {
            summary.row.onset.unwrap_or(summary.row.opened).0.abs_diff(start.0)
        });
        candidates.truncate(MAX_CANDIDATES);
        candidates.sort_by_key(|summary| summary.row.closed.is_some());
        for summary in candidates {
            let state = self.incidents.state(&summary.ledger).await?;
            if alerts.iter().take(MAX_ALERTS).any(|alert| alert.belongs_to(&state)) {
                return Ok(Some(summary.row.slug.clone()));
            }
        }
        Ok(None)
    }
}

pub(crate) fn clip(label: &str) -> String {
    printable(label).take(MAX_LABEL_CHARS).collect()
}

fn explain_absence() -> ApiError {
    refuse(OPERATION, "its source no longer lists it", "Reload the page, or start with a title.")
}

fn explain_failure(reason: &Reason) -> ApiError {
    refuse(OPERATION, explain(reason), "Try again, or start with a title.")
}

pub(crate) fn plan_incident(
    alerts: &[ChosenAlert],
    json: &str,
    streams: Vec<NewStream>,
) -> NewIncident {
    let is_shared = |(name, value): &(&String, &String)| {
        alerts.iter().all(|alert| alert.labels.get(*name) == Some(*value))
    };
    let shared = alerts.first().into_iter().flat_map(|first| &first.labels).filter(is_shared);
    let severities =
        alerts.iter().filter_map(|alert| parse_severity(alert.labels.get("severity")?));
    NewIncident {
        title: printable(&title_alerts(json).unwrap_or_default()).collect(),
        severity: severities.min().unwrap_or(DEFAULT_SEVERITY),
        onset: alerts.first().map(|first| first.window.start),
        description: String::new(),
        labels: shared.take(MAX_LABELS).map(|(name, value)| (clip(name), clip(value))).collect(),
        streams,
        solo: true,
        private: false,
    }
}
