//! Stands in for Alertmanager, and sends the drill's alert through the engine's ordinary intake.

use super::Incident;
use crate::demo::cluster::DRILL_METRICS;
use core_services::failed;
use core_services::files::upload::UploadError;
use evidence::time::Micros;
use ledger::model::state::State;
use ledger::model::webhook::WEBHOOK_LABEL;
use serde_json::{Value, json};
use service_types::error::ApiError;
use services::AlertService;
use services::caller::Session;
use simulator::drill::{ALERT_RULE, Drill};
use std::collections::BTreeMap;

/// The cluster's Prometheus evaluates its rules at multiples of this.
const EVALUATION_SECS: i64 = 15;
/// Alertmanager identifies an alert by 16 hexadecimal digits.
const FINGERPRINT: &str = "6b61666b61000001";
/// How Alertmanager writes the end of an alert that still fires.
const NO_END: &str = "0001-01-01T00:00:00Z";

pub(super) fn find_last_evaluation(secs: i64) -> i64 {
    secs - secs.rem_euclid(EVALUATION_SECS)
}

/// The webhook names its groups by digests, so no real notification can belong to this one.
pub(super) fn list_incident_labels(scenario: &Drill) -> BTreeMap<String, String> {
    let mut labels = list_labels();
    labels.insert(WEBHOOK_LABEL.to_owned(), format!("drill-{}", scenario.paged_at));
    labels
}

/// When the alert ended, if that has happened and the incident can still be told.
pub(super) fn find_untold_end(state: &State, scenario: &Drill, now: Micros) -> Option<Micros> {
    let first_healthy = find_last_evaluation(scenario.find_recovery()? + EVALUATION_SECS - 1);
    let is_open = state.incident.as_ref()?.closed.is_none();
    let alerts = state.list_reported_alerts();
    let is_firing = alerts.iter().any(|alert| alert.fingerprint == FINGERPRINT && alert.is_firing);
    Some(Micros::from_secs(first_healthy)).filter(|end| *end <= now && is_open && is_firing)
}

/// Delivers a notification that the alert fires, or that it has ended.
pub(super) async fn notify(
    incident: &Incident<'_>,
    sender: &Session,
    scenario: &Drill,
    ended_at: Option<Micros>,
) -> Result<(), ApiError> {
    let payload = write_notification(scenario, ended_at).to_string();
    match incident.engine.alerts.record_notification(sender, &incident.slug, payload).await {
        Ok(_) => Ok(()),
        Err(UploadError::Api(error)) => Err(error),
        Err(error) => Err(failed(error)),
    }
}

pub(super) async fn start_first_look(
    incident: &Incident<'_>,
    sender: &Session,
    scenario: &Drill,
) -> Result<(), ApiError> {
    let payload = write_notification(scenario, None).to_string();
    incident.engine.alerts.start_from_alert(sender, &incident.slug, payload, true).await
}

fn list_labels() -> BTreeMap<String, String> {
    let labels = ALERT_RULE.labels.iter().copied().chain([("alertname", ALERT_RULE.name)]);
    labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// The cluster's port changes with each start, so annotations name the rule instead of a URL.
fn write_notification(scenario: &Drill, ended_at: Option<Micros>) -> Value {
    let status = if ended_at.is_some() { "resolved" } else { "firing" };
    let origin = [("expression", ALERT_RULE.expression), ("expression_source", DRILL_METRICS)];
    let annotations: BTreeMap<_, _> =
        ALERT_RULE.annotations.iter().copied().chain(origin).collect();
    json!({
        "version": "4",
        "groupKey": format!("{{}}:{{alertname=\"{}\"}}", ALERT_RULE.name),
        "status": status,
        "receiver": "inquest",
        "commonLabels": list_labels(),
        "alerts": [{
            "status": status,
            "labels": list_labels(),
            "annotations": annotations,
            "startsAt": Micros::from_secs(scenario.paged_at).rfc3339(),
            "endsAt": ended_at.map_or_else(|| NO_END.to_owned(), |end| end.rfc3339()),
            "fingerprint": FINGERPRINT,
        }],
    })
}
