//! The state of an investigation, for someone who joins it.

use super::NoInput;
use super::incidents::{Incident, Stream, describe_streams};
use super::items::{Item, Kind, Preview, describe_item, list_ids, preview_hypotheses};
use super::questions::list_open_questions;
use crate::context::{Context, non_empty};
use crate::mcp::resources;
use crate::operation::{Access, Operation, Route};
use crate::problem::Problem;
use api::error::ApiError;
use api::records::AgentRole;
use api::services::Services;
use ledger::event::Attribute;
use ledger::stale::check_summary;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

const MAX_ITEMS: usize = 5;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("get_briefing", Route::Get("/briefing"), Access::Read, get_briefing)
            .describe(
                "Start here. Returns your role and query budget, the incident, its streams, \
                 your open questions, the best hypotheses, and the latest findings and actions. \
                 list_items has the rest.",
            )
            .sized(),
    ]
}

#[derive(Serialize, ToSchema)]
struct Briefing {
    you: Identity,
    now: String,
    incident: Incident,
    description: Option<String>,
    impact: Option<String>,
    next_step: Option<String>,
    /// Why the impact, the incident's summary or the next step should not be relied on.
    warnings: Option<Vec<String>>,
    labels: BTreeMap<String, String>,
    /// The person in command.
    commander: String,
    pass: Option<Pass>,
    streams: Vec<Stream>,
    open_question_count: usize,
    /// The oldest open questions. An investigating agent gets those of its own stream.
    open_questions: Vec<Item>,
    /// The best first.
    hypotheses: Digest,
    findings: Digest,
    actions: Digest,
    /// The MCP resource with the current draft.
    post_mortem_uri: String,
}

#[derive(Serialize, ToSchema)]
struct Identity {
    name: String,
    /// `investigator`, `coordinator`, `reader` or `personal`.
    role: &'static str,
    stream: Option<String>,
    queries_left: Option<u32>,
    token_expires_at: String,
}

#[derive(Serialize, ToSchema)]
struct Pass {
    number: u32,
    title: String,
    /// Set once the pass has ended.
    conclusion: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct Digest {
    total: usize,
    latest: Vec<Preview>,
}

async fn get_briefing(context: Context, _: NoInput) -> Result<Briefing, Problem> {
    let state = &context.state;
    let incident = state.incident.as_ref().ok_or(ApiError::Missing)?;
    let open = list_open_questions(state, context.own_stream());
    Ok(Briefing {
        you: identify(&context),
        now: context.engine().now().rfc3339(),
        incident: Incident::from_state(context.engine(), &context.slug, state)?,
        description: non_empty(&incident.description),
        impact: state.impact.last().map(|impact| impact.text.clone()),
        next_step: state.attribute(None, Attribute::NextStep).map(str::to_owned),
        warnings: list_warnings(&context),
        labels: incident.labels.clone(),
        commander: context.display_name(&incident.coordinator),
        pass: state.passes.last().map(|pass| Pass {
            number: pass.number,
            title: pass.title.clone(),
            conclusion: pass.ended.as_ref().map(|end| end.believed.clone()),
        }),
        streams: describe_streams(&context),
        post_mortem_uri: resources::build_uri(&context, resources::POST_MORTEM),
        open_question_count: open.len(),
        open_questions: open
            .into_iter()
            .take(MAX_ITEMS)
            .filter_map(|id| describe_item(&context, id))
            .collect(),
        hypotheses: Digest {
            total: state.hypotheses.len(),
            latest: preview_hypotheses(&context, MAX_ITEMS),
        },
        findings: summarize(&context, Kind::Finding),
        actions: summarize(&context, Kind::Action),
    })
}

fn list_warnings(context: &Context) -> Option<Vec<String>> {
    let stale = check_summary(&context.state);
    let mut warnings = Vec::new();
    for (field, warning) in
        [("impact", stale.impact), ("summary", stale.status), ("next_step", stale.next_step)]
    {
        warnings.extend(warning.map(|warning| format!("`{field}`: {warning}")));
    }
    (!warnings.is_empty()).then_some(warnings)
}

fn identify(context: &Context) -> Identity {
    let (token, role) = (&context.client.caller.token, context.client.agent_role());
    Identity {
        name: context.display_name(&token.actor),
        role: match role {
            Some(AgentRole::Investigator { .. }) => "investigator",
            Some(AgentRole::Coordinator) => "coordinator",
            Some(AgentRole::Reader) => "reader",
            None => "personal",
        },
        stream: context.own_stream().map(ToString::to_string),
        queries_left: Access::Query.check(role).is_ok().then(|| token.queries_left()),
        token_expires_at: token.expires.rfc3339(),
    }
}

fn summarize(context: &Context, kind: Kind) -> Digest {
    let ids = list_ids(&context.state, kind);
    let items = ids.iter().rev().take(MAX_ITEMS).filter_map(|id| describe_item(context, *id));
    Digest { total: ids.len(), latest: items.map(Preview::from).collect() }
}
