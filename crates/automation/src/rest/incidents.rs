//! Lists and opens incidents.

use super::extract::{JsonBody, Query};
use crate::auth::Client;
use crate::operation::Access;
use crate::operations::incidents::{Incident, check_source};
use crate::paging::{PageParams, Pager};
use crate::problem::Problem;
use crate::schema::{NamedSchema, decode};
use api::services::{Commands, Listing, Services};
use axum::http::StatusCode;
use axum::{Extension, Json};
use engine::Engine;
use evidence::time::TimeContext;
use ledger::command::{Command, NewIncident, NewStream};
use ledger::id::CommandId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

pub(super) const DEFAULT_SEVERITY: u8 = 3;

#[derive(Serialize, ToSchema)]
pub(super) struct IncidentPage {
    items: Vec<Incident>,
    #[serde(skip_serializing_if = "Option::is_none")]
    next_cursor: Option<String>,
}

/// List incidents, newest first
#[utoipa::path(
    get,
    path = "/api/v1/incidents",
    tag = "Incidents",
    params(
        ("cursor" = Option<String>, Query, pattern = "^[0-9]{1,18}$"),
        ("limit" = Option<u32>, Query, minimum = 1, maximum = 1000),
    ),
    responses((status = 200, description = "One page", body = IncidentPage))
)]
pub(super) async fn list_incidents(
    Extension(Client { caller, .. }): Extension<Client>,
    Query(parameters): Query<Vec<(String, String)>>,
) -> Result<Json<IncidentPage>, Problem> {
    let schema = NamedSchema::of::<PageParams>().into_input();
    let arguments = schema.parse_parameters(parameters)?;
    schema.check(&arguments)?;
    let pager = Pager::default().with_params(decode(arguments)?)?;
    let rows = caller.engine.summarize_incidents(&caller.session).await?;
    // Counted from the oldest, so that a new incident does not shift the pages.
    let keyed = (0..rows.len() as u64).rev().zip(rows);
    let rest = keyed.filter(|(key, _)| pager.cursor.is_none_or(|cursor| *key <= cursor));
    let (items, next_cursor) = pager
        .fill(rest.map(|(key, one)| (key, Incident::new(&caller.engine, one.row, one.private))));
    Ok(Json(IncidentPage { items, next_cursor }))
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OpenIncident {
    /// The symptom.
    #[schema(min_length = 1, max_length = 200)]
    title: String,
    /// 1 is the most severe. Default: 3.
    #[schema(minimum = 1, maximum = 5)]
    severity: Option<u8>,
    /// When the problem began.
    onset: Option<String>,
    #[serde(default)]
    description: String,
    #[serde(default)]
    labels: BTreeMap<String, String>,
    /// The sources that get a stream. Default: all configured sources.
    sources: Option<Vec<String>>,
    /// Lets you query as well as coordinate.
    #[serde(default)]
    solo: bool,
    /// Hides the incident from everybody but its members.
    #[serde(default)]
    private: bool,
}

/// Open an incident
///
/// Needs a personal token. Its user becomes the coordinator.
#[utoipa::path(
    post,
    path = "/api/v1/incidents",
    tag = "Incidents",
    request_body = OpenIncident,
    responses((status = 201, description = "Opened", body = Incident))
)]
pub(super) async fn open_incident(
    Extension(client): Extension<Client>,
    Extension(command_id): Extension<CommandId>,
    JsonBody(body): JsonBody,
) -> Result<(StatusCode, Json<Incident>), Problem> {
    Access::PeopleOnly.check(client.agent_role())?;
    let (engine, session) = (&client.caller.engine, &client.caller.session);
    let input: OpenIncident = decode(body)?;
    let open = if input.private { Command::OpenPrivateIncident } else { Command::OpenIncident };
    let command = open(NewIncident {
        title: input.title,
        severity: input.severity.unwrap_or(DEFAULT_SEVERITY),
        onset: input
            .onset
            .map(|onset| TimeContext::new(engine.now()).parse("onset", &onset))
            .transpose()?,
        description: input.description,
        labels: input.labels,
        streams: plan_streams(engine, input.sources)?,
        solo: input.solo,
    });
    let slug = engine.create_incident(session, command_id, command).await?;
    let (_, state, _) = engine.authorize_read(session, &slug).await?;
    Ok((StatusCode::CREATED, Json(Incident::from_state(engine, &slug, &state)?)))
}

/// One stream for each of `sources`, or for every configured source.
pub(super) fn plan_streams(
    engine: &Engine,
    sources: Option<Vec<String>>,
) -> Result<Vec<NewStream>, Problem> {
    let all = || engine.list_sources(None).into_iter().map(|source| source.name).collect();
    let plan = |source: String| {
        check_source(engine, &source)?;
        Ok(NewStream { name: source.clone(), source: Some(source), owner: None })
    };
    sources.unwrap_or_else(all).into_iter().map(plan).collect()
}
