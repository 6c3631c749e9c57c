//! Joins an incident with an agent credential, explicitly or with its first write.

use super::briefing::{Briefing, build_briefing, fetch_commits};
use crate::client::Role;
use crate::context::Context;
use crate::incident_list::is_default;
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use crate::schema::Object;
use crate::streams::offer_takeable;
use ledger::id::StreamKey;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    vec![
        Operation::new("join_incident", Route::Post("/join"), Access::Join, join_incident)
            .masking_secrets()
            .keeping_whole("changes")
            .describe(
                "Join with a credential and get the briefing. May query git, starting solo mode.",
            )
            .sized(),
    ]
}

#[derive(Deserialize, ToSchema)]
struct JoinIncident {
    /// In a team: the stream to take. Or a source to open one for.
    stream: Option<String>,
}

#[derive(Serialize, ToSchema)]
struct Joined {
    hints: Vec<String>,
    /// The administrator's notes on the sources that you can query, by stream.
    source_notes: Option<BTreeMap<String, String>>,
    briefing: Briefing,
}

async fn join_incident(mut context: Context, input: JoinIncident) -> Result<Joined, Problem> {
    context.join(input.stream.as_deref()).await?;
    let scans = fetch_commits(&mut context).await?;
    let mut hints = advise_on_seat(&context);
    if let Some(caller) = context.client.credential()
        && !is_default(context.engine(), caller, &context.slug).await?
    {
        hints.push(format!("Pass `incident`: \"{}\" to every tool.", context.slug));
    }
    let source_notes = list_source_notes(&context);
    context.pager = context.pager.reserve(&(&hints, &source_notes));
    Ok(Joined { hints, source_notes, briefing: build_briefing(&context, scans).await? })
}

fn advise_on_seat(context: &Context) -> Vec<String> {
    let Some(seat) = context.client.seat() else { return Vec::new() };
    let mut hints = Vec::new();
    if context.works_alone() {
        hints.push("You work alone. Queries run in solo mode, with your owner in command.".into());
    } else if let Some(stream) = context.own_stream() {
        hints.push(format!(
            "You work in a team, on the stream {stream}. Call get_instructions again."
        ));
        return hints;
    } else {
        hints.push(format!("A team works here. {}", offer_takeable(&seat.takeable)));
    }
    if !seat.unopened_sources.is_empty() {
        let names = seat.unopened_sources.join(", ");
        hints.push(format!("To open a stream for another source, give it as `stream`: {names}."));
    }
    hints
}

fn list_source_notes(context: &Context) -> Option<BTreeMap<String, String>> {
    let mut notes = BTreeMap::new();
    for stream in context.list_queryable_streams() {
        if let Some(source) = context.find_source_of(&stream)
            && !source.notes().is_empty()
        {
            notes.insert(stream.key.to_string(), source.notes().to_owned());
        }
    }
    (!notes.is_empty()).then_some(notes)
}

/// Joins if a credential's call needs that. Only a query also takes or opens a stream.
pub(crate) async fn join_for(
    operation: &Operation,
    context: &mut Context,
    arguments: &mut Object,
) -> Result<(), Problem> {
    if !context.holds_credential() || context.client.role() == Role::Reader {
        return Ok(());
    }
    let is_query = match operation.access {
        Access::Read | Access::Join | Access::PeopleOnly => return Ok(()),
        Access::ReadOrQuery if arguments.get("file").is_some_and(Value::is_string) => return Ok(()),
        Access::Query | Access::ReadOrQuery => true,
        Access::Contribute | Access::Coordinate => false,
    };
    let needs_to_join = context.client.needs_to_join();
    if operation.is_read_only {
        // Clients run read-only tools without asking their user, so these tools must not join,
        // which is a write.
        return if needs_to_join { Err(refuse_unjoined(context)) } else { Ok(()) };
    }
    if !is_query {
        if needs_to_join {
            context.client.join_without_stream(&context.slug).await?;
            context.refresh().await?;
        }
        return Ok(());
    }
    let stream = arguments.get("stream").and_then(Value::as_str);
    if needs_to_join || stream.is_some_and(|key| must_take_or_open(context, key)) {
        context.join(stream).await?;
        // `stream` may have named a source, whose stream has another key.
        let chosen = context.client.seat().and_then(|seat| seat.chosen.as_ref());
        if let (Some(given), Some(key)) = (arguments.get_mut("stream"), chosen) {
            *given = Value::from(key.to_string());
        }
    }
    Ok(())
}

fn must_take_or_open(context: &Context, key: &str) -> bool {
    if context.works_alone() {
        context.state.stream(&StreamKey(key.to_owned())).is_none()
    } else {
        context.own_stream().is_none()
    }
}

fn refuse_unjoined(context: &Context) -> Problem {
    let detail = format!("you have not joined {}", context.slug);
    let hint = format!("Call join_incident with `incident`: \"{}\" first.", context.slug);
    Problem::new(ProblemCode::Conflict, detail, hint)
}
