//! Resolving an incident together with its fixes and its periods of impact.

use api::error::ApiError;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};

#[cfg(feature = "ssr")]
use super::request::{execute, incident_times, parse_event_time};
#[cfg(feature = "ssr")]
use ledger::model::command::Command;
#[cfg(feature = "ssr")]
use ledger::model::event::Attribute;
#[cfg(feature = "ssr")]
use ledger::rules::resolution::NO_FIX;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Answers {
    /// Whether the form listed any action. Only then does an empty `fixes` say that none was the fix.
    lists_actions: bool,
    fixes: Vec<String>,
    /// Without it, the timeline gives the periods.
    records_periods: bool,
    periods: Vec<String>,
}

#[cfg(feature = "ssr")]
impl Answers {
    fn into_command(self) -> Command {
        let periods = if self.records_periods { self.periods.join(" ") } else { String::new() };
        let mut values = vec![(Attribute::ImpactPeriods, periods)];
        if !self.fixes.is_empty() {
            values.push((Attribute::Fixes, self.fixes.join(" ")));
        } else if self.lists_actions {
            values.push((Attribute::Fixes, NO_FIX.to_owned()));
        }
        Command::SetAttributes { item: None, values }
    }
}

/// Does what `resolve-incident` and `name-fixes` do, in one write.
#[server(prefix = "/rpc", endpoint = "resolve-with-fixes")]
pub async fn resolve_with_fixes(
    slug: Slug,
    command_id: CommandId,
    summary: String,
    #[server(default)] at: String,
    #[server(default)] answers: Answers,
) -> Result<CommandResult, ApiError> {
    let at = parse_event_time("at", &at, &incident_times(&slug).await?)?;
    execute(slug, command_id, vec![Command::Resolve { summary, at }, answers.into_command()]).await
}

#[server(prefix = "/rpc", endpoint = "name-fixes")]
pub async fn name_fixes(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] answers: Answers,
) -> Result<CommandResult, ApiError> {
    execute(slug, command_id, answers.into_command()).await
}
