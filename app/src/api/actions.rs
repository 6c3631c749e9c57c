//! What concerns actions. Forms as in [`write`](super::write).

#![expect(clippy::too_many_arguments, reason = "one argument a form field")]

use super::codec::Text;
use api::error::ApiError;
use evidence::time::Window;
use ledger::command::CommandResult;
use ledger::id::{ActionId, CommandId, EvidenceId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
use super::door::{act, direction_word, door, filled, id, invalid, moment, now};
#[cfg(feature = "ssr")]
use api::records::EffectForm;
#[cfg(feature = "ssr")]
use ledger::command::{ActionCommand, Command};

/// Proposes an action; with a metric, what it is to change.
#[server(prefix = "/rpc", endpoint = "propose-action")]
pub async fn propose_action(
    slug: Slug,
    command_id: CommandId,
    text: String,
    #[server(default)] how: String,
    #[server(default)] metric: String,
    #[server(default)] stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    let effect = match filled(metric) {
        None => None,
        Some(metric) => {
            let direction = direction_word(&direction)?;
            let form = EffectForm { stream: stream.as_str().into(), metric, direction, before_mins, settle_mins, after_mins };
            Some(backend.effect(&session, &slug, form).await?)
        }
    };
    backend.execute(&session, &slug, command_id, Command::Action(ActionCommand::Propose { text, how, effect })).await
}

/// Says what an action is to change, before it is done.
#[server(prefix = "/rpc", endpoint = "expect-effect")]
pub async fn expect_effect(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    metric: String,
    stream: String,
    #[server(default)] direction: String,
    #[server(default)] before_mins: String,
    #[server(default)] settle_mins: String,
    #[server(default)] after_mins: String,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    let direction = direction_word(&direction)?;
    let form = EffectForm { stream: stream.as_str().into(), metric, direction, before_mins, settle_mins, after_mins };
    let effect = backend.effect(&session, &slug, form).await?;
    backend.execute(&session, &slug, command_id, Command::Action(ActionCommand::Expect { action, effect })).await
}

/// Approves or declines an action.
#[server(prefix = "/rpc", endpoint = "decide-action")]
pub async fn decide_action(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    approve: bool,
    #[server(default)] why: String,
) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Action(ActionCommand::Decide { action, approve, why })).await
}

/// Records that something was done: a proposal, or what was not proposed here. An empty time is now, an empty name oneself.
#[server(prefix = "/rpc", endpoint = "action-done")]
pub async fn action_done(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] action: String,
    #[server(default)] text: String,
    #[server(default)] by: String,
    #[server(default)] at: String,
    #[server(default)] how: String,
) -> Result<CommandResult, ApiError> {
    let now = now()?;
    let at = moment(&at, now)?.unwrap_or(now);
    act(slug, command_id, Command::Action(ActionCommand::Done { action: id(&action)?, text, by, at, how })).await
}

/// Says anew when an action was done. The earlier time stays on record.
#[server(prefix = "/rpc", endpoint = "correct-action")]
pub async fn correct_action(slug: Slug, command_id: CommandId, action: ActionId, at: String) -> Result<CommandResult, ApiError> {
    let none = || invalid("correct the time", "none is given");
    let at = moment(&at, now()?)?.ok_or_else(none)?;
    act(slug, command_id, Command::Action(ActionCommand::Correct { action, at })).await
}

/// Says that an action was done as recorded.
#[server(prefix = "/rpc", endpoint = "confirm-action")]
pub async fn confirm_action(slug: Slug, command_id: CommandId, action: ActionId) -> Result<CommandResult, ApiError> {
    act(slug, command_id, Command::Action(ActionCommand::Confirm { action })).await
}

/// Compares the metric of an action before and after: the server reads both answers.
#[server(prefix = "/rpc", endpoint = "measure-effect")]
pub async fn measure_effect(
    slug: Slug,
    command_id: CommandId,
    action: ActionId,
    before: EvidenceId,
    after: EvidenceId,
) -> Result<CommandResult, ApiError> {
    let (backend, session) = door().await?;
    backend.measure(&session, &slug, command_id, action, (before, after)).await
}

/// How an answer moved from before an action to after it, in words. Asks no source.
#[server(name = ReadMoved, prefix = "/rpc", endpoint = "moved", input = GetUrl, output = Text)]
pub async fn moved(slug: Slug, evidence: EvidenceId, before: Window, after: Window) -> Result<String, ApiError> {
    let (backend, session) = door().await?;
    backend.moved(&session, &slug, evidence, (before, after)).await
}
