//! Keeps one incident for each episode of an Alertmanager alert group.

mod group;

use super::extract::Query;
use super::incidents::{DEFAULT_SEVERITY, plan_streams};
use crate::client::Client;
use crate::problem::{Problem, ProblemCode};
use axum::body::Bytes;
use axum::extract::rejection::BytesRejection;
use axum::{Extension, Json};
use core_services::incidents::alert_facts::SENDER_LABEL;
use core_services::members::tokens::TokenHolder;
use core_services::requests::ids;
use engine::Engine;
use group::{AlertGroup, clip_label};
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::model::command::{Command, IncidentCommand, NewIncident};
use ledger::model::state::{LifecycleChange, State};
use ledger::text::one_line;
use serde::{Deserialize, Serialize};
use services::{AlertService, WriteService};
use std::collections::BTreeSet;
use utoipa::ToSchema;
use workflows::alerts::Alerts;
use workflows::alerts::related::routing::{AlertRoute, RoutedIncident};

/// The incident label that holds a digest of the group key and the sender.
const GROUP_LABEL: &str = ledger::model::webhook::WEBHOOK_LABEL;
const MAX_LOGGED_CHARS: usize = 300;

#[derive(Deserialize)]
pub(super) struct Parameters {
    #[serde(default)]
    sender: String,
}

#[derive(Default, Serialize, ToSchema)]
pub(super) struct AlertReceipt {
    /// Null if the notification needs no new incident and belongs to no open one.
    incident: Option<String>,
    opened: bool,
    /// The outcome of adding the alerts to the timeline.
    timeline: Option<String>,
}

/// Open or update an incident from Alertmanager
///
/// Needs a token for Alertmanager, or a personal one. The payload is kept as evidence, and its alerts go
/// on the timeline.
#[utoipa::path(
    post,
    path = "/api/v1/webhooks/alertmanager",
    tag = "Webhooks",
    params((
        "sender" = Option<String>,
        Query,
        description = "Names the Alertmanager cluster. Different senders get separate incidents.",
    )),
    request_body = AlertGroup,
    responses((status = 200, description = "Processed", body = AlertReceipt))
)]
pub(super) async fn receive_alerts(
    Extension(client): Extension<Client>,
    Query(Parameters { sender }): Query<Parameters>,
    body: Result<Bytes, BytesRejection>,
) -> Result<Json<AlertReceipt>, Problem> {
    // Alertmanager does not retry a 4xx, so a refusal may be a lost alert.
    process_notification(&client, &sender, body).await.map(Json).inspect_err(|problem| {
        let (sender, cause) = (clip_label(&sender), one_line(&problem.detail, MAX_LOGGED_CHARS));
        tracing::warn!(?sender, ?cause, "refused an Alertmanager notification");
    })
}

async fn process_notification(
    client: &Client,
    sender: &str,
    body: Result<Bytes, BytesRejection>,
) -> Result<AlertReceipt, Problem> {
    let caller = client.require_alert_sender()?;
    let body = body.map_err(refuse_body)?;
    let (group, payload) = parse_group(body).await?;
    // Otherwise a refused notification would leave its incident behind.
    client.engine().files.check_upload_size(payload.len() as u64)?;
    let id = group.id(sender);
    // The members of an Alertmanager cluster may send the same notification at once.
    let _lock = client.engine().alerts.lock_alert_group(&id).await?;
    let receipt = match deliver(client, sender, &group, &payload).await {
        // Somebody closed or deleted the incident just now, so its alerts belong elsewhere.
        Err(Problem { code: ProblemCode::Conflict | ProblemCode::NotFound, .. }) => {
            deliver(client, sender, &group, &payload).await?
        }
        delivered => delivered?,
    };
    client.engine().alerts.reconcile_notification(&caller.session, &id, &payload).await?;
    Ok(receipt)
}

/// Records each alert in the incident to which it belongs. Repeating it changes nothing.
async fn deliver(
    client: &Client,
    sender: &str,
    group: &AlertGroup,
    payload: &str,
) -> Result<AlertReceipt, Problem> {
    let (engine, TokenHolder { session, .. }) = (client.engine(), client.require_alert_sender()?);
    let mut receipt = AlertReceipt::default();
    for mut route in engine.alerts.route_notification(session, &group.id(sender), payload).await? {
        let own = match route.part.take() {
            None => update_incident(client, sender, route, group, payload.to_owned()).await?,
            Some(part) => {
                let (group, payload) = parse_group(part.into()).await?;
                update_incident(client, sender, route, &group, payload).await?
            }
        };
        if receipt.incident.is_none() {
            receipt = own;
        }
    }
    Ok(receipt)
}

async fn parse_group(body: Bytes) -> Result<(AlertGroup, String), Problem> {
    let parsing = tokio::task::spawn_blocking(move || AlertGroup::parse(&body));
    parsing.await.map_err(Problem::internal)?
}

