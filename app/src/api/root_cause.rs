//! Marking a root cause together with its trigger.

use super::codec::Text;
use api::error::ApiError;
use ledger::command::CommandResult;
use ledger::id::{CommandId, HypothesisId, Slug};
use leptos::prelude::*;
use server_fn::codec::GetUrl;

#[cfg(feature = "ssr")]
mod trigger;

/// The value and the label of each change that can be chosen as the trigger, newest first.
#[server(prefix = "/rpc", endpoint = "trigger-choices", input = GetUrl, output = Text)]
pub async fn list_trigger_choices(slug: Slug) -> Result<Vec<(String, String)>, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    let choices = trigger::list_choices(&slug, &state).await?;
    Ok(choices.iter().map(trigger::Choice::to_option).collect())
}

/// Like `propose-cause`. `trigger` is blank, or a value from `trigger-choices`.
#[server(prefix = "/rpc", endpoint = "mark-root-cause")]
pub async fn mark_root_cause(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    rival: HypothesisId,
    text: String,
    #[server(default)] trigger: String,
) -> Result<CommandResult, ApiError> {
    let mark = ledger::command::Command::ProposeCause { hypothesis, rival, text };
    let batch = self::trigger::add_trigger(mark, &slug, hypothesis, &trigger).await?;
    super::request::execute(slug, command_id, batch).await
}
