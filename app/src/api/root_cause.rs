//! Marking a root cause, with the conclusion, the report's title and the trigger.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

#[cfg(feature = "ssr")]
pub(super) mod conclusion;
#[cfg(feature = "ssr")]
mod times;
#[cfg(feature = "ssr")]
pub(super) mod trigger;

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::command::{Command, HypothesisCommand, ItemCommand, NoteCommand, ReportField};
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::rules::root_causes;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;

/// What the record says about the time of the first undated Cause step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CauseTimes {
    /// The only time in its finding's text.
    pub mentioned: Option<Micros>,
    /// The time of the commit that its finding cites.
    pub committed: Option<Micros>,
}

/// What becomes of the present root causes when another one is marked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum EarlierCauses {
    Trigger,
    Superseded,
    Kept,
}

#[server(prefix = "/rpc", endpoint = "cause-times", input = GetUrl, output = Text)]
pub async fn load_cause_times(slug: Slug, id: HypothesisId) -> Result<CauseTimes, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    times::find_cause_times(&slug, &state, id).await
}

/// The value and the label of each change that can be chosen as the trigger, newest first. With
/// `undated`, each choice only gives a time to the trigger that this hypothesis already has.
#[server(prefix = "/rpc", endpoint = "trigger-choices", input = GetUrl, output = Text)]
pub async fn list_trigger_choices(
    slug: Slug,
    #[server(default)] undated: Option<HypothesisId>,
) -> Result<Vec<(String, String)>, ApiError> {
    let state = super::load_snapshot(&slug, None).await?.state;
    if let Some(hypothesis) = undated {
        return trigger::list_time_options(&slug, &state, hypothesis).await;
    }
    let choices = trigger::list_choices(&slug, &state).await?;
    Ok(choices.iter().map(trigger::Choice::to_option).collect())
}

/// `findings` become the support of a hypothesis that has none.
/// A blank `title` leaves the report with the incident's. `trigger` is blank, or a value from
/// `trigger-choices`. `trigger_at` and `cause_at` date a Trigger and a Cause step that have no time.
///
/// With a `rival` and a `text` for the note, this proposes the hypothesis as the cause there, and
/// needs no `conclusion`.
#[server(prefix = "/rpc", endpoint = "mark-root-cause")]
pub async fn mark_root_cause(
    slug: Slug,
    command_id: CommandId,
    hypothesis: HypothesisId,
    #[server(default)] conclusion: String,
    #[server(default)] findings: Vec<String>,
    #[server(default)] title: String,
    #[server(default)] renames_incident: bool,
    #[server(default)] trigger: String,
    #[server(default)] trigger_at: String,
    #[server(default)] cause_at: String,
    #[server(default)] rival: String,
    #[server(default)] text: String,
    #[server(default)] earlier: Option<EarlierCauses>,
) -> Result<CommandResult, ApiError> {
    use self::conclusion::Conclusion;
    use super::request::{execute, non_blank, parse_id};

    let rival: Option<HypothesisId> = parse_id(&rival)?;
    let state = super::load_snapshot(&slug, None).await?.state;
    let dated = times::date_steps(&state, hypothesis, &trigger_at, &cause_at)?;
    let mut commands = Vec::new();
    if rival.is_none() || !conclusion.is_empty() || !title.is_empty() {
        let answer = Conclusion { hypothesis, text: &conclusion, findings: &findings };
        commands = answer.list_commands(&state, earlier)?;
        // A title changes the draft of the status, which the conclusion must still recognize.
        commands.extend(title_report(&state, hypothesis, &title, earlier));
    }
    commands.extend(match rival {
        Some(rival) => {
            Some(Command::Hypothesis(HypothesisCommand::ProposeCause { hypothesis, rival, text }))
        }
        None => non_blank(text).map(|text| Command::Note(NoteCommand::WriteParagraph { text })),
    });
    commands.extend(renames_incident.then(|| super::incident::rename(&state, &title)));
    let batch =
        self::trigger::add_trigger(commands, Into::into, &slug, hypothesis, dated, &trigger)
            .await?;
    execute(slug, command_id, batch).await
}

/// A report shares the title of its only root cause. With several, the title names none of them, and a
/// cause that joins the `earlier` ones leaves it alone.
#[cfg(feature = "ssr")]
fn title_report(
    state: &State,
    cause: HypothesisId,
    title: &str,
    earlier: Option<EarlierCauses>,
) -> Vec<Command> {
    let name_report = |title: &str| ReportField::Title.to_command(title);
    let name_cause = |id: HypothesisId, title: &str| {
        Command::Item(ItemCommand::SetTitle { item: id.into(), title: title.to_owned() })
    };
    let mut causes = root_causes(state);
    if earlier == Some(EarlierCauses::Kept) {
        return vec![name_cause(cause, title)];
    }
    if earlier.is_some() || causes.iter().all(|marked| marked.id == cause) {
        return vec![name_cause(cause, title), name_report("")];
    }
    causes.retain(|marked| state.title(marked.id) == Some(title.trim()));
    causes.iter().map(|namesake| name_cause(namesake.id, "")).chain([name_report(title)]).collect()
}
