//! Actions and their measured effects. See [`write`](super::write) for the form conventions.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

pub(crate) mod forms;

use super::codec::Text;
use evidence::time::Window;
use ledger::id::{ActionId, CommandId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use super::corrected_time::confirm_time;
#[cfg(feature = "ssr")]
use super::request::{
    execute, incident_times, invalid, non_blank, parse_direction, parse_event_time, parse_id,
    request_context,
};
#[cfg(feature = "ssr")]
use ledger::id::{AnyId, TimelineEntryId};
#[cfg(feature = "ssr")]
use ledger::model::command::{ActionCommand, Command, Original, TimelineCommand};
#[cfg(feature = "ssr")]
use ledger::model::event::{Effect, StatedOutcome};
#[cfg(feature = "ssr")]
use service_types::records::EffectForm;
#[cfg(feature = "ssr")]
use services::actions::MeasurementSteps;
#[cfg(feature = "ssr")]
use services::batch::Batch;

/// Corrects the time of an action. The previous time stays in the history.
#[server(prefix = "/rpc", endpoint = "correct-action")]
pub async fn correct_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    at: String,
) -> Result<CommandResult, ApiError> {
    let missing_time = || invalid("correct the time", "no time was given");
    let state = super::load_snapshot(&slug, None).await?.state;
    let old = state.actions.get(&action).and_then(|action| Some(action.done.as_ref()?.at));
    let times = incident_times(&slug).await?.near(old);
    let at = parse_event_time("at", &at, &times)?.ok_or_else(missing_time)?;
    let (backend, session) = request_context().await?;
    let command = Command::Action(ActionCommand::Correct { action, at });
    let mut saved = execute(slug.clone(), command_id.clone(), command).await?;
    let steps = MeasurementSteps::new(backend.as_ref(), &session, &slug, &command_id);
    steps.update_neighbours(action, at, &mut saved).await;
    confirm_time(&mut saved, "The time", old, Some(at));
    Ok(saved)
}

/// Confirms that an action was carried out as recorded.
#[server(prefix = "/rpc", endpoint = "confirm-action")]
pub async fn confirm_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, Command::Action(ActionCommand::Confirm { action })).await
}

/// Summarizes the change in a stored result between two windows.
#[server(name = ReadMoved, prefix = "/rpc", endpoint = "moved", input = GetUrl, output = Text)]
pub async fn moved(
    slug: Slug,
    evidence: EvidenceId,
    before: Window,
    after: Window,
) -> Result<String, ApiError> {
    let (backend, session) = request_context().await?;
    backend.analyses.describe_change(&session, &slug, evidence, (before, after)).await
}

/// Records a completed action. `action` may name its proposal, or the timeline entry that it
/// replaces. `at` defaults to now and `by` to the caller.
///
/// Measures the action on `metric`, or with `measure` on the metric that it already has. Also
/// updates the measurements whose windows it cuts short.
#[server(prefix = "/rpc", endpoint = "record-action")]
pub async fn record_action(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] action: String,
    #[server(default)] text: String,
    #[server(default)] by: String,
    #[server(default)] at: String,
    #[server(default)] how: String,
    #[server(default)] outcome: String,
    #[server(default)] measure: bool,
    #[server(default)] metric: String,
    #[server(default)] stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = request_context().await?;
    let entry = action.parse::<TimelineEntryId>().ok();
    let proposal = if entry.is_some() { "" } else { action.as_str() };
    let (times, proposal) = (incident_times(&slug).await?, parse_id::<ActionId>(proposal)?);
    let at = parse_event_time("at", &at, &times)?.unwrap_or(times.now());
    let command = Command::Action(ActionCommand::Done { action: proposal, text, by, at, how });
    let existing = proposal.map(AnyId::from);
    let minutes = [before_mins, settle_mins, after_mins];
    let effect = match non_blank(metric) {
        Some(metric) => Some(parse_effect(&slug, &stream, metric, &direction, minutes).await?),
        None => None,
    };
    let outcome = parse_outcome(&outcome)?;
    let batch = Batch::saving(command, existing, move |item| {
        let AnyId::ActionId(action) = item else { return Vec::new() };
        let mut commands =
            vec![Command::Action(ActionCommand::ReportOutcome { action, outcome, note: None })];
        if let Some(moment) = entry {
            let original = Some(Original::Action(action));
            commands.push(Command::Timeline(TimelineCommand::Merge { moment, original }));
        }
        commands
    });
    let mut saved = execute(slug.clone(), command_id.clone(), batch).await?;
    if let Some(AnyId::ActionId(action)) = existing.or(saved.ids.first().copied()) {
        let steps = MeasurementSteps::new(backend.as_ref(), &session, &slug, &command_id);
        if measure || effect.is_some() {
            steps.measure(action, effect, &mut saved).await;
        }
        steps.update_neighbours(action, at, &mut saved).await;
    }
    Ok(saved)
}

/// Records an outcome that was not measured. An empty `outcome` removes it.
#[server(prefix = "/rpc", endpoint = "report-outcome")]
pub async fn report_outcome(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    #[server(default)] outcome: String,
    #[server(default)] note: String,
) -> Result<CommandResult, ApiError> {
    let (outcome, note) = (parse_outcome(&outcome)?, Some(note));
    execute(
        slug,
        command_id,
        Command::Action(ActionCommand::ReportOutcome { action, outcome, note }),
    )
    .await
}

/// Returns `None` for a blank field.
#[cfg(feature = "ssr")]
fn parse_outcome(name: &str) -> Result<Option<StatedOutcome>, ApiError> {
    match StatedOutcome::parse(name.trim()) {
        None if !name.trim().is_empty() => {
            Err(invalid("record the outcome", &format!("\"{name}\" is not a valid outcome")))
        }
        outcome => Ok(outcome),
    }
}

#[cfg(feature = "ssr")]
async fn parse_effect(
    slug: &Slug,
    stream: &str,
    metric: String,
    direction: &str,
    [before_mins, settle_mins, after_mins]: [String; 3],
) -> Result<Effect, ApiError> {
    let (backend, session) = request_context().await?;
    let (stream, direction) = (stream.into(), parse_direction(direction)?);
    let form = EffectForm { stream, metric, direction, before_mins, settle_mins, after_mins };
    backend.analyses.parse_effect(&session, slug, form).await
}
