//! Marks a source as stressed or paused.

use super::source::find_source;
use crate::context::Context;
use crate::operation::{Access, Operation, Route};
use crate::problem::{Problem, ProblemCode};
use ledger::access::authorization::{Act, may};
use ledger::id::StreamKey;
use ledger::model::command::{Command, IncidentCommand};
use ledger::model::event::SourceMode;
use serde::{Deserialize, Serialize};
use services::QueryService;
use utoipa::ToSchema;

pub(super) fn operations() -> Vec<Operation> {
    let route = Route::Post("/source/mode");
    vec![Operation::new("set_source_mode", route, Access::Coordinate, set_source_mode).destructive().describe(
        "Protect an overloaded source, for all incidents. `stressed` allows one aggregation at a \
         time over at most an hour, without retries. `paused` allows no queries. `normal` lifts \
         this incident's restriction. An agent cannot lift a person's.",
    )]
}

#[derive(Deserialize, ToSchema)]
struct SetSourceMode {
    /// A stream that uses the source.
    stream: String,
    mode: RequestedMode,
    /// Required unless the mode is `normal`.
    #[serde(default)]
    reason: String,
}

#[derive(Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum RequestedMode {
    Normal,
    Stressed,
    Paused,
}

#[derive(Serialize, ToSchema)]
pub(super) struct Restriction {
    /// `normal`, `stressed` or `paused`: the strictest mode that any incident has set.
    mode: &'static str,
    /// The reasons given in incidents that you can see.
    reasons: Vec<String>,
}

impl Restriction {
    pub async fn load(context: &Context, stream: &StreamKey) -> Result<Self, Problem> {
        let found = context
            .engine()
            .queries
            .load_restriction(context.session(), &context.slug, stream)
            .await?;
        let reasons = found.reasons.into_iter().map(|reason| reason.text).collect();
        Ok(Self { mode: found.mode.as_str(), reasons })
    }
}

async fn set_source_mode(context: Context, input: SetSourceMode) -> Result<Restriction, Problem> {
    let (stream, source) = find_source(&context, Some(input.stream))?;
    let mode = match input.mode {
        RequestedMode::Normal => SourceMode::Normal,
        RequestedMode::Stressed => SourceMode::Stressed,
        RequestedMode::Paused => SourceMode::Paused,
    };
    let is_paused = context.state.source_mode(&source.name) == SourceMode::Paused;
    let command = Command::Incident(IncidentCommand::SetSourceMode {
        source: source.name,
        mode,
        why: input.reason,
    });
    let has_role = may(&context.state, context.actor()?, Act::Write(&command)).is_ok();
    // An agent cannot relax a person's pause to `stressed`. The pause already protects the source,
    // so the call succeeds, and the reply says `paused`.
    let is_already_protected = has_role && is_paused && mode == SourceMode::Stressed;
    match context.execute(command).await {
        Err(problem) if is_already_protected && problem.code == ProblemCode::Forbidden => {}
        executed => drop(executed?),
    }
    Restriction::load(&context, &stream).await
}
