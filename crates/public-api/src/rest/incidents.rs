//! Lists and opens incidents.

use super::extract::{JsonBody, Query};
use crate::client::Client;
use crate::incident_list::{self, IncidentPage};
use crate::operations::incidents::{Incident, check_source};
use crate::paging::Pager;
use crate::problem::Problem;
use crate::schema::decode;
use axum::http::StatusCode;
use axum::{Extension, Json};
use core_services::members::tokens::TokenHolder;
use engine::Engine;
use evidence::time::TimeContext;
use ledger::id::CommandId;
use ledger::model::command::{Command, IncidentCommand, NewIncident, NewStream};
use serde::Deserialize;
use services::WriteService;
use std::collections::BTreeMap;
use utoipa::ToSchema;

pub(super) const DEFAULT_SEVERITY: u8 = 3;

/// List incidents, newest first
#[utoipa::path(
    get,
    path = "/api/v1/incidents",
    tag = "Incidents",
    params(
        ("text" = Option<String>, Query, description = "Words to search for, best match first"),
        ("cursor" = Option<String>, Query, pattern = "^[0-9]{1,18}$"),
        ("limit" = Option<u32>, Query, minimum = 1, maximum = 1000),
    ),
    responses((status = 200, description = "One page", body = IncidentPage))
)]
pub(super) async fn list_incidents(
    Extension(client): Extension<Client>,
    Query(parameters): Query<Vec<(String, String)>>,
) -> Result<Json<IncidentPage>, Problem> {
    let arguments = incident_list::describe_input().parse_parameters(parameters)?;
    incident_list::list_incidents(&client, Pager::default(), arguments).await.map(Json)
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
    let (engine, TokenHolder { session, .. }) = (client.engine(), client.require_person()?);
    let input: OpenIncident = decode(body)?;
    let command = Command::Incident(IncidentCommand::Open(NewIncident {
        title: input.title,
        severity: input.severity.unwrap_or(DEFAULT_SEVERITY),
        onset: input
            .onset
            .map(|onset| TimeContext::new(engine.clock.now()).parse("onset", &onset))
            .transpose()?,
        description: input.description,
        labels: input.labels,
        streams: plan_streams(engine, input.sources)?,
        solo: input.solo,
        private: input.private,
    }));
    let slug = engine.writer.create_incident(session, command_id, command).await?;
    let (_, state, _) = engine.access.authorize_read(session, &slug).await?;
    Ok((StatusCode::CREATED, Json(Incident::from_state(engine, &slug, &state)?)))
}

/// One stream for each of `sources`, or for each of the default sources.
pub(super) fn plan_streams(
    engine: &Engine,
    sources: Option<Vec<String>>,
) -> Result<Vec<NewStream>, Problem> {
    let all = || engine.access.list_default_sources();
    let plan = |source: String| {
        check_source(engine, &source)?;
        Ok(NewStream { name: source.clone(), source: Some(source), owner: None })
    };
    sources.unwrap_or_else(all).into_iter().map(plan).collect()
}
