//! Reads and writes the steps of a hypothesis.

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
use ledger::rules::steps::StepRole;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use views::steps::StepsView;

#[cfg(feature = "ssr")]
use super::corrected_time::confirm_time;
#[cfg(feature = "ssr")]
use super::request::{execute, incident_times, parse_id, request_context};
#[cfg(feature = "ssr")]
use ledger::model::command::Command;
#[cfg(feature = "ssr")]
use ledger::rules::steps::Step;
#[cfg(feature = "ssr")]
use ledger::rules::steps::rows::{draft_steps, main_hypothesis};
#[cfg(feature = "ssr")]
use service_types::charts::ProofSize;
#[cfg(feature = "ssr")]
use views::steps::steps_view;

/// The steps with their evidence. An empty `id` stands for the main hypothesis, which may not exist.
#[server(prefix = "/rpc", endpoint = "steps-of-explanation", input = GetUrl, output = Text)]
pub async fn load_steps(
    slug: Slug,
    #[server(default)] id: String,
    #[server(default)] at: Option<Micros>,
) -> Result<Option<StepsView>, ApiError> {
    let (backend, session) = request_context().await?;
    let state = backend.incidents.load_snapshot(&session, &slug, at).await?.state;
    let id = if id.is_empty() { main_hypothesis(&state).map(String::from) } else { Some(id) };
    let Some(id) = id else { return Ok(None) };
    let id: HypothesisId = id.parse().map_err(|_| ApiError::Missing)?;
    if state.steps(id).is_empty() {
        return steps_view(&state, id).ok_or(ApiError::Missing).map(Some);
    }
    backend.reports.draw_steps(&session, &slug, &state, id, ProofSize::Full).await.map(Some)
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct StepForm {
    position: usize,
    role: StepRole,
    #[serde(default)]
    at: String,
    #[serde(default)]
    text: String,
    #[serde(default)]
    finding: String,
    #[serde(default)]
    inferred: bool,
}

/// Orders the steps by position, and drops the blank ones.
#[server(prefix = "/rpc", endpoint = "write-steps")]
pub async fn write_steps(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    #[server(default)] steps: Vec<StepForm>,
) -> Result<CommandResult, ApiError> {
    let mut forms: Vec<(StepForm, usize)> = steps.into_iter().zip(1..).collect();
    forms.retain(|(form, _)| !(form.text.trim().is_empty() && form.finding.is_empty()));
    // A step that was moved to an occupied position takes it, whichever way it moved.
    forms.sort_by_key(|(form, row)| (form.position, form.position.cmp(row)));
    let times = incident_times(&slug).await?;
    let state = super::load_snapshot(&slug, None).await?.state;
    let shown = state.hypotheses.get(&hypothesis).map(|found| draft_steps(&state, found));
    let shown = shown.unwrap_or_default();
    let (mut steps, mut old_times) = (Vec::new(), Vec::new());
    for (StepForm { role, at, text, finding, inferred, .. }, row) in forms {
        let old = shown.get(row - 1).and_then(|step| step.at);
        let times =
            if role == StepRole::Trigger { times.clone().near_onset() } else { times.clone() };
        let at = times.near(old).parse_optional("at", &at)?;
        steps.push(Step::new(role, at, parse_id(&finding)?, &text).inferred(inferred));
        old_times.push(old);
    }
    let mut saved = execute(slug, command_id, Command::write_steps(hypothesis, &steps)).await?;
    for (index, (step, old)) in steps.iter().zip(old_times).enumerate() {
        let subject = format!("The time of step {}", index + 1);
        confirm_time(&mut saved, &subject, old, old.and(step.at));
    }
    Ok(saved)
}
