//! Lets a personal token connect agents, follow their work and revoke their tokens, as
//! `inquest agents run` does.

use super::extract::{JsonBody, Path, Query};
use crate::client::Client;
use crate::problem::Problem;
use crate::schema::decode;
use axum::{Extension, Json};
use core_services::members::tokens::TokenHolder;
use core_services::members::tokens::children::{ConnectedAgent, NewAgent};
use ledger::id::{AnyId, CommandId, Slug, StreamKey};
use ledger::model::state::{Stamp, State};
use serde::{Deserialize, Serialize};
use service_types::records::AgentRole;
use utoipa::{IntoParams, ToSchema};
use views::chip::chip;

/// Enough for an investigation, and soon over if a client dies before it revokes the token.
const DEFAULT_HOURS: u32 = 2;
/// Describing an item reads the whole incident, so one reply covers only about this many.
const MAX_WORK_ITEMS: usize = 200;

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct TeamParams {
    /// `next_after` from the previous call. Without it, `work` is empty.
    after: Option<u64>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct AgentTeam {
    streams: Vec<AgentStream>,
    /// The IDs of the active tokens that this token created for the incident.
    active_tokens: Vec<String>,
    /// What this token's agents have recorded, oldest first.
    work: Vec<AgentWork>,
    next_after: u64,
}

#[derive(Serialize, ToSchema)]
struct AgentStream {
    key: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    source: Option<String>,
    /// Its owner, if connecting an agent would need `take_over`.
    #[serde(skip_serializing_if = "Option::is_none")]
    other_owner: Option<String>,
    /// Why you cannot connect an agent to it.
    #[serde(skip_serializing_if = "Option::is_none")]
    refusal: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct AgentWork {
    token_id: String,
    /// The item's ID.
    id: String,
    /// Such as `finding`, or `answered` for the answer to a question.
    kind: String,
    /// One line.
    text: String,
}

/// Follow your agents
///
/// Needs a personal token. Lists the streams that its agents can take, and what they have recorded.
#[utoipa::path(
    get,
    path = "/api/v1/incidents/{incident}/agents",
    tag = "Agents",
    params(("incident" = String, Path), TeamParams),
    responses((status = 200, description = "Success", body = AgentTeam))
)]
pub(super) async fn get_agent_team(
    Extension(client): Extension<Client>,
    Path(slug): Path<Slug>,
    Query(params): Query<TeamParams>,
) -> Result<Json<AgentTeam>, Problem> {
    let (ledger, state) =
        client.engine().access.authorize_incident(client.session(), &slug).await?;
    let (engine, TokenHolder { session, .. }) = (client.engine(), client.require_person()?);
    let agents = engine.members.list_connected_agents(session, &ledger).await?;
    let offers = engine.members.list_stream_offers(session, &slug).await?;
    let streams = offers.into_iter().map(|offer| AgentStream {
        key: offer.key.0,
        source: offer.source,
        other_owner: offer.other_owner,
        refusal: offer.refusal,
    });

    let mut writes = list_writes(&state, &agents, params.after.unwrap_or(state.seq));
    let next_after = writes.get(MAX_WORK_ITEMS).map_or(state.seq, |write| write.seq);
    writes.retain(|write| write.seq <= next_after);
    let active = agents.iter().filter(|agent| agent.is_active);
    Ok(Json(AgentTeam {
        streams: streams.collect(),
        active_tokens: active.map(|agent| agent.token_id.clone()).collect(),
        work: writes.iter().filter_map(|write| write.describe(&state)).collect(),
        next_after,
    }))
}

/// An item that an agent added, or a question that it answered.
struct Write<'a> {
    seq: u64,
    agent: &'a ConnectedAgent,
    item: AnyId,
    is_answer: bool,
}

impl Write<'_> {
    fn describe(&self, state: &State) -> Option<AgentWork> {
        let preview = chip(state, self.item)?;
        Some(AgentWork {
            token_id: self.agent.token_id.clone(),
            id: self.item.to_string(),
            kind: if self.is_answer { "answered".to_owned() } else { preview.kind },
            text: preview.text,
        })
    }
}

