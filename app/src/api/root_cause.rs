//! Marking a root cause, with the conclusion, the report's title and the trigger.

#![expect(clippy::too_many_arguments, reason = "one argument per form field")]

#[cfg(feature = "ssr")]
mod times;
#[cfg(feature = "ssr")]
pub(super) mod trigger;

use super::codec::Text;
use evidence::time::Micros;
use ledger::id::{CommandId, HypothesisId, Slug};
use ledger::model::command::CommandResult;
#[cfg(feature = "ssr")]
use ledger::model::command::{
    Command, HypothesisChange, HypothesisCommand, ItemCommand, NoteCommand, ReportField,
};
#[cfg(feature = "ssr")]
use ledger::model::state::State;
#[cfg(feature = "ssr")]
use ledger::rules::root_causes;
use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use server_fn::codec::GetUrl;
use service_types::error::ApiError;
use std::collections::BTreeMap;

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
    #[server(default)] title: String,
    #[server(default)] renames_incident: bool,
    #[server(default)] trigger: String,
    #[server(default)] trigger_at: String,
    #[server(default)] cause_at: String,
    #[server(default)] rival: String,
    #[server(default)] text: String,
    #[server(default)] earlier: Option<EarlierCauses>,
) -> Result<CommandResult, ApiError> {
    use super::request::{execute, non_blank, parse_id};

    let rival: Option<HypothesisId> = parse_id(&rival)?;
    let state = super::load_snapshot(&slug, None).await?.state;
    let dated = times::date_steps(&state, hypothesis, &trigger_at, &cause_at)?;
    let mut commands = unmark_others(&state, hypothesis, earlier);
    if rival.is_none() || !conclusion.is_empty() || !title.is_empty() {
        commands.push(Command::Hypothesis(HypothesisCommand::Change(
            hypothesis,
            HypothesisChange::Conclude { text: conclusion },
        )));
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

/// Links `findings` to `hypothesis` as its support, and marks it as a root cause, in one write. Without
/// a `hypothesis`, `conclusion` is added as one.
#[server(prefix = "/rpc", endpoint = "state-cause")]
pub async fn state_cause(
    slug: Slug,
    command_id: CommandId,
    conclusion: String,
    #[server(default)] findings: BTreeMap<String, String>,
    #[server(default)] hypothesis: String,
) -> Result<CommandResult, ApiError> {
    use super::request::{execute, invalid, parse_id};
    use ledger::id::AnyId;
    use services::batch::Batch;

    if findings.is_empty() {
        return Err(invalid("state the cause", "no finding is chosen. Choose at least one"));
    }
    let add = Command::Hypothesis(HypothesisCommand::NoteHunch { text: conclusion.clone() });
    let mut changes = Vec::new();
    for finding in findings.values() {
        changes.extend(parse_id(finding)?.map(HypothesisChange::Support));
    }
    changes.push(HypothesisChange::Conclude { text: conclusion });
    let mark = move |item: AnyId| -> Vec<Command> {
        let AnyId::HypothesisId(id) = item else { return Vec::new() };
        changes
            .iter()
            .map(|change| Command::Hypothesis(HypothesisCommand::Change(id, change.clone())))
            .collect()
    };
    let batch: Batch = match parse_id::<HypothesisId>(&hypothesis)? {
        Some(id) => mark(id.into()).into(),
        None => Batch::creating(add, mark),
    };
    execute(slug, command_id, batch).await
}

/// The new root cause is the reason, so nobody has to type one.
#[cfg(feature = "ssr")]
fn unmark_others(
    state: &State,
    cause: HypothesisId,
    earlier: Option<EarlierCauses>,
) -> Vec<Command> {
    let others = root_causes(state).into_iter().map(|other| other.id).filter(|id| *id != cause);
    let unmark = |hypothesis: HypothesisId| match earlier? {
        EarlierCauses::Trigger => {
            let why = format!("It only set off the root cause ({cause}).");
            Some(Command::Hypothesis(HypothesisCommand::Demote { hypothesis, why }))
        }
        EarlierCauses::Superseded => {
            let successor = Some(cause);
            Some(Command::Hypothesis(HypothesisCommand::Change(
                hypothesis,
                HypothesisChange::Supersede { successor },
            )))
        }
        EarlierCauses::Kept => None,
    };
    others.filter_map(unmark).collect()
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
