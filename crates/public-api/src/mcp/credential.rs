//! MCP for an agent credential, which is not tied to one incident.
//!
//! The server keeps no sessions, and several agents may share a credential, so there is no "current
//! incident". A call without `incident` goes to the only incident that is not closed, and only if
//! the agent has joined that one and no other. For example, an agent works on `checkout-errors`
//! without naming it. Once `slow-search` is opened, its calls are refused. They still are after
//! `checkout-errors` is closed and another conversation has joined `slow-search`.

mod tool_list;

pub(super) use tool_list::list_tools;

use super::schema::remove_placeholders;
use super::tools::{self, DEFAULT_MAX_BYTES};
use super::{load_incident, prompts};
use crate::client::Client;
use crate::context::{Context, to_strings};
use crate::incident_list::{self, is_default, list_unclosed};
use crate::operation::Operation;
use crate::paging::Pager;
use crate::problem::{Problem, ProblemCode};
use crate::schema::Object;
use crate::shorten::remove_nulls;
use ledger::id::Slug;
use rmcp::model::GetPromptResult;
use serde_json::{Value, json};
use service_types::error::ApiError;

pub(super) const INCIDENT: &str = "incident";
pub(super) const LIST_INCIDENTS: &str = "list_incidents";
/// These need no membership for their default, because their result names the incident.
const STARTING_TOOLS: [&str; 2] = ["join_incident", "get_briefing"];
/// An agent usually wants one of the newest, and every row takes its context window.
const MAX_LISTED: usize = 10;

pub(super) async fn list_incidents(client: &Client, mut input: Object) -> Result<Value, Problem> {
    remove_placeholders(&incident_list::describe_input(), &mut input);
    let pager = Pager { max_bytes: DEFAULT_MAX_BYTES, ..Pager::default() };
    input.entry("limit").or_insert(json!(MAX_LISTED));
    let mut page = json!(incident_list::list_incidents(client, pager, input).await?);
    remove_nulls(&mut page);
    Ok(page)
}

pub(super) async fn run(
    operation: &Operation,
    client: &Client,
    mut arguments: Object,
) -> Result<Value, Problem> {
    let given = take_incident(&mut arguments)?;
    if operation.name == "get_instructions" {
        remove_placeholders(&operation.input, &mut arguments);
        operation.input.check(&arguments)?;
        // The general instructions need no incident, and cutting them would drop the rules.
        return Ok(json!({ "text": build_instructions(client, given).await? }));
    }
    let context = match given {
        Some(slug) => load_named(client, slug).await?,
        None => load_default(client, is_start(operation, &arguments)).await?,
    };
    tools::run(operation, context, arguments).await
}

pub(super) async fn get_prompt(
    client: &Client,
    name: &str,
    mut arguments: Object,
) -> Result<GetPromptResult, Problem> {
    let given = take_incident(&mut arguments)?;
    let task = given.as_ref().map(|slug| format!("Investigate the incident `{slug}`.\n\n"));
    let instructions = build_instructions(client, given).await?;
    prompts::get_for_credential(name, task.unwrap_or_default() + &instructions)
}

/// Those of the agent's seat if the incident is known, and otherwise those for working alone.
async fn build_instructions(client: &Client, given: Option<Slug>) -> Result<String, Problem> {
    if let Some(slug) = given {
        return Ok(prompts::build_instructions(&load_named(client, slug).await?));
    }
    let caller = client.credential().ok_or(ApiError::SignIn)?;
    if let [only] = list_unclosed(client.engine(), caller).await?.as_slice()
        && is_default(client.engine(), caller, only).await?
    {
        return Ok(prompts::build_instructions(&load_incident(client, only.clone()).await?));
    }
    Ok(prompts::build_solo_instructions(client.engine()))
}

fn take_incident(arguments: &mut Object) -> Result<Option<Slug>, Problem> {
    match arguments.shift_remove(INCIDENT) {
        // Models that must fill in every field send null or empty text.
        None | Some(Value::Null) => Ok(None),
        Some(Value::String(slug)) if slug.is_empty() => Ok(None),
        Some(Value::String(slug)) => Ok(Some(Slug(slug))),
        Some(_) => Err(Problem::invalid("`incident` must be an incident's `slug`")),
    }
}

async fn load_named(client: &Client, slug: Slug) -> Result<Context, Problem> {
    load_incident(client, slug).await.map_err(|problem| match problem.code {
        ProblemCode::NotFound => Problem::new(
            ProblemCode::NotFound,
            "the incident does not exist, or you have no access to it",
            "Look up its `slug` with list_incidents.",
        ),
        _ => problem,
    })
}

/// A call with a stream continues earlier work, which may have been in another incident.
fn is_start(operation: &Operation, arguments: &Object) -> bool {
    let stream = arguments.get("stream").and_then(Value::as_str);
    STARTING_TOOLS.contains(&operation.name.as_str()) && stream.is_none_or(str::is_empty)
}

async fn load_default(client: &Client, is_start: bool) -> Result<Context, Problem> {
    let caller = client.credential().ok_or(ApiError::SignIn)?;
    let choices = list_unclosed(client.engine(), caller).await?;
    let [only] = choices.as_slice() else { return Err(refuse_choice(&choices)) };
    if !is_start && !is_default(client.engine(), caller, only).await? {
        let hint = format!("Name the incident that you work on. Only {only} is open.");
        return Err(Problem::new(ProblemCode::InvalidInput, "`incident` is missing", hint));
    }
    load_incident(client, only.clone()).await
}

fn refuse_choice(choices: &[Slug]) -> Problem {
    let newest = to_strings(choices.iter().take(MAX_LISTED)).join(", ");
    let hint = match choices.len() {
        0 => "No incident is open. list_incidents shows the closed ones.".to_owned(),
        count if count > MAX_LISTED => format!("The newest are: {newest}. See list_incidents."),
        _ => format!("Set `incident` to one of these, newest first: {newest}."),
    };
    Problem::new(ProblemCode::InvalidInput, "`incident` is missing", hint)
}
