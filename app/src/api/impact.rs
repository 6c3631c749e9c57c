//! Correcting when the impact began and ended.

use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;

#[cfg(feature = "ssr")]
use {
    super::corrected_time::confirm_time,
    super::request::{execute, incident_times, parse_event_time},
    evidence::time::{Micros, TimeContext},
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
    /// An untouched field is not saved, so an estimate stays one.
    pub(super) fn read(&self, times: &TimeContext) -> Result<ImpactCorrection, ApiError> {
        let read = |label: &'static str, typed: &str, shown: &str| {
            if typed.trim() == shown {
                return Ok(None);
            }
            parse_event_time(label, typed, &times.clone().near(times.parse(label, shown).ok()))
        };
        Ok(ImpactCorrection {
            began: read("Impact began", &self.began, &self.shown_began)?,
            ended: read("Impact ended", &self.ended, &self.shown_ended)?,
        })
    }
}

/// The times that were changed.
#[cfg(feature = "ssr")]
pub(super) struct ImpactCorrection {
    began: Option<Micros>,
    ended: Option<Micros>,
}

#[cfg(feature = "ssr")]
impl ImpactCorrection {
    pub(super) fn is_empty(&self) -> bool {
        self.began.or(self.ended).is_none()
    }

    pub(super) fn to_command(&self) -> Command {
        let command = ResolutionCommand::SetImpact { began: self.began, ended: self.ended };
        Command::Incident(IncidentCommand::Resolution(command))
    }

    pub(super) fn confirm(&self, saved: &mut CommandResult) {
        confirm_time(saved, "The start of the impact", None, self.began);
        confirm_time(saved, "The end of the impact", None, self.ended);
    }
}

#[server(prefix = "/rpc", endpoint = "set-impact")]
pub async fn set_impact(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] impact: ImpactTimes,
) -> Result<CommandResult, ApiError> {
    let correction = impact.read(&incident_times(&slug).await?)?;
    let mut saved = execute(slug, command_id, correction.to_command()).await?;
    correction.confirm(&mut saved);
    Ok(saved)
}
