//! Correcting when the impact began and ended.

use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use {
    super::request::{execute, incident_times, parse_event_time},
    evidence::time::TimeContext,
    ledger::model::command::{Command, IncidentCommand, ResolutionCommand},
};

/// The two times as they were typed, and as the form showed them.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ImpactTimes {
    began: String,
    ended: String,
    shown_began: String,
    shown_ended: String,
}

#[cfg(feature = "ssr")]
impl ImpactTimes {
    /// `None` if neither time was changed. An untouched field is not saved, so an estimate stays one.
    pub(super) fn to_command(&self, times: &TimeContext) -> Result<Option<Command>, ApiError> {
        let read = |label: &'static str, typed: &str, shown: &str| {
            if typed.trim() == shown { Ok(None) } else { parse_event_time(label, typed, times) }
        };
        let began = read("Impact began", &self.began, &self.shown_began)?;
        let ended = read("Impact ended", &self.ended, &self.shown_ended)?;
        let command = IncidentCommand::Resolution(ResolutionCommand::SetImpact { began, ended });
        Ok(began.or(ended).map(|_| Command::Incident(command)))
    }
}

#[server(prefix = "/rpc", endpoint = "set-impact")]
pub async fn set_impact(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] impact: ImpactTimes,
) -> Result<CommandResult, ApiError> {
    let unchanged = ResolutionCommand::SetImpact { began: None, ended: None };
    let command = impact.to_command(&incident_times(&slug).await?)?;
    let command = command.unwrap_or(Command::Incident(IncidentCommand::Resolution(unchanged)));
    execute(slug, command_id, command).await
}
