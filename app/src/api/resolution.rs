//! Resolving an incident together with its cause, its fixes and its impact.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

#[cfg(feature = "ssr")]
mod commands;

use super::impact::ImpactTimes;
use ledger::id::{CommandId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use std::collections::BTreeMap;

/// The choice of a cause that is no hypothesis.
pub(crate) const OWN_CAUSE: &str = "own";
pub(crate) const UNKNOWN_CAUSE: &str = "unknown";

/// The fixes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Answers {
    /// Whether the form listed any action. Only then does an empty `fixes` say that none was the fix.
    lists_actions: bool,
    fixes: Vec<String>,
    /// The text of each action, by its ID. Only the changed texts of `fixes` are saved.
    wordings: BTreeMap<String, String>,
    /// A further fix that is not on record, and when it was done.
    new_fix: String,
    new_fix_at: String,
}

/// The cause and the impact. A part that is blank stays as it is.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Ending {
    /// The IDs of the root causes, or else [`OWN_CAUSE`] or [`UNKNOWN_CAUSE`].
    causes: Vec<String>,
    /// By the ID of their hypothesis. Only those of `causes` are saved.
    conclusions: BTreeMap<String, String>,
    /// The findings that become the support of a hypothesis, by its ID.
    findings: BTreeMap<String, Vec<String>>,
    own_cause: String,
    /// The hypothesis for which the form offered a trigger.
    trigger_of: String,
    impact: String,
    /// Whether the present status becomes the summary, unless one is typed.
    keeps_status: bool,
    opens_report: bool,
}

/// Resolves the incident, and does what `mark-root-cause`, `write-impact` and `name-fixes` do, in one write.
/// `summary` may be blank if there is a cause. `trigger` is blank, or a value from `trigger-choices`.
#[server(prefix = "/rpc", endpoint = "resolve-with-fixes")]
pub async fn resolve_with_fixes(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] summary: String,
    #[server(default)] at: String,
    #[server(default)] answers: Answers,
    #[server(default)] ending: Ending,
    #[server(default)] trigger: String,
    #[server(default)] impact: ImpactTimes,
) -> Result<CommandResult, ApiError> {
    use super::request::{incident_times, parse_event_time, redirect_locally};
    use super::root_cause::trigger::add_trigger;
    use ledger::model::command::{Command, IncidentCommand};

    let state = super::load_snapshot(&slug, None).await?.state;
    let times = incident_times(&slug).await?;
    let at = parse_event_time("at", &at, &times)?;
    let new_fix = answers.read_new_fix(&times, ending.find_only_hypothesis())?;
    let mut first = ending.list_cause_commands(&state)?;
    first.extend(new_fix.as_ref().map(commands::NewFix::to_command));
    let mut last: Vec<_> = ending.write_impact(&state).into_iter().collect();
    let correction = impact.read(&times)?;
    last.extend((!correction.is_empty()).then(|| correction.to_command()));
    let summary = ending.complete_summary(&state, summary);
    last.push(Command::Incident(IncidentCommand::Resolve { summary, at }));
    last.extend(answers.reword_fixes(&state));

    let into_batch = answers.plan_batch(last)?;
    let batch = match ending.find_triggered_hypothesis() {
        Some(id) => add_trigger(first, into_batch, &slug, id, None, &trigger).await?,
        None => into_batch(first),
    };
    let mut saved = commands::save(&slug, &command_id, &state, batch, new_fix).await?;
    correction.confirm(&mut saved);
    if ending.opens_report {
        redirect_locally(&format!("/i/{slug}/post-mortem"));
    }
    Ok(saved)
}

#[server(prefix = "/rpc", endpoint = "name-fixes")]
pub async fn name_fixes(
    slug: Slug,
    command_id: CommandId,
    #[server(default)] answers: Answers,
) -> Result<CommandResult, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    let new_fix = answers.read_new_fix(&super::request::incident_times(&slug).await?, None)?;
    let first: Vec<_> = new_fix.as_ref().map(commands::NewFix::to_command).into_iter().collect();
    let rewordings = answers.reword_fixes(&state);
    let batch = answers.plan_batch(rewordings)?(first);
    commands::save(&slug, &command_id, &state, batch, new_fix).await
}
