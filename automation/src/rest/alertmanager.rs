//! Keeps one incident for each episode of an Alertmanager alert group.

use super::extract::JsonBody;
use super::idempotency::digest;
use super::incidents::{DEFAULT_SEVERITY, plan_streams};
use crate::auth::Client;
use crate::operation::Access;
use crate::problem::Problem;
use crate::schema::decode;
use api::backend::Backend;
use api::records::ParsedPaste;
use axum::{Extension, Json};
use engine::{Caller, NewUpload, UploadReceipt};
use evidence::time::{Micros, parse_timestamp};
use futures::{StreamExt, stream};
use ledger::command::{Command, NewIncident, NewStream};
use ledger::event::{IncidentState, MomentKind};
use ledger::id::{Slug, StreamKey, slug_of};
use ledger::text::printable;
use ledger::view::row::IncidentRow;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The incident label that holds a digest of the group key.
const GROUP_LABEL: &str = "alertmanager_group";
const STREAM_NAME: &str = "Alertmanager alerts";
// An oversized alert must still open an incident. The complete payload is kept as evidence.
const MAX_LABELS: usize = 32;
const MAX_TITLE_CHARS: usize = 200;
const MAX_DESCRIPTION_CHARS: usize = 2_000;

/// Alertmanager's webhook payload, version 4.
#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct AlertGroup {
    group_key: String,
    #[schema(min_items = 1)]
    alerts: Vec<Alert>,
    common_annotations: Option<BTreeMap<String, String>>,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
struct Alert {
    status: AlertStatus,
    labels: BTreeMap<String, String>,
    #[schema(format = DateTime)]
    starts_at: String,
}

#[derive(PartialEq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum AlertStatus {
    Firing,
    Resolved,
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
/// Needs a personal token. The payload is kept as evidence, and its alerts go on the timeline.
#[utoipa::path(
    post,
    path = "/api/v1/webhooks/alertmanager",
    tag = "Webhooks",
    request_body = AlertGroup,
    responses((status = 200, description = "Processed", body = AlertReceipt))
)]
pub(super) async fn receive_alerts(
    Extension(client): Extension<Client>,
    JsonBody(body): JsonBody,
) -> Result<Json<AlertReceipt>, Problem> {
    Access::PeopleOnly.check(client.agent_role())?;
    let caller = &client.caller;
    let group: AlertGroup = decode(body.clone())?;
    if group.alerts.is_empty() {
        return Err(Problem::invalid("`alerts` is empty"));
    }
    let payload = Value::Object(body).to_string();
    // The members of an Alertmanager cluster may send the same notification at once.
    let lock_name = format!("alerts/{}", group.id());
    let _lock = caller.engine.coordination().lock(&lock_name).await.map_err(engine::failed)?;
    let latest = find_latest_incident(caller, &group.id()).await?;
    let opened = group.needs_new_incident(latest.as_ref());
    let slug = match latest {
        _ if opened => open_incident(caller, &group, &payload).await?,
        Some((row, _)) if row.closed.is_none() => row.slug,
        _ => return Ok(Json(AlertReceipt::default())),
    };
    let timeline = record_alerts(caller, &slug, payload).await?.import_summary;
    Ok(Json(AlertReceipt { incident: Some(slug.0), opened, timeline }))
}

/// An incident, and when it was resolved or closed.
type Episode = (IncidentRow, Option<Micros>);

impl AlertGroup {
    fn id(&self) -> String {
        digest(&[self.group_key.as_bytes()])
    }

    fn firing(&self) -> impl Iterator<Item = &Alert> {
        self.alerts.iter().filter(|alert| alert.status == AlertStatus::Firing)
    }

    /// Alertmanager repeats notifications, so only an alert that began after the end of the latest
    /// incident starts another.
    fn needs_new_incident(&self, latest: Option<&Episode>) -> bool {
        self.firing().any(|alert| match latest {
            None => true,
            Some((_, None)) => false,
            Some((_, Some(ended))) => {
                parse_timestamp(&alert.starts_at, *ended).is_ok_and(|start| start > *ended)
            }
        })
    }

    fn severity(&self) -> u8 {
        let labels = self.firing().filter_map(|alert| alert.labels.get("severity"));
        labels.filter_map(|label| parse_severity(label)).min().unwrap_or(DEFAULT_SEVERITY)
    }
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

async fn find_latest_incident(caller: &Caller, group: &str) -> Result<Option<Episode>, Problem> {
    let Caller { engine, session, .. } = caller;
    let Some(row) = engine.find_by_label(session, GROUP_LABEL, group).await? else {
        return Ok(None);
    };
    let (_, state, _) = engine.authorize_read(session, &row.slug).await?;
    let resolved =
        state.incident.as_ref().filter(|incident| incident.state == IncidentState::Resolved);
    let ended = resolved.map(|incident| incident.state_since).or(row.closed);
    Ok(Some((row, ended)))
}

async fn open_incident(
    caller: &Caller,
    group: &AlertGroup,
    payload: &str,
) -> Result<Slug, Problem> {
    let Caller { engine, session, .. } = caller;
    let ParsedPaste::Alert { title, onset, labels, .. } =
        engine.read_paste(session, None, payload).await?
    else {
        return Err(Problem::invalid("the body is not an Alertmanager notification"));
    };
    let clip = |text: &str, chars| printable(text).take(chars).collect::<String>();
    let labels = labels.iter().take(MAX_LABELS);
    let labels =
        labels.map(|(name, value)| (clip(name, MAX_TITLE_CHARS), clip(value, MAX_TITLE_CHARS)));
    let description = group.common_annotations.as_ref().and_then(|all| all.get("description"));
    let mut streams = plan_streams(engine, None)?;
    streams.push(NewStream { name: STREAM_NAME.to_owned(), source: None, owner: None });
    let command = Command::OpenIncident(NewIncident {
        title: clip(&title, MAX_TITLE_CHARS),
        severity: group.severity(),
        onset: onset.map(|onset| onset.min(engine.now())),
        description: description.map(|text| clip(text, MAX_DESCRIPTION_CHARS)).unwrap_or_default(),
        labels: labels.chain([(GROUP_LABEL.to_owned(), group.id())]).collect(),
        streams,
        solo: false,
    });
    Ok(engine.open(session, engine::ids::command(), command).await?)
}

async fn record_alerts(
    caller: &Caller,
    slug: &Slug,
    payload: String,
) -> Result<UploadReceipt, Problem> {
    let upload = NewUpload {
        command_id: engine::ids::command(),
        stream: StreamKey(slug_of(STREAM_NAME)),
        name: "alerts.json".to_owned(),
        title: "Alertmanager notification".to_owned(),
        media_type: "application/json".to_owned(),
        is_image: false,
        taken_at: String::new(),
        import_as: Some(MomentKind::Alert),
        zone: String::new(),
    };
    let chunks = stream::iter([Ok(payload.into_bytes())]).boxed();
    Ok(caller.engine.upload(&caller.session, None, slug, upload, chunks).await?)
}