/// Oldest first.
fn list_writes<'a>(state: &State, agents: &'a [ConnectedAgent], after: u64) -> Vec<Write<'a>> {
    let to_write = |item: AnyId, stamp: &Stamp| {
        if stamp.seq <= after {
            return None;
        }
        let agent = agents.iter().find(|agent| agent.actor == stamp.by)?;
        Some(Write { seq: stamp.seq, agent, item, is_answer: false })
    };
    let mut writes = Vec::new();
    for evidence in state.evidence.values() {
        writes.extend(to_write(evidence.id.into(), &evidence.recorded));
    }
    for question in state.questions.values() {
        writes.extend(to_write(question.id.into(), &question.asked));
        for answer in &question.answers {
            let write = to_write(question.id.into(), &answer.stamp);
            writes.extend(write.map(|write| Write { is_answer: true, ..write }));
        }
    }
    for finding in state.findings.values() {
        writes.extend(to_write(finding.id.into(), &finding.recorded));
    }
    for hypothesis in state.hypotheses.values() {
        writes.extend(to_write(hypothesis.id.into(), &hypothesis.noted));
    }
    for action in state.actions.values() {
        writes.extend(to_write(action.id.into(), &action.proposed));
    }
    for retraction in state.retractions.values() {
        writes.extend(to_write(retraction.id.into(), &retraction.stamp));
    }
    for paragraph in state.paragraphs.values() {
        writes.extend(to_write(paragraph.id.into(), &paragraph.written));
    }
    writes.sort_by_key(|write| write.seq);
    writes
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ConnectAgent {
    /// Shown on everything that the agent writes.
    name: String,
    /// The stream that it investigates. Without one, it coordinates.
    stream: Option<String>,
    /// Default: 2.
    #[schema(minimum = 1, maximum = 24)]
    hours: Option<u32>,
    /// Take the stream even if someone else owns it. Only the coordinator may.
    #[serde(default)]
    take_over: bool,
}

#[derive(Serialize, ToSchema)]
pub(super) struct AgentToken {
    token_id: String,
    /// The secret, which is shown only once.
    token: String,
    expires_at: String,
}

/// Connect an agent
///
/// Needs a personal token. The agent's token ends no later than that one, and shares its query
/// budget. A retry with the same idempotency key replaces the token.
#[utoipa::path(
    post,
    path = "/api/v1/incidents/{incident}/agents",
    tag = "Agents",
    params(("incident" = String, Path)),
    request_body = ConnectAgent,
    responses((status = 200, description = "Connected", body = AgentToken))
)]
pub(super) async fn connect_agent(
    Extension(client): Extension<Client>,
    Extension(command_id): Extension<CommandId>,
    Path(slug): Path<Slug>,
    JsonBody(body): JsonBody,
) -> Result<Json<AgentToken>, Problem> {
    client.engine().access.authorize_incident(client.session(), &slug).await?;
    let caller = client.require_person()?.clone();
    let input: ConnectAgent = decode(body)?;
    let role = match input.stream {
        Some(key) => AgentRole::Investigator { stream: StreamKey(key) },
        None => AgentRole::Coordinator,
    };
    let mut agent = NewAgent::new(input.name, role, input.hours.unwrap_or(DEFAULT_HOURS));
    agent.takes_over = input.take_over;
    // In its own task, the write runs to its end even if the client disconnects.
    let task = tokio::spawn(async move {
        client.engine().members.create_child_token(&caller.session, &slug, &command_id, agent).await
    });
    let issued = task.await.map_err(Problem::internal)??;
    Ok(Json(AgentToken {
        token_id: issued.info.id,
        token: issued.secret,
        expires_at: issued.info.expires.rfc3339(),
    }))
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Revocation {
    token_id: String,
}

/// Revoke an agent's token
///
/// Needs a personal token of the account that connected the agent through this API. The stream
/// returns to its previous owner. Succeeds also if the token has already ended.
#[utoipa::path(
    post,
    path = "/api/v1/agents/revocations",
    tag = "Agents",
    request_body = Revocation,
    responses((status = 200, description = "Revoked", body = Revocation))
)]
pub(super) async fn revoke_agent(
    Extension(client): Extension<Client>,
    JsonBody(body): JsonBody,
) -> Result<Json<Revocation>, Problem> {
    let caller = client.require_person()?.clone();
    let revocation: Revocation = decode(body)?;
    let id = revocation.token_id.clone();
    // In its own task, the write runs to its end even if the client disconnects.
    let task = tokio::spawn(async move {
        client.engine().members.revoke_child_token(&caller.session, &id).await
    });
    task.await.map_err(Problem::internal)??;
    Ok(Json(revocation))
}