/// Adds the alerts to their incident, or opens one.
async fn update_incident(
    client: &Client,
    sender: &str,
    route: AlertRoute,
    group: &AlertGroup,
    payload: String,
) -> Result<AlertReceipt, Problem> {
    let caller = client.require_alert_sender()?;
    let opened = route.episode.is_none() && group.is_firing();
    let (slug, ongoing_at_seq) = match route.episode {
        _ if opened => (open_incident(client.engine(), caller, group, sender).await?, None),
        Some(RoutedIncident { slug, is_closed: false, ended, seq, .. }) => {
            (slug, ended.is_none().then_some(seq))
        }
        _ => return Ok(AlertReceipt::default()),
    };
    let receipt = client
        .engine()
        .alerts
        .record_notification_except(&caller.session, &slug, payload, &route.earlier_alerts)
        .await?;
    if group.is_firing() && (opened || ongoing_at_seq.is_some()) {
        start_from_alert(client, &slug, group).await?;
    }
    if let Some(seq) = ongoing_at_seq {
        raise_severity(client.engine(), caller, &slug, group, receipt.evidence, seq).await?;
    }
    Ok(AlertReceipt { incident: Some(slug.0), opened, timeline: receipt.import_summary })
}

/// Any notification can record the alert, because a server may stop just after opening the incident.
async fn start_from_alert(client: &Client, slug: &Slug, group: &AlertGroup) -> Result<(), Problem> {
    let (engine, TokenHolder { session, .. }) = (client.engine(), client.require_alert_sender()?);
    let (_, state, _) = engine.access.authorize_read(session, slug).await?;
    let opener = state.incident.as_ref().map(|incident| &incident.opened.by);
    if state.alert().is_some() || opener != session.me.as_ref().map(|me| &me.actor.id) {
        return Ok(());
    }
    // A late first look would replace the scans of those who are already investigating.
    let has_queries = state.evidence.values().any(|record| record.run().is_some());
    drop(state);
    let runs_first_pass = client.runs_first_pass && !has_queries;
    Ok(engine
        .alerts
        .start_from_alert(session, slug, group.write_alerts()?, runs_first_pass)
        .await?)
}

fn refuse_body(rejection: BytesRejection) -> Problem {
    match Problem::from(rejection) {
        Problem { code: code @ ProblemCode::TooLarge, detail, .. } => {
            Problem::new(code, detail, "Set `max_alerts` in Alertmanager's receiver.")
        }
        other => other,
    }
}

async fn open_incident(
    engine: &Engine,
    caller: &TokenHolder,
    group: &AlertGroup,
    sender: &str,
) -> Result<Slug, Problem> {
    let TokenHolder { session, .. } = caller;
    let mut labels = group.common_labels();
    labels.insert(GROUP_LABEL.to_owned(), group.id(sender));
    if !sender.is_empty() {
        labels.insert(SENDER_LABEL.to_owned(), clip_label(sender));
    }
    let mut streams = plan_streams(engine, None)?;
    streams.push(Alerts::plan_alert_stream());
    let command = Command::Incident(IncidentCommand::Open(NewIncident {
        title: group.title(),
        severity: group.find_severity(|_| true).unwrap_or(DEFAULT_SEVERITY),
        onset: group.onset(engine.clock.now()),
        description: group.description(),
        labels,
        streams,
        solo: false,
        private: false,
    }));
    Ok(engine.writer.create_incident(session, ids::command(), command).await?)
}

/// Once the severity has been changed, only alerts added after `seq` count, so that a repeated
/// notification does not undo a person's decision.
async fn raise_severity(
    engine: &Engine,
    caller: &TokenHolder,
    slug: &Slug,
    group: &AlertGroup,
    evidence: EvidenceId,
    seq: u64,
) -> Result<(), Problem> {
    let TokenHolder { session, .. } = caller;
    let (_, state, _) = engine.access.authorize_read(session, slug).await?;
    let was_changed =
        state.lifecycle.iter().any(|entry| matches!(entry.change, LifecycleChange::Severity(_)));
    let added = list_added_lines(&state, evidence, seq);
    let current = state.incident.as_ref().map(|incident| incident.severity);
    drop(state);
    let severity = group.find_severity(|position| !was_changed || added.contains(&position));
    let Some(severity) = severity.filter(|severity| Some(*severity) < current) else {
        return Ok(());
    };
    let why = format!("A more severe alert is firing: see {evidence}.");
    let command = Command::Incident(IncidentCommand::ChangeSeverity { severity, why });
    let result =
        engine.writer.execute_command(session, slug, ids::webhook_command(), command).await;
    match result.map_err(Problem::from) {
        // Someone else is in command. The alert is on their timeline.
        Err(Problem { code: ProblemCode::Forbidden, detail, .. }) => {
            tracing::warn!(cause = %detail, "an alert could not raise an incident's severity");
            Ok(())
        }
        result => result.map(drop),
    }
}

/// The lines of `evidence` that became timeline entries after `seq`.
fn list_added_lines(state: &State, evidence: EvidenceId, seq: u64) -> BTreeSet<u32> {
    let added = state.moments.values().filter(|entry| entry.recorded.seq > seq);
    let cites = added.flat_map(|entry| &entry.cites);
    cites.filter(|cite| cite.id == AnyId::from(evidence)).filter_map(|cite| cite.line).collect()
}
